# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base class of our own backends, and the simulated AWS that they share."""

from __future__ import annotations

from typing import Any, TypeVar

from moto.core.responses import BaseResponse

from simulator.clock import Clock

State = TypeVar("State")


class World:
    """A simulated AWS: its clock, account and regions, and the state of our own backends. ``reset`` clears the state."""

    def __init__(self, clock: Clock, account_id: str, regions: frozenset[str]) -> None:
        self.clock = clock
        self.account_id = account_id
        self.regions = regions
        self._states: dict[tuple[type[Any], str, str], Any] = {}

    def state(self, kind: type[State], account_id: str, region: str) -> State:
        """Return the single ``kind`` object of an account and region; create it on first use."""
        key = (kind, account_id, region)
        if key not in self._states:
            self._states[key] = kind()
        found: State = self._states[key]
        return found

    def reset(self) -> None:
        self._states.clear()


class Backend(BaseResponse):
    """The base of our own backends: a method per operation, named in snake_case, that returns ``ActionResult(members of the output shape)``.

    ``self._get_param(member)`` returns a parameter; ``self.region`` and ``self.current_account`` identify the caller's region and account. For an error, raise
    moto's ServiceException with a code of the service model. To correct one of moto's services, derive from both: ``class Kms(Backend, KmsResponse)``.
    """

    world: World
    knows_repeats = False  # whether the backend itself handles calls that repeat an idempotency token

    @property
    def clock(self) -> Clock:
        return self.world.clock

    def state(self, kind: type[State]) -> State:
        """Return this backend's state for the current account and region. ``kind`` is a class that takes no arguments."""
        return self.world.state(kind, self.current_account, self.region)
