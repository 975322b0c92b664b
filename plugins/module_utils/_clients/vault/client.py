# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send requests to Vault through hvac, log in when needed, and turn each refusal into an error with its next step.

hvac's own errors are not used: they make the same exception of an absent secret, a deleted version and a wrong mount.
Source: https://developer.hashicorp.com/vault/api-docs#http-status-codes
"""

from __future__ import annotations

import hashlib
import importlib
import os
import shlex
import ssl
import sys
import threading
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base import fence, files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, Missing, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import CREDENTIALS, Unreadable, read_json, read_text
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import proxies, reasons, urls
from ansible_collections.slipway.platform.plugins.module_utils._clients.vault import credentials
from ansible_collections.slipway.platform.plugins.module_utils._clients.vault.settings import TOKEN, Settings

_SECONDS = (5, 30)  # to connect, and for an answer
_SOON_OVER = (412, 429, 502, 504)  # a replica is behind, a quota is used up, or a load balancer changes its node
_NEEDS = {"GET": "read", "POST": "create and update", "DELETE": "delete"}


@dataclass(frozen=True)
class Answer:
    """``body``: empty unless it is a JSON object."""

    status: int
    body: Mapping[str, Any] = field(repr=False)

    @property
    def data(self) -> Mapping[str, Any]:
        data = self.body.get("data")
        return data if isinstance(data, dict) else {}

    @property
    def errors(self) -> str:
        errors = self.body.get("errors")
        return "; ".join(map(str, errors)) if isinstance(errors, list) else ""


class Vault:
    """A server. Nothing is imported, read or sent before the first request."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.name = f"Vault at {settings.address}" + (f" (namespace {settings.namespace})" if settings.namespace else "")
        self._token = self._source = ""
        self._hidden: set[str] = set()
        self._turn = threading.Lock()  # images are signed in threads, which share the login

    def request(self, method: str, path: str, body: Mapping[str, Any] | None = None, needs: str = "") -> Answer:
        """Return a success, or an answer with the status 400 or 404, which only the caller can judge. ``needs``: the policy that it takes."""
        fence.RUN.check(writes=method != "GET")
        with self._turn:
            self._token = self._token or self._kept_token() or self._log_in()
            answer = self._send(method, path, body, self._token)
            if answer.status == 403:  # the token may have expired, and a login or an agent's file may give a new one
                refused, self._token = self._token, self._log_in_again(answer)
                answer = answer if self._token == refused else self._send(method, path, body, self._token)
        if answer.status == 403:
            raise self._denial(answer, needs or f"{_NEEDS[method]} on {path}")
        if answer.status not in (200, 204, 400, 404):
            raise self.failure(answer, path)
        return answer

    def failure(self, answer: Answer, path: str) -> SlipwayError:
        """Return the error for an answer that the caller did not expect."""
        if answer.status == 503 and "sealed" in answer.errors:
            return Unreachable(f"{self.name} is sealed, so its secrets are unknown: have it unsealed, and repeat this command")
        step = "repeat this command, or ask its operator" if answer.errors else f"check that {self.settings.where}.address is a Vault, and that it runs"
        return Unreachable(f"{self.name} gave an unexpected answer for {path} ({self._said(answer)}): {step}")

    def hide(self, *values: str) -> None:
        """Keep these values out of messages: a server may repeat a request in its error."""
        self._hidden.update(values)

    def _said(self, answer: Answer) -> str:
        return ": ".join(filter(None, (str(answer.status), reasons.safe(answer.errors, self._hidden))))

    def _denial(self, answer: Answer, needs: str) -> Denied:
        if "invalid token" in answer.errors:
            return Denied(f"{self.name} refuses the token from {self._source}, which has expired or is wrong: log in again, and repeat this command")
        return Denied(
            f"{self.name} denies this to the token from {self._source}: unless it has expired, its policy lacks {needs} (docs/environments/secret-stores.md)"
        )

    def _log_in_again(self, refusal: Answer) -> str:
        try:
            return self._log_in()
        except Denied:
            if "invalid token" in refusal.errors:
                raise
            return self._token  # a secret ID for a single use must not hide a denied path

    def _log_in(self) -> str:
        credential = credentials.find(self.settings)
        self.hide(credential.value)
        self._source = credential.source
        if credential.method == TOKEN:
            return credential.value
        path = f"auth/{self.settings.login.mount}/login"
        answer = self._send("POST", path, credentials.body(self.settings, credential), None)
        if answer.status in (400, 401, 403, 404):
            raise Denied(f"{self.name} refuses the login at {path} ({self._said(answer)}): check {credential.source}, and {self.settings.where}.login")
        token = (answer.body.get("auth") or {}).get("client_token")
        if not isinstance(token, str) or not token:
            raise self.failure(answer, path)
        self.hide(token)
        if self._token_file:
            files.write(self._token_file, token)
        return token

    def _kept_token(self) -> str:
        self._source = f"the login by {self.settings.login.method}"
        return read_text(self._token_file, CREDENTIALS) if self._token_file and self._token_file.exists() else ""

    @property
    def _token_file(self) -> Path | None:
        """Each task is a process of its own, and a secret ID may be good for one login. So they share the token, in the run's private folder."""
        who = (self.settings.address, self.settings.namespace, self.settings.login, os.environ.get("VAULT_ROLE_ID"))
        return fence.RUN.path and fence.RUN.path.with_name(f"vault-{hashlib.sha256(repr(who).encode()).hexdigest()[:16]}")

    def _send(self, method: str, path: str, body: Mapping[str, Any] | None, token: str | None) -> Answer:
        adapter = self._adapter
        adapter.token = token
        for _ in range(3):
            try:
                proxy = proxies.proxy_of(urlsplit(adapter.base_uri).netloc)
                response = adapter.request(method, f"v1/{path}", json=body, raise_exception=False, proxies={"https": proxy.geturl()} if proxy else {})
            except OSError as error:  # the base of all errors of requests
                raise self._silence(type(error).__name__) from None
            if response.status_code != 307:
                break
            # A standby names the active node. requests would follow with the token, also to an address without TLS.
            active = urlsplit(urls.follow(adapter.base_uri, response.headers.get("Location", "")))
            adapter.base_uri = f"{active.scheme}://{active.netloc}"
        try:
            parsed = read_json(response.content, "Vault's answer")
        except Unreadable:
            parsed = None
        return Answer(response.status_code, parsed if isinstance(parsed, dict) else {})

    def _silence(self, kind: str) -> Unreachable:
        where = self.settings.where
        if kind == "SSLError":
            return Unreachable(f"{self.name} has no certificate that this machine trusts for its name: name its CA in {where}.ca_file")
        return Unreachable(f"{self.name} gives no answer ({kind}), so its secrets are unknown: check the server, the network and {where}.address")

    @cached_property
    def _adapter(self) -> Any:
        try:
            hvac, requests = importlib.import_module("hvac"), importlib.import_module("requests")
        except ImportError:
            raise Missing(f"Vault needs the Python package hvac: {shlex.join([sys.executable, '-m', 'pip', 'install', 'hvac'])}", package="hvac") from None
        session = requests.Session()
        session.trust_env, session.verify = False, self._ca_path()
        # Check-and-set makes it safe to send a write twice.
        again = requests.adapters.Retry(
            3, connect=0, read=0, other=0, status_forcelist=_SOON_OVER, allowed_methods=None, backoff_factor=0.5, raise_on_status=False
        ).new(respect_retry_after_header=False)
        for scheme in ("https://", "http://"):
            session.mount(scheme, requests.adapters.HTTPAdapter(max_retries=again))
        given = self.settings
        return hvac.adapters.RawAdapter(given.address, session=session, namespace=given.namespace, timeout=_SECONDS, allow_redirects=False)

    def _ca_path(self) -> str | bool:
        """Return the file or folder to trust. requests would ignore the authorities that a company has added to the machine."""
        where = f"{self.settings.where}.ca_file" if self.settings.ca_file else "VAULT_CACERT"
        if file := self.settings.ca_file or os.environ.get("VAULT_CACERT"):
            try:
                ssl.create_default_context(cafile=file)
            except OSError:
                raise InvalidInput(f"{where}: {file} can't be read as certificates in PEM; name the file of the server's CA") from None
            return file
        machine = ssl.get_default_verify_paths()
        return machine.cafile or machine.capath or True
