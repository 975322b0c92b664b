# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""observability_stack_info names each obstacle of a team's stack, and rollouts and evidence read its result."""

from __future__ import annotations

import base64
import json
import random
from http.server import BaseHTTPRequestHandler
from types import SimpleNamespace
from urllib.parse import parse_qs, urlsplit

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import error_texts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring import logs
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.metrics import Metrics
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import queries
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.strategy import Query
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import declaration as stack
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import pickup
from support import kube_api, loki
from support.actions import run
from support.serving import Handler, serving, silent_port

PASSWORD, API = "planted-password", "monitoring.coreos.com/v1"
PREFIXES = ("serviceMonitor", "podMonitor", "rule")
CHART = {f"{each}Selector": {"matchLabels": {"release": "kps"}} for each in PREFIXES} | {f"{each}NamespaceSelector": {} for each in PREFIXES}


def prometheus(spec):
    return {"apiVersion": API, "kind": "Prometheus", "metadata": {"name": "kps", "namespace": "monitoring"}, "spec": spec}


@pytest.fixture
def team(tmp_path):
    """A cluster with the chart's Prometheus. ``lacks``: a word of the queries without a series. ``page``: its answer to everything."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            made.asked.append(query := parse_qs(urlsplit(self.path).query)["query"][0])
            status, body = made.page or (200, json.dumps({"data": {"result": [] if made.lacks in query else [{"metric": {}, "value": [0, "1"]}]}}))
            self.send_response(status)
            self.end_headers()
            self.wfile.write(body.encode())

        def log_message(self, *_):
            pass

    def check(**more):
        given = {"prometheus": {"url": url}, "loki": {"url": f"{pushed}/loki/api/v1/push", "username": loki.USERNAME, "tenant": loki.TENANT, "secret": "loki"}}
        found = run("observability_stack_info", kubeconfig=str(kubeconfig), **given | more)
        assert PASSWORD not in json.dumps(found)
        assert base64.b64encode(f"{loki.USERNAME}:{PASSWORD}".encode()).decode() not in json.dumps(found)
        return found

    store = loki.Loki(PASSWORD)
    with kube_api.running() as api, serving(Handler) as url, serving(store.handler()) as pushed:
        plurals = {"ServiceMonitor": "servicemonitors", "PodMonitor": "podmonitors", "PrometheusRule": "prometheusrules", "Prometheus": "prometheuses"}
        for kind, plural in plurals.items():
            api.define("monitoring.coreos.com", kind, plural, namespaced=True)
        api.put(f"/apis/{API}/namespaces/monitoring/prometheuses/kps", prometheus(CHART))
        secret = {"metadata": {"name": "loki", "namespace": "slipway-secrets"}, "data": {"value": base64.b64encode(PASSWORD.encode()).decode()}}
        api.put("/api/v1/namespaces/slipway-secrets/secrets/loki", {"apiVersion": "v1", "kind": "Secret", **secret})
        kubeconfig = api.kubeconfig(tmp_path)
        made = SimpleNamespace(api=api, url=url, store=store, check=check, lacks="nothing", page=None, asked=[], client=Client(connect(kubeconfig)))
        yield made


def test_the_result_leads_rollouts_and_evidence_to_the_stack(team):
    found = team.check()
    assert (found["labels"], found["programs"]) == ({"release": "kps"}, ["objects", "log-agent"])
    result = {"environment": "dev", "stack": found["addresses"]}
    team.store.push(json.dumps({"streams": [{"stream": {"environment": "dev", "pod": "a.b"}, "values": [["1", "an id"]]}]}).encode())
    lines, metrics = logs.of(result, team.client, None), Metrics.of(result, team.client, None)
    assert [lines.has_word("id"), lines.has_word("other"), lines.has_pods(["a.b"]), lines.has_pods(["a"])] == [True, False, True, False]
    queries.verdict(metrics, Query('lost{pod=~"$pods"}', max=0), "shop", True, True)
    assert 'environment=~"dev|"' in team.asked[-1]
    queries.require(metrics, gateway=True)
    team.lacks = 'environment="dev"'
    with pytest.raises(NotReady, match="does not read the gateway of dev"):
        queries.require(metrics, gateway=True)


def test_all_obstacles_are_named_at_once(team):
    for path in [path for path in team.api.objects if "monitoring.coreos.com" in path]:
        del team.api.objects[path]
    team.store.password, team.lacks = "another", "up"
    with silent_port() as port:
        message = team.check(otlp={"url": f"http://127.0.0.1:{port}"}, grafana={"namespace": "grafana"})["msg"]
    for words in (
        "lacks the kinds",
        "no series of any pod",
        "(observability_loki) refused the credentials",
        "(observability_otlp) does not answer",
        "grafana, which",
    ):
        assert words in message


@pytest.mark.parametrize(
    ("page", "words"),
    [((200, "<html>Sign in"), "did not answer as the API"), ((302, ""), "leads elsewhere"), ((503, ""), "answered 503"), ((404, ""), "not the path of a page")],
)
def test_another_program_is_no_prometheus(team, page, words):
    team.page = page
    assert words in team.check()["msg"]


def test_targets_that_never_appear_are_named(team):
    team.lacks, target = "ingress", {"job": "ingress", "least": 1, "query": 'count(up{job="ingress"} == 1)'}
    assert "has no series of ingress" in team.check(targets=[target], timeout=0)["msg"]


@pytest.mark.parametrize(
    ("address", "words"),
    [
        ({"url": f"https://shop:{PASSWORD}@logs.localhost"}, "has a login"),
        ({"url": "logs.localhost:3100"}, "no address"),
        ({"secret": "loki"}, "url is missing"),
        ({"url": "https://logs.localhost", "username": "shop"}, "needs a password"),
        ({"url": "https://logs.localhost", "tenant": "a\nb"}, "does not allow"),
        ({"url": "https://logs.localhost", "ca_file": __file__}, "no certificate"),
    ],
)
def test_a_wrong_setting_is_refused_without_a_cluster(address, words):
    message = run("observability_stack_info", prometheus={"url": "http://localhost"}, loki=address)["msg"]
    assert (message.startswith("observability_loki"), words in message, PASSWORD in message) == (True, True, False), message


def test_labels_fit_whatever_the_selectors_ask_for():
    dice, ours = random.Random(1), {"kubernetes.io/metadata.name": "observability"}
    for _ in range(100):
        rules = [{"key": key, "operator": dice.choice(("In", "NotIn", "Exists", "DoesNotExist")), "values": ["a", "b"]} for key in dice.sample("xyz", 2)]
        spec = CHART | {f"{dice.choice(PREFIXES)}Selector": {"matchExpressions": rules}}
        assert pickup.judge(prometheus(spec), ours, None).certain
        assert "observability_prometheus.labels" in pickup.judge(prometheus(spec), ours, {"release": "other"}).obstacles[0]
        assert pickup.judge(prometheus(spec | {dice.choice(sorted(CHART)): None}), ours, None).obstacles


def test_the_namespace_of_prometheus_may_read_all_metrics():
    def environment(**given):
        return Environment(Settings.read({"observability_provider": "existing", **given}.get), Results({}))

    assert "needs observability_prometheus" in error_texts(stack.conflicts(environment()))[0]
    given = environment(observability_prometheus={"url": "http://localhost", "secret": PASSWORD})
    assert stack.scrapers(given)["ingress_scrape_namespaces"] == stack.scrapers(given)["release_scrape_namespaces"] == ["monitoring"]
    assert ["slipway_secrets" in each and PASSWORD not in each for each in error_texts(stack.conflicts(given))] == [True]
    assert stack.scrapers(environment(observability_provider="local")) == {}


@pytest.mark.parametrize("name", ["loki", "otlp"])
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
def test_a_login_page_takes_no_data(team, name, encoding):
    class Login(Handler):
        def body(self):
            self.rfile.read(int(self.headers["Content-Length"]))
            return "\r\n<!DOCTYPE html>Sign in".encode(encoding)

    with serving(Login) as url:
        assert f"(observability_{name}) answered with a web page" in team.check(**{name: {"url": url}})["msg"]


@pytest.mark.parametrize("check_mode", [False, True])
def test_credentials_never_travel_without_tls(check_mode):
    given = {"prometheus": {"url": "http://prometheus.invalid", "username": "shop", "secret": "prometheus"}}
    result = run("observability_stack_info", check_mode=check_mode, **given)
    assert "plain_credentials: [observability_prometheus]" in result["msg"]
