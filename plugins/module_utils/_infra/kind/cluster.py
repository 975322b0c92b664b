# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create, change or remove the embedded cluster: observe it, plan, apply the plan, and wait until the cluster is ready."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import (
    first_start,
    login,
    machine_settings,
    pod_network,
    readiness,
    removal,
    repairs,
    upgrade,
    volumes,
)
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.model import Observed, Plan, Request, Result, digest
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.plan import missing, mounted_files, plan, validate
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.work import Work, observe


def converge(
    request: Request,
    progress: Progress,
    check_mode: bool = False,
    clock: Callable[[], float] = time.monotonic,
    sleep: Callable[[float], None] = time.sleep,
    engine: Engine | None = None,
) -> Result:
    """Bring the cluster into the wanted state, and wait until it is ready."""
    started = clock()
    validate(request)
    if request.state == "present" and not check_mode and (absent := missing(request)):
        raise InvalidInput(f"the registry's certificate authority {absent[0]} does not exist: create it before the cluster, or leave out ca_file")
    if engine is None and podman.is_hidden(check_mode):
        return _by_the_record(request)
    if engine is None and not (check_mode and not podman.data_dir().exists()):
        engine = Engine(command.find("podman", "podman"), podman.environment(request.cache))
    seen = observe(request, engine)
    decided = plan(request, seen)
    if not check_mode and engine is not None:
        work = Work(request, engine, progress, clock, sleep)
        carry_out = _try_image if request.has_fallback else _apply
        result = carry_out(request, seen, decided, work)
        return replace(result, seconds=round(clock() - started, 1))
    stands = request.state == "present" and not decided.create
    wrong = _foreseen(request, engine) if engine is not None and stands else ()
    result = _result(request, seen, decided, wrong, [])
    return replace(result, seconds=round(clock() - started, 1))


def _apply(request: Request, seen: Observed, decided: Plan, work: Work) -> Result:
    if request.state != "present":
        kept_network = work.tear_down() if decided.tear_down else False
        removal.release_machine()
        return _result(request, seen, decided, wrong=(), items=[], kept_network=kept_network)
    on_machine = work.apply(decided)
    # These are part of a start.
    wrong = () if decided.start else on_machine
    wrong += work.repair(new=decided.create)
    if decided.upgrade:
        work.upgrade()
    wrong += (*work.accept_logins(), *work.update_pod_network(), *work.update_volumes())
    items = work.wait()
    work.check_network()
    policies = work.policies(started=decided.create or bool(decided.start))
    work.finish()
    mended = () if decided.create else wrong
    result = _result(request, seen, decided, mended, items)
    return replace(result, network_policy=policies.state, refused=list(policies.refused), warnings=work.warnings)


def _try_image(request: Request, seen: Observed, decided: Plan, work: Work) -> Result:
    """Apply the plan. Give up the nodes if they do not come up, but only while the cluster is new and empty."""
    cluster = request.cluster
    is_new = decided.create and seen.record is None
    if is_new and first_start.has_failed(cluster.state, cluster.image):  # in the background, or in an earlier run
        return _given_up(request, seen, f"see {cluster.state / 'create.log'}")
    if is_new:
        first_start.begin(cluster.state, cluster.image)
    try:
        return _apply(request, seen, decided, work)
    except (CommandFailed, NotReady) as error:
        if not first_start.is_open(cluster.state, cluster.image) or any(cluster.volumes.glob("*")):
            raise
        work.give_up()
        with (cluster.state / "create.log").open("a") as log:
            log.write(f"{error.message}\n")
        return _given_up(request, seen, error.message)


def _given_up(request: Request, seen: Observed, cause: str) -> Result:
    cluster = request.cluster
    said = f"the new cluster {cluster.name} did not come up with {cluster.image}, so it gets another image: {cause}"
    unchanged = _result(request, seen, Plan(), wrong=(), items=[])
    return replace(unchanged, after=unchanged.before, image_failed=True, warnings=[said])


def _by_the_record(request: Request) -> Result:
    """Return the plan for a user who can't ask podman: it has only the changes that the cluster's folder shows."""
    seen = observe(request, None)
    if seen.record is not None:
        seen = replace(seen, nodes=dict.fromkeys(request.cluster.node_names, "running"), network=True)
    decided = plan(request, seen)
    result = _result(request, seen, decided, wrong=(), items=[])
    basis = "the record of the last run" if seen.record is not None else "the lack of a record of an earlier run"
    unknown = f"only root can see the nodes of {request.cluster.name}, so their state is unknown"
    return replace(result, warnings=[f"{unknown}: the plan follows from {basis}"])


def _foreseen(request: Request, engine: Engine) -> tuple[str, ...]:
    """Return what is wrong in the cluster, for check mode, which does not start a cluster or wait for it."""
    controller = request.cluster.node_names[0]
    try:
        found = machine_settings.look(engine, request.cluster)
        found += tuple(repairs.look(engine, request.cluster.node_names))
        if request.provider:
            found += login.look(engine, controller)
        agent, release = pod_network.look(engine, controller), request.pod_network
        if agent and release:
            found += pod_network.differences(agent, pod_network.wanted(release, request.network_policy))
        return found + volumes.look(engine, controller, request.storage).differences
    except CommandFailed:
        return ("known when the API answers",)


def _result(request: Request, seen: Observed, decided: Plan, wrong: tuple[str, ...], items: list[dict[str, Any]], kept_network: bool = False) -> Result:
    cluster = request.cluster
    before = _state(dict(seen.nodes), seen.record is not None, seen.network, {k: digest(v) for k, v in seen.files.items()}, seen.link, not decided.export)
    before["flaws"] = [*_outdated(request, seen, decided), *wrong, *(f"{part} exists" for part in seen.leftovers)]
    if request.state == "absent":
        after = _state({}, False, kept_network, {}, None, True) if decided.tear_down else before
    else:
        running = dict.fromkeys(cluster.node_names, "running")
        after = _state(running, True, True, {k: digest(v) for k, v in mounted_files(request).items()}, str(request.kubectl) if request.link else None, True)
    return Result(
        name=cluster.name,
        kubeconfig=str(request.kubeconfig),
        endpoint=f"https://127.0.0.1:{cluster.api_port}",
        nodes=[{"name": name, "role": node.role, "zone": node.zone or None} for name, node in zip(cluster.node_names, cluster.nodes, strict=True)]
        if request.state == "present"
        else [],
        zones=cluster.zones,
        kubernetes_version=readiness.version(items),
        storage_class=volumes.CLASS,
        volumes_dir=str(cluster.volumes),
        actions=[*_names(decided), *(f"mend: {fault}" for fault in wrong)],
        seconds=0.0,
        before=before,
        after=after,
    )


def _outdated(request: Request, seen: Observed, decided: Plan) -> list[str]:
    if not (decided.upgrade and request.upgrade and seen.record):
        return []
    return [f"Kubernetes is {upgrade.current(seen.record)} instead of {request.upgrade.version}"]


def _state(nodes: dict[str, str], complete: bool, network: bool, files: dict[str, str], link: str | None, kubeconfig: bool) -> dict[str, Any]:
    return {"nodes": nodes, "complete": complete, "network": network, "files": files, "kubectl": link, "kubeconfig_is_ours": kubeconfig, "flaws": []}


def _names(decided: Plan) -> list[str]:
    return [name.replace("_", " ") for name, value in vars(decided).items() if value]
