# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check on a real API server that two plans in a row are equal, for every kind that Slipway renders: ``same_plan.py <kubeconfig> <new namespace>``.

It plans a first release, and then a change of it while the cluster drifts. A quota allows no pod. The namespace is deleted at the end.
"""

from __future__ import annotations

import sys
import tempfile
from pathlib import Path
from typing import Any

import yaml

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "collections"))

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import apply, plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BUILT_IN, NAMESPACE, Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import sent
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.task import rollout
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.manifests import Request, render_request
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history

_ROUTE = {"type": "route", "params": {"host": "${resources.dns.host}", "port": "http"}}
_EXTRAS = {
    "migrate": {"args": ["migrate"]},
    "processes": {"worker": {"args": ["work"]}},
    "cron": {"tidy": {"schedule": "0 3 * * *", "args": ["tidy"]}},
    "autoscaling": {"min": 2, "max": 6, "cpu": 70},
}


def every_kind(namespace: str, number: int) -> list[Object]:
    """Render version ``number`` of a service, for Kubernetes with a mesh, and its route for OpenShift. A unit test checks that no kind is missing."""
    web = {"image": ".", "variables": {"NUMBER": str(number)}, "volumes": {"/data": {"source": "${resources.files}"}}}
    score = {
        "apiVersion": "score.dev/v1b1",
        "metadata": {"name": "shop", "slipway": _EXTRAS},
        "service": {"ports": {"http": {"port": 80, "targetPort": 8080}}},
        "containers": {"web": web},
        "resources": {"dns": {"type": "dns"}, "web": _ROUTE, "files": {"type": "volume", "class": "shared"}},
    }
    images = {"shop": {"reference": f"registry.invalid/shop@sha256:{str(number) * 64}", "tag": f"v{number}.0.0"}}
    gateway = {"gateway": {"name": "none", "namespace": namespace}, "namespace": namespace, "pod_labels": {"app": "none"}}
    settings = {"quota": {"pods": 0}, "shared_storage_class": "none"}
    found: dict[str, Object] = {}
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "score.yaml").write_text(yaml.safe_dump(score))
        for provider, mesh in (("openshift", None), ("local", {"mode": "strict"})):
            request = Request(
                [{"source": folder}], folder, "probe", namespace, images, [], [], gateway | {"provider": provider}, None, settings, True, mesh=mesh
            )
            found |= {sent.title_of(each): each for each in render_request(request).definitions}
    return list(found.values())


def preview(kubeconfig: str, namespace: str, manifests: list[Object]) -> tuple[tuple[str, str], Any]:
    """Return the identity of the manifests in a plan, and the answers of the dry run."""
    options = {"kubeconfig": kubeconfig, "name": namespace, "namespace": namespace, "definitions": manifests, "timeout": 60, "force": False}
    done = rollout(options | {"src": [], "secret_files": [], "strategies": [], "word": None, "load_balancer": {}, "only": ["shop"]}, True, print)
    return sent.identify(done.sent), done.diff


def check(kubeconfig: str, namespace: str) -> None:
    client, first, second = Client(connect(Path(kubeconfig))), every_kind(namespace, 1), every_kind(namespace, 2)
    served = [each for each in first if client.kind(each["apiVersion"], each["kind"])]
    request = plan.Request(namespace, namespace, tuple(served), wait=False)
    if not apply.ensure_namespace(client, request):
        sys.exit(f"the namespace {namespace} exists: name a new one")
    try:
        (one, answers), (two, other_answers) = (preview(kubeconfig, namespace, first) for _ in range(2))
        assert answers != other_answers, "this API server invents nothing, so the check proves nothing"
        assert one == two, "two first plans differ"
        assert {pair.new["kind"] for pair in sent.pairs(one[0])} == {each["kind"] for each in first}
        apply.apply(client, request, print)
        history.finish(client, namespace, namespace, history.begin(client, namespace, namespace, [], first, 0))
        one, _ = preview(kubeconfig, namespace, second)
        client.merge(BUILT_IN["apps", "v1", "Deployment"], namespace, "shop/scale", {"spec": {"replicas": 5}})  # as its autoscaler does
        assert one == preview(kubeconfig, namespace, second)[0], "two plans of a change differ"
        assert one[1] != two[1], "two versions have the same identity"
    finally:
        client.until = None
        client.delete(NAMESPACE, None, namespace)
    kinds = {each["kind"] for each in served}
    print(f"equal plans for {', '.join(sorted(kinds))}; not served here: {', '.join(sorted({each['kind'] for each in first} - kinds)) or 'none'}")


if __name__ == "__main__":
    check(*sys.argv[1:])
