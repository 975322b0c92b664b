# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lead the addresses in a team's files to the Services that stay, and warn of those that lead nowhere."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import omissions, pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.parts import Declared, kept_services
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.selection import Selection, main_candidates
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Setting

_NAMES_A_HOST = re.compile("host|addr|server|endpoint|service|broker", re.IGNORECASE)
_ANY_NAME = "[a-z0-9-]+"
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


def moved(value: Any, services: Sequence[Found], namespace: str) -> Any:
    """Return a value whose texts call these Services in the environment's namespace, and not in that of the files."""
    if isinstance(value, dict):
        return {key: moved(each, services, namespace) for key, each in value.items()}
    if isinstance(value, list):
        return [moved(each, services, namespace) for each in value]
    for service in services if isinstance(value, str) else ():
        written = below(service.body, "metadata").get("namespace")
        name, own = re.escape(service.name), re.escape(written or "default")
        # Without a namespace in the files, the command that applied them has named it.
        place = rf"{own}(?![\w.-])|{own if written else _ANY_NAME}(?=\.svc(?![\w-]))"
        value = re.sub(rf"(?<![\w-]){name}\.(?:{place})", f"{service.name}.{namespace}", value)
    return value


def check(selection: Selection, setting: Setting, declared: Declared, namespace: str) -> Iterator[Finding]:
    kept = kept_services(selection, setting)
    settings = _settings(selection, setting, declared)
    settings = replace(settings, text=moved(settings.text, kept, namespace))
    served = {setting.service, *declared.called, *(each.name for each in kept)}
    for service in (each for each in (*selection.kept, *selection.others) if each.kind == "Service"):
        if service.name not in served and settings.call(service.name):
            hint = _way_to(service, selection, setting)
            if waiting := ", ".join(_waiting(service, selection, setting, declared)):
                hint += f". If an init container only waits for it, add {waiting} to `omit`"
            yield service.warning("the files call this name, but the release has no such Service", hint)
        if others := sorted(settings.namespaces_of(service.name) - {namespace}):
            message = f"the files call it in the namespace {', '.join(others)}, but it runs in the environment's"
            yield service.warning(message, f"write only {service.name} as the host, or {_REPLACE}")


def _settings(selection: Selection, setting: Setting, declared: Declared) -> _Settings:
    containers = [one for each in selection.sound for one in pods.containers(pods.spec(each))]
    written = [pair for each in selection.of_kind("ConfigMap") for pair in below(each.body, "data").items()]
    variables = [(name, value) for name, value in written if name not in declared.variables]
    return _of_containers(containers, setting, declared.variables, variables)


def _of_containers(
    containers: Sequence[Mapping[str, Any]],
    setting: Setting,
    replaced: Collection[str],
    more: Sequence[tuple[str, Any]] = (),
) -> _Settings:
    """The variables of score.yaml replace those of the files, but only in containers with the service's image."""
    variables = list(more)
    for container in containers:
        gone = replaced if pods.is_own(container, setting) else ()
        variables += [(each["name"], each.get("value")) for each in items(container, "env") if each["name"] not in gone]
    hosts = [value for name, value in variables if _NAMES_A_HOST.search(name)]
    texts = [value for _, value in variables]
    texts += [container.get(key) for container in containers for key in ("command", "args")]
    return _Settings(hosts, json.dumps(texts))


def _waiting(called: Found, selection: Selection, setting: Setting, declared: Declared) -> Iterator[str]:
    """Yield the entries of `omit` for the init containers that call a Service."""
    for workload in selection.sound:
        for container in items(pods.spec(workload), "initContainers"):
            if _of_containers([container], setting, declared.variables).call(called.name):
                yield omissions.of_init_container(workload, container["name"])


def _way_to(called: Found, selection: Selection, setting: Setting) -> str:
    if any(pods.belongs(called, main) for main in main_candidates(selection.sound, [called], setting)):
        return f"{_REPLACE}: this service has the host {setting.service}"
    resource = f"{called.name}: {{type: service}}"
    with_this_name = f"if another service has this name, add here under `resources`: {resource}"
    return f"{with_this_name}. Otherwise declare that service or server as a resource, and {_REPLACE}"
