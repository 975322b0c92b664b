---
argument_specs:
  main:
    short_description: Provide a registry for container images
    description:
      - Runs an image registry on this machine, creates repositories in Amazon ECR, or uses an existing registry.
      - >-
        The local registry is CNCF distribution in two containers over one folder. The first accepts pushes on 127.0.0.1. The second is read-only and serves
        the nodes; only there does the credential for pulling work. Its certificate must name C(localhost) and the value of O(registry_name).
      - >-
        Its credentials are generated once, with 256 random bits each, and stored with mode 0600. A renewed certificate, another port or another image
        replaces a container. To delete images and credentials, remove O(registry_path).
      - ECR scans images on push. No credential is stored for it. Each push gets a token from AWS, and nodes pull with their IAM role.
      - >-
        Returns C(registry_result) with C(provider), C(host) (as in image references), C(ca_file), C(auth_file) (the credential that may push, in the format
        of Docker's C(config.json)), C(pull_secret_file) (the credential that may only pull), C(node_host) (C(endpoint) and C(ca_file) for containerd's
        C(hosts.toml)), C(data_dir) and C(certificates) (those that C(certificates.yml) checks).
    options:
      registry_provider:
        type: str
        description: Type of registry. V(local) runs a registry on this machine, V(ecr) uses Amazon ECR, V(existing) uses a registry that is managed elsewhere.
        choices: [local, ecr, existing]
        default: local
      registry_state:
        type: str
        description: >-
          Whether the registry should exist. For V(local), V(absent) removes the containers and keeps images and credentials. For V(ecr), it deletes empty
          repositories, and the others only with O(registry_purge).
        choices: [present, absent]
        default: present
      registry_purge:
        type: bool
        description: Whether O(registry_state=absent) also deletes V(ecr) repositories that contain images.
        default: false
      registry_name:
        type: str
        description: Name of the container that the nodes reach, for V(local).
        default: slipway-local-registry
      registry_network:
        type: str
        description: Name of the nodes' podman network, for V(local). It is created if it does not exist.
        default: slipway-local
      registry_port:
        type: int
        description: Port on 127.0.0.1 to push to, for V(local).
        default: 5001
      registry_pull_port:
        type: int
        description: Port on 127.0.0.1 for read-only access, for V(local).
        default: 5002
      registry_path:
        type: str
        description: Folder for configuration, credentials and records. Required for V(local).
        default: ""
      registry_data_dir:
        type: str
        description: Folder for image data, for V(local).
        default: "{{ registry_path }}/data"
      registry_tls:
        type: dict
        description:
          - Certificate of the registry, for localhost and O(registry_name). Required for V(local) with state V(present).
        default: {}
        options:
          cert_file:
            type: str
            description: Path of the certificate (PEM).
          key_file:
            type: str
            description: Path of the private key (PEM).
          ca_file:
            type: str
            description: Path of the certificate authority that signed it (PEM).
      registry_generation:
        type: str
        description: Change this value to rebuild the image of the registry from the latest packages, for V(local).
        default: "1"
      registry_repositories:
        type: list
        elements: str
        description: Names of all images. At least one is required for V(ecr).
        default: []
      registry_mutable_tags:
        type: list
        elements: str
        description: Tags that may be moved, for V(ecr); all others are immutable. Older tools store signatures under such tags.
        default: [sha256-*]
      registry_builds_kept:
        type: int
        description: Number of builds without a version tag to keep for each image. V(local) needs O(registry_cleanup).
        default: 300
      registry_cleanup:
        type: bool
        description: >-
          Whether to remove more. V(ecr) then also expires old builds of uncommitted changes. V(local) removes old
          builds and replaced attestations.
        default: false
      registry_kms_key:
        type: str
        description: Key that encrypts images, for V(ecr). If empty, ECR uses its own key. It can't be changed later.
        default: ""
      registry_pull_accounts:
        type: list
        elements: str
        description: Other AWS accounts that may pull images, for V(ecr).
        default: []
      registry_approvers:
        type: list
        elements: str
        description: >-
          IAM roles of other AWS accounts that may attach signed statements, such as approvals and rejections, to images, for V(ecr). Write ARNs of
          existing roles.
        default: []
      registry_pull_through:
        type: list
        elements: dict
        description: Other registries whose images ECR caches under a prefix from the first pull on, for V(ecr). These rules apply to the whole AWS account.
        default: []
        options:
          prefix:
            type: str
            description: First part of the image names, such as V(docker-hub).
            required: true
          upstream:
            type: str
            description: Host name of the other registry, such as V(registry-1.docker.io).
            required: true
          credential_arn:
            type: str
            description: ARN of a secret with the user name and token for the other registry. The name of the secret must begin with C(ecr-pullthroughcache/).
            default: ""
      registry_tags:
        type: dict
        description: Tags of the ECR repositories, for V(ecr).
        default: {}
      registry_host:
        type: str
        description: Host and port of the registry. Required for V(existing).
        default: ""
      registry_ca_file:
        type: str
        description: Certificate authorities to trust in addition to those of the machine, for V(existing).
        default: ""
      registry_auth_file:
        type: str
        description: File in the format of Docker's C(config.json) with the credentials for pushing, for V(existing).
        default: ""
      registry_pull_secret_file:
        type: str
        description: File in the same format with the credentials that only allow pulling, for V(existing).
        default: ""
