# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn the warnings about a service that are dangers into refusals, unless score.yaml or the inventory waives them."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import nearest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger, Waivers
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.declaration import IDLE_SETTING
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import Workload

_IN_SCORE = "metadata.slipway.waivers of score.yaml"


class Dangerous(str):
    """A warning that stops a release. ``lifted``: a waiver covers it. ``advice``: how to write one, if there can be any."""

    lifted: bool = False
    advice: str = ""


def of_inventory(text: str, danger: Danger, subject: str) -> Dangerous:
    """Return a danger that differs between environments."""
    warning, given = Dangerous(text), waivers.of_task()
    warning.lifted = given.cover(danger, subject)
    warning.advice = given.advice(danger, subject)
    return warning


def if_misspelt(text: str, setting: str, name: str, without_setting: Collection[str]) -> str:
    """A setting without effect may serve another version. It is a danger if it was probably meant for this one."""
    is_meant = name in without_setting or nearest(name, without_setting)
    return of_inventory(text, IDLE_SETTING, f"{setting}/{name}") if is_meant else text


def of_files(text: str, danger: Danger, service: str, workload: Workload, names: Sequence[str]) -> Dangerous:
    """Return a danger in a service's files. The inventory can waive it, too, since a promoted score.yaml can't change."""
    own = Waivers.read(workload.metadata.get("slipway", {}).get("waivers"), _IN_SCORE)
    given = waivers.of_task()
    left = [name for name in names if not (own.cover(danger, name) or given.cover(danger, f"{service}/{name}"))]
    warning = Dangerous(text)
    warning.lifted = not left
    in_inventory = given.line(danger, *(f"{service}/{name}" for name in left))
    warning.advice = f"{own.advice(danger, *left)}, or `{in_inventory}` in {given.place}"
    return warning


def settle(warnings: Iterable[str], restoring: bool) -> list[str]:
    """Raise ``InvalidInput`` for the dangers that nothing waives, or return the other warnings.

    ``restoring``: the run brings back what has run before, so they only warn.
    """
    left = [each for each in warnings if not (isinstance(each, Dangerous) and each.lifted)]
    refusals = [_refusal(each) for each in left if isinstance(each, Dangerous)]
    if refusals and not restoring:
        raise InvalidInput("\n".join(refusals), findings=refusals)
    return list(map(str, left))


def _refusal(warning: Dangerous) -> str:
    return f"{warning}; {printable(warning.advice)}" if warning.advice else str(warning)
