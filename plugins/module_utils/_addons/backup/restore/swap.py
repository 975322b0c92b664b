# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace the live data of some targets with their copies. A record precedes each change, so that a repeated run finishes it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import journal, tell
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.journal import DONE, PREPARING, READY, SWAPPING, Journal, Swap
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.services import Services
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupContext, BackupTarget, Copy, Kind, by_kind
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, LeaseLost, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import migrations
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store


@dataclass(frozen=True)
class Swaps:
    context: BackupContext
    journal: Journal
    services: Services

    @classmethod
    def of(cls, context: BackupContext) -> Swaps:
        store = Store.of(context.params["state"])
        if store is None:
            raise NotFound(f"{context.environment} has no cluster; to rebuild the whole environment, run `restore.yml`, without a service")
        return cls(context, Journal(store), Services(store.client, context.params["services_namespace"], context.progress))

    def each(self, targets: Sequence[BackupTarget]) -> list[tuple[Kind, BackupTarget]]:
        return [(kind, target) for kind, same in by_kind(targets, self.context) for target in same]

    def named(self, name: str) -> Swap:
        swaps = {swap.name: swap for swap in self.journal.read()}
        if name not in swaps:
            raise InvalidInput(f"there is no kept copy {name!r}; {did_you_mean(name, swaps) or 'no restore, clone or load keeps old data'}")
        return swaps[name]

    def interrupted(self, playbook: str, asked: Mapping[str, str]) -> Swap | None:
        """Return the swap that the same command has begun and not ended."""
        return next((swap for swap in self.journal.read() if (swap.state, swap.playbook, swap.asked) == (SWAPPING, playbook, asked)), None)

    @contextmanager
    def preparing(self, targets: Sequence[BackupTarget], action: str, playbook: str, asked: Mapping[str, str], label: str = "") -> Iterator[Swap]:
        """Yield a swap, for which the block makes the copies. ``label``: of old data that is to return.

        After an error the copies are deleted, unless it offers one, with the fact ``keeps_copy``.
        """
        swaps = self.journal.read()
        for left in swaps:  # this run has the Lease, so their runs are gone
            if left.state in (PREPARING, READY):
                self.drop(left)
        name, new = journal.labels(self.context.clock.now(), swaps)
        swap = self.journal.write(Swap(name, label or new, targets, action, playbook, asked))
        try:
            yield swap
        except SlipwayError as error:
            if error.facts.get("keeps_copy"):
                delete = tell.command(self.context.params.get("commands") or {}, "delete", copy=swap.name)
                raise type(error)(f"{error.message}\n  to delete it: {delete}\nThe live data is unchanged.") from None
            with suppress(SlipwayError):  # the record stays, and the next run deletes them
                self.drop(swap)
            raise type(error)(f"{error.message}\nThe live data is unchanged.", **error.facts) from None
        self.journal.write(replace(swap, state=READY))

    def drop(self, swap: Swap) -> None:
        """Delete the copies that were made for a swap, unless it has begun."""
        if swap.state in (PREPARING, READY):
            self._discard(swap, [] if swap.returns else [swap.label])

    def delete(self, swap: Swap) -> None:
        """Delete the old data that a swap has kept, for good."""
        self.check_unused(swap)
        self._discard(swap, [swap.name] if swap.returns else [swap.name, swap.label])

    def check_unused(self, swap: Swap) -> None:
        for other in self.journal.read():
            if other.state == SWAPPING and swap.name in (other.name, other.label):
                raise Conflict(f"a run began to {other.action}, and needs {swap.name} to finish that: repeat it first")

    def carry_out(self, swap: Swap) -> Swap:
        """Swap all targets, or finish that. The services are started, but may not be ready yet."""
        if swap.state not in (READY, SWAPPING):
            raise Conflict(f"the copy for {swap.name} is {'in place already' if swap.state == DONE else 'not complete'}")
        for other in self.journal.read():
            if other.state == SWAPPING and other.name != swap.name and other.touches(swap.targets):
                swap = self._supersede(other, swap)
        steps = self.each(swap.targets)
        forgotten = migrations.forget(self.services.client, self.services.namespace, swap.services)
        stopping = {name for kind, target in steps if kind.stops_services for name in target.services}
        # A pod of the version that goes must never see the restored data.
        stopping |= self.services.replacing(swap.services)
        swap = self._stop(swap, sorted(stopping))
        try:
            for kind, target in steps:
                kind.swap(target, swap.label, swap.name)
        except SlipwayError as error:
            stopped = ", and the services stay stopped, because they could find half of the data" if swap.stopped else ""
            raise type(error)(f"{error.message}\nNothing was deleted{stopped}. To finish, repeat this command.", **error.facts) from None
        self.services.start(swap.stopped)
        for line in migrations.next_release(forgotten):
            self.context.progress(line)
        if swap.returns:
            self._forget(swap.label, swap.targets)
        return self.journal.write(replace(swap, state=DONE))

    def _stop(self, swap: Swap, names: Sequence[str]) -> Swap:
        running = self.services.running(names) if names else {}
        begun = self.journal.write(replace(swap, state=SWAPPING, stopped={**running, **swap.stopped}))
        try:
            if names:
                self.services.stop(names, begun.stopped)
        except SlipwayError:
            if swap.state == READY:  # no target was swapped, so the services can go on
                self.services.start(running)
                self.journal.write(swap)
            raise
        return begun

    def _supersede(self, other: Swap, swap: Swap) -> Swap:
        """Finish an interrupted swap of the same targets. If that fails, it must not block the one that a person wants now."""
        self.context.progress(f"An earlier run began to {other.action}; finishing that first")
        try:
            self.carry_out(other)
        except LeaseLost:
            raise
        except SlipwayError as error:
            self.context.progress(f"That failed; its data stays as {other.name}: {error.message.splitlines()[0]}")
            other = self.named(other.name)
            swap = self.journal.write(replace(swap, state=SWAPPING, stopped={**other.stopped, **swap.stopped}))
            self.journal.write(replace(other, state=DONE))
        return swap

    def _forget(self, name: str, targets: Sequence[BackupTarget]) -> None:
        """Take the targets whose old data is live again out of the record that kept it."""
        for earlier in self.journal.read():
            if earlier.name == name:
                left = [target for target in earlier.targets if not any(target.name == each.name for each in targets)]
                self.journal.write(replace(earlier, targets=left)) if left else self.journal.remove(earlier)

    def _discard(self, swap: Swap, labels: Sequence[str]) -> None:
        for kind, target in self.each(swap.targets):
            for label in labels:
                kind.discard(target, Copy(label))
        self.journal.remove(swap)  # last, because a repeated run finds the rest by it
