---
argument_specs:
  main:
    short_description: Save the data of an environment on a schedule
    description:
      - Runs after the release, and after the entry C(store).
      - Returns C(backup_result). Its C(location) is the backup storage, and C(history) is the backup chain that the cluster writes to. C(keep_seconds) is the
        retention, and C(objectives) has C(rpo), C(files_rpo), C(dumps_rpo), C(rto) and C(drill) in seconds.
      - C(scheduled) lists the backup targets that have a CronJob, and C(backups) the claims that the inventory declares. C(image) is the image with restic,
        if a target needs it. The entry C(velero) adds C(velero), with C(namespace), C(location), C(place) and C(schedules).
      - A role of your own gives its pods a repository with M(slipway.platform.backup_access).
    options:
      backup_settings: &settings
        description: The option C(backups) of the modules; playbooks pass C(slipway.backups).
        type: dict
        required: true
      backup_registry: &registry
        description: Registry to push the images to and pull them from.
        type: dict
        required: true
        options:
          host:
            description: Registry host as in image references.
            type: str
            required: true
          ca_file:
            description: Certificate authority that signed the registry's certificate.
            type: path
          auth_file:
            description: Docker C(config.json) with the credentials for pushing. If empty, they are determined by the type of registry.
            type: path
          aws_profile:
            description: AWS profile for getting push credentials from Amazon ECR. If empty, boto3 finds the credentials as usual.
            type: str
          pull_secret_file:
            description: Docker C(config.json) with the credentials that the cluster uses for pulling. Empty if the nodes need none.
            type: path
      backup_site:
        description: The option C(environment) of the modules, from the lookup C(backup_environment). It has the parts that the roles declare.
        type: dict
        required: true
      backup_namespace:
        description: Namespace that holds the list of the CronJobs.
        type: str
        default: backup
      backup_files:
        description: Whether any part needs restic in a pod. If not, the role builds no image, and removes its CronJobs.
        type: bool
        default: true
      backup_history: &history
        description: History that the cluster writes to from now on, or V(new). If empty, the cluster keeps its own.
        type: str
        default: ""
      backup_new_store: &new_store
        description: Go on although the backup storage to which the cluster has saved is gone from its place.
        type: bool
        default: false
      backup_image:
        description: Image with restic, if the tasks C(image) have just built it. If it is empty, the role builds it.
        type: str
        default: ""
        version_added: 0.1.0
      backup_image_generation: &image_generation
        description: Change this value to rebuild the image from the latest Debian packages.
        type: str
        default: "1"
  store:
    short_description: Create the backup storage, and wrap its password for the recipients
    description:
      - Runs before the roles that have data.
    options:
      backup_settings: *settings
      backup_history: *history
      backup_new_store: *new_store
  velero:
    short_description: Give Velero a location and schedules
    description:
      - Runs after the charts, and adds C(velero) to C(backup_result). Removes the objects if the settings lack C(velero).
    options:
      backup_settings: *settings
      backup_home:
        description: The cluster and its namespace for the environment's state, as C(kubeconfig), C(namespace) and C(environment).
        type: dict
        required: true
        version_added: 0.1.0
      backup_chart_namespaces:
        description: Namespaces of charts. The CronJobs save their claims, and Velero saves their objects.
        type: list
        elements: str
        default: []
        version_added: 0.1.0
      backup_velero_required:
        description: Fail if Velero is missing or can't use its location. Otherwise, only warn.
        type: bool
        default: true
        version_added: 0.1.0
  absent:
    short_description: Remove an environment's access to its store from AWS
    description:
      - The backup storage and its backups stay.
    options:
      backup_settings: *settings
  image:
    short_description: Build the image with restic
    description:
      - Adds C(image) to C(backup_result).
    options:
      backup_registry: *registry
      backup_image_generation: *image_generation
