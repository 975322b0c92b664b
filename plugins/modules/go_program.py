#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_images/go/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: go_program
short_description: (internal) Compile Go programs into the machine's cache
version_added: 0.1.0
author:
  - Slipway maintainers (@slipway)
description:
  - Compiles programs of a Go module with a pinned version of Go. C(go.mod) and C(go.sum) pin the versions and contents of all modules.
  - Downloads Go from the module proxy (E(GOPROXY)) when it is first needed, unless E(PATH) has the same version.
  - Compiles each program once for the same source and caches it below C($XDG_CACHE_HOME/slipway), so a second checkout compiles nothing.
  - If several runs start at the same time, the first compiles the program and the others wait. So a task with C(async) and C(poll=0) can start early.
  - The programs need no libraries of the system, so they run in any image of the same architecture.
extends_documentation_fragment: [slipway.platform.controller, slipway.platform.step]
attributes:
  async:
    support: full
    description: Compiles in the background, with the lowest priority, if there is something to compile, and the connection is V(local).
  check_mode:
    support: full
    description: Reports which programs would be compiled, and returns the paths that they will have.
  diff_mode:
    support: none
    description: There is nothing to compare.
options:
  architecture:
    description:
      - Architecture of the nodes that will run the images. If empty, it is that of this machine.
      - Set it once for all roles, with C(group/slipway.platform.target) in C(module_defaults).
    type: str
    choices: ["", amd64, arm64]
    default: ""
    version_added: 0.1.0
  source:
    description: Folder with C(go.mod) and C(go.sum).
    type: path
    required: true
  programs:
    description: Programs to compile.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: File name of the program, and its name in the result.
        type: str
        required: true
      package:
        description: >-
          Package of the program, as a folder of O(source) (V(./cmd/example)) or as the import path of a package from a module in C(go.mod).
        type: str
        default: .
      extends:
        description: >-
          Import path of another module's main package. Its files are compiled with those of the folder O(programs[].package), which replace files of the same
          name. The build tag C(extension) is set.
        type: str
        version_added: 0.1.0
      runs_here:
        description: Whether this machine needs the program, too, whatever O(architecture) is.
        type: bool
        default: false
        version_added: 0.1.0
  modules:
    description: Modules of C(go.mod) to download for their files, such as custom resource definitions. A download does not count as a change.
    type: list
    elements: str
    default: []
  symbols:
    description:
      - String variables to set in the programs that have them, by package and name, for example V(example.org/app/build.Version).
      - C({version}) in a value stands for the version of the program's module in C(go.mod). It is empty for packages of O(source) itself.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Compile the program that evaluates alert rules
  slipway.platform.go_program:
    source: "{{ role_path }}/files/victoria"
    programs:
      - name: vmalert
        package: github.com/VictoriaMetrics/VictoriaMetrics/app/vmalert
    symbols:
      github.com/VictoriaMetrics/VictoriaMetrics/lib/buildinfo.Version: "{version}"
  register: compiled

- name: Show the program's path
  ansible.builtin.debug:
    var: compiled.programs.vmalert.path
"""

RETURN = r"""
programs:
  description: Programs by name.
  returned: success
  type: dict
  contains:
    path:
      description: Absolute path of the program. It may not exist yet in check mode.
      type: str
      sample: /home/ada/.cache/slipway/programs/vmalert/9a8a3c1f0f5f3e52/vmalert
    here:
      description: Path of the program for this machine, with O(programs[].runs_here).
      type: str
    built:
      description: Whether this run compiled it.
      type: bool
    seconds:
      description: Duration of the compilation, in seconds.
      type: float
modules:
  description: Folder of each of O(modules), by its path. Empty in check mode.
  returned: success
  type: dict
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.platform.plugins.module_utils._base import ansible, documented
from ansible_collections.slipway.platform.plugins.module_utils._images.go import task


def main() -> None:
    module = AnsibleModule(documented.own_options(DOCUMENTATION), supports_check_mode=True)
    os.nice(19)  # in the background, it takes only the time that the run's own steps leave
    ansible.run(module, lambda: task.go_program(module.params, module.check_mode, lambda _line: None))


if __name__ == "__main__":
    main()
