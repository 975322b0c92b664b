# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lines that a terminal keeps of a run: messages, verdicts, the summary, and the cause of a failure."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import VAULT_PASSWORD
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration
from ansible_collections.slipway.platform.plugins.module_utils._environment.run import summary as summaries
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.changes import Action, Change

Result = Mapping[str, Any]
SERVICES = 3
STEPS = 3
NOTHING_TO_DO = "nothing was changed, and a run without --check would change nothing"
"""The end of a check in which no step has anything to do. Any other step reports a change or a ``CheckModeMessage``."""
CHECK_MODE_MESSAGE = "__slipway_check_mode_message"
"""In a check, the message of a task ``debug`` with this variable counts as ``CheckModeMessage``."""


DOING = "__slipway_doing"
"""A task or a block names its stage in the line of progress with this variable. Its value is no template."""
_STAGES = {
    **{"build": "building", "provision": "provisioning", "deploy": "releasing", "promote": "planning"},
    **{"approve": "signing", "rollback": "rolling back", "rollout": "rolling out", "verify": "verifying"},
    **{"scan": "scanning", "audit": "auditing", "drill": "drilling", "restore": "restoring", "teardown": "removing"},
    **dict.fromkeys(("status", "waiting", "costs"), "reading"),
}
HEADING = "__slipway_heading"
"""A task ``debug`` gives its list or mapping a heading with this variable. Its value is no template."""
# Ansible puts these words before an error in a task's options. They name parts of Slipway that nobody has typed.
_WAY_TO_THE_CAUSE = re.compile(
    r"\A(?:Task failed: )?"
    r"(?:Finalization of task args for 'slipway\.platform\.\w+' failed: (?:Error while resolving value for '\w+': )?)?"
    r"(?:The lookup plugin 'slipway\.platform\.\w+' failed: )?"
)


def stage(named: str, play: str, role: str, check_mode: bool) -> str:
    """Return the stage for the line of progress. ``named``: by the task. ``play``: its ``slipway_stage``."""
    general = _STAGES.get(play, play or "working")
    if check_mode:
        return "planning"
    return named or (f"{general} ({role})" if role and play in ("build", "provision") else general)


def progress(doing: str, detail: str) -> str:
    """A release runs its migrations, so only the name of their Job tells that stage."""
    migrates = doing.startswith(("rolling", "releasing")) and re.search(r"-migrate-[0-9a-f]", detail)
    return f"{'migrating' if migrates else doing}: {detail.strip()}"


def of_message(heading: str, result: Result) -> list[str]:
    """Return the output of the task ``debug``, without quotes, so that commands can be copied."""
    messages = [one["msg"] for one in result.get("results") or [result] if "msg" in one]
    said = [line for message in messages for line in _plain(message)]
    if not heading or not said or all(isinstance(message, str) for message in messages):
        return [f"  {line}" for line in said]
    return [f"  {heading}:", *(f"    {line}" for line in said)]


def _plain(value: Any) -> Iterator[str]:
    if isinstance(value, Mapping) and value:
        for key, item in value.items():
            inner = list(_plain(item))
            is_block = len(inner) > 1 or (isinstance(item, Mapping) and bool(item))
            yield from [f"{key}:", *(f"  {line}" for line in inner)] if is_block else [f"{key}: {''.join(inner)}"]
    elif isinstance(value, list) and value:
        for item in value:
            marked = isinstance(item, Mapping | list)
            yield from (f"{'  ' if at else '- '}{line}" if marked else line for at, line in enumerate(_plain(item)))
    else:
        yield from value.rstrip("\n").split("\n") if isinstance(value, str) else [json.dumps(value, default=str)]


def of_rollout(result: Result) -> list[str]:
    return [f"  rollout of {one['service']}: {one['verdict']}, {one['reason']}" for one in result.get("verdicts", ())]


def of_summary(summary: Result, changes: Sequence[Change], check_mode: bool) -> list[str]:
    """Return the end of a run. Of many services, it lists those that changed. Only a first release gets all next steps."""
    if check_mode and all(one.action is Action.UNUSED for one in changes):
        return ["", NOTHING_TO_DO]
    if check_mode:
        return ["", summaries.headline(summary["environment"], summary["url"], check_mode)]
    changed = {one.name for one in changes}
    answers = [summaries.Answer(**answer) for answer in summary.get("answers", ())]
    remarkable = {answer.service for answer in answers if answer.remarkable}
    services = sorted(summary["services"], key=lambda one: (one["name"] not in remarkable, one["name"] not in changed))
    shown = services if len(services) <= SERVICES else services[: max(SERVICES - 1, len(remarkable))]
    listed = [summaries.Service(one["name"], one["url"], one["image"], "") for one in shown]
    is_first = any((one.action, one.kind, one.name) == (Action.ADDED, "Namespace", summary["namespace"]) for one in changes)
    took = duration(sum(stage["seconds"] for stage in summary["stages"]))
    url = summaries.first_url([summaries.Service(one["name"], one["url"], "", "") for one in services], answers)
    return [
        "",
        f"{summaries.headline(summary['environment'], url or summary['url'], check_mode, answers)} (took {took})",
        *(f"  {line}" for line in summaries.rows(listed, answers, summaries.brief)),
        *([f"  and {len(services) - len(shown)} more services, which `status.yml` lists"] if len(shown) < len(services) else []),
        *(f"  note: {note}" for note in summary["notes"]),
        *(f"  try: {step}" for step in summary["next_steps"][: None if is_first else STEPS]),
    ]


def of_failure(cause: str, task: str, host: str, origin: str) -> list[str]:
    """Return the task, then the cause with its log, then the next step. ``origin``: the place of the mistake in the user's files, if Ansible knows it."""
    first, *rest = _WAY_TO_THE_CAUSE.sub("", cause).rstrip("\n").split("\n")
    is_encrypted = "undecryptable variable" in first
    step = VAULT_PASSWORD if is_encrypted else "remove the cause, then run the same command again; -v shows every task"
    has_next = any(line.startswith("  next:") for line in rest)
    return [
        "",
        f"Failed{'' if host == 'localhost' else f' on {host}'}: {task}",
        f"[ERROR]: {first}",
        *rest,
        *([f"  at:    {origin}"] if origin else []),
        *([] if has_next else [f"  next:  {step}"]),
    ]
