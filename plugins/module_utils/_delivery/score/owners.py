# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give each host name and each name of a secret a single owner. Services share one by the same ``id``.

A route gets the cookies and passwords that a browser sends to its host, and the longest matching path wins.
In Traefik, that also holds for a wildcard against an exact name (``buildPathRule`` in its source).
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any
from urllib.parse import unquote

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import Fault
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import acceptance, dangers, declaration, own_secrets, sharing
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Redirect, Route
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import LOGIN

PULL_SECRET = "registry-pull"
"""The role release puts it beside the services."""
_SHARE = "give a `dns` resource the same `id` in both files"


@dataclass(frozen=True)
class _Served:
    context: Context
    route: Route | Redirect

    @property
    def host(self) -> str:
        return self.route.host

    @property
    def path(self) -> str:
        """The path with a slash at its end, so that a prefix consists of whole segments."""
        return unquote(self.route.path).rstrip("/") + "/"

    @property
    def at_home(self) -> bool:
        """Whether the host name is that of one of the service's ``dns`` resources."""
        return self.host.removeprefix("*.") in self.context.hosts.values()

    @property
    def is_guarded(self) -> bool:
        return self.context.workload.login is not None and isinstance(self.route, Route)

    @property
    def ids(self) -> set[tuple[str, str]]:
        """The ``dns`` resources with an id from which the host name is made."""
        hosts = self.context.hosts
        named = [(sharing.shared_id(each), hosts[each.name]) for each in self.context.workload.of_type("dns")]
        return {(id_, host) for id_, host in named if id_ and self.host.endswith(host)}

    def problems(self, fault: Fault) -> list[Problem]:
        return acceptance.placed(self.context.workload, [(("resources", self.route.resource, "params", "host"), fault)])


def _covers(wildcard: str, host: str) -> bool:
    return wildcard != host and wildcard.startswith("*.") and host.endswith(wildcard[1:])


def _reaches(served: _Served, host: str, paths: set[str]) -> bool:
    """Tell whether a route gets requests for a host name whose owner serves these paths."""
    return served.host == host or (_covers(served.host, host) and served.path not in paths)


def check_hosts(found: Sequence[Context], reserved: Mapping[str, str]) -> None:
    """Raise ``InvalidInput`` for routes on a host name of the platform. ``reserved``: the owner of each."""
    problems = []
    for served in (_Served(context, route) for context in found for route in context.entries):
        for host, owner in reserved.items():
            if _reaches(served, host, {"/"}):
                name = served.context.name
                hint = f"set another `host` for {name} in slipway_services" if served.at_home else "choose another host"
                hint = hint if served.host == host else "choose a wildcard that does not cover it, or the path /"
                message = f"{host} belongs to {owner}, whose password the route would get"
                problems += served.problems(Fault(message, hint))
    if problems:
        raise refuse(problems)


def settle_hosts(found: Sequence[Context]) -> list[Context]:
    """Return the contexts with a warning for each route on a neighbour's host.

    Refuse those that pass its login, or redirect its requests.
    """
    every = [_Served(context, route) for context in found for route in context.entries]
    problems: list[Problem] = []
    warnings: dict[str, list[str]] = {}
    for guest, owner in _meetings(every):
        name, where = owner.context.name, f"{guest.host}{guest.route.path}"
        if owner.is_guarded and _takes(guest, owner):
            hint = f"choose another host; to open this path on purpose, {_SHARE}"
            problems += guest.problems(Fault(f"{where} would pass the login of {name} on {owner.host}", hint))
        elif not (_rank(owner) < _rank(guest) or guest.host != owner.host):
            continue
        elif isinstance(guest.route, Redirect) and _takes(guest, owner):
            hint = f"choose another host; to redirect this path on purpose, {_SHARE}"
            problems += guest.problems(Fault(f"{where} would redirect requests for {name} on {owner.host}", hint))
        else:
            message = f"{where} gets requests and cookies for {owner.host}, the host of {name}"
            told = guest.problems(Fault(message, f"choose another host; to share this one, {_SHARE}"))
            shared = (dangers.of_inventory(str(each), declaration.SHARED_HOST, guest.context.name) for each in told)
            warnings.setdefault(guest.context.name, []).extend(shared)
    if problems:
        raise refuse(problems)
    return [replace(each, warnings=(*each.warnings, *dict.fromkeys(warnings.get(each.name, ())))) for each in found]


def _takes(guest: _Served, owner: _Served) -> bool:
    """Tell whether a route gets requests of another. A gateway chooses by the host name first, and then by the path."""
    return guest.path.startswith(owner.path) or (_covers(owner.host, guest.host) and owner.path.startswith(guest.path))


def _rank(served: _Served) -> tuple[bool, int, str]:
    """Order the services on a host name by their claim to it. All routes of a service there have the same rank."""
    shortest = min(len(route.path) for route in served.context.entries if route.host == served.host)
    return not served.at_home, shortest, served.context.name


def _meetings(every: Sequence[_Served]) -> Iterator[tuple[_Served, _Served]]:
    """Yield each route that may take requests from another service without its consent, with a route of that one."""
    by_host: dict[str, list[_Served]] = {}
    for served in every:
        by_host.setdefault(served.host, []).append(served)
    wildcards = [served for served in every if served.host.startswith("*.")]
    for host, here in by_host.items():
        above = [served for served in wildcards if _covers(served.host, host)]
        paths = {served.path for served in here}
        pairs = [(guest, owner) for guest in here for owner in here]
        pairs += [(guest, owner) for guest in above for owner in here if _reaches(guest, host, paths)]
        # A wildcard claims no name that the platform or the inventory gives to another service.
        pairs += [(guest, owner) for guest in here for owner in above if not guest.at_home]
        yield from ((guest, owner) for guest, owner in pairs if _are_unrelated(guest, owner))


def _are_unrelated(one: _Served, other: _Served) -> bool:
    return one.context.name != other.context.name and not one.ids & other.ids


def check_secrets(found: Sequence[Context], items: Mapping[str, Sequence[Any]], reserved: Mapping[str, str]) -> None:
    """Raise ``InvalidInput`` if a name in the secret store, or of a Secret beside the services, has two owners.

    ``items``: the resources by type, as ``score_info`` returns them. ``reserved``: the owners of stored names.
    """
    contexts = {context.name: context for context in found}
    stored, beside = dict(reserved), {PULL_SECRET: "the login to the registry"}
    problems = []
    for item in (item for listed in items.values() for item in listed):
        user = item.get("deliver", item)
        context, name = contexts[user["service"]], user["resource"].partition(".")[0]
        resource, own = context.workload.resources.get(name), f"{user['service']}.{user['resource']}"
        copy = user.get("secret") or f"{context.origin}-{name}"
        if _is_of_slipway(copy, context.settings.namespace):
            beside[copy] = "Slipway itself"
        claims = [(beside, copy, own)]
        if resource and item.get("own"):
            claims.append((stored, item["name"], f"the id `{resource.id}`" if resource.id else own))
        elif not item.get("existing"):
            claims.append((stored, copy, own))
        for space, wanted, owner in claims:
            if (first := space.setdefault(wanted, owner)) != owner:
                hint = "rename the service or the resource"
                hint += "; to share the value, write the same `id` in both files" if item.get("own") else ""
                fault = Fault(f"its secret would have the same name as that of {first}, `{wanted}`", hint)
                problems += acceptance.placed(context.workload, [(_place(context, name), fault)])
    if problems:
        raise refuse(problems)


def _is_of_slipway(secret: str, namespace: str) -> bool:
    """Tell whether a name is that of an ApplySet's parent, of a revision, or of Flagger's login to the metrics."""
    return bool(re.fullmatch(rf"applyset-.+|release-{re.escape(namespace)}-v\d+(-\d+)?|flagger-metrics", secret))


def _place(context: Context, resource: str) -> KeyPath:
    if resource in own_secrets.resources(context.workload.metadata):
        return "metadata", "slipway", "secrets"
    return ("resources", resource) if resource in context.workload.resources else ("metadata", "slipway", LOGIN)
