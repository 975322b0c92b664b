# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Share the state of a rollout between runs. A person may pause or abort it from another machine while a pipeline watches it."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.state import State
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision


class Overtaken(Exception):
    """Another run changed the state. It was read again, and decisions from the state before are void."""


class Shared:
    """The rollout of revision ``number`` of the release ``name``. It is ``new``, and replaces ``old``. A first release has no old one.

    ``before`` and ``after``: the manifests of the whole set without it and with it. They contain the changes of the ``others``, which are pending too.
    ``parts``: those that it changes and no later release does.
    """

    new: Revision
    state: State

    def __init__(self, client: Client, namespace: str, name: str, number: int) -> None:
        self._place, self._number = (client, namespace, name), number
        self._served = number
        self._read(first=True)

    @property
    def open(self) -> bool:
        """Tell whether no run has completed the rollout, or its return."""
        return self.new.status == history.PENDING

    @property
    def serving(self) -> int:
        """The revision that the users get in the end."""
        return (self.old.number if self.old else 0) if self.state.returns else self._served

    def look_around(self) -> None:
        """Read the releases of other services, which may have begun or ended since. Raise like ``store`` if the state is no longer current."""
        known = (self.new.status, self.new.rollout)
        self._read()
        if (self.new.status, self.new.rollout) != known:
            raise Overtaken

    def store(self, state: State) -> None:
        """Store a state. Raise ``Overtaken`` if another run was first, and ``Conflict`` if that run released something else."""
        self._keep(state.dump())
        self.state = state

    def confirm(self) -> None:
        """Raise like ``store`` if the state is no longer current."""
        self._keep(self.new.rollout)

    def tell(self, word: str, by: str, at: str) -> None:
        """Store the decision of a person, whatever step another run has just begun."""
        try:
            self.store(self.state.told(word, by, at))
        except Overtaken:
            if not self.open:
                raise Conflict(f"the rollout of release {self.new.number} has just ended, so there is nothing to {word}: see `playbooks/status.yml`") from None
            self.tell(word, by, at)

    def finish(self) -> None:
        if self.open:
            self._served = history.finish(*self._place, self.new)

    def fail(self) -> None:
        history.fail(*self._place, self.new, self.state.fault)

    def _keep(self, text: str) -> None:
        if kept := history.keep_rollout(*self._place, self.new, text):
            self.new = kept
            return
        self._read()
        raise Overtaken

    def _read(self, first: bool = False) -> None:
        self.revisions = history.read(*self._place)
        new = next((r for r in self.revisions if r.number == self._number), None)
        if new is None or not new.rollout or not _as_decided(new):
            raise Conflict(f"another run released something else, which ended the rollout of release {self._number}: see `playbooks/status.yml`")
        self.new, self.state = new, state_of(new)
        if self.open or first:
            self.old = history.current(self.revisions)
            self.others = [r for r in history.pending(self.revisions) if r is not new]
            self.parts = new.changes - history.changes_of(r for r in self.others if r.number > new.number)
            self.before = history.standing(self.revisions, self.others)
            self.after = parts.take(self.before, new.manifests, self.parts)


def _as_decided(revision: Revision) -> bool:
    """Tell whether a rollout goes on, or has ended in the way that its state says."""
    state = state_of(revision)
    return revision.status == history.PENDING or (state.returns if revision.status == history.FAILED else state.replaced and not state.returns)


def state_of(revision: Revision) -> State:
    return State.load(revision.rollout, f"the rollout of release {revision.number}")
