# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The workloads that a service brings along, against an API server: release, status, restore, drill and GitOps."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.drill import sandbox_pods, services
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.services import Services
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import arrange, flux
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pullers import Puller
from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep import switches
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.apply import apply
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CLAIM, JOB, STATEFUL_SET
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import running as verdicts
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import running
from support import kube_api, pulling, score
from support.own_manifests import claim, database, deployment, render, service, thing

OTHER = f"sha256:{'9' * 64}"


@pytest.fixture
def client(tmp_path):
    now = [0.0]

    def sleep(seconds: float) -> None:
        now[0] += seconds

    with kube_api.running() as api:
        yield Client(connect(api.kubeconfig(tmp_path)), clock=lambda: now[0], sleep=sleep)


def manifests(folder, *further: Any, **spec: Any) -> list[Any]:
    address = thing("Service", "front", spec={"selector": {"app": "shop"}, "ports": [{"port": 80, "targetPort": 8080}]})
    objects = [deployment(), address, *(further or database({"image": f"mongo@{OTHER}"}, **spec))]
    return render(service(folder, objects, ours={"migrate": {"command": ["migrate"]}})).definitions


def release(client, definitions, wait=False):
    return apply(client, Request("hello", "hello", tuple(definitions), wait=wait, timeout=5), lambda _: None)


def test_the_migration_waits_for_the_database(client, tmp_path):
    with pytest.raises(NotReady, match="db"):
        release(client, manifests(tmp_path), wait=True)
    assert client.get(STATEFUL_SET, "hello", "db")
    assert not client.find(JOB, "hello")


def test_no_change_and_no_rollback_takes_a_claim(client, tmp_path):
    first = manifests(tmp_path, replicas=2)
    release(client, first)
    assert not release(client, first).changed
    claims = {each["metadata"]["uid"] for each in client.find(CLAIM, "hello")}
    assert len(claims) == 2
    other = manifests(tmp_path, podManagementPolicy="Parallel", volumeClaimTemplates=[claim("data"), claim("logs")])
    for definitions in (other, first, [each for each in first if labels.COMPANION not in labels.of(each)]):
        release(client, definitions)
        assert claims <= {each["metadata"]["uid"] for each in client.find(CLAIM, "hello")}
    assert not client.find(STATEFUL_SET, "hello")


def test_a_service_can_become_headless(client, tmp_path):
    stateful, headless = database()
    usual = thing("Service", "db", spec={key: each for key, each in headless["spec"].items() if key != "clusterIP"})
    for address in (usual, headless):
        assert release(client, manifests(tmp_path, stateful, address)).changed


def test_status_sleep_and_restore_know_the_database(client, tmp_path):
    definitions = manifests(tmp_path)
    release(client, definitions)
    assert running.without_history(client, "hello", []).services["shop"]["processes"]["db"]["digest"] == OTHER
    assert ("StatefulSet", "db") in {(each.kind, each.name) for each in switches.find(client, switches.Scope("hello"))}

    containers = verdicts.containers_in(definitions)["shop"]
    since, contents = datetime.now(UTC), frozenset([score.DIGEST])
    intended = verdicts.Intended("shop", "v1", score.DIGEST, since, "", contents, containers)
    template = labels.template(client.get(STATEFUL_SET, "hello", "db"))
    for image, expected in ((OTHER, verdicts.YES), (f"sha256:{'8' * 64}", verdicts.NO)):
        template["spec"]["containers"][0]["image"] = f"mongo@{image}"
        status = {"phase": "Running", "containerStatuses": [{"name": "mongo", "imageID": f"mongo@{image}"}]}
        pod = template | {"metadata": template["metadata"] | {"name": "db-0"}, "status": status}
        assert [each.verdict for each in verdicts.judge([pod], {"shop": intended})] == [expected]

    stopped = Services(client, "hello", lambda _: None)
    workloads = stopped.running(["shop"])
    stopped.stop(["shop"], workloads)
    assert client.get(STATEFUL_SET, "hello", "db")["spec"]["replicas"] == 0
    stopped.start(workloads)
    assert client.get(STATEFUL_SET, "hello", "db")["spec"]["replicas"] == 1


def test_the_drill_starts_the_database_on_the_copy_of_its_claim(client, tmp_path):
    release(client, manifests(tmp_path))
    released = services.read(client, "hello", ["shop"], ())
    (server,) = released.servers.values()
    assert {"db", "db-0.db", "db-0.db.hello.svc.cluster.local"} <= set(server.hosts(short=False))
    assert "front" in released.services[0].hosts(short=True)
    fence = {"spec": {"containers": [{"image": "tools"}]}, "status": {"podIP": "10.0.0.9"}}
    twin = sandbox_pods.pod(server, {"data-db-0": "copy"}, {}, fence, 60)
    assert {"name": "data", "persistentVolumeClaim": {"claimName": "copy"}} in twin["spec"]["volumes"]
    for each in (twin, sandbox_pods.service(server)):
        apply(client, Request(each["kind"].lower(), "drill", (each,), wait=False), lambda _: None)


def test_flux_and_argo_cd_start_the_database_with_the_migration(tmp_path):
    definitions = [each for each in manifests(tmp_path) if labels.of(each).get(labels.NAME) == "shop"]
    puller = Puller("flux", "prod", "prod", "hello")
    files = {f"prod/{path}": text for path, text in arrange.arrange(definitions).items()}
    parts = pulling.objects(flux.files(puller, ["shop"], False, ())["_parts/parts.yaml"])
    first, then = ([each["kind"] for each in pulling.applied(files, part)] for part in parts[-2:])
    assert {"Job", "StatefulSet", "PersistentVolumeClaim"} <= set(first)
    assert sorted([*first, *then]) == sorted(each["kind"] for each in definitions)
    assert "Deployment" in then
    annotated = Puller("argocd", "prod", "prod", "hello").annotate(definitions)
    late = [each["kind"] for each in annotated if "sync-wave" in str(each["metadata"])]
    assert sorted(late) == sorted(then)
