# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the keywords of a task that Ansible only applies to modules on hosts; doc_fragments/controller.py documents them."""

from __future__ import annotations

import os
import pwd
import socket
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any

from ansible import constants
from ansible.errors import AnsibleError
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

_HERE = "Slipway's modules run on the controller"


def environment(task: Any, templar: Any) -> list[dict[str, str]]:
    """Return the variables of the keyword ``environment`` by the level that sets them, outermost first. Ansible has merged them already."""
    left = {str(name): "" if value is None else str(value) for each in _mappings(getattr(task, "environment", None), templar) for name, value in each.items()}
    levels = []
    while left and task is not None:
        written = getattr(task, "_ds", None)
        own = _mappings(written.get("environment"), templar) if isinstance(written, Mapping) else ()
        levels.append({name: left.pop(name) for each in own for name in map(str, each) if name in left})
        task = getattr(task, "_parent", None)
    return [left, *reversed(levels)]


def _mappings(given: Any, templar: Any) -> Iterator[Mapping[Any, Any]]:
    """Yield the mappings of the keyword, which takes a mapping, a template, or a list of those."""
    for each in given if isinstance(given, list) else [given]:
        with suppress(AnsibleError):  # it is omitted
            variables = templar.template(each) if isinstance(each, str) else each
            yield from [variables] if isinstance(variables, Mapping) else ()


def check(task: Any, connection: Any, host: str) -> list[str]:
    """Raise ``InvalidInput`` if the task asks for another machine or user. Return warnings for keywords that a play may well have for its other tasks."""
    delegate = getattr(task, "delegate_to", None) or host
    if delegate and not _is_controller(str(delegate), connection):
        if delegate != host:
            raise InvalidInput(f"delegate_to: {_HERE}, and can't run on {delegate}; write delegate_to: localhost, or start Ansible on that machine")
        return [f"{_HERE}, not on {host}, so paths and credentials are the controller's; write delegate_to: localhost if you mean that"]
    become = getattr(connection, "become", None)
    user = str(become.get_option("become_user") or "root") if become else ""
    if not user or _id_of(user) == os.geteuid():
        return []
    cause = f"become: {_HERE} as the user who started Ansible, not as {user}; write become: false, or start Ansible as {user}"
    if _id_of(user) != 0:
        raise InvalidInput(cause)
    return [cause]  # a task that needs root fails by itself


def is_local(connection: Any) -> bool:
    return str(getattr(connection, "transport", "local")).rpartition(".")[2] == "local"


def _is_controller(name: str, connection: Any) -> bool:
    if is_local(connection):
        return True
    if (reached := getattr(connection, "_play_context", None)) is None:
        return name in constants.LOCALHOST
    own = {*constants.LOCALHOST, socket.gethostname()}
    # Virtual machines are often reached at another port of this one.
    return (name in constants.LOCALHOST or reached.remote_addr in own) and reached.port in (None, 22)


def _id_of(user: str) -> int | None:
    try:
        return pwd.getpwnam(user).pw_uid
    except KeyError:
        return int(user.lstrip("#")) if user.lstrip("#").isdecimal() else None
