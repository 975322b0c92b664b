# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hold every caller to the IAM policies of one role, and remember what they lack."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from simulator.actions import Need
from simulator.world.eso.policy import Ask, UndecidedError, verdict

_POLICY = "iam:policyarn"


@dataclass
class Permissions:
    """``source``: the files of the statements, for messages. Without ``refuses``, calls pass, so that a single run finds all that is ``missing``.

    ``optional``: statements for calls that the product only tries. These are refused, but never ``missing``.
    """

    source: str
    statements: list[dict[str, Any]]
    refuses: bool = True
    missing: list[str] = field(default_factory=list)
    optional: list[dict[str, Any]] = field(default_factory=list)

    def refusal(self, needed: Iterable[Need]) -> str:
        """Return AWS's message with everything that a call lacks; "" if the call may pass."""
        lacking = {text: need for need in needed if (text := self.lack(need))}
        required = [text for text, need in lacking.items() if Permissions("", self.optional).lack(need)]
        self.missing += [text for text in required if text not in self.missing]
        if not (lacking and self.refuses):
            return ""
        return f"The role is not authorized to perform: {', '.join(lacking)} because no identity-based policy in {self.source} allows it"

    def lack(self, need: Need) -> str:
        """Describe the need if the statements do not allow it; else return ""."""
        ask = Ask(need.action, need.resource, context={_POLICY: need.policy} if need.policy else {})
        try:
            return "" if verdict([{"Statement": list(self._decidable(need))}], ask) == "Allow" else str(need)
        except UndecidedError as error:
            return f"{need} ({error})"

    def _decidable(self, need: Need) -> Iterator[Mapping[str, Any]]:
        """Yield the statements without the resources and conditions that the simulator can't compare. These count in the caller's favour."""
        for statement in self.statements:
            known = {key: value for key, value in statement.items() if need.resource or key not in ("Resource", "NotResource") or value == "*"}
            if conditions := statement.get("Condition"):
                known["Condition"] = {name: {key: value for key, value in keys.items() if key.lower() == _POLICY} for name, keys in conditions.items()}
            if statement.get("Effect") == "Allow" or known == statement:
                yield known
