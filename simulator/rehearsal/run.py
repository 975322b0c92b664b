# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepare a rehearsal, run its playbook, report the result and remove it."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import socket
import subprocess
import sys
import urllib.error
import urllib.request
from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any

from simulator import files, playbook
from simulator.permissions import Permissions
from simulator.rehearsal import account, backups, facts, lock, loss, process, report, resolver, role
from simulator.rehearsal.company import Company
from simulator.rehearsal.facts import Folders, RehearsalError
from simulator.world.parts import Component

HERE = Path(__file__).parent
_SECONDS = 30.0
# The user may have variables for a real AWS account. Keep them out of the run.
_USERS_OWN = ("AWS_", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "ALL_PROXY")


@dataclass(frozen=True)
class Wanted:
    """``refuses``: calls outside the permissions of the pipeline's role fail. Otherwise they are only listed."""

    playbook: str = "site.yml"
    arguments: tuple[str, ...] = ()
    faults: Path | None = None
    refuses: bool = True


class Rehearsal:
    """The rehearsal of an environment. ``outside``: this machine's address as the cluster's API sees it; if empty, the machine is in the VPC.

    Raises RehearsalError, ProcessError and WorldError.
    """

    def __init__(self, checkout: Path, environment: str, say: Callable[[str], None] = print, outside: str = "") -> None:
        self.folders, self.say, self.outside = Folders(checkout, environment), say, outside
        if not (self.folders.inventory / "hosts.yml").exists():
            # The guests of local link to its settings.
            there = sorted(each.parent.name for each in (checkout / "inventories").glob("*/hosts.yml") if not (each.parent / "group_vars").is_symlink())
            raise RehearsalError(f"there is no environment {environment or '(none was named)'}; choose one of {', '.join(there)}: make rehearse ENV=prod")

    def run(self, wanted: Wanted) -> int:
        """Rehearse and print the report. Return the playbook's status, or 1 if it succeeded but violated AWS's models or exceeded the role's permissions."""
        ran, asked = self.rehearse(wanted)
        for line in report.lines(ran, asked, self._addresses(process.state(self.folders.world))):
            self.say(line)
        return ran.status or int(bool(asked.violations or asked.missing or asked.lost))

    def rehearse(self, wanted: Wanted) -> tuple[playbook.Ran, report.Asked]:
        """Run the playbook; return its outcome and the calls that AWS got meanwhile."""
        if wanted.faults and not wanted.faults.is_file():
            raise RehearsalError(f"the faults file {wanted.faults} does not exist; see simulator/README.md for its format")
        if not (self.folders.checkout / wanted.playbook).is_file():
            raise RehearsalError(f"there is no playbook {wanted.playbook}; name one such as site.yml or playbooks/teardown.yml")
        self._lock()
        self.have()
        return self.play(wanted)

    def play(self, wanted: Wanted) -> tuple[playbook.Ran, report.Asked]:
        """Like ``rehearse``, for a rehearsal that is prepared already."""
        state, environment = process.state(self.folders.world), self._environment()
        before = _get(state["url"], "calls"), _get(state["url"], "violations")
        faults = f"{state['url']}/_simulator/faults"
        _exchange(urllib.request.Request(faults, method="DELETE"))  # clear the faults of an earlier run
        if wanted.faults:
            _exchange(urllib.request.Request(faults, data=wanted.faults.read_bytes()))
        exemption = role.exemption(self.folders.checkout, wanted.playbook)
        _limit(state["url"], None if exemption else role.permissions(self.folders.checkout, wanted.refuses))
        places, lost = f"{state['url']}/_simulator/world/places", self._lost()
        try:
            with loss.refusing(lost, state["address"], lambda given: _exchange(urllib.request.Request(places, json.dumps(given).encode()))) as refused:
                ran = self._play(wanted, environment)
            asked = _asked(state["url"], len(before[0]), len(before[1]), exemption)
        finally:
            _limit(state["url"], None)  # the user's shell may do anything in this account
        if self.folders.stand_ins.exists():
            self.company().publish(self.folders.state / "results")
        of_pods = [each.partition(":")[0] for each in asked.notes if f"{lost}." in each.partition(":")[0] and "the gate for pods" in each]
        signed = [f"{each.service} {each.operation}" for each in asked.calls if each.region == lost]
        return ran, replace(asked, lost=[*refused, *of_pods, *signed]) if lost else asked

    def lose_region(self) -> None:
        """Destroy the environment's region. The next ``have`` starts an empty cluster for the standby region."""
        self._lock()
        state = process.state(self.folders.world)
        known = facts.read(self.folders.facts) if process.ready(self.folders.world) else None
        if self._lost():
            return
        if known is None or known.standby in ("", known.region):
            raise RehearsalError(f"to lose its region, {self.folders.environment} needs slipway_backups.standby.region, and a rehearsal that has run site.yml")
        self.say(f"Destroying {known.region}.")
        _limit(state["url"], None)
        loss.destroy(account.clients(state["url"], Path(state["credentials_file"]).read_text(), known.region))
        self._machine("machine_absent.yml", Path("localhost,"), rehearsal_keeps_registry=True)
        files.write(self.folders.lost, known.region)

    def _lost(self) -> str:
        return self.folders.lost.read_text() if self.folders.lost.exists() else ""

    def have(self) -> None:
        """Start the stand-ins for AWS, and create the prerequisites of the account."""
        folders = self.folders
        if folders.world.exists() and not process.ready(folders.world) and process.state(folders.world):
            self.say(f"The simulated AWS of {folders.environment} has stopped and lost its resources. Starting with an empty account.")
            self.remove()
        self.say(f"Preparing the simulated AWS: {folders.name}.")
        self._machine(
            "machine.yml", folders.inventory, rehearsal_ports=asdict(facts.ports(folders.ports, folders.environment, _free)), rehearsal_outside=self.outside
        )
        if warning := facts.older_than_eks(**json.loads(folders.versions.read_text())):
            self.say(warning)
        state = process.state(folders.world)
        resolver.ensure(folders.kubeconfig, f"{state['address']}:{state['ports']['dns']}")
        known = facts.read(folders.facts)
        _limit(state["url"], None)  # a run that was killed has left its limit
        assumed = account.prepare(state["url"], Path(state["credentials_file"]).read_text(), known)
        variables_of_company, of_company = self.company().prepare()
        files.write(folders.stand_ins, json.dumps(variables_of_company))
        assumed += of_company
        self.say(f"Assumed to exist in account {known.account}: {'; '.join(assumed) or 'nothing'}.")
        keys = Path(state["credentials_file"]).read_text()
        files.write(folders.credentials, account.with_profile(keys, known.profile) + account.other_profile(state["url"], keys, known))
        region = {"AWS_REGION": known.region, "AWS_DEFAULT_REGION": known.region}  # boto3 reads the second, other clients the first
        variables = "".join(f"export {name}={shlex.quote(value)}\n" for name, value in {**self._environment(), **region}.items())
        whose = f"export AWS_PROFILE={shlex.quote(known.profile)}" if known.profile else "unset AWS_PROFILE"
        files.write(folders.variables, f"{whose}\n{variables}", 0o644)

    def company(self) -> Company:
        state, region = process.state(self.folders.world), facts.read(self.folders.facts).region
        client = account.clients(state["url"], Path(state["credentials_file"]).read_text(), region)
        return Company(client, json.loads((self.folders.around / "company.json").read_text()))

    def _environment(self) -> dict[str, str]:
        """Return the environment variables that connect a run to this simulated AWS."""
        return {**process.state(self.folders.world)["environment"], "AWS_SHARED_CREDENTIALS_FILE": str(self.folders.credentials)}

    def down(self) -> None:
        self._lock()
        self.remove()

    def remove(self) -> None:
        """Remove all processes, containers, networks and folders of the rehearsal."""
        process.stop(self.folders.world)
        self._machine("machine_absent.yml", Path("localhost,"))
        for folder in (self.folders.around, self.folders.state):
            shutil.rmtree(folder, ignore_errors=True)

    def _machine(self, name: str, inventory: Path, **given: Any) -> None:
        self.folders.around.mkdir(parents=True, exist_ok=True, mode=0o700)
        given |= {"rehearsal_name": self.folders.name, "rehearsal_around": str(self.folders.around), "rehearsal_lost": self._lost()}
        local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
        argv = [f"--inventory={inventory}", "--extra-vars", json.dumps({**given, **local}), str(HERE / name)]
        environment = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")}
        log = self.folders.around / "machine.log"
        with log.open("wb") as told:
            status = playbook.ansible(self.folders.checkout, argv, environment, stdin=subprocess.DEVNULL, stdout=told, stderr=told)
        if status:
            why = _last(log.read_text(errors="replace"))
            if not self.folders.facts.exists() and not self.folders.world.exists():  # it failed before anything was created
                shutil.rmtree(self.folders.around)
                raise RehearsalError(why)
            raise RehearsalError(f"{why}\ncreating or removing the simulated AWS failed; the full log is in {log}")

    def _play(self, wanted: Wanted, environment: Mapping[str, str]) -> playbook.Ran:
        """Run the playbook as a user would, but with a separate state folder, so that the real environment's folder stays untouched."""
        ours = {"slipway_state_dir": str(self.folders.state), "eks_api_reachable": not self.outside}
        known = facts.read(self.folders.facts)
        ours |= backups.variables(self.folders.around, known.region, known.account)
        for file in (self.folders.stand_ins, self.folders.around / "waivers.json"):
            ours |= json.loads(file.read_text()) if file.exists() else {}
        argv = [f"--inventory={self.folders.inventory}", "--extra-vars", json.dumps(ours)]
        own = {name: value for name, value in os.environ.items() if not name.upper().startswith(_USERS_OWN)}
        return playbook.run(self.folders.checkout, wanted.playbook, [*argv, *wanted.arguments], {**own, **environment}, self.folders.record)

    def _addresses(self, state: Mapping[str, Any]) -> list[str]:
        summary = self.folders.state / "summary.json"
        services = json.loads(summary.read_text())["services"] if summary.exists() else []
        proxy = state["environment"]["HTTPS_PROXY"]
        asks = [f"curl --proxy {proxy} --cacert {state['ca_file']} {each['url']}" for each in services if each.get("url")]
        kubectl = f"{self.folders.around}/bin/kubectl --kubeconfig {self.folders.state}/kubeconfig get pods --all-namespaces"
        return [*asks, f". {self.folders.variables}    # connects curl, aws and kubectl to {self.folders.environment}:", kubectl] if asks else []

    def _lock(self) -> None:
        name = self.folders.environment
        lock.take(Path(f"/run/slipway/rehearsal-{name}.lock"), f"the rehearsal of {name}")


def _limit(url: str, permissions: Permissions | None) -> None:
    data = json.dumps(asdict(permissions)).encode() if permissions else None
    _exchange(urllib.request.Request(f"{url}/_simulator/permissions", data, method="POST" if data else "DELETE"))


def _asked(url: str, calls: int, violations: int, exemption: str) -> report.Asked:
    world = _get(url, "world")
    parts = [Component(**each) for each in world["parts"]]
    made = report.read_calls(_get(url, "calls")[calls:])
    return report.Asked(made, _get(url, "violations")[violations:], parts, world["reports"], _get(url, "missing"), exemption)


def _get(url: str, what: str) -> Any:
    return _exchange(urllib.request.Request(f"{url}/_simulator/{what}"))


def _exchange(request: urllib.request.Request) -> Any:
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=_SECONDS) as answer:
            return json.load(answer)
    except urllib.error.HTTPError as error:
        with error:
            raise RehearsalError(f"the simulated AWS rejected the request to {request.full_url}: {error.read().decode(errors='replace')}") from None
    except OSError as error:
        raise RehearsalError(f"the simulated AWS does not answer at {request.full_url}: {error}") from None


def _free(port: int) -> bool:
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


def _last(log: str) -> str:
    """Find the error in the output of Ansible."""
    found = re.search(r"(?ms)^\[ERROR\]: (?:Task failed: )?(?:Action failed: )?(.+?)(?:\nOrigin: |\n\n|\Z)", log)
    return found[1] if found else log[-2000:]
