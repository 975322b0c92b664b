# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the settings for all services (``release_settings``) by the API server's rules. A value of another type is left to the caller's schema."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from ipaddress import ip_address
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import values
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import Fault
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import disk, quantity

SettingFault = tuple[KeyPath, Fault, bool]
"""The keys of a value, its fault, and whether no pod would start with it. Otherwise it is valid, but probably not meant."""

_OF_CONTAINERS = ("cpu", "memory", "ephemeral-storage")
# Names without a domain: standardQuotaResources in k8s.io/kubernetes/pkg/apis/core/helper.
_OF_QUOTAS = (
    *(f"{kind}{name}" for kind in ("", "requests.", "limits.") for name in _OF_CONTAINERS),
    *("requests.storage", "pods", "resourcequotas", "services", "services.nodeports", "services.loadbalancers"),
    *("replicationcontrollers", "secrets", "persistentvolumeclaims", "configmaps"),
)


def _address(text: str) -> Fault | None:
    try:
        ip_address(text)
    except ValueError:
        return Fault(f"{text!r} is not an IP address", "write that of a DNS server, such as 172.20.0.10")
    return None


_TEXTS: Mapping[str, Callable[[str], Fault | None]] = {
    "domain": values.host,
    "part_of": values.label_value,
    **dict.fromkeys(("pull_secret", "storage_class", "shared_storage_class"), values.object_name),
    "scrape_namespaces": values.label_name,
    "dns": _address,
    "log_storage": disk.log_storage,
}


def faults(settings: Mapping[str, Any]) -> Iterator[SettingFault]:
    for name, rule in _TEXTS.items():
        given = settings.get(name)
        for path, text in [((name, index), each) for index, each in enumerate(given)] if isinstance(given, list) else [((name,), given or None)]:
            if isinstance(text, str) and (fault := rule(text)):
                yield path, fault, True
    for kind in ("requests", "limits", "quota"):
        yield from of_amounts(kind, settings.get(kind))
    defaults = documented.defaults(documented.options("score_render")["settings"]["options"])
    yield from _above_limit(*(settings.get(kind, defaults[kind]) for kind in ("requests", "limits")))


def of_amounts(kind: str, amounts: Any) -> Iterator[SettingFault]:
    """Check ``requests``, ``limits`` or a ``quota``."""
    for name, text in _texts(amounts).items():
        unit = next((each for each in ("cpu", "memory", "storage") if name.endswith(each)), "")
        wanted = "other" if (kind, unit) == ("quota", "storage") and values.number(text) == 0 else unit
        amount = text if kind == "quota" else quantity.kubernetes(text)
        if fault := _resource_name(kind, name) or values.amount(wanted, amount):
            yield (kind, name), fault, True
        elif not unit and (values.number(quantity.kubernetes(text)) or 0) % (step := values.number(name.partition("hugepages-")[2]) or 1):
            yield (kind, name), Fault(f"`{text}` is not a whole number of pieces", f"write a multiple of {step}"), True
        elif (kind, unit) != ("quota", "cpu") and (fault := values.missing_unit(unit, text)):
            yield (kind, name), fault, unit == "memory" and kind != "requests"


def _resource_name(kind: str, name: str) -> Fault | None:
    known = _OF_QUOTAS if kind == "quota" else _OF_CONTAINERS
    if values.label_key(name) or not (name in known or re.search("/|hugepages-", name)):
        return Fault("is not a resource of Kubernetes", did_you_mean(name, known))
    if kind != "quota" and name.startswith("requests."):
        return Fault("is a name for quotas only", f"write {name.removeprefix('requests.')}")
    return None


def _above_limit(requests: Any, limits: Any) -> Iterator[SettingFault]:
    """The API server refuses a LimitRange whose default request is above its default limit, and a pod that asks for devices without a limit."""
    most = _texts(limits)
    for name, text in _texts(requests).items():
        asked, limit = (values.number(quantity.kubernetes(each)) for each in (text, most.get(name, "")))
        if re.search("/|hugepages-", name) and asked != limit:
            yield ("requests", name), Fault("differs from its limit", f"write the same amount for limits.{name}"), True
        elif asked is not None and limit is not None and asked > limit and not values.missing_unit(name, most[name]):
            yield ("requests", name), Fault(f"`{text}` is more than the limit, {most[name]}", f"lower it, or raise limits.{name}"), True


def _texts(amounts: Any) -> dict[str, str]:
    return {str(name): str(each) for name, each in amounts.items() if isinstance(each, str | int | float)} if isinstance(amounts, Mapping) else {}
