# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The dangers in the files and settings of services. Each stops a release unless it is waived.

They are found among the warnings, because a run that brings back an earlier version must go on with them.
"""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import Feature
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.dangers import (
    DROPPED_GUARD,
    EMPTY_LOOKUP,
    MISSING_FILE,
    MISSING_PAUSE,
    UNCHECKED_VALUES,
)

DOUBTFUL_LINE = Danger(
    "doubtful_line",
    "keys, per service",
    "A key is misplaced or without effect, or its text is read in another way than it looks.",
)
UNJUDGED_CALLS = Danger(
    "unjudged_calls",
    "`rollout` or `objectives`, per service",
    "The gateway counts failed gRPC calls as good ones, so they stop no rollout and raise no alert.",
)
IN_SCORE = (DROPPED_GUARD, DOUBTFUL_LINE, EMPTY_LOOKUP, MISSING_FILE, MISSING_PAUSE, UNCHECKED_VALUES, UNJUDGED_CALLS)
"""score.yaml can waive these, for all environments."""

IDLE_SETTING = Danger(
    "idle_setting",
    "settings of the inventory, as the message names them",
    "A setting resembles a name in score.yaml, but has no effect. The service may get an empty database or a default.",
)
RENAMED_WITHOUT_DATA = Danger(
    "renamed_without_data",
    "services",
    "The environment never had the service in `renamed_from`, so the new one starts with empty volumes and databases.",
)
SHARED_HOST = Danger("shared_host", "services", "The service gets requests and cookies for the host of another one.")
MESH_AT_ONCE = Danger("mesh_at_once", "environments", "The services join or leave the mesh in one commit, which loses requests.")

FEATURE = Feature(dangers=(*IN_SCORE, IDLE_SETTING, RENAMED_WITHOUT_DATA, SHARED_HOST, MESH_AT_ONCE))
