# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults inside an existing cluster are shown in check mode, and mended once.

podman and kubectl are small programs here, and the API's objects are files; the scripts that run on a node are the real ones.
"""

from __future__ import annotations

import json
import sys
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import config, pod_network, record, volumes
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.cluster import converge
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.machine_settings import FIREWALL_IS_CLOSED
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.model import Request, Result
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.plan import record_of
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.repairs import NO_FILE_LIMIT, NO_PROTOCOLS, PUBLIC_TOKEN, SLOW_HALT
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc.provider import Provider
from support.tree import CHECKOUT

PODMAN = """
case "$1" in
  ps) cat ps.json ;;
  network) echo podman1 ;;
  exec) while [ "$1" != sh ]; do shift; done; exec "$@" ;;
esac
"""
KUBECTL = """
if [ -e silent ]; then echo 'connection refused' >&2; exit 1; fi
case "$*" in
  *"delete "* | *"apply "*) if [ -e busy ]; then rm busy; echo 'context deadline exceeded' >&2; exit 1; fi ;;
esac
case "$*" in
  *"get nodes,"*) cat items.json ;;
  *"get daemonset kube-proxy"*) cat proxy ;;
  *"get daemonset --all-namespaces"*) cat agent ;;
  *"get deployments,storageclasses"*) printf '{"items": [%s]}' "$(cat storage-* | paste -sd,)" ;;
  *"delete storageclass standard"*) rm -f storage-class ;;
  *"get service kube-dns"*) printf 10.96.0.10 ;;
  *"delete pods,networkpolicies"*) ;;
  *"get pods --selector k8s-app=kube-dns"*) cat dns ;;
  *"get pods --selector slipway-probe --output jsonpath"*) echo Succeeded ;;
  *"get pods --selector slipway-probe --output json") ./kubelet ;;
  *"delete daemonset,serviceaccount pod-network --namespace kube-system"*) ;;
  *"apply --server-side"*)
    cat > applied.json
    case "$(cat applied.json)" in
      *DaemonSet*) echo 'slipway.platform/pod-network:2 observed' > agent; cp applied.json agent-applied ;;
      *StorageClass*) { cat applied.json; echo; } > storage-class ;;
      *volume-provisioner*Deployment*) mv applied.json storage-provisioner ;;
      *snapshots*Deployment*) mv applied.json storage-snapshots ;;
    esac ;;
  *"rollout status daemonset/pod-network"*) ;;
  *"rollout restart deployment/coredns daemonset/kube-proxy"*) touch followed ;;
  *"get pods --all-namespaces"*) printf ' shop/pending\n10.244.1.2 shop/web\n10.244.2.3 data/postgres-0\n' ;;
  *"get secret bootstrap-token-abcdef"*) cat token ;;
  *"patch daemonset kube-proxy"*) for last; do :; done; printf %s "$last" > patch.json; printf ' /etc/protocols' >> proxy ;;
  *"delete secret bootstrap-token-abcdef"*) : > token ;;
  *) echo "not expected: $*" >&2; exit 1 ;;
esac
"""
CTR = 'case "$*" in *"images list"*) ;; *"images import -") cat >> imported ;; esac'
NFT = """
printf '{"nftables": [{"metainfo": {}}, {"set": {"name": "connections", "elem": ['
printf '{"elem": {"val": {"concat": ["10.244.1.2", "10.244.2.3", "tcp", 5432]}, "timeout": 86400}}]}}]}'
"""
SYSTEMCTL = """
case "$1" in
  show) if [ -e etc/systemd/system/containerd.service.d/open-files.conf ]; then echo 1048576; else cat nofile; fi ;;
  restart) echo "$2" >> restarted ;;
esac
"""
# Each container of a probe ends with the status in a file: that of its name, or for policies, that of its expectation.
KUBELET = """
import json, pathlib
pods = [item for item in json.loads(pathlib.Path("applied.json").read_text())["items"] if item["kind"] == "Pod"]
for pod in pods:
    pod["status"] = {"containerStatuses": []}
    for container in pod["spec"]["containers"]:
        name = container["name"]
        status = pathlib.Path(container["command"][1] if name == "probe" else name).read_text()
        state = {"terminated": {"exitCode": int(status)}} if status.isdigit() else {"waiting": {"reason": status}}
        pod["status"]["containerStatuses"].append({"name": name, "state": state})
pathlib.Path("probes" if name == "probe" else "network-probes").write_text(json.dumps(pods))
print(json.dumps({"items": pods}))
"""
PROXY = {"kind": "DaemonSet", "metadata": {"name": "kube-proxy", "generation": 1}}
STATUS = {"observedGeneration": 1, "desiredNumberScheduled": 2, "updatedNumberScheduled": 2, "numberAvailable": 2}


def deployment(name: str, image: str) -> str:
    return json.dumps({"metadata": {"name": name}, "kind": "Deployment", "spec": {"template": {"spec": {"containers": [{"image": image}]}}}}) + "\n"


def storage_class(name: str, provisioner: str) -> str:
    annotations = {"storageclass.kubernetes.io/is-default-class": "true"}
    return json.dumps({"kind": "StorageClass", "metadata": {"name": name, "annotations": annotations}, "provisioner": provisioner}) + "\n"


class Standing:
    """A cluster without the repairs, in a folder."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        for name, script in {"podman": PODMAN, "kubectl": KUBECTL, "ctr": CTR, "nft": NFT, "systemctl": SYSTEMCTL}.items():
            (folder / name).write_text(f"#!/bin/sh\nset -eu\ncd '{folder}'\nPATH='{folder}':$PATH\n{script}")
            (folder / name).chmod(0o755)
        (folder / "kubelet").write_text(f"#!{sys.executable} -IS\n{KUBELET}")
        (folder / "kubelet").chmod(0o755)
        (folder / "nofile").write_text("524288\n")
        (folder / "dns").write_text("c-control-plane 10.244.0.2\n")
        (folder / "etc").mkdir()
        (folder / "etc/protocols").write_text("tcp 6 TCP\n")
        (folder / "proxy").write_text("registry.k8s.io/kube-proxy:v1.35.4 /var/lib/kube-proxy /run/xtables.lock /lib/modules")
        (folder / "agent").touch()
        (folder / "storage-class").write_text(storage_class("standard", "slipway.platform/shared-folder"))
        for name in ("open", "closed", "connection", "lookup"):
            (folder / name).write_text("0")
        (folder / "token").write_text("secret/bootstrap-token-abcdef\n")
        (folder / "policy.yaml").write_text("kind: Policy\n")
        (folder / "kubeconfig").write_text("kind: Config\n")
        nodes = (config.Node("control-plane", "", {}), config.Node("worker", "a", {}))
        cluster = config.Cluster("c", "image:1", nodes, (), 16443, "10.244.0.0/16", "10.96.0.0/16", folder, folder / "volumes", "v2")
        self.request = Request("present", cluster, Path("/kind"), folder / "kubectl", folder / "kubeconfig", None, (), folder / "policy.yaml", folder, 3)
        self.start_nodes(100)
        self.show(STATUS)
        record.write(folder, record_of(self.request), folder / "kubeconfig")

    def start_nodes(self, first_process):
        numbered = enumerate(self.request.cluster.node_names, first_process)
        listed = [{"Names": [name], "State": "running", "Pid": process} for process, name in numbered]
        (self.folder / "ps.json").write_text(json.dumps(listed))

    def show(self, proxy: dict[str, int]) -> None:
        ready = {"conditions": [{"type": "Ready", "status": "True"}], "nodeInfo": {"kubeletVersion": "v1.35.4"}}
        items: list[dict[str, Any]] = [{"kind": "Node", "metadata": {"name": name}, "status": ready} for name in self.request.cluster.node_names]
        items.append({"kind": "Deployment", "metadata": {"name": "coredns"}, "spec": {"replicas": 1}, "status": {"availableReplicas": 1}})
        (self.folder / "items.json").write_text(json.dumps({"items": [*items, {**PROXY, "status": proxy}]}))

    def release(self, name: str) -> volumes.Release:
        (self.folder / "image").write_bytes(b"image;")
        (self.folder / f"{name}.json").write_text(deployment(name, "example.org/program:2"))
        return volumes.Release("example.org/program:2", self.folder / "image", self.folder / f"{name}.json")

    def converge(self, check_mode: bool = False) -> Result:
        ticks = iter(range(1000))
        return converge(self.request, lambda _: None, check_mode, lambda: float(next(ticks)), lambda _: None, Engine(str(self.folder / "podman"), {}))


@pytest.fixture
def standing(tmp_path: Path) -> Standing:
    return Standing(tmp_path)


def contents(folder: Path) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in folder.iterdir() if path.is_file()}


def test_flaws_are_mended_once(standing: Standing) -> None:
    first = standing.converge()
    assert first.before["flaws"] == [FIREWALL_IS_CLOSED, NO_PROTOCOLS, PUBLIC_TOKEN, SLOW_HALT]
    assert first.after["flaws"] == []
    assert first.changed
    pod = json.loads((standing.folder / "patch.json").read_text())["spec"]["template"]["spec"]
    assert pod["volumes"][0]["hostPath"]["path"] == "/etc/protocols"
    assert [(mount["name"], mount["mountPath"]) for mount in pod["containers"][0]["volumeMounts"]] == [(pod["volumes"][0]["name"], "/etc/protocols")]
    assert (standing.folder / "token").read_text() == ""
    second = standing.converge()
    assert not second.changed
    assert second.actions == []


def test_an_image_with_the_file_needs_no_repair(standing: Standing) -> None:
    (standing.folder / "proxy").write_text("registry.k8s.io/kube-proxy:v1.36.8 /var/lib/kube-proxy")
    assert standing.converge().before["flaws"] == [FIREWALL_IS_CLOSED, PUBLIC_TOKEN, SLOW_HALT]


def test_only_nodes_without_a_limit_on_open_files_get_one(standing):
    standing.converge()
    assert not (standing.folder / "restarted").exists()
    (standing.folder / "nofile").write_text("infinity\n")
    assert standing.converge().actions == [f"mend: {NO_FILE_LIMIT}"]
    assert (standing.folder / "restarted").read_text().split() == ["containerd"] * 2
    assert not standing.converge().changed


def test_a_repair_is_repeated_if_the_api_stops_answering_meanwhile(standing: Standing) -> None:
    (standing.folder / "busy").touch()
    assert standing.converge().after["flaws"] == []
    assert (standing.folder / "token").read_text() == ""
    assert standing.converge().actions == []


def test_check_mode_shows_them_and_mends_none(standing: Standing) -> None:
    before = contents(standing.folder)
    foreseen = standing.converge(check_mode=True)
    assert contents(standing.folder) == before
    done = standing.converge()
    assert (foreseen.before, foreseen.after, foreseen.actions) == (done.before, done.after, done.actions)


def test_an_outdated_pod_network_is_replaced_and_observes_policies_on_request(standing: Standing) -> None:
    folder = standing.folder
    (folder / "agent").write_text("slipway.platform/pod-network:v1 \n")
    (folder / "image").write_bytes(b"image;")
    release = pod_network.Release("slipway.platform/pod-network:2", folder / "image", CHECKOUT / "roles/kind/files/node/manifests/default-cni.yaml")
    standing.request = replace(standing.request, pod_network=release, network_policy="observed")
    foreseen = standing.converge(check_mode=True)
    assert not (folder / "imported").exists()
    first = standing.converge()
    assert foreseen.before["flaws"] == first.before["flaws"]
    assert (folder / "imported").read_bytes() == b"image;" * 2  # one for each node
    applied = {item["kind"]: item for item in json.loads((folder / "agent-applied").read_text())["items"]}
    container = applied["DaemonSet"]["spec"]["template"]["spec"]["containers"][0]
    env = {entry["name"]: entry.get("value") for entry in container["env"]}
    assert container["image"] == "slipway.platform/pod-network:2"
    assert (env["NETWORK_POLICY"], env["POD_SUBNET"], env["CONTROL_PLANE_ENDPOINT"]) == ("observed", "10.244.0.0/16", "c-control-plane:6443")
    assert first.network_policy == "not enforced"
    assert first.refused == ["shop/web -> data/postgres-0 tcp/5432"]
    assert not standing.converge().changed


@pytest.mark.parametrize(
    ("now", "decision", "changes", "enforced"),
    [
        ("enforced", "", False, "enforced"),
        ("", "", True, "enforced"),
        ("observed", "", True, "enforced"),
        ("observed", "observed", False, "not enforced"),
        ("observed", "enforced", True, "enforced"),
        ("enforced", "observed", True, "not enforced"),
    ],
)
def test_policies_are_enforced_as_decided(standing: Standing, now: str, decision: str, changes: bool, enforced: str) -> None:
    image = "slipway.platform/pod-network:2"
    (standing.folder / "agent").write_text(f"{image} {now}\n")
    release = pod_network.Release(image, None, CHECKOUT / "roles/kind/files/node/manifests/default-cni.yaml")
    standing.request = replace(standing.request, pod_network=release, network_policy=decision)
    (standing.folder / "busy").touch()  # the API stops answering once
    result = standing.converge()
    assert (standing.folder / "agent-applied").exists() == changes
    assert result.network_policy == enforced


@pytest.mark.parametrize(("closed", "verdict"), [("0", "enforced"), ("1", "not enforced"), ("128", "unknown")])
def test_our_own_agent_is_probed_too_and_again_after_an_update(standing, closed, verdict):
    folder, image = standing.folder, "slipway.platform/pod-network:2"
    release = pod_network.Release(image, None, CHECKOUT / "roles/kind/files/node/manifests/default-cni.yaml")
    standing.request = replace(standing.request, pod_network=release)
    (folder / "agent").write_text(f"{image} enforced\n")
    assert standing.converge().network_policy == "enforced"
    assert json.loads((folder / "applied.json").read_text())["items"][1]["spec"]["containers"][0]["image"] == image
    (folder / "closed").write_text(closed)
    assert standing.converge().network_policy == "enforced", "the verdict holds while nothing changes"
    (folder / "agent").write_text("slipway.platform/pod-network:1 enforced\n")
    assert standing.converge().network_policy == verdict


def test_an_outdated_volume_provisioner_is_replaced(standing: Standing) -> None:
    folder, release = standing.folder, standing.release("volume-provisioner")
    standing.converge()
    (folder / "storage-provisioner").write_text(deployment("volume-provisioner", "example.org/program:v1"))
    standing.request = replace(standing.request, volumes=volumes.Release(release.image, None, None))
    foreseen = standing.converge(check_mode=True)
    standing.request = replace(standing.request, volumes=release)
    assert standing.converge().actions == foreseen.actions == [f"mend: the volume provisioner is example.org/program:v1 instead of {release.image}"]
    assert (folder / "imported").read_bytes() == b"image;" * 2, "on the worker, for the probe"
    assert not standing.converge().changed


def test_snapshots_are_added_to_a_running_cluster(standing: Standing) -> None:
    standing.converge()
    standing.request = replace(standing.request, snapshots=standing.release("snapshots"))
    assert standing.converge().actions == ["mend: the controller of snapshots is missing instead of example.org/program:2"]
    assert not standing.converge().changed


@pytest.mark.parametrize("other_default", [False, True])
@pytest.mark.parametrize("interrupted", [False, True])
def test_our_provisioner_takes_over_the_class_of_upstreams_image(standing: Standing, other_default: bool, interrupted: bool) -> None:
    folder = standing.folder
    (folder / "storage-class").write_text("" if interrupted else storage_class("standard", "rancher.io/local-path"))
    (folder / "storage-other").write_text(storage_class("fast", "example.org/fast") if other_default else "")
    standing.request = replace(standing.request, volumes=standing.release("volume-provisioner"))
    assert standing.converge(check_mode=True).actions == standing.converge().actions
    expected = yaml.safe_load((CHECKOUT / "roles/kind/files/node/manifests/default-storage.yaml").read_text())
    expected["metadata"]["annotations"] = dict.fromkeys(expected["metadata"]["annotations"], "false" if other_default else "true")
    assert json.loads((folder / "storage-class").read_text()) == expected
    assert not standing.converge().changed


@pytest.mark.parametrize(
    ("opened", "closed", "verdict"),
    [("0", "0", "enforced"), ("0", "1", "not enforced"), ("0", "128", "unknown"), ("1", "0", "unknown"), ("128", "0", "unknown")],
)
def test_a_foreign_pod_network_is_probed_until_it_enforces_policies(standing: Standing, opened: str, closed: str, verdict: str) -> None:
    folder = standing.folder
    assert standing.converge().network_policy == "unknown", "there is no image with the probe"
    (folder / "open").write_text(opened)
    (folder / "closed").write_text(closed)
    standing.request = replace(standing.request, volumes=standing.release("volume-provisioner"))
    assert standing.converge().network_policy == verdict
    (folder / "probes").unlink()
    again = standing.converge()
    assert (again.network_policy, again.changed, (folder / "probes").exists()) == (verdict, False, verdict != "enforced")


@pytest.fixture
def probed(standing):
    (standing.folder / "agent").write_text("slipway.platform/pod-network:2 enforced\n")
    return standing


def was_probed(standing):
    (standing.folder / "network-probes").unlink(missing_ok=True)
    assert not standing.converge().warnings
    return (standing.folder / "network-probes").exists()


def test_the_network_is_tried_after_each_start_and_each_change_of_the_firewall(probed, iptables):
    assert was_probed(probed)
    pods = {pod["spec"]["nodeName"]: pod for pod in json.loads((probed.folder / "network-probes").read_text())}
    targets = [container["command"][2] for container in pods["c-worker"]["spec"]["containers"]]
    assert targets == ["10.244.0.2:53", "kube-dns.kube-system.svc.cluster.local.:53"]
    assert not was_probed(probed)
    probed.start_nodes(200)
    assert was_probed(probed)
    iptables.rules.append("-i docker0 -j ACCEPT")
    assert (was_probed(probed), was_probed(probed)) == (True, False)


def test_a_cluster_without_a_pod_of_coredns_is_not_ready(probed):
    (probed.folder / "dns").write_text("c-worker 10.244.1.2 2027-01-04T10:00:00Z\n")
    (probed.folder / "lookup").write_text("1")
    with pytest.raises(NotReady, match="CoreDNS or kube-proxy does not work"):
        probed.converge()
    assert "10.244.1.2" not in (probed.folder / "network-probes").read_text()


def test_a_failed_recheck_ends_the_last_success(probed):
    probed.converge()
    (probed.folder / "lookup").write_text("1")
    for recheck in (True, False):
        probed.request = replace(probed.request, recheck_network=recheck)
        with pytest.raises(NotReady, match="can't look up a name"):
            probed.converge()


FORWARD = {"family": "inet", "table": "own", "name": "forward", "hook": "forward", "policy": "drop"}


@pytest.mark.parametrize(
    ("connection", "lookup", "has_firewall", "error", "words"),
    [
        ("1", "1", True, Denied, "cause: the firewall's table own in nftables drops the packets between the nodes"),
        ("1", "0", False, NotReady, "c-worker can't connect to a pod on c-control-plane.*this machine's firewall"),
        ("0", "1", False, NotReady, "c-worker can't look up a name.*CoreDNS or kube-proxy"),
        ("ContainerCreating", "ContainerCreating", True, NotReady, "c-worker does not start.*the pod network's agent"),
    ],
)
def test_pods_that_do_not_reach_each_other_stop_every_run(probed, iptables, connection, lookup, has_firewall, error, words):
    iptables.nftables = json.dumps({"nftables": [{"chain": FORWARD}]}) if has_firewall else ""
    for name, status in {"connection": connection, "lookup": lookup}.items():
        (probed.folder / name).write_text(status)
    for _ in range(2):
        with pytest.raises(error, match=f"(?s){words}"):
            probed.converge()


@pytest.mark.parametrize("status", ["128", "ErrImageNeverPull"])
def test_a_probe_that_does_not_run_is_neither_a_failure_nor_a_success(probed, status):
    (probed.folder / "connection").write_text(status)
    for _ in range(2):
        assert "it is unknown whether the pods of c reach each other" in probed.converge().warnings[0]


def test_a_cluster_that_does_not_answer_is_not_said_to_be_fine(standing: Standing) -> None:
    (standing.folder / "silent").touch()
    assert standing.converge(check_mode=True).changed
    with pytest.raises(NotReady, match="the API does not answer: connection refused"):
        standing.converge()


def test_a_run_ends_when_every_node_has_the_new_proxy(standing: Standing) -> None:
    standing.show(STATUS | {"updatedNumberScheduled": 1})
    with pytest.raises(NotReady, match="daemonset kube-proxy: 1 of 2 up to date and available"):
        standing.converge()


MANIFEST = """
spec:
  containers:
  - command:
    - kube-apiserver
    - --advertise-address=10.0.0.2
    image: kube-apiserver:v1
"""


def test_a_cluster_from_before_learns_of_the_company_login_by_a_run(standing: Standing) -> None:
    manifest = standing.folder / "etc/kubernetes/manifests/kube-apiserver.yaml"
    manifest.parent.mkdir(parents=True)
    manifest.write_text(MANIFEST)
    assert not standing.converge().before["files"]
    standing.request = replace(standing.request, provider=Provider("https://login.example.com", "kubernetes"))

    foreseen = standing.converge(check_mode=True)
    assert manifest.read_text() == MANIFEST
    first = standing.converge()
    assert (foreseen.before, foreseen.after) == (first.before, first.after)
    command = yaml.safe_load(manifest.read_text())["spec"]["containers"][0]["command"]
    assert command == ["kube-apiserver", "--authentication-config=/etc/kubernetes/audit/login.json", "--advertise-address=10.0.0.2"]
    assert json.loads((standing.folder / "audit/login.json").read_text())["jwt"][0]["issuer"]["url"] == "https://login.example.com"
    assert (standing.folder / "followed").exists(), "DNS and the Service proxies would know no new Service for a minute"
    assert not standing.converge().changed

    standing.request = replace(standing.request, provider=None)
    assert standing.converge().changed
    assert json.loads((standing.folder / "audit/login.json").read_text())["jwt"] == [], "the API server needs the file, even without a login"
    assert not standing.converge().changed
