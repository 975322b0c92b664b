# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Type README's `make local` on an ordinary machine: a guest whose Docker has started first.

Each test builds on the one before. After a failure the guest keeps running: commands.log and console.log in its folder
show what happened, and `-k removal` ends it. To fill the guest's caches, the quick start runs once on this machine,
so the environment `local` must not exist here.
"""

from __future__ import annotations

import json
import re
import shutil
import tempfile
from pathlib import Path

import pytest
from support.guest import disk, warm
from support.guest.machine import Guest
from support.shell import clone_checkout
from support.waiting import until

pytestmark = pytest.mark.in_order

PLACE = Path(tempfile.gettempdir(), "slipway-ordinary-machine")
GUEST = Guest(PLACE / "guest")
PODMAN = "platform/.venv/bin/python platform/scripts/podman.py"
KUBECTL = "platform/.slipway/local/bin/kubectl --kubeconfig platform/.slipway/local/kubeconfig"
TIMEOUTS = " ".join(f"-e {role}_timeout=400" for role in ("kind", "ingress", "postgres", "redis", "release"))
NODES = [f"slipway-local-{name}" for name in ("control-plane", "worker", "worker2")]
FILTERS_BRIDGES = "/proc/sys/net/bridge/bridge-nf-call-iptables"


def make(target, arguments=""):
    return GUEST.types(f"cd platform && make {target} ARGS='{TIMEOUTS} {arguments}'")


def made(target, arguments=""):
    done = make(target, arguments)
    assert done.returncode == 0, done.stdout
    assert "unbound variable" not in done.stdout
    assert "[WARNING]" not in done.stdout
    return done.stdout


def page(sample, path="/"):
    authority = "platform/.slipway/local/tls/ca.crt"
    return GUEST.output(f"curl --silent --show-error --fail --cacert {authority} https://{sample}.localhost:8443{path}")


def visits():
    return json.loads(page("hello", "/api/greeting"))["visits"]["total"]


def rules():
    """Return the rules of the firewall, without counters and comments."""
    return GUEST.output(r"iptables-save | grep '^-A\|^:' | sed 's/ \[.*//' | sort")


def test_the_guest_is_an_ordinary_machine():
    assert not GUEST.is_running, f"the guest of an earlier run stands; remove it: pytest {__file__} -k removal"
    shutil.rmtree(PLACE, ignore_errors=True)
    for folder in (PLACE / "home", GUEST.folder):
        folder.mkdir(mode=0o700, parents=True)
    clone = clone_checkout(PLACE)
    warm.fill(clone, PLACE / "home")
    disk.install(PLACE / "root", "bookworm", clone)
    disk.pack(PLACE / "root", GUEST.folder)
    GUEST.start()
    GUEST.output("systemctl is-system-running --wait && systemctl is-active docker && command -v crun")
    assert GUEST.output("stat --file-system --format %T /sys/fs/cgroup") == "cgroup2fs"
    assert GUEST.output("cat /sys/module/apparmor/parameters/enabled") == "Y"
    assert GUEST.output(f"iptables -S FORWARD | head -n 1; cat {FILTERS_BRIDGES}") == "-P FORWARD DROP\n1"
    (PLACE / "rules").write_text(rules())


def test_the_quick_start_serves_both_samples():
    assert "local is available at https://hello.localhost:8443/" in made("local")
    assert "Hello, world!" in page("hello")
    assert page("herald")
    assert GUEST.output(f"{PODMAN} inspect --format '{{{{.OCIRuntime}}}}' {' '.join(NODES)}").split() == ["runc"] * 3
    scopes = f"libpod-{'?' * 64}.scope"
    assert set(GUEST.output(f"systemctl show --property TasksMax --value '{scopes}'").split()) == {"infinity"}


def test_the_firewall_is_open_only_within_the_clusters_bridge():
    bridge = GUEST.output(f"{PODMAN} network inspect --format '{{{{.NetworkInterface}}}}' slipway-local")
    forward = GUEST.output("iptables -S FORWARD").splitlines()
    (ours,) = [rule for rule in forward if "Slipway" in rule]
    assert ours.startswith(f"-A FORWARD -i {bridge} -o {bridge} ")
    assert forward[0] == "-P FORWARD DROP"


def test_a_second_run_changes_nothing():
    assert "changed=0 " in made("local")
    assert "changed=0 " in made("local", "--check")


def test_a_firewall_that_cuts_pods_off_stops_the_run_and_is_named():
    GUEST.output("nft 'add table inet own; add chain inet own between { type filter hook forward priority 0; }'")
    GUEST.output("nft add rule inet own between ip saddr 10.244.0.0/16 drop")
    try:
        done = make("local", "--tags kind")
    finally:
        GUEST.output("nft delete table inet own")
    assert done.returncode != 0
    assert "can't connect to a pod on slipway-local-control-plane" in done.stdout
    assert "cause: the firewall's table own in nftables drops the packets between the nodes" in done.stdout
    # The rule has also cut hello off from its database.
    until(visits, 600, "hello has reconnected to its database", despite=(AssertionError,))


def test_the_shutdown_halts_the_nodes_cleanly():
    (PLACE / "visits").write_text(str(visits()))
    GUEST.shut_down()
    GUEST.start()
    journal = GUEST.output("journalctl --boot -1 --output short-monotonic _PID=1")
    ending = journal[journal.index("Stopped target multi-user.target") :]
    moments = [float(moment) for moment in re.findall(r"^\[ *([\d.]+)\]", ending, re.MULTILINE)]
    assert moments[-1] - moments[0] < 45, ending
    assert not re.search("timed out|SIGKILL", ending), ending
    for node in NODES:
        assert "Halting system." in GUEST.output(f"{PODMAN} logs --tail 5 {node}")


def test_the_data_comes_back_after_the_reboot():
    made("local")
    assert visits() > int((PLACE / "visits").read_text())
    assert page("herald")
    log = GUEST.output(f"{KUBECTL} --namespace postgres logs postgres-0 --container postgres")
    assert "database system was shut down at" in log


def test_the_samples_answer_where_bridges_are_not_filtered():
    """As on a machine without Docker, nodes then reach pods from their own addresses."""
    GUEST.output(f"echo 0 >{FILTERS_BRIDGES}")
    assert "changed=0 " in made("local", "--tags kind")
    assert "Hello, world!" in page("hello")
    assert page("herald")


def test_the_teardown_leaves_nothing():
    assert "gone: the cluster" in made("local-down")
    assert rules() == (PLACE / "rules").read_text()
    left = {
        "units": "systemctl list-units --all --no-legend 'slipway-*' 'libpod-*'",
        "interfaces": "ip -brief link | grep 'podman\\|veth'",
        "mounts": "grep 'slipway\\|netns-' /proc/mounts",
        "processes": "ps -e -o comm | grep -E 'conmon|aardvark|kube|registry|traefik|postgres'",
        "volumes": "find .local/share/slipway/containers/volumes -mindepth 1 -type d",
        "containers": f"{PODMAN} ps --all --external --quiet",
    }
    assert {name: GUEST.types(line).stdout for name, line in left.items()} == dict.fromkeys(left, "")
    GUEST.output("systemctl is-active docker")


def test_removal():
    GUEST.kill()
    if (PLACE / "platform/.slipway/local/kind").exists():  # the run that fills the caches was interrupted
        warm.remove(PLACE / "platform", PLACE / "home")
    shutil.rmtree(PLACE, ignore_errors=True)
