# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""go_program compiles real programs: one of the source itself, and one of a module that go.mod requires."""

from __future__ import annotations

import json
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, elf, platforms
from support.actions import run
from support.playbooks import HERE, ansible_playbook

pytestmark = pytest.mark.slow

FILES = {
    "go.mod": "module example.org/app\n\ngo 1.25.0\n\nrequire example.org/tool v1.2.3\n\nreplace example.org/tool => ./tool\n",
    "main.go": 'package main\n\nvar release string\n\nfunc main() { print("app ", release) }\n',
    "library/library.go": "package library\n",
    "tool/go.mod": "module example.org/tool\n\ngo 1.25.0\n",
    "tool/main.go": 'package main\n\nvar release string\n\nfunc main() { print("tool ", release) }\n',
}
PROGRAMS = [{"name": "app"}, {"name": "tool", "package": "example.org/tool"}]


@pytest.fixture
def source(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A Go module, and a cache without programs; Go's own cache is the usual one, or each test would compile the standard library."""
    go = build_cache.cache_dir() / "go"
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    go.mkdir(parents=True, exist_ok=True)
    build_cache.cache_dir().mkdir(parents=True)
    (build_cache.cache_dir() / "go").symlink_to(go)
    for name, content in FILES.items():
        path = tmp_path / "source" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)
    return tmp_path / "source"


def printed(result: dict[str, Any], name: str) -> str:
    return subprocess.run([result["programs"][name]["path"]], capture_output=True, text=True, check=True).stderr


def test_a_program_for_other_nodes_can_also_run_here(source: Path) -> None:
    other = next(name for name in platforms.TARGETS if platforms.is_foreign(name))
    result = run("go_program", source=str(source), programs=[{"name": "app", "runs_here": True}], architecture=other)
    compiled = result["programs"]["app"]
    assert elf.architecture_of(Path(compiled["path"])) == other
    assert elf.architecture_of(Path(compiled["here"])) == platforms.architecture()


def test_programs_are_compiled_once_for_the_same_source(source: Path) -> None:
    arguments: dict[str, Any] = {"source": str(source), "programs": PROGRAMS, "symbols": {"main.release": "{version}"}}
    expected = run("go_program", check_mode=True, **arguments)
    assert expected["changed"] is True
    assert not Path(expected["programs"]["app"]["path"]).exists()

    first = run("go_program", **arguments)
    assert first["changed"] is True
    assert (printed(first, "app"), printed(first, "tool")) == ("app ", "tool v1.2.3")
    assert {name: one["path"] for name, one in first["programs"].items()} == {name: one["path"] for name, one in expected["programs"].items()}

    (source / "main_test.go").write_text("package main\n")
    assert [run("go_program", check_mode=mode, **arguments)["changed"] for mode in (False, True)] == [False, False]

    other = run("go_program", **arguments | {"symbols": {"main.release": "v9"}})
    assert (other["changed"], printed(other, "app"), printed(first, "app")) == (True, "app v9", "app ")


def test_of_two_runs_at_the_same_time_only_one_compiles(source: Path) -> None:
    with ThreadPoolExecutor(2) as pool:
        results = list(pool.map(lambda _: run("go_program", source=str(source), programs=[{"name": "app"}]), range(2)))
    assert sorted(result["changed"] for result in results) == [False, True]
    assert results[0]["programs"]["app"]["path"] == results[1]["programs"]["app"]["path"]


def test_a_program_that_does_not_compile_is_compiled_after_its_correction(source: Path) -> None:
    good = (source / "main.go").read_text()
    (source / "main.go").write_text(good.replace("release)", "releas)"))
    failed = run("go_program", source=str(source), programs=PROGRAMS)
    assert "undefined: releas" in failed["msg"]
    (source / "main.go").write_text(good)
    assert printed(run("go_program", source=str(source), programs=PROGRAMS), "app") == "app "


@pytest.mark.parametrize(
    ("wrong", "message"),
    [
        ({"source": "/nowhere"}, "source: /nowhere has no go.mod; write the folder of a Go module"),
        ({"programs": []}, "programs: the list is empty; name at least one program"),
        ({"programs": [{"name": "../app"}]}, "programs[0].name: '../app' is not a file name"),
        ({"programs": [{"name": "app"}, {"name": "all", "package": "./..."}]}, "programs[1].package: './...' is not a Go package"),
        ({"programs": [{"name": "app", "package": "-exec=app"}]}, "programs[0].package: '-exec=app' is not a Go package"),
        ({"programs": [{"name": "app"}, {"name": "app"}]}, "programs: 'app' is there more than once"),
        ({"programs": [{"name": "app", "package": "./library"}]}, "the Go package ./library is a library (package library)"),
        ({"symbols": {"release": "v1"}}, "symbols: 'release' is not a variable"),
        ({"symbols": {"main.release": "v1 -s"}}, "symbols: the value of main.release contains blanks or quotes"),
    ],
)
def test_bad_input_is_told_before_anything_is_compiled(source: Path, wrong: dict[str, Any], message: str) -> None:
    result = run("go_program", **{"source": str(source), "programs": PROGRAMS, **wrong})
    assert result["failed"] is True
    assert message in result["msg"]
    assert not list(source.parent.glob("cache/slipway/programs/*/*/*"))


def test_a_task_with_async_compiles_in_the_background(source: Path, tmp_path: Path) -> None:
    options = {"source": str(source), "programs": PROGRAMS, "symbols": {"main.release": "v9"}}
    wait = {"register": "job", "until": "job is finished", "retries": 120, "delay": 1}
    tasks = [
        {"slipway.platform.go_program": options, "async": 120, "poll": 0, "register": "started"},
        {"ansible.builtin.async_status": {"jid": "{{ started.ansible_job_id }}"}, **wait},
    ]
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    done = ansible_playbook(tmp_path / "play.yml", *HERE, extra={"ansible_async_dir": str(tmp_path / "jobs")})
    assert done.returncode == 0, done.stdout
    found = run("go_program", check_mode=True, **options)
    assert not found["changed"]
    assert printed(found, "app") == "app v9"
