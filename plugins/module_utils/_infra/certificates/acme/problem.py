# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert a CA's error responses (RFC 8555 §6.7, RFC 9457) into errors with its own text and advice."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.messages import Response

_ACME = "urn:ietf:params:acme:error:"
_KINDS: Mapping[str, type[SlipwayError]] = {
    "alreadyReplaced": Conflict,
    "accountDoesNotExist": NotFound,
    "externalAccountRequired": InvalidInput,
    "rejectedIdentifier": InvalidInput,
    "unsupportedIdentifier": InvalidInput,
    "invalidProfile": InvalidInput,
    "invalidContact": InvalidInput,
    "unsupportedContact": InvalidInput,
    "unauthorized": Denied,
    "userActionRequired": Denied,
}
_CHECKS = {
    "rateLimited": "wait, and test with the CA's staging directory first",
    "rejectedIdentifier": "the CA does not issue certificates for this name",
    "unsupportedIdentifier": "the CA does not issue certificates for this type of name",
    "userActionRequired": "the CA has new terms; read them at the URL in its message, and agree",
}
_OF_PROOFS = {
    "caa": "the domain's CAA records must permit this CA, or there must be none",
    "connection": "the name must resolve to the right server, and the CA must be able to reach its port 80",
    "dns": "the DNS records must exist, and every name server of the domain must return them",
    "incorrectResponse": "the server must return this run's response: no other account, no cache, no redirect to another place",
    "tls": "the server's TLS does not work",
    "unauthorized": "the server must return this run's response: no other account, no cache, no old record",
}


def kind(problem: Mapping[str, Any]) -> str:
    """Return the problem's type without ACME's prefix."""
    return str(problem.get("type", "")).removeprefix(_ACME)


def describe(problem: Mapping[str, Any], of_proof: bool = False) -> str:
    """Return the CA's text, including that of each name, and advice."""
    parts = [f"{problem.get('detail') or 'no details'} ({kind(problem) or 'no type'})"]
    for each in problem.get("subproblems") or ():
        parts.append(f"{(each.get('identifier') or {}).get('value', '?')}: {each.get('detail', '')} ({kind(each)})")
    check = (_OF_PROOFS if of_proof else _CHECKS).get(kind(problem))
    return "; ".join(parts) + (f". Check: {check}" if check else "")


def error(answer: Response, what: str, again: str = "") -> SlipwayError:
    """Convert a response with status 400 or higher. ``what``: the request; ``again``: time after which the CA permits another one."""
    try:
        problem = read_json(answer.body, what)
    except ValueError:
        problem = None
    if not isinstance(problem, dict):
        return Unreachable(f"{what}: {answer.url} returned status {answer.status} without an ACME problem", status=answer.status, problem="")
    when = f"; try again after {again}" if again else ""
    found = _KINDS.get(kind(problem), Unreachable if answer.status >= 429 else Denied if answer.status in (401, 403) else InvalidInput)
    return found(f"{what}: the CA refuses: {describe(problem)}{when}", status=answer.status, problem=kind(problem))
