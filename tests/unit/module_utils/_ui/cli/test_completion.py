# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Tab key, in the real shells, and the services that help and completion know without Ansible."""

import os
import select
import shutil
import subprocess
import sys

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import VERBS
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import session
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import completion
from support.tree import CHECKOUT

SERVICES = "password: !vault x\nslipway_services:\n  - {name: shop, source: '{{ here }}'}\n  - name: '{{ other }}'\n  - name: $(id)\n"


@pytest.fixture
def project(tmp_path):
    for name, text in {"hosts.yml": "all: {}", "group_vars/a.yml": "slipway_services: [", "group_vars/all.yml": SERVICES}.items():
        (tmp_path / "inventories/prod" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "inventories/prod" / name).write_text(text)
    shutil.copy(CHECKOUT / "slipway", tmp_path)
    (tmp_path / "the plan.json").touch()
    return tmp_path


def offered(text):
    return completion.candidates(text.split(" "), ["local", "prod"], lambda _: ["shop", "stock"])


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("p", "prod"),
        ("completion ", "bash zsh"),
        ("in", "init"),
        ("init ", ":files"),
        ("init shop --ch", "--check"),
        ("init shop --file ", ":files"),
        ("prod roll", "rollback rollout"),
        ("prod rollout --service shop a", "abort"),
        ("prod logs -f --since=2h s", "shop stock"),
        ("prod logs shop ", ""),
        ("prod promote v1 --service = st", "stock"),
        ("prod promote v1 --service=st", "stock"),
        ("prod teardown --confirm ", "prod"),
        ("prod clone --from ", "local prod"),
        ("prod secret unset sh", "shop"),
        ("prod approve --key k", ":files"),
        ("prod run shop -- ls --pro", ":files"),
        ("prod reject localhost : 5001/shop @ sha256 : ab --rea", "--reason"),
        ("prod approve v1 --plan-hash sha256 : ab --si", "--signer"),
        ("prod nothing ", ""),
    ],
)
def test_candidates(text, words):
    assert offered(text) == words.split()


def test_every_option_is_offered():
    for name, verb in VERBS.items():
        assert offered(f"prod {name} --") == sorted(f"--{option}" for option in ["help", *verb.options])


def test_services_come_from_the_inventorys_files(project):
    assert session.named_services(project, session.inventories(project), "prod") == ["shop"]


@pytest.mark.slow
@pytest.mark.parametrize("shell", [["bash", "--norc", "-i"], ["zsh", "-f", "-i"]], ids=lambda shell: shell[0])
def test_the_tab_key(project, shell):
    if not shutil.which(shell[0]):
        pytest.skip(f"{shell[0]} is not installed")
    environ = {"PATH": f"{sys.prefix}/bin:/usr/bin:/bin", "HOME": str(project), "TERM": "vt100", "ANSIBLE_COLLECTIONS_PATH": str(CHECKOUT / "collections")}
    assert "./slipway prod logs shop --follow" in subprocess.check_output(["./slipway", "--help"], cwd=project, env=environ, text=True)
    keyboard, terminal = os.openpty()

    def typed(keys):
        """Run `printf` with the completed line as its arguments: Ctrl-A goes to the line's start."""
        os.write(keyboard, f"{keys}\x01printf '%s|' \x05 $((6*7))\n".encode())
        seen = b""
        while b"|42|" not in seen:
            assert select.select([keyboard], [], [], 60)[0], seen
            seen += os.read(keyboard, 9999)
        return seen.decode()

    with subprocess.Popen(["setsid", "--ctty", *shell], cwd=project, env=environ, stdin=terminal, stdout=terminal, stderr=terminal) as process:
        try:
            os.write(keyboard, f'eval "$(./slipway completion {shell[0]})"; echo $((6*7))ready\n'.encode())
            seen = b""
            while b"42ready" not in seen:
                assert select.select([keyboard], [], [], 60)[0], seen
                seen += os.read(keyboard, 9999)
            assert "./slipway|prod|promote|v1|--service=shop|--plan|the plan.json|" in typed("./slipway p\tprom\tv1 --service=s\t--pla\tth\t")
            (project / "my shop (old)").symlink_to(".")
            quoted = (r"my\ shop\ \(old\)/slipway", '"my shop (old)/slipway"', "'my shop (old)'/slipway")
            for door in (*quoted, "$HOME/slipway", '"${HOME}"/slipway', "~/slipway"):
                assert "slipway|prod|promote|" in typed(f"{door} prod prom\t"), door
            typed("$(>ran)/slipway prod prom\t\x15x y")
            assert not (project / "ran").exists()
        finally:
            process.kill()
            os.close(keyboard)
            os.close(terminal)
