# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_images/registry/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: registry_container
short_description: Run an image registry on this machine
version_added: 0.1.0
author:
  - Slipway maintainers (@slipway)
description:
  - Runs CNCF distribution in two containers that share one folder. The first allows writing and is published on 127.0.0.1 for image builds. The second is
    read-only, has its own credentials, and is reached by the cluster nodes under its container name.
  - Both use TLS and require credentials, which are generated once, stored in files with mode 0600 and never printed.
  - Data and credentials are kept when the containers are removed.
requirements:
  - Root, and podman.
  - cryptography >= 46
  - bcrypt >= 5
extends_documentation_fragment: [slipway.platform.controller]
attributes:
  check_mode:
    support: full
    description: Reports what would be done.
  diff_mode:
    support: full
    description: Describes the changes in words, without file contents.
options:
  state:
    description: Whether the registry should run. V(absent) removes the containers, and also the network if no other container uses it.
    type: str
    choices: [present, absent]
    default: present
  name:
    description: Name of the read-only container. The other container has the suffix C(-push).
    type: str
    required: true
  network:
    description: Name of the podman network, which is created if it does not exist.
    type: str
    required: true
  image:
    description:
      - OCI image layout that contains CNCF distribution, as built by M(slipway.platform.debian_image).
      - May be empty in check mode if the image has not been built yet.
    type: path
  path:
    description: Folder for configuration and credentials.
    type: path
    required: true
  data_dir:
    description: Folder for image data.
    type: path
    required: true
  port:
    description: Port on 127.0.0.1 to push to. It is part of the image names.
    type: int
    required: true
  pull_port:
    description: Port on 127.0.0.1 for the read-only container.
    type: int
    required: true
  builds_kept:
    description:
      - Number of builds to keep in each repository; V(0) keeps everything. A build is an image with a tag C(sha-*)
        or C(dirty-*), and no others besides C(commit-*). An older one stays if it was approved, rejected or promoted,
        or is signed as running. The playbooks give the builds of stored revisions a further tag.
      - Also removes replaced attachments, and blobs that no manifest names.
      - Waits until nothing was pushed for an hour, and 50 MiB or 500 manifests can go. The container for pushes
        restarts then.
    type: int
    default: 0
  tls:
    description: Certificate for localhost and O(name), with its key and the CA that signed it.
    type: dict
    suboptions:
      cert_file:
        description: Path of the certificate (PEM).
        type: path
        required: true
      key_file:
        description: Path of the private key (PEM).
        type: path
        required: true
      ca_file:
        description: Path of the certificate authority (PEM).
        type: path
        required: true
"""

EXAMPLES = r"""
- name: Run a registry on localhost:5001
  slipway.platform.registry_container:
    name: slipway-local-registry
    network: slipway-local
    image: "{{ images.images.registry.layout }}"
    path: /var/lib/example/registry
    data_dir: /var/lib/example/registry/data
    port: 5001
    pull_port: 5002
    tls:
      cert_file: /var/lib/example/tls/registry.crt
      key_file: /var/lib/example/tls/registry.key
      ca_file: /var/lib/example/tls/ca.crt
"""

RETURN = r"""
host:
  description: Registry host as it appears in image references.
  returned: success
  type: str
  sample: localhost:5001
ca_file:
  description: Path of the certificate authority that signed the registry's certificate.
  returned: success
  type: str
auth_file:
  description: Path of the credentials for pushing, in the format of Docker's C(config.json) (0600).
  returned: success
  type: str
pull_secret_file:
  description: Path of the credentials that only allow pulling, in the same format (0600).
  returned: success
  type: str
node_host:
  description: Address at which nodes on O(network) reach the registry, for containerd's C(hosts.toml).
  returned: success
  type: dict
  contains:
    endpoint:
      description: URL of the registry.
      type: str
      sample: https://slipway-local-registry:5002
    ca_file:
      description: Path of the certificate authority.
      type: str
data_dir:
  description: Folder that contains the images.
  returned: success
  type: str
actions:
  description: Actions that were carried out, in words.
  returned: success
  type: list
  elements: str
"""
