# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify servers by the same rules on every version of Python."""

from __future__ import annotations

import ssl


def context(ca_file: str | None = None) -> ssl.SSLContext:
    """Return a context that verifies chain and name, with the CAs of this file or else with the machine's.

    The rules are those of kubectl, podman and curl. Python 3.13 would demand extensions that older CAs lack, such as
    keyUsage. Python 3.12 would not trust an intermediate CA without its root.
    """
    default = ssl.create_default_context(cafile=ca_file)
    default.verify_flags &= ~ssl.VERIFY_X509_STRICT
    default.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    return default
