# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_images/builder/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: ecr_tags
short_description: (internal) Keep the tags of images below the limit of Amazon ECR
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Pipelines give the images of every commit the tag C(commit-<12 digits>), so the image of a service that seldom changes collects them. ECR allows 1,000
    tags for an image.
  - If an image has more than 800 tags, removes those of the oldest commits until 800 are left. The tags of its newest 50 commits and all other tags stay.
    No image is deleted.
options:
  images:
    description: Images in ECR, as C(registry/repository@digest).
    type: list
    elements: str
    required: true
  project_dir:
    description: Folder in a git repository with the whole history, which tells the order of the commits. Commits that it lacks count as the oldest.
    type: path
    required: true
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.controller
  - slipway.platform.step
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: Shows the removed tags.
    support: full
"""

EXAMPLES = r"""
- name: Remove the oldest tags of commits
  slipway.platform.ecr_tags:
    region: eu-central-1
    images: "{{ image_result.images.values() | map(attribute='reference') }}"
    project_dir: "{{ playbook_dir }}"
"""

RETURN = r"""
removed:
  description: Tags that were removed, or would be in check mode, by image.
  returned: success
  type: dict
"""
