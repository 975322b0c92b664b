# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule for the mark ``slow``: a test or one of its fixtures names something that starts Ansible, a compiler, PostgreSQL or the simulated AWS."""

from __future__ import annotations

import inspect
from collections.abc import Iterator
from functools import cache
from types import CodeType, FunctionType, ModuleType

import pytest
from support.tree import CHECKOUT

STARTERS = {
    "support.playbooks.ansible_playbook",
    "support.building.builder",
    "support.installed.User",
    "support.installed.built_file",
    "support.go.program",
    "support.postgres.unpacked",
    "support.aws.running",
    "support.sshd.running",
    "support.vault.running",
    "support.world.running",
    "ansible_collections.slipway.platform.plugins.module_utils._images.go.go.find",
    "simulator.rehearsal.process.start",
    "simulator.world.postgres.programs.find",
}
_TESTS = (str(CHECKOUT / "tests"), str(CHECKOUT / "benchmarks"))


def is_slow(item: pytest.Function) -> bool:
    fixtures = [fixture.func for definitions in item._fixtureinfo.name2fixturedefs.values() for fixture in definitions]
    return any(map(reaches_a_starter, [item.function, *fixtures]))


@cache
def reaches_a_starter(start: object) -> bool:
    seen, waiting = set(), [start]
    while waiting:
        each = inspect.unwrap(waiting.pop())
        if isinstance(each, FunctionType | type) and each not in seen:
            seen.add(each)
            if f"{each.__module__}.{each.__qualname__}" in STARTERS:
                return True
            waiting += _named_by(each)
    return False


@cache
def _named_by(subject: FunctionType | type) -> list[object]:
    """Return the methods of a class, or the global functions and classes that a function of the tests names. The product's code is not followed."""
    if isinstance(subject, type):
        return [each for each in vars(subject).values() if isinstance(each, FunctionType)]
    if not subject.__code__.co_filename.startswith(_TESTS):
        return []
    names = set(_names(subject.__code__))
    found = [subject.__globals__.get(name) for name in names]
    found += [vars(module).get(name) for module in found if isinstance(module, ModuleType) for name in names]
    return [each for each in found if callable(each)]


def _names(code: CodeType) -> Iterator[str]:
    yield from code.co_names
    for inner in code.co_consts:
        if isinstance(inner, CodeType):
            yield from _names(inner)
