# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run commands in the toolbox of a new project, through a real Docker, as a user without root or Python. No cluster."""

from __future__ import annotations

import os
import pty
import select
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import files, task
from support.engine import Machine
from support.tree import CHECKOUT
from support.waiting import until

pytestmark = pytest.mark.in_order

MACHINE = Machine(Path("/var/tmp/slipway-toolbox-commands"))
PROJECT = MACHINE.home / 'my "shop", №1: $x'
TOOLBOX = "./slipway toolbox"
WAITS = "trap 'echo tidied; exit 9' INT TERM; echo waiting; sleep 600"
SERVER = "env /usr/bin/python3 -m http.server --bind 127.0.0.1 8080"


def says(line: str, **variables: str) -> str:
    return MACHINE.says(line, PROJECT, **variables)


def processes() -> list[str]:
    return says(f"{TOOLBOX} sh -c 'cat /proc/[0-9]*/comm'").split()


def started(*command: str) -> subprocess.Popen[str]:
    return MACHINE.begins(["./slipway", "toolbox", *command], PROJECT, subprocess.PIPE)


def test_the_first_command_needs_a_consent_and_builds_the_toolbox() -> None:
    MACHINE.create()
    task.write(PROJECT, files.small(files.files(CHECKOUT, "shop")))
    MACHINE.give(PROJECT)
    refused = MACHINE.types(f"{TOOLBOX} id -u", PROJECT)
    assert (refused.returncode, "privileged" in refused.stderr, MACHINE.remains()) == (125, True, "")
    assert says(f"{TOOLBOX} id -u", SLIPWAY_TOOLBOX="yes") == "0\n"


def test_streams_and_statuses_are_those_of_the_command() -> None:
    done = MACHINE.types(f"printf 'a\\r\\nb' | {TOOLBOX} sh -c 'od -An -tx1; pwd >&2; exit 75'", PROJECT)
    assert (done.returncode, done.stdout, done.stderr) == (75, " 61 0d 0a 62\n", f"{PROJECT}\n")
    assert MACHINE.types(f"{TOOLBOX} sh -c 'kill $$'", PROJECT).returncode == 143
    assert says(f"{TOOLBOX} head -c 30000000 /dev/zero | wc -c").strip() == "30000000"
    assert says(f"{TOOLBOX} yes | sed 1q") == "y\n"
    assert "yes" not in processes()


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_a_signal_without_a_terminal_reaches_the_command(number: int) -> None:
    with started("sh", "-c", WAITS) as client:
        assert client.stdout.readline() == "waiting\n"
        MACHINE.signal(client, number)
        assert (client.communicate(timeout=60)[0], client.returncode) == ("tidied\n", 9)
    assert "sleep" not in processes()


def test_a_terminal_has_its_size_its_input_and_ctrl_c() -> None:
    keyboard, terminal = pty.openpty()
    subprocess.run(["stty", "cols", "97", "rows", "31"], stdin=terminal, check=True)
    script = 'echo ready; read -r word; echo "got $word in $(stty size)"; exec sleep 600'
    argv = MACHINE.as_user(["./slipway", "toolbox", "sh", "-c", script], PROJECT)
    screen = bytearray()

    def shows(text: bytes) -> bool:
        screen.extend(os.read(keyboard, 4096) if select.select([keyboard], [], [], 0.1)[0] else b"")
        return text in screen

    streams = dict.fromkeys(("stdin", "stdout", "stderr"), terminal)
    with subprocess.Popen(["setsid", "--ctty", "--wait", *argv], **streams) as client:
        for awaited, typed in ((b"ready", b"hi\r"), (b"got hi in 31 97", b"\x03")):
            until(lambda awaited=awaited: shows(awaited), 60, screen.decode)
            os.write(keyboard, typed)
        assert client.wait(60) == 130
    os.close(keyboard)
    os.close(terminal)


def test_only_named_credentials_go_in_and_none_stays() -> None:
    (MACHINE.home / "key").write_text("hush-file")
    variables = {"SLIPWAY_TOOLBOX_ENV": "TOKEN KEY", "TOKEN": "hush-token", "KEY": f"{MACHINE.home}/key"}
    assert says(f"{TOOLBOX} sh -c 'echo $TOKEN $OTHER; cat $KEY'", OTHER="hush", **variables) == "hush-token\nhush-file"
    assert "hush" not in says("docker inspect $(docker ps -q) $(docker image ls -q)")
    search = "env | grep hush; grep -rsl hush /run /root --exclude-dir=outside; echo searched"
    assert says(f"{TOOLBOX} sh -c '{search}'") == "searched\n"


def test_files_are_the_users_and_the_host_reads_certificate_and_kubeconfig() -> None:
    data = "mkdir -p .slipway/local/kind; cd .slipway/local; echo data >kind/db; chown -R 999 kind"
    public = "mkdir tls; echo ca >tls/ca.crt; echo config >kubeconfig; cd ../..; echo backup >.slipway-backups/a"
    says(f"{TOOLBOX} sh -c 'umask 077; {data}; {public}; mkdir new; echo text >new/file'")
    assert MACHINE.not_the_users(PROJECT) == []
    assert says("cat new/file .slipway/local/tls/ca.crt .slipway/local/kubeconfig") == "text\nca\nconfig\n"


def test_a_folder_without_id_mapped_mounts_gets_its_owner_afterwards() -> None:
    folder = MACHINE.home / "ramfs"
    folder.mkdir()
    script = f"mount -t ramfs none {folder} && chown --reference={MACHINE.home} {folder}"
    subprocess.run(MACHINE.as_root(["sh", "-c", script]), check=True)
    owner = says(f"{TOOLBOX} sh -c 'touch {folder}/a; stat -c %u {folder}/a'", SLIPWAY_TOOLBOX_FOLDERS=str(folder))
    assert (owner, says(f"find {folder} ! -user $(id -u)")) == ("0\n", "")


def test_a_port_of_the_inventory_reaches_the_host_and_nobody_else() -> None:
    with started(*SERVER.split()) as client:
        asks = "curl --silent --max-time 5 --noproxy '*' http://{}/new/file"
        until(lambda: MACHINE.types(asks.format("localhost:8080")).stdout == "text\n", 120)
        assert MACHINE.types(asks.format("10.0.2.100:8080")).returncode == 7  # the machine's other address
        address = says("docker inspect --format '{{.NetworkSettings.IPAddress}}' $(docker ps -q)").strip()
        relay = f"{address}:61003"
        assert says(asks.format(relay)) == "text\n"
        neighbour = MACHINE.types(f"docker run --rm $(docker ps --format '{{{{.Image}}}}') {asks.format(relay)}")
        assert neighbour.returncode in (52, 56), neighbour.stderr
        os.killpg(client.pid, signal.SIGTERM)
    until(lambda: MACHINE.types(asks.format("localhost:8080")).returncode)


def test_slipway_and_ansible_run_with_the_hosts_collection() -> None:
    installed = MACHINE.home / ".ansible/collections/ansible_collections"
    installed.mkdir(parents=True)
    MACHINE.clone(".ansible/collections/ansible_collections/slipway/platform")
    for name in ("amazon", "kubernetes"):
        [source] = Path(sys.prefix).glob(f"lib/*/site-packages/ansible_collections/{name}")
        shutil.copytree(source, installed / name, ignore=shutil.ignore_patterns("__pycache__"))
    MACHINE.give(MACHINE.home / ".ansible")
    assert "Usage: ./slipway ENVIRONMENT VERB" in says("./slipway --help")
    assert "play #1" in says(f"{TOOLBOX} ansible-playbook site.yml -i local --list-hosts")
    outside = MACHINE.types("./slipway local status --report /tmp/report.html", PROJECT)
    assert (outside.returncode, "does not see /tmp/report.html" in outside.stderr) == (2, True)


@pytest.mark.parametrize("replaced", ["slipway/platform", "slipway"])
def test_a_collection_that_the_host_installs_anew_arrives(replaced: str) -> None:
    installed = MACHINE.home / ".ansible/collections/ansible_collections"
    shutil.copytree(installed / replaced, MACHINE.home / "newer", symlinks=True)
    shutil.rmtree(installed / replaced)
    (MACHINE.home / "newer").rename(installed / replaced)
    (installed / "slipway/platform/CHANGELOG.md").write_text(replaced)
    changelog = "/usr/share/ansible/collections/ansible_collections/slipway/platform/CHANGELOG.md"
    done = MACHINE.types(f"{TOOLBOX} cat {changelog}", PROJECT)
    # An upgrade by ansible-galaxy must not stop the cluster.
    assert (done.stdout, "restarted" in done.stderr) == (replaced, replaced == "slipway")


def has_its_data() -> bool:
    return says(f"{TOOLBOX} cat .slipway/local/kind/db .slipway-backups/a") == "data\nbackup\n"


def test_data_and_backups_survive_a_restart_of_the_engine() -> None:
    MACHINE.stop()
    MACHINE.start()
    assert has_its_data()


def test_they_survive_a_new_version_of_the_toolbox() -> None:
    before = MACHINE.remains()
    with (PROJECT / ".devcontainer/toolbox/start.py").open("a") as source:
        source.write("# newer\n")
    assert has_its_data()
    assert "# newer" in says(f"{TOOLBOX} cat /opt/toolbox/start.py")
    assert len(MACHINE.remains().split()) == len(before.split())


def test_they_survive_git_clean_and_a_new_clone() -> None:
    says("rm -r .slipway .slipway-backups")
    assert has_its_data()
    shutil.copytree(PROJECT, MACHINE.home / "clone", symlinks=True)
    shutil.rmtree(PROJECT)
    MACHINE.give((MACHINE.home / "clone").rename(PROJECT))
    assert has_its_data()


def test_one_command_removes_all_of_it() -> None:
    says(f"{TOOLBOX} --remove --confirm")
    assert (MACHINE.remains(), list(PROJECT.glob(".slipway*"))) == ("", [])


def test_removal() -> None:
    MACHINE.remove()
    assert not MACHINE.folder.exists()
