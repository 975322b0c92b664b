# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Observe the cluster and carry out its plan. Decisions are made elsewhere.

A cluster is complete when its record is written, which is the last step: nodes without a record are left from an interrupted run, and are removed.
"""

from __future__ import annotations

import json
import os
import signal
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import Any, TypeVar, cast

from ansible_collections.slipway.platform.plugins.module_utils._base import command, files
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import (
    config,
    first_start,
    host,
    login,
    machine_settings,
    network_check,
    network_probe,
    pod_network,
    policy_probe,
    readiness,
    record,
    removal,
    repairs,
    static_pods,
    upgrade,
    volumes,
)
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.model import Observed, Plan, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.plan import record_of, text_of

Value = TypeVar("Value")
_CREATE_DEADLINE = 900.0  # a minute is usual, but a busy machine may need ten
_POLL = 0.5
_LINE_EVERY = 5.0


def observe(request: Request, engine: Engine | None) -> Observed:
    """Return the observed state. ``engine`` is None if podman was never used here by Slipway, so there are no containers."""
    state, name = request.cluster.state, request.cluster.name
    made = record.read(request)
    return Observed(
        nodes=engine.nodes_for_sure(name, () if made is None else request.cluster.node_names) if engine else {},
        record=made,
        network=engine.network_exists(name) if engine else False,
        files={
            path.relative_to(state).as_posix(): text_of(path) or "" for path in (*sorted((state / "certs.d").rglob("*")), state / login.FILE) if path.is_file()
        },
        link=str(request.link.readlink()) if request.link and request.link.is_symlink() else None,
        leftovers=removal.leftovers(request.cluster, engine) if engine and request.state == "absent" else (),
    )


@dataclass(frozen=True)
class Policies:
    """Whether network policies are enforced, and otherwise the connections that they would have refused."""

    state: str
    refused: Sequence[str] = ()


class Work:
    """Carries out the plan for one cluster."""

    def __init__(self, request: Request, engine: Engine, progress: Progress, clock: Callable[[], float], sleep: Callable[[float], None]) -> None:
        self._request = request
        self._engine = engine
        self._progress = progress
        self._clock = clock
        self._sleep = sleep
        self._restarted: dict[str, datetime] = {}
        self._agent: pod_network.Agent | None = None
        self._agent_is_new = False
        self.warnings: list[str] = []

    def apply(self, decided: Plan) -> tuple[str, ...]:
        """Carry out the plan for a cluster that should be present. Return what was mended on this machine."""
        cluster = self._request.cluster
        if decided.remove:
            self._progress(f"cluster {cluster.name}: removing the leftovers of an interrupted run")
            self._stop_orphans()
            self._engine.remove(decided.remove)
        if decided.create_network:
            self._engine.create_network(cluster.name)
        mended = machine_settings.open_firewall(self._engine, cluster)
        for path in decided.unlink:
            (cluster.state / path).unlink()
            removal.remove_if_empty((cluster.state / path).parent)
        for path, text in decided.write.items():
            _write(cluster.state / path, text)
        if (decided.create or decided.start) and host.raise_limit():
            self._progress(f"cluster {cluster.name}: raised fs.inotify.max_user_instances to {host.WANTED} until the last node is removed")
        host.weigh_containers()  # the registry's, if there is one: creating the nodes takes much time
        if decided.create:
            self._create()
            host.weigh_containers()
        if decided.start:
            self._progress(f"cluster {cluster.name}: starting {', '.join(decided.start)}")
            self._restarted = dict.fromkeys(decided.start, datetime.now(UTC))
            self._engine.start(decided.start)
        if decided.export:
            self._export()
        if decided.link and self._request.link:
            _relink(self._request.link, self._request.kubectl)
        return mended + self._prepare_shutdown()

    def _prepare_shutdown(self) -> tuple[str, ...]:
        try:
            return machine_settings.prepare_shutdown(self._engine, self._request.cluster)
        except CommandFailed as error:
            self.warnings.append(f"{machine_settings.NO_CLEAN_SHUTDOWN}, after 90 seconds: {error.message}")
            return ()

    def tear_down(self) -> bool:
        """Remove the cluster. Return whether the network was kept because other containers use it."""
        with Ticker(self._progress).during(f"cluster {self._request.cluster.name}: removing its nodes"):
            self._stop_orphans()
            return removal.remove(self._request, self._engine)

    def give_up(self) -> None:
        """Remove the nodes of a cluster that has never been ready. Its network stays, since the registry is in it."""
        cluster = self._request.cluster
        (cluster.state / "record.json").unlink(missing_ok=True)
        self._stop_orphans()
        self._engine.remove(cluster.node_names)
        self._request.kubeconfig.unlink(missing_ok=True)
        first_start.fail(cluster.state)

    def _stop_orphans(self) -> None:
        """Kill a kind process of an interrupted run, which would continue in the new containers, because they have the same names."""
        config_option = f"--config={self._request.cluster.state / 'cluster.yaml'}"
        for process in Path("/proc").iterdir():
            if process.name.isdigit() and config_option in _arguments(process):
                os.kill(int(process.name), signal.SIGKILL)

    def _create(self) -> None:
        cluster, state = self._request.cluster, self._request.cluster.state
        (state / "record.json").unlink(missing_ok=True)
        for folder in (state / "certs.d", cluster.volumes):
            folder.mkdir(parents=True, exist_ok=True)
        _write(state / "audit" / "policy.yaml", self._request.audit_policy.read_text())
        if self._request.token_webhook:
            _write(state / "webhook" / "token-webhook.yaml", self._request.token_webhook.read_text())
        for path, text in config.PATCHES.items():
            _write(state / path, text)
        _write(state / "cluster.yaml", json.dumps(config.for_creation(cluster), indent=2))
        self._request.kubeconfig.unlink(missing_ok=True)
        argv = [
            str(self._request.kind),
            "create",
            "cluster",
            f"--config={state / 'cluster.yaml'}",
            f"--kubeconfig={self._request.kubeconfig}",
            "--wait=0s",
            "--retain",
        ]
        self._progress(Passing(f"cluster {cluster.name}: creating {len(cluster.nodes)} nodes"))
        try:
            command.run(argv, deadline=_CREATE_DEADLINE, env=self._environment(), on_line=self._show, log=state / "create.log")
        except CommandFailed as error:
            if not any(_LAST_STEP in line for line in error.facts["last_lines"]):
                self._engine.remove(cluster.node_names)
                explained = f"cluster {cluster.name} could not be created; the full log is {state / 'create.log'}"
                obstacles = [str(obstacle) for obstacle in machine_settings.obstacles(self._engine, cluster)]
                raise CommandFailed("\n".join([explained, error.message, *obstacles]), **error.facts) from error
            # All nodes have joined, and only the kubeconfig is missing: a busy podman left out a container.
            self._export()
        record.write(state, record_of(self._request))

    def _environment(self) -> dict[str, str]:
        return {**self._engine.env, "KIND_EXPERIMENTAL_PODMAN_NETWORK": self._request.cluster.name}

    def _show(self, line: str) -> None:
        text = kind_step(line)
        if text:
            self._progress(Passing(f"cluster {self._request.cluster.name}: {text}"))

    def _export(self) -> None:
        cluster = self._request.cluster
        argv = [str(self._request.kind), "export", "kubeconfig", f"--name={cluster.name}", f"--kubeconfig={self._request.kubeconfig}"]
        self._request.kubeconfig.unlink(missing_ok=True)
        self._engine.nodes_for_sure(cluster.name, cluster.node_names)
        command.run(argv, deadline=60, env=self._environment())

    def repair(self, new: bool = False) -> tuple[str, ...]:
        """Repair the flaws of the cluster as soon as its API answers, and return them. For a ``new`` cluster, that is a step of its creation."""
        cluster = self._request.cluster
        found: list[str] = []

        def repair() -> None:
            for fault, nodes in repairs.look(self._engine, cluster.node_names).items():
                if fault not in found:
                    self._progress(Passing(f"cluster {cluster.name}: completing its setup") if new else f"cluster {cluster.name}: repairing: {fault}")
                    found.append(fault)
                repairs.repair(self._engine, nodes, fault)

        self._until_answered(repair)
        return tuple(found)

    def upgrade(self) -> None:
        """Upgrade Kubernetes on all nodes, and record the version."""
        release, cluster = self._request.upgrade, self._request.cluster
        assert release is not None
        upgrade.apply(self._engine, cluster.node_names, release, lambda line: self._progress(f"cluster {cluster.name}: {line}"), self.wait)
        made = record.read(self._request)
        assert made is not None
        record.write(cluster.state, {**made, upgrade.RECORDED: release.version})

    def accept_logins(self) -> tuple[str, ...]:
        """Let the API server read the settings of the company's login. Return what was changed."""
        cluster = self._request.cluster
        if self._request.provider is None:
            return ()
        found = self._until_answered(lambda: login.look(self._engine, cluster.node_names[0]))
        if found:
            self._progress(f"cluster {cluster.name}: restarting the API server with the company's login")
            self._until_answered(lambda: login.accept(self._engine, cluster.node_names[0]))
            self._until_answered(lambda: static_pods.restart_followers(self._engine, cluster.node_names[0]))
        return found

    def update_pod_network(self) -> tuple[str, ...]:
        """Bring the pod network agent to this release, and apply the decision about network policies. Return what was changed."""
        cluster, release = self._request.cluster, self._request.pod_network
        agent = self._agent = self._until_answered(lambda: pod_network.look(self._engine, cluster.node_names[0]))
        if agent is None or release is None:
            return ()
        target = pod_network.wanted(release, self._request.network_policy)
        found = pod_network.differences(agent, target)
        if found:
            self._progress(f"cluster {cluster.name}: updating the pod network")
            self._until_answered(lambda: pod_network.update(self._engine, cluster.node_names, release, target, cluster.pod_subnet))
            self._agent, self._agent_is_new = target, True
        return found

    def update_volumes(self) -> tuple[str, ...]:
        """Bring the volume provisioner and the controllers of snapshots to this release. Return what was changed."""
        cluster, wanted = self._request.cluster, self._request.storage
        found = self._until_answered(lambda: volumes.look(self._engine, cluster.node_names[0], wanted))
        if found.differences:
            self._progress(f"cluster {cluster.name}: updating the programs for volumes")
            self._until_answered(lambda: volumes.update(self._engine, cluster.node_names[0], wanted, found))
        return found.differences

    def check_network(self) -> None:
        """Raise an error if the pods of different nodes don't reach each other, and warn if that is unknown."""
        cluster, with_probe = self._request.cluster, self._agent or self._request.volumes
        unknown = f"it is unknown whether the pods of {cluster.name} reach each other"
        if with_probe is None:
            self.warnings.append(f"{unknown}: the option volumes names no image")
            return
        once = partial(network_probe.run, self._engine, cluster.node_names, with_probe.image)
        probe = partial(self._until_answered, once)
        if not network_check.passes(self._request, self._engine, with_probe.image, probe, self._progress):
            self.warnings.append(f"{unknown}: the probe of {with_probe.image} did not run")

    def policies(self, started: bool) -> Policies:
        """Return whether network policies are enforced. ``started``: whether this run has created or started nodes."""
        agent, volumes = self._agent, self._request.volumes
        if agent is None:
            return Policies(self._probed(volumes.image, started) if volumes else policy_probe.UNKNOWN)
        if agent.policies == pod_network.ENFORCED:
            return Policies(self._probed(agent.image, started or self._agent_is_new))
        if not agent.policies:
            return Policies("not enforced")
        return Policies("not enforced", self._until_answered(lambda: pod_network.refused(self._engine, self._request.cluster.node_names)))

    def _probed(self, image: str, changed: bool) -> str:
        """Try a policy with pods of ``image``. A success holds until the nodes or the agent have ``changed``."""
        cluster, made = self._request.cluster, record.read(self._request) or {}
        if not changed and made.get(policy_probe.RECORDED) == policy_probe.ENFORCED:
            return policy_probe.ENFORCED
        self._progress(Passing(f"cluster {cluster.name}: checking that network policies refuse a connection"))
        verdict = policy_probe.run(self._engine, cluster.node_names[0], image)
        record.write(cluster.state, {**made, policy_probe.RECORDED: verdict})
        return verdict

    def wait(self) -> list[dict[str, Any]]:
        """Wait until all nodes are ready and DNS works. Return the API's objects."""
        return self._until(self._look)

    def _until_answered(self, ask: Callable[[], Value]) -> Value:
        """Return what ``ask`` returns. Repeat it if the API does not answer: on a busy machine, a new API may stop answering in between."""

        def look() -> tuple[Value | None, list[str]]:
            try:
                return ask(), []
            except CommandFailed as error:
                return None, [_silent(error)]

        return cast("Value", self._until(look))

    def _until(self, look: Callable[[], tuple[Value, list[str]]]) -> Value:
        """Repeat ``look`` until it reports no problem."""
        cluster = self._request.cluster
        said = 0.0
        for waited in Clock(self._clock, self._sleep).poll(self._request.timeout, _POLL):
            value, trouble = look()
            if not trouble:
                return value
            if waited - said >= _LINE_EVERY:
                said = waited
                self._progress(Passing(f"cluster {cluster.name}: waiting, {duration(waited)}: {trouble[0]}"))
                self._must_be_running()
        raise self._not_ready(trouble)

    def _not_ready(self, trouble: list[str]) -> NotReady:
        cluster = self._request.cluster
        waiting_for = [line.node for line in trouble if isinstance(line, readiness.AboutNode)]
        said = {name: error for name in waiting_for if (error := self._engine.kubelet_says(name))}
        lines = [*trouble, *(f"the kubelet of {name} reports: {error}" for name, error in said.items())]
        text = "\n".join(f"  {line}" for line in lines)
        message = f"cluster {cluster.name} was not ready after {self._request.timeout:.0f} s:\n{text}"
        return NotReady(message, missing=list(map(str, trouble)), kubelet=said)  # Ansible takes no subclass of str

    def _look(self) -> tuple[list[dict[str, Any]], list[str]]:
        argv = [
            str(self._request.kubectl),
            f"--kubeconfig={self._request.kubeconfig}",
            "--request-timeout=5s",
            "get",
            "nodes,deployments,daemonsets,pods",
            "--namespace=kube-system",
            "--output=json",
        ]
        try:
            items: list[dict[str, Any]] = read_json(command.run(argv, deadline=20).stdout, "the output of kubectl")["items"]
        except CommandFailed as error:
            return [], [_silent(error)]
        return items, readiness.missing(items, self._request.cluster.node_names, restarted=self._restarted)

    def _must_be_running(self) -> None:
        ended = [name for name, state in self._engine.nodes(self._request.cluster.name).items() if state != "running"]
        if ended:
            lines = self._engine.log(ended[0])
            raise NotReady(f"node {ended[0]} stopped while the cluster was starting. Its last lines:\n" + "\n".join(lines), last_lines=lines)

    def finish(self) -> None:
        """Record the kubeconfig of this cluster, so that the next run notices if it is lost or changed."""
        made = record.read(self._request)
        assert made is not None
        record.write(self._request.cluster.state, made, self._request.kubeconfig)
        first_start.succeed(self._request.cluster.state)


def _silent(error: CommandFailed) -> str:
    return f"the API does not answer: {(error.facts.get('last_lines') or [error.message])[-1]}"


_LAST_STEP = "✓ Joining worker nodes"
_STEPS = {
    "Preparing nodes": "starting the containers",
    "Starting control-plane": "starting the control plane",
    "Installing CNI": "installing the pod network",
    "Installing StorageClass": "installing the volume provisioner",
    "Joining worker nodes": "joining the workers",
}


def kind_step(line: str) -> str:
    """Translate a step in kind's output ( • Preparing nodes ...) into our words; empty for other lines and for very short steps."""
    text = line.strip()
    return next((said for begins, said in _STEPS.items() if text.startswith(f"• {begins}")), "")


def _write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    files.write(path, text, 0o644)


def _arguments(process: Path) -> list[str]:
    try:
        return (process / "cmdline").read_bytes().decode(errors="replace").split("\0")
    except OSError:  # the process has just ended
        return []


def _relink(link: Path, target: Path) -> None:
    link.parent.mkdir(parents=True, exist_ok=True)
    link.unlink(missing_ok=True)
    link.symlink_to(target)
