# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow README's quick start as a user who has Docker, but neither root nor Python. The cluster runs in the toolbox.

The steps build on each other. After a failure the machine stays, so one step can be repeated with -k.
"""

from __future__ import annotations

import json
import re
import signal
from pathlib import Path

import pytest
from support.documents import sections, transcript
from support.engine import Machine
from support.packages import packaged
from support.waiting import until

pytestmark = pytest.mark.in_order

MACHINE = Machine(Path("/var/tmp/slipway-toolbox-quick-start"))
CLONE = MACHINE.home / "platform"
PAGE = CLONE / "examples/hello/hello/page.html"
QUICK_START = sections("README.md")["Quick start"]
[ADDRESS] = re.findall(r"https://hello\.localhost:\d+/", QUICK_START)
CURL = "curl --silent --show-error --fail --max-time 20 --noproxy '*' --cacert .slipway/local/tls/ca.crt"


def says(line: str, **variables: str) -> str:
    return MACHINE.says(line, CLONE, **variables)


def shows(text: str) -> bool:
    return text in MACHINE.types(f"{CURL} {ADDRESS}", CLONE).stdout


def write_into_the_page(text: str) -> None:
    PAGE.write_text(PAGE.read_text().replace("</main>", f"<p>{text}</p></main>"))


def stored_visits() -> int:
    return int(says("./slipway local psql hello -Atc 'select sum(total) from visits'"))


def test_make_local_serves_both_samples() -> None:
    MACHINE.create_with_a_toolbox(CLONE.name)
    [make_local] = [line for line, _ in transcript(QUICK_START) if line.startswith("make local")]
    addresses = set(re.findall(r"https://(?:hello|herald)\.\S+", says(make_local)))
    assert {address.partition(".")[0] for address in addresses} == {"https://hello", "https://herald"}
    for address in addresses:
        assert says(f"{CURL} {address}")
    assert shows("Hello, world!")


def test_a_second_run_changes_nothing() -> None:
    assert set(re.findall(r"changed=(\d+)", says("make local"))) == {"0"}


def test_the_other_commands_of_the_quick_start() -> None:
    [certificates] = re.findall(r"`(\./slipway [^`]+)`", QUICK_START)
    assert "hello.localhost" in says(certificates)
    # All of `make test` would repeat the rest of CI. Its plan shows that the toolbox can start a cluster.
    plan = says("make test ARGS=--list")
    assert ("molecule" in plan, "skipped" in plan.lower()) == (True, False)


def test_the_hosts_kubectl_reaches_the_cluster() -> None:
    MACHINE.install(packaged("kubernetes-client", "kubectl"))
    kubectl = "kubectl --kubeconfig .slipway/local/kubeconfig --namespace hello"
    deployment = json.loads(says(f"{kubectl} get deployment hello --output json"))
    assert deployment["status"]["readyReplicas"] == 2
    assert says(f"{kubectl} exec deployment/hello -- /usr/bin/python3.11 -c 'print(6 * 7)'") == "42\n"


def test_a_changed_page_is_released() -> None:
    write_into_the_page("Released in the toolbox.")
    says("make local")
    assert shows("Released in the toolbox.")


def test_watch_syncs_a_saved_file_until_ctrl_c(tmp_path: Path) -> None:
    log = tmp_path / "watch.log"
    released_page = PAGE.read_text()
    command = ["./slipway", "local", "watch", "hello"]
    with log.open("w") as output, MACHINE.begins(command, CLONE, output, errors=output) as watch:
        try:
            until(lambda: "hello: syncing" in log.read_text() or watch.poll() is not None, 900, log.read_text)
            write_into_the_page("Saved on the host.")
            until(lambda: shows("Saved on the host."), 120, log.read_text)
        finally:
            MACHINE.signal(watch, signal.SIGINT)
        assert watch.wait(600) in (0, 130), log.read_text()
    PAGE.write_text(released_page)
    until(lambda: shows("Released in the toolbox.") and not shows("Saved on the host."), 120, log.read_text)


def test_all_files_are_the_users() -> None:
    assert MACHINE.not_the_users(CLONE) == []
    assert says("git status --porcelain") == f" M {PAGE.relative_to(CLONE)}\n"


def test_data_and_backups_survive_a_restart_of_the_engine() -> None:
    says("./slipway local backup --point before-the-restart")
    visits = stored_visits()
    assert visits > 0
    MACHINE.stop()
    MACHINE.start()
    says("make local")
    assert stored_visits() >= visits
    assert shows("Released in the toolbox.")
    assert "before-the-restart" in says("./slipway local points hello")


def test_one_command_removes_all_of_it() -> None:
    says("./slipway toolbox --remove --confirm")
    assert (MACHINE.remains(), list(CLONE.glob(".slipway*"))) == ("", [])
    assert not shows("Hello")


def test_removal() -> None:
    MACHINE.remove()
    assert not MACHINE.folder.exists()
