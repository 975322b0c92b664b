# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules for PostgreSQL."""

from __future__ import annotations

import time
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import certificate, connection, ensure, rotate, versions
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import Binding, Policy, Server


def postgres_certificate(params: dict[str, Any], check_mode: bool, progress: Progress) -> certificate.Result:
    pod = connection.pod(params)
    request = certificate.Request.of(pod, Path(params["cert_file"]), params["timeout"], check_mode)
    client, psql = connection.reach(connection.Way(pod), check_mode)
    return certificate.use(request, client, psql, time.monotonic, time.sleep, progress, check_mode)


def postgres_database(params: dict[str, Any], check_mode: bool, progress: Progress) -> ensure.Result:
    client, psql = connection.reach(connection.way(params), check_mode)
    wanted = [(Binding(**{key: value for key, value in item.items() if key != "extensions"}), item["extensions"]) for item in params["databases"]]
    settings = {key: str(value) for key, value in params["settings"].items()}
    request = ensure.Request(
        bindings=tuple(binding for binding, _ in wanted),
        extensions=dict(wanted),
        server=Server(params["host"], params["port"], connection.read_ca(Path(params["ca_file"]), check_mode), params["provider"]),
        policy=Policy(params["connection_limit"], settings, params["monitor"], tuple(params["admin_extensions"])),
        superuser=params["administrator"] is None,
        store=params["store_namespace"],
        readers=params.get("readers"),
    )
    return ensure.ensure(request, client, psql, check_mode)


def postgres_rotate(params: dict[str, Any], check_mode: bool, progress: Progress) -> rotate.Result:
    client, psql = connection.reach(connection.way(params), check_mode)
    if client is None or psql is None:
        return rotate.Result([])
    request = rotate.Request(tuple(params["services"]), params["reread"], params["restart"], params["store_namespace"])
    return rotate.Rotator(client, psql, request, time.monotonic, time.sleep, progress).run(check_mode)


def postgres_version_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> versions.Result:
    if params["kubeconfig"] is None:
        return versions.for_client(params["version"])
    kubeconfig = Path(params["kubeconfig"])
    if check_mode and not kubeconfig.exists():
        return versions.for_server(params["version"], params["upgrades"], None)
    client, namespace = Client.open(kubeconfig), params["namespace"]
    chosen = versions.for_server(params["version"], params["upgrades"], versions.read(client, namespace))
    return replace(chosen, storage_class=versions.storage_class(client, namespace))
