# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore the whole server onto its empty volume, before its StatefulSet starts: the module postgres_recover."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import point_in_time
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import pods, recovery, server
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.access import grant
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.store import opened
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute, migrations
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CLAIM, NAMESPACE, NETWORK_POLICY, POD, STATEFUL_SET, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import plain
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import versions
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import needs

_LABEL = "whole-server"


@dataclass(frozen=True)
class Recovered:
    """``at``: the moment of the restored data. ``again``: nothing is restored yet, because the backup needs the version that is now recorded."""

    changed: bool
    at: str = ""
    again: bool = False


def postgres_recover(params: dict[str, Any], check_mode: bool, progress: Progress) -> Recovered:
    wanted, given, stateful = point_in_time.read(params["to"], utc_now()), Given.of(params["backups"]), plain(params["server"], "server")
    kubeconfig, namespace = Path(given.kubeconfig), stateful["metadata"]["namespace"]
    if check_mode and not kubeconfig.is_file():
        return Recovered(True)
    client, image = Client.open(kubeconfig), stateful["spec"]["template"]["spec"]["containers"][0]["image"]
    if (serves := server.serves(client.get(POD, namespace, server.POD))) or check_mode:
        return Recovered(not serves)
    store = opened(given, progress)
    access = grant(store.at(params["history"] or store.history), namespace, server.REPOSITORY, "pgbackrest", read_only=True)
    login_file, patches = params["pull_secret_file"], params.get("patches")
    place = pods.Pods(client, execute.connect(kubeconfig), namespace, access, login_file, progress, patches)
    found = place.read(image)[0]
    plan = found.plan(point_in_time.restore_to(wanted, found.kept("PostgreSQL"), "PostgreSQL"))
    forgotten = _forget_migrations(client, namespace, params.get("namespaces") or ())
    _free_the_claim(client, stateful)
    wish = pods.Wish(_LABEL, image, recovery.command(plan, "install"), volume={"persistentVolumeClaim": {"claimName": server.CLAIM}})
    with Ticker(progress).during(plan.doing):
        outcome = place.recover(wish, plan)
    if outcome != recovery.HAS_DATA:
        _record(client, namespace, str(plan.major))
    pods.remove(client, namespace, _LABEL)
    if not outcome.startswith(recovery.READY):
        return Recovered(True, again=outcome == recovery.OTHER_VERSION)
    progress(f"Restored PostgreSQL to {(at := point_in_time.written(recovery.reached(outcome, plan)))}")
    for line in migrations.next_release(forgotten):
        progress(line)
    return Recovered(True, at)


def _forget_migrations(client: Client, own: str, listed: Iterable[str]) -> list[str]:
    """All databases return, also those that this play does not list. The server's policies name their services."""
    admitted = {namespace for policy in client.find(NETWORK_POLICY, own) for namespace, _ in needs.admitted(policy)}
    return sorted({name for namespace in sorted({*listed, *admitted}) for name in migrations.forget(client, namespace)})


def _free_the_claim(client: Client, stateful: Object) -> None:
    """Remove the server, which does not serve, and ensure its claim. The namespace keeps the version, as after any loss of the StatefulSet."""
    namespace, (template,) = stateful["metadata"]["namespace"], stateful["spec"]["volumeClaimTemplates"]
    existing = versions.read(client, namespace)
    _record(client, namespace, str(existing.major) if existing else stateful["metadata"]["annotations"][versions.ANNOTATION])
    pods.remove(client, namespace, _LABEL)
    client.delete(STATEFUL_SET, namespace, stateful["metadata"]["name"])
    client.delete(POD, namespace, server.POD)
    pods.gone(client, POD, namespace, server.POD)
    claim = client.get(CLAIM, namespace, server.CLAIM)
    if claim and claim["metadata"].get("deletionTimestamp"):
        pods.gone(client, CLAIM, namespace, server.CLAIM)
    elif claim:
        return
    metadata = template["metadata"] | {"name": server.CLAIM, "namespace": namespace}
    client.create(CLAIM, {"apiVersion": "v1", "kind": CLAIM.kind, "metadata": metadata, "spec": template["spec"]})


def _record(client: Client, namespace: str, major: str) -> None:
    client.merge(NAMESPACE, None, namespace, {"metadata": {"annotations": {versions.ANNOTATION: major}}})
