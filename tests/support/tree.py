# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The layout of the checkout, for the tests that enforce its boundaries."""

from __future__ import annotations

import ast
import importlib
import importlib.util
import pickle
import re
import subprocess
import sys
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

import yaml

CHECKOUT = Path(__file__).resolve().parents[2]
PLUGINS = CHECKOUT / "plugins"
CORE = PLUGINS / "module_utils"
DOCUMENTATION_NAMES = {"DOCUMENTATION", "EXAMPLES", "RETURN"}


@cache
def relative(path: Path) -> str:
    return path.relative_to(CHECKOUT).as_posix()


@cache
def project_files() -> tuple[Path, ...]:
    """Every file of the project that git knows or would add; in a checkout without git, every file outside hidden folders."""
    listed = subprocess.run(["git", "ls-files", "--cached", "--others", "--exclude-standard", "-z"], cwd=CHECKOUT, capture_output=True, text=True, check=False)
    if listed.returncode == 0:
        paths = [CHECKOUT / name for name in listed.stdout.split("\0") if name]
    else:
        paths = [path for path in CHECKOUT.rglob("*") if not any(part.startswith(".") for part in path.relative_to(CHECKOUT).parts)]
    return tuple(sorted(path for path in paths if path.is_file() and not path.is_symlink()))


def script(name: str) -> Any:
    spec = importlib.util.spec_from_file_location(f"slipway_{name}", CHECKOUT / f"scripts/{name}.py")
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    sys.modules[spec.name] = module  # dataclasses look themselves up there
    spec.loader.exec_module(module)
    return module


def python_files(*folders: str) -> list[Path]:
    return [path for path in project_files() if path.suffix == ".py" and relative(path).startswith(folders)]


def role_names() -> list[str]:
    """Roles that have tasks; a folder that only holds files yet is not a role."""
    return sorted(path.parents[1].name for path in (CHECKOUT / "roles").glob("*/tasks/main.yml"))


def module_names() -> list[str]:
    """The modules that users may call."""
    return sorted(path.stem for path in (PLUGINS / "modules").glob("*.py"))


def step_names() -> list[str]:
    """The private steps of our playbooks and roles."""
    return sorted(path.name.removesuffix(".step.yml") for path in (PLUGINS / "action").glob("*.step.yml"))


def action_names() -> list[str]:
    """All modules and steps."""
    return sorted(path.stem for path in (PLUGINS / "action").glob("*.py"))


def package_of(action: str) -> Path:
    """The package of the core whose ``task.py`` does the work of a module or step."""
    code = (PLUGINS / f"action/{action}.py").read_text()
    imported = re.search(r"\.module_utils\.(\S+) import .*\btask\b", code)
    assert imported, f"plugins/action/{action}.py imports task from its package"
    return CORE.joinpath(*imported[1].split("."))


@cache
def parse(path: Path) -> ast.Module:
    return ast.parse(path.read_text(), filename=str(path))


@cache
def nodes(path: Path) -> tuple[ast.AST, ...]:
    """Return all nodes of a file. Walking takes as long as parsing, and many rules read the whole core."""
    return tuple(ast.walk(parse(path)))


def dotted(node: ast.expr) -> str:
    """Return a name such as ``time.sleep``, far sooner than ``ast.unparse``. A part that is no name becomes "?"."""
    if isinstance(node, ast.Attribute):
        return f"{dotted(node.value)}.{node.attr}"
    return node.id if isinstance(node, ast.Name) else "?"


def code_lines(path: Path) -> int:
    """Lines that do something: no blank ones, no comments, no docstrings, no DOCUMENTATION."""
    said: set[int] = set()
    for node in nodes(path):
        documentation = isinstance(node, ast.Assign) and {ast.unparse(target) for target in node.targets} & DOCUMENTATION_NAMES
        docstring = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant) and isinstance(node.value.value, str)
        if documentation or docstring:
            said |= set(range(node.lineno, (node.end_lineno or node.lineno) + 1))
    lines = enumerate(path.read_text().splitlines(), 1)
    return sum(1 for number, line in lines if number not in said and line.strip() and not line.strip().startswith("#"))


def parse_yaml(text: str) -> Any:
    """With libyaml, which is ten times as fast as ``yaml.safe_load``."""
    return yaml.load(text, yaml.CSafeLoader)


def load_yaml(path: Path) -> Any:
    """Return a value that the caller may change. Each text is parsed once."""
    return pickle.loads(_pickled(path.read_text()))


@cache
def _pickled(text: str) -> bytes:
    return pickle.dumps(parse_yaml(text))


def plugin(kind: str, name: str) -> Any:
    """The Python module of a plugin, for example ``plugin("modules", "vpc")``."""
    return importlib.import_module(f"ansible_collections.slipway.platform.plugins.{kind}.{name}")


def documentation(name: str) -> dict[str, Any]:
    """The documentation of a module or step with its fragments merged in, as ansible-doc shows it."""
    document: dict[str, Any] = plugin("module_utils", "_base.documented").page(name)
    return document


def tasks_of(path: Path) -> Iterator[dict[str, Any]]:
    """Every task of a file, those in plays and blocks too."""

    def walk(items: list[dict[str, Any]]) -> Iterator[dict[str, Any]]:
        for item in items:
            yield item
            for part in ("pre_tasks", "tasks", "post_tasks", "block", "rescue", "always"):
                yield from walk(item.get(part) or [])

    yield from walk(load_yaml(path) or [])
