# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``preflight``, ``results``, ``results_info`` and ``summary``."""

from __future__ import annotations

import os
import time
from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base import lock as _lock
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NOT_YET, Busy, Denied, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem, Severity
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import identity
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import architectures
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.prerequisites import SERVICES, Prerequisite, Services
from ansible_collections.slipway.platform.plugins.module_utils._environment.run import own_gateway, prerequisites
from ansible_collections.slipway.platform.plugins.module_utils._environment.run import preflight as checks
from ansible_collections.slipway.platform.plugins.module_utils._environment.run import results as kept
from ansible_collections.slipway.platform.plugins.module_utils._environment.run import summary as summaries
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import cache, guest, state
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import OWN_KUBECONFIG, own_kubeconfig

_WAY_TO_AWS = {"aws_account_id", "aws_region", "aws_profile"}
_WAY_TO_EKS = {identity.CREDENTIALS, identity.ACCOUNT, identity.CLUSTER}

Judge = Callable[[Sequence[Problem]], Sequence[Problem]]
"""Checks the inventory. It takes the errors that other checks found, and returns them among its own problems."""
Convert = Callable[[str, Any], Any]
"""Takes the name and the value of an option of ``score_info``. Returns what that module would get, or None."""


@dataclass(frozen=True)
class Summarized:
    summary: summaries.Summary
    changed: bool = False


def preflight(
    params: dict[str, Any],
    check_mode: bool,
    progress: Progress,
    started: Started,
    judge: Judge,
    convert: Convert,
) -> checks.Result:
    del params["roles"], params["restoring"]  # for the judge
    lock, directory, aws = params.pop("lock"), params.pop("directory"), params.pop("aws")
    params["ports"] = {int(port): str(setting) for port, setting in params["ports"].items()}
    params["disk"] = {str(path): float(size) for path, size in params["disk"].items()}
    given = _given(params.pop("problems"), params.pop("checks"))
    to_locate = [*given, *checks.of_empty_settings(params["settings"])]
    problems = _of_inventory(judge, to_locate, params["packages"]) if params.pop("inventory") else list(given)
    if aws:
        params["packages"] = {**params["packages"], "boto3": "boto3"}
    account, differences = _account(params["environment"], aws, given, progress)
    problems += differences
    misses_eks = account.meant.cluster and any(problem.subject in _WAY_TO_EKS for problem in differences)
    if misses_eks and params["absent_because"]:
        params["absent"] = []  # the results are in that cluster, so they are missing for the same reason
    wanted = [Prerequisite(**item) for item in params.pop("prerequisites")]
    problems += prerequisites.judge([item for item in wanted if item.variable != SERVICES], account)
    lacks_state = bool(directory) and files.is_forbidden(Path(directory))
    if lacks_state:
        cause = f"this user may not read the environment's state in {directory}"
        problems.append(Problem("user", cause, "run the command as its owner", Severity.error_if(not check_mode)))
    request = checks.Request(**params, started=started, problems=problems, check_mode=check_mode)
    result = checks.check(request, checks.this_machine(), partial(_of_services, wanted, convert))
    if lock and not check_mode:
        # The parent of this worker is ansible-playbook: the lock ends with it.
        _lock.take(Path(lock), os.getppid(), f"environment {params['environment']}")
    if not directory or lacks_state or (Path(directory) / files.GITIGNORE).exists():
        return result
    if not check_mode:
        files.make_state_folder(Path(directory))
    return replace(result, changed=True)


def _given(problems: Sequence[dict[str, str]], conditions: Sequence[dict[str, Any]]) -> list[Problem]:
    """Read the options ``problems`` and ``checks``. The text of a condition begins with its setting, if it has one."""
    unmet = [condition["otherwise"] for condition in conditions if not condition["that"]]
    given = [Problem(problem["subject"], problem["message"]) for problem in problems]
    return [*given, *(Problem(text.partition(" ")[0], text) for text in unmet)]


def _of_inventory(judge: Judge, given: Sequence[Problem], packages: Collection[str]) -> list[Problem]:
    """A missing package is a problem of its own, and must not hide the others."""
    if "jsonschema" in packages and not checks.is_installed("jsonschema"):
        cause = "the inventory's variables could not be checked without jsonschema"
        return [*given, Problem("packages", cause, severity=Severity.WARNING)]
    return list(judge(given))


def _of_services(wanted: Sequence[Prerequisite], convert: Convert, invalid: Collection[str]) -> Iterable[Problem]:
    listed = next((item for item in wanted if item.variable == SERVICES and item.used), None)
    if listed is None:
        return []
    if not checks.is_installed("jsonschema"):
        return [Problem(SERVICES, "score.yaml could not be checked without jsonschema", severity=Severity.WARNING)]
    # Only a run that stops pays for this import, which also needs that package.
    from ansible_collections.slipway.platform.plugins.module_utils._environment.run import services

    return services.problems(Services(**listed.value), Path(listed.file or ""), convert, invalid)


def _account(
    environment: str,
    aws: dict[str, Any] | None,
    mistakes: Sequence[Problem],
    progress: Progress,
) -> tuple[prerequisites.Account, list[Problem]]:
    """Return the account, and its differences from the inventory. Only a mistake in the way to it keeps AWS unasked."""
    if not aws:
        return prerequisites.Account(identity.Meant(environment, "")), []
    is_readable = aws["kubeconfig"] and not files.is_forbidden(Path(aws["kubeconfig"]).parent)
    kubeconfig = Path(aws["kubeconfig"]) if is_readable else None
    meant = identity.Meant(environment, aws["account_id"], aws["cluster"], kubeconfig, aws.get("existing", False))
    if not (aws["account_id"] and aws["region"]) or any(mistake.variable in _WAY_TO_AWS for mistake in mistakes):
        return prerequisites.Account(meant), []
    if not checks.is_installed("boto3"):  # the option packages names it
        return prerequisites.Account(meant), []
    connection = connect(aws, progress)
    compared = identity.compare(connection, meant)
    return prerequisites.Account(meant, connection, compared.caller), compared.problems


def results(params: dict[str, Any], check_mode: bool, progress: Progress) -> kept.Kept:
    backend = StateBackend.of(params["state_backend"]) if params["state_backend"] and not check_mode else None
    if params["state"] == "absent":
        return kept.Kept(state.forget(backend) if backend else [])
    borrowed = guest.BORROWED if params["state_backend"] and StateBackend.of(params["state_backend"]).host else ()
    done = kept.keep(Path(params["directory"]), {name: value for name, value in params["values"].items() if name not in borrowed}, check_mode)
    return replace(done, warnings=state.save(backend, done.names)) if backend else done


def results_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> kept.StoredResults:
    """Return stored results as data. ``include_vars`` would evaluate them as templates, although they may contain foreign text."""
    if not params["state_backend"]:
        return kept.find(Path(params["directory"]))
    backend = StateBackend.of(params["state_backend"])
    fetched = state.fetch(backend)
    if params.get("admin_only"):
        fetched = _for_an_admin(fetched, backend)
    if fetched.asleep and params["wake"]:
        raise Busy(f"{backend.environment} is {printable(fetched.asleep)}, and this run does not wake it. Run this first: {params['wake']}", **NOT_YET)
    if fetched.asleep:
        progress(f"{backend.environment} is {printable(fetched.asleep)}")
    found = kept.find(Path(params["directory"]))
    found = replace(found, warnings=(*fetched.warnings, *found.warnings), unknown=fetched.unknown, elsewhere=fetched.elsewhere, asleep=fetched.asleep)
    found = replace(found, limited=fetched.limited)
    if params.get("nodes") and not fetched.unknown and backend.kubeconfig.exists():
        found = replace(found, architectures=architectures.of_nodes(backend.kubeconfig))
    found = _as_guest(found, backend) if backend.host else _as_host(found)
    if params.get("required") and found.unknown and f"{backend.provider}_result" not in found.results:
        raise Unreachable(printable(found.unknown))
    return found


def _for_an_admin(fetched: state.Fetched, backend: StateBackend) -> state.Fetched:
    """Refuse a lesser role before the first step. The run would make a new CA, since the copy has none."""
    if fetched.limited:
        raise Denied(f"this command needs the role admin, so nothing was changed: {fetched.limited}")
    has_cluster = backend.kubeconfig.exists()
    if not os.environ.get(OWN_KUBECONFIG) or (has_cluster and not fetched.unknown):
        return fetched
    unused = f"this command needs the role admin, and takes the inventory's credentials instead of {OWN_KUBECONFIG}"
    if not has_cluster and _may_exist(backend):
        why = fetched.unknown or f"these find no cluster of {backend.environment}"
        raise Denied(f"{unused}: {why}; run it where they work, or unset the variable to create the cluster")
    return replace(fetched, warnings=(*fetched.warnings, unused))


def _may_exist(backend: StateBackend) -> bool:
    """Ask with the person's own kubeconfig. It may lead to another cluster, or to one that is gone."""
    if (backend.state_dir / f"results/{backend.provider}_result.json").exists():
        return True
    try:
        store = replace(backend, kubeconfig=own_kubeconfig() or backend.kubeconfig).store()
        return bool(store and store.read(cache.GROUP))
    except SlipwayError as error:
        return not isinstance(error, Unreachable)  # a refused login proves no absence


def _as_host(found: kept.StoredResults) -> kept.StoredResults:
    return replace(found, settings=guest.settings_of_host(found.results))


def _as_guest(found: kept.StoredResults, backend: StateBackend) -> kept.StoredResults:
    if borrowed := guest.borrowed(backend.environment, kept.find(backend.of_host().state_dir / "results").results):
        return replace(found, results=found.results | borrowed)
    absent = f"environment {backend.environment} does not exist yet; to add it to the cluster of {backend.host}, run: ./slipway {backend.host} add-prod"
    return replace(found, results={}, unknown=found.unknown or absent)


def summary(params: dict[str, Any], check_mode: bool, progress: Progress, began: float) -> Summarized:
    path, has_own_gateway = Path(params.pop("path")), params.pop("own_gateway")
    stages = summaries.stages_of(params.pop("stages"), time.time(), began)
    services = summaries.services_of(params.pop("services"))
    params |= {name: tuple(params[name]) for name in ("notes", "next_steps")}
    params["answers"] = tuple(summaries.Answer(**answer) for answer in params["answers"])
    made = summaries.Summary(**params, url=summaries.first_url(services), services=services, stages=stages)
    if not check_mode:
        summaries.write(made, path)
        if has_own_gateway:
            own_gateway.require(made, Clock(), progress)
    for line in summaries.lines(made, check_mode):
        progress(line)
    return Summarized(made)
