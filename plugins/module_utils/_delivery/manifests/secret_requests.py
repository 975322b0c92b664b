# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules that hold for both the variables and the files that a container takes from an omitted Secret."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Any, TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Setting


@dataclass(frozen=True, eq=False)
class Request:
    workload: Found
    container: Any

    @property
    def doubt(self) -> int:
        """0 if the Secret surely has the key; higher the less is known."""
        raise NotImplementedError


_Request = TypeVar("_Request", bound=Request)


def ranked(requests: Iterable[_Request], setting: Setting) -> list[_Request]:
    """Sort by the claim to a name or path: sure requests first, then the service's image, then lasting workloads."""

    def rank(request: Request) -> tuple[int, bool, bool]:
        is_own = pods.is_own(request.container, setting)
        return request.doubt, not is_own, request.workload.kind not in pods.LASTING

    return sorted(requests, key=rank)


def drop_sources(holder: Any, field: str, is_omitted: Callable[[Mapping[str, Any]], bool]) -> list[Mapping[str, Any]]:
    """Remove the omitted sources from a list, and return them. A projected volume goes with its last source."""
    dropped = []
    for source in items(holder, field):
        has_lost = drop_sources(below(source, "projected"), "sources", is_omitted)
        if is_omitted(source) or (has_lost and not items(source, "projected", "sources")):
            holder[field].remove(source)
            dropped.append(source)
    return dropped
