# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service behind a gateway, on a cluster without nodes. Both are real servers; a test sets their answers."""

from __future__ import annotations

import socket
import threading
import time
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import endpoint
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute, forward, tools
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import visiting
from support import score, tls
from support.serving import serving

SCORE = """
apiVersion: score.dev/v1b1
metadata:
  name: shop
  slipway: {drainSeconds: 1}
containers:
  web: {image: .}
service:
  ports:
    http: {port: 80, targetPort: 8000}
resources:
  dns: {type: dns}
  web: {type: route, params: {host: "${resources.dns.host}", port: http}}
"""
NO_ROUTE = b"404 page not found\n"
_PACKED = {"all": "00000000", "loopback": "0100007F", "pod": "0A0200C0"}


@dataclass(frozen=True)
class Program:
    """``status``: 0 hangs. ``until``: it answers 503 for these seconds first. ``pages``: other answers, by path.

    ``hosts``: the only names that it accepts, if any. ``site``: a ``Site``, which answers in its place.
    """

    status: int = 200
    body: bytes = b"welcome"
    until: float = 0.0
    listens: str = "all"
    port: int = 8000
    pages: tuple[tuple[str, int], ...] = ()
    hosts: tuple[str, ...] = ()
    log: str = "the last words"
    site: object = None


class Shop:
    """``gateway``: a status that it gives by itself, or 0. ``asked``: the place, host and path of each request."""

    def __init__(self, api, folder):
        self.api, self.folder, self.now, self.started = api, folder, 0.0, 0.0
        self.programs, self.running, self.asked, self.said = {}, {}, [], []
        self.gateway, self.forwards, self.has_tools, self.login = 0, True, True, False
        self.https_port, self.ca_file, self._pod_port = 0, None, 0
        self.request = threading.local()
        api.on_write = self._control
        api.define("gateway.networking.k8s.io", "HTTPRoute", "httproutes", namespaced=True)
        self.client = Client(connect(api.kubeconfig(folder)), clock=lambda: self.now, sleep=self.sleep)

    def sleep(self, seconds):
        self.now += seconds if seconds < 0.5 else 5.0

    def version(self, program, text=SCORE, more=None):
        """Render a new version. ``more``: the programs and texts of further services, by name."""
        images, items = {}, []
        for name, (own, own_text) in {"shop": (program, text), **(more or {})}.items():
            known = [image for image, other in self.programs.items() if other == own and f"/{name}@" in image]
            image = known[0] if known else f"localhost:5001/{name}@sha256:{len(self.programs):064}"
            self.programs[image], images[name] = own, {"reference": image, "tag": image[-4:]}
            items.append(score.write(self.folder / name, own_text))
        gateway = score.GATEWAY | {"https_port": self.https_port}
        if self.login:
            provider = {"issuer_url": "https://login.example.org", "client_id": "a", "groups_claim": "groups"}
            provider["extended"] = True
            gateway["login"] = provider | {"scopes": [], "ca": "", "image": "login@sha256:1"}
        secret = {"service": "shop", "namespace": "hello", "version": "1"}
        delivered = [secret | {"resource": f"login.{key}", "secret": key} for key in ("client", "cookie")]
        tester = {"namespace": "hello", "version": "1", "secret": "shop-tester"}
        delivered += [{"service": "shop", "resource": "tester", **tester}] if "tester:" in text else []
        return score.render(items, images=images, bindings=[], secrets=delivered, gateway=gateway)

    @property
    def helpers(self):
        pods = [live for path, live in self.api.objects.items() if "/pods/" in path]
        return [added for pod in pods for added in pod["spec"].get("ephemeralContainers", ())]

    # -- the cluster

    def _control(self, api, path, live):
        if live["kind"] == "HTTPRoute":
            conditions = [{"type": kind, "status": "True"} for kind in ("Accepted", "ResolvedRefs")]
            conditions = [known | {"observedGeneration": live["metadata"]["generation"]} for known in conditions]
            live["status"] = {"parents": [{"parentRef": live["spec"]["parentRefs"][0], "conditions": conditions}]}
        if live["kind"] == "Pod":
            added = live["spec"].get("ephemeralContainers", ())
            statuses = [{"name": helper["name"], "state": {"running": {}}} for helper in added]
            live["status"] |= {"ephemeralContainerStatuses": statuses}
        if live["kind"] == "Deployment":
            count = live["spec"].get("replicas", 1)
            counts = dict.fromkeys(("replicas", "updatedReplicas", "readyReplicas", "availableReplicas"), count)
            live["status"] = {"observedGeneration": live["metadata"]["generation"], **counts}
            self._start(live["metadata"]["name"], live["spec"]["template"])

    def _start(self, name, template):
        program = self.programs[template["spec"]["containers"][0]["image"]]
        if self.running.get(name) == program:
            return
        self.running[name], self.started = program, self.now
        state = {"running": {"startedAt": f"{datetime.now(UTC):%Y-%m-%dT%H:%M:%SZ}"}}
        ready = {"phase": "Running", "podIP": "192.0.2.10", "conditions": [{"type": "Ready", "status": "True"}]}
        status = ready | {"containerStatuses": [{"name": "web", "ready": True, "state": state}]}
        path = f"/api/v1/namespaces/hello/pods/{name}"
        self.api.objects.pop(path, None)
        spec = template["spec"] | {"serviceAccountName": "", "volumes": []}
        spec["containers"] = [container | {"volumeMounts": []} for container in spec["containers"]]
        metadata = {"labels": template["metadata"]["labels"], "uid": f"{name}-{len(self.programs)}"}
        self.api.put(path, {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec, "status": status})
        self.api.logs[f"{path}/log"] = f"{program.log}\n"

    # -- the ways to the program

    def _tunnel(self, pod, port, reaches):
        program = self.running[pod]
        if program.port == port and program.listens in ("all", reaches):
            connection = socket.create_connection(("127.0.0.1", self._pod_port))
            connection.sendall(f"{pod}\n".encode())
            return connection
        ours, theirs = socket.socketpair()
        theirs.close()
        return ours

    def to_pod(self, _client, _namespace, pod, port):
        if not self.forwards:
            raise Denied("pods/portforward is forbidden")
        return self._tunnel(pod, port, "loopback")

    def from_helper(self, _cluster, source, host, port):
        return self._tunnel(source.pod, port, "loopback" if host == "127.0.0.1" else "pod")

    def execute(self, target, argv, timeout, stdin=b"", heard=None):
        if not self.has_tools:
            raise Denied("pods/exec is forbidden")
        program = self.running[target.pod]
        if "/proc/net/tcp" in " ".join(argv):
            return f"sl local_address\n 0: {_PACKED[program.listens]}:{program.port:04X} 00000000:0000 0A\n"
        return "1\n/usr/bin/busybox\n"

    def answer(self, name, place, host, path):
        """Return status and body of a program, or 0 for none."""
        self.asked.append((place, host, path))
        program = self.running[name]
        if self.now - self.started < program.until:
            return 503, b"starting"
        if program.hosts and host.partition(":")[0] not in program.hosts:
            return 403, b"blocked host"
        if program.site:
            headers, body = getattr(self.request, "parts", (None, None))
            return program.site.answer(path, headers) if body is None else program.site.take(path, headers, body)
        return dict(program.pages).get(path, program.status), program.body

    def at_gateway(self, host, path):
        name = host.partition(".")[0]
        if self.gateway or self.login:
            return self.gateway or 302, NO_ROUTE
        if self.running[name].listens == "loopback" or self.running[name].port != 8000:
            return 502, b"Bad Gateway"
        return self.answer(name, "address", host, path)


def _handler(shop, is_pod):
    class Handler(BaseHTTPRequestHandler):
        def handle(self):
            self.pod = self.rfile.readline().decode().strip() if is_pod else ""
            super().handle()

        def do_POST(self):
            self.do_GET(self.rfile.read(int(self.headers["Content-Length"])))

        def do_GET(self, sent=None):
            place, shop.request.parts = (self.headers["Host"], self.path), (self.headers, sent)
            status, body, *more = shop.answer(self.pod, "pod", *place) if is_pod else shop.at_gateway(*place)
            if not status:
                time.sleep(2 * endpoint.REQUEST_SECONDS)
                return
            self.send_response(status)
            for name, value in {"Content-Length": len(body), **(more[0] if more else {})}.items():
                self.send_header(name, str(value))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            pass

    return Handler


@contextmanager
def running(api, folder, monkeypatch):
    shop = Shop(api, folder)
    monkeypatch.setattr(forward, "to_pod", shop.to_pod)
    monkeypatch.setattr(tools, "connect", shop.from_helper)
    monkeypatch.setattr(execute, "with_access", lambda _access: shop.execute)
    monkeypatch.setattr(visiting, "SAMPLE", 2)  # each request costs a handshake
    with ExitStack() as stack:
        shop._pod_port = urlsplit(stack.enter_context(serving(_handler(shop, True)))).port
        plain_port = urlsplit(stack.enter_context(serving(_handler(shop, False)))).port
        front = tls.front(plain_port, folder / "tls", "shop.localhost", also=("mail.localhost",))
        address, shop.ca_file = stack.enter_context(front)
        shop.https_port = int(address.rpartition(":")[2])
        yield shop
