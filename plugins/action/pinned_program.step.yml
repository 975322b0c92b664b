---
# The options of the private step in pinned_program.py.
description:
  - Downloads the version that this collection pins from conda-forge, and checks its SHA-256 before it unpacks it. The
    machine needs no conda.
  - Caches the program below C($XDG_CACHE_HOME/slipway). E(SLIPWAY_CONDA_CHANNEL) sets the URL of a mirror of
    conda-forge.
  - If Ansible's Python environment contains a program C(traefik), returns that one instead.
requirements:
  - py-rattler
check_mode: Reports whether the program would be downloaded, and returns the path that it will have.
extends_documentation_fragment: [slipway.platform.target]
options:
  name:
    description: Name of the program.
    type: str
    required: true
    choices: [age, helm, restic, traefik]
