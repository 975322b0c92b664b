# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The dangers in a team's own manifests, which score.yaml may waive."""

from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger

DROPPED_GUARD = Danger(
    "dropped_guard",
    "annotations, filters, paths and objects, per service",
    "An omitted Ingress or similar object may have restricted access by it. The service's routes let everybody in.",
)
UNCHECKED_VALUES = Danger(
    "unchecked_values",
    "charts, per service",
    "The values violate the chart's `values.schema.json`, or that refers to another file. A misspelt value has no effect.",
)
MISSING_PAUSE = Danger(
    "missing_pause",
    "containers, per service",
    "A hook `preStop` replaces the pause before SIGTERM, so the load balancer loses requests in each release.",
)
EMPTY_LOOKUP = Danger(
    "empty_lookup",
    "objects and templates, per service",
    "An object may depend on `lookup`, which finds nothing. So each release has it as at the first installation.",
)
MISSING_FILE = Danger(
    "missing_file",
    "paths, per service",
    "A container mounts this path from an omitted Secret, and `files` lacks it. The program may then run unprotected.",
)
LACKING_SECRET = "lacking_secret"
"""A container would go without a secret. No waiver lifts this, since score.yaml can say what it needs."""
