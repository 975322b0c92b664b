# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The surroundings of Flagger in an environment: the option ``flagger`` of ``manifest_tree``."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class FlaggerSettings:
    """The module's documentation describes the fields."""

    namespace: str = "flagger-system"
    tester_namespace: str = "charts"
    tester_isolated: bool = False
    metrics_url: str = ""
    metrics_namespace: str = ""
    metrics_environment: str = ""
    metrics_tenant: str = ""
    metrics_login: bool = False
    gateway_address: str = ""
    gateway_measured: bool = False
    gateway_cookies: bool = True
    at_once: bool = False
    kubeconfig: str = ""

    @classmethod
    def of(cls, given: Mapping[str, Any] | None) -> FlaggerSettings:
        return cls(**{name: value for name, value in (given or {}).items() if value is not None})
