# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what this machine can log in with. Without the credential of the pipeline's method, a person's own token counts, so one inventory serves both."""

from __future__ import annotations

import http.client
import os
import re
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import quote, urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base import input_files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import CREDENTIALS, read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import proxies, verifying
from ansible_collections.slipway.platform.plugins.module_utils._clients.vault.settings import APPROLE, OIDC, TOKEN, Settings

_VARIABLES = {TOKEN: "VAULT_TOKEN", APPROLE: "VAULT_SECRET_ID", OIDC: "VAULT_ID_TOKEN"}
_GITHUB_URL, _GITHUB_BEARER = "ACTIONS_ID_TOKEN_REQUEST_URL", "ACTIONS_ID_TOKEN_REQUEST_TOKEN"


@dataclass(frozen=True)
class Credential:
    """``source``: its place, for messages. ``value``: a token of Vault, a secret ID, or a pipeline's token."""

    method: str
    source: str
    value: str = field(repr=False)

    def __post_init__(self) -> None:
        if not re.fullmatch("[!-~]+", self.value):  # the HTTP library would quote it in its error
            raise InvalidInput(f"{self.source} is empty, or has blanks or other signs that no credential of Vault has: put only the credential there")


def find(settings: Settings) -> Credential:
    """Raise ``Denied`` if there is none."""
    login = settings.login
    variable = login.variable or _VARIABLES[login.method]
    found = _in_file(login.method, Path(login.file), f"{settings.where}.login.file") if login.file else _in_variable(login.method, variable)
    if not found and login.method == OIDC and os.environ.get(_GITHUB_URL):
        found = Credential(OIDC, "the token of the GitHub job", _of_github(login.audience or settings.address))
    found = found or _in_variable(TOKEN, "VAULT_TOKEN") or _in_variable(TOKEN, "BAO_TOKEN") or _in_file(TOKEN, Path.home() / ".vault-token", "vault login")
    if not found:
        step = f"write the file that {settings.where}.login.file names" if login.file else f"set {variable}"
        raise Denied(f"this machine has no login for Vault at {settings.address}: {step}, or run vault login (docs/environments/secret-stores.md)")
    return found


def body(settings: Settings, credential: Credential) -> dict[str, str]:
    """Return the request of a login."""
    if credential.method == OIDC:
        return {"role": settings.login.role, "jwt": credential.value}
    role_id = settings.login.role or os.environ.get("VAULT_ROLE_ID", "").strip()
    if not role_id:
        raise InvalidInput(f"AppRole needs a role ID: write it as {settings.where}.login.role, or set VAULT_ROLE_ID")
    return {"role_id": role_id, "secret_id": credential.value}


def _in_variable(method: str, name: str) -> Credential | None:
    value = os.environ.get(name, "").strip()
    return Credential(method, f"the variable {name}", value) if value else None


def _in_file(method: str, path: Path, option: str) -> Credential | None:
    return Credential(method, f"the file {path}", input_files.private(path, option).decode(errors="replace").strip()) if os.path.lexists(path) else None


def _of_github(audience: str) -> str:
    """GitHub's tokens last five minutes, so each login asks for a new one."""
    url = urlsplit(os.environ[_GITHUB_URL])
    connection = proxies.connect(url.netloc, verifying.context(), 20, 8192)
    try:
        target = f"{url.path}?{url.query}&audience={quote(audience, safe='')}"
        connection.request("GET", target, headers={"Authorization": f"Bearer {os.environ.get(_GITHUB_BEARER, '')}"})
        answer = connection.getresponse()
        if answer.status != 200:
            raise Denied(f"GitHub gives this job no token for Vault ({answer.status}): give it the permission id-token: write")
        return str(read_json(answer.read(CREDENTIALS.size), "GitHub's answer")["value"])
    except (OSError, http.client.HTTPException, ValueError, KeyError, TypeError) as error:
        raise Unreachable(f"GitHub gives this job no token for Vault ({type(error).__name__}): repeat the job") from None
    finally:
        connection.close()
