# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The project's tooling: commands, packages, and the messages on a machine that lacks a prerequisite."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import sysconfig
import tarfile
from fnmatch import fnmatch
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.machine import PROGRAMS
from packaging.specifiers import SpecifierSet
from support.tree import CHECKOUT, load_yaml, project_files, relative, script

BOOTSTRAP = CHECKOUT / "scripts/bootstrap"


def pins(name: str) -> dict[str, str]:
    return dict(re.findall(r"^([\w.-]+)==([^ ;\\]+)", (CHECKOUT / name).read_text(), re.MULTILINE))


def bounds(name: str) -> list[str]:
    return [line for line in (CHECKOUT / name).read_text().splitlines() if line and not line.startswith(("#", "-r"))]


def debian_packages() -> dict[str, str]:
    """Group by package."""
    lines = [line.split() for line in bounds("scripts/debian-packages.txt")]
    return {package: group for package, group, *_ in lines}


# --- packages


def test_what_is_tested_is_what_runs() -> None:
    runtime, development = pins("requirements.lock"), pins("scripts/requirements-dev.lock")
    different = {name: (version, development.get(name)) for name, version in runtime.items() if development.get(name) != version}
    assert not different, f"requirements.lock and scripts/requirements-dev.lock differ: {different}; run make lock"


@pytest.mark.parametrize(
    ("requirements", "lock"),
    [(f"{name}.txt", f"{name}.lock") for name in ("requirements", "scripts/requirements-dev")],
)
def test_every_requirement_has_a_lower_bound_and_a_pin(requirements: str, lock: str) -> None:
    names = [re.fullmatch(r"([\w.-]+)(?:\[\w+\])?>=[\d.]+(?:; .+)?", line) for line in bounds(requirements)]
    assert all(names), f"{requirements}: only lower bounds, name>=version"
    missing = {name[1].lower() for name in names if name} - {name.lower() for name in pins(lock)}
    assert not missing, f"{lock} does not pin {', '.join(sorted(missing))}; run make lock"


def test_collections_have_the_same_lower_bounds_everywhere_and_the_installed_ones_meet_them() -> None:
    wanted = {each["name"]: each["version"] for each in load_yaml(CHECKOUT / "requirements.yml")["collections"]}
    assert load_yaml(CHECKOUT / "galaxy.yml")["dependencies"] == wanted
    for name, bound in wanted.items():
        manifest = Path(sysconfig.get_path("purelib"), "ansible_collections", *name.split("."), "MANIFEST.json")
        installed = json.loads(manifest.read_text())["collection_info"]["version"]
        assert SpecifierSet(bound).contains(installed), f"{name} {installed} is installed, and requirements.yml asks for {bound}"


def test_an_execution_environment_gets_the_same() -> None:
    assert bounds("meta/ee-requirements.txt") == [line for line in bounds("requirements.txt") if not line.startswith("ansible-core")]
    system = [line.split(" ") for line in bounds("meta/ee-bindep.txt")]
    debian, rpm = ([name for name, where in system if where == f"[platform:{kind}]"] for kind in ("dpkg", "rpm"))
    assert debian == [package for package, group in debian_packages().items() if group in ("base", "cluster", "tests")]
    assert {"git-core", "buildah"} <= set(rpm)
    assert len(debian) + len(rpm) == len(system)


def test_every_program_that_is_looked_for_is_installed() -> None:
    essential = {"apt", "dpkg"}
    wanted = {f"_environment/model/machine.py ({program})": package for program, package in PROGRAMS.items()}
    for path in project_files():
        if relative(path).startswith("plugins/") and path.suffix == ".py":
            searches = re.findall(r'(?<!aws\.)find\("([\w-]+)", "([\w-]+)"\)', path.read_text())
            wanted |= {f"{relative(path)} ({program})": package for program, package in searches}
    missing = {where: package for where, package in wanted.items() if package not in {*debian_packages(), *essential}}
    assert not missing, f"scripts/debian-packages.txt lacks {missing}"


# --- what stays on the machine

OF_ONE_PERSON = (
    "ada.key",
    "inventories/prod/ci.key",
    "inventories/keys/root.pem",
    "client.p12",
    "kubeconfig",
    "prod.kubeconfig",
    "plan.json",
    "prod-plan.json",
)


def test_neither_git_nor_ansible_galaxy_takes_keys_and_plans(tmp_path: Path) -> None:
    (tmp_path / ".gitignore").write_text((CHECKOUT / ".gitignore").read_text())
    subprocess.run(["git", "init", "--quiet", tmp_path], check=True)
    for name in (*OF_ONE_PERSON, "inventories/keys/ada.pub", "tests/fixtures/cosign/ada.key"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    added = subprocess.run(["git", "add", "--verbose", "."], cwd=tmp_path, capture_output=True, text=True, check=True).stdout
    assert re.findall("'(.+)'", added) == [".gitignore", "inventories/keys/ada.pub", "tests/fixtures/cosign/ada.key"]
    ignored = load_yaml(CHECKOUT / "galaxy.yml")["build_ignore"]
    assert [name for name in OF_ONE_PERSON if not any(fnmatch(name, pattern) for pattern in ignored)] == []


@pytest.mark.slow
def test_the_built_collection_has_only_what_an_installed_one_needs(tmp_path: Path) -> None:
    command = [Path(sys.executable).with_name("ansible-galaxy"), "collection", "build", "--output-path", tmp_path, CHECKOUT]
    subprocess.run(command, capture_output=True, check=True, timeout=120)
    with tarfile.open(next(tmp_path.glob("*.tar.gz"))) as built:
        names = {name for name in built.getnames() if "_cache/" in f"{name}/" or "/" not in name}
    documents = {"CHANGELOG.md", "CONTRIBUTING.md", "COPYING", "LICENSES", "README.md", "SECURITY.md", "docs", "examples", "inventories"}
    documents |= {"changelogs"}
    code = {"certificates.yml", "meta", "playbooks", "plugins", "promote.yml", "roles", "site.yml", "teardown.yml"}
    packages = {"requirements.lock", "requirements.txt", "requirements.yml"}
    of_new_projects = {".devcontainer", ".gitattributes", ".gitignore", "ansible.cfg", "slipway"}  # new.yml writes them
    assert names == documents | code | packages | of_new_projects | {"FILES.json", "MANIFEST.json"}, (
        "what is only of use in a checkout belongs in build_ignore of galaxy.yml"
    )


# --- commands


def test_help_lists_every_target() -> None:
    text = (CHECKOUT / "Makefile").read_text()
    targets = set(re.findall(r"^\.PHONY: (.+)$", text, re.MULTILINE)) - {"machine testable python runtime"}
    shown = subprocess.run(["make", "--no-print-directory", "help"], cwd=CHECKOUT, capture_output=True, text=True, check=True, timeout=20).stdout
    assert set(re.findall(r"^  make (\S+)", shown, re.MULTILINE)) == targets


@pytest.mark.parametrize(
    ("markup", "markdown"),
    [
        ("Set O(name) to V(a(b\\)) or C(x|y).", "Set `name` to `a(b)` or `x|y`."),
        (
            "See M(slipway.platform.release), L(the spec,https://spec.test/) and B(mind) I(this).",
            "See `slipway.platform.release`, [the spec](https://spec.test/) and **mind** *this*.",
        ),
    ],
)
def test_ansible_markup_becomes_markdown(markup: str, markdown: str) -> None:
    assert script("docs").markdown(markup) == markdown


# --- bootstrap: what a machine that lacks something is told


BOOTSTRAP_FILES = (
    "scripts/bootstrap",
    "scripts/collections.lock",
    "scripts/debian-packages.txt",
    "requirements.lock",
    "scripts/requirements-dev.lock",
    "requirements.yml",
)


def bootstrap(
    tmp_path: Path, *arguments: str, programs: dict[str, str] | None = None, uid: int = 0, system: str = "debian 12", **env: str
) -> subprocess.CompletedProcess[str]:
    """Run scripts/bootstrap where only basic programs and ``programs`` (name: shell script) exist."""
    folder = tmp_path / "bin"
    folder.mkdir(exist_ok=True)
    for name in ("awk", "bash", "cut", "dirname", "env", "grep", "ln", "mkdir", "readlink", "rm", "sed", "tail", "touch"):
        if not (folder / name).exists():
            (folder / name).symlink_to(next(Path(path) / name for path in os.defpath.split(":") if (Path(path) / name).exists()))
    release = 'ID={}\nVERSION_ID="{}"'.format(*system.split())
    cat = f'[ "$1" = /etc/os-release ] || exec /bin/cat "$@"; echo \'{release}\''
    for name, code in ({"id": f"echo {uid}", "cat": cat} | (programs or {})).items():
        (folder / name).write_text(f"#!/bin/sh\n{code}\n")
        (folder / name).chmod(0o755)
    copy = tmp_path / "checkout"
    if not copy.exists():
        (copy / "scripts").mkdir(parents=True)
        for name in BOOTSTRAP_FILES:
            (copy / name).symlink_to(CHECKOUT / name)
    return subprocess.run(
        ["bash", str(copy / "scripts/bootstrap"), *arguments],
        env={"PATH": str(folder), "XDG_CACHE_HOME": str(tmp_path / "cache"), "HOME": str(tmp_path)} | env,
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


# dpkg-query as on a machine with these packages.
def dpkg(*installed: str) -> dict[str, str]:
    return {"dpkg-query": "\n".join(f"echo 'ii  {package}'" for package in installed), "apt-get": 'echo "$@" >>"$HOME/apt"; exit ${APT_STATUS:-0}'}


EVERYTHING = dpkg(*debian_packages())
OLD_PYTHON = {"python3": 'case "$*" in *ensurepip*) echo 3.9.2 >&2; exit 1;; esac; echo "Python 3.9.2"'}


def test_missing_packages_are_installed_in_one_call(tmp_path: Path) -> None:
    done = bootstrap(tmp_path, programs=dpkg(*(set(debian_packages()) - {"podman", "runc"})) | OLD_PYTHON, SLIPWAY_PYTHON="/nowhere")
    calls = (tmp_path / "apt").read_text().splitlines()
    assert len(calls) == 2, done.stderr
    assert calls[0].endswith("update")
    assert calls[1].endswith("install --yes --no-install-recommends --no-remove podman runc")


def test_nothing_is_installed_where_nothing_is_missing(tmp_path: Path) -> None:
    bootstrap(tmp_path, programs=EVERYTHING | OLD_PYTHON, SLIPWAY_PYTHON="/nowhere")
    assert not (tmp_path / "apt").exists()


def test_who_is_not_root_is_told_what_to_type(tmp_path: Path) -> None:
    done = bootstrap(tmp_path, programs=dpkg(*(set(debian_packages()) - {"podman", "runc"})), uid=1000)
    assert done.returncode == 1
    assert "sudo apt-get update && sudo apt-get install --yes --no-install-recommends --no-remove podman runc" in done.stderr
    assert not (tmp_path / "apt").exists()


def test_a_silent_debian_registry_is_named(tmp_path: Path) -> None:
    done = bootstrap(tmp_path, programs=dpkg(), APT_STATUS="100")
    assert done.returncode == 1
    assert "Debian's package registry did not answer" in done.stderr
    assert "/etc/apt/sources.list" in done.stderr


def installed(tmp_path: Path) -> list[str]:
    return (tmp_path / "apt").read_text().partition("--no-remove")[2].split()


@pytest.mark.parametrize("system", ["debian 12", "debian 13", "ubuntu 24.04"])
def test_local_installs_no_tools_for_tests(tmp_path: Path, system: str) -> None:
    bootstrap(tmp_path, "local", programs=dpkg("apt") | {"python3": FAKE_PYTHON}, system=system, SLIPWAY_PYTHON="python3")
    groups = {"base", "cluster"} | ({"mirror"} if "ubuntu" in system else set())
    assert installed(tmp_path) == [package for package, group in debian_packages().items() if group in groups]


def test_a_program_of_another_package_counts(tmp_path: Path) -> None:
    rows = [line.split() for line in bounds("scripts/debian-packages.txt")]
    programs = {program: "exit 0" for _, _, program, *_ in rows if program != "-"}
    bootstrap(tmp_path, "local", programs=dpkg("apt") | programs | {"python3": FAKE_PYTHON}, SLIPWAY_PYTHON="python3")
    assert installed(tmp_path) == [package for package, group, program, *_ in rows if group in ("base", "cluster") and program == "-"]


def test_an_interrupted_installation_is_finished(tmp_path: Path) -> None:
    programs = dpkg(*(set(debian_packages()) - {"podman", "git"})) | {"podman": "exit 0"}
    programs["dpkg-query"] += "\necho 'iU  podman'; echo 'hi  git'"
    bootstrap(tmp_path, programs=programs, SLIPWAY_PYTHON="/nowhere")
    assert installed(tmp_path) == ["podman"]


def test_a_conflict_with_installed_packages_is_explained(tmp_path: Path) -> None:
    apt = 'case "$*" in *install*) echo "E: Packages need to be removed but remove is disabled."; exit 100;; esac'
    done = bootstrap(tmp_path, programs=dpkg("postgresql", "openssh-server") | {"apt-get": apt})
    assert done.returncode == 1
    assert "would have to remove packages" in done.stderr


@pytest.mark.parametrize(("system", "programs"), [("fedora 43", {}), ("ubuntu 22.04", dpkg("apt")), ("debian 11", dpkg("apt"))])
def test_another_system_hears_all_that_it_lacks_before_anything_is_installed(tmp_path: Path, system: str, programs: dict[str, str]) -> None:
    done = bootstrap(tmp_path, programs={"git": "exit 0"} | programs | OLD_PYTHON, system=system, SLIPWAY_PYTHON="python3")
    assert done.returncode == 1
    assert [text for text in (f"this system is {system}", " podman ", "Python 3.11 or newer") if text not in done.stderr] == []
    assert " git " not in done.stderr
    assert ("needs Linux with apt" in done.stderr) == (not programs)
    assert not (tmp_path / "apt").exists()
    assert not (tmp_path / "cache").exists()


@pytest.mark.parametrize(("system", "uid"), [("fedora 43", 0), ("debian 12", 1000)])
def test_the_tests_go_on_where_no_package_can_be_installed(tmp_path: Path, system: str, uid: int) -> None:
    programs = WORKING | dpkg("apt") | {"git": "exit 0"}
    done = bootstrap(tmp_path, "testable", programs=programs, system=system, uid=uid, SLIPWAY_PYTHON="python3")
    assert (done.returncode, " podman " in done.stderr, (tmp_path / "apt").exists()) == (0, True, False), done.stderr
    assert (tmp_path / "checkout/.venv").exists()


def test_another_system_that_lacks_nothing_is_accepted(tmp_path: Path) -> None:
    done = bootstrap(tmp_path, programs=WORKING, system="linuxmint 22", SLIPWAY_PYTHON="python3")
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize(
    ("programs", "chosen", "said"),
    [
        (OLD_PYTHON, "python3", "(3.9.2)"),
        (OLD_PYTHON, "/nowhere/python", "found: none"),
        ({"python3": "echo 'pyenv: python3: command not found' >&2; exit 127"}, "python3", "command not found"),
        ({"python3": "exit 0"}, "python3", "python3 ()"),
    ],
    ids=["too old", "none", "a shim with nothing behind it", "no Python at all"],
)
def test_an_unusable_python_is_named_with_what_to_do(tmp_path: Path, programs: dict[str, str], chosen: str, said: str) -> None:
    done = bootstrap(tmp_path, "python", programs=EVERYTHING | programs, SLIPWAY_PYTHON=chosen)
    assert done.returncode == 1
    assert "Python 3.11 or newer is needed" in done.stderr
    assert said in done.stderr
    assert "SLIPWAY_PYTHON=/path/to/python3" in done.stderr


# A Python whose venv is this stand-in itself, and whose pip answers as told.
FAKE_PYTHON = (
    f'[ "$1" != -I ] || exec {sys.executable} "$@"'
    + """
case "$*" in
  *WHEEL_PKG_DIR*) ;;
  *ensurepip*) echo "$0";;
  *platform*) echo one;;
  "-m venv "*) mkdir -p "$4/bin"; ln -sf "$0" "$4/bin/python"; ln -sf "$(dirname "$0")/uv" "$4/bin/uv";;
  "-m pip config"*) echo "global.index-url='https://user:planted@mirror.test/simple'";;
  "-m pip download"*) folder="${*#*--dest }"; mkdir "${folder%% *}";;
  "-m pip install"*) [ -z "${PIP_SAYS:-}" ] || { echo "$PIP_SAYS"; exit 1; };;
esac
"""
)
WORKING = EVERYTHING | {"python3": FAKE_PYTHON, "uv": 'echo "$@ $UV_DEFAULT_INDEX" >>"$HOME/uv"'}


def test_a_silent_package_registry_is_named_without_its_password(tmp_path: Path) -> None:
    says = "ERROR: connection to https://user:planted@mirror.test/simple/uv/ timed out"
    done = bootstrap(tmp_path, "python", programs=WORKING, SLIPWAY_PYTHON="python3", PIP_SAYS=says)
    assert done.returncode == 1
    assert "the Python package registry https://mirror.test/simple did not answer" in done.stderr
    assert "planted" not in done.stderr
    assert not (tmp_path / "checkout/.venv").exists()


def test_a_full_disk_is_not_taken_for_a_silent_registry(tmp_path: Path) -> None:
    says = "error: Failed to download x; failed to write to file: No space left on device (os error 28)"
    done = bootstrap(tmp_path, "python", programs=WORKING, SLIPWAY_PYTHON="python3", PIP_SAYS=says)
    assert done.returncode == 1
    assert "no room left on a disk" in done.stderr
    assert "XDG_CACHE_HOME" in done.stderr
    assert "did not answer" not in done.stderr


def test_an_environment_is_made_once_linked_and_made_again_after_an_interruption(tmp_path: Path) -> None:
    def run() -> int:
        done = bootstrap(tmp_path, "python", programs=WORKING, SLIPWAY_PYTHON="python3")
        assert done.returncode == 0, done.stderr
        return len((tmp_path / "uv").read_text().splitlines())

    assert run() == 1
    environment = (tmp_path / "checkout/.venv").resolve()
    assert environment.parent == tmp_path / "cache/slipway/venv"
    assert run() == 1, "a finished environment was made again"
    (environment / ".complete").unlink()
    assert run() == 2, "an unfinished environment was taken for a finished one"


def test_the_small_environment_never_replaces_the_full_one(tmp_path: Path) -> None:
    def run(*arguments: str) -> list[str]:
        done = bootstrap(tmp_path, *arguments, programs=WORKING, SLIPWAY_PYTHON="python3")
        assert done.returncode == 0, done.stderr
        return re.findall(r"requirements(?:-dev)?\.lock", (tmp_path / "uv").read_text())

    link, lock = tmp_path / "checkout/.venv", tmp_path / "checkout/scripts/requirements-dev.lock"
    assert run("local") == run("local") == ["requirements.lock"]
    assert run() == ["requirements.lock", "requirements-dev.lock"]
    full = link.resolve()
    link.unlink()
    assert len(run("local")) == 2
    assert link.resolve() == full
    text = lock.read_text()
    lock.unlink()
    lock.write_text(f"{text}# newer\n")
    assert run("local")[2:] == ["requirements-dev.lock"]


def test_uv_uses_the_mirror_that_pip_was_told_about(tmp_path: Path) -> None:
    bootstrap(tmp_path, "python", programs=WORKING, SLIPWAY_PYTHON="python3")
    assert "https://user:planted@mirror.test/simple" in (tmp_path / "uv").read_text()


def test_a_folder_of_someone_elses_is_left_alone(tmp_path: Path) -> None:
    (tmp_path / "checkout/scripts").mkdir(parents=True)
    for name in BOOTSTRAP_FILES:
        (tmp_path / "checkout" / name).symlink_to(CHECKOUT / name)
    (tmp_path / "checkout/.venv").mkdir()
    done = bootstrap(tmp_path, "python", programs=WORKING, SLIPWAY_PYTHON="python3")
    assert done.returncode == 1
    assert "is not a link" in done.stderr
