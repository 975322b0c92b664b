# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ACME account (RFC 8555 §7.3). It is registered once; its key and its URL are stored.

<state>/account.key    0600, unless the user gives a key file
<state>/account.json   the URL of the account, and the key and contacts for which it is valid
"""

from __future__ import annotations

import json
import shlex
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files, stored
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme import jws
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.certificate_spec import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.client import Client, Signer, content, is_problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca import issue

FORMAT = stored.Format("ACME account")
_LOST = "accountDoesNotExist"


@dataclass(frozen=True)
class Account:
    """The account in a task's result. ``uri`` and ``thumbprint`` are empty if check mode found none."""

    directory: str
    uri: str
    thumbprint: str
    key_file: str


def read(request: Request) -> tuple[issue.Key | None, str]:
    """Read the stored key and URL of the account. Raise ``InvalidInput`` for an invalid key."""
    path = _key_file(request)
    key = _key(path)
    if key is None:
        if request.key_file:
            raise InvalidInput(f"account_key_file {path} does not exist; omit the option to generate a key")
        return None, ""
    known = _known(request)
    return key, str(known.get("uri", "")) if known.get("thumbprint") == jws.thumbprint(key) else ""


def describe(request: Request, signer: Signer | None) -> Account:
    thumbprint = jws.thumbprint(signer.key) if signer else ""
    return Account(request.directory, signer.account if signer else "", thumbprint, str(_key_file(request)))


def ensure(client: Client, request: Request) -> tuple[Signer, bool]:
    """Return the account, and whether it was created or changed. If it is up to date, send no request."""
    key, uri = read(request)
    contact = list(request.contact)
    if key and uri and _known(request).get("contact") == contact:
        return Signer(key, uri), False
    if not uri:
        _check_registration(client, key, request)
    if key is None:
        key = issue.new_key()
        files.make_private_folder(request.state)
        files.write(_key_file(request), issue.key_pem(key), 0o600)
    made = Signer(key, uri or _register(client, key, request))
    if uri:
        client.post(made, uri, {"contact": contact}, "to change the contact of the account")
    files.make_private_folder(request.state)
    state = {stored.FIELD: FORMAT.version, "uri": made.account, "thumbprint": jws.thumbprint(key), "contact": contact}
    files.write(request.state / "account.json", json.dumps(state), 0o600)
    return made, True


def forget(request: Request) -> None:
    """Forget an account that the CA does not know any more. It will be registered again with the same key."""
    (request.state / "account.json").unlink(missing_ok=True)


def is_lost(error: SlipwayError) -> bool:
    return is_problem(error, _LOST)


def _check_registration(client: Client, key: issue.Key | None, request: Request) -> None:
    """Raise ``InvalidInput`` if the key has no account yet, and the CA requires more for a new one than the user gave."""
    terms = "" if request.terms_agreed else client.meta("termsOfService")
    needs_external = bool(client.meta("externalAccountRequired")) and not request.external
    if not terms and not needs_external:
        return
    if key is not None:
        try:  # the owner of an existing account has already agreed
            client.post(Signer(key), client.url_of("newAccount"), {"onlyReturnExisting": True}, "for the account")
            return
        except NotFound as error:
            if not is_lost(error):
                raise
    if terms:
        raise InvalidInput(f"the CA has terms of service: read {terms}, and set terms_agreed to true if you agree", terms=terms)
    raise InvalidInput("the CA requires an existing customer account: set external_account (kid, hmac_key_file) to the values that it gave you")


def _register(client: Client, key: issue.Key, request: Request) -> str:
    url = client.url_of("newAccount")
    if not url:
        raise Unreachable(f"{request.directory} has no newAccount, so it is not an ACME directory (RFC 8555 §7.1.1)")
    wanted: dict[str, Any] = {"contact": list(request.contact), "termsOfServiceAgreed": request.terms_agreed}
    if request.external:
        name, file = request.external
        wanted["externalAccountBinding"] = jws.bound(key, name, _text(file), url)
    answer = client.post(Signer(key), url, wanted, "for an account")
    if content(answer, "the account").get("status", "valid") != "valid":
        raise InvalidInput(f"the CA has closed this account; remove {_key_file(request)} to register a new one")
    return _address(answer.header("location"))


def _address(location: str) -> str:
    if not location:
        raise Unreachable("the CA returned no URL for the account (no Location)")
    return location


def _key_file(request: Request) -> Path:
    return request.key_file or request.state / "account.key"


def _key(path: Path) -> issue.Key | None:
    try:
        key = issue.load_key(path.read_bytes(), f"the account's key {path}")
    except FileNotFoundError:
        return None
    except OSError as error:
        raise InvalidInput(f"the account's key {path} cannot be read: {error.strerror}") from None
    if path.stat().st_mode & 0o077:
        raise InvalidInput(f"other users can read the account's key {path}, and order and revoke with it: chmod 600 {shlex.quote(str(path))}")
    if key.curve.name != "secp256r1":
        raise InvalidInput(f"the account's key {path} does not use the curve P-256")
    return key


def _known(request: Request) -> dict[str, Any]:
    try:
        known = read_json_file(request.state / "account.json", KEPT)
    except (FileNotFoundError, ValueError):
        return {}
    return dict(FORMAT.open(known, known.get(stored.FIELD), str(request.state / "account.json"))) if isinstance(known, dict) else {}


def _text(path: Path) -> str:
    try:
        return path.read_text()
    except (OSError, UnicodeDecodeError) as error:
        raise InvalidInput(f"external_account: hmac_key_file {path} cannot be read: {getattr(error, 'strerror', None) or 'it is not text'}") from None
