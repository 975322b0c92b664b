---
# The options of the private step in ecr_tags.py.
description:
  - Pipelines give the images of every commit the tag C(commit-<12 digits>), so the image of a service that seldom
    changes collects them. ECR allows 1,000 tags for an image.
  - If an image has more than 800 tags, removes those of the oldest commits until 800 are left. The tags of its newest
    50 commits and all other tags stay. No image is deleted.
check_mode: Only reads.
extends_documentation_fragment: [slipway.platform.aws]
options:
  images:
    description: Images in ECR, as C(registry/repository@digest).
    type: list
    elements: str
    required: true
  project_dir:
    description: >-
      Folder in a git repository with the whole history, which tells the order of the commits. Commits that it lacks
      count as the oldest.
    type: path
    required: true
