# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The outcome of the candidates' trial, for its record and for people. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.tried import ServiceTrial

_WITHHELD = "The logs may quote real rows, so a pipeline shows none. To read them, repeat this drill on your machine."


@dataclass(frozen=True)
class TrialOutcome:
    """``unknown``: why there are no results. ``details``: logs and paths, which may quote rows."""

    plan: str
    results: Sequence[ServiceTrial] = ()
    unknown: str = ""
    details: Sequence[str] = ()

    def shown_details(self, environ: Mapping[str, str]) -> list[str]:
        """A pipeline keeps its output, and more people can read that than the data."""
        return [_WITHHELD] if self.details and environ.get("CI") else list(self.details)

    def to_json(self, now: datetime, environ: Mapping[str, str]) -> dict[str, Any]:
        return {
            "plan": self.plan,
            "finished": stamp(now),
            "services": [result.to_json() for result in self.results],
            "unknown": self.unknown,
            "details": [*self.shown_details(environ), *self._beside_failures()],
        }

    def _beside_failures(self) -> Iterator[str]:
        """No plan shows the harms of a version that has failed, but its correction may have them, too."""
        for result in self.results:
            texts = [*(harm.text for harm in result.harms), *result.notes]
            if result.failure and texts:
                yield f"The trial of {result.service} has also found:"
                yield from (f"    {text}" for text in texts)

    def lines(self, environ: Mapping[str, str]) -> Iterator[str]:
        """A failure has its own message, which ends the run."""
        if self.unknown or any(result.failure for result in self.results):
            return
        yield from self.shown_details(environ)
        for result in self.results:
            seconds = result.migration_seconds
            took = "" if seconds is None else f"; its migration took {exact(seconds)}"
            yield f"The trial of {result.service} on the copy has found {'harm' if result.harms else 'no harm'}{took}"
            yield from (f"  {harm.text}" for harm in result.harms)
            yield from (f"  {note}" for note in result.notes)
            yield from (f"  not examined: {gap}" for gap in result.not_examined)
