# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warn of the addresses in a team's files that lead nowhere, since its Services are not applied."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.parts import Declared
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.selection import Selection
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Setting

_NAMES_A_HOST = re.compile("host|addr|server|endpoint|service|broker", re.IGNORECASE)
_REPLACE = "replace the address under `variables` in score.yaml"


@dataclass(frozen=True)
class _Settings:
    """``hosts``: the values of variables such as PGHOST. ``text``: all values, commands and arguments."""

    hosts: list[Any]
    text: str

    def call(self, service: str) -> bool:
        name = re.escape(service)
        address = re.search(rf"//{name}(?![\w-])|(?<![\w.-]){name}(:\d|\.[\w-]+\.svc)", self.text)
        return service in self.hosts or bool(address)

    def namespaces_of(self, service: str) -> set[str]:
        return set(re.findall(rf"(?<![\w.-]){re.escape(service)}\.([\w-]+)\.svc", self.text))


def check(selection: Selection, setting: Setting, declared: Declared, namespace: str) -> Iterator[Finding]:
    settings = _settings(selection, declared)
    for service in (each for each in (*selection.kept, *selection.others) if each.kind == "Service"):
        is_served = service.name == setting.service or service.name in declared.called
        if not is_served and settings.call(service.name):
            hint = _way_to(service, selection, setting)
            yield service.warning("the files call this name, but the release has no such Service", hint)
        if others := sorted(settings.namespaces_of(service.name) - {namespace}):
            message = f"the files call it in the namespace {', '.join(others)}, but it runs in the environment's"
            yield service.warning(message, f"write only {service.name} as the host, or {_REPLACE}")


def _settings(selection: Selection, declared: Declared) -> _Settings:
    """The variables of score.yaml replace those of the files."""
    containers = [one for each in selection.sound for one in pods.containers(pods.spec(each))]
    written = [pair for each in selection.of_kind("ConfigMap") for pair in below(each.body, "data").items()]
    written += [(each["name"], each.get("value")) for container in containers for each in items(container, "env")]
    variables = [(name, value) for name, value in written if name not in declared.variables]
    hosts = [value for name, value in variables if _NAMES_A_HOST.search(name)]
    texts = [value for _, value in variables]
    texts += [container.get(key) for container in containers for key in ("command", "args")]
    return _Settings(hosts, json.dumps(texts))


def _way_to(called: Found, selection: Selection, setting: Setting) -> str:
    if any(pods.belongs(called, workload) for workload in selection.of_kind("Deployment")):
        return f"{_REPLACE}: this service has the host {setting.service}"
    resource = f"{called.name}: {{type: service}}"
    with_this_name = f"if another service has this name, add here under `resources`: {resource}"
    return f"{with_this_name}. Otherwise declare that service or server as a resource, and {_REPLACE}"
