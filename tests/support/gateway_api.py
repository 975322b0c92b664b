# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An API server with the pinned definitions of the Gateway API, and the pinned Traefik as its gateway, on loopback."""

from __future__ import annotations

import base64
import json
import subprocess
from contextlib import ExitStack, contextmanager
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from urllib.parse import urlsplit

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import HttpEndpoint
from ansible_collections.slipway.platform.plugins.module_utils._images.go import programs
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca import ca, ca_spec
from support.acme import free_ports
from support.kube_server import ADMIN, DEFINITIONS, Server
from support.packages import packaged
from support.serving import serving
from support.tree import CHECKOUT

API = "gateway.networking.k8s.io/v1"
_MODULE = "sigs.k8s.io/gateway-api"


class Cluster(Server):
    def create(self, manifest, options=""):
        status, answer = self.request("POST", f"{_collection(manifest)}?fieldValidation=Strict{options}", manifest)
        assert status == 201, answer["message"]


@contextmanager
def running():
    """Yield a server of its own, with the namespaces hello and ingress."""
    wanted = programs.Request(CHECKOUT / "roles/ingress/files/gateway-api", (), build_cache.cache_dir(), {}, (_MODULE,))
    folder = Path(programs.ensure(wanted, False, print).modules[_MODULE]) / "config/crd/standard"
    cluster = Cluster()
    try:
        for file in sorted(folder.glob("*.yaml")):
            for definition in yaml.load_all(file.read_text(), yaml.CSafeLoader):
                if definition["kind"] == "CustomResourceDefinition":
                    assert cluster.request("POST", DEFINITIONS, definition)[0] == 201
                    listed = f"/apis/{API}/{definition['spec']['names']['plural']}"
                    cluster.until(f"serve {listed}", lambda listed=listed: cluster.request("GET", listed)[0] == 200)
        for name in ("hello", "ingress"):
            cluster.create(_object("v1", "Namespace", "", name))
        yield cluster
    finally:
        cluster.stop()


class Gateway:
    def __init__(self, cluster, port, ca_file):
        self.cluster, self.port, self.ca_file = cluster, port, ca_file

    def show(self, manifests):
        """Create the routes, and wait until Traefik serves the last one, which must be a redirect."""
        routes = [each for each in manifests if each["kind"] == "HTTPRoute"]
        for route in routes:
            self.cluster.create(route)
        last = routes[-1]["spec"]
        address = last["hostnames"][0], last["rules"][-1]["matches"][0]["path"]["value"]
        self.cluster.until("pass the routes to Traefik", lambda: self._serves(*address))

    def get(self, host, target, headers=None):
        site = HttpEndpoint(f"https://{host}:{self.port}", self.ca_file)
        return site.look(target, {"Host": f"{host}:{self.port}", **(headers or {})}, lambda *_: 1000)

    def _serves(self, host, path):
        try:
            return self.get(host, path).status in (301, 302)
        except Exception:  # Traefik does not listen yet, or lacks its certificate
            return False


@contextmanager
def serving_routes(cluster, folder, hosts, services):
    """Yield the gateway of ``support.score``. Each of the ``services`` answers with its name and the request's path."""
    (port,) = free_ports(1)
    issued = ca.ensure(ca_spec.Request(folder / "tls", (ca_spec.Leaf("gateway", hosts, (), 2),)))
    _create_gateway(cluster, port, issued.certificates[0])
    static = {
        "global": {"checkNewVersion": False, "sendAnonymousUsage": False},
        "entryPoints": {"https": {"address": f"127.0.0.1:{port}"}},
        "providers": {"providersThrottleDuration": "50ms", "kubernetesGateway": {}},
    }
    (folder / "static.yml").write_text(json.dumps(static))
    command = [packaged("traefik"), f"--configFile={folder / 'static.yml'}"]
    environment = {"KUBECONFIG": str(cluster.write_kubeconfig(ADMIN, folder / "kubeconfig"))}
    with ExitStack() as stack:
        ports = {name: urlsplit(stack.enter_context(serving(_echo(name)))).port for name in services}
        _create_services(cluster, ports)
        process = stack.enter_context(subprocess.Popen(command, cwd=folder, env=environment))
        stack.callback(process.kill)
        yield Gateway(cluster, port, Path(issued.ca_file))


def _create_gateway(cluster, port, pair):
    files = {"tls.crt": pair.certificate_file, "tls.key": pair.key_file}
    data = {key: base64.b64encode(Path(file).read_bytes()).decode() for key, file in files.items()}
    cluster.create(_object("v1", "Secret", "ingress", "tls", type="kubernetes.io/tls", data=data))
    controller = {"controllerName": "traefik.io/gateway-controller"}
    cluster.create(_object(API, "GatewayClass", "", "traefik", spec=controller))
    listener = {"name": "https", "port": port, "protocol": "HTTPS", "tls": {"certificateRefs": [{"name": "tls"}]}}
    spec = {"gatewayClassName": "traefik", "listeners": [listener | {"allowedRoutes": {"namespaces": {"from": "All"}}}]}
    cluster.create(_object(API, "Gateway", "ingress", "gateway", spec=spec))


def _create_services(cluster, ports):
    """No controller runs here, so the endpoints are held in their place."""
    held = {}
    for name, port in ports.items():
        cluster.create(_object("v1", "Service", "hello", name, spec={"ports": [{"name": "http", "port": 80}]}))
        endpoints = [{"addresses": ["127.0.0.1"], "conditions": {"ready": True}}]
        fields = {"addressType": "IPv4", "endpoints": endpoints, "ports": [{"name": "http", "port": port}]}
        found = _object("discovery.k8s.io/v1", "EndpointSlice", "hello", name, **fields)
        found["metadata"]["labels"] = {"kubernetes.io/service-name": name}
        held[f"{_collection(found)}/{name}"] = found
    cluster.hold(held)


def _echo(name):
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            body = f"{name} {self.path}".encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            pass

    return Handler


def _object(api_version, kind, namespace, name, **fields):
    metadata = {"name": name} | ({"namespace": namespace} if namespace else {})
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields}


def _collection(manifest):
    version, kind, namespace = manifest["apiVersion"], manifest["kind"].lower(), manifest["metadata"].get("namespace")
    root = f"/apis/{version}" if "/" in version else f"/api/{version}"
    return f"{root}{f'/namespaces/{namespace}' if namespace else ''}/{kind}{'es' if kind.endswith('s') else 's'}"
