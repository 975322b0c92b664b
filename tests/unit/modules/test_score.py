# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""score_info and score_render through Ansible's own argument handling."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from support.actions import run
from support.score import DELIVERED, DIGEST, GATEWAY, GOLDEN, POSTGRES, REDIS, dump, images

SERVICES = [{"source": "rich", "replicas": 3, "variables": {"LEVEL": "debug"}}, {"source": "default"}]


def score(name: str, **args: Any) -> dict[str, Any]:
    return run(name, **{"project_dir": str(GOLDEN), "namespace": "hello", **args})


@pytest.mark.parametrize("check", [False, True])
def test_info(check: bool) -> None:
    found = score("score_info", services=SERVICES, check_mode=check)
    assert found["changed"] is False
    assert found["hosts"] == ["api.hello.localhost", "hello.localhost"]
    assert found["resources"] == {
        "postgres": [{"service": "hello", "resource": "db", "namespace": "hello"}],
        "mysql": [],
        "amqp": [],
        "s3": [],
        "redis": [{"service": "hello", "resource": "cache", "namespace": "hello"}],
        "secret": [{"name": "hello-session", "deliver": {"service": "hello", "resource": "session", "namespace": "hello"}}],
    }
    hello = found["services"]["hello"]
    assert hello["source"] == str(GOLDEN / "rich")
    assert hello["build"] == {"containerfile": "build/Containerfile", "target": "runtime", "args": {"LEVEL": "1"}, "tests": None}
    assert hello["dependencies"] == ["herald"]
    assert (hello["replicas"], hello["migrates"]) == (3, True)
    assert hello["requests"] == {"cpu": 0.15, "memory": 576 * 2**20}  # web and its sidecar; what only prepares is over when they run
    assert found["services"]["herald"]["build"]["containerfile"] == "Containerfile"


def test_info_of_a_broken_file(tmp_path: Path) -> None:
    (tmp_path / "score.yaml").write_text("apiVersion: score.dev/v1b1\nmetadata: {name: hello}\ncontainer: {}\n")
    found = score("score_info", services=[{"source": str(tmp_path)}])
    assert found["failed"] is True
    assert f"{tmp_path}/score.yaml:3:1: container: unknown key; did you mean `containers`?" in found["msg"]
    assert found["problems"][0]["line"] == 3


def test_render_is_the_golden_one() -> None:
    found = score(
        "score_render",
        services=SERVICES,
        environment="local",
        images=images("hello", "herald"),
        bindings=[POSTGRES, REDIS],
        secrets=DELIVERED,
        gateway=GATEWAY | {"routes": [{"host": "api.hello.localhost", "path": "/v1", "seconds": 5}]},
        namespace_objects=False,
    )
    assert found["changed"] is False
    assert dump(found["definitions"]) == (GOLDEN / "rich" / "manifests.yaml").read_text()
    assert found["services"]["hello"]["url"] == "https://hello.localhost:8443/"
    assert found["warnings"] == []


def test_render_without_an_image() -> None:
    found = score("score_render", services=[{"source": "default"}], environment="local", images={})
    assert found["failed"] is True
    assert "it has no image yet" in found["msg"]


def test_settings_have_the_defaults_of_the_core() -> None:
    from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import inputs

    core = inputs.settings("", "")
    for name, option in documented.options("score_render")["settings"]["options"].items():
        default = option.get("default", None if name != "part_of" else "")
        assert (tuple(default) if isinstance(default, list) else default) in (getattr(core, name), None), name


TAGGED = """
apiVersion: score.dev/v1b1
metadata: {name: shop}
containers:
  web: {image: "ghcr.io/org/shop:${resources.env.RELEASE}"}
  cache: {image: redis}
service: {ports: {http: {port: 80}}}
resources: {env: {type: environment}}
"""


def test_images_by_tag(tmp_path: Path) -> None:
    (tmp_path / "score.yaml").write_text(TAGGED)
    services = [{"source": str(tmp_path), "variables": {"RELEASE": "v3", "LEVEL": "debug"}}]
    assert score("score_info", services=services)["images"] == [
        {"image": "docker.io/library/redis:latest", "repository": "docker.io/library/redis", "services": ["shop"]},
        {"image": "ghcr.io/org/shop:v3", "repository": "ghcr.io/org/shop", "services": ["shop"]},
    ]
    render = {"services": services, "environment": "local", "images": {}}
    unknown = score("score_render", **render)
    assert "service shop runs ghcr.io/org/shop:v3, but its digest is not known yet" in unknown["msg"]
    copies = {"ghcr.io/org/shop:v3": f"localhost:5001/shop@{DIGEST}", "docker.io/library/redis:latest": f"localhost:5001/redis@{DIGEST}"}
    found = score("score_render", **render, imported=copies)
    pod = next(item for item in found["definitions"] if item["kind"] == "Deployment")["spec"]["template"]["spec"]
    assert {container["name"]: container["image"] for container in pod["containers"]} == {
        "web": copies["ghcr.io/org/shop:v3"],
        "cache": copies["docker.io/library/redis:latest"],
    }
    # The inventory's variables are for the service's own program.
    assert {container["name"] for container in pod["containers"] if "envFrom" in container} == {"web"}


@pytest.mark.parametrize(
    ("item", "message"),
    [
        ("mysql", "dict"),
        ({"outputs": {"a": 1}}, "missing required arguments: type"),
        ({"type": "mysql", "output": {}}, "unknown option 'output'; did you mean `outputs`?"),
    ],
)
def test_a_resource_of_the_inventory_has_known_keys(item: Any, message: str) -> None:
    assert message in score("score_info", services=SERVICES, resources=[item])["msg"]
