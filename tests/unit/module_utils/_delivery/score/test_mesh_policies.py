# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The policies of the mesh admit the call graph, and nothing else. ``admitted`` follows ztunnel's rules (src/rbac.rs)."""

from __future__ import annotations

import random

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import arrange
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import mesh
from support import score

OURS = {"ingress": "gateway", "observability": "metrics"}
PORTS = {"http": 8080, "admin": 8081, "metrics": 9090}
LOGIN = {"image": f"localhost:5001/login@{score.DIGEST}", "issuer_url": "https://id.example.com", "client_id": "a", "groups_claim": "g", "scopes": [], "ca": ""}
LOGIN["extended"] = True
GATEWAYS = {
    "ours": score.GATEWAY,
    "aws": score.GATEWAY | {"provider": "aws", "pod_labels": {}, "cidrs": ["10.0.0.0/16"]},
    "openshift": score.GATEWAY | {"provider": "openshift", "namespace": "openshift-ingress", "pod_labels": {}},
    "theirs": score.GATEWAY | {"namespace": "gateways"},
}


def service(folder, name, calls=(), routed=True, ports=PORTS, **own):
    resources = {f"{callee}-{port}": {"type": "service", "params": {"workload": callee, "port": port}} for callee, port in calls}
    resources |= {"dns": {"type": "dns"}, "web": {"type": "route", "params": {"host": "${resources.dns.host}", "port": "http"}}} if routed else {}
    data = {"apiVersion": "score.dev/v1b1", "metadata": {"name": name, "slipway": own}, "containers": {"web": {"image": "."}}, "resources": resources}
    return score.write(folder / name, yaml.safe_dump(data | {"service": {"ports": {key: {"port": number} for key, number in ports.items()}}}))


def render(services, names, members=OURS, mode="strict", **more):
    return score.render(services, images=score.images(*names), **{"mesh": {"mode": mode, "members": members}, "bindings": [], "secrets": [], **more})


def admitted(manifests, callee, port, account=""):
    """Tell whether a service takes a connection from an account, or in plain text without one."""
    labels = next(each for each in manifests if (each["kind"], each["metadata"]["name"]) == ("Deployment", callee))["spec"]["template"]["metadata"]["labels"]

    def specs(kind):
        return [m["spec"] for m in manifests if m["kind"] == kind and m["spec"].get("selector", {}).get("matchLabels", {}).items() <= labels.items()]

    def fits(source):
        by_name = account in source.get("serviceAccounts", ()) or account.partition("/")[0] in source.get("namespaces", ())
        return not account if "notPrincipals" in source else by_name

    def allows(rule):
        return not rule or (any(fits(each["source"]) for each in rule["from"]) and str(port) in rule["to"][0]["operation"]["ports"])

    modes = specs("PeerAuthentication")
    strict = any(each.get("mtls") == {"mode": "STRICT"} for each in modes) and not any(str(port) in each.get("portLevelMtls", ()) for each in modes)
    return bool(account or not strict) and any(allows(rule) for each in specs("AuthorizationPolicy") for rule in each.get("rules", ()))


def tunnels(manifests, name, way):
    """Return the services among the peers that a NetworkPolicy lets through the tunnel."""
    policy = next(each for each in manifests if (each["kind"], each["metadata"]["name"]) == ("NetworkPolicy", name))
    rules = [rule for rule in policy["spec"].get(way, ()) if {"port": mesh.TUNNEL, "protocol": "TCP"} in rule["ports"]]
    peers = [peer for rule in rules for peer in rule.get("from") or rule["to"] if "namespaceSelector" not in peer]
    return {peer["podSelector"]["matchLabels"]["app.kubernetes.io/name"] for peer in peers}


@pytest.mark.parametrize("seed", range(8))
def test_the_policies_admit_exactly_the_call_graph(tmp_path, seed):
    chance, names, gateway = random.Random(seed), ["shop", "till", "bank", "mail"], list(GATEWAYS)[seed % 4]
    calls = {name: [(other, port) for other in names for port in ("http", "admin") if other != name and chance.random() < 0.3] for name in names}
    routed, scraper = {name: chance.random() < 0.6 for name in names}, seed < 4
    members = ({"ingress": "gateway"} if gateway == "ours" else {}) | ({"observability": "metrics"} if scraper else {})
    found = render([service(tmp_path, name, calls[name], routed[name]) for name in names], names, members, gateway=GATEWAYS[gateway]).definitions
    for callee in names:
        for port, number in PORTS.items():
            public, scraped = routed[callee] and port == "http", port == "metrics"
            expected = {f"hello/{name}": (callee, port) in calls[name] for name in names} | {
                "": (public and gateway != "ours") or (scraped and not scraper),
                "hello/default": False,
                "ingress/gateway": public and gateway == "ours",
                "ingress/default": False,
                "gateways/envoy": public and gateway == "theirs",
                "observability/metrics": scraped,
                "observability/front": scraped and not scraper,
            }
            assert {account: admitted(found, callee, number, account) for account in expected} == expected, (callee, port)
        assert tunnels(found, callee, "egress") == {other for other, _ in calls[callee]}
        assert tunnels(found, callee, "ingress") == {name for name in names if any(other == callee for other, _ in calls[name])}


def test_all_pods_join_but_the_migration_which_does_not_run_again(tmp_path):
    own = {"migrate": {"args": ["migrate"]}, "processes": {"worker": {"args": ["work"]}}, "cron": {"tidy": {"schedule": "@daily", "args": ["tidy"]}}}
    services = [service(tmp_path, "shop", **own)]
    inside, outside = render(services, ["shop"]), render(services, ["shop"], mesh=None)
    assert [mesh.labelled(each) for each in map(mesh.template, inside.definitions) if each] == [True] * 3
    assert score.only(inside, "Job") == score.only(outside, "Job")
    assert admitted(inside.definitions, "shop", 8081, "hello/shop"), "a worker may call its own service"
    assert "istio" not in score.dump(outside.definitions)


def test_the_gateway_reaches_a_guarded_service_only_at_its_login(tmp_path):
    secrets = [{"service": "shop", "resource": f"login.{name}", "secret": f"a-{name}", "version": "1"} for name in ("client", "cookie")]
    found = render([service(tmp_path, "shop", login=["staff"])], ["shop"], gateway=score.GATEWAY | {"login": LOGIN}, secrets=secrets).definitions
    assert [admitted(found, "shop", port, "ingress/gateway") for port in (4180, 8080)] == [True, False]


@pytest.mark.parametrize(("mode", "inside"), [("permissive", True), ("disable", False)])
def test_the_steps_of_a_tree_refuse_nobody(tmp_path, mode, inside):
    rendered = render([service(tmp_path, "shop")], ["shop"], mode=mode)
    assert admitted(rendered.definitions, "shop", 8081)
    assert mesh.labelled(mesh.template(score.only(rendered, "Deployment"))) is inside


@pytest.mark.parametrize(
    ("before", "after", "step"),
    [("", "strict", "permissive"), ("disable", "strict", "permissive"), ("strict", "", "disable"), ("permissive", "strict", ""), ("disable", "", "")],
)
def test_a_tree_that_skips_a_step_gets_a_warning(tmp_path, before, after, step):
    services, tree = [service(tmp_path, "shop")], tmp_path / "tree"
    for name, text in arrange.arrange(render(services, ["shop"], mesh={"mode": before} if before else None).definitions).items():
        (tree / name).parent.mkdir(exist_ok=True, parents=True)
        (tree / name).write_text(text)
    warnings = render(services, ["shop"], mesh={"mode": after} if after else None, existing={"tree": str(tree)}).warnings
    assert [f"slipway_mesh_mode: {step}" in each for each in warnings] == [True] * bool(step)


def test_a_port_of_istio_is_refused(tmp_path):
    with pytest.raises(InvalidInput, match="service shop listens at port 15008"):
        render([service(tmp_path, "shop", ports={"http": 15008})], ["shop"])
