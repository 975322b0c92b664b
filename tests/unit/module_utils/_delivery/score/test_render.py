# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Render each feature that a service can ask for."""

from __future__ import annotations

import base64
import re
import tomllib
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from support.score import DIGEST, GATEWAY, POSTGRES, REDIS, images, only, render, write

BASE = """\
apiVersion: score.dev/v1b1
metadata:
  name: hello
SLIPWAY
containers:
  web:
    image: "."
    readinessProbe: {httpGet: {port: 8080, path: /readyz}}
CONTAINER
service:
  ports:
    http: {port: 80, targetPort: 8080}
RESOURCES
"""


def hello(folder: Path, slipway: str = "", container: str = "", resources: str = "") -> dict[str, Any]:
    parts = {
        "SLIPWAY": f"  slipway: {{{slipway}}}" if slipway else "",
        "CONTAINER": "\n".join(f"    {line}" for line in container.splitlines()),
        "RESOURCES": "resources:\n" + "\n".join(f"  {line}" for line in resources.splitlines()) if resources else "",
    }
    text = BASE
    for name, value in parts.items():
        text = text.replace(name, value)
    return write(folder, text)


def container(rendered: Any) -> dict[str, Any]:
    found: dict[str, Any] = only(rendered, "Deployment")["spec"]["template"]["spec"]["containers"][0]
    return found


def refused(services: list[dict[str, Any]], **more: Any) -> str:
    with pytest.raises(InvalidInput) as caught:
        render(services, **more)
    return caught.value.message


# -- how many ----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("slipway", "inventory", "setting", "expected"),
    [
        ("", {}, 2, 2),
        ("", {}, 3, 3),
        ("", {"replicas": 5}, 2, 5),
        ("", {"replicas": 1}, 2, 1),
    ],
)
def test_replicas(tmp_path: Path, slipway: str, inventory: dict[str, Any], setting: int, expected: int) -> None:
    found = render([hello(tmp_path, slipway) | inventory], settings={"replicas": setting})
    assert only(found, "Deployment")["spec"]["replicas"] == expected
    assert found.services["hello"]["replicas"] == expected


@pytest.mark.parametrize(
    ("slipway", "inventory", "setting", "low"),
    [
        ("autoscaling: {max: 4}", {}, 2, 2),
        ("autoscaling: {max: 4, min: 3}", {}, 2, 3),
        ("autoscaling: {max: 4, min: 3}", {"replicas": 1}, 2, 1),
        ("autoscaling: {max: 2}", {}, 6, 2),
    ],
)
def test_an_autoscaler_owns_the_number_of_replicas(tmp_path: Path, slipway: str, inventory: dict[str, Any], setting: int, low: int) -> None:
    found = render([hello(tmp_path, slipway) | inventory], settings={"replicas": setting})
    assert "replicas" not in only(found, "Deployment")["spec"]
    assert only(found, "HorizontalPodAutoscaler")["spec"]["minReplicas"] == low


@pytest.mark.parametrize(("inventory", "expected"), [({}, 3), ({"replicas": 1}, 1), ({"replicas": 9}, 9)])
def test_the_inventory_switches_an_autoscaler_off(tmp_path: Path, inventory: dict[str, Any], expected: int) -> None:
    service = hello(tmp_path, "autoscaling: {max: 4, min: 3}")
    found = render([service | inventory | {"autoscaling": False}])
    assert only(found, "Deployment")["spec"]["replicas"] == expected
    assert "HorizontalPodAutoscaler" not in {item["kind"] for item in found.definitions}
    assert only(found, "Deployment")["spec"]["template"] == only(render([service | {"autoscaling": True}]), "Deployment")["spec"]["template"], "no pod restarts"


@pytest.mark.parametrize("value", ["false", "", 0, 3, [], {}, {"max": 0}, {"max": "4"}, {"max": 2, "min": 3}, {"max": 4, "memory": 70}])
def test_autoscaling_of_the_inventory_is_true_or_false(tmp_path: Path, value: object) -> None:
    assert f"autoscaling: {value!r} is neither true nor false; write false" in refused([hello(tmp_path, "autoscaling: {max: 4}") | {"autoscaling": value}])


@pytest.mark.parametrize("own", ["drainSeconds: 5", "autoscaling: {max: 2}"])
def test_the_inventory_describes_an_autoscaler(tmp_path: Path, own: str) -> None:
    service = hello(tmp_path, own) | {"autoscaling": {"max": 6}}
    found = only(render([service | {"replicas": 3}]), "HorizontalPodAutoscaler")["spec"]
    assert (found["minReplicas"], found["maxReplicas"]) == (3, 6)
    assert "autoscaling.max is 6 in the inventory" in refused([service | {"replicas": 7}])


def test_the_inventory_cannot_switch_on_an_autoscaler_that_nothing_describes(tmp_path: Path) -> None:
    assert "describes no autoscaler; write `autoscaling: {max: 4}`" in refused([hello(tmp_path, "drainSeconds: 5") | {"autoscaling": True}])


def test_more_replicas_than_the_workload_allows(tmp_path: Path) -> None:
    message = refused([hello(tmp_path, "autoscaling: {max: 4}") | {"replicas": 5}])
    assert "service hello has 5 replicas in the inventory, but autoscaling.max is 4" in message


@pytest.mark.parametrize("replicas", [1, 2, 3, 10])
def test_a_budget_never_blocks_a_drain(tmp_path: Path, replicas: int) -> None:
    found = render([hello(tmp_path) | {"replicas": replicas}])
    budgets = [item for item in found.definitions if item["kind"] == "PodDisruptionBudget"]
    assert len(budgets) == (replicas > 1)
    for budget in budgets:
        assert budget["spec"]["maxUnavailable"] == 1
        assert budget["spec"]["unhealthyPodEvictionPolicy"] == "AlwaysAllow"


# -- the pod -----------------------------------------------------------------------------------------------------------


def test_the_image_is_the_digest(tmp_path: Path) -> None:
    assert container(render([hello(tmp_path)]))["image"] == f"localhost:5001/hello@{DIGEST}"


def test_no_image_was_given(tmp_path: Path) -> None:
    assert "service hello is built from source, but it has no image yet; run the image role first" in refused([hello(tmp_path)], images={})


def test_a_retagged_image_replaces_no_pod(tmp_path: Path) -> None:
    service = [hello(tmp_path, "migrate: {command: [m]}")]
    first, second = (render(service, images={"hello": {"reference": f"r/hello@{DIGEST}", "tag": tag}}) for tag in ("sha-1", "sha-2"))
    assert only(first, "Deployment")["metadata"] != only(second, "Deployment")["metadata"]
    assert only(first, "Deployment")["spec"] == only(second, "Deployment")["spec"]
    assert only(first, "Job") == only(second, "Job")


@pytest.mark.parametrize(("slipway", "leave", "grace"), [("", 5, 30), ("drainSeconds: 60", 5, 70), ("drainSeconds: 0", 10, 15)])
def test_a_pod_has_the_time_to_leave(tmp_path: Path, slipway: str, leave: int, grace: int) -> None:
    found = render([hello(tmp_path, slipway)], settings={"leave_seconds": leave})
    assert container(found)["lifecycle"]["preStop"]["sleep"]["seconds"] == leave
    assert only(found, "Deployment")["spec"]["template"]["spec"]["terminationGracePeriodSeconds"] == grace


def test_a_load_balancer_outside_never_has_only_new_or_leaving_pods(tmp_path: Path) -> None:
    outside = GATEWAY | {"namespace": "", "pod_labels": {}, "cidrs": ["10.0.0.0/16"]}
    found = render([hello(tmp_path, resources=ROUTE)], gateway=outside, namespace_objects=True)
    spec = only(found, "Deployment")["spec"]
    assert spec["strategy"]["rollingUpdate"] == {"maxSurge": "25%", "maxUnavailable": 0}
    assert spec["template"]["spec"]["terminationGracePeriodSeconds"] - container(found)["lifecycle"]["preStop"]["sleep"]["seconds"] == 25
    assert container(found)["lifecycle"]["preStop"]["sleep"]["seconds"] == 40
    labels = only(found, "Namespace")["metadata"]["labels"]
    assert {labels[f"{group}/pod-readiness-gate-inject"] for group in ("eks.amazonaws.com", "elbv2.k8s.aws")} == {"enabled"}
    assert not [name for name in only(render([hello(tmp_path, resources=ROUTE)], namespace_objects=True), "Namespace")["metadata"]["labels"] if "gate" in name]


@pytest.mark.parametrize(
    ("text", "inventory", "requests", "limits"),
    [
        ("", {}, {"cpu": "50m", "memory": "64Mi"}, {"cpu": "1", "memory": "256Mi"}),
        ("resources: {requests: {memory: 1Gi}}", {}, {"cpu": "50m", "memory": "1Gi"}, {"cpu": "1", "memory": "1Gi"}),
        ("resources: {limits: {memory: 32Mi}}", {}, {"cpu": "50m", "memory": "32Mi"}, {"cpu": "1", "memory": "32Mi"}),
        ("resources: {limits: {memory: 900K}}", {}, {"cpu": "50m", "memory": "900k"}, {"cpu": "1", "memory": "900k"}),
        ("resources: {requests: {cpu: 100m}}", {"resources": {"requests": {"cpu": "3"}}}, {"cpu": "3", "memory": "64Mi"}, {"cpu": "3", "memory": "256Mi"}),
    ],
)
def test_amounts(tmp_path: Path, text: str, inventory: dict[str, Any], requests: dict[str, str], limits: dict[str, str]) -> None:
    assert container(render([hello(tmp_path, container=text) | inventory]))["resources"] == {"requests": requests, "limits": limits}


@pytest.mark.parametrize(
    ("slipway", "text", "expected"),
    [
        ("", "", None),
        ("", "livenessProbe: {httpGet: {port: 1, path: /livez}}", "/livez"),
        ("startupProbe: {httpGet: {port: 1, path: /startupz}}", "livenessProbe: {httpGet: {port: 1, path: /livez}}", "/startupz"),
        ("startupProbe: {httpGet: {port: 1, path: /startupz}}", "", "/startupz"),
    ],
)
def test_the_startup_probe_is_ours_else_the_liveness_probe(tmp_path: Path, slipway: str, text: str, expected: str | None) -> None:
    """Never the readiness probe: a database that is away must not restart the service."""
    probe = container(render([hello(tmp_path, slipway, text)])).get("startupProbe")
    assert (probe["httpGet"]["path"] if probe else None) == expected


def test_without_a_readiness_probe_the_port_is_asked_and_the_run_says_so(tmp_path: Path) -> None:
    item = hello(tmp_path)
    file = tmp_path / "score.yaml"
    assert gather([item], "hello", "localhost", tmp_path).warnings == []
    file.write_text(
        file.read_text()
        .replace("    readinessProbe: {httpGet: {port: 8080, path: /readyz}}\n", "")
        .replace("    http:", "    a1: {port: 1, protocol: UDP}\n    http:")
    )
    assert container(render([item]))["readinessProbe"] == {"tcpSocket": {"port": 8080}, "periodSeconds": 3, "timeoutSeconds": 2, "failureThreshold": 2}
    [warning] = gather([item], "hello", "localhost", tmp_path).warnings
    assert warning.startswith(f"{file} has no `readinessProbe`, so a pod gets requests as soon as port 8080 accepts connections")
    assert "readinessProbe: {httpGet: {path: /readyz, port: 8080}}" in warning


def test_a_startup_probe_connects_to_a_named_port(tmp_path: Path) -> None:
    item = hello(tmp_path, slipway="startupProbe: {tcpSocket: {port: http}}")
    assert container(render([item]))["startupProbe"]["tcpSocket"] == {"port": 8080}
    with pytest.raises(InvalidInput, match=r"tcpSocket\.port: names no TCP port .* did you mean `http`"):
        render([hello(tmp_path, slipway="startupProbe: {tcpSocket: {port: htp}}")])


def test_a_route_for_websocket_is_told_its_protocol(tmp_path: Path) -> None:
    route = "ws: {type: route, params: {host: a.example, port: http, protocol: websocket}}"
    with pytest.raises(InvalidInput, match="write http, which also carries WebSocket"):
        render([hello(tmp_path, resources=route)])


def test_of_two_handlers_exec_is_preferred(tmp_path: Path) -> None:
    text = "livenessProbe: {httpGet: {port: 1, path: /}, exec: {command: [check]}}"
    assert container(render([hello(tmp_path, container=text)]))["livenessProbe"]["exec"] == {"command": ["check"]}


@pytest.mark.parametrize(
    ("more", "headers"),
    [
        ("", [{"name": "Host", "value": "a.example"}]),
        (", httpHeaders: [{name: X, value: y}]", [{"name": "Host", "value": "a.example"}, {"name": "X", "value": "y"}]),
        (", httpHeaders: [{name: host, value: b.example}]", [{"name": "host", "value": "b.example"}]),
    ],
)
@pytest.mark.parametrize("probe", ["livenessProbe", "startupProbe"])
def test_the_host_of_a_probe_is_a_header(tmp_path: Path, probe: str, more: str, headers: list[dict[str, str]]) -> None:
    """The kubelet would ask that host instead of the pod, and Pod Security refuses such a pod."""
    text = f"{probe}: {{httpGet: {{host: a.example, port: 1, path: /x{more}}}}}"
    item = hello(tmp_path, text) if probe == "startupProbe" else hello(tmp_path, container=text)
    assert container(render([item]))[probe]["httpGet"] == {"path": "/x", "port": 1, "httpHeaders": headers}


def test_the_user_of_the_image(tmp_path: Path) -> None:
    security = only(render([hello(tmp_path, "user: 1001")]), "Deployment")["spec"]["template"]["spec"]["securityContext"]
    assert (security["runAsUser"], security["runAsGroup"], security["fsGroup"]) == (1001, 1001, 1001)


@pytest.mark.parametrize(("setting", "expected"), [("required", "DoNotSchedule"), ("preferred", "ScheduleAnyway")])
def test_zone_spread(tmp_path: Path, setting: str, expected: str) -> None:
    zone = only(render([hello(tmp_path)], settings={"zone_spread": setting}), "Deployment")["spec"]["template"]["spec"]["topologySpreadConstraints"][0]
    assert (zone["topologyKey"], zone["whenUnsatisfiable"]) == ("topology.kubernetes.io/zone", expected)


def test_pods_wait_for_nodes_in_another_zone(tmp_path: Path) -> None:
    def spread(**settings: Any) -> list[Any]:
        pod = only(render([hello(tmp_path)], settings=settings), "Deployment")["spec"]["template"]["spec"]
        return [rule.get("minDomains") for rule in pod["topologySpreadConstraints"]]

    assert spread(min_zones=2) == [2, None]
    assert spread() == [None, None]
    assert spread(min_zones=2, zone_spread="preferred") == [None, None], "Kubernetes refuses it"


def test_a_foreign_container_gets_no_binding(tmp_path: Path) -> None:
    item = write(
        tmp_path,
        f"""\
apiVersion: score.dev/v1b1
metadata: {{name: hello}}
containers:
  web: {{image: "."}}
  proxy: {{image: "r/proxy@{DIGEST}"}}
resources:
  db: {{type: postgres}}
""",
    )
    spec = only(render([item]), "Deployment")["spec"]["template"]["spec"]
    mounted = {entry["name"]: [mount["mountPath"] for mount in entry["volumeMounts"]] for entry in spec["containers"]}
    assert mounted == {"web": ["/tmp", "/bindings/db"], "proxy": ["/tmp"]}


def test_containers_start_in_their_order(tmp_path: Path) -> None:
    item = write(
        tmp_path,
        """\
apiVersion: score.dev/v1b1
metadata: {name: hello}
containers:
  web: {image: "."}
  third: {image: ".", before: {web: {ready: started}}}
  first: {image: ".", before: {second: {ready: complete}}}
  second: {image: ".", before: {third: {ready: complete}}}
""",
    )
    spec = only(render([item]), "Deployment")["spec"]["template"]["spec"]
    assert [(entry["name"], entry.get("restartPolicy")) for entry in spec["initContainers"]] == [("first", None), ("second", None), ("third", "Always")]
    assert [entry["name"] for entry in spec["containers"]] == ["web"]


# -- variables and files -----------------------------------------------------------------------------------------------


def config_map(rendered: Any, prefix: str) -> dict[str, Any]:
    found = [item for item in rendered.definitions if item["kind"] == "ConfigMap" and item["metadata"]["name"].rsplit("-", 1)[0] == prefix]
    assert len(found) == 1
    return found[0]


def test_what_holds_no_secret_lies_in_a_config_map(tmp_path: Path) -> None:
    text = "variables: {A: '1', B: '${resources.db.host}:${resources.db.port}', C: '$${x} $$ $(A)'}"
    found = render([hello(tmp_path, container=text, resources="db: {type: postgres}")])
    assert config_map(found, "hello-web")["data"] == {"A": "1", "B": "postgres.postgres.svc:5432", "C": "${x} $ $(A)"}
    assert config_map(found, "hello-web")["immutable"] is True
    assert container(found)["envFrom"] == [{"configMapRef": {"name": config_map(found, "hello-web")["metadata"]["name"]}}]


@pytest.mark.parametrize("output", ["username", "password"])
def test_a_secret_is_referred_to(tmp_path: Path, output: str) -> None:
    found = render([hello(tmp_path, container=f"variables: {{A: '${{resources.db.{output}}}'}}", resources="db: {type: postgres}")])
    variable = next(item for item in container(found)["env"] if item["name"] == "A")
    assert variable["valueFrom"] == {"secretKeyRef": {"name": "hello-db", "key": output}}


def test_a_variable_that_contains_secrets_is_put_together_in_the_pod(tmp_path: Path) -> None:
    found = render([hello(tmp_path, container="variables: {A: '$(x)/${resources.cache.password}'}", resources="cache: {type: redis}")])
    env = [(item["name"], item.get("value")) for item in container(found)["env"]]
    assert env.index(("SLIPWAY_HELLO_CACHE_PASSWORD", None)) < env.index(("A", "$$(x)/$(SLIPWAY_HELLO_CACHE_PASSWORD)"))


def seen(variables: dict[str, str], value: str) -> str:
    """Expand a value as the kubelet does (k8s.io/kubernetes/third_party/forked/golang/expansion)."""
    return re.sub(r"\$(?:\$|\(([^)]*)\)|[^$(])", lambda found: "$" if found[0] == "$$" else variables.get(found[1], found[0]), value)


@pytest.mark.parametrize("before", ["US$", "$", "$$", "$(", "$(A)", "a$b", "$$(A)", "a$$b$"])
@pytest.mark.parametrize("after", ["", "$", "$$", "(A)", "$(A)", ")"])
def test_a_dollar_beside_a_secret_stays(tmp_path: Path, before: str, after: str) -> None:
    written = f"{before.replace('$', '$$')}${{resources.db.password}}{after.replace('$', '$$')}"
    found = render([hello(tmp_path, container=f"variables: {{A: a, SALTED: '{written}'}}", resources="db: {type: postgres}")])
    value = next(item["value"] for item in container(found)["env"] if item["name"] == "SALTED")
    assert seen({"A": "a", "SLIPWAY_HELLO_DB_PASSWORD": "secret"}, value) == f"{before}secret{after}"


def test_every_name_of_a_variable_that_kubernetes_allows(tmp_path: Path) -> None:
    text = "variables: {discovery.type: single-node, my-port: '1', 1st: '2', '%a b%': '$$(x) $$', '..a': '3'}"
    found = render([hello(tmp_path, container=text)])
    assert config_map(found, "hello-web")["data"] == {"discovery.type": "single-node", "my-port": "1", "1st": "2"}
    env = {item["name"]: item.get("value") for item in container(found)["env"]}
    assert (env["%a b%"], env["..a"]) == ("$$(x) $", "3")


def test_the_inventory_is_the_environment(tmp_path: Path) -> None:
    text = "variables: {A: 'x${resources.env.LEVEL}'}\nfiles: {/a: {content: '${resources.env.COLOUR}'}}"
    item = hello(tmp_path, container=text, resources="env: {type: environment}")
    found = render([item | {"variables": {"LEVEL": 3, "COLOUR": "${blue}"}}])
    assert config_map(found, "hello-web")["data"] == {"A": "x3", "COLOUR": "${blue}", "LEVEL": "3"}
    assert list(config_map(found, "hello-web-files")["data"].values()) == ["${blue}"]
    expected = "service hello takes COLOUR, LEVEL from its environment"
    assert expected in refused([item])
    with pytest.raises(InvalidInput, match=expected):
        gather([item], "hello", "localhost", tmp_path, [])


def test_a_port_of_another_service_is_its_address(tmp_path: Path) -> None:
    called = hello(tmp_path / "b")
    file = tmp_path / "b" / "score.yaml"
    file.write_text(file.read_text().replace("name: hello", "name: herald"))
    text = "variables: {A: '${resources.greeter.hostname}:${resources.greeter.port}'}"
    found = render([hello(tmp_path / "a", container=text, resources="greeter: {type: service-port, params: {workload: herald, port: http}}"), called])
    assert config_map(found, "hello-web")["data"] == {"A": "herald:80"}
    assert policy(found)["egress"][1]["ports"] == policy(found, "herald")["ingress"][0]["ports"] == [{"port": 8080, "protocol": "TCP"}]


def test_an_unknown_host_comes_from_the_secret(tmp_path: Path) -> None:
    delivered = {"bindings": [{**POSTGRES, "host": None}]}
    found = render([hello(tmp_path, container="variables: {A: '${resources.db.host}'}", resources="db: {type: postgres}")], **delivered)
    assert next(item for item in container(found)["env"] if item["name"] == "A")["valueFrom"]["secretKeyRef"]["key"] == "host"


def test_variables_of_the_inventory_win_and_are_plain_text(tmp_path: Path) -> None:
    item = hello(tmp_path, container="variables: {A: '1', B: '2'}") | {"variables": {"B": "${resources.db.host}", "C": 3}}
    assert config_map(render([item]), "hello-web")["data"] == {"A": "1", "B": "${resources.db.host}", "C": "3"}


def test_a_container_knows_its_pod_zone_and_image_unless_it_says_otherwise(tmp_path: Path) -> None:
    env = {item["name"]: item for item in container(render([hello(tmp_path, container="variables: {ZONE: mine}")]))["env"]}
    assert set(env) == {"IMAGE_DIGEST", "POD_NAME"}
    assert env["IMAGE_DIGEST"]["value"] == DIGEST


TELEMETRY = {"endpoint": "http://otlp.observability.svc:4318", "port": 4318, "namespace": "observability", "pod_labels": {"app.kubernetes.io/name": "otlp"}}


def telemetry(folder: Path, variables: str = "{}") -> dict[str, str]:
    env = container(render([hello(folder, container=f"variables: {variables}")], telemetry=TELEMETRY))["env"]
    return {item["name"]: item["value"] for item in env if item["name"].startswith("OTEL_")}


def test_a_container_knows_where_to_send_its_traces(tmp_path: Path) -> None:
    attributes = f"service.version={DIGEST[7:19]},deployment.environment.name=local,k8s.namespace.name=hello,k8s.pod.name=$(POD_NAME)"
    assert telemetry(tmp_path) == {
        "OTEL_EXPORTER_OTLP_ENDPOINT": TELEMETRY["endpoint"],
        "OTEL_EXPORTER_OTLP_PROTOCOL": "http/protobuf",
        "OTEL_RESOURCE_ATTRIBUTES": attributes,
        "OTEL_SERVICE_NAME": "hello",
    }


def test_an_agent_in_the_network_of_its_node_can_be_reached(tmp_path: Path) -> None:
    assert "10.30.0.0/16" in str(render([hello(tmp_path)], telemetry=TELEMETRY | {"cidrs": ["10.30.0.0/16"]}))


def test_a_container_may_send_its_traces_elsewhere(tmp_path: Path) -> None:
    assert telemetry(tmp_path, "{OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'http://mine:4317', OTEL_SERVICE_NAME: mine}").keys() == {"OTEL_RESOURCE_ATTRIBUTES"}


def test_files(tmp_path: Path) -> None:
    text = "files:\n  /etc/a: {content: 'x ${metadata.name}', mode: '0400'}\n  /opt/a: {binaryContent: AAE=}\n  /etc/p: {content: '${resources.db.password}'}"
    found = render([hello(tmp_path, container=text, resources="db: {type: postgres}")])
    data = config_map(found, "hello-web-files")
    assert list(data["data"].values()) == ["x hello"]
    assert list(data["binaryData"].values()) == ["AAE="]
    mounts = {item["mountPath"]: item for item in container(found)["volumeMounts"]}
    assert mounts["/etc/p"] == {"name": "binding-db", "mountPath": "/etc/p", "subPath": "password", "readOnly": True}
    volume = next(item for item in only(found, "Deployment")["spec"]["template"]["spec"]["volumes"] if item["name"] == "files-web")
    assert {item["key"]: item["mode"] for item in volume["configMap"]["items"]}[mounts["/etc/a"]["subPath"]] == 0o400
    assert {item["key"]: item["mode"] for item in volume["configMap"]["items"]}[mounts["/opt/a"]["subPath"]] == 0o444


@pytest.mark.parametrize("more", ["", ", noExpand: true"])
def test_a_source_that_is_no_text_keeps_its_bytes(tmp_path: Path, more: str) -> None:
    data = bytes(range(256)) * 2
    (tmp_path / "trust.der").write_bytes(data)
    found = config_map(render([hello(tmp_path, container=f"files: {{/etc/trust.der: {{source: trust.der{more}}}}}")]), "hello-web-files")
    assert [base64.b64decode(value) for value in found["binaryData"].values()] == [data]
    assert "data" not in found


def test_the_old_list_form_means_the_same(tmp_path: Path) -> None:
    new = hello(tmp_path / "new", container="files:\n  /etc/a: {content: x}\nvolumes:\n  /d: {source: '${resources.data}'}", resources="data: {type: volume}")
    old = hello(
        tmp_path / "old",
        container="files:\n- {target: /etc/a, content: x}\nvolumes:\n- {target: /d, source: '${resources.data}'}",
        resources="data: {type: volume}",
    )
    assert render([new]).definitions == render([old]).definitions


# -- what makes pods roll ----------------------------------------------------------------------------------------------


def test_changed_configuration_is_a_new_config_map_and_a_new_pod(tmp_path: Path) -> None:
    first, second = (render([hello(tmp_path, container=f"variables: {{A: '{value}'}}")]) for value in (1, 2))
    assert config_map(first, "hello-web")["metadata"]["name"] != config_map(second, "hello-web")["metadata"]["name"]
    assert only(first, "Deployment")["spec"]["template"] != only(second, "Deployment")["spec"]["template"]
    assert first.services["hello"]["config_hash"] != second.services["hello"]["config_hash"]


def test_a_new_version_of_a_secret_is_a_new_pod_but_no_new_migration(tmp_path: Path) -> None:
    service = [hello(tmp_path, "migrate: {command: [m]}", resources="db: {type: postgres}")]
    newer = {**POSTGRES, "bindings": [{**POSTGRES["bindings"][0], "version": "new"}]}  # type: ignore[index,dict-item]
    first, second = render(service), render(service, bindings=[newer])
    assert only(first, "Deployment")["spec"]["template"] != only(second, "Deployment")["spec"]["template"]
    assert only(first, "Job") == only(second, "Job")
    assert second.services["hello"]["secret_versions"] == {"hello-db": "new"}


# -- migration ---------------------------------------------------------------------------------------------------------


def test_a_migration_has_the_same_image_variables_and_bindings(tmp_path: Path) -> None:
    text = "command: [serve]\nvariables: {A: '1'}"
    found = render([hello(tmp_path, "migrate: {command: [migrate, up], timeoutSeconds: 60}", text, "db: {type: postgres}")])
    job = only(found, "Job")
    assert job["metadata"]["name"].startswith("hello-migrate-")
    assert job["spec"]["activeDeadlineSeconds"] == 60
    own, serving = job["spec"]["template"]["spec"]["containers"][0], container(found)
    assert own["command"] == ["migrate", "up"]
    assert "args" not in own
    assert {key: own[key] for key in ("image", "env", "envFrom", "volumeMounts")} == {key: serving[key] for key in ("image", "env", "envFrom", "volumeMounts")}
    assert not {"livenessProbe", "readinessProbe", "ports", "lifecycle"} & set(own)


def test_migration_by_arguments_keeps_the_command(tmp_path: Path) -> None:
    own = only(render([hello(tmp_path, "migrate: {args: [migrate]}", "command: [hello]\nargs: [serve]")]), "Job")["spec"]["template"]["spec"]["containers"][0]
    assert (own["command"], own["args"]) == (["hello"], ["migrate"])


def test_another_image_is_another_migration(tmp_path: Path) -> None:
    service = [hello(tmp_path, "migrate: {command: [m]}")]
    names = {only(render(service, images={"hello": f"r/hello@sha256:{digit * 64}"}), "Job")["metadata"]["name"] for digit in "12"}
    assert len(names) == 2


def test_a_long_name_still_fits(tmp_path: Path) -> None:
    name = "h" * 63
    item = write(
        tmp_path, BASE.replace("SLIPWAY", "  slipway: {migrate: {command: [m]}}").replace("CONTAINER", "").replace("RESOURCES", "").replace("hello", name)
    )
    found = render([item], images=images(name))
    assert all(len(entry["metadata"]["name"]) <= 253 for entry in found.definitions)
    assert len(only(found, "Job")["metadata"]["name"]) <= 63


def test_pods_of_a_migration_are_not_behind_the_service(tmp_path: Path) -> None:
    found = render([hello(tmp_path, "migrate: {command: [m]}")])
    labels = only(found, "Job")["spec"]["template"]["metadata"]["labels"]
    assert not only(found, "Service")["spec"]["selector"].items() <= labels.items()


# -- volumes -----------------------------------------------------------------------------------------------------------


def test_a_persistent_volume_is_held_by_one_pod(tmp_path: Path) -> None:
    found = render([hello(tmp_path, container="volumes: {/d: {source: '${resources.data}'}}", resources="data: {type: volume, params: {size: 2Gi}}")])
    assert only(found, "PersistentVolumeClaim")["spec"]["resources"]["requests"]["storage"] == "2Gi"
    assert only(found, "Deployment")["spec"]["strategy"] == {"type": "Recreate"}
    assert only(found, "Deployment")["spec"]["replicas"] == 1
    assert "only one pod can use its persistent volume" in refused([hello(tmp_path, resources="data: {type: volume}") | {"replicas": 2}])


def test_a_shared_volume_is_for_all_pods(tmp_path: Path) -> None:
    item = hello(tmp_path, resources="data: {type: volume, class: shared}") | {"replicas": 3}
    found = render([item], settings={"shared_storage_class": "efs"})
    claim = only(found, "PersistentVolumeClaim")["spec"]
    assert (claim["accessModes"], claim["storageClassName"]) == (["ReadWriteMany"], "efs")
    assert only(found, "Deployment")["spec"]["strategy"]["type"] == "RollingUpdate"
    assert only(found, "Deployment")["spec"]["replicas"] == 3
    assert "resources.data: this environment has no volumes that pods on several nodes can write to" in refused([item])


def test_a_volume_at_tmp_takes_the_place_of_ours(tmp_path: Path) -> None:
    text = "volumes: {/tmp: {source: '${resources.data}'}}"
    mounts = container(render([hello(tmp_path, container=text, resources="data: {type: volume, class: ephemeral}")]))["volumeMounts"]
    assert [(item["name"], item["mountPath"]) for item in mounts] == [("volume-data", "/tmp")]


# -- routes ------------------------------------------------------------------------------------------------------------

ROUTE = "dns: {type: dns}\npublic: {type: route, params: {host: '${resources.dns.host}', port: 80}}"


@pytest.mark.parametrize(
    ("inventory", "settings", "host"),
    [({}, {}, "hello.localhost"), ({}, {"domain": "example.org"}, "hello.example.org"), ({"host": "www.example.org"}, {}, "www.example.org")],
)
def test_where_a_service_answers(tmp_path: Path, inventory: dict[str, Any], settings: dict[str, Any], host: str) -> None:
    found = render([hello(tmp_path, resources=ROUTE) | inventory], settings=settings)
    spec = only(found, "HTTPRoute")["spec"]
    assert spec["hostnames"] == [host]
    assert spec["parentRefs"] == [{"name": "gateway", "namespace": "ingress", "sectionName": "https"}]
    assert spec["rules"][0]["backendRefs"] == [{"name": "hello", "port": 80}]
    assert found.services["hello"]["url"] == f"https://{host}:8443/"


def test_several_host_names(tmp_path: Path) -> None:
    resources = "aa: {type: dns}\nbb: {type: dns}\ncc: {type: dns}"
    item = hello(tmp_path, container="variables: {A: '${resources.aa.host} ${resources.bb.host} ${resources.cc.url}'}", resources=resources)
    found = render([item | {"hosts": {"cc": "c.example.org"}}])
    assert config_map(found, "hello-web")["data"]["A"] == "hello.localhost bb-hello.localhost https://c.example.org:8443"


def test_a_route_needs_a_gateway(tmp_path: Path) -> None:
    assert "service hello has a route, but there is no gateway; run the ingress role first" in refused([hello(tmp_path, resources=ROUTE)], gateway=None)


def test_two_services_cannot_have_one_address(tmp_path: Path) -> None:
    items = [hello(tmp_path / "a", resources=ROUTE) | {"host": "x.localhost"}]
    other = (tmp_path / "a" / "score.yaml").read_text().replace("name: hello", "name: herald")
    items.append(write(tmp_path / "b", other) | {"host": "x.localhost"})
    assert "herald.public and hello.public are both routes for https://x.localhost/" in refused(items)


def test_a_wrong_namespace_is_refused_first(tmp_path: Path) -> None:
    missing = [{"source": str(tmp_path / "none")}]
    assert "'my_shop' is not the name of a Kubernetes namespace" in refused(missing, namespace="my_shop")
    with pytest.raises(InvalidInput, match="'my_shop' is not the name of a Kubernetes namespace"):
        gather(missing, "my_shop", "localhost", tmp_path)


# -- network -----------------------------------------------------------------------------------------------------------


def policy(rendered: Any, name: str = "hello") -> dict[str, Any]:
    found: dict[str, Any] = only(rendered, "NetworkPolicy", name)["spec"]
    return found


def test_addresses_outside_are_permitted_by_port(tmp_path: Path) -> None:
    named = "egress: [{address: api.example.com, port: 443}, {address: 10.8.0.0/16, port: 53, protocol: UDP}, {address: 192.0.2.7, port: 25}]"
    _dns, name, network, address = policy(render([hello(tmp_path, named)]))["egress"]
    assert name["ports"] == [{"port": 443, "protocol": "TCP"}]
    (public,) = (peer["ipBlock"] for peer in name["to"])
    assert (public["cidr"], "169.254.0.0/16" in public["except"], "10.0.0.0/8" in public["except"]) == ("0.0.0.0/0", True, True)
    assert network == {"ports": [{"port": 53, "protocol": "UDP"}], "to": [{"ipBlock": {"cidr": "10.8.0.0/16"}}]}
    assert address["to"] == [{"ipBlock": {"cidr": "192.0.2.7/32"}}]


def test_a_service_alone_reaches_dns_and_nobody_reaches_it(tmp_path: Path) -> None:
    spec = policy(render([hello(tmp_path)]))
    assert spec["policyTypes"] == ["Ingress", "Egress"]
    assert "ingress" not in spec
    assert [[port["port"] for port in rule["ports"]] for rule in spec["egress"]] == [[53, 53]]


def test_names_are_resolved_by_pods_and_where_auto_mode_has_none(tmp_path: Path) -> None:
    pods = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "kube-system"}}, "podSelector": {"matchLabels": {"k8s-app": "kube-dns"}}}
    assert policy(render([hello(tmp_path)]))["egress"][0]["to"] == [pods]
    there = policy(render([hello(tmp_path)], settings={"dns": ["172.20.0.10", "fd30:1c53:5f8a::a"]}))["egress"][0]
    assert there["to"] == [pods, {"ipBlock": {"cidr": "172.20.0.10/32"}}, {"ipBlock": {"cidr": "fd30:1c53:5f8a::a/128"}}]
    assert there["ports"] == [{"port": 53, "protocol": "UDP"}, {"port": 53, "protocol": "TCP"}]
    with pytest.raises(InvalidInput, match=r"settings.dns: '172.20.0.0/16' is not an IP address; write that of a DNS server, such as 172.20.0.10"):
        render([hello(tmp_path)], settings={"dns": ["172.20.0.0/16"]})


def test_flows_to_what_is_bound(tmp_path: Path) -> None:
    rules = policy(render([hello(tmp_path, resources="db: {type: postgres}\ncache: {type: redis}")]))["egress"][1:]
    assert [(rule["ports"], rule["to"]) for rule in rules] == [
        (
            [{"port": result["port"], "protocol": "TCP"}],
            [
                {
                    "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": result["namespace"]}},
                    "podSelector": {"matchLabels": result["pod_labels"]},
                }
            ],
        )
        for result in (REDIS, POSTGRES)
    ]


def test_a_database_outside_is_reached_by_address(tmp_path: Path) -> None:
    outside = {"host": "db.example.org", "port": 5432, "cidrs": ["10.0.0.0/16"], "bindings": POSTGRES["bindings"]}
    rule = policy(render([hello(tmp_path, resources="db: {type: postgres}")], bindings=[outside]))["egress"][1]
    assert rule["to"] == [{"ipBlock": {"cidr": "10.0.0.0/16"}}]


def test_never_anywhere(tmp_path: Path) -> None:
    nowhere = {"host": "db.example.org", "port": 5432, "bindings": POSTGRES["bindings"]}
    assert "has neither the namespace of its pods nor addresses" in refused([hello(tmp_path, resources="db: {type: postgres}")], bindings=[nowhere])


def test_a_gateway_outside_the_cluster_comes_from_its_networks(tmp_path: Path) -> None:
    outside = {"gateway": {"name": "gateway", "namespace": "ingress"}, "https_port": 443, "namespace": "ingress", "pod_labels": {}, "cidrs": ["10.20.0.0/16"]}
    rules = policy(render([hello(tmp_path, resources=ROUTE)], gateway=outside))["ingress"]
    assert rules == [{"from": [{"ipBlock": {"cidr": "10.20.0.0/16"}}], "ports": [{"port": 8080, "protocol": "TCP"}]}]


def test_openshift_serves_routes_and_assigns_the_user(tmp_path: Path) -> None:
    router = {"provider": "openshift", "gateway": {"name": "default", "namespace": "openshift-ingress"}, "https_port": 443}
    found = render([hello(tmp_path, resources=ROUTE)], gateway=router)
    route = only(found, "Route")["spec"]
    assert (route["host"], route["to"]["name"], route["port"]) == ("hello.localhost", "hello", {"targetPort": 8080})
    assert route["tls"] == {"termination": "edge", "insecureEdgeTerminationPolicy": "Redirect"}
    security = only(found, "Deployment")["spec"]["template"]["spec"]["securityContext"]
    assert security["runAsNonRoot"]
    assert not {"runAsUser", "runAsGroup", "fsGroup"} & set(security), "OpenShift refuses IDs that it did not assign"
    rules = policy(found)
    assert rules["ingress"][0]["from"] == [{"namespaceSelector": {"matchLabels": {"policy-group.network.openshift.io/ingress": ""}}}]
    assert {"port": 5353, "protocol": "UDP"} in [port for rule in rules["egress"] for port in rule["ports"]], "the port of OpenShift's DNS pods"


def test_flows_from_the_gateway_to_the_routed_port_only(tmp_path: Path) -> None:
    rules = policy(render([hello(tmp_path, resources=ROUTE)]))["ingress"]
    assert [rule["ports"] for rule in rules] == [[{"port": 8080, "protocol": "TCP"}]]
    peer = rules[0]["from"][0]
    assert peer["namespaceSelector"]["matchLabels"] == {"kubernetes.io/metadata.name": "ingress"}
    assert peer["podSelector"]["matchLabels"] == GATEWAY["pod_labels"]


def test_flows_between_services_are_on_both_sides(tmp_path: Path) -> None:
    caller = hello(tmp_path / "a", "migrate: {command: [m]}", resources="herald: {type: service}")
    called = write(tmp_path / "b", (tmp_path / "a" / "score.yaml").read_text().replace("name: hello", "name: herald").split("resources:")[0])
    found = render([caller, called])
    out = policy(found)["egress"][-1]
    into = policy(found, "herald")["ingress"][0]
    assert out["ports"] == into["ports"] == [{"port": 8080, "protocol": "TCP"}]
    assert out["to"][0]["podSelector"]["matchLabels"] == policy(found, "herald")["podSelector"]["matchLabels"]
    assert into["from"][0]["podSelector"]["matchLabels"] == policy(found)["podSelector"]["matchLabels"]
    assert len(policy(found, "hello-migrate")["egress"]) == 1


def test_a_service_reaches_the_address_for_telemetry(tmp_path: Path) -> None:
    service = hello(tmp_path)
    (more,) = [rule for rule in policy(render([service], telemetry=TELEMETRY))["egress"] if rule not in policy(render([service]))["egress"]]
    (peer,) = more["to"]
    assert more["ports"] == [{"port": 4318, "protocol": "TCP"}]
    assert peer["namespaceSelector"]["matchLabels"] == {"kubernetes.io/metadata.name": "observability"}
    assert peer["podSelector"]["matchLabels"] == TELEMETRY["pod_labels"]


def test_only_monitoring_reaches_the_metrics(tmp_path: Path) -> None:
    service = hello(tmp_path)
    score = tmp_path / "score.yaml"
    score.write_text(score.read_text().replace("  ports:\n", "  ports:\n    metrics: {port: 9090, targetPort: 9091}\n"))
    (rule,) = policy(render([service]))["ingress"]
    assert rule["ports"] == [{"port": 9091, "protocol": "TCP"}]
    (peer,) = rule["from"]
    assert peer == {"namespaceSelector": {"matchExpressions": [{"key": "kubernetes.io/metadata.name", "operator": "In", "values": ["observability"]}]}}
    assert "ingress" not in policy(render([service], settings={"scrape_namespaces": []}))


# -- bindings ----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(("kind", "tag"), [("postgres", "postgres"), ("redis", "redis"), ("secret", "secrets")])
def test_a_binding_that_nobody_made(tmp_path: Path, kind: str, tag: str) -> None:
    message = refused([hello(tmp_path, resources=f"it: {{type: {kind}}}")], bindings=[], secrets=[])
    cause = f"service hello needs the {kind} resource `it`, but there is no binding for it"
    assert message == f"{cause}; run the role that creates it first (`site.yml --tags {tag}`)"


# -- the namespace -----------------------------------------------------------------------------------------------------


def test_the_namespace(tmp_path: Path) -> None:
    found = render([hello(tmp_path)], namespace_objects=True, settings={"quota": {"pods": 20, "limits.cpu": 8}})
    kinds = [item["kind"] for item in found.definitions[:4]]
    assert kinds == ["Namespace", "LimitRange", "ResourceQuota", "NetworkPolicy"]
    labels = found.definitions[0]["metadata"]["labels"]
    assert {labels[f"pod-security.kubernetes.io/{mode}"] for mode in ("enforce", "audit", "warn")} == {"restricted"}
    assert found.definitions[2]["spec"]["hard"] == {"limits.cpu": "8", "pods": "20"}
    assert found.definitions[3]["spec"] == {"podSelector": {}, "policyTypes": ["Ingress", "Egress"]}


def test_one_name_twice_is_refused(tmp_path: Path) -> None:
    """A service `hello-migrate` and the migration of `hello` would both own the policy of that name."""
    other = write(tmp_path / "b", BASE.replace("SLIPWAY", "").replace("CONTAINER", "").replace("RESOURCES", "").replace("hello", "hello-migrate"))
    message = refused([hello(tmp_path / "a", "migrate: {command: [m]}"), other], images=images("hello", "hello-migrate"))
    assert "two services create the same NetworkPolicy hello-migrate" in message


@pytest.mark.parametrize(
    ("setting", "expected"), [({}, [{"name": "registry-pull"}]), ({"pull_secret": "other"}, [{"name": "other"}]), ({"pull_secret": ""}, None)]
)
def test_nodes_that_may_pull_by_themselves_need_no_secret(tmp_path: Path, setting: dict[str, str], expected: list[dict[str, str]] | None) -> None:
    pod = only(render([hello(tmp_path)], settings=setting), "Deployment")["spec"]["template"]["spec"]
    assert pod.get("imagePullSecrets") == expected


def test_a_service_with_several_ports_is_reached_on_all_unless_one_is_chosen(tmp_path: Path) -> None:
    text = "variables: {A: '${resources.herald.host}'}"
    called = hello(tmp_path / "b")
    file = tmp_path / "b" / "score.yaml"
    file.write_text(file.read_text().replace("name: hello", "name: herald") + "    admin: {port: 9090, protocol: UDP}\n")
    both = [{"port": 8080, "protocol": "TCP"}, {"port": 9090, "protocol": "UDP"}]
    for params, expected in (("", both), (", params: {port: http}", both[:1])):
        found = render([hello(tmp_path / "a", container=text, resources=f"herald: {{type: service{params}}}"), called])
        assert policy(found, "herald")["ingress"][0]["ports"] == expected
        assert [port for rule in policy(found)["egress"][1:] for port in rule["ports"]] == expected


# -- the company's login -----------------------------------------------------------------------------------------------

LOGIN = {
    "image": f"localhost:5001/slipway/login@{DIGEST}",
    "extended": True,
    "issuer_url": "https://login.example.com:8443/realms/company",
    "client_id": "services",
    "groups_claim": "groups",
    "scopes": ["email", "profile"],
    "ca": "",
}
GUARDING = [{"service": "hello", "resource": f"login.{name}", "secret": f"hello-login-{name}", "version": "44dd"} for name in ("client", "cookie")]
GUARDED = "web: {type: route, params: {host: hello.localhost, port: http, path: /shop}}"


def test_a_login_stands_between_the_gateway_and_the_service(tmp_path: Path) -> None:
    found = render([hello(tmp_path, 'login: ["shop, team"]', resources=GUARDED)], gateway=GATEWAY | {"login": LOGIN}, secrets=GUARDING)
    pod = only(found, "Deployment")["spec"]["template"]["spec"]
    web, proxy = pod["containers"]
    assert "volumeMounts" in web
    assert "login" not in {mount["name"] for mount in web["volumeMounts"]}, "the service must not see the secret of the login"
    assert (proxy["image"], proxy["securityContext"]) == (LOGIN["image"], web["securityContext"])
    assert proxy["readinessProbe"]["httpGet"] == {"path": "/shop/oauth2/ping", "port": 4180}

    [rule] = only(found, "HTTPRoute")["spec"]["rules"]
    assert rule["backendRefs"] == [{"name": "hello", "port": 4180}]
    policy = only(found, "NetworkPolicy", "hello")["spec"]
    assert [port["port"] for each in policy["ingress"] for port in each["ports"]] == [4180], "nobody gets past the login"
    assert {"port": 8443, "protocol": "TCP"} in [port for each in policy["egress"] for port in each["ports"]]

    [settings] = [each["data"]["login.cfg"] for each in found.definitions if each["kind"] == "ConfigMap" and "login.cfg" in each["data"]]
    read = tomllib.loads(settings)
    assert (read["allowed_groups"], read["upstreams"], read["proxy_prefix"]) == (["shop, team"], ["http://127.0.0.1:8080/"], "/shop/oauth2")


@pytest.mark.parametrize("tested", ["smoke: {requests: [{path: /shop}]}", "rollout: {strategy: canary, load: 10}"])
def test_requests_without_a_session_test_no_guarded_service(tmp_path: Path, tested: str) -> None:
    item = hello(tmp_path, f"login: [], {tested}", resources=GUARDED)
    assert "have no session" in refused([item], gateway=GATEWAY | {"login": LOGIN}, secrets=GUARDING)


def test_only_a_proxy_that_checks_the_required_claims_guards_a_service(tmp_path: Path) -> None:
    item, login = hello(tmp_path, "login: []", resources=GUARDED), LOGIN | {"required_claims": {"staff": True}}
    found = render([item], gateway=GATEWAY | {"login": login}, secrets=GUARDING)
    [files] = [each["data"] for each in found.definitions if "login.cfg" in each.get("data", {})]
    assert 'oidc_email_claim = "sub"' in files["login.cfg"]
    assert files["required-claims.json"] == '{"staff": "true"}'
    del login["extended"]
    assert "--tags ingress" in refused([item], gateway=GATEWAY | {"login": login}, secrets=GUARDING)


def test_without_the_gateways_login_a_guarded_service_is_not_released(tmp_path: Path) -> None:
    assert "run the ingress role first" in refused([hello(tmp_path, "login: []", resources=GUARDED)], secrets=GUARDING)


def test_an_environment_without_a_login_says_so_before_anything_is_made(tmp_path: Path) -> None:
    item = hello(tmp_path, "login: [shop]", resources=GUARDED)
    with pytest.raises(InvalidInput, match=r"slipway\.login: this environment has no login for services"):
        gather([item], "hello", "localhost", tmp_path, (), "")
    secrets = gather([item], "hello", "localhost", tmp_path, (), "company-login").resources["secret"]
    assert [(each["name"], each["deliver"]["resource"]) for each in secrets] == [("company-login", "login.client"), ("hello-login-cookie", "login.cookie")]
    assert gather([item], "hello", "localhost", tmp_path).resources["secret"] == []


@pytest.mark.parametrize(
    ("resources", "says"),
    [
        ("", "guards the routes of this service, which has none"),
        (GUARDED + "\napi: {type: route, params: {host: hello.localhost, port: http, path: /api}}", "the routes have different ports or paths"),
    ],
)
def test_a_login_guards_one_address_of_a_service(tmp_path: Path, resources: str, says: str) -> None:
    assert says in refused([hello(tmp_path, "login: []", resources=resources)])
