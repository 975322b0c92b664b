# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of the module ``evidence``, as a request for each service."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.server import Address
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import Survey
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import network
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.verdict import JOBS, OF_THE_SERVICE

DEFAULT = ("readiness", "network", "secrets", "admission")
CHECKS = (*OF_THE_SERVICE, JOBS, *DEFAULT, "mesh", "observability", "rollout")


@dataclass(frozen=True)
class Request:
    """The service to verify, the checks, and the folder for the evidence. Without ``url``, its routes tell one."""

    kubeconfig: Path
    namespace: str
    service: str
    url: str
    ca_file: Path | None
    checks: tuple[str, ...]
    peers: tuple[network.Peer, ...]  # in addition to its bindings
    store_namespace: str
    break_command: tuple[str, ...]
    restore_command: tuple[str, ...]
    folder: Path
    observability: Mapping[str, Any] = field(default_factory=dict)  # the role's result
    calls: tuple[str, ...] = ()
    guarded: bool = False
    aws_profile: str = ""
    https_port: int = 0
    follow_links: bool = False
    upstream: Survey = field(default_factory=Survey)

    @classmethod
    def from_params(cls, params: Mapping[str, Any]) -> Request:
        url = params["url"] or ""
        return cls(
            kubeconfig=Path(params["kubeconfig"]),
            namespace=params["namespace"],
            service=params["service"],
            url=url,
            ca_file=Path(params["ca_file"]) if params["ca_file"] else None,
            checks=tuple(name for name in CHECKS if name in params["checks"]),
            peers=tuple(network.Peer(**peer) for peer in params["peers"]),
            store_namespace=params["store_namespace"],
            break_command=tuple(params["break_command"]),
            restore_command=tuple(params["restore_command"]),
            folder=Path(params["path"]),
            observability=params["observability"],
            calls=tuple(params["calls"]),
            guarded=params["guarded"],
            aws_profile=params.get("aws_profile", ""),
            https_port=params["https_port"] or _port_of(url),
            follow_links=params.get("follow_links", False),
            upstream=Survey.from_json(params.get("upstream_answers") or ()),
        )

    def asks_cloudwatch(self, check: str) -> bool:
        return check == "observability" and "cloudwatch" in self.observability

    def tries(self, check: str) -> bool:
        """Tell whether a check can run: readiness needs its commands, rollout a URL, observability metrics, too."""
        if check == "observability":
            return bool(self.url and (self.asks_cloudwatch(check) or Address.of(self.observability, "prometheus")))
        if check == "rollout":
            return bool(self.url)
        return check != "readiness" or bool(self.break_command and self.restore_command)


def requests_of(params: Mapping[str, Any]) -> list[Request]:
    """An entry of ``services`` takes the task's own options for those that it leaves out."""
    entries = [{}] if params["services"] is None else params["services"]
    given = [{name: value for name, value in entry.items() if value is not None} for entry in entries]
    requests = [Request.from_params({**params, **entry}) for entry in given]
    names = [request.service for request in requests]
    if twice := next((name for name in names if names.count(name) > 1), ""):
        raise InvalidInput(f"services has {twice} twice: list each service once")
    return requests


def _port_of(url: str) -> int:
    try:
        return (urlsplit(url).port or 443) if url else 0
    except ValueError:
        raise InvalidInput(f"url is {url!r}: write an address such as https://shop.example.com/") from None
