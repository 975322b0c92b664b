# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pinned Traefik on loopback, with the ingress role's configuration and plugin.

``TEST_TRAEFIK`` names another program, such as one of the version that upstream's image has.
"""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca import ca, ca_spec
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway import traefik
from support.acme import free_ports
from support.packages import packaged
from support.roles import variable

HOSTS = ("hello.localhost", "*.hello.localhost")
Values = Mapping[str, Any]


@dataclass(frozen=True)
class Traefik:
    ports: dict[str, int]
    log: Path
    ca_file: Path


@contextmanager
def running(
    folder: Path,
    inputs: Values,
    routers: Values,
    backends: Mapping[str, str],
    middlewares: Values | None = None,
) -> Iterator[Traefik]:
    """Start it with these inputs of the role. ``routers`` and the URLs of their ``backends`` replace the cluster."""
    program = os.environ.get("TEST_TRAEFIK") or packaged("traefik")
    ports = dict(zip(("http", "https", "internal"), free_ports(3), strict=True))
    inputs = {"__ingress_traefik": {"outdated": traefik.is_outdated(traefik.version_of(str(program)))}, **inputs}
    names = ("static", "dynamic", "plugin")
    static, dynamic, plugin = (variable("ingress", f"__ingress_{name}", **inputs) for name in names)
    (source := folder / "plugins-local/src/slipway/limits").mkdir(parents=True)
    for name, text in plugin.items():
        (source / name).write_text(text)
    for name, port in ports.items():
        static["entryPoints"][name]["address"] = f"127.0.0.1:{port}"
    del static["providers"]["kubernetesGateway"]
    static["providers"]["file"]["filename"] = str(folder / "dynamic.yml")
    issued = ca.ensure(ca_spec.Request(folder / "tls", (ca_spec.Leaf("gateway", HOSTS, (), 2),)))
    (pair,) = issued.certificates
    dynamic["tls"]["certificates"] = [{"certFile": str(pair.certificate_file), "keyFile": str(pair.key_file)}]
    services = {name: {"loadBalancer": {"servers": [{"url": url}]}} for name, url in backends.items()}
    dynamic["http"]["services"] = services
    dynamic["http"]["routers"] |= routers
    dynamic["http"].setdefault("middlewares", {}).update(middlewares or {})
    (folder / "static.yml").write_text(json.dumps(static))
    (folder / "dynamic.yml").write_text(json.dumps(dynamic))
    command = [str(program), f"--configFile={folder / 'static.yml'}"]
    with (folder / "log").open("wb") as log, subprocess.Popen(command, cwd=folder, stdout=log, stderr=log) as process:
        try:
            yield Traefik(ports, folder / "log", Path(issued.ca_file))
        finally:
            process.kill()
