# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A company's login: a provider of OpenID Connect with a login page, people in groups, and tokens as no provider would issue them."""

from __future__ import annotations

import base64
import hashlib
import json
import re
import ssl
import subprocess
import time
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from email.message import Message
from http.cookiejar import CookieJar
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca import ensure
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca_spec import Leaf, Request
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import padding, rsa
from support import tls
from support.go import program
from support.serving import Handler, serving

CLIENT = "kubernetes"
CALLBACK = "http://localhost:8000"
"""Redirect URI of the client for programs on people's machines, as kubelogin uses it."""


@dataclass(frozen=True)
class Login:
    """``issuer``: its URL. ``ca_file``: the authority of its certificate."""

    issuer: str
    ca_file: Path
    _key: rsa.RSAPrivateKey

    def token(self, person: str) -> str:
        """Log in as a person, as a browser and kubelogin do together, and return the ID token."""
        secret = "a-secret-of-this-login-that-has-43-characters-"
        challenge = base64.urlsafe_b64encode(hashlib.sha256(secret.encode()).digest()).decode().rstrip("=")
        asked = {"client_id": CLIENT, "redirect_uri": CALLBACK, "response_type": "code", "scope": "openid email profile", "state": "x"}
        browser = Browser(self.ca_file)
        url = f"{self.issuer}/auth?{urllib.parse.urlencode(asked | {'code_challenge': challenge, 'code_challenge_method': 'S256'})}"
        answer = browser.log_in(url, person, until=CALLBACK)
        code = urllib.parse.parse_qs(urllib.parse.urlsplit(answer.url).query)["code"][0]
        form = {"grant_type": "authorization_code", "code": code, "client_id": CLIENT, "redirect_uri": CALLBACK, "code_verifier": secret}
        token: str = json.loads(browser.open(f"{self.issuer}/oauth/token", form).text)["id_token"]
        return token

    def signed(self, person: str, groups: list[str], **claims: Any) -> str:
        """Return a token with the provider's signature and other claims than it would issue."""
        now = int(time.time())
        said = {"iss": self.issuer, "aud": [CLIENT], "sub": person, "groups": groups, "iat": now - 60, "exp": now + 600} | claims
        return _token(self._key, said)

    def refused(self, person: str, groups: list[str]) -> dict[str, str]:
        """Return tokens that would be right but for a single fault, by its name."""
        return {
            "expired": self.signed(person, groups, exp=int(time.time()) - 30),
            "audience": self.signed(person, groups, aud=["shop"]),
            "issuer": self.signed(person, groups, iss="https://login.example.com"),
            "forged": self.signed(person, groups)[:-8] + "AAAAAAAA",
        }


def _token(key: rsa.RSAPrivateKey, said: Mapping[str, Any]) -> str:
    text = ".".join(_coded(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "test", "typ": "JWT"}, said))
    return f"{text}.{_coded(key.sign(text.encode(), padding.PKCS1v15(), hashes.SHA256()))}"


def _coded(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


@dataclass(frozen=True)
class Answer:
    status: int
    url: str
    headers: Message
    text: str


class _Stay(urllib.request.HTTPRedirectHandler):
    def redirect_request(self, *_: Any) -> None:
        return None


class Browser:
    """It keeps cookies, and follows redirects up to an address that only the person's machine has."""

    def __init__(self, *ca_files: Path) -> None:
        context = ssl.create_default_context()
        for each in ca_files:
            context.load_verify_locations(each)
        handlers = (urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context), urllib.request.HTTPCookieProcessor(CookieJar()), _Stay())
        self._opener = urllib.request.build_opener(*handlers)

    def open(self, url: str, form: Mapping[str, str] | None = None, headers: Mapping[str, str] | None = None) -> Answer:
        """Open a single address, without following a redirect."""
        request = urllib.request.Request(url, urllib.parse.urlencode(form).encode() if form else None, dict(headers or {}))
        try:
            with self._opener.open(request, timeout=20) as answer:
                return Answer(answer.status, url, answer.headers, answer.read().decode())
        except urllib.error.HTTPError as answer:
            return Answer(answer.code, url, answer.headers, answer.read().decode())

    def follow(self, url: str, form: Mapping[str, str] | None = None, until: str = "\0") -> Answer:
        """Open an address and follow its redirects. Stop at an address that begins with ``until``, without opening it."""
        for _ in range(20):
            answer = self.open(url, form)
            if answer.status not in (301, 302, 303, 307, 308):
                return answer
            url, form = urllib.parse.urljoin(url, answer.headers["Location"]), None
            if url.startswith(until):
                return Answer(0, url, Message(), "")
        raise AssertionError(f"redirects without an end, now to {url}")

    def log_in(self, url: str, person: str, until: str = "\0") -> Answer:
        """Open an address, fill in the login page that it leads to, and return what comes at the end."""
        page = self.follow(url)
        found = re.search(r'name="id" value="([^"]+)"', page.text)
        assert found, f"{page.url} is no login page: {page.status} {page.text}"
        return self.follow(urllib.parse.urljoin(page.url, "/login/username"), {"id": found[1], "username": person, "password": person}, until)


@contextmanager
def running(folder: Path, address: str, people: Mapping[str, list[str]], clients: Mapping[str, Any] | None = None) -> Iterator[Login]:
    """Run the provider at ``address`` (IP:port). ``people``: their groups. ``clients``: besides ``CLIENT``, each with its secret and redirect URIs."""
    folder.mkdir(parents=True, exist_ok=True)
    made = ensure(Request(folder, (Leaf("login", (), (address.partition(":")[0],), 2),)))
    key = rsa.generate_private_key(65537, 2048)
    form = (serialization.Encoding.PEM, serialization.PrivateFormat.TraditionalOpenSSL, serialization.NoEncryption())
    (folder / "signing.pem").write_bytes(key.private_bytes(*form))
    (folder / "people.json").write_text(json.dumps(people))
    (folder / "clients.json").write_text(json.dumps({CLIENT: {"secret": "", "redirects": [CALLBACK]}, **(clients or {})}))
    login = Login(f"https://{address}", Path(made.ca_file), key)
    with (folder / "login.log").open("w") as log, subprocess.Popen([program(Path(__file__).parent / "login", "login"), address, folder], stderr=log) as process:
        try:
            _wait(login, process, folder)
            yield login
        finally:
            process.terminate()


@contextmanager
def saying(folder: Path, claims: Mapping[str, Any]) -> Iterator[tuple[str, Path]]:
    """Run a provider without a login page, whose tokens for the client "services" have the current ``claims``. Gives its issuer and its authority."""
    key = rsa.generate_private_key(65537, 2048)
    public = {"kty": "RSA", "kid": "test", "e": "AQAB", "n": _coded(key.public_key().public_numbers().n.to_bytes(256))}

    class Provider(Handler):
        def do_GET(self) -> None:  # noqa: N802 - the name of http.server
            asked = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(self.path).query or self.rfile.read(int(self.headers["Content-Length"] or 0)).decode()))
            said = {"iss": issuer, "aud": "services", "exp": int(time.time()) + 600, "nonce": asked.get("code"), **claims}
            places = {name: f"{issuer}/{name}" for name in ("authorization_endpoint", "token_endpoint", "jwks_uri")}
            tokens = {"access_token": "x", "token_type": "Bearer", "id_token": _token(key, said)}
            self.send_response(302 if "state" in asked else 200)
            self.send_header("Content-Type", "application/json")
            if "state" in asked:
                self.send_header("Location", f"{asked['redirect_uri']}?{urllib.parse.urlencode({'code': asked['nonce'], 'state': asked['state']})}")
            self.end_headers()
            self.wfile.write(json.dumps({"issuer": issuer, "keys": [public], **places, **tokens}).encode())

    with serving(Provider) as url, tls.front(int(url.rpartition(":")[2]), folder) as (host, authority):
        issuer = f"https://{host}"
        yield issuer, authority


def _wait(login: Login, process: subprocess.Popen[bytes], folder: Path) -> None:
    for _ in range(100):
        try:
            if Browser(login.ca_file).open(f"{login.issuer}/.well-known/openid-configuration").status == 200:
                return
        except urllib.error.URLError:
            assert process.poll() is None, (folder / "login.log").read_text()
        time.sleep(0.1)
    raise AssertionError((folder / "login.log").read_text())
