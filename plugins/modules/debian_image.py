#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_images/builder/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: debian_image
short_description: Build container images from Debian packages, without a registry
version_added: 0.1.0
author:
  - Slipway maintainers (@slipway)
description:
  - Builds single-layer OCI images from Debian packages with C(mmdebstrap), and stores them as OCI image layouts in the machine's cache.
  - Checks the packages with Debian's keyring, and includes security updates. Uses the proxies of this machine's apt.
  - The mirror is E(SLIPWAY_DEBIAN_MIRROR), else this machine's mirror of Debian, else the default of C(debootstrap). E(SLIPWAY_DEBIAN_SECURITY_MIRROR) names
    the mirror of security updates.
  - The same package versions and options produce the same digest on every machine.
  - Each image is built only once. To include newer packages, raise O(generation); the diff of the image's record then shows the new versions.
  - With C(async) and C(poll=0), it builds in the background. A later task with the same images waits for that build, or repeats it if it failed.
requirements:
  - mmdebstrap. Without root, also buildah, newuidmap and subordinate IDs.
extends_documentation_fragment: [slipway.platform.controller]
attributes:
  async:
    support: full
    description: Builds in the background if there is something to build, and the connection is V(local).
  check_mode:
    support: full
    description: Reports which images would be built and pushed, but builds none.
  diff_mode:
    support: full
    description: Shows changes to the records, including every package version, if O(record_dir) is given.
options:
  architecture:
    description:
      - Architecture of the nodes that will run the images. If empty, it is that of this machine.
      - Set it once for all roles, with C(group/slipway.platform.target) in C(module_defaults).
    type: str
    choices: ["", amd64, arm64]
    default: ""
    version_added: 0.1.0
  images:
    description: Images to build.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the image in results, records and the cache.
        type: str
        required: true
      repository:
        description: Repository to push the image to, for example V(slipway/redis).
        type: str
        required: true
      suite:
        description: Debian suite, V(bookworm) for Debian 12 or V(trixie) for Debian 13. It need not be that of this machine.
        type: str
        default: bookworm
      variant:
        description:
          - V(distroless) contains only the unpacked packages and their dependencies. It has no shell, no package manager, and no packages that only
            maintainer scripts need.
          - V(minbase) is a minimal Debian system with configured packages, for use as a build image.
        type: str
        choices: [distroless, minbase]
        default: distroless
      packages:
        description: Packages to install. Their dependencies are installed too.
        type: list
        elements: str
        required: true
      without:
        description: Packages to exclude although others depend on them. Dependencies that only these packages need are excluded too. Only with V(distroless).
        type: list
        elements: str
        default: []
      files:
        description: Files to add.
        type: list
        elements: dict
        default: []
        suboptions:
          dest:
            description: Absolute path in the image.
            type: str
            required: true
          content:
            description: Content of the file. Do not use this for secrets, because anyone who can pull the image can read it.
            type: str
          src:
            description: File on this machine with the content, instead of O(images[].files[].content).
            type: path
          mode:
            description: File mode in octal.
            type: str
            default: "0644"
          owner:
            description: Numeric owner and group.
            type: str
            default: "0:0"
      links:
        description: Symbolic links to add.
        type: list
        elements: dict
        default: []
        suboptions:
          dest:
            description: Absolute path of the link.
            type: str
            required: true
          src:
            description: Target of the link.
            type: str
            required: true
      directories:
        description: Directories to add.
        type: list
        elements: dict
        default: []
        suboptions:
          path:
            description: Absolute path in the image.
            type: str
            required: true
          mode:
            description: Directory mode in octal.
            type: str
            default: "0755"
          uid:
            description: User ID of the owner.
            type: int
            default: 0
          gid:
            description: Group ID.
            type: int
            default: 0
      remove:
        description: Paths to exclude, with everything below them. C(*) matches any characters within a path component, C(**) matches any number of components.
        type: list
        elements: str
        default: []
      run:
        description: >-
          Commands to run inside the image before it is packed, each as a list of arguments. Their results must not depend on the date or the machine.
        type: list
        elements: list
        default: []
      users:
        description: User accounts to add to root, nobody and nonroot (65532). Only with V(distroless).
        type: list
        elements: dict
        default: []
        suboptions:
          name:
            description: User name.
            type: str
            required: true
          uid:
            description: User ID.
            type: int
            required: true
          gid:
            description: Group ID. Defaults to O(images[].users[].uid).
            type: int
          home:
            description: Home directory. It is not created.
            type: str
            default: /
      config:
        description: Runtime configuration of the image (OCI image configuration).
        type: dict
        default: {}
        suboptions:
          user:
            description: User that runs the container, as C(uid) or C(uid:gid).
            type: str
          env:
            description: Environment variables.
            type: dict
          entrypoint:
            description: Program to run, with its first arguments.
            type: list
            elements: str
          cmd:
            description: Default arguments, which users of the image can replace.
            type: list
            elements: str
          workdir:
            description: Working directory.
            type: str
          exposed_ports:
            description: Ports that the container listens on, for example V(6379/tcp).
            type: list
            elements: str
          stop_signal:
            description: Signal that stops the container.
            type: str
          volumes:
            description: Directories that contain data.
            type: list
            elements: str
          labels:
            description: Image labels.
            type: dict
      source_date_epoch:
        description: Latest modification time of files in the image (seconds since 1970). Defaults to the build date of the newest package.
        type: int
  generation:
    description: Change this value to rebuild the images with the current packages.
    type: str
    default: "1"
  record_dir:
    description: >-
      Directory for the records. Each record is a file with the digest and package versions of an image. An image that is recorded and exists in the registry
      is not built again.
    type: path
  registry:
    description: Registry to push the images to, with the tag C(debian-<first 12 digits of the digest>).
    type: dict
    suboptions:
      host:
        description: Host and port of the registry.
        type: str
        required: true
      ca_file:
        description: CA certificates (PEM) to trust in addition to those of the machine.
        type: path
      client_cert:
        description:
          - Client certificate (PEM) for a registry that asks for one. The file may also contain intermediate CAs and
            the key.
          - If omitted, the one in the registry's folder in C(certs.d) of podman or docker is used. The CAs in that
            folder are always trusted.
        type: path
        version_added: 0.1.0
      client_key:
        description: Key of the client certificate (PEM, without a password), if it is in a file of its own.
        type: path
        version_added: 0.1.0
      auth_file:
        description: Credentials file in the format of Docker's C(config.json).
        type: path
      aws_profile:
        description: AWS configuration profile used to get credentials for Amazon ECR, if no file has them. If empty, boto3 uses its default credentials.
        type: str
        default: ""
"""

EXAMPLES = r"""
- name: Build an image that contains only Redis
  slipway.platform.debian_image:
    images:
      - name: redis
        repository: slipway/redis
        packages: [redis-server]
        users:
          - name: redis
            uid: 999
        config:
          user: "999:999"
          entrypoint: [/usr/bin/redis-server]
          exposed_ports: [6379/tcp]
  register: images
"""

RETURN = r"""
images:
  description: Images by name.
  returned: success
  type: dict
  contains:
    digest:
      description: Digest of the image. Empty in check mode if the image is not built yet.
      type: str
      sample: sha256:48558c1aba6b17b825cd7dfeb771daaa7dce703c9ea101399ea5c08dcdd002b8
    layout:
      description: Directory with the OCI image layout. Empty if the image is in the registry but not in the cache.
      type: str
    packages:
      description: Packages in the image, as C(name=version).
      type: list
      elements: str
    reference:
      description: Image in the registry, by digest. Only if O(registry) is given.
      type: str
      sample: localhost:5001/slipway/redis@sha256:48558c1aba6b17b825cd7dfeb771daaa7dce703c9ea101399ea5c08dcdd002b8
    built:
      description: Whether this run built it.
      type: bool
    pushed:
      description: Whether this run pushed it.
      type: bool
    seconds:
      description: Duration of the build, in seconds.
      type: float
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.platform.plugins.module_utils._base import ansible, documented
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import task


def main() -> None:
    module = AnsibleModule(documented.own_options(DOCUMENTATION), supports_check_mode=True)
    os.nice(10)  # only tasks in the background come here, and the run's other tasks go first
    ansible.run(module, lambda: task.debian_image(module.params, module.check_mode, lambda _line: None))


if __name__ == "__main__":
    main()
