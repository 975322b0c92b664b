# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module environment_status. It decides which other modules to ask, and runs each in check mode."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, ClassVar

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started, with_verbs
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._operations.status import restart

Answer = Mapping[str, Any]
Run = Callable[[str, dict[str, Any], Progress], Answer]
"""Runs a module of Slipway in check mode, by its name and with these options. Raises ``SlipwayError`` if it fails."""


@dataclass(frozen=True)
class Result:
    """``versions``: the result of ``promotion_status``. ``faults``: by topic, why a strict look fails; empty if it passes."""

    versions: dict[str, Any]
    faults: dict[str, str]
    unused_unknown: str
    warnings: list[str]
    backups: list[dict[str, str]]
    unused: list[dict[str, str]]
    advice: str  # mends an embedded cluster after a restart
    changed: ClassVar[bool] = False


@dataclass
class _Asker:
    run: Run
    progress: Progress
    warnings: list[str] = field(default_factory=list)

    def __call__(self, step: str, module: str, options: Mapping[str, Any], progress: Progress | None = None) -> Answer:
        self.progress(Passing(step))
        try:
            answer = self.run(module, {name: value for name, value in options.items() if value is not None}, progress or self.progress)
        except SlipwayError as error:
            raise SlipwayError(error.message, **error.facts | {"warnings": [*self.warnings, *error.facts.get("warnings", ())]}) from None
        self.warnings += answer.get("warnings", ())
        return answer

    def optional(self, step: str, module: str, options: Mapping[str, Any]) -> Answer:
        """Return only ``msg`` if the module fails. People look at the status just when something is broken, so that must not hide the rest."""
        try:
            return self(step, module, options)
        except Exception as error:
            return {"msg": str(error) or type(error).__name__}


def environment_status(params: dict[str, Any], check_mode: bool, progress: Progress, run: Run, started: Started) -> Result:
    """Hold the lines back, because a stopped node explains all of their errors, and so comes first."""
    held: list[str] = []
    try:
        result = _status(params, lambda line: progress(line) if isinstance(line, Passing) else held.append(line), run, started)
        held[:0] = filter(None, [result.advice])
    finally:
        for line in held:
            progress(line)
    return result


def _status(params: Mapping[str, Any], progress: Progress, run: Run, started: Started) -> Result:
    ask, environment = _Asker(run, progress), params["environment"]
    versions, pulled = _versions(ask, params)
    if params.get("limited"):
        return _limited(ask, params, versions, pulled)
    backups = _backups(ask, environment)
    if params["state_backend"]:
        ask("the Lease", "lease", {"state_backend": params["state_backend"], "required": False})
    unused = {} if params["asleep"] else _unused(ask, params, started.command("delete"))
    unknown = str(unused.get("msg", ""))
    found = faults(versions, pulled.get("findings", ()), backups["findings"])
    # Asking podman takes time, so a healthy environment is spared it.
    host = (params["state_backend"] or {}).get("host") or ""
    advice = restart.look(environment, host, backups.get("folder", ""), started) if unknown or any(found.values()) else ""
    return Result(dict(versions), found, unknown, ask.warnings, backups.get("checks", []), unused.get("unused", []), advice)


def _backups(ask: _Asker, environment: Mapping[str, Any]) -> Answer:
    """Return the result of ``backup_status``. That step belongs to an add-on, so only a user of it asks."""
    if not environment["backups"]:
        ask.progress("This environment has no backups; slipway_backups in its inventory turns them on")
        return {"findings": []}
    cli_prefix = environment["commands"].get("cli_prefix", "")
    return ask("the backups", "backup_status", {"environment": environment}, lambda line: ask.progress(with_verbs(line, cli_prefix)))


def _limited(ask: _Asker, params: Mapping[str, Any], versions: Answer, pulled: Answer) -> Result:
    """End the status of a caller who has only the published state."""
    environment, why = params["environment"], "only the role admin may read the Secrets of the state"
    ask.progress(f"backups, recorded changes and the Lease are unknown: {why}")
    unknown = {"check": "last backup", "verdict": str(Verdict.UNKNOWN), "reason": why}
    backups = [{"subject": environment["state"]["environment"], **unknown}] if environment["backups"] else []
    found = faults(versions, pulled.get("findings", ()), backups)
    return Result(dict(versions), found, why, ask.warnings, backups, [], "")


def faults(versions: Answer, pulled: Sequence[Answer], backups: Sequence[Answer]) -> dict[str, str]:
    """``pulled``, ``backups``: findings, so none is good. An unknown arrival already makes the versions unknown."""
    intended, healthy = versions["as_intended"], versions["healthy"]
    return {
        "services": "" if intended == healthy == "yes" else f"do all pods run the intended version? {intended}; are all services healthy? {healthy}",
        "committed": "the cluster does not run all that is committed; see the table above" if _other_than(Verdict.UNKNOWN, pulled) else "",
        "backups": "a backup or the last drill is bad or unknown; see their table above" if _other_than(Verdict.NOT_YET, backups) else "",
    }


def _other_than(verdict: Verdict, findings: Sequence[Answer]) -> bool:
    return any(each["verdict"] != verdict for each in findings)


def _versions(ask: _Asker, params: Mapping[str, Any]) -> tuple[Answer, Answer]:
    """Return the results of ``promotion_status`` and, for a cluster that pulls its state, of ``gitops_info``."""
    environment, gitops = params["environment"], params["gitops"]
    store, namespace = environment["state"], environment["services_namespace"]
    place = {"kubeconfig": store["kubeconfig"], "namespace": namespace}
    ledger = ask("the ledger", "promotion_ledger", _ledger(params))
    kept = {"store": store, "store_optional": True, "namespace": namespace, "directory": params["directory"]}
    waiting = ask("the waiting promotions", "promotion_waiting", kept)
    released = list(environment["results"].get("release_result", {}).get("services", ()))
    committed = {**place, "gitops": gitops, "environment": store["environment"], "services": released}
    ask_tree = ask.optional if params.get("limited") else ask
    pulled = ask_tree("the committed versions", "gitops_info", committed) if gitops else {}
    rollout = {} if gitops else ask.optional("the rollout", "rollout", {**place, "name": namespace})
    here = {
        **place,
        "name": store["environment"],
        "ledger": params["ledger"],
        "plans": waiting["plans"] or [""],  # an empty list would mean the file plan.json
        "pulls": bool(gitops),
        "gateway": environment["results"].get("ingress_result", {}),
        "committed": pulled.get("committed", {}),
        "rollouts": rollout.get("services", []),
        "problem": ledger["problem"] or rollout.get("msg", "") or pulled.get("msg", ""),
    }
    return ask("the versions", "promotion_status", {"environments": [here, *params["environments"]], "policy": params["policy"], "store": store}), pulled


def _ledger(params: Mapping[str, Any]) -> dict[str, Any]:
    environment, names = params["environment"], [each["name"] for each in params["services"] if "name" in each]
    return {
        **{name: params[name] for name in ("ledger", "policy", "environments", "ca_file", "auth_file")},
        "environment": environment["state"]["environment"],
        "store": environment["state"],
        "repositories": [f"{params['destination']}/{name}" for name in names if params["destination"]],
        "upstream_repositories": [f"{params['source']}/{name}" for name in names if params["source"]],
        "aws_profile": environment["aws"]["profile"],
        "optional": True,
    }


def _unused(ask: _Asker, params: Mapping[str, Any], delete: str) -> Answer:
    """Name the data that no service uses. If that is unknown, ``msg`` says why."""
    environment = params["environment"]
    postgres = environment["results"].get("postgres_result", {})
    options = {
        **environment["aws"],
        **{name: postgres.get("psql", {}).get(name) for name in ("namespace", "pod", "administrator")},
        **{name: environment[name] for name in ("services_namespace", "store_namespace")},
        "kubeconfig": environment["state"]["kubeconfig"],
        "server_namespaces": params["server_namespaces"],
        "services": params["services"],
        "bindings": postgres.get("bindings"),
        "command": delete,
    }
    found = ask.optional("unused data", "unused_data", options)
    if "unused" in found:
        ask.optional("kept copies", "backup_copy", {"environment": environment})
    return found
