# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify servers by the same rules on every version of Python."""

from __future__ import annotations

import ssl

_PREPARED: dict[ssl.DefaultVerifyPaths, ssl.SSLContext] = {}


def context(ca_file: str | None = None) -> ssl.SSLContext:
    """Return a context that verifies chain and name, with the CAs of this file or else with the machine's.

    The rules are those of kubectl, podman and curl. Python 3.13 would demand extensions that older CAs lack, such as
    keyUsage. Python 3.12 would not trust an intermediate CA without its root.
    """
    # Callers change their context, so only the first one gets the prepared one.
    prepared = None if ca_file else _PREPARED.pop(ssl.get_default_verify_paths(), None)
    if prepared:
        return prepared
    default = ssl.create_default_context(cafile=ca_file)
    default.verify_flags &= ~ssl.VERIFY_X509_STRICT
    default.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    return default


def prepare() -> None:
    """Load the machine's CAs now, which takes 0.1 s. Each process that is forked later saves that time once."""
    paths = ssl.get_default_verify_paths()  # a task's variables may name others
    if paths not in _PREPARED:
        _PREPARED[paths] = context()
