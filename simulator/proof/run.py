# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a proof: create the environment on AWS, run it again, verify it, promote if asked to, and remove it in any case."""

from __future__ import annotations

import json
import os
import shutil
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from simulator import playbook
from simulator.playbook import Ran
from simulator.proof import exchanges, replay
from simulator.proof.exchanges import ProofError
from simulator.proof.recorder import recording

_MONTH = 730.0  # hours, as AWS counts them
_TEARDOWN_HOURS, _LEAST_HOURS = 1.0, 2.0
_INTERRUPTED = 130  # as a shell reports Ctrl-C
Play = Callable[[str, Sequence[str], Mapping[str, str], float | None], Ran]


@dataclass(frozen=True)
class Wanted:
    """``inventory``: as -i takes it. ``budget``: dollars. ``promotion``: the arguments of promote.yml, or none for no promotion."""

    inventory: str
    budget: float
    file: Path
    promotion: tuple[str, ...] = ()


@dataclass(frozen=True)
class Found:
    """The environment as look.yml found it. ``cluster``: status of the cluster; ``monthly``: estimated cost in dollars."""

    environment: str
    region: str
    cluster: str
    monthly: float
    waivers: Mapping[str, Any] = field(default_factory=dict)


class Proof:
    """A proof that runs in ``checkout`` and keeps its files in ``folder``. ``agree``: asks the user a question and returns True for yes."""

    def __init__(self, checkout: Path, folder: Path, say: Callable[[str], None], agree: Callable[[str], bool], play: Play | None = None) -> None:
        self.folder, self.say, self.agree = folder, say, agree
        self.state = folder / "state"  # the environment's own folder has, or will have, files of another account or of a rehearsal
        self.waivers: list[str] = []
        folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        self.play = play or (lambda name, arguments, environment, seconds: playbook.run(checkout, name, arguments, environment, folder / "tasks.json", seconds))

    def run(self, wanted: Wanted) -> int:
        """Return 0 if every step succeeded and the second run changed nothing. Raises ``ProofError`` before anything is created."""
        if wanted.file.exists():
            raise ProofError(f"{wanted.file} exists; move it, or name another file with --file")
        if not os.access(wanted.file.absolute().parent, os.W_OK):
            raise ProofError(f"{wanted.file} can't be written; name another file with --file")
        shutil.rmtree(self.state, ignore_errors=True)
        found = self._look(wanted)
        hours = self._hours(found, wanted)
        question = f"Create {found.environment} on AWS in {found.region}, and remove it again?"
        self.say(f"{found.environment} costs about ${found.monthly / _MONTH:.2f} an hour, without traffic. The proof takes one to two hours.")
        self.say(f"After {hours:.1f} hours, the proof stops and removes everything, so that it stays below ${wanted.budget:.2f}.")
        if not self.agree(question):
            return 1
        with recording(self.folder / "tls") as (recorder, variables):
            steps = self._steps(wanted, found, {**os.environ, **variables}, hours)
        # Save the calls before the comparison, which may fail: they have cost money.
        exchanges.write(wanted.file, found.region, steps, recorder.recording, [])
        self.say(f"\nComparing {len(recorder.exchanges)} calls with the simulator.")
        differences = replay.differences(recorder.recording)
        exchanges.write(wanted.file, found.region, steps, recorder.recording, differences)
        self.say(f"Found {len(differences)} differences between AWS and the simulator{':' if differences else '.'}")
        for each in differences:
            self.say(f"  {each}")
        self.say(f"{wanted.file} has all calls without secrets and account numbers. It still has your names and domains: read it before you share it.")
        return int(any(step["status"] or step["problem"] for step in steps))

    def _look(self, wanted: Wanted) -> Found:
        file = self.folder / "found.json"
        file.unlink(missing_ok=True)
        given = json.dumps({"proof_file": str(file), "proof_promotes": bool(wanted.promotion)})
        ran = self.play("simulator/proof/look.yml", [*self._common(wanted), *wanted.promotion, "--extra-vars", given], os.environ, None)
        if ran.status or not file.exists():
            raise ProofError("the environment was refused before anything was created; see the reason above")
        found = Found(**json.loads(file.read_text()))
        if found.cluster != "absent":
            raise ProofError(
                f"the cluster of {found.environment} is {found.cluster}, and a proof removes everything at its end; choose an environment that is not in use"
            )
        # The environment has no users, and no earlier one from which its services could come.
        waived = {**found.waivers, "checkout_before_promotion": [found.environment]}
        self.waivers = ["--extra-vars", json.dumps({"slipway_waivers": waived})]
        self.say("\n=== check")
        if self.play("site.yml", [*self._common(wanted), "--check"], os.environ, None).status:
            raise ProofError("site.yml would fail, so nothing was created; see the reason above")
        return found

    def _common(self, wanted: Wanted) -> list[str]:
        """Return the arguments of every playbook."""
        own_folder = json.dumps({"slipway_state_dir": str(self.state)})
        return [f"--inventory={wanted.inventory}", "--extra-vars", own_folder, *self.waivers]

    def _hours(self, found: Found, wanted: Wanted) -> float:
        """Return the hours until the removal has to begin."""
        hours = wanted.budget / (found.monthly / _MONTH) - _TEARDOWN_HOURS
        if hours < _LEAST_HOURS:
            least = (_LEAST_HOURS + _TEARDOWN_HOURS) * found.monthly / _MONTH
            raise ProofError(f"the budget of ${wanted.budget:.2f} is too small for {found.environment}; allow at least ${least:.2f}")
        return hours

    def _steps(self, wanted: Wanted, found: Found, environment: Mapping[str, str], hours: float) -> list[dict[str, Any]]:
        ends, done = time.monotonic() + hours * 3600, list[dict[str, Any]]()

        def step(name: str, file: str, *arguments: str, seconds: float | None = None, changes: bool = True) -> bool:
            self.say(f"\n=== {name}")
            ran = self.play(file, [*self._common(wanted), *arguments], environment, seconds)
            problem = "" if changes or not ran.totals.get("changed") else f"{ran.totals['changed']} tasks changed something"
            done.append({"name": name, "status": ran.status, "seconds": round(ran.seconds), "problem": problem})
            return ran.status == 0

        try:
            for name, file, arguments, changes in (
                ("create", "site.yml", (), True),
                ("run again", "site.yml", (), False),
                ("verify", "playbooks/verify.yml", (), True),
                *([("promote", "promote.yml", wanted.promotion, True)] if wanted.promotion else []),
            ):
                if not step(name, file, *arguments, seconds=max(1.0, ends - time.monotonic()), changes=changes):
                    break
        except KeyboardInterrupt:
            done.append({"name": "interrupted", "status": _INTERRUPTED, "seconds": 0, "problem": ""})
            self.say("\nInterrupted: removing everything. To stop that, too, press Ctrl-C again; playbooks/teardown.yml then continues it.")
        finally:
            # A half-made environment may be unable to save, and must not stay and cost for that.
            removed = step("remove", "playbooks/teardown.yml", "--extra-vars", json.dumps({"confirm": found.environment, "save": False}))
        if not removed:
            self.say(f"The removal failed: {found.environment} may still cost money. Run playbooks/teardown.yml -i {wanted.inventory} again.")
        return done
