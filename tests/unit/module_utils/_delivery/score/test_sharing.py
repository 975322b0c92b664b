# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resources with the same id are one, of whatever type. Those that exist as two stay two."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.arrange import arrange
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.manifests import Rendered
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.resource_types import CALLS, TYPES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import Info, gather
from support import kube_api, score

SHARED = {"type": "volume", "class": "shared", "id": "files"}


def service(folder: Path, name: str, container: dict[str, Any] | None = None, **resources: Any) -> dict[str, Any]:
    data = {"apiVersion": "score.dev/v1b1", "metadata": {"name": name}, "service": {"ports": {"http": {"port": 80}}}, "resources": resources}
    return score.write(folder / name, json.dumps(data | {"containers": {"web": {"image": ".", **(container or {})}}}))


def info(*services: dict[str, Any], released: dict[str, Any] | None = None) -> Info:
    return gather(services, "shop", "example.org", Path(), [], released=released)


def render(*services: dict[str, Any], **more: Any) -> Rendered:
    return score.render(list(services), images=score.images("shop", "stock", "admin"), settings={"shared_storage_class": "efs"}, **more)


def apart(found: Info | Rendered) -> list[str]:
    return [text for text in found.warnings if "same id" in text]


def claims(rendered: Rendered) -> dict[str, list[str]]:
    pods = {each["metadata"]["name"]: each["spec"]["template"]["spec"] for each in rendered.definitions if each["kind"] == "Deployment"}
    return {name: [each["persistentVolumeClaim"]["claimName"] for each in pod["volumes"] if "persistentVolumeClaim" in each] for name, pod in pods.items()}


def written(folder: Path, rendered: Rendered) -> dict[str, str]:
    for name, text in arrange(rendered.definitions).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return {"tree": str(folder)}


@pytest.mark.parametrize("kind", [name for name, kind in TYPES.items() if kind.binding])
def test_the_roles_learn_the_id(kind: str, tmp_path: Path) -> None:
    found = info(*(service(tmp_path, name, it={"type": kind, "id": "one"}) for name in ("shop", "stock")))
    assert [each["id"] for each in found.resources[kind]] == ["one", "one"]


def test_no_type_is_forgotten() -> None:
    others = {name for name, kind in TYPES.items() if not kind.binding and name not in CALLS}
    assert others == {"dns", "volume", "environment", "flags", "route", "horizontal-pod-autoscaler"}, "say in sharing.py what the id of the new type means"


def test_a_volume_outlives_its_first_service_and_keeps_its_size(tmp_path: Path) -> None:
    shop, stock = service(tmp_path, "shop", data=SHARED | {"params": {"size": "5Gi"}}), service(tmp_path, "stock", files=SHARED)
    first = render(shop, stock, existing={"tree": str(tmp_path / "tree")})
    assert (claims(first), first.warnings) == ({"shop": ["shop-data"], "stock": ["shop-data"]}, [])
    later = render(service(tmp_path, "admin", data=SHARED), stock, existing=written(tmp_path / "tree", first))
    assert claims(later) == {"admin": ["shop-data"], "stock": ["shop-data"]}
    assert score.only(later, "PersistentVolumeClaim")["spec"] == score.only(first, "PersistentVolumeClaim")["spec"]


def test_two_volumes_stay_two_until_one_is_renamed(tmp_path: Path) -> None:
    before = render(*(service(tmp_path, name, data={"type": "volume", "class": "shared"}) for name in ("shop", "stock")))
    with kube_api.running() as api:
        for claim in (each for each in before.definitions if each["kind"] == "PersistentVolumeClaim"):
            api.put(f"/api/v1/namespaces/hello/persistentvolumeclaims/{claim['metadata']['name']}", claim)
        existing = {"kubeconfig": str(api.kubeconfig(tmp_path))}
        shop = service(tmp_path, "shop", data=SHARED)
        two = render(shop, service(tmp_path, "stock", data=SHARED), existing=existing)
        one = render(shop, service(tmp_path, "stock", files=SHARED), existing=existing)
    assert all(score.only(two, "Deployment", name) == score.only(before, "Deployment", name) for name in ("shop", "stock"))
    assert "give the resource of stock-data another name" in apart(two)[0]
    assert (claims(one), one.warnings) == ({"shop": ["shop-data"], "stock": ["shop-data"]}, [])


def test_the_class_of_a_volume_stays(tmp_path: Path) -> None:
    existing = written(tmp_path / "tree", render(service(tmp_path, "shop", data={"type": "volume"})))
    with pytest.raises(InvalidInput, match="shop-data exists with another class"):
        render(service(tmp_path, "shop", data=SHARED), existing=existing)


def test_a_volume_for_two_services_needs_its_class(tmp_path: Path) -> None:
    services = [service(tmp_path, name, data={"type": "volume", "id": "files"}) for name in ("shop", "stock")]
    with pytest.raises(InvalidInput, match="write `class: shared` in each"):
        info(*services, released={"shop": {}})
    assert "needs `class: shared`" in apart(info(*services, released={"shop": {}, "stock": {}}))[0]
    assert claims(render(*services)) == {"shop": ["shop-data"], "stock": ["stock-data"]}


@pytest.mark.parametrize("more", [{}, {"class": "ephemeral"}, {"class": "shared"}])
def test_a_pod_has_a_volume_once(more: dict[str, str], tmp_path: Path) -> None:
    volume = {"type": "volume", "id": "files", **more}
    mounted = {"volumes": {"/a": {"source": "${resources.aa}"}, "/b": {"source": "${resources.bb}"}}}
    pod = score.only(render(service(tmp_path, "shop", mounted, aa=volume, bb=volume)), "Deployment")["spec"]["template"]["spec"]
    assert [each["name"] for each in pod["volumes"]] == ["tmp", "volume-aa"]
    assert [each["name"] for each in pod["containers"][0]["volumeMounts"]] == ["tmp", "volume-aa", "volume-aa"]


@pytest.mark.parametrize(
    ("path", "item", "served", "hosts", "warning"),
    [
        ("/stock", {}, [], ["shop"], ""),
        ("/stock", {"host": "www.example.org"}, [], ["www"], ""),
        ("/stock", {}, ["stock"], ["stock"], ""),
        ("/stock", {}, ["shop", "stock"], ["shop", "stock"], "write `hosts: {dns: shop.example.org}`"),
        ("/stock", {"hosts": {"dns": "shop.example.org"}}, ["shop", "stock"], ["shop"], ""),
        ("/", {}, [], ["shop", "stock"], "another path than /"),
    ],
)
def test_host_names(path: str, item: dict[str, Any], served: list[str], hosts: list[str], warning: str, tmp_path: Path) -> None:
    shop, stock = (
        service(tmp_path, name, dns={"type": "dns", "id": "front"}, web={"type": "route", "params": {"host": "${resources.dns.host}", "port": 80, "path": own}})
        for name, own in (("shop", "/"), ("stock", path))
    )
    found = info(shop, stock | item, released={name: {"urls": [f"https://{name}.example.org:8443/"]} for name in served})
    assert found.hosts == [f"{name}.example.org" for name in hosts]
    assert [warning in text for text in apart(found)] == ([True] if warning else [])


def test_a_host_name_outlives_its_first_service(tmp_path: Path) -> None:
    route = {"type": "route", "params": {"host": "${resources.dns.host}", "port": 80, "path": "/${metadata.name}"}}
    shop, stock = (service(tmp_path, name, dns={"type": "dns", "id": "front"}, web=route) for name in ("shop", "stock"))
    alone = render(stock, released=render(shop, stock).services).services
    assert render(stock, released=alone).services["stock"]["url"] == "https://shop.localhost:8443/stock"
    assert info(stock, released=alone).hosts == ["stock.example.org"], "the domain has changed"


def test_variables_of_the_environment(tmp_path: Path) -> None:
    shop, stock = (service(tmp_path, name, {"variables": {"B": "${resources.env.A}"}}, env={"type": "environment", "id": "all"}) for name in ("shop", "stock"))
    rendered = render(shop | {"variables": {"A": "1"}}, stock)
    assert [each["data"] for each in rendered.definitions if each["kind"] == "ConfigMap"] == [{"A": "1", "B": "1"}, {"B": "1"}]
    assert "its own value of A" in apart(info(shop | {"variables": {"A": "1"}}, stock | {"variables": {"A": "2"}}))[0]


def test_flags(tmp_path: Path) -> None:
    flags = {"type": "flags", "id": "all"}
    shop, stock = service(tmp_path, "shop", it=flags | {"params": {"file": "flags.json"}}), service(tmp_path, "stock", it=flags)
    (tmp_path / "shop/flags.json").write_text(json.dumps({"flags": {"fast": {"variants": {"on": True, "off": False}, "defaultVariant": "off"}}}))
    rendered = render(shop, stock | {"flags": {"fast": "on"}})
    files = [json.loads(score.only(rendered, "ConfigMap", f"{name}-flags")["data"]["flags.json"]) for name in ("shop", "stock")]
    assert [each["flags"]["fast"]["defaultVariant"] for each in files] == ["on", "on"]
    assert "their flags differ" in apart(info(shop | {"flags": {"fast": "off"}}, stock | {"flags": {"fast": "on"}}))[0]


def test_an_autoscaler_is_never_shared(tmp_path: Path) -> None:
    services = (service(tmp_path, name, it={"type": "horizontal-pod-autoscaler", "id": "one"}) for name in ("shop", "stock"))
    assert "remove the `id`" in apart(info(*services))[0]
