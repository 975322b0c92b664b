# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write a service with its own manifests, and ask the first check and the rendering about it."""

from __future__ import annotations

import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import service_info
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.manifests import Rendered
from support import score
from support.tree import CHECKOUT

BOARD = CHECKOUT / "tests" / "fixtures" / "manifests" / "board"
MARKET = BOARD.with_name("market")
IMAGE = "ghcr.io/acme/shop"


def thing(kind: str, name: str, version: str = "v1", **fields: Any) -> dict[str, Any]:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **fields}


def deployment(name: str = "shop", container: Any = None, pod: Any = None, **spec: Any) -> dict[str, Any]:
    containers = [{"name": "app", "image": f"{IMAGE}:1", **(container or {})}]
    template = {"metadata": {"labels": {"app": name}}, "spec": {"containers": containers, **(pod or {})}}
    return thing(
        "Deployment",
        name,
        "apps/v1",
        spec={"selector": {"matchLabels": {"app": name}}, "template": template, **spec},
    )


def claim(name: str, size: str = "2Gi") -> dict[str, Any]:
    spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": size}}}
    return thing("PersistentVolumeClaim", name, spec=spec)


def database(container: Any = None, **spec: Any) -> list[dict[str, Any]]:
    """Return a StatefulSet of another image, and its headless Service."""
    mounts = [{"name": "data", "mountPath": "/data"}]
    container = {"name": "mongo", "image": "mongo:8", "volumeMounts": mounts, **(container or {})}
    stateful = deployment("db", container, **{"serviceName": "db", "volumeClaimTemplates": [claim("data")], **spec})
    address = {"clusterIP": "None", "selector": {"app": "db"}, "ports": [{"port": 27017}]}
    return [stateful | {"kind": "StatefulSet"}, thing("Service", "db", spec=address)]


def put(folder: Path, files: dict[str, Any]) -> None:
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(content if isinstance(content, str) else yaml.safe_dump_all(content))


def repository(folder: Path) -> None:
    subprocess.run(["git", "init", "--quiet", str(folder)], check=True)


def service(
    folder: Path,
    objects: Any = None,
    key: Any = None,
    ours: Any = None,
    name: str = "shop",
    **more: Any,
) -> dict[str, Any]:
    """Return the item for slipway_services. ``key``: of ``manifests``; ``ours``: beside it; ``more``: at the top."""
    source = {} if {"chart", "kustomize"} & set(key or ()) else {"files": "k8s"}
    own = {"manifests": {**source, "image": IMAGE, **(key or {})}, **(ours or {})}
    data = {
        "apiVersion": "score.dev/v1b1",
        "metadata": {"name": name, "slipway": own},
        "service": {"ports": {"http": {"port": 80, "targetPort": 8080}}},
        "containers": {"app": {"image": "."}},
    }
    put(folder, {"score.yaml": [data | more], **({"k8s/all.yaml": objects} if objects else {})})
    return {"source": str(folder)}


def check(*items: dict[str, Any]) -> service_info.Info:
    return service_info.gather(items, "hello", "localhost", Path(), [])


def refusal(*items: dict[str, Any]) -> str:
    with pytest.raises(InvalidInput) as raised:
        check(*items)
    return raised.value.message


def render(*items: dict[str, Any], **more: Any) -> Rendered:
    info = check(*items)
    imported = {each["image"]: f"localhost:5001/{each['repository']}@{score.DIGEST}" for each in info.images}
    return score.render(list(items), images=score.images(*info.services), imported=imported, stand_ins=True, **more)


def pod(rendered: Rendered, name: str = "shop") -> dict[str, Any]:
    return score.only(rendered, "Deployment", name)["spec"]["template"]["spec"]


def chart(folder: Path, templates: dict[str, Any], values: str = "", about: Any = None, **key: Any) -> dict[str, Any]:
    """Write a chart with a Deployment, and its score.yaml. ``about``: further keys of Chart.yaml."""
    metadata = {"apiVersion": "v2", "name": "shop", "version": "1.0.0", **(about or {})}
    files = {"Chart.yaml": [metadata], "values.yaml": values}
    files |= {f"templates/{name}": text for name, text in {"web.yaml": [deployment()], **templates}.items()}
    put(folder / "chart", files)
    return service(folder, key={"chart": "chart", **key})


def with_annotation(action: str) -> str:
    """Return the template of a Deployment whose annotation `note` has the result of an action."""
    written = deployment()
    written["metadata"]["annotations"] = {"note": "HERE"}
    return yaml.safe_dump(written).replace("HERE", f"{{{{ {action} | quote }}}}")
