# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determine the next step of a password rotation, which alternates between two logins.

The state of a rotation is derived from the store, the server and the namespaces. Nothing else is stored, so an interrupted rotation can continue.
With the logins a and b, and a in use at first:

    fact                                                  next step
    b can't log in                                        switch   the store contains b with a new password
    the store's login can't log in with its password      enable   b can log in with it (a still can)
    a copy is older than the store                        deliver  copy the store's secret
    a pod has no connection as b, or one as a             wait     pods read the files again and reconnect
    the same, after the time allowed for that             restart  a rolling restart for the remaining pods
    a can log in, and has no connections                  retire   a can't log in any more
    a can't log in, and everything is delivered           done

The store changes first: while both logins can log in, it determines which one is new.
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum


class Step(Enum):
    SWITCH = "switch"
    ENABLE = "enable"
    DELIVER = "deliver"
    WAIT = "wait"
    RESTART = "restart"
    RETIRE = "retire"
    DONE = "done"
    STUCK = "stuck"


@dataclass(frozen=True)
class Consumer:
    """A running pod that mounts a copy of the binding, and the number of its connections with the new and the old login."""

    pod: str
    new: int = 0
    old: int = 0
    restarted: bool = False
    """Our restart for this version started the pod, so it has read the new files."""
    restartable: bool = True
    """The pod belongs to a workload that would replace it."""

    @property
    def moved(self) -> bool:
        return bool(self.new or self.restarted) and not self.old


@dataclass(frozen=True)
class Facts:
    """The current state. ``new`` is the login in the store, ``old`` the other one."""

    new: str
    old: str
    new_works: bool
    """The new login can log in with the password of the store."""
    old_can_login: bool
    delivered: bool
    """Every copy has the version of the store."""
    consumers: tuple[Consumer, ...] = ()
    old_sessions: int = 0
    """Number of connections with the old login, from anywhere."""
    settled: bool = True
    """No workload that uses the binding has a rollout in progress."""

    @property
    def unfinished(self) -> bool:
        return self.old_can_login or not self.new_works or not self.delivered

    @property
    def moved(self) -> bool:
        """Every pod uses the new login, and nobody uses the old one."""
        return not self.old_sessions and all(consumer.moved for consumer in self.consumers)

    @property
    def to_restart(self) -> tuple[str, ...]:
        """The pods that a restart would switch to the new login."""
        return tuple(consumer.pod for consumer in self.consumers if consumer.restartable and not consumer.restarted and not consumer.moved)


@dataclass(frozen=True)
class Patience:
    """Whether the time for pods to reconnect by themselves is over, and the time for a restart."""

    reread_over: bool = False
    restart_over: bool = False


def next_step(facts: Facts, begin: bool, patience: Patience) -> Step:
    """Return the next step. ``begin`` requests a new rotation after an unfinished one is done."""
    if not facts.new_works:
        return Step.ENABLE
    if not facts.delivered:
        return Step.DELIVER
    if not facts.old_can_login:
        return Step.SWITCH if begin else Step.DONE
    if facts.settled and facts.moved:
        return Step.RETIRE
    if patience.reread_over and facts.settled and facts.to_restart:
        return Step.RESTART
    if patience.restart_over or (patience.reread_over and not facts.consumers):
        # The remaining connections belong to no pod with the binding. Ending them is the purpose of a rotation.
        return Step.RETIRE if facts.settled and not any(consumer.old for consumer in facts.consumers) else Step.STUCK
    return Step.WAIT


def explain(facts: Facts) -> str:
    """Describe in one line which connections still use the old login."""
    parts = [f"{sum(consumer.moved for consumer in facts.consumers)} of {len(facts.consumers)} pods use {facts.new}"]
    parts += [f"{facts.old_sessions} connections as {facts.old}"] if facts.old_sessions else []
    parts += [] if facts.settled else ["a rollout is in progress"]
    return ", ".join(parts)
