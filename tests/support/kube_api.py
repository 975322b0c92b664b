# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster for one test: a front to the real API server of ``kube_server`` that records requests and injects faults.

No kubelet and no controller runs. The front serves container logs and empties deleted namespaces; a test writes each status, as in ``on_write``.
All clusters of a process take turns on one server. A turn gives their objects new resourceVersions, so finish with one before you use the next.
"""

from __future__ import annotations

import json
import threading
import uuid
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, quote, unquote, urlsplit

from support.kube_server import ADMIN, DEFINITIONS, LOCK, NOBODY, Place, copied, server
from support.serving import serving

Object = dict[str, Any]

_NAMESPACES = "/api/v1/namespaces"
_OF_THE_KUBELET = ("log", "exec", "attach", "portforward", "proxy")
_FORWARDED = ("accept", "content-type", "user-agent")
_OF_THE_SERVER = ("uid", "creationTimestamp", "deletionTimestamp")
_CREATED: dict[str, str] = {}
"""The server's answers to ``put``, by request: most tests of a file begin with the same objects."""


@dataclass
class Fault:
    """Answers the next ``times`` requests whose method and path contain these with a status and a body instead. ``exact``: the path is all of theirs."""

    method: str
    path: str
    status: int
    body: Object = field(default_factory=dict)
    times: int = 1
    exact: bool = False

    def meets(self, method: str, target: str) -> bool:
        return bool(self.times) and self.method in method and (self.path == target if self.exact else self.path in target)


class KubeApi:
    """``log``: ``METHOD path?query`` of every request.

    ``objects``: by path (``/api/v1/namespaces/x/configmaps/y``), without the server's own. Changes to it reach etcd before the next request, unchecked.
    ``allows``: whether the user of a SelfSubjectAccessReview, known by its headers, has all rights or none; None if nobody knows the user.
    ``forbidden``: the lists that a user without rights asks for, as plural and namespace (``""`` for all namespaces, and for what has none).
    """

    def __init__(self) -> None:
        self.objects: dict[str, Object] = {}
        self.log: list[str] = []
        self.bodies: list[Object] = []
        self.headers: list[dict[str, str]] = []
        self.logs: dict[str, str] = {}
        self.faults: list[Fault] = []
        self.on_write: Callable[[KubeApi, str, Object], None] | None = None
        self.forbidden: set[tuple[str, str]] = set()
        self.allows: Callable[[dict[str, str]], bool | None] = lambda _headers: True
        self.url = ""
        self._created: set[str] = set()
        with LOCK:
            self._server = server()
        self._ensure_namespaces()

    # -- for tests

    def put(self, path: str, live: Object, manager: str = "someone", operation: str = "Update") -> Object:
        """Write ``whole(live)`` as ``manager`` would by ``operation``, and return it as stored. Its namespace and its kind come with it.

        The server must accept the object. Its status, UID and times are stored as they are given.
        """
        place, body = Place.of(path), whole(live)
        body["metadata"] = {"name": place.name, **({"namespace": place.namespace} if place.namespace else {}), **body.get("metadata", {})}
        body["metadata"].pop("resourceVersion", None)
        status, given = body.pop("status", None), {key: body["metadata"].pop(key) for key in _OF_THE_SERVER if key in body["metadata"]}
        with LOCK:
            self._ensure_namespaces(place.namespace)
            if place.group not in self._server.built_in and f"{DEFINITIONS}/{place.plural}.{place.group}" not in self.objects:
                self.define(place.group, body["kind"], place.plural, bool(place.namespace), place.version)
            if place.plural == "pods" and path in self.objects:  # the server lets no pod change its spec
                given = {"uid": self.objects.pop(path)["metadata"]["uid"]} | given
            if path in self.objects:
                stored = self._put(path, body, manager, operation)
            else:
                request = json.dumps([path, body, manager, operation])
                if request not in _CREATED:
                    _CREATED[request] = json.dumps(self._put(path, body, manager, operation))
                stored = json.loads(_CREATED[request])
                if path in self._created:  # otherwise it can stay in etcd from the last test
                    stored["metadata"] |= _identity()
                self._created.add(path)
            stored["metadata"] |= given
            self.objects[path] = stored if status is None else stored | {"status": status}
            if self.on_write:
                self.on_write(self, path, self.objects[path])
            return copied(self.objects.get(path, stored))

    def define(self, group: str, kind: str, plural: str, namespaced: bool = False, version: str = "v1") -> None:
        """Serve one more kind, with any fields."""
        made = definition(group, kind, plural, namespaced, version)
        self.put(f"{DEFINITIONS}/{made['metadata']['name']}", made)

    def forget_pages(self) -> None:
        """Compact etcd, so that no list that has begun can go on."""
        with LOCK:
            self._server.compact()

    def stored(self) -> dict[str, Object]:
        """Return a copy of the objects as the next request would find them. The test's own changes have no resourceVersion until then."""
        with LOCK:
            self._take_turn(writes=False)
            return copied(self.objects)

    def writes(self) -> list[str]:
        return [line for line in self.log if not line.startswith("GET") and "dryRun" not in line and not line.endswith("accessreviews")]

    def kubeconfig(self, folder: Path) -> Path:
        user = {"token": "a-token"}
        content = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "test", "cluster": {"server": self.url}}],
            "users": [{"name": "test", "user": user}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "current-context": "test",
        }
        path = folder / "kubeconfig"
        path.write_text(json.dumps(content))
        return path

    # -- requests

    def answer(self, method: str, target: str, headers: dict[str, str], body: Object) -> tuple[int, Any]:
        with LOCK:
            self.log.append(f"{method} {target}")
            self.bodies.append(body)
            self.headers.append(headers)
            fault = next((f for f in self.faults if f.meets(method, target)), None)
            if fault:
                fault.times -= 1
                return fault.status, fault.body
            url = urlsplit(target)
            path = unquote(url.path)
            place = Place.of(path)
            if place.subresource in _OF_THE_KUBELET:
                return (200, self.logs[path]) if path in self.logs else (404, {"kind": "Status", "reason": "NotFound", "message": "no kubelet answers"})
            self._take_turn(writes=method != "GET")
            sent = {key: headers[key] for key in _FORWARDED if key in headers}
            if method == "GET":
                return self._server.read(target, sent, NOBODY if not place.name and (place.plural, place.namespace) in self.forbidden else ADMIN)
            user = {True: ADMIN, False: NOBODY, None: "a stranger"}[self.allows(headers)] if place.plural == "selfsubjectaccessreviews" else ADMIN
            status, answer = self._server.request(method, target, body, sent, user)
            if status >= 300 or place.plural.endswith("reviews") or "dryRun" in parse_qs(url.query) or body.get("dryRun"):
                return status, answer
            if place.subresource or method == "DELETE":
                path = path.removesuffix(f"/{place.subresource}") if place.subresource else path
                live = self._read(path)
            else:
                path, live = f"{path}/{answer['metadata']['name']}" if method == "POST" else path, copied(answer)
                if "deletionTimestamp" in live["metadata"]:  # it has gone if this took its last finalizer
                    live = self._read(path)
            live = self._note(path, live)
            if live and method == "DELETE" and place.plural == "pods" and not live["metadata"].get("finalizers"):
                self.objects.pop(path, None)  # as its kubelet would
            if live and method != "DELETE" and self.on_write:
                self.on_write(self, path, live)
            return status, answer

    def _put(self, path: str, body: Object, manager: str, operation: str) -> Object:
        self._take_turn(writes=True)
        target, query = quote(path), f"?fieldManager={quote(manager)}&fieldValidation=Strict"
        if operation == "Apply":
            status, answer = self._server.request("PATCH", f"{target}{query}&force=true", body, {"content-type": "application/apply-patch+yaml"})
        elif path in self.objects:
            status = 409
            while status == 409:  # the server itself writes the status of definitions and API services
                body["metadata"]["resourceVersion"] = self._read(path)["metadata"]["resourceVersion"]
                status, answer = self._server.request("PUT", target + query, body)
        else:
            status, answer = self._server.request("POST", target.rpartition("/")[0] + query, body)
        assert status < 300, f"the API server refuses the test's {path}: {answer['message'] if isinstance(answer, dict) else answer}"
        return self._note(path, answer)

    def _read(self, path: str) -> Object:
        status, answer = self._server.request("GET", quote(path))
        assert status in (200, 404), answer
        return dict(answer) if status == 200 else {}

    def _note(self, path: str, live: Object) -> Object:
        """Bring ``objects`` up to date with a write. The server goes on working on a definition after its answer, so wait for that."""
        if path.startswith(DEFINITIONS) and "deletionTimestamp" in live.get("metadata", {}):
            self._server.until(f"delete {path}", lambda: not self._read(path))
            live = {}
        self._server.note(path, live)
        if live and path.startswith(DEFINITIONS):
            live = self._read(path)
            self._server.note(path, live)
            for condition in live["status"]["conditions"]:  # for its first five seconds, each creation of its kind would take two
                condition["lastTransitionTime"] = "2026-01-01T00:00:00Z"
        if live:
            self.objects[path] = live
        else:
            self.objects.pop(path, None)
        self._empty_namespaces()
        return live

    def _empty_namespaces(self) -> None:
        """Do the work of the namespace controller, which would wait five seconds first. Finalizers hold an object and its namespace."""
        for path, one in list(self.objects.items()):
            if one["kind"] == "Namespace" and "deletionTimestamp" in one["metadata"]:
                inside = [each for each in self.objects if Place.of(each).namespace == one["metadata"]["name"]]
                held = [each for each in (path, *inside) if self.objects[each]["metadata"].get("finalizers")]
                for each in held:
                    self.objects[each]["metadata"].setdefault("deletionTimestamp", one["metadata"]["deletionTimestamp"])
                for each in {*inside, *([] if held else [path])} - {*held}:
                    del self.objects[each]

    def _take_turn(self, writes: bool) -> None:
        self._ensure_namespaces()
        self._server.hold(self.objects)
        if writes:
            self._server.await_admission()

    def _ensure_namespaces(self, *more: str) -> None:
        """The server would create the first two again within a minute."""
        for name in filter(None, ("default", "kube-system", *more)):
            if f"{_NAMESPACES}/{name}" not in self.objects:
                metadata = {"name": name, "labels": {"kubernetes.io/metadata.name": name}, **_identity()}
                rest = {"spec": {"finalizers": ["kubernetes"]}, "status": {"phase": "Active"}}
                self.objects[f"{_NAMESPACES}/{name}"] = {"apiVersion": "v1", "kind": "Namespace", "metadata": metadata, **rest}


def _identity() -> Object:
    return {"uid": str(uuid.uuid4()), "creationTimestamp": f"{datetime.now(UTC):%Y-%m-%dT%H:%M:%SZ}"}


def definition(group: str, kind: str, plural: str, namespaced: bool = False, version: str = "v1") -> Object:
    """Return the CustomResourceDefinition of a kind with any fields."""
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    versions = [{"name": version, "served": True, "storage": True, "schema": schema, "subresources": {"status": {}}}]
    spec = {"group": group, "names": {"kind": kind, "plural": plural}, "versions": versions, "scope": "Namespaced" if namespaced else "Cluster"}
    approval = {"annotations": {"api-approved.kubernetes.io": "unapproved, for tests"}} if group.endswith(".k8s.io") else {}
    return {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": f"{plural}.{group}", **approval}, "spec": spec}


def whole(sketch: Object) -> Object:
    """Return a copy with the fields that the server requires and the sketch leaves out, so that a test shows only those that matter to it."""
    made = copied(sketch)
    kind, name = made["kind"], made.get("metadata", {}).get("name", "main")
    for owner in made.get("metadata", {}).get("ownerReferences", []):
        _fill(owner, apiVersion="apps/v1", kind="ReplicaSet", name="owner", uid="of-the-owner")
    if kind in ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"):
        spec = made.setdefault("spec", {})
        metadata = spec.setdefault("template", {}).setdefault("metadata", {})
        selector = spec.setdefault("selector", {"matchLabels": dict(metadata.get("labels") or {"app": name})})
        _fill(metadata.setdefault("labels", {}), **selector.get("matchLabels", {}))
        _pod(spec["template"])
    elif kind in ("Job", "CronJob"):
        job = made if kind == "Job" else _fill(made.setdefault("spec", {}), schedule="0 3 * * *", jobTemplate={})["jobTemplate"]
        _fill(_pod(job.setdefault("spec", {}).setdefault("template", {})), restartPolicy="Never")
    elif kind == "Pod":
        _pod(made)
    elif kind == "Service":
        _fill(made.setdefault("spec", {}), ports=[{"port": 80}])
    elif kind == "PersistentVolumeClaim":
        _fill(made.setdefault("spec", {}), accessModes=["ReadWriteOnce"], resources={"requests": {"storage": "1Gi"}})
    elif kind == "PersistentVolume":
        _fill(made.setdefault("spec", {}), accessModes=["ReadWriteOnce"], capacity={"storage": "1Gi"}, csi={"driver": "example.com", "volumeHandle": name})
    elif kind == "HorizontalPodAutoscaler":
        spec = _fill(made.setdefault("spec", {}), maxReplicas=10, scaleTargetRef={})
        _fill(spec["scaleTargetRef"], apiVersion="apps/v1", kind="Deployment", name=name)
    elif kind == "EndpointSlice":
        _fill(made, addressType="IPv4")
    elif kind == "StorageClass":
        _fill(made, provisioner="example.com/disks")
    return made


def _pod(template: Object) -> Object:
    spec = _fill(template.setdefault("spec", {}), containers=[{}])
    for number, container in enumerate([*spec["containers"], *spec.get("initContainers", [])]):
        _fill(container, name=f"main{number or ''}", image="image")
    for number, volume in enumerate(spec.get("volumes", [])):
        _fill(volume, name=f"volume{number}")
    return spec


def _fill(given: Object, /, **defaults: Any) -> Object:
    given.update({key: value for key, value in defaults.items() if key not in given})
    return given


@contextmanager
def running(api: KubeApi | None = None) -> Iterator[KubeApi]:
    """The front on a free port of 127.0.0.1."""
    api, ended = api or KubeApi(), threading.Event()

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True
        wbufsize = -1

        def _serve(self) -> None:
            length = int(self.headers.get("Content-Length") or 0)
            body = json.loads(self.rfile.read(length)) if length else {}
            headers = {key.lower(): value for key, value in self.headers.items()}
            with LOCK:
                # An open connection outlives the front. Its request would put this test's objects into the next test.
                if ended.is_set():
                    self.close_connection = True
                    return
                status, answer = api.answer(self.command, self.path, headers, body)
            data = answer.encode() if isinstance(answer, str) else json.dumps(answer).encode()
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(data)))
            self.end_headers()
            self.wfile.write(data)
            self.wfile.flush()

        do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = _serve  # noqa: N815  names of the standard library

        def log_message(self, format: str, *args: Any) -> None:
            pass

    with serving(Handler) as url:
        api.url = url
        try:
            yield api
        finally:
            ended.set()
