# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fetch, save and remove the state of an environment for the modules of results, also while its cluster does not answer."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base import fence
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, LeaseLost, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import cache, confirmation, history, sleep_record
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

_OUTLIVE_TEARDOWN = ("ledger", "services", confirmation.GROUP)


@dataclass(frozen=True)
class Fetched:
    """See ``_environment.run.results.StoredResults``."""

    unknown: str = ""
    warnings: tuple[str, ...] = ()
    elsewhere: str = ""
    asleep: str = ""
    limited: str = ""


def fetch(backend: StateBackend) -> Fetched:
    """Bring the cache up to date. A cluster that can't be asked is no error yet: the run may repair it, or not need it."""
    try:
        backend.find()
        elsewhere = backend.elsewhere()
    except LeaseLost:
        raise
    except SlipwayError as error:
        return _out_of_reach(backend, error)
    try:
        store = backend.store()
        if store is None:
            return Fetched(elsewhere=elsewhere)
        if backend.host:
            _fetch_host(backend, store)
        synced, asleep = cache.fetch(backend, store), sleep_record.read(store).told
        limited, namespace = store.copies.refusal, backend.services_namespace
        released = not (synced.known or limited) and namespace and history.names(store.client, namespace)
    except (Unreachable, Denied, InvalidInput) as error:
        return _out_of_reach(backend, error, elsewhere)
    earlier = (
        f"environment {backend.environment} runs, but its results are only on the machine that created it: "
        "run `rollout.yml` there once with this version of Slipway, which stores them in the cluster"
    )
    return Fetched(earlier if released else "", tuple(synced.warnings), elsewhere, asleep, limited)


def _fetch_host(backend: StateBackend, store: Store) -> None:
    """No copy stands for the state of a guest's host: its developers must not read that of another environment."""
    try:
        cache.fetch(backend.of_host(), backend.of_host().store() or store)
    except Denied as error:
        shared = f"{backend.environment} shares the state of {backend.host}, so this command needs the role admin there"
        raise Denied(f"{error.message}; {shared}", **error.facts) from None


def save(backend: StateBackend, results: Collection[str]) -> tuple[str, ...]:
    """Store this machine's changes, and return warnings. Only a run without the Lease goes on if that fails; the next run here repeats it."""
    try:
        store = backend.store()
        return (*cache.save(backend, store, results).warnings, *share(store)) if store else ()
    except (Unreachable, Denied, InvalidInput, Conflict) as error:
        if fence.RUN.news():
            raise
        alone = f"only this machine has the new results of {backend.environment}, until a later run stores them: {error.message}"
        return () if backend.provider == "kind" else (alone,)


def share(store: Store) -> list[str]:
    """Publish the harmless state, and collect the records of developers. Return warnings: no run needs either."""
    warnings = []
    for work, failure in ((Store.publish, "may be outdated"), (confirmation.collect, "keeps unsaved records")):
        try:
            if store.copies.are_kept:
                work(store)
        except LeaseLost:
            raise
        except SlipwayError as error:
            warnings.append(f"the namespace {store.copies.namespace} {failure} until a later run: {error.message}")
    return warnings


def forget(backend: StateBackend) -> list[str]:
    """Remove the documents of an environment that is torn down, and return their names."""
    store = backend.store()
    if store is None:
        return []
    if store.copies.are_kept:
        store.copies.clear()
    gone = [each for each in store.read() if each.group not in _OUTLIVE_TEARDOWN]
    store.client.map(store.delete, gone)
    return [each.name for each in gone]


def _out_of_reach(backend: StateBackend, error: SlipwayError, elsewhere: str = "") -> Fetched:
    unknown = f"the results of {backend.environment} can't be read from its cluster: {error.message}"
    # An embedded cluster stops with its machine, and the next run starts it.
    cached = backend.provider != "kind" and any(backend.state_dir.glob("results/*.json"))
    return Fetched(unknown, (f"{unknown}; this machine's copy is used, which may be outdated",) if cached else (), elsewhere)
