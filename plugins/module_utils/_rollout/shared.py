# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Share the state of a rollout between runs. A person may pause or abort it from another machine while a pipeline watches it."""

from __future__ import annotations

from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._k8s import history
from ansible_collections.slipway.platform.plugins.module_utils._k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._k8s.history import Revision
from ansible_collections.slipway.platform.plugins.module_utils._rollout.state import State


class Overtaken(Exception):
    """Another run changed the state. It was read again, and decisions from the state before are void."""


class Shared:
    """The last one of the ``revisions`` of the release ``name`` is ``new``, and replaces ``old``. A first release has no old one."""

    def __init__(self, client: Client, namespace: str, name: str, revisions: Sequence[Revision]) -> None:
        self._place = (client, namespace, name)
        *self._earlier, self.new = revisions
        self.old = history.current(self._earlier)
        self.state = state_of(self.new)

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
            if self.new.status != history.PENDING:
                raise Conflict(f"the rollout of release {self.new.number} has just ended, so there is nothing to {word}: see playbooks/status.yml") from None
            self.tell(word, by, at)

    def finish(self) -> None:
        history.finish(*self._place, self._earlier, self.new)

    def fail(self) -> None:
        history.fail(*self._place, self._earlier, self.new, self.state.fault)

    def _keep(self, text: str) -> None:
        if kept := history.keep_rollout(*self._place, self.new, text):
            self.new = kept
            return
        newest = next(reversed(history.read(*self._place)), None)
        if newest is None or newest.number != self.new.number or (newest.status == history.FAILED and not state_of(newest).returns):
            raise Conflict(f"another run released something else, which ended the rollout of release {self.new.number}: see playbooks/status.yml")
        self.new, self.state = newest, state_of(newest)
        raise Overtaken


def state_of(revision: Revision) -> State:
    return State.load(revision.rollout, f"the rollout of release {revision.number}")
