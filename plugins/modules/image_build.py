# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_images/builder/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: image_build
short_description: Build service images from source and push them to a registry
version_added: 0.1.0
author:
  - Slipway maintainers (@slipway)
description:
  - Ensures that the registry has an image of each service. Images are built with C(buildah) from the service's folder. The build uses all files there except
    those that git ignores and those that C(.containerignore) excludes.
  - Reuses an existing image if it was built from the same source and the same base images, even on another machine.
  - The same source and base images always produce the same digest, on every machine and at any time. File times are those of the last commit.
  - The tag is C(sha-<last commit that touched the folder>), or C(dirty-<digest of the content>) if the folder differs from that commit or has none. An
    existing tag is never moved.
  - Attaches an SBOM (SPDX) to the image as a referrer.
  - Mounts the machine's CA certificates during the build. The machine's pip configuration is available as the secret C(pip), for C(RUN
    --mount=type=secret,id=pip,target=/etc/pip.conf). Neither is stored in the image.
  - This is an action plugin. It runs on the controller and shows the current step.
requirements:
  - buildah and git. Without root, also newuidmap and subordinate IDs.
extends_documentation_fragment: [slipway.platform.controller, slipway.platform.target]
attributes:
  check_mode:
    support: full
    description: Reports which images would be built.
  diff_mode:
    support: full
    description: Shows the tags and digests of the images that were built.
options:
  services:
    description: Services to build images for. Two are built at a time.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the service.
        type: str
        required: true
      source:
        description: Source folder of the service, which is the build context unless O(services[].context) is set.
        type: path
        required: true
      containerfile:
        description: Path to the Containerfile, relative to the source folder. If the default is missing, C(Dockerfile) is used.
        type: str
        default: Containerfile
      target:
        description: Build stage to use as the image. Defaults to the last stage.
        type: str
      repository:
        description: Repository to push to. Defaults to the name of the service.
        type: str
      arguments:
        description: Additional build arguments. Do not use them for secrets, because they are stored in the image's history.
        type: dict
        default: {}
      licenses:
        description: Licenses of the image's contents, as an SPDX expression.
        type: str
      smoke_stage:
        description: Stage in which the smoke tests run. Its image is attached to the service's, as an OCI referrer.
        type: str
        version_added: 0.1.0
      migration_files:
        description: Files that the service's migration depends on, as patterns of a C(.containerignore). Each must match a file of the build.
        type: list
        elements: str
        default: []
        version_added: 0.1.0
      context:
        description:
          - Build context, as a path from the source folder upwards, such as V(../..). It must be in O(project_dir) or
            in the service's git repository.
          - Only the files that the Containerfile copies or mounts then decide the tag, and whether the image is built.
        type: str
        version_added: 0.1.0
      secrets:
        description:
          - Names of secrets for C(RUN --mount=type=secret,id=<name>). They are needed only if the image has to be
            built.
          - The value of V(npmrc) is in the environment variable C(SLIPWAY_BUILD_SECRET_NPMRC), or in the file that
            C(SLIPWAY_BUILD_SECRET_NPMRC_FILE) names.
        type: list
        elements: str
        default: []
        version_added: 0.1.0
      commit_argument:
        description: Name of a build argument that gets RV(images.revision).
        type: str
        version_added: 0.1.0
  project_dir:
    description: Folder of the project, which limits O(services[].context).
    type: path
    default: .
    version_added: 0.1.0
  order_dir:
    description:
      - Build nothing, and write an order for the step C(image_order) to this folder, relative to
        O(project_dir). RV(built) then names the ordered images, and RV(images) is empty.
    type: str
    default: ""
    version_added: 0.1.0
  uncommitted:
    description: Whether an image with uncommitted changes is listed in RV(to_sign) or in RV(unsigned).
    type: str
    choices: [signed, unsigned]
    default: unsigned
    version_added: 0.1.0
  built_dir:
    description: Build nothing, and push the missing images from this folder, in which an order was carried out.
    type: str
    default: ""
    version_added: 0.1.0
  bases:
    description:
      - Base images by build argument name, each as C(registry/repository@digest).
      - A build gets only those that its Containerfile uses. A change of the others causes no build.
    type: dict
    default: {}
  registry:
    description: Registry to push images to and pull base images from.
    type: dict
    required: true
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
- name: Build the image of the sample service
  slipway.platform.image_build:
    services:
      - name: hello
        source: examples/hello
    bases:
      BUILD_BASE: localhost:5001/slipway/base-python-build@sha256:a01cf31f6e6ac39de3b07773cbade013fe3fc1d4ed4dad56bd88579bbd877fb9
      RUNTIME_BASE: localhost:5001/slipway/base-python@sha256:cb02f30735fa535501a7f4ae8b8725da1557d57bb36bdc63fcc380269af78258
    registry:
      host: localhost:5001
      ca_file: /var/lib/example/tls/ca.crt
      auth_file: /var/lib/example/registry/auth.json
"""

RETURN = r"""
images:
  description: Images by service name.
  returned: success
  type: dict
  contains:
    reference:
      description: Image reference by digest. In check mode, the digest of an image that is not built yet is all zeros.
      type: str
      sample: localhost:5001/hello@sha256:48558c1aba6b17b825cd7dfeb771daaa7dce703c9ea101399ea5c08dcdd002b8
    tag:
      description: Readable tag of the image.
      type: str
      sample: sha-4b825dc642cb
    digest:
      description: Digest of the image.
      type: str
    revision:
      description: Last commit that touched the source, followed by C(-dirty) if the source differs from it. Empty if there is none.
      type: str
    dirty:
      description: Whether the source differs from its last commit.
      type: bool
    sbom:
      description: Digest of the attached SBOM.
      type: str
    smoke:
      description: Digest of the image of O(services[].smoke_stage), in the same repository. Empty without such a stage.
      type: str
    migration:
      description: Digest of O(services[].migration_files), the Containerfile, its stage and its arguments. Empty without such files.
      type: str
to_sign:
  description: References of the images that may be signed.
  returned: success
  type: list
  elements: str
unsigned:
  description: Services whose image may not be signed. A source that was never committed is always among them.
  returned: success
  type: list
  elements: str
built:
  description: Services whose image was built by this run, or would be built in check mode.
  returned: success
  type: list
  elements: str
"""
