# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send JSON requests to a Kubernetes API server: verbs, discovery of kinds that are not built in, and errors from the common tree.

Server-side apply: https://kubernetes.io/docs/reference/using-api/server-side-apply/
"""

from __future__ import annotations

import json
import math
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeVar
from urllib.parse import quote, urlencode

from ansible_collections.slipway.platform.plugins.module_utils._base import fence
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, Conflict, InvalidInput, NotFound, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import LOG_BYTES, LOG_LINE, read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import shortened, uncoloured
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import disruption
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import Answer, Transport, connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BUILT_IN, Kind, Object, split_api_version
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubeconfig import Access
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.responses import error_of

MANAGER = "slipway"
REQUEST_SECONDS = 30.0
_PAUSES = (0.2, 0.6)
_PATIENCE = 90.0
"""Seconds for which a run with the Lease repeats a request without an answer. The server has answered it before."""
_PATIENT_PAUSES = (2.0,) * 10
_MOVING = ("resourceVersion", "managedFields", "generation")
"""Fields that each write changes."""
_APPLY = "application/apply-patch+yaml"  # JSON is YAML; the server parses it as such
_MERGE = "application/merge-patch+json"


T = TypeVar("T")
S = TypeVar("S")


@dataclass(frozen=True)
class Applied:
    """Result of an apply request: the object as stored by the server, and whether this request created it."""

    object: Object
    created: bool


class Client:
    """A connection to an API server. Safe for threads; ``requests`` counts every request that was sent.

    ``until`` is the deadline of the whole work on ``clock`` (seconds): no request outlives it.
    """

    def __init__(
        self,
        transport: Transport,
        *,
        clock: Callable[[], float] = time.monotonic,
        sleep: Callable[[float], None] = time.sleep,
        threads: int = 8,
    ) -> None:
        self.host = transport.host
        self.requests = 0
        self.clock = clock
        self.sleep = sleep
        self.until: float | None = None
        self._transport = transport
        self._threads = threads
        self._lock = threading.Lock()
        self._kinds: dict[tuple[str, str], dict[str, Kind] | None] = {}

    @classmethod
    def open(
        cls,
        kubeconfig: Path | str,
        *,
        context: str = "",
        connections: int = 16,
        clock: Callable[[], float] = time.monotonic,
        sleep: Callable[[float], None] = time.sleep,
    ) -> Client:
        """Return a client for a context of a kubeconfig, by default the current one. This sends no request."""
        return cls(connect(Path(kubeconfig), connections, context), clock=clock, sleep=sleep)

    @property
    def access(self) -> Access:
        """The address and credentials, for connections that carry no JSON."""
        return self._transport.access

    def poll(self, seconds: float, pause: float) -> Iterator[float]:
        """Run ``Clock.poll`` on the client's clock."""
        return Clock(self.clock, self.sleep).poll(seconds, pause)

    # -- verbs

    def get(self, kind: Kind, namespace: str | None, name: str) -> Object | None:
        """Return the object, or None if it does not exist (status 404 and no other)."""
        try:
            return self.request("GET", kind.path(namespace, name), what=_what(kind, namespace, name))
        except NotFound:
            return None

    def find(self, kind: Kind, namespace: str | None = None, labels: str = "", fields: str = "", optional: bool = False) -> list[Object]:
        """Return the objects of a kind in one namespace or in all. With ``optional``, return none if the server does not serve the kind."""
        query = {key: value for key, value in (("labelSelector", labels), ("fieldSelector", fields)) if value}
        items: list[Object] = []
        while True:
            try:
                page = self.request("GET", kind.path(namespace), query={**query, "limit": "500"}, what=f"list of {kind.plural}")
            except NotFound:
                if optional:
                    return []
                raise
            items += [{"apiVersion": kind.api_version, "kind": kind.kind, **item} for item in page["items"]]
            token = page["metadata"].get("continue")
            if not token:
                return items
            query["continue"] = token

    def apply(self, kind: Kind, manifest: Object, *, force: bool = False, dry_run: bool = False, manager: str = MANAGER) -> Applied:
        """Apply an object server-side with our field manager. This is idempotent, so it is repeated after a transport error."""
        metadata = manifest["metadata"]
        query = {"fieldManager": manager, "fieldValidation": "Strict"}
        query |= {"force": "true"} if force else {}
        query |= {"dryRun": "All"} if dry_run else {}
        namespace, name = metadata.get("namespace"), metadata["name"]
        what = _what(kind, namespace, name)
        answer = self._exchange("PATCH", kind.path(namespace, name), query, manifest, _APPLY, what, kind.kind == "Secret")
        return Applied(read_json(answer.body, what), answer.status == 201)

    def create(self, kind: Kind, manifest: Object) -> Object:
        """Create an object. Raise ``Conflict`` if it exists."""
        manifest = disruption.spared(manifest)
        metadata = manifest["metadata"]
        query = {"fieldManager": MANAGER}
        what = _what(kind, metadata.get("namespace"), metadata["name"])
        return self.request("POST", kind.path(metadata.get("namespace")), query=query, body=manifest, what=what, secret=kind.kind == "Secret")

    def merge(self, kind: Kind, namespace: str | None, name: str, patch: Object) -> Object:
        """Apply a JSON merge patch (RFC 7386)."""
        query = {"fieldManager": MANAGER}
        return self.request("PATCH", kind.path(namespace, name), query=query, body=patch, content_type=_MERGE, what=_what(kind, namespace, name))

    def delete(self, kind: Kind, namespace: str | None, name: str, *, uid: str = "", dry_run: bool = False) -> bool:
        """Delete the object and, in the background, the objects that it owns. Return False if it does not exist or its UID is not ``uid``."""
        options: Object = {"apiVersion": "v1", "kind": "DeleteOptions", "propagationPolicy": "Background"}
        options |= {"preconditions": {"uid": uid}} if uid else {}
        options |= {"dryRun": ["All"]} if dry_run else {}
        try:
            self.request("DELETE", kind.path(namespace, name), body=options, what=_what(kind, namespace, name))
        except (NotFound, Conflict):
            return False
        return True

    def log(self, namespace: str, pod: str, container: str, *, lines: int = 20, previous: bool = False, since: str = "") -> list[str]:
        """Return the last log lines of a container, without colours; empty if there are none yet.

        ``since``: a time in RFC 3339.
        """
        query = ({"previous": "true"} if previous else {}) | ({"sinceTime": since} if since else {})

        def tail(count: int) -> bytes:
            return self.output(namespace, pod, container, LOG_BYTES.most, query | {"tailLines": str(count)})

        count = lines
        try:
            # The server cuts off the end, which tells most.
            while len(data := tail(count)) >= LOG_BYTES.most and count > 1:
                count //= 2
        except (NotFound, InvalidInput):
            return []
        last = uncoloured(data.decode(errors="replace")).splitlines()[-count:]
        notice = ["[earlier lines are too long, and left out]"] if count < lines else []
        return [*notice, *(shortened(line, LOG_LINE.most) for line in last)]

    def output(self, namespace: str, pod: str, container: str, most: int, query: Mapping[str, str] | None = None) -> bytes:
        """Return the log of a container, up to ``most`` bytes."""
        query = {"container": container, **(query or {}), "limitBytes": str(most)}
        return self._exchange("GET", f"/api/v1/namespaces/{namespace}/pods/{pod}/log", query, None, "application/json", f"log of {pod}", False).body

    # -- discovery

    def kind(self, api_version: str, kind: str) -> Kind | None:
        """Return the kind as the server serves it, or None if the server does not know it. Each group that is not built in costs one request."""
        group, version = split_api_version(api_version)
        known = BUILT_IN.get((group, version, kind))
        if known:
            return known
        with self._lock:
            cached = (group, version) in self._kinds
        if not cached:
            served = self._discover(group, version)
            with self._lock:
                self._kinds[group, version] = served
        return (self._kinds[group, version] or {}).get(kind)

    def forget_kinds(self) -> None:
        """Clear the cache of served kinds after new definitions were applied."""
        with self._lock:
            self._kinds.clear()

    def preferred_version(self, group: str) -> str | None:
        """Return the server's preferred version of a group, or None if it does not serve the group."""
        if not group:
            return "v1"
        known = next((version for name, version, _ in BUILT_IN if name == group), None)
        if known:
            return known
        try:
            version: str = self.request("GET", f"/apis/{group}", what=f"API group {group}")["preferredVersion"]["version"]
        except NotFound:
            return None
        return version

    def _discover(self, group: str, version: str) -> dict[str, Kind] | None:
        path = f"/apis/{group}/{version}" if group else f"/api/{version}"
        try:
            resources = self.request("GET", path, what=f"API {path}")["resources"]
        except NotFound:
            return None
        return {r["kind"]: Kind(group, version, r["kind"], r["name"], r["namespaced"]) for r in resources if "/" not in r["name"]}

    # -- requests

    def map(self, work: Callable[[S], T], items: Iterable[S]) -> list[T]:
        """Call ``work`` for every item, several at a time, and return the results in order. All calls finish before the first error is raised."""
        todo = list(items)
        if len(todo) < 2:
            return [work(item) for item in todo]
        with ThreadPoolExecutor(min(self._threads, len(todo))) as pool:
            return [future.result() for future in [pool.submit(work, item) for item in todo]]

    def request(
        self,
        method: str,
        path: str,
        *,
        query: Mapping[str, str] | None = None,
        body: Object | None = None,
        content_type: str = "application/json",
        what: str = "",
        secret: bool = False,
    ) -> Object:
        """Send a request and return the JSON object of the response. Errors come from the tree in ``_base/errors``, with ``what`` in their text."""
        parsed: Object = read_json(self._exchange(method, path, query or {}, body, content_type, what or path, secret).body, what or path)
        return parsed

    def _exchange(self, method: str, path: str, query: Mapping[str, str], body: Object | None, content_type: str, what: str, secret: bool) -> Answer:
        data = None if body is None else json.dumps(body, separators=(",", ":")).encode()
        headers = {"Accept": "application/json", "User-Agent": MANAGER} | ({"Content-Type": content_type} if data is not None else {})
        url = f"{path}?{urlencode(query)}" if query else path
        place = _place(method, path, body)
        repeatable = method in ("GET", "DELETE") or content_type == _APPLY
        pauses, unanswered = self._pauses(), False
        while True:
            fence.RUN.check(writes=method != "GET")
            with self._lock:
                self.requests += 1
            try:
                answer = self._transport.send(method, url, headers=headers, body=data, timeout=self._timeout())
            except Unreachable as lost:
                silent = not lost.facts.get("refused")
                unanswered |= silent
                if not (repeatable or place) or (pause := pauses(silent)) is None:
                    raise
            else:
                if answer.status < 300:
                    return answer
                if unanswered and answer.status == 409 and place and (written := self._written(place, body, what)):
                    return written
                error = error_of(answer, method, what, self.host, secret)
                if not (repeatable and isinstance(error, Busy | Unreachable)) or (pause := pauses(False)) is None:
                    raise error
                pause = answer.retry_after or pause
            self.sleep(pause)

    def _pauses(self) -> Callable[[bool], float | None]:
        """Return a function that gives the next pause of a request, or None. Tell it whether the server was silent."""
        usual, further = iter(_PAUSES), iter(_PATIENT_PAUSES)
        ends = min(self.clock() + _PATIENCE, self.until or math.inf)

        def pause(silent: bool) -> float | None:
            patient = silent and self.clock() < ends and fence.RUN.news() is not None
            return next(usual, None) or (next(further, None) if patient else None)

        return pause

    def _written(self, place: str, body: Object | None, what: str) -> Answer | None:
        """Return the object if an attempt without an answer has written it. Its repetition then meets a conflict."""
        try:
            answer = self._exchange("GET", place, {}, None, "application/json", what, True)
        except NotFound:
            return None
        return answer if _contains(read_json(answer.body, what), body) else None

    def _timeout(self) -> float:
        if self.until is None:
            return REQUEST_SECONDS
        return max(1.0, min(REQUEST_SECONDS, self.until - self.clock()))


def _what(kind: Kind, namespace: str | None, name: str) -> str:
    return f"{kind.kind} {namespace}/{name}" if namespace else f"{kind.kind} {name}"


def _place(method: str, path: str, body: Object | None) -> str:
    """Return the path of the object that a write changes, if the write can't take effect twice; otherwise ""."""
    if method in ("PUT", "PATCH"):
        return path
    name = (body or {}).get("metadata", {}).get("name") if method == "POST" else None
    # A second eviction may meet the pod's successor.
    return f"{path}/{quote(name, safe='')}" if name and (body or {}).get("kind") != "Eviction" else ""


def _contains(live: Any, sent: Any) -> bool:
    """Tell whether an object has all that was sent. The server adds defaults, and leaves out empty values."""
    if isinstance(sent, Mapping) and isinstance(live, Mapping | None):
        return all(_contains((live or {}).get(key), value) for key, value in sent.items() if key not in _MOVING)
    if isinstance(sent, list) and isinstance(live, list):
        return len(live) >= len(sent) and all(map(_contains, live, sent))
    return bool(live == sent or (live is None and not sent))
