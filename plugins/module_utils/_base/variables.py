# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give a task its environment variables: those of the shell, with those of the play, the blocks and the task on top."""

from __future__ import annotations

import os
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

_KEY_ID = "AWS_ACCESS_KEY_ID"
_KEY = (_KEY_ID, "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN", "AWS_CREDENTIAL_EXPIRATION", "AWS_ACCOUNT_ID")
_PROFILE = ("AWS_PROFILE", "AWS_DEFAULT_PROFILE")
_WEB_IDENTITY = ("AWS_ROLE_ARN", "AWS_WEB_IDENTITY_TOKEN_FILE")
_CONTAINER = ("AWS_CONTAINER_CREDENTIALS_FULL_URI", "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")
_IDENTITY = (*_KEY, *_PROFILE, *_WEB_IDENTITY, *_CONTAINER)
_PROXIES = ("http_proxy", "https_proxy", "all_proxy", "no_proxy")


def merged(shell: Mapping[str, str], levels: Sequence[Mapping[str, str]]) -> dict[str, str]:
    """Return the variables of a task. ``levels``: outermost first. A level also wins over outer variables that programs would prefer to its own."""
    found = dict(shell)
    for level in levels:
        for name, value in level.items():
            if not name or "=" in name or "\0" in name + value:
                raise InvalidInput(f"environment: {name.partition('=')[0]!r} can't be set; write NAME: value, without = in the name and without null bytes")
        twins = {name: value for given, value in level.items() if given.lower() in _PROXIES for name in found if name.lower() == given.lower()}
        # AWS's library takes an empty profile for the name of one.
        gone = _displaced(found, level) | {name for name in _IDENTITY if level.get(name) == ""}
        found = {name: value for name, value in found.items() if name not in gone} | twins
        found |= {name: value for name, value in level.items() if value or name not in _IDENTITY}
    return found


def _displaced(outer: Mapping[str, str], level: Mapping[str, str]) -> set[str]:
    """Return the outer variables that would replace the level's identity on AWS, or mix with it, as a session token does with another key."""
    if level.get(_KEY_ID):
        return set(_IDENTITY) - set(_KEY if level[_KEY_ID] == outer.get(_KEY_ID) else ())
    if any(level.get(name) for name in _WEB_IDENTITY) and all({**outer, **level}.get(name) for name in _WEB_IDENTITY):
        return set(_IDENTITY) - set(_WEB_IDENTITY)  # a pipeline's token may serve for several roles
    return set(_IDENTITY) if any(level.get(name) for name in (*_PROFILE, *_CONTAINER)) else set()


def avoid_system_proxies() -> None:
    """Keep libraries from asking macOS for its proxies, which may crash a forked process (ansible/ansible#32554).

    urllib asks only if no variable is about proxies. This value changes no connection.
    """
    if sys.platform == "darwin" and not any(os.environ.get(name) or os.environ.get(name.upper()) for name in _PROXIES):
        os.environ["no_proxy"] = "proxy.invalid"


@contextmanager
def applied(levels: Sequence[Mapping[str, str]]) -> Iterator[None]:
    """Set the variables for this process and its children. Restore them afterwards, because all items of a loop run in the same process."""
    shell, folder = dict(os.environ), tempfile.tempdir
    wanted = merged(shell, levels)
    if wanted == shell:
        yield
        return
    _set(wanted, None)
    try:
        yield
    finally:
        _set(shell, folder)


def _set(variables: Mapping[str, str], temporary: str | None) -> None:
    for name in os.environ.keys() - variables.keys():
        del os.environ[name]
    os.environ.update(variables)
    # Python reads TMPDIR and TZ only once.
    tempfile.tempdir = temporary
    time.tzset()
