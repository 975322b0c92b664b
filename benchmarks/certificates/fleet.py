# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare certificate_expiry_info with a loop over community.crypto.x509_certificate_info, for files on hosts.

    .venv/bin/python benchmarks/certificates/fleet.py              10 hosts with 50 files each
    .venv/bin/python benchmarks/certificates/fleet.py --files 5    a quicker run, which has no goal

All hosts are one sshd on loopback, so they share the processors with Ansible. Both playbooks use pipelining, a lasting
connection and a fork for each host. Only ours also finds the files, judges them and writes metrics. The time includes
Ansible's start. The exit status is 1 if the goal was missed.
"""

from __future__ import annotations

import argparse
import json
import resource
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

_HERE = Path(__file__).resolve()
sys.path[:0] = [str(_HERE.parents[1]), str(_HERE.parents[2] / "collections"), str(_HERE.parents[2] / "tests")]

import machine  # noqa: E402  the path is set above
from certificates import measure, tools  # noqa: E402
from support import pki, sshd  # noqa: E402

HOSTS, FILES, MOST_PERCENT = 10, 50, 10
OURS, OTHER = "slipway.platform.certificate_expiry_info", "community.crypto.x509_certificate_info"


@dataclass(frozen=True)
class Timing:
    """``processor``: the seconds of Ansible on the controller, without those of the hosts."""

    seconds: float
    processor: float


def write_hosts(folder: Path, server: sshd.Server, hosts: int, files: int) -> None:
    """Write the files of each host, and the inventory. The other module needs cryptography, so hosts get our Python."""
    ends, authority = datetime.now(UTC) + 80 * pki.DAY, pki.authority()
    inventory = {}
    for host in (f"web{number}" for number in range(hosts)):
        (folder / host).mkdir()
        for number in range(files):
            (folder / host / f"{number}.pem").write_bytes(pki.issue(f"{host}-{number}", authority, ends=ends).pem)
        variables = server.host(ansible_python_interpreter=sys.executable, ansible_pipelining=True)
        variables["ansible_ssh_args"] += f" -o ControlMaster=auto -o ControlPersist=30 -o ControlPath={folder}/{host}.s"
        inventory[host] = variables
    (folder / "hosts.yml").write_text(json.dumps({"all": {"hosts": inventory}}))


def tasks(folder: Path, hosts: int, files: int) -> dict[str, list[dict[str, Any]]]:
    """Return the tasks of each tool. They fail unless every certificate was read."""
    own = f"{folder}/{{{{ inventory_hostname }}}}"
    joining = {
        OURS: {"registered": {"variable": "checked"}, "textfile": f"{folder}/certificates.prom"},
        "delegate_to": "localhost",
        "run_once": True,
        "register": "joined",
        "failed_when": f"joined.summary.by_verdict.ok != {hosts * files}",
    }
    return {
        OURS: [{OURS: {"files": [f"{own}/*.pem"], "remote_src": True}, "register": "checked"}, joining],
        OTHER: [{OTHER: {"path": f"{own}/{{{{ item }}}}.pem"}, "loop": list(range(files)), "register": "checked"}],
    }


def timed(steps: list[dict[str, Any]], folder: Path, hosts: int) -> Timing:
    (folder / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": steps}]))
    (folder / "ansible.cfg").write_text(f"[defaults]\nforks = {hosts}\n")
    variables = {
        "ANSIBLE_CONFIG": str(folder / "ansible.cfg"),
        "ANSIBLE_COLLECTIONS_PATH": f"{tools.community_crypto()}:{tools.CHECKOUT / 'collections'}",
    }
    started, used = time.monotonic(), _processor_time()
    try:
        tools.run([f"{sys.prefix}/bin/ansible-playbook", "-i", "hosts.yml", "play.yml"], folder, env=variables)
        return Timing(time.monotonic() - started, _processor_time() - used)
    finally:
        for connection in folder.glob("*.s"):
            closing = ["ssh", "-F", "/dev/null", "-O", "exit", "-S", str(connection), "127.0.0.1"]
            subprocess.run(closing, capture_output=True, check=False)


def _processor_time() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--hosts", type=int, default=HOSTS)
    parser.add_argument("--files", type=int, default=FILES, help="on each host")
    options = parser.parse_args()
    print(f"{machine.described()}\n", flush=True)
    with tempfile.TemporaryDirectory(prefix="slipway-fleet-") as scratch, sshd.running(Path(scratch, "sshd")) as server:
        folder = Path(scratch)
        write_hosts(folder, server, options.hosts, options.files)
        playbooks = tasks(folder, options.hosts, options.files)
        timings = {name: timed(steps, folder, options.hosts) for name, steps in playbooks.items()}
    head = [f"{options.hosts} hosts with {options.files} files each", "on the clock", "controller's processor time"]
    rows = [[name, f"{timing.seconds:.1f} s", f"{timing.processor:.1f} s"] for name, timing in timings.items()]
    print(measure.table(head, rows) + "\n")
    percent = 100 * timings[OURS].seconds / timings[OTHER].seconds
    goal = measure.Goal("percent of the loop's time", percent, MOST_PERCENT, most=True)
    has_goal = (options.hosts, options.files) == (HOSTS, FILES)
    print(measure.table(["goal", "measured", "bound", ""], [goal.row()]) if has_goal else f"{percent:.1f} percent")
    print(f"\n{machine.described()}")
    return int(has_goal and not goal.met)


if __name__ == "__main__":
    sys.exit(main())
