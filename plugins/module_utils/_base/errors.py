# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The errors of the core.

    SlipwayError
      x InvalidInput     the user's input is invalid: names the place and the correction
      x Missing          a program or package is not installed: names the command to install it
      x Busy             another process uses the resource: names the process
      x LeaseLost        this run may change nothing more, because another one has the environment's Lease, or may have it
      x Unreachable      no response, or an unreadable one (timeouts, resets, 5xx)
      x Denied           the server refuses (401, 403)
      x Untrusted        the signature is valid, but not by a trusted signer
      x NotFound         the object does not exist (404 and nothing else)
      x Conflict         the object exists but differs from the wanted one (409, an immutable tag, a foreign field owner)
      x CommandFailed    a program failed: contains the last lines of its output
      x NotReady         an object did not become ready in time: contains the cause
      x Rejected         a new version answered its users worse than the old one, and was rolled back

A message names the action, its target, the response and the next step. It never contains a credential.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

NOT_YET = {"slipway_exit_status": 75}
"""The facts of an error after which the same command is right later: EX_TEMPFAIL of sysexits.h. The callback ``exit_status`` reads them."""
VAULT_PASSWORD = "set ANSIBLE_VAULT_PASSWORD_FILE to the file with the password of ansible-vault"
"""The advice for encrypted files and variables. It works with ansible-playbook and with ./slipway, which lacks Ansible's options for it."""


class SlipwayError(Exception):
    """An error that a user can act on.

    ``facts`` are JSON-serialisable details (host, status, object, log lines) that the module returns beside ``msg``.
    """

    def __init__(self, message: str, **facts: Any) -> None:
        super().__init__(message)
        self.message = message
        self.facts = facts


class InvalidInput(SlipwayError):
    pass


@contextmanager
def wrong_at(where: str) -> Iterator[None]:
    """Prefix the message of an ``InvalidInput`` in this block with its place in the user's input."""
    try:
        yield
    except InvalidInput as error:
        raise InvalidInput(f"{where}: {error.message}", **error.facts) from None


class Missing(SlipwayError):
    pass


class Busy(SlipwayError):
    pass


class LeaseLost(SlipwayError):
    pass


class Unreachable(SlipwayError):
    pass


class Denied(SlipwayError):
    pass


class Untrusted(SlipwayError):
    pass


class NotFound(SlipwayError):
    pass


class Conflict(SlipwayError):
    pass


class CommandFailed(SlipwayError):
    pass


class NotReady(SlipwayError):
    pass


class Rejected(SlipwayError):
    pass
