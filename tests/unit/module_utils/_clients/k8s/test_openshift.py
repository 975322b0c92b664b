# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The two reads of OpenShift's client."""

import subprocess
import sys
import tempfile

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import openshift
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.apply import apply
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import task
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import checks
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from support.kube_api import Fault
from support.tree import CHECKOUT

DOMAIN = "apps.example.com"
HOST = f"shop.{DOMAIN}"


def info(api, folder):
    params = dict.fromkeys(("resources", "login_secret", "released", "gateway", "reserved", "warn"))
    params |= {"services": [{"source": "examples/hello"}], "project_dir": str(CHECKOUT), "namespace": "shop"}
    return task.score_info(params | {"domain": "", "openshift": str(api.kubeconfig(folder))}, False, print)


@pytest.mark.parametrize("spec", [{"domain": DOMAIN}, {"domain": "x.test", "appsDomain": DOMAIN}])
def test_services_get_the_domain_of_the_router_and_nothing_is_written(api, tmp_path, monkeypatch, spec):
    api.faults.append(Fault("GET", "/apis/config.openshift.io/v1/ingresses/cluster", 200, {"spec": spec}))
    (temporary := tmp_path / "tmp").mkdir()
    monkeypatch.setattr(tempfile, "tempdir", str(temporary))
    found = info(api, tmp_path)
    assert (found.domain, found.hosts) == ("apps.example.com", ["hello.apps.example.com"])
    assert ([each.split()[0] for each in api.log], list(temporary.iterdir())) == (["GET"], [])


@pytest.mark.parametrize(("status", "words"), [(403, "forbidden"), (404, "not found"), (200, "name no domain")])
def test_an_unknown_domain_is_an_error_that_names_the_variable(api, tmp_path, status, words):
    api.faults.append(Fault("GET", "/ingresses/cluster", status, {"message": "no"}))
    with pytest.raises(task.SlipwayError, match=f"slipway_domain is not set.*{words}"):
        info(api, tmp_path)


@pytest.mark.parametrize("provider", ["openshift", "local"])
def test_only_openshift_may_leave_out_the_domain(provider):
    settings = Settings.read({"ingress_provider": provider}.get)
    assert ("slipway_domain" in checks.missing(settings)) == (provider == "local")


def route(namespace, name, path="/"):
    metadata = {"namespace": namespace, "name": name, "uid": name, "creationTimestamp": "2026-01-01T00:00:00Z"}
    return {"apiVersion": openshift.ROUTES, "kind": "Route", "metadata": metadata, "spec": {"host": HOST, "path": path}}


@pytest.mark.parametrize(("status", "words"), [(200, "the Route other/old: "), (403, "kubectl describe route")])
def test_a_refused_route_ends_the_wait_and_names_the_owner_of_its_host(api, client, time, status, words):
    api.define("route.openshift.io", "Route", "routes", namespaced=True)
    refused = {"type": "Admitted", "status": "False", "reason": "HostAlreadyClaimed", "message": "it is taken"}
    path = f"/apis/{openshift.ROUTES}/namespaces/default/routes/web"
    routers = [{"routerName": "default", "conditions": [refused]}]
    time.on_sleep = lambda _: api.objects[path].update(status={"ingress": routers})
    manifest = route("default", "web") | {"metadata": {"name": "web"}}
    late = route("other", "late") | {"status": {"ingress": routers}}
    listed = {"items": [route("other", "old"), route("default", "api", "/api"), late]}
    api.faults.append(Fault("GET", "/routes?fieldSelector=spec.host", status, listed))
    with pytest.raises(NotReady, match="HostAlreadyClaimed: it is taken") as raised:
        apply(client, Request("web", "default", (manifest,), timeout=300), print)
    assert (words in raised.value.message, time.now < 20) == (True, True)


def test_only_a_route_that_the_refusing_router_admits_is_the_owner(api, client):
    def seen(namespace, path="/", **routers):
        condition = {"type": "Admitted", "reason": "HostAlreadyClaimed"}
        told = {name: condition | {"status": status} for name, status in routers.items()}
        ingress = [{"routerName": name, "host": HOST, "conditions": [each]} for name, each in told.items()]
        return route(namespace, "web", path) | {"status": {"ingress": ingress}}

    own, owner = seen("shop", public="False", inner="False"), seen("owner", public="True")
    others = [seen("loser", public="False"), seen("shard", other="True"), seen("new"), seen("docs", "/d", inner="True")]
    api.faults.append(Fault("GET", "/routes/web", 200, own))
    api.faults.append(Fault("GET", "/routes?fieldSelector=spec.host", 200, {"items": [own, *others, owner]}))
    assert "belongs to the Route owner/web: " in openshift.refusal(client.access, "shop", "web")


@pytest.mark.slow
def test_other_environments_do_not_import_the_package():
    code = f"import sys, {apply.__module__}, {task.__name__}; sys.exit('openshift' in sys.modules)"
    assert subprocess.run([sys.executable, "-c", code], cwd=CHECKOUT / "collections", check=False).returncode == 0
