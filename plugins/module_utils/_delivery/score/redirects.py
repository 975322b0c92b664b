# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow the redirects of an environment through the routes of all its services."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import route_filters
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import Fault
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import covers
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import acceptance
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Redirect, Route


class _Address(NamedTuple):
    host: str
    path: str

    def __str__(self) -> str:
        return f"{self.host}{self.path}"


_Entry = Route | Redirect
_Precedence = Callable[[_Entry], tuple[int, ...]]


def settle(contexts: Sequence[Context]) -> list[Context]:
    """Refuse loops and addresses with two routes. Warn about a redirect to an own address that no route takes."""
    if problems := [*_doubles(contexts)] or [*_loops(contexts)]:
        raise refuse(problems)
    entries = _entries(contexts)
    return [_settled(context, entries) if context.redirects else context for context in contexts]


def _entries(contexts: Sequence[Context]) -> list[_Entry]:
    return [entry for context in contexts for entry in context.entries]


def _settled(context: Context, entries: Sequence[_Entry]) -> Context:
    own_hosts: set[str] = set()
    warnings: list[str] = []
    for redirect in context.redirects:
        target = _after(redirect, _Address(redirect.host, redirect.path))
        is_routed = any(_has_host(entry, target.host) for entry in entries)
        if not (is_routed or target.host in context.hosts.values()):
            continue
        own_hosts.add(target.host)
        if _taker(entries, target, _by_host) is None:
            fault = Fault(f"no route takes {target}, so its users get 404", "add that route, or change the target")
            warnings += map(str, _placed(context, redirect, "redirect", fault))
    return replace(context, own_targets=frozenset(own_hosts), warnings=(*context.warnings, *warnings))


def _doubles(contexts: Sequence[Context]) -> Iterator[Problem]:
    """Find a second route at the address of one that redirects or rewrites. Gateways ignore a slash at the end."""
    first: dict[_Address, tuple[str, _Entry]] = {}
    for context in contexts:
        for entry in context.entries:
            address = _Address(entry.host, entry.path.rstrip("/") or "/")
            name, other = first.setdefault(address, (f"{context.name}.{entry.resource}", entry))
            if other is not entry and (_has_filter(entry) or _has_filter(other)):
                fault = Fault(f"{name} is a route for https://{address}, too", "give one another host or path")
                yield from _placed(context, entry, "host", fault)


def _has_filter(entry: _Entry) -> bool:
    return isinstance(entry, Redirect) or bool(entry.rewrite)


def _loops(contexts: Sequence[Context]) -> Iterator[Problem]:
    entries = _entries(contexts)
    for context in contexts:
        for redirect in context.redirects:
            way = _way_back(redirect, entries, _by_host) or _way_back(redirect, entries, _by_path)
            if not way:
                continue
            message = "redirects to itself" if len(way) == 2 else "redirects in a loop"
            hint = "choose another target, or give the target a route to a port"
            fault = Fault(f"{message}: {' -> '.join(map(str, way))}", hint)
            yield from _placed(context, redirect, "redirect", fault)


def _way_back(start: Redirect, entries: Sequence[_Entry], precedence: _Precedence) -> list[_Address]:
    """Return the addresses by which a redirect's own address leads to the same redirect again; none if it doesn't."""
    way, passed = [_Address(start.host, start.path)], []
    taker: _Entry | None = start
    while isinstance(taker, Redirect) and taker not in passed:
        passed.append(taker)
        way.append(_after(taker, way[-1]))
        taker = _taker(entries, way[-1], precedence)
    return way if taker is start else []


def _after(redirect: Redirect, address: _Address) -> _Address:
    path = route_filters.replaced(address.path, redirect.path, redirect.to_path)
    return _Address(redirect.to_host or address.host, path)


def _taker(entries: Sequence[_Entry], address: _Address, precedence: _Precedence) -> _Entry | None:
    fitting = [entry for entry in entries if _has_host(entry, address.host) and covers(entry.path, address.path)]
    return max(fitting, key=precedence, default=None)


def _has_host(entry: _Entry, host: str) -> bool:
    return entry.host == host or (entry.host.startswith("*.") and host.endswith(entry.host[1:]))


def _by_host(entry: _Entry) -> tuple[int, ...]:
    """Rank routes as the Gateway API does."""
    return not entry.host.startswith("*."), len(entry.host), len(entry.path)


def _by_path(entry: _Entry) -> tuple[int, ...]:
    """Rank routes as Traefik does."""
    return len(entry.path), len(entry.host), not entry.host.startswith("*.")


def _placed(context: Context, entry: _Entry, key: str, fault: Fault) -> list[Problem]:
    return acceptance.placed(context.workload, [(("resources", entry.resource, "params", key), fault)])
