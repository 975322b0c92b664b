# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``lease``, ``kubeconfig``, ``consent`` and ``provisioned``."""

from __future__ import annotations

import getpass
import os
import secrets
import socket
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.slipway.platform.plugins.module_utils._base import fence as _fence
from ansible_collections.slipway.platform.plugins.module_utils._base import lock
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.fence import Fence
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import access, cache, confirmation, keeper, provisioning, sleep_record, state
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import lease as leases
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.change import Change
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

_SHOWN_TAKEOVERS, _SHOWN_CHANGES = 3, 5


@dataclass(frozen=True)
class Held:
    """``outdated``: the cache had to be brought up to date. ``lines``: the holder, and the latest takeovers and changes of data, for people.

    ``asleep``: since when the environment sleeps; empty if it is awake.
    """

    held: bool = False
    outdated: bool = False
    lines: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    asleep: str = ""
    changed: ClassVar[bool] = False  # a run that changes nothing takes it, too


@dataclass(frozen=True)
class Consented:
    question: str = ""
    record: str = ""
    changed: ClassVar[bool] = False  # the task that changes the data says so


def lease(params: dict[str, Any], check_mode: bool, progress: Progress) -> Held:
    backend, fence = StateBackend.of(params["state_backend"]), _fence.RUN
    if params["state"] == "released":
        if fence.news():
            fence.give_up()
        return Held()
    if fence.news() and not check_mode:
        return Held(held=True)
    try:
        store = backend.store()
        if store is None:
            return Held()
        return _look(backend, store, progress) if check_mode else _hold(backend, store, params, fence, progress)
    except (Unreachable, Denied, InvalidInput) as error:
        if params["required"] or fence.news():
            raise type(error)(f"the Lease of {backend.environment} can't be taken, so nothing was changed: {error.message}", **error.facts) from None
        return Held()


def kubeconfig(params: dict[str, Any], check_mode: bool, progress: Progress) -> access.Written:
    backend = StateBackend.of(params["state_backend"])
    backend.find()
    return access.write(backend, Path(params["path"]).absolute(), check_mode)


def consent(params: dict[str, Any], check_mode: bool, progress: Progress) -> Consented:
    backend = StateBackend.of(params["state_backend"])
    change = Change(backend.environment, Path(params["policy"]), printable(params["change"]), bool(params.get("always")))
    if not (change.guarded or change.always):
        return Consented()
    if check_mode:
        return Consented(change.question)
    change.check(params["answer"])
    if not change.guarded or params.get("record") is False:
        return Consented(change.question)
    return Consented(change.question, confirmation.record(backend.store(), backend.environment, change.action, caller(params["by"]), Clock().now()))


def caller(by: str = "") -> str:
    """Name the person, and the machine or the pipeline's job."""
    return f"{by or _user()} ({_place(os.environ)})"


def _lease(backend: StateBackend, store: Store | None) -> leases.Lease:
    if store is None:
        raise Unreachable(f"{backend.kubeconfig} is missing")
    return leases.Lease(store.client, backend.namespace, f"slipway-{backend.lease or backend.environment}", Clock())


def changing(backend: StateBackend, store: Store | None) -> str:
    """Describe the run that has the Lease now; "" if none has."""
    found = _lease(backend, store)
    seen = found.read()
    held = seen and leases.holder(seen) and not leases.expired(seen, found.clock.now()) and not leases.abandoned(seen)
    return leases.describe(seen) if held else ""


def _look(backend: StateBackend, store: Store, progress: Progress) -> Held:
    lines = confirmation.recorded(store)[-_SHOWN_CHANGES:] + leases.takeovers(store)[-_SHOWN_TAKEOVERS:]
    if run := changing(backend, store):
        lines.append(f"a run is changing the environment, and has its Lease: {run}")
    for line in lines:
        progress(line)
    return Held(lines=lines)


def _hold(backend: StateBackend, store: Store, params: Mapping[str, Any], fence: Fence, progress: Progress) -> Held:
    wanted = _lease(backend, store)
    purpose = f"{params['purpose'] or 'a run'} in {backend.environment}"
    # The parent of this worker is ansible-playbook.
    run = leases.Run(secrets.token_hex(8), caller(params["by"]), purpose, lock.mark(os.getppid()))
    keeps = keeper.Keeper(wanted, lambda: _lease(backend, backend.store()), run, fence)
    taken = ""
    if params["take_over"]:
        taken = leases.take_over(wanted, run, store, progress)
    else:
        leases.take(wanted, run, params["wait"], progress)
    keeps.renew()
    keeper.start(keeps, os.getppid(), fence)
    store.client.until = None
    synced = cache.take_over(backend, store)
    warnings = [*synced.warnings, *([] if params["take_over"] else state.share(store))]  # an emergency can't wait
    return Held(True, bool(synced.fetched), [taken] if taken else [], warnings, sleep_record.read(store).told)


def _user() -> str:
    try:
        return getpass.getuser()
    except (KeyError, OSError):  # a container's user has no name
        return f"user {os.getuid()}"


def _place(environ: Mapping[str, str]) -> str:
    """Name the job of GitHub or GitLab, or else the process."""
    if environ.get("GITHUB_RUN_ID"):
        return f"{environ.get('GITHUB_SERVER_URL')}/{environ.get('GITHUB_REPOSITORY')}/actions/runs/{environ['GITHUB_RUN_ID']}"
    return environ.get("CI_JOB_URL") or f"process {os.getppid()} on {socket.gethostname()}"


def provisioned(params: dict[str, Any], check_mode: bool, progress: Progress) -> provisioning.Result:
    store = Store.of(params["store"])
    if store is None or check_mode:
        return provisioning.Result()
    if params["state"] == "complete":
        provisioning.complete(store, params["inputs"], utc_now())
        return provisioning.Result()
    is_current = provisioning.begin(store, params["inputs"], utc_now())
    return provisioning.Result(left_out=is_current and params["if_needed"])
