# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect what the results of modules tell about an environment: addresses, verdicts, and the versions that run."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.run import Judged, Service, Told

Result = Mapping[str, Any]
_PREFIX = "slipway.platform."
_STATUS, _SUMMARY, _ROLLOUT, _COSTS = "promotion_status", "summary", "rollout", "cost_info"
_PLAN, _WHOLE_STATUS = "promotion_plan", "environment_status"
_ORDER = (Verdict.BAD, Verdict.UNKNOWN, Verdict.NOT_YET, Verdict.GOOD)


def _certificates(result: Result) -> Iterator[Judged]:
    for one in result["certificates"]:
        if one["verdict"] == "ok":
            yield Judged(one["name"], "certificate", Verdict.GOOD, f"valid until {one['not_after']}")


def _arrivals(result: Result) -> Iterator[Judged]:
    for one in result["services"]:
        if one["verdict"] == Verdict.GOOD:
            yield Judged(one["service"], "runs what is committed", Verdict.GOOD, one["reason"] or one["running"])


def _evidence(result: Result) -> Iterator[Judged]:
    for one in result["checks"]:
        if one["verdict"] == "PASS":
            yield Judged(one["subject"], one["check"], Verdict.GOOD, one["claim"])


def _backups(result: Result) -> Iterator[Judged]:
    for one in result["checks"]:
        if one["verdict"] == Verdict.GOOD:
            yield Judged(one["subject"], one["check"], Verdict.GOOD, one["reason"])


def _gates(result: Result) -> Iterator[Judged]:
    for one in result["plan"]["verdicts"]:
        if one["outcome"] == "allow":
            yield Judged(f"{result['plan']['environment']}/{one['service']}", f"gate {one['gate']}", Verdict.GOOD, one["reason"])


def _rollouts(result: Result) -> Iterator[Judged]:
    for one in result.get("verdicts", ()):
        yield Judged(one["service"], _ROLLOUT, Verdict(one["verdict"]), one["reason"])
    for one in result.get("services", ()):
        yield Judged(one["service"], _ROLLOUT, Verdict.NOT_YET, f"{one['weight']} % of its users get the new version: {one['reason']}")
    for name, image in result.get("rejected", {}).items():
        yield Judged(name, _ROLLOUT, Verdict.BAD, f"{image} is rejected")


_GOOD: Mapping[str, Callable[[Result], Iterator[Judged]]] = {
    "backup_status": _backups,
    "certificate_expiry_info": _certificates,
    "evidence": _evidence,
    _PLAN: _gates,
    "gitops_info": _arrivals,
}
"""Good verdicts of each module. All return the others in the same form, as ``findings``."""


def is_telling(module: str) -> bool:
    """Return whether ``Telling`` reads a module's results. ``module``: its full name."""
    return module.removeprefix(_PREFIX) in (_STATUS, _WHOLE_STATUS, _SUMMARY, _ROLLOUT, _COSTS, *_GOOD)


class Telling:
    """Hears results in their order. A later result of a module replaces its earlier one."""

    def __init__(self) -> None:
        self.status: Result | None = None
        self.costs: Result | None = None
        self._summary: Result = {}
        self._plan: Result = {}
        self._judged: dict[str, list[Judged]] = {}

    def record(self, module: str, result: Result) -> None:
        """``result``: the return values of a task, with ``results`` if it has a loop."""
        name = module.removeprefix(_PREFIX)
        results = [one for one in result.get("results") or [result] if "findings" in one or "summary" in one]
        if name == _ROLLOUT:
            self._judged[name] = list(_rollouts(result))
        elif name == _WHOLE_STATUS:
            self.status = result.get("versions")
        elif name == _COSTS:
            self.costs = result if "saving" in result else None
        elif name in _GOOD:
            self._judged[name] = [judged for one in results for judged in (*_attention(one), *_GOOD[name](one))]
        for one in results:
            if name == _STATUS:
                self.status = one
            elif name == _SUMMARY:
                self._summary = one["summary"]
            elif name == _PLAN:
                self._plan = one

    def record_failure(self, module: str, result: Result) -> None:
        """Only a rollout has a verdict when it fails."""
        if module == _PREFIX + _ROLLOUT:
            self.record(module, result)

    def told(self) -> Told:
        of = self._summary
        judged = [one for listed in self._judged.values() for one in listed]
        return Told(
            services=tuple(Service(one["name"], one["url"], one["image"]) for one in of.get("services", ())),
            versions={name: version for name, version in of.get("versions", {}).items() if version},
            ca_file=of.get("ca_file", ""),
            notes=tuple(of.get("notes", ())),
            next_steps=tuple(of.get("next_steps", ())),
            judged=tuple(sorted(judged, key=lambda one: _ORDER.index(one.verdict))),
            plan=tuple(self._plan.get("lines", ())),
            manifests=self._plan.get("plan", {}).get("manifests", ""),
        )


def _attention(result: Result) -> Iterator[Judged]:
    for one in result["findings"]:
        yield Judged(one["subject"], one["check"], Verdict(one["verdict"]), one["reason"])
