# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of the modules kind_node_image, kind_cluster and kind_certificates, and their conversion to requests."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import config, node_image, pod_network, renewal, upgrade, volumes
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.model import Registry, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc import provider

KIND_NODE_IMAGE: dict[str, Any] = {
    "files": {"type": "path", "required": True},
    "kubernetes_version": {"type": "str", "required": True},
    "suite": {"type": "str", "default": "bookworm"},
    "image": {"type": "str", "default": ""},
    "upstream": {"type": "str", "default": ""},
    "directory": {"type": "path"},
    "snapshots": {"type": "bool", "default": False},
}

_NODE = {
    "role": {"type": "str", "required": True, "choices": ["control-plane", "worker"]},
    "zone": {"type": "str", "default": ""},
    "labels": {"type": "dict", "default": {}},
}
_PORT = {"host": {"type": "int", "required": True}, "node": {"type": "int", "required": True}}
_POD_NETWORK = {
    "image": {"type": "str", "required": True},
    "archive": {"type": "path", "default": ""},
    "manifest": {"type": "path", "required": True},
}
_VOLUMES = {
    "image": {"type": "str", "required": True},
    "archive": {"type": "path", "default": ""},
    "manifest": {"type": "path", "default": ""},
}
_UPGRADE = {
    "version": {"type": "str", "required": True},
    "images": {"type": "path", "default": ""},
    "programs": {"type": "dict", "default": {}},
}
_REGISTRY = {"host": {"type": "str", "required": True}, "endpoint": {"type": "str", "required": True}, "ca_file": {"type": "path"}}

KIND_CLUSTER: dict[str, Any] = {
    "name": {"type": "str", "required": True},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "directory": {"type": "path", "required": True},
    "kubeconfig": {"type": "path", "required": True},
    "kubectl_link": {"type": "path"},
    "image": {"type": "str", "default": ""},
    "kind": {"type": "path", "default": ""},
    "kubectl": {"type": "path", "default": ""},
    "nodes": {"type": "list", "elements": "dict", "options": _NODE, "default": []},
    "ports": {"type": "list", "elements": "dict", "options": _PORT, "default": []},
    "api_port": {"type": "int", "default": 16443},
    "pod_subnet": {"type": "str", "default": "10.244.0.0/16"},
    "service_subnet": {"type": "str", "default": "10.96.0.0/16"},
    "registries": {"type": "list", "elements": "dict", "options": _REGISTRY, "default": []},
    "audit_policy": {"type": "path", "default": ""},
    "token_webhook": {"type": "path"},
    "network_policy": {"type": "str", "choices": ["", "enforced", "observed"], "default": ""},
    "pod_network": {"type": "dict", "options": _POD_NETWORK},
    "volumes": {"type": "dict", "options": _VOLUMES},
    "snapshots": {"type": "dict", "options": _VOLUMES},
    "upgrade": {"type": "dict", "options": _UPGRADE},
    "login": {"type": "dict", "options": provider.OPTIONS},
    "timeout": {"type": "int", "default": 180},
}

KIND_CERTIFICATES: dict[str, Any] = {
    "name": {"type": "str", "required": True},
    "kubeconfig": {"type": "path", "required": True},
    "renew": {"type": "str", "choices": ["none", "due", "all"], "default": "due"},
    "directory": {"type": "path"},
    "timeout": {"type": "int", "default": 120},
}

KIND_CLUSTER_CONSTRAINTS: dict[str, Any] = {"required_if": [("state", "present", ("image", "kind", "kubectl", "nodes", "audit_policy"))]}


def node_image_request(params: Mapping[str, Any]) -> node_image.Request:
    """Convert the validated options to a request."""
    return node_image.Request(
        files=Path(params["files"]),
        kubernetes_version=params["kubernetes_version"],
        suite=params["suite"],
        image=params["image"],
        cache=build_cache.cache_dir(),
        upstream=params["upstream"],
        cluster=Path(params["directory"]).absolute() if params["directory"] else None,
        snapshots=params["snapshots"],
    )


def cluster_request(params: Mapping[str, Any]) -> Request:
    """Convert the validated options to a request."""
    folder = Path(params["directory"]).absolute()
    described = config.Cluster(
        name=params["name"],
        image=params["image"],
        nodes=tuple(config.Node(node["role"], node["zone"], {key: str(value) for key, value in node["labels"].items()}) for node in params["nodes"]),
        ports=tuple(config.Port(port["host"], port["node"]) for port in params["ports"]),
        api_port=params["api_port"],
        pod_subnet=params["pod_subnet"],
        service_subnet=params["service_subnet"],
        state=folder,
        volumes=folder / "volumes",
        cgroup=podman.detect().cgroup,
        token_webhook=bool(params["token_webhook"]),
    )
    return Request(
        state=params["state"],
        cluster=described,
        kind=Path(params["kind"]),
        kubectl=Path(params["kubectl"]),
        kubeconfig=Path(params["kubeconfig"]).absolute(),
        link=Path(params["kubectl_link"]).absolute() if params["kubectl_link"] else None,
        registries=tuple(Registry(r["host"], r["endpoint"], Path(r["ca_file"]) if r["ca_file"] else None) for r in params["registries"]),
        audit_policy=Path(params["audit_policy"]),
        token_webhook=Path(params["token_webhook"]) if params["token_webhook"] else None,
        network_policy=params["network_policy"],
        pod_network=_pod_network(params["pod_network"]),
        provider=provider.read(params["login"]) if params["login"] else None,
        upgrade=_upgrade(params["upgrade"]),
        volumes=_volumes(params["volumes"]),
        snapshots=_volumes(params["snapshots"]),
        cache=build_cache.cache_dir(),
        timeout=float(params["timeout"]),
    )


def _pod_network(given: Mapping[str, str] | None) -> pod_network.Release | None:
    return pod_network.Release(given["image"], Path(given["archive"]) if given["archive"] else None, Path(given["manifest"])) if given else None


def _volumes(given: Mapping[str, str] | None) -> volumes.Release | None:
    if not given:
        return None
    archive, manifest = (Path(given[name]) if given[name] else None for name in ("archive", "manifest"))
    return volumes.Release(given["image"], archive, manifest)


def _upgrade(given: Mapping[str, Any] | None) -> upgrade.Release | None:
    if not given:
        return None
    return upgrade.Release(given["version"], Path(given["images"]), {path: Path(file) for path, file in given["programs"].items()})


def certificates_request(params: Mapping[str, Any]) -> renewal.Request:
    """Convert the validated options to a request."""
    return renewal.Request(
        name=params["name"],
        renew=params["renew"],
        kubeconfig=Path(params["kubeconfig"]).absolute(),
        directory=Path(params["directory"]).absolute() if params["directory"] else None,
        cache=build_cache.cache_dir(),
        timeout=float(params["timeout"]),
    )
