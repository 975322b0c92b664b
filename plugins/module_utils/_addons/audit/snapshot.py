# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster as all judges read it. Each kind is listed once, when a judge first asks for it."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from functools import cached_property
from typing import Any, TypeVar, cast

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import KINDS, Workload, workloads
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import listing
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BY_NAME, Kind, Object

T = TypeVar("T")


class Unread(SlipwayError):
    """Objects could not be listed, so their absence proves nothing."""


class Snapshot:
    """A kind is ``Deployment``, or ``Schedule.velero.io`` if it is not built in. A kind that the server does not serve has no objects.

    ``wide``: many namespaces are judged, so list each kind for the whole cluster at once.
    """

    def __init__(self, client: Client, wide: bool = True) -> None:
        self.client, self.wide = client, wide
        self._silence: Unreachable | None = None
        self._namespaces: dict[str, Object] = {}
        self._lists: dict[tuple[str, str], list[Object] | Unread] = {}
        self._grouped: dict[str, dict[str, list[Object]]] = {}
        self._workloads: dict[str, list[Workload]] = {}

    def everywhere(self, kind: str) -> list[Object]:
        """Return the objects of the whole cluster. Raise ``Unread``."""
        return self._list(kind, "")

    def of(self, kind: str, namespace: str) -> list[Object]:
        """Return the objects of a namespace. Raise ``Unread``."""
        if kind not in self._grouped:
            if not self.wide and ((kind, "") not in self._lists or (kind, namespace) in self._lists):
                return self._list(kind, namespace)
            try:
                found = self.everywhere(kind)
            except Unread:
                return self._list(kind, namespace)
            self._grouped[kind] = {}
            for one in found:
                self._grouped[kind].setdefault(one["metadata"].get("namespace", ""), []).append(one)
        return self._grouped[kind].get(namespace, [])

    def namespace(self, name: str) -> Object:
        """Return a namespace, which its users may often read although they may not list all. It is empty if it does not exist. Raise ``Unread``."""
        if name not in self._namespaces:
            try:
                self._namespaces[name] = self.client.get(BY_NAME["Namespace"], None, name) or {}
            except Denied:
                self._namespaces[name] = {"denied": True}
        if "denied" in self._namespaces[name]:
            raise Unread("you may not get this namespace", subject=f"Namespace {name}", fix="ask for the right to get namespaces")
        return self._namespaces[name]

    def workloads(self, namespace: str) -> list[Workload]:
        """Return the workloads of the kinds that can be read. ``gaps`` has the other kinds."""
        if namespace not in self._workloads:
            self._workloads[namespace] = workloads({kind: self.visible(kind, [namespace]) for kind in KINDS})
        return self._workloads[namespace]

    def gaps(self, namespace: str, kinds: Sequence[str] = KINDS) -> list[Unread]:
        found = []
        for kind in kinds:
            try:
                self.of(kind, namespace)
            except Unread as error:
                found.append(error)
        return found

    def visible(self, kind: str, namespaces: Sequence[str]) -> list[Object]:
        """Return the objects of those namespaces that can be read. Use it only to find something, never to conclude that it is absent."""
        return [one for namespace in namespaces if not self.gaps(namespace, [kind]) for one in self.of(kind, namespace)]

    @cached_property
    def groups(self) -> dict[str, list[str]]:
        """The versions of each API group, the preferred one first."""
        served = self.client.request("GET", "/apis", what="API groups")["groups"]
        return {one["name"]: list(dict.fromkeys(each["version"] for each in [one["preferredVersion"], *one["versions"]])) for one in served}

    def _kind(self, name: str) -> Kind | None:
        kind, _, group = name.partition(".")
        if not group:
            return BY_NAME[kind]
        return next((found for version in self.groups.get(group, []) if (found := self.client.kind(f"{group}/{version}", kind))), None)

    def _list(self, name: str, namespace: str) -> list[Object]:
        if (name, namespace) not in self._lists:
            self._lists[name, namespace] = self._read(name, namespace)
        found = self._lists[name, namespace]
        if isinstance(found, Unread):
            raise found.with_traceback(None)
        return found

    def _read(self, name: str, namespace: str) -> list[Object] | Unread:
        subject, kind = f"Namespace {namespace}" if namespace else "cluster", None
        try:
            if self._silence:
                raise self._silence
            kind = self._kind(name)
            return [_kept(kind, one) for one in listing.each(self.client, kind, namespace or None)] if kind else []
        except NotFound:
            return []
        except SlipwayError as error:
            if kind and isinstance(error, Denied) and error.facts.get("status") == 403:
                resource = f"{kind.plural}.{kind.group}".rstrip(".")
                return Unread(f"you may not list {resource}", subject=subject, fix=f"ask for the right to list {resource}")
            if isinstance(error, Unreachable) and "status" not in error.facts:  # each further list would wait as long
                self._silence = error
            return Unread(error.message, subject=subject, fix="repeat the audit when the API server answers")


def _kept(kind: Kind, one: Object) -> Object:
    one["metadata"].pop("managedFields", None)
    if kind.kind == "Secret":  # no judge can show a value that it never gets; kubectl copies the values into an annotation
        one["data"] = dict.fromkeys(one.get("data") or {}, "")
        (one["metadata"].get("annotations") or {}).pop("kubectl.kubernetes.io/last-applied-configuration", None)
    return {"apiVersion": kind.api_version, "kind": kind.kind, **one}


@dataclass(frozen=True)
class AuditContext:
    """The input of a judge. ``namespaces``: those to judge. ``environment``: the facts of an inventory; empty without one.

    ``probes``: the names of the probes that may act. Without them, a judge sends only reads and dry runs.
    """

    cluster: Snapshot
    namespaces: tuple[str, ...]
    now: datetime
    environment: Mapping[str, Any] = field(default_factory=dict)
    probes: frozenset[str] = frozenset()
    progress: Progress = lambda _line: None
    kept: dict[str, Any] = field(default_factory=dict)

    def once(self, name: str, read: Callable[[], T]) -> T:
        """Return a value that several judges need, and read it only once."""
        if name not in self.kept:
            self.kept[name] = read()
        return cast(T, self.kept[name])
