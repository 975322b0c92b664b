# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the steps to the wanted cluster. Pure, except for reading the files in the request."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, Unreadable
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import config, image_name, login, upgrade
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.model import Observed, Plan, Request, digest

UNKNOWN = "known after apply\n"


def validate(request: Request) -> None:
    """Raise ``InvalidInput`` for options that cannot work."""
    cluster = request.cluster
    roles = [node.role for node in cluster.nodes]
    if roles.count("control-plane") != 1 or roles[0] != "control-plane":
        raise InvalidInput("nodes must begin with the control plane, and have only one: list a node of role control-plane first, then the workers")
    for registry in request.registries:
        if "/" in registry.host or not registry.endpoint.startswith(("https://", "http://")):
            raise InvalidInput(f"registry {registry.host}: write host like localhost:5001, and endpoint like https://registry:5002 (it is {registry.endpoint})")
    taken = [cluster.api_port, *(port.host for port in cluster.ports)]
    twice = sorted({port for port in taken if taken.count(port) > 1})
    if twice:
        raise InvalidInput(f"port {twice[0]} of 127.0.0.1 is used twice: each mapping needs its own port")


def mounted_files(request: Request) -> dict[str, str]:
    """Return the files that the nodes read from the host: path in the cluster's folder -> content.

    In check mode on an empty environment, an authority may not exist yet. Its content is then planned as unknown, and ``missing`` lists it.
    """
    files = {}
    for registry in request.registries:
        ca = (registry.ca_file.read_text() if registry.ca_file.exists() else UNKNOWN) if registry.ca_file else None
        files[f"certs.d/{registry.host}/hosts.toml"] = config.hosts_toml(registry.host, registry.endpoint, "ca.crt" if ca else None)
        if ca:
            files[f"certs.d/{registry.host}/ca.crt"] = ca
    return files | login.files(request)


def missing(request: Request) -> list[str]:
    """Return the missing files among those that the nodes need."""
    wanted = [*(registry.ca_file for registry in request.registries), request.token_webhook]
    return [str(path) for path in wanted if path and not path.exists()]


def record_of(request: Request) -> dict[str, Any]:
    """Return the configuration of the nodes that cannot change while they run."""
    webhook = {"token_webhook": text_of(request.token_webhook) or UNKNOWN} if request.token_webhook else {}
    return {"cluster": config.document(request.cluster), "audit_policy": request.audit_policy.read_text(), **webhook}


def plan(request: Request, seen: Observed) -> Plan:
    """Return the plan. Raise ``Conflict`` if the cluster would have to be recreated, because it contains data."""
    if request.state == "absent":
        return Plan(tear_down=not seen.nothing)
    files = mounted_files(request)
    beside = Plan(
        create_network=not seen.network,
        write={path: text for path, text in files.items() if seen.files.get(path) != text},
        unlink=tuple(path for path in seen.files if path not in files),
        link=request.link is not None and seen.link != str(request.kubectl),
    )
    if not seen.nodes or seen.record is None:
        return replace(beside, remove=tuple(sorted(seen.nodes)), create=True)
    _must_be_the_same(request, seen)
    stopped = tuple(name for name, state in seen.nodes.items() if state != "running")
    older = request.upgrade is not None and upgrade.needed(request.cluster.name, seen.record, request.upgrade.version)
    return replace(beside, start=stopped, export=_kubeconfig_is_foreign(request, seen.record), upgrade=older)


def _comparable(value: Any, key: str = "") -> Any:
    """Return a record without the parts that may differ.

    Those are comments, the spelling of folders, and the tag of a node image that was built here: nodes are kept up to date.
    """
    if isinstance(value, dict):
        return {name: _comparable(item, name) for name, item in value.items()}
    if isinstance(value, list):
        return [_comparable(item, key) for item in value]
    if isinstance(value, str) and key in _DOCUMENTS:
        return _meaning(value)
    if key == "hostPath":
        return os.path.realpath(value)
    if key == "image":
        return image_name.REPOSITORIES.get(image_name.origin(value), value)
    return value


def _meaning(text: str) -> Any:
    try:
        return _yaml.read_one(text, "it", MANIFESTS)
    except Unreadable:
        return text


_DOCUMENTS = ("audit_policy", "token_webhook", "kubeadmConfigPatches")  # recorded as text, in YAML or JSON
RECREATE = (
    "To recreate the cluster (which deletes its volumes), run `teardown.yml`, and then `site.yml`."
    " In a play of your own, run the role with kind_state=absent, and then again with present."
)


def _must_be_the_same(request: Request, seen: Observed) -> None:
    assert seen.record is not None
    name = request.cluster.name
    gone = sorted(set(request.cluster.node_names) - set(seen.nodes))
    if gone:
        raise Conflict(f"cluster {name}: the container of {', '.join(gone)} was removed, and a node cannot be added to a running cluster. {RECREATE}")
    wanted = record_of(request)
    differing = config.differences(_comparable({key: seen.record.get(key) for key in wanted}), _comparable(wanted))
    if differing:
        lines = "\n".join(f"  {line}" for line in differing)
        raise Conflict(f"cluster {name} exists with another configuration:\n{lines}\n{RECREATE}", differences=differing)


def _kubeconfig_is_foreign(request: Request, record: Mapping[str, Any]) -> bool:
    text = text_of(request.kubeconfig)
    return text is None or digest(text) != record.get("kubeconfig_sha256")


def text_of(path: Path) -> str | None:
    """Return the content of a file, or None if it does not exist. Invalid text is replaced, so the file counts as changed."""
    return path.read_text(errors="replace") if path.exists() else None
