# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answer the questions about an environment that are too long for a ``when``: ``slipway.conditions``.

A role also runs without its setting while an earlier run has left something that it must remove.
"""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._environment.model import architecture
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import FEATURES
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns import declaration as dns
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import declaration as charts


def view(environment: Environment) -> dict[str, bool]:
    settings, results = environment.settings, environment.results
    earlier_profile = results.of("observability").get("profile", "off")
    return {
        **{key: answer(environment) for feature in FEATURES for key, answer in feature.conditions.items()},
        "has_charts": _has_charts(environment),
        "has_observability": settings.profile != "off" or earlier_profile != "off",
        "has_ready_images": bool(environment.ready_images and architecture.of_nodes(environment)),
    }


def _has_charts(environment: Environment) -> bool:
    """Only the role ingress finds out whether external-dns needs its chart."""
    settings, earlier = environment.settings, environment.results.of("charts")
    is_wanted = "slipway_charts" not in settings.unset or dns.is_on(settings) or charts.wanted(environment)
    return bool(is_wanted or earlier.get("charts") or earlier.get("kept"))
