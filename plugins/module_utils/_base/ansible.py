# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The only connection between the core and Ansible modules: a result becomes ``exit_json``, an error ``fail_json``."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable
from enum import StrEnum
from typing import Any, NoReturn, Protocol

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable_all


class Result(Protocol):
    """The return value of a core function: a frozen dataclass that knows whether it changed anything.

    The optional attribute ``diff`` (``{"before": str, "after": str}`` or a list of those) becomes Ansible's diff.
    All fields become return values of the same name.
    """

    @property
    def changed(self) -> bool: ...


def to_json(result: Any) -> dict[str, Any]:
    """Convert a core result (a dataclass instance) into a module's return values."""
    values: dict[str, Any] = _plain(result)
    values["changed"] = bool(result.changed)
    # Ansible prints warnings and diff without escaping. Warnings must be a list.
    if "warnings" in values:
        values["warnings"] = printable_all(values["warnings"])
    if hasattr(result, "diff"):
        values["diff"] = printable_all(result.diff)
    return values


def _plain(value: Any) -> Any:
    """Copy a value, with dataclasses as dictionaries. ``dataclasses.asdict`` needs a second for the manifests of 1,000 services."""
    if isinstance(value, str):
        return str(value) if isinstance(value, StrEnum) else value
    if isinstance(value, dict):
        return {key: _plain(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_plain(item) for item in value]
    if isinstance(value, tuple):
        return tuple(map(_plain, value))
    return {each.name: _plain(getattr(value, each.name)) for each in dataclasses.fields(value)} if dataclasses.is_dataclass(value) else value


def failure(error: SlipwayError) -> dict[str, Any]:
    """Convert an error into a module's return values. Escape all texts: errors quote servers, registries and logs, and Ansible prints them."""
    values: dict[str, Any] = printable_all({"msg": error.message, **error.facts})
    return values


def run(module: AnsibleModule, work: Callable[[], Result]) -> NoReturn:
    """Execute ``work`` and exit the module. This is the only place that turns errors of the core into ``fail_json``."""
    try:
        result = work()
    except SlipwayError as error:
        module.fail_json(**failure(error))
    module.exit_json(**to_json(result))
