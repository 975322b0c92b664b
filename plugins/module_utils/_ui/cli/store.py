# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the lines of containers that are gone from the log store, at the address and with the password that a person uses."""

from __future__ import annotations

import base64
import json
import shlex
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import FAILURES, HttpEndpoint
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import INSTANCE
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.logs import Line, LogFilter, sortable

MOST = 20_000
_LABEL = "kubernetes.pod_labels."


def read(kubectl: Kubectl, pages: Mapping[str, Any], ca_file: str, wanted: LogFilter, alive: Collection[str], progress: Progress) -> list[Line]:
    """``pages``: the result of the role observability. ``alive``: the containers to leave out."""
    if not pages.get("url"):
        raise NotFound(_elsewhere(pages, kubectl.namespace, wanted))
    login, most = pages["login"], MOST if wanted.lines is None else wanted.lines
    password = base64.b64decode(kubectl.get("secrets", login["secret"], login["namespace"])["data"]["password"])
    headers = {"Authorization": "Basic " + base64.b64encode(f"{login['username']}:".encode() + password).decode()}
    path = "/select/logsql/query?" + urlencode({"query": query(kubectl.namespace, wanted, alive, most)})
    try:
        status, body = HttpEndpoint(pages["url"], Path(ca_file) if ca_file else None).get(path, headers)
    except FAILURES as error:
        raise Unreachable(f"{pages['url']} does not answer: {error}") from None
    if status != 200:
        raise Unreachable(f"{pages['url']} answered {status}")
    found = sorted(line(read_json(each, "a line of the log store")) for each in body.splitlines())
    if wanted.lines is None and len(found) >= most:
        progress(f"of pods that are gone, only the last {most} lines are shown; search the others at {pages['url']}select/vmui/")
    return found


def query(namespace: str, wanted: LogFilter, alive: Collection[str], most: int) -> str:
    """Return the query in LogsQL, whose quoted strings are those of JSON."""

    def among(name: str, *values: str) -> str:
        return f"{json.dumps(name)}:in({','.join(json.dumps(value, ensure_ascii=False) for value in values)})"

    components = labels.COMPONENTS.get(wanted.process)
    process = among(_LABEL + labels.COMPONENT, *components) if components else among(_LABEL + labels.PROCESS, wanted.process)
    filters = [
        (among("kubernetes.pod_namespace", namespace), True),
        (among(_LABEL + labels.MANAGED, "slipway"), True),
        (among(_LABEL + INSTANCE, wanted.service), wanted.service),
        (process, wanted.process),
        (among("kubernetes.pod_name", wanted.pod), wanted.pod),
        (f"_time:>={stamp(wanted.since)}", wanted.since),
        (f"!{among('kubernetes.container_id', *alive)}", alive),
    ]
    return " ".join(text for text, applies in filters if applies) + f" | sort by (_time desc) limit {most}"


def line(fields: Mapping[str, str]) -> Line:
    """Convert a stored line. The store has split a line of JSON into fields, so it is put together again."""
    own = {key: value for key, value in fields.items() if not key.startswith(("_", "kubernetes."))}
    text = json.dumps({"message": fields.get("_msg", ""), **own}, ensure_ascii=False) if own else fields.get("_msg", "")
    return Line(sortable(fields["_time"]), fields.get("kubernetes.pod_name", ""), text)


def _elsewhere(pages: Mapping[str, Any], namespace: str, wanted: LogFilter) -> str:
    if loki := (pages.get("stack") or {}).get("loki"):
        return f'Loki at {loki["url"]} has them: {{environment="{pages["environment"]}",namespace="{namespace}",pod=~"{wanted.pod or wanted.service + ".*"}"}}'
    if pages.get("stack"):
        return "this environment sends its logs nowhere: set observability_loki"
    group = next((name for name in pages.get("log_groups") or () if str(name).endswith("/application")), "")
    if not group:
        return "this environment has no log store: set observability_profile"
    # Each event has the names of its namespace and pod, and must have all terms of a pattern (CloudWatch Logs user guide, "Filter pattern syntax").
    pattern = f'"{namespace}" "{wanted.pod or wanted.service + "-"}"'
    return f"CloudWatch has them: {shlex.join(['aws', 'logs', 'tail', group, '--since', stamp(wanted.since) or '1d', '--filter-pattern', pattern])}"
