# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make all of moto take the region from the signature, not from an ARN in the URL or from the user agent."""

from __future__ import annotations

from typing import Any

from moto.core.responses import BaseResponse

from simulator.routing import SCOPE

_motos = BaseResponse.get_region_from_url


def _signed(response: BaseResponse, request: Any, full_url: str) -> str:
    scope = SCOPE.search(request.headers.get("Authorization", ""))
    return scope["region"] if scope else str(_motos(response, request, full_url))


def install() -> None:
    """Patch the region lookup of all services, ours and moto's."""
    BaseResponse.get_region_from_url = _signed  # type: ignore[method-assign,assignment]
