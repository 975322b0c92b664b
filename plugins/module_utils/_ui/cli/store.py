# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the lines of containers that are gone from the log store, at the address and with the password that a person uses."""

from __future__ import annotations

import shlex
from collections.abc import Collection, Mapping
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.files import in_full
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import container_statuses
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring import logs
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import EnvironmentSession
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.logs import Line, LogFilter, Source, sortable
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.output import say


def read(
    session: EnvironmentSession,
    wanted: LogFilter,
    alive: Collection[Object],
    kept: Collection[Source],
) -> list[Line]:
    """``alive``: the pods that exist. ``kept``: the runs that their nodes have, which are left out."""
    pages, namespace = session.result("observability", fresh=False), session.kubectl.namespace
    ca_file = session.result("ingress", fresh=False).get("ca_file")
    store = logs.of(pages, session.kubectl, Path(in_full(ca_file)) if ca_file else None)
    if store is None:
        raise NotFound(_elsewhere(pages, namespace, wanted))
    most = store.most if wanted.lines is None else wanted.lines
    without = {each.identity: each.pod for each in kept}
    restarted = {
        (pod["metadata"]["name"], status["name"]): _kept_since(status, without)
        for pod in alive
        if pod["metadata"]["name"] in without.values()
        for status in container_statuses(pod)
        if status.get("restartCount") or status.get("lastState") or status.get("containerID") not in without
    }
    pods = (namespace, session.note.services, wanted.service, wanted.process, wanted.pod)
    search = logs.Search(*pods, wanted.since, most, without, restarted)
    found = sorted(Line(sortable(each.time), each.pod, each.text) for each in store.lines(search, say))
    if len(found) == store.most != wanted.lines:
        others = f"at {pages['url']}select/vmui/" if isinstance(store, logs.VictoriaLogs) else "in Loki"
        say(f"from the log database, only the last {store.most} lines are shown; search the others {others}")
    return found


def _kept_since(status: Object, kept: Collection[str]) -> datetime:
    """Return the start of the container's oldest run that its node has, or now if it has none."""
    last = status.get("lastState", {}).get("terminated", {})
    runs = [last] if last.get("containerID") in kept else []
    if status.get("containerID") in kept:
        runs += status["state"].values()
    times = (timestamps.parse(run[key]) for run in runs for key in ("startedAt", "finishedAt") if run.get(key))
    # A run that failed to start has the epoch as its start.
    return min((time for time in times if time.timestamp() > 0), default=utc_now())


def _elsewhere(pages: Mapping[str, Any], namespace: str, wanted: LogFilter) -> str:
    if pages.get("stack"):
        return "this environment sends its logs nowhere: set observability_loki"
    group = next((name for name in pages.get("log_groups") or () if str(name).endswith("/application")), "")
    if not group:
        return "this environment has no log database: set observability_profile"
    # Each event has the names of its namespace and pod, and must have all terms of a pattern (CloudWatch Logs user guide, "Filter pattern syntax").
    pattern = f'"{namespace}" "{wanted.pod or wanted.service + "-"}"'
    return f"CloudWatch has them: {shlex.join(['aws', 'logs', 'tail', group, '--since', stamp(wanted.since) or '1d', '--filter-pattern', pattern])}"
