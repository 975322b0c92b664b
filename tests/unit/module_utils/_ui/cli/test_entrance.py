# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The file slipway starts wherever ansible-playbook does, and ends as a shell expects."""

import os
import random
import runpy
import shutil
import signal
import subprocess
import sys
from functools import partial
from pathlib import Path

import pytest
from ansible.config.manager import ConfigManager
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import task
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import files
from support.tree import CHECKOUT

ANSIBLE = """
import os, signal, sys, time
if "--version" in sys.argv:
    sys.exit(print(f"  python version = 3.11.7 (main, Jan  1 2027) [GCC 12.2.0] ({sys.executable})"))
if "slipway.platform.access" in sys.argv:  # after Ctrl-C, the script asks where the cluster is
    sys.exit("no cluster")
try:
    print(os.getpid(), flush=True)
    time.sleep(60)
except KeyboardInterrupt:
    time.sleep(0.2)
    print("cleaned up", flush=True)
    sys.exit(99)
"""


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


@pytest.fixture
def project(tmp_path, monkeypatch):
    write(tmp_path / "project/inventories/prod/hosts.yml", "")
    write(tmp_path / "bin/ansible-playbook", f"#!{sys.executable}{ANSIBLE}")
    shutil.copy(CHECKOUT / "slipway", tmp_path / "project")
    for name in [name for name in os.environ if name.startswith("ANSIBLE_")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("HOME", str(tmp_path / "home"))
    monkeypatch.setenv("PATH", f"{tmp_path}/bin:/usr/bin:/bin")
    monkeypatch.setenv("ANSIBLE_COLLECTIONS_PATH", str(CHECKOUT / "collections"))
    monkeypatch.chdir(tmp_path / "project")
    return tmp_path / "project"


def start(*words, **how):
    return subprocess.Popen([sys.executable, "slipway", *words], text=True, **{"stdout": subprocess.PIPE, **how})


@pytest.mark.slow
def test_it_looks_for_collections_where_ansible_does(project, monkeypatch):
    chance, paths = random.Random(78), runpy.run_path(str(project / "slipway"))["collection_paths"]
    places = [project / "ansible.cfg", project.parent / "home/.ansible.cfg", project.parent / "other/ansible.cfg"]
    values = ["here", "../up", "/absolute", "~/mine", "$HOME/mine", "{{CWD}}/own", "a ; comment"]
    named = ["", ".", "../other", str(places[2]), "~/.ansible.cfg", "$HOME/../other/", "gone.cfg", "/gone/ansible.cfg"]
    for _ in range(40):
        project.chmod(chance.choice([0o755, 0o755, 0o777]))
        for place in places:
            place.unlink(missing_ok=True)
            if chance.random() < 0.7:
                line = f"{chance.choice(['collections_path', 'home', '; home'])} = {chance.choice(values)}"
                write(place, chance.choice(["\n", "\r\n"]).join(["[defaults]", line]))
        for name, choices in {"CONFIG": named, "HOME": values[:1], "COLLECTIONS_PATH": values[:3]}.items():
            monkeypatch.setenv(f"ANSIBLE_{name}", chance.choice(choices))
            if chance.random() < (0.2 if name == "CONFIG" else 0.8):
                monkeypatch.delenv(f"ANSIBLE_{name}")
        manager = ConfigManager()
        home = {"ANSIBLE_HOME": manager.get_config_value("ANSIBLE_HOME")}
        assert list(map(os.path.normpath, paths())) == manager.get_config_value("COLLECTIONS_PATHS", variables=home)


def test_ansible_is_told_of_a_collection_beside_the_playbooks(project, monkeypatch):
    (project / "collections").symlink_to(CHECKOUT / "collections")
    code = "import os; print(os.environ['ANSIBLE_COLLECTIONS_PATH'])"
    write(project.parent / "bin/ansible-playbook", f"#!{sys.executable}\n{code}")
    monkeypatch.setenv("ANSIBLE_COLLECTIONS_PATH", "/elsewhere")
    assert start("prod", "status").communicate()[0] == f"{project}/collections:/elsewhere\n"


@pytest.mark.parametrize("form", ["plain", "pip", "wrapper"])
def test_it_takes_ansibles_python_and_not_the_one_beside_it(project, form):
    program = project.parent / "bin/ansible-playbook"
    write(program.with_name("python"), "#!/bin/sh\nexit 9")
    write(program.with_name("real"), program.read_text())
    pip = f"#!/bin/sh\n'''exec' \"{sys.executable}\" \"$0\" \"$@\"\n' '''\nraise SystemExit(9)"
    write(program, {"plain": program.read_text(), "pip": pip, "wrapper": '#!/bin/sh\nexec real "$@"'}[form])
    (project.parent / "other").mkdir()
    (project.parent / "other/python3").symlink_to(Path(sys.executable).resolve())  # without Ansible's packages
    command = [project.parent / "other/python3", "-S", "slipway", "prod", "key", "ada"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.parametrize(("words", "status"), [("--help", 0), ("completion bash", 0), ("prod nothing", 2)])
def test_a_closed_pipe_changes_no_status(project, words, status):
    reading, writing = os.pipe()
    os.close(reading)
    assert start(*words.split(), stdout=writing, stderr=writing).wait() == status
    os.close(writing)


def test_a_full_disk_is_named(project):
    with Path("/dev/full").open("w") as full, start("--help", stdout=full, stderr=subprocess.PIPE) as process:
        said = process.communicate()[1]
    assert (said, process.returncode) == ("slipway: the output can't be written: No space left on device\n", 125)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("send", "number", "status"),
    [
        (os.killpg, signal.SIGINT, 130),
        (os.kill, signal.SIGINT, 130),
        (os.kill, signal.SIGTERM, 143),
        (os.kill, signal.SIGKILL, -9),
    ],
)
def test_a_signal_ends_the_playbook(project, send, number, status):
    heeds = partial(signal.signal, signal.SIGINT, signal.SIG_DFL)  # tests in the background would ignore it
    with start("prod", "deploy", start_new_session=True, preexec_fn=heeds) as process:
        process.stdout.readline()
        send(process.pid, number)
        assert (process.communicate(timeout=50)[0], process.returncode) == ("cleaned up\n" * (status == 130), status)


@pytest.mark.slow
def test_a_new_project_starts_in_a_clone_with_crlf(project):
    made, git = project.parent / "made", ["git", "-c", "user.name=Ada", "-c", "user.email=ada@example.com"]
    task.write(made, files(CHECKOUT, "shop"))
    for words in ("init -q", "add .", "commit -qm first", "clone -q -c core.autocrlf=true . ../clone"):
        subprocess.run([*git, *words.split()], cwd=made, check=True)
    assert "Usage:" in subprocess.check_output(["./slipway", "--help"], cwd=project.parent / "clone", text=True)
