# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variable ``slipway_follow_links_in``.

It names environments, and is no switch: those that share the settings of another must not inherit its consent.
"""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature, Variables

NAME = "slipway_follow_links_in"


def follows_links(environment: EnvironmentLike) -> bool:
    return environment.name in environment.settings.own[NAME]


_VARIABLES: Variables = {
    NAME: (
        "The environments in which a release and C(verify) follow the links of each service's page. Links can have effects.",
        {"elements": "str"},
    ),
}
FEATURE = Feature(_VARIABLES, reads={NAME: ()}, view={"follows_links": follows_links})
