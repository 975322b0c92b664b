# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pinned etcd and kube-apiserver as two processes, started once for each process of pytest. Tests use them through ``kube_api``.

``Server.hold`` writes objects straight into etcd. That empties the server in a millisecond, and sets what no request can: a status, an age.
"""

from __future__ import annotations

import atexit
import base64
import http.client
import json
import secrets
import shlex
import shutil
import socket
import ssl
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from datetime import UTC, datetime
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from support import pki
from support.packages import packaged

Object = dict[str, Any]

DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
_API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"
ADMIN, NOBODY = "test", "nobody"
LOCK = threading.RLock()

_PATIENCE = 120.0
# These plugins would act a moment after their objects were written, and still in the next test; or they need controllers, or call other servers.
_NO_ADMISSION = (
    "DefaultIngressClass,DefaultStorageClass,LimitRanger,MutatingAdmissionPolicy,MutatingAdmissionWebhook,PersistentVolumeClaimResize,Priority,ResourceQuota,"
    "RuntimeClass,ServiceAccount,StorageObjectInUseProtection,TaintNodesByCondition,ValidatingAdmissionPolicy,ValidatingAdmissionWebhook"
)
_ETCD = (
    "--data-dir=data --unsafe-no-fsync --log-level=error --max-txn-ops=100000 --max-request-bytes=100000000"
    " --listen-client-urls=unix://etcd:1 --advertise-client-urls=unix://etcd:1"
    " --listen-peer-urls=unix://etcd:2 --initial-advertise-peer-urls=unix://etcd:2 --initial-cluster=default=unix://etcd:2"
)
_API_SERVER = (
    "--etcd-servers=unix://etcd:1 --etcd-compaction-interval=0 --storage-media-type=application/json --watch-cache=false"
    " --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --permit-port-sharing --tls-cert-file=tls.crt --tls-private-key-file=tls.key"
    " --token-auth-file=tokens --authorization-mode=RBAC --allow-privileged --service-cluster-ip-range=127.96.0.0/16"
    " --service-account-issuer=https://kubernetes.default.svc --service-account-key-file=tls.crt --service-account-signing-key-file=tls.key"
    " --endpoint-reconciler-type=none --enable-aggregator-routing --enable-priority-and-fairness=false --feature-gates=APIServerIdentity=false"
    f" --profiling=false --disable-admission-plugins={_NO_ADMISSION}"
)
_FOLDERS = {"services": "services/specs", "endpoints": "services/endpoints", "nodes": "minions", "ingresses": "ingress"}
_NODE_PORTS = "/registry/ranges/servicenodeports"
_MARKED = "kube-node-lease"


class Place(NamedTuple):
    """The parts of a path of the API; those that it lacks are empty."""

    group: str
    version: str
    namespace: str
    plural: str
    name: str
    subresource: str

    @classmethod
    def of(cls, path: str) -> Place:
        root, *parts = path.strip("/").split("/")
        group, version, *rest = [*([""] if root == "api" else []), *parts, *[""] * 7]
        inside = rest[0] == "namespaces" and rest[2] not in ("", "status", "finalize")
        return cls(group, version, *(rest[1:5] if inside else ["", *rest[:3]]))

    @property
    def api_version(self) -> str:
        return f"{self.group}/{self.version}".lstrip("/")


class _EtcdConnection(http.client.HTTPConnection):
    def __init__(self, path: Path) -> None:
        super().__init__("etcd")
        self._path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.connect(str(self._path))


class Server:
    """``held``: the tests' objects in etcd, by path. Callers hold ``LOCK``.

    ``people``: further users, each with its group. They reach the server itself, so it can't be the shared one.
    """

    def __init__(self, people: Mapping[str, str] | None = None) -> None:
        self._people = dict(people or {})
        self.held: dict[str, Object] = {}
        self._folder = Path(tempfile.mkdtemp(prefix="slipway-api-"))
        self._tokens = {user: secrets.token_hex() for user in (ADMIN, NOBODY, *self._people)}
        self._mark, self._namespaces_changed = 0, False
        self._answers: dict[str, dict[tuple[str, ...], str]] = {}
        with socket.socket() as reserved:  # nobody else gets this port before the server shares it
            reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
            reserved.bind(("127.0.0.1", 0))
            self._start(reserved.getsockname()[1])
        found = self._ask_etcd("range", {"key": _encoded("/registry/"), "range_end": _encoded("/registry0")})
        self._original = {base64.b64decode(each["key"]).decode(): each["value"] for each in found["kvs"]}
        listed = self.request("GET", "/apis")[1]["groups"]
        self.built_in = {"", *(group["name"] for group in listed)}

    def request(self, method: str, target: str, body: Object | None = None, headers: Mapping[str, str] | None = None, user: str = ADMIN) -> tuple[int, Any]:
        """Return the status and the answer. A user other than ``ADMIN`` and ``NOBODY`` is unknown to the server."""
        sent = {"content-type": "application/json", **(headers or {}), "authorization": f"Bearer {self._tokens.get(user, 'unknown')}"}
        if time.monotonic() - self._used > 60:  # the server closes a connection after 90 idle seconds
            self._api.close()
        self._used = time.monotonic()
        return _exchange(self._api, method, target, body, sent)

    def write_kubeconfig(self, user: str, path: Path) -> Path:
        cluster = {"server": f"https://127.0.0.1:{self._api.port}", "certificate-authority-data": _encoded(self._ca)}
        parts = {"cluster": cluster, "user": {"token": self._tokens[user]}, "context": {"cluster": "a", "user": "a"}}
        listed = {f"{kind}s": [{"name": "a", kind: part}] for kind, part in parts.items()}
        path.write_text(json.dumps({"apiVersion": "v1", "kind": "Config", "current-context": "a", **listed}))
        return path

    def read(self, target: str, headers: Mapping[str, str], user: str) -> tuple[int, Any]:
        """Send a GET, or repeat the server's last answer to it if no object of that kind has changed since. Tests that wait ask hundreds of times."""
        path = target.partition("?")[0]
        known = {} if path.startswith((DEFINITIONS, _API_SERVICES)) else self._answers.setdefault(Place.of(path).plural, {})
        key = (target, user, headers.get("accept", ""))
        if key in known:
            status, answer = json.loads(known[key])
            return status, answer
        status, answer = self.request("GET", target, None, headers, user)
        if status in (200, 404):
            known[key] = json.dumps([status, answer])
        return status, answer

    def hold(self, objects: dict[str, Object]) -> None:
        """Make these the only objects beside the server's own, and give each its resourceVersion."""
        if objects == self.held:
            return
        before, now = self.held, dict(objects)
        changed = [path for path in {**before, **now} if _content(before.get(path)) != _content(now.get(path))]
        self.held = {path: copied(one) if path in changed else before[path] for path, one in now.items()}  # first, as a test's thread may go on writing
        values: dict[str, str | None] = {}
        for path in sorted(changed, key=lambda path: path in now):  # two versions of a kind share a key
            values[self._key(path)] = _encoded(json.dumps(_content(self.held[path]))) if path in now else self._original.get(self._key(path))
            if path not in now and Place.of(path).plural == "services":
                values |= {f"/registry/ipaddresses/{address}": None for address in before[path].get("spec", {}).get("clusterIPs", [])}
                values[_NODE_PORTS] = self._original[_NODE_PORTS]
        revision = self._write(values)
        for path, one in now.items():
            version = revision if path in changed else before[path]["metadata"]["resourceVersion"]
            one["metadata"]["resourceVersion"] = self.held[path]["metadata"]["resourceVersion"] = version
        for path in changed:
            self._follow(path, before.get(path))

    def note(self, path: str, live: Object) -> None:
        """Note that a request has written an object, or deleted it if ``live`` is empty."""
        before = self.held.pop(path, None)
        if live:
            self.held[path] = copied(live)
        if (before or {}) != live:
            self._follow(path, before)

    def compact(self) -> None:
        self._answers.clear()
        self._ask_etcd("compaction", {"revision": self._write({"/compacted": ""})})

    def await_admission(self) -> None:
        """Wait until admission knows the namespaces as they are. Its cache follows etcd in order, so change one more and wait until that shows."""
        if not self._namespaces_changed:
            return
        self._mark, self._namespaces_changed = self._mark % 30 + 1, False
        key, version = f"/registry/namespaces/{_MARKED}", f"v1.{self._mark}"
        marked = json.loads(base64.b64decode(self._original[key]))
        marked["metadata"]["labels"] |= {"pod-security.kubernetes.io/enforce": "restricted", "pod-security.kubernetes.io/enforce-version": version}
        self._write({key: _encoded(json.dumps(marked))})
        pod = {"metadata": {"name": "probe"}, "spec": {"containers": [{"name": "probe", "image": "probe"}]}}
        target = f"/api/v1/namespaces/{_MARKED}/pods?dryRun=All"
        self.until("know the namespaces", lambda: f'restricted:{version}"' in self.request("POST", target, pod)[1].get("message", ""))

    def until(self, what: str, done: Callable[[], bool]) -> None:
        end, pause = time.monotonic() + _PATIENCE, 0.002
        while not done():
            if time.monotonic() > end or self._keeper.poll() is not None:
                self._log.seek(0)
                raise RuntimeError(f"the API server did not {what}:\n{self._log.read()[-4000:]}")
            threading.Event().wait(pause)  # tests replace time.sleep
            pause = min(2 * pause, 0.1)

    def _follow(self, path: str, before: Object | None) -> None:
        """Bring the caches up to date with a changed object: ours, admission's and discovery's."""
        plural, now = Place.of(path).plural, self.held.get(path)
        self._answers.pop(plural, None)
        if plural == "namespaces":
            old, new = (each and (each["metadata"].get("labels"), each.get("status")) for each in (before, now))
            self._namespaces_changed |= old != new
        if path.startswith((DEFINITIONS, _API_SERVICES)):
            self._answers.clear()
            group = Place.of(path).name.partition(".")[2]
            self.until(f"serve the kinds of {group}", lambda: self._serves(group))

    def _serves(self, group: str) -> bool:
        """Tell whether discovery shows what is defined in a group, and nothing else."""
        defined, aggregated = (
            [each["spec"] for path, each in self.held.items() if path.startswith(root) and each["spec"]["group"] == group]
            for root in (DEFINITIONS, _API_SERVICES)
        )
        wanted = {(version["name"], spec["names"]["plural"]) for spec in defined for version in spec["versions"] if version["served"]}
        versions = {version for version, _ in wanted}
        listed = [each["version"] for found in self.request("GET", "/apis")[1]["groups"] if found["name"] == group for each in found["versions"]]
        if set(listed) != versions | {spec["version"] for spec in aggregated}:
            return False
        if not aggregated and {each["version"] for each in self._discovery(group).get("versions", [])} != versions:
            return False
        served = {(version, each["name"]) for version in versions for each in self._discovery(f"{group}/{version}").get("resources", [])}
        return {each for each in served if "/" not in each[1]} == wanted

    def _discovery(self, below: str) -> Object:
        status, answer = self.request("GET", f"/apis/{below}")
        return dict(answer) if status == 200 else {}

    def _key(self, path: str) -> str:
        place = Place.of(path)
        plain = place.group in self.built_in - {"apiextensions.k8s.io", "apiregistration.k8s.io"}
        folder = _FOLDERS.get(place.plural, place.plural) if plain else f"{place.group}/{place.plural}"
        return "/".join(part for part in ("/registry", folder, place.namespace, place.name) if part)

    def _write(self, values: Mapping[str, str | None]) -> str:
        """Set or delete keys at once, and return the revision."""
        steps = [
            {"request_delete_range": {"key": _encoded(key)}} if value is None else {"request_put": {"key": _encoded(key), "value": value}}
            for key, value in values.items()
        ]
        return str(self._ask_etcd("txn", {"success": steps})["header"]["revision"]) if steps else ""

    def _ask_etcd(self, verb: str, body: Object) -> Any:
        status, answer = _exchange(self._etcd, "POST", f"/v3/kv/{verb}", body, {})
        assert status == 200, f"etcd refuses {verb}: {answer}"
        return answer

    def _start(self, port: int) -> None:
        now = datetime.now(UTC)
        root = pki.authority(begins=now - pki.DAY, ends=now + 30 * pki.DAY, extensions=[(pki.SIGNS_CERTIFICATES, True)])
        own = pki.issue("api", root, names=["127.0.0.1"], begins=now - pki.DAY, ends=now + 30 * pki.DAY)
        (self._folder / "tls.crt").write_bytes(own.pem)
        (self._folder / "tls.key").write_bytes(own.key_pem)
        users = {ADMIN: "system:masters", **self._people}
        tokens = [f"{self._tokens[user]},{user},{user},{group}\n" for user, group in users.items()]
        (self._folder / "tokens").write_text("".join([*tokens, f"{self._tokens[NOBODY]},{NOBODY},{NOBODY}\n"]))
        self._ca = root.pem.decode()
        etcd = shlex.quote(str(packaged("etcd" if shutil.which("apt-get") else "etcd-3.4", "etcd")))
        api_server = shlex.quote(str(packaged("kubernetes-server", "kube-apiserver")))
        # The shell's input ends with this process, however that ends. If one of the three ends, all do.
        script = f"""
            {etcd} {_ETCD} &
            {api_server} {_API_SERVER} --secure-port={port} &
            cat <&0 &
            wait -n; kill -KILL $(jobs -p); wait; rm -r {shlex.quote(str(self._folder))}
        """
        settings = {"PATH": "/usr/bin:/bin", "GOMAXPROCS": "1", "GOGC": "400"}  # the last two save processor time
        self._log = (self._folder / "log").open("a+")
        self._keeper = subprocess.Popen(
            ["bash", "-c", script], cwd=self._folder, env=settings, stdin=subprocess.PIPE, stdout=self._log, stderr=self._log, start_new_session=True
        )
        context = ssl.create_default_context(cadata=root.pem.decode())
        context.verify_flags |= ssl.VERIFY_X509_STRICT  # the default since Python 3.13
        self._api = http.client.HTTPSConnection("127.0.0.1", port, timeout=_PATIENCE, context=context)
        self._etcd = _EtcdConnection(Path(f"/proc/{self._keeper.pid}/cwd/etcd:1"))  # the path of a socket must be short
        self._used = time.monotonic()
        atexit.register(self.stop)
        self.until("start", self._ready)

    def _ready(self) -> bool:
        with suppress(OSError):
            return all(
                self.request("GET", path)[0] == 200 for path in ("/readyz", f"/api/v1/namespaces/{_MARKED}", "/api/v1/namespaces/default/services/kubernetes")
            )
        return False

    def stop(self) -> None:
        atexit.unregister(self.stop)
        self._api.close()
        self._etcd.close()
        self._log.close()
        with suppress(subprocess.TimeoutExpired):  # a forked child may still hold the shell's input
            self._keeper.communicate(timeout=10)


@cache
def server() -> Server:
    if not fetch.available("kubernetes-server"):
        pytest.skip("no kube-apiserver is pinned for this architecture")
    return Server()


def _exchange(connection: http.client.HTTPConnection, method: str, target: str, body: Object | None, headers: Mapping[str, str]) -> tuple[int, Any]:
    try:
        connection.request(method, target, json.dumps(body).encode() if body else None, dict(headers))
        response = connection.getresponse()
        data = response.read()
    except BaseException:
        connection.close()  # or the next test would read this answer
        raise
    return response.status, json.loads(data) if "json" in response.getheader("Content-Type", "") else data.decode()


def _content(one: Object | None) -> Object | None:
    return one and one | {"metadata": {key: value for key, value in one["metadata"].items() if key != "resourceVersion"}}


def copied(value: Object) -> Object:
    """Return a deep copy as JSON has it, in less time than deepcopy takes."""
    return dict(json.loads(json.dumps(value)))


def _encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()
