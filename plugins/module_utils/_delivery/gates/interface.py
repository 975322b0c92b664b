# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface of a gate. Each gate is one file that ends with its ``DEFINITION``; ``table`` lists them."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any, Generic, Literal, TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._base import periods
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import Schema
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Candidate, Facts, Remedy, Verdict

if TYPE_CHECKING:
    from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document

Part = TypeVar("Part")
Default = TypeVar("Default")


@dataclass(frozen=True, eq=False)
class Gate(Generic[Part]):
    """``name``: that of its verdicts, and its key below ``gates`` in a policy."""

    name: str
    schema: Schema
    read: Callable[[Setting], Part]
    """Convert the setting to the gate's part of the policy, a dataclass of its own."""
    judge: Callable[[Part, Candidate, Facts, datetime], Verdict]
    check: Callable[[Setting], Iterable[Problem]] = lambda _: ()
    """Find the mistakes that the schema can't describe. The names of keys in ``schema.NAMES`` are checked already."""
    needs: Callable[[Part], Collection[str]] = lambda _: ()
    """Name the facts that are read only on demand: ``DRILLS``, ``TRIALS`` and ``RUNNING_SCANS`` of ``model``."""
    awaited: tuple[str, ...] = ()
    """Codes of denials that end when another job or a person has done their part. A pipeline waits for that."""
    retried: tuple[str, ...] = ()
    """Codes of denials that a person may end with the same plan. The environment keeps it, but resumes it no more."""
    passed_before: tuple[str, ...] = ()
    """Codes that a rollback overrides, because the digest passed this gate when it was promoted here."""
    skippable: bool = False
    """The policy may list it in ``rollback.skip``."""
    bypass: Literal["never", "if listed", "opens"] = "never"
    """Whether a signed bypass opens it. "if listed": only if the policy names it in ``bypass.also``."""
    remedy: Callable[[str], Remedy | None] = lambda _code: None
    """Return the next command for a verdict that does not allow, by its code, unless ``judge`` has set one."""
    evidence: Callable[[Part], Collection[str]] = lambda _: ()
    """Name the playbooks that each new version needs in the previous environment."""
    always: bool = False
    """It also applies if the policy has no setting for it."""
    top: bool = False
    """Its key is at the top of the policy, beside ``gates``."""

    def setting(self, within: Setting) -> Setting:
        """Return the gate's setting in the same policy as another setting."""
        return within.root.at(self.name) if self.top else within.root.at("gates", self.name)

    def part(self, within: Setting) -> Part | None:
        """Read the gate's setting; None if the policy has none."""
        setting = self.setting(within)
        return self.read(setting) if setting.given else None


@dataclass(frozen=True)
class Setting:
    """A place in a policy that matches the schema. ``keys``: the names of all keys. ``files``: its OpenVEX files."""

    document: Document
    keys: frozenset[str]
    files: Mapping[str, Any] = field(default_factory=dict)
    path: KeyPath = ()

    @property
    def value(self) -> Any:
        """None if the policy has nothing there."""
        found = self.document.data
        for step in self.path:
            found = found[step] if isinstance(step, int) else (found or {}).get(step)
        return found

    @property
    def given(self) -> bool:
        return self.value is not None

    @property
    def root(self) -> Setting:
        return replace(self, path=())

    def at(self, *steps: str | int) -> Setting:
        return replace(self, path=(*self.path, *steps))

    def get(self, key: str, default: Any = None) -> Any:
        return (self.value or {}).get(key, default)

    def entries(self, *steps: str) -> list[Setting]:
        """Return the items of a list, here or further down."""
        return [self.at(*steps, index) for index in range(len(self.at(*steps).value or ()))]

    def signers(self, key: str = "by") -> frozenset[str]:
        """Return the names of the keys that count: those that the setting lists, or else all but those of people."""
        return frozenset(self.get(key, self.keys - self.people))

    @property
    def people(self) -> frozenset[str]:
        """The names of those who approve or bypass."""
        lists = (self.root.at("gates", "approvals"), self.root.at("bypass"))
        return frozenset(name for each in lists for name in each.get("from", ()))

    def period(self, key: str, default: Default) -> timedelta | Default:
        return periods.period(self.get(key)) if self.at(key).given else default

    def wrong_key(self, message: str, hint: str = "") -> Problem:
        return self.document.at_key(self.path, message, hint)

    def wrong_value(self, message: str, hint: str = "") -> Problem:
        return self.document.at_value(self.path, message, hint)

    def check_with(self, convert: Callable[[Any], object]) -> Iterator[Problem]:
        """Yield a problem if the value is there, and can't be converted."""
        try:
            if self.given:
                convert(self.value)
        except InvalidInput as error:
            yield self.wrong_value(error.message)
        except (ValueError, OverflowError):
            yield self.wrong_value(f"`{self.document.place(self.path).raw}` is not an existing date or time")


def check_upstream(setting: Setting) -> Iterator[Problem]:
    if not setting.root.get("from"):
        message = "needs the previous environment, and `from` is missing"
        yield setting.wrong_key(message, "set from to its name at the top")


def check_quorum(setting: Setting, key: str = "by") -> Iterator[Problem]:
    count = len(setting.signers(key))
    if setting.get("quorum", 1) > count:
        yield setting.at("quorum").wrong_value(f"is more than the number of keys that count, {count}")
