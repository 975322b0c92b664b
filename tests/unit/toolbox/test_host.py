# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host's side of the toolbox, without Python, against an engine that only records its calls."""

from __future__ import annotations

import csv
import itertools
import os
import pty
import random
import re
import shutil
import subprocess
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path

import pytest
import yaml
from support import toolbox
from support.tree import CHECKOUT

ENGINE = r"""#!/bin/sh
printf '%s\000' "$@" >>"$HOME/calls"; printf '\001' >>"$HOME/calls"
case "$1 $2 $*" in
    info*) echo "$DOWN" >&2; [ -z "$DOWN" ] && echo "$FACTS" ;;
    "container inspect"*) cat "$HOME/container" ;;
    "image inspect"*) exit 1 ;;
    create*) echo "true ${5#*=}" >"$HOME/container" ;;
    rm*) rm "$HOME/container" ;;
    *"command.py admit "*) cat >"$HOME/admitted" ;;
    *"command.py busy") echo "${BUSY:-no}" ;;
    *"command.py run "*) exit "${STATUS:-0}" ;;
esac
"""
HOST = ".devcontainer/toolbox/host.sh"
ODD = " ,:\"'$`\\*?[]=-#;&ü"
SHELL = os.environ.get("TEST_SHELL", "/bin/sh")  # such as a bash 3.2


@dataclass(frozen=True)
class Host:
    home: Path
    project: Path

    def types(self, *argv: str, terminal: int | None = None, **variables: str) -> subprocess.CompletedProcess[str]:
        environ = {"HOME": str(self.home), "PATH": str(self.home / "bin"), **variables}
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        streams |= {"stdin": terminal, "stderr": terminal} if terminal else {}
        return subprocess.run(argv, cwd=self.project, env=environ, text=True, timeout=60, check=False, **streams)

    def runs(self, *words: str, **variables: str) -> subprocess.CompletedProcess[str]:
        return self.types(SHELL, HOST, *words, **{"SLIPWAY_TOOLBOX": "yes", **variables})

    def gets(self, name: str, script: str = "") -> None:
        (self.home / "bin" / name).unlink(missing_ok=True)
        (self.home / "bin" / name).write_text(script or "#!/bin/sh\n")
        (self.home / "bin" / name).chmod(0o755)

    def calls(self, verb: str = "") -> list[list[str]]:
        recorded = (self.home / "calls").read_text() if (self.home / "calls").exists() else ""
        return [call.split("\0")[:-1] for call in recorded.split("\1")[:-1] if call.startswith(verb)]

    def option(self, name: str) -> list[str]:
        return [value for option, value in pairwise(self.calls("create")[-1]) if option == name]

    def commands(self) -> list[list[str]]:
        return [call[call.index("run") + 4 :] for call in self.calls("exec") if "run" in call]

    def admitted(self) -> dict[str, tuple[str, bytes | None]]:
        variables = toolbox.program("command").read_variables((self.home / "admitted").read_bytes())
        return {variable.name: (variable.value, variable.content) for variable in variables}


def host_in(folder: Path, name: str = "shop") -> Host:
    host = Host(folder.resolve(), toolbox.write_project(folder.resolve() / name))
    toolbox.link_programs(folder / "bin")
    host.gets("docker", ENGINE)
    host.gets("id", "#!/bin/sh\necho 501\n")
    return host


@pytest.fixture
def host(tmp_path: Path) -> Host:
    return host_in(tmp_path)


def odd_text(chance: random.Random, letters: str = ODD) -> str:
    return "".join(chance.choices(letters, k=12))


@pytest.mark.parametrize("seed", range(4))
def test_paths_words_and_credentials_arrive_unchanged_and_no_argument_has_a_credential(tmp_path, seed: int) -> None:
    chance = random.Random(seed)
    host = host_in(tmp_path, odd_text(chance))
    words = ["echo", "", *(odd_text(chance, ODD + "\n") for _ in range(3))]
    token, key = f"token-{odd_text(chance, ODD + '%s')}\n\n", b"key-" + chance.randbytes(300) + b"\0"
    (tmp_path / "key").write_bytes(key)
    named = {"TOKEN": token, "KEY_FILE": str(tmp_path / "key"), "https_proxy": "http://ada:named@proxy"}
    unnamed = {"VAULT_TOKEN": "unnamed", "SLIPWAY_BUILD_SECRET_A": "unnamed", "GOPROXY": "https://a:unnamed@b"}
    plain = {"PIP_INDEX_URL": "https://mirror/simple", "TERM": "xterm"}

    done = host.runs(*words, SLIPWAY_TOOLBOX_ENV=" ".join(named), STATUS="42", **named, **unnamed, **plain)

    assert (done.returncode, host.commands()) == (42, [words]), done.stderr
    [mount] = csv.reader(host.option("--mount"))
    assert mount == [f"source={host.project}", f"target={host.project}", "type=bind"]
    contents = {"KEY_FILE": key}
    assert host.admitted() == {name: (value, contents.get(name)) for name, value in (named | plain).items()}
    assert not [word for word in ("token-", "key-", "named@") if word in repr(host.calls()) + done.stderr]
    assert "names them: GOPROXY SLIPWAY_BUILD_SECRET_A" in done.stderr


def test_a_variable_may_have_the_name_of_one_in_the_script(host: Host) -> None:
    script = (host.project / HOST).read_text()
    own_names = set(re.findall(r"(?m)(?:^|[ ;])(?:for )?([a-z][a-z_]*)(?:=| in )", script)) | {"COMMAND", "NL", "STALE"}
    assert {"name", "project", "value", "variable", "version"} <= own_names
    given = {name: f"my {name}" for name in own_names}
    assignments = [f"{name}={value}" for name, value in given.items()]
    command = ("/usr/bin/env", *assignments, "./slipway", "toolbox", "true")
    done = host.types(*command, SLIPWAY_TOOLBOX="yes", SLIPWAY_TOOLBOX_ENV=" ".join(given))
    assert done.returncode == 0, done.stderr
    assert host.admitted() == {name: (value, None) for name, value in given.items()}

    unset = host.runs("true", SLIPWAY_TOOLBOX_ENV="project")
    assert ("is not set" in unset.stderr, host.admitted()) == (True, {})


@pytest.mark.parametrize(
    ("variable", "value", "said"),
    [
        ("SLIPWAY_TOOLBOX", "true", "write yes or no"),
        ("SLIPWAY_TOOLBOX", "no", "unset it"),
        ("SLIPWAY_TOOLBOX_ENV", "TOKEN=hush", "only names"),
        ("SLIPWAY_TOOLBOX_ENV", "A $(hush)", "only names"),
        ("SLIPWAY_TOOLBOX_PORTS", "0.0.0.0:80", "as numbers"),
        ("SLIPWAY_TOOLBOX_PORTS", "70000", "can't publish port 70000"),
        ("SLIPWAY_TOOLBOX_FOLDERS", "../gone", "which is no folder"),
        ("SLIPWAY_TOOLBOX_FOLDERS", "/", "can't share /"),
        ("SLIPWAY_TOOLBOX_FOLDERS", "/usr", "has its own /usr"),
        ("SLIPWAY_TOOLBOX_ENV", "PATH", "has its own PATH"),
        ("SLIPWAY_TOOLBOX_ENGINE", "dokcer", "is not installed"),
        ("DOWN", "permission denied", "join the group docker"),
        ("DOWN", "yes", "does not answer"),
        ("FACTS", "  rootless", "sudo podman"),
    ],
)
def test_a_mistake_is_named_before_anything_is_built(host: Host, variable: str, value: str, said: str) -> None:
    done = host.runs("true", **{variable: value})
    assert (done.returncode, said in done.stderr, "hush" in done.stderr) == (125, True, False), done.stderr
    assert host.calls() in ([], [["info"]])


def test_the_inventorys_ports_are_published_on_loopback_only(host: Host) -> None:
    remote = host.project / "inventories/prod/group_vars/all.yml"
    remote.write_text("cluster_provider: eks\ningress_https_port: 443\n")
    host.runs("true", SLIPWAY_TOOLBOX_PORTS="9000 8443")
    published = [value.split(":") for value in host.option("--publish")]
    assert {address for address, _, _ in published} == {"127.0.0.1"}
    assert [int(port) for _, port, _ in published] == [5001, 5002, 8080, 8443, 9000, 16443]
    assert f"_SLIPWAY_RELAYS={''.join(f' {relay}:{port}' for _, port, relay in published)}" in host.option("--env")


PORT_ROLES = {
    **dict.fromkeys(("registry_port", "registry_pull_port"), "registry"),
    **dict.fromkeys(("ingress_http_port", "ingress_https_port"), "ingress"),
    "kind_api_port": "kind",
}
SPELLINGS = (
    ("group_vars/all/NAME.yml", "NAME: PORT # not NAME: 1"),
    ("group_vars/all/NAME.yaml", "'NAME' : \"PORT\"\r\n"),
    ("group_vars/all/deep/NAME", "NAME:\n  &own PORT\nold_NAME: 2\n"),
    ("group_vars/all/NAME.json", '{"NAME":PORT}'),
    ("NAME.yml", "all: {hosts: {localhost: {NAME: PORT, url: 'a:{{ NAME }}'}}}"),
    ("NAME.ini", "; NAME=3\nlocalhost NAME=PORT a=b\n"),
    ("host_vars/localhost/NAME.yml", "NAME: PORT\n"),
)


@pytest.mark.parametrize("seed", range(8))
def test_the_ports_are_those_that_ansible_reads(host: Host, seed: int) -> None:
    chance, inventory = random.Random(seed), host.project / "inventories/local"
    (inventory / "group_vars/all.yml").unlink()
    texts = {"group_vars/all/kind.json": '{"cluster_provider": "kind"}', "group_vars/all.yml.orig": "kind_api_port: 4"}
    wanted = set()
    for name, role in PORT_ROLES.items():
        if chance.random() < 0.2:
            wanted.add(yaml.safe_load((CHECKOUT / f"roles/{role}/defaults/main.yml").read_text())[name])
            continue
        port, (file, text) = chance.randrange(1024, 60000), chance.choice(SPELLINGS)
        wanted.add(port)
        texts[file.replace("NAME", name)] = text.replace("NAME", name).replace("PORT", str(port))
        if file.startswith("host_vars"):
            texts[f"group_vars/all/{name}.yml"] = f"{name}: 5"
    for file, text in texts.items():
        (inventory / file).parent.mkdir(parents=True, exist_ok=True)
        (inventory / file).write_text(text)
    done = host.runs("true")
    assert {int(value.split(":")[1]) for value in host.option("--publish")} == wanted
    assert "plain number" not in done.stderr


@pytest.mark.parametrize("value", ["'{{ base + 443 }}'", "'9{{ number }}43'", "*other", "0x20FB"])
def test_a_port_that_only_ansible_can_tell_is_named(host: Host, value: str) -> None:
    settings = host.project / "inventories/local/group_vars/all.yml"
    settings.write_text(f"cluster_provider: kind\ningress_https_port: {value}\n")
    assert "ingress_https_port of inventories/local is no plain number" in host.runs("true").stderr
    assert len(host.option("--publish")) == len(PORT_ROLES) - 1


@pytest.mark.parametrize(
    ("variable", "value", "said"),
    [
        ("FACTS", " Total Memory: 1.914GiB", "has 2 GiB of memory"),
        ("FACTS", "  memTotal: 2048716800", "has 2 GiB of memory"),
        ("DOCKER_HOST", "ssh://builder", "names another machine"),
        ("https_proxy", "http://127.0.0.1:3128", "names them: https_proxy"),
        ("NAMED", "../bin", "gets NAMED, but not the files"),
        ("NAMED", "~/.kube/config", "gets NAMED, but not the files"),
        ("NAMED", "/bin/sh:/bin/ls", "gets NAMED, but not the files"),
    ],
)
def test_it_warns_of_what_will_not_work_inside(host: Host, variable: str, value: str, said: str) -> None:
    done = host.runs("true", SLIPWAY_TOOLBOX_ENV="NAMED", **{"NAMED": "inventories/local", variable: value})
    assert (done.returncode, said in done.stderr) == (0, True), done.stderr
    assert ("not the files" in done.stderr) == (variable == "NAMED")


@pytest.mark.parametrize(("repository", "shared"), [("shop", "shop"), ("", "shop/deploy")])
def test_a_new_project_sees_its_repository_but_not_the_home_folder(tmp_path, repository: str, shared: str) -> None:
    host = host_in(tmp_path, "shop/deploy")
    assert host.types("git", "init", str(host.home / repository)).returncode == 0
    host.runs("true", SLIPWAY_TOOLBOX_FOLDERS="~/bin")
    sources = [mount[0] for mount in csv.reader(host.option("--mount"))]
    assert sources == [f"source={host.home / folder}" for folder in (shared, "bin")]


def test_a_job_that_stays_outside_says_why_only_if_it_wanted_the_toolbox(host: Host) -> None:
    assert "does not answer" in host.runs("--takes", "make", "test", DOWN="yes").stderr
    assert "does not answer" in host.types("./slipway", "local", "deploy", DOWN="yes").stderr
    assert "make local" in host.types("make", SLIPWAY_TOOLBOX="1", DOWN="yes").stdout


def test_it_asks_once_and_starts_nothing_without_a_yes(host: Host) -> None:
    unasked = host.types("./slipway", "toolbox", "true")
    assert (unasked.returncode, "privileged" in unasked.stderr) == (125, True)
    assert "set SLIPWAY_TOOLBOX" in unasked.stderr
    keyboard, terminal = pty.openpty()
    for answer, status in ((b"\n", 125), (b"y\n", 0)):
        assert not host.calls("build")
        os.write(keyboard, answer)
        assert host.types("./slipway", "toolbox", "true", terminal=terminal).returncode == status
    os.close(keyboard)
    os.close(terminal)
    later = host.types("./slipway", "toolbox", "true")
    assert (later.returncode, later.stderr, len(host.calls("create"))) == (0, "", 1)


def test_a_new_version_replaces_an_idle_container_and_keeps_the_volume(host: Host) -> None:
    host.runs("true")
    volumes = host.option("--volume")
    with (host.project / ".devcontainer/toolbox/start.py").open("a") as source:
        source.write("# newer\n")
    assert "still runs" in host.runs("true", BUSY="yes").stderr
    assert not host.calls("rm")
    assert host.runs("true").returncode == 0
    first, second = (call[-1] for call in host.calls("create"))
    assert (first != second, host.option("--volume"), host.calls("volume")) == (True, volumes, [])


@pytest.mark.parametrize("renamed", ["src/shop", "src", "services/cart", "services"])
def test_a_folder_that_takes_the_place_of_a_renamed_one_gets_mounted(tmp_path: Path, renamed: str) -> None:
    host, further = host_in(tmp_path, "src/shop"), {"SLIPWAY_TOOLBOX_FOLDERS": "~/services/cart"}
    (tmp_path / "services/cart").mkdir(parents=True)
    host.runs("true", **further)
    (tmp_path / renamed / "new-file").touch()
    assert host.runs("true", **further).stderr == ""

    earlier = (tmp_path / renamed).rename(tmp_path / "earlier")
    shutil.copytree(earlier, tmp_path / renamed)

    assert "its data stays" in host.runs("true", **further).stderr
    assert (len(host.calls("create")), host.calls("volume")) == (2, [])


def test_another_order_of_the_folders_keeps_the_container(host: Host) -> None:
    folders = ["services", "services/cart", "services 2"]
    for folder in folders:
        (host.home / folder).mkdir()
    for order in itertools.permutations(folders):
        assert host.runs("true", SLIPWAY_TOOLBOX_FOLDERS=":".join(f"~/{folder}" for folder in order)).returncode == 0
    sources = [mount[0] for mount in csv.reader(host.option("--mount"))]
    assert sources == [f"source={host.home / folder}" for folder in ("shop", "services", "services 2")]
    assert len(host.calls("create")) == 1


def test_another_spelling_of_the_folders_keeps_the_container(host: Host) -> None:
    chance = random.Random(0)
    folders = ["a", "a/in", "a-b", "b c"]
    for folder in folders:
        (host.home / folder).mkdir()
    (host.home / "link").symlink_to(host.home)
    for _ in range(8):
        chance.shuffle(folders)
        starts = chance.choices(["~/", "../", f"{host.home}//", "~/link/", "~/a/../"], k=len(folders))
        ends = chance.choices(["", "/", "/."], k=len(folders))
        spellings = map("".join, zip(starts, folders, ends, strict=True))
        assert host.runs("true", SLIPWAY_TOOLBOX_FOLDERS=":".join(spellings)).returncode == 0
    sources = [mount[0] for mount in csv.reader(host.option("--mount"))]
    assert sources == [f"source={host.home / folder}" for folder in ("shop", "a", "a-b", "b c")]
    assert len(host.calls("create")) == 1


@pytest.mark.parametrize("spelling", ["~/link/..", "../link/../in/..", "~/link/../../a"])
def test_the_parent_of_a_link_is_that_of_its_target(host: Host, spelling: str) -> None:
    (host.home / "a/in").mkdir(parents=True)
    (host.home / "link").symlink_to("a/in")
    assert host.runs("true", SLIPWAY_TOOLBOX_FOLDERS=spelling).returncode == 0
    sources = [mount[0] for mount in csv.reader(host.option("--mount"))]
    assert sources == [f"source={host.home / folder}" for folder in ("shop", "a")]


ANSIBLE, BUILDER = ("python3", "ansible-playbook"), ("apt-get", "buildah", "mmdebstrap")


@pytest.mark.parametrize(
    ("programs", "has_toolbox", "inside", "outside"),
    [
        ((), False, "make local|make test|make molecule|slipway prod status", "make|make help|make lint|make locl"),
        ((), False, "slipway --help", "make local --check|slipway completion bash"),
        (ANSIBLE, False, "slipway local deploy", "slipway local status|slipway local deploy --check"),
        (ANSIBLE, False, "slipway prod deploy", "slipway prod status"),
        (ANSIBLE, True, "slipway local status|make lint", "slipway prod approve v1|slipway local key ada"),
        ((*ANSIBLE, *BUILDER), True, "slipway local deploy", "slipway prod deploy|slipway prod ship v1"),
    ],
)
def test_it_takes_the_jobs_that_the_machine_cannot_do(host: Host, programs, has_toolbox, inside, outside) -> None:
    for name in programs:
        host.gets(name)
    if has_toolbox:
        host.runs("true")
    statuses = {}
    for job in (*inside.split("|"), *outside.split("|")):
        state = str(host.home / (".local/state" if has_toolbox else job))
        statuses[job] = host.runs("--takes", *job.split(), XDG_STATE_HOME=state).returncode
    assert statuses == dict.fromkeys(inside.split("|"), 0) | dict.fromkeys(outside.split("|"), 1)


def test_the_machine_tries_itself_without_an_engine_or_a_consent_to_tests(host: Host) -> None:
    assert host.runs("--takes", "make", "test", SLIPWAY_TOOLBOX="").returncode == 1
    assert host.runs("--takes", "make", "local", SLIPWAY_TOOLBOX="no").returncode == 1
    assert host.runs("--takes", "make", "local", DOWN="yes").returncode == 1
    host.runs("true")
    assert host.runs("--takes", "make", "test", DOWN="yes").returncode == 1


def test_root_on_debian_never_asks_the_engine(host: Host) -> None:
    host.gets("id", "#!/bin/sh\necho 0\n")
    host.gets("apt-get")
    host.gets("python3", '#!/bin/sh\necho "$@"\n')
    assert host.types("./slipway", "local", "deploy", SLIPWAY_TOOLBOX="yes").stdout == "./slipway local deploy\n"
    assert "scripts/bootstrap local" in host.types("make", "-n", "local", SLIPWAY_TOOLBOX="yes").stdout
    assert not host.calls()


def test_make_and_slipway_pass_their_words_on(host: Host) -> None:
    assert host.types("make", "local", "verify", "ARGS=--tags 'a b'", "SLIPWAY_TOOLBOX=yes").returncode == 0
    assert r"ARGS=--tags\ 'a\ b'" in host.admitted()["MAKEFLAGS"][0]
    assert host.types("./slipway", "local", "logs", "a b", STATUS="2").returncode == 2
    assert host.commands() == [["make", "local", "verify"], ["./slipway", "local", "logs", "a b"]]


def test_the_removal_takes_only_its_own_files(host: Host) -> None:
    host.runs("true")
    state, copies = host.home / "state", host.project / ".slipway"
    for name in ("local/tls/ca.crt", "prod/summary.json"):
        (state / name).parent.mkdir(parents=True)
        (state / name).write_text("the toolbox's")
    toolbox.program("project").copy_out(state, copies)
    os.utime(copies / "prod/summary.json", (2**32, 2**32))
    (copies / "link").symlink_to(host.project)
    with (copies / "toolbox-copies.txt").open("a") as listing:
        listing.write(f"../Makefile\n{host.project}/Makefile\nlink/Makefile\n")

    assert "--confirm" in host.runs("--remove").stderr
    assert not host.calls("rm")
    assert host.runs("--remove", "--confirm").returncode == 0

    assert sorted(path.name for path in copies.iterdir()) == ["link", "prod"]
    assert (host.project / "Makefile").exists()
    assert [call[:2] for call in host.calls("volume")][-1] == ["volume", "rm"]
    assert host.types("./slipway", "toolbox", "true").returncode == 125
