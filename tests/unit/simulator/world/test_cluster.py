# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulator's own way to the API of the real cluster: what it sends, sends again, and says when it is refused."""

from __future__ import annotations

import json
import socket
import ssl
from base64 import b64encode
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
from cryptography.x509.oid import ExtendedKeyUsageOID
from support import kube_api, pki
from support.kube_api import Fault, KubeApi
from support.serving import Handler, silent_port

from simulator.world.ca import CertificateAuthority
from simulator.world.cluster import DEPLOYMENT, NAMESPACE, Cluster, ConflictError, Kind, NotFoundError
from simulator.world.errors import WorldError
from simulator.world.threads import Server

SECRET, GATEWAY = Kind("v1", "Secret"), Kind("gateway.networking.k8s.io/v1", "Gateway")
MAP: dict[str, Any] = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "one", "namespace": "default"}, "data": {"a": "1"}}
PATH = "/api/v1/namespaces/default/configmaps/one"


@pytest.fixture
def api() -> Iterator[KubeApi]:
    with kube_api.running() as found:
        yield found


@pytest.fixture
def pauses() -> list[float]:
    return []


@pytest.fixture
def cluster(api: KubeApi, tmp_path: Path, pauses: list[float]) -> Cluster:
    return Cluster(api.kubeconfig(tmp_path), pauses.append)


@pytest.mark.parametrize(
    ("kind", "place", "path"),
    [
        (NAMESPACE, ("", "shop"), "/api/v1/namespaces/shop"),
        (DEPLOYMENT, ("shop", "web"), "/apis/apps/v1/namespaces/shop/deployments/web"),
        (Kind("gateway.networking.k8s.io/v1", "GatewayClass"), (), "/apis/gateway.networking.k8s.io/v1/gatewayclasses"),
        (Kind("rbac.authorization.k8s.io/v1", "ClusterRole"), ("", "a:b"), "/apis/rbac.authorization.k8s.io/v1/clusterroles/a%3Ab"),
    ],
)
def test_paths(kind: Kind, place: tuple[str, ...], path: str) -> None:
    assert kind.path(*place) == path


def test_an_apply_is_the_roles_own_and_takes_over(api: KubeApi, cluster: Cluster) -> None:
    api.put(PATH, MAP | {"data": {"a": "of somebody else"}})
    assert cluster.apply(MAP)["data"] == {"a": "1"}
    assert api.log[-1] == f"PATCH {PATH}?fieldManager=slipway&fieldValidation=Strict&force=true"
    assert api.headers[-1]["content-type"] == "application/apply-patch+yaml"
    assert api.headers[-1]["authorization"] == "Bearer a-token"


def test_a_status_is_written_by_who_says_it(api: KubeApi, cluster: Cluster) -> None:
    path = "/apis/apps/v1/namespaces/default/deployments/web"
    live = api.put(path, {"apiVersion": "apps/v1", "kind": "Deployment"})
    cluster.merge(live, {"status": {"replicas": 1}}, manager="simulated-elb", part="status")
    assert api.log[-1] == f"PATCH {path}/status?fieldManager=simulated-elb"
    assert api.headers[-1]["content-type"] == "application/merge-patch+json"
    assert api.objects[path]["status"] == {"replicas": 1}


def test_what_is_not_there_is_none(cluster: Cluster) -> None:
    assert cluster.get(DEPLOYMENT, "default", "web") is None
    with pytest.raises(NotFoundError):
        cluster.merge(MAP | {"metadata": {"name": "one", "namespace": "gone"}}, {"data": None})
    cluster.delete(MAP)


def test_a_kind_that_is_not_served_has_no_objects(api: KubeApi, cluster: Cluster) -> None:
    api.faults.append(Fault("GET", "/gateways", 404, {"message": "the server could not find the requested resource"}))
    assert cluster.find(GATEWAY) == []


def test_lists_come_page_by_page_and_each_object_says_what_it_is(api: KubeApi, cluster: Cluster) -> None:
    for number in range(501):
        api.objects[f"{PATH}{number}"] = MAP | {"metadata": {"name": f"one{number}", "namespace": "default", "labels": {"own": "yes"}}}
    api.put(PATH, MAP)
    found = cluster.find(Kind("v1", "ConfigMap"), "own=yes")
    assert len(found) == 501
    assert {(each["apiVersion"], each["kind"]) for each in found} == {("v1", "ConfigMap")}
    assert len(api.log) == 2


def test_a_deleted_object_takes_along_what_it_owns(api: KubeApi, cluster: Cluster) -> None:
    cluster.delete(api.put(PATH, MAP))
    assert PATH not in api.objects
    assert api.bodies[-1]["propagationPolicy"] == "Background"


def test_what_exists_is_not_created_again(api: KubeApi, cluster: Cluster) -> None:
    cluster.create(MAP)
    with pytest.raises(ConflictError, match=r"POST ConfigMap/default at http://127.0.0.1:\d+: 409 configmaps .one. already exists"):
        cluster.create(MAP)


def test_reading_and_applying_are_repeated_and_nothing_else(api: KubeApi, cluster: Cluster, pauses: list[float]) -> None:
    busy = {"message": "etcd has no leader"}
    api.faults.append(Fault("", "configmaps", 503, busy, times=2))
    cluster.apply(MAP)
    assert pauses == [0.2, 0.6]
    api.faults.append(Fault("GET", "configmaps", 429, busy, times=3))
    with pytest.raises(WorldError, match=r"GET ConfigMap/default/one at .*: 429 etcd has no leader"):
        cluster.get(Kind("v1", "ConfigMap"), "default", "one")
    for change in (lambda: cluster.merge(MAP, {}), lambda: cluster.create(MAP)):
        api.log.clear()
        api.faults.append(Fault("P", "configmaps", 503, busy))
        with pytest.raises(WorldError, match="503"):
            change()
        assert len(api.log) == 1


def test_a_refusal_is_told_at_once_with_the_servers_words(api: KubeApi, cluster: Cluster, pauses: list[float]) -> None:
    api.faults.append(Fault("GET", "deployments", 403, {"message": 'deployments.apps is forbidden: User "x" cannot list'}))
    with pytest.raises(WorldError, match=r"403 deployments\.apps is forbidden"):
        cluster.find(DEPLOYMENT)
    assert pauses == []


def test_of_a_secret_only_the_reason_is_told(api: KubeApi, cluster: Cluster) -> None:
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "one", "namespace": "default"}, "data": {"a": "planted"}}
    for change in (lambda: cluster.create(secret), lambda: cluster.merge(secret, secret)):
        api.faults.append(Fault("P", "secrets", 422, {"reason": "Invalid", "message": 'data.a: Invalid value: "planted"'}))
        with pytest.raises(WorldError, match=r"422 Invalid$"):
            change()


def test_nobody_answers(tmp_path: Path, pauses: list[float]) -> None:
    api = KubeApi()
    with silent_port() as port:
        api.url = f"http://127.0.0.1:{port}"
        with pytest.raises(WorldError, match=r"GET Namespace at http://127.0.0.1:\d+: no answer \(.*Connection refused"):
            Cluster(api.kubeconfig(tmp_path), pauses.append).find(NAMESPACE)
    assert pauses == [0.2, 0.6]


def test_requests_end_with_the_time_that_is_left(tmp_path: Path) -> None:
    api = KubeApi()
    with socket.create_server(("127.0.0.1", 0)) as listener:  # it accepts, and says nothing
        api.url = f"http://127.0.0.1:{listener.getsockname()[1]}"
        cluster = Cluster(api.kubeconfig(tmp_path))
        cluster.limit(0.1)
        with pytest.raises(WorldError, match=r"no answer .*timed out"):
            cluster.create(MAP)


@pytest.mark.parametrize("content", [None, "{}", "no: [yaml", "clusters: 3\ncurrent-context: x\ncontexts: [x]"])
def test_a_kubeconfig_that_cannot_be_used_is_named(tmp_path: Path, content: str | None) -> None:
    if content is not None:
        (tmp_path / "kubeconfig").write_text(content)
    with pytest.raises(WorldError, match=f"kubeconfig {tmp_path}/kubeconfig can't be used: "):
        Cluster(tmp_path / "kubeconfig")


def test_an_administrator_with_a_certificate(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """As kind's kubeconfig has them: the files are data. The machine's proxy is not asked for a cluster of this machine."""
    dates = {"begins": datetime.now(UTC) - pki.DAY, "ends": datetime.now(UTC) + pki.DAY}
    authority = CertificateAuthority(tmp_path / "tls")
    clients = pki.authority("Clients", **dates)
    admin = pki.issue("admin", clients, purposes=[ExtendedKeyUsageOID.CLIENT_AUTH], **dates)
    context = authority.context("127.0.0.1")
    context.load_verify_locations(cadata=clients.pem.decode())
    context.verify_mode = ssl.CERT_REQUIRED

    class Answers(Handler):
        def body(self) -> bytes:
            subject = dict(pair[0] for pair in self.connection.getpeercert()["subject"])
            return json.dumps({"items": [{"metadata": {"name": subject["commonName"]}}], "metadata": {}}).encode()

    with silent_port() as proxy, Server.running(("127.0.0.1", 0), Answers, context) as port:
        monkeypatch.setenv("HTTPS_PROXY", f"http://127.0.0.1:{proxy}")
        api = KubeApi()
        api.url = f"https://127.0.0.1:{port}"
        content = json.loads(api.kubeconfig(tmp_path).read_text())
        content["clusters"][0]["cluster"]["certificate-authority-data"] = b64encode(authority.ca_file.read_bytes()).decode()
        user = {"client-certificate-data": admin.pem, "client-key-data": admin.key_pem}
        content["users"][0]["user"] = {name: b64encode(data).decode() for name, data in user.items()}
        (tmp_path / "kubeconfig").write_text(json.dumps(content))
        assert [each["metadata"]["name"] for each in Cluster(tmp_path / "kubeconfig").find(NAMESPACE)] == ["admin"]
