# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Complete the requests of probes. The kubelet would send the pod's address as the host, which frameworks such as Django and Rails refuse."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.placeholders import if_named
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import Container, Probe


def resolved(context: Context, container: Container, probe: Probe | None) -> Probe | None:
    """Return the probe with its placeholders filled in, and with the host of a route unless it names one."""
    if probe is None or "httpGet" not in probe.handler:
        return probe
    request = probe.handler["httpGet"]
    headers = [{**header, "value": _text(context, header["value"])} for header in request.get("httpHeaders", ())]
    if all(header["name"].lower() != "host" for header in headers) and (host := _host(context, container, request["port"])):
        headers.insert(0, {"name": "Host", "value": host})
    return replace(probe, handler={"httpGet": {**request, "path": _text(context, request["path"]), **({"httpHeaders": headers} if headers else {})}})


def _text(context: Context, written: str) -> str:
    return "".join(map(str, context.parts(if_named(written))))


def _host(context: Context, container: Container, port: int) -> str:
    """Return the host of the first route to this port. Without one, only the service's own program is likely to know the service's host."""
    routes = [route for route in context.routes if route.port.target == port] or (context.routes if context.workload.runs_own(container) else [])
    return routes[0].host.replace("*", context.name) if routes else ""
