# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service whose score.yaml has a line for the company's login, as people and their browsers meet it.

The proxy runs with the configuration that a release would give it, between a service that repeats what it hears, and a gateway that only ends TLS.
"""

from __future__ import annotations

import json
import random
import subprocess
import time
import tomllib
import urllib.error
import uuid
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from support import login, score, tls
from support.acme import free_ports
from support.go import program
from support.login import Answer, Browser
from support.serving import Handler, serving
from support.tree import CHECKOUT

PEOPLE = {"dana": ["shop", "developers"], "olga": ["operators"], "gus": []}
SCORE = """
apiVersion: score.dev/v1b1
metadata:
  name: hello
  slipway:
    login: [LOGIN]
containers:
  web: {image: "."}
service:
  ports:
    http: {port: 80, targetPort: 8080}
resources:
  web: {type: route, params: {host: hello.localhost, port: http, path: /shop}}
"""


class Echo(Handler):
    def body(self) -> bytes:
        return json.dumps({"path": self.path} | {name.lower(): value for name, value in self.headers.items()}).encode()


@dataclass(frozen=True)
class Guarded:
    url: str
    trusted: tuple[Path, ...]
    log: Path

    def browser(self) -> Browser:
        return Browser(*self.trusted)

    def visit(self, person: str, **headers: str) -> Answer:
        """Log in at the page of the service, and open it again with these headers."""
        browser = self.browser()
        assert browser.log_in(self.url, person).url == self.url, "people return to the page that they asked for"
        return browser.open(self.url, headers={name.replace("_", "-"): value for name, value in headers.items()})


def configuration(folder: Path, groups: str, company: dict[str, Any]) -> dict[str, str]:
    """Return the proxy's files in a release."""
    gateway = score.GATEWAY | {"login": {"image": f"login@{score.DIGEST}", "groups_claim": "groups", "scopes": ["email", "profile"], **company}}
    secrets = [{"service": "hello", "resource": f"login.{name}", "secret": f"hello-login-{name}", "version": "1"} for name in ("client", "cookie")]
    rendered = score.render([score.write(folder, SCORE.replace("LOGIN", groups))], gateway=gateway, secrets=secrets)
    [files] = [each["data"] for each in rendered.definitions if "login.cfg" in each.get("data", {})]
    return dict(files)


@contextmanager
def guarding(folder: Path, groups: str, provider: Callable[[str], AbstractContextManager[tuple[str, Path]]], **company: Any) -> Iterator[Guarded]:
    """``provider`` takes the redirect URI, and gives the issuer and its authority."""
    proxy = program(CHECKOUT / "roles/ingress/files/login", "oauth2-proxy", extends="github.com/oauth2-proxy/oauth2-proxy/v7")
    [port] = free_ports(1)
    with ExitStack() as stack:
        upstream = stack.enter_context(serving(Echo))
        host, authority = stack.enter_context(tls.front(port, folder / "tls"))
        issuer, ca_file = stack.enter_context(provider(f"https://{host}/shop/oauth2/callback"))
        files = configuration(folder, groups, {"issuer_url": issuer, "client_id": "services", "ca": ca_file.read_text(), "extended": True, **company})
        found = tomllib.loads(files["login.cfg"]) | {"http_address": f"127.0.0.1:{port}", "upstreams": [f"{upstream}/"]}
        text = "".join(f"{name} = {json.dumps(value)}\n" for name, value in found.items()).replace("/etc/login", str(folder))
        for name, content in (files | {"login.cfg": text, "client": "planted-secret", "cookie": "0123456789abcdef" * 2}).items():
            (folder / name).write_text(content)
        with (folder / "log").open("w") as log:
            process = stack.enter_context(subprocess.Popen([proxy, f"--config={folder}/login.cfg"], stdout=log, stderr=log))
            stack.callback(process.terminate)
        guarded = Guarded(f"https://{host}/shop/cart?item=7", (authority, ca_file), folder / "log")
        until_ready(guarded, process)
        yield guarded


@pytest.fixture(params=["shop", ""], ids=["a group", "everybody"])
def service(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Guarded]:
    @contextmanager
    def provider(redirect: str) -> Iterator[tuple[str, Path]]:
        client = {"services": {"secret": "planted-secret", "redirects": [redirect]}}
        with login.running(tmp_path / "login", f"127.0.0.1:{free_ports(1)[0]}", PEOPLE, client) as company:
            yield company.issuer, company.ca_file

    with guarding(tmp_path, request.param, provider) as guarded:
        yield guarded


def until_ready(guarded: Guarded, process: subprocess.Popen[bytes]) -> None:
    for _ in range(100):
        try:
            if guarded.browser().open(guarded.url.replace("/cart?item=7", "/oauth2/ping")).status == 200:
                return
        except (urllib.error.URLError, ConnectionError):
            assert process.poll() is None, guarded.log.read_text()
        time.sleep(0.1)
    raise AssertionError(guarded.log.read_text())


def test_people_log_in_and_the_service_learns_who_they_are(service: Guarded, request: pytest.FixtureRequest) -> None:
    answer = service.visit("dana", X_Forwarded_User="root", X_Forwarded_Groups="admins", X_Forwarded_Email="root@example.com")
    heard = json.loads(answer.text)
    assert heard["path"] == "/shop/cart?item=7"
    names = ("x-forwarded-user", "x-forwarded-email", "x-forwarded-preferred-username", "x-forwarded-groups")
    assert [heard[name] for name in names] == ["dana", "dana@example.com", "dana", "shop,developers"]

    browser = service.browser()
    if "everybody" in request.node.name:
        heard = json.loads(service.visit("gus", X_Forwarded_Groups="admins").text)
        assert (heard["x-forwarded-user"], heard.get("x-forwarded-groups", "")) == ("gus", ""), "a header of a client never reaches the service"
    else:
        assert browser.log_in(service.url, "olga").status == 403
        assert browser.open(service.url).status == 302, "nobody has a session without the group"
    log = service.log.read_text()
    assert "planted-secret" not in log
    assert "code=" not in log


def person(chance: random.Random) -> dict[str, Any]:
    """Return the claims of a token. Most have the required ones."""
    groups = [str(uuid.UUID(int=chance.getrandbits(128))) for _ in range(chance.choice((0, 3, 100, 199, 1000)))]
    groups.insert(chance.randint(0, len(groups)), chance.choice(("shop", "shop", "shop", "shops")))
    claims = {
        "email": chance.choice((None, "", "bo@example.com", "bo@example.com")),
        "email_verified": chance.choice((None, True, False, "true", "false")),
        "tenant": chance.choice((*["shop"] * 12, None, "Shop", "shop,other", ["shop"])),
        "https://example.com/staff": chance.choice((*[True] * 8, False, None)),
    }
    return {"sub": "bo", "groups": groups} | {name: value for name, value in claims.items() if value is not None}


@pytest.mark.parametrize("groups", ["shop", ""])
def test_groups_and_claims_alone_decide_and_the_headers_stay_small(tmp_path: Path, groups: str) -> None:
    chance = random.Random(12)
    claims: dict[str, Any] = {}
    required = {"tenant": "shop", "https://example.com/staff": True}
    with guarding(tmp_path, groups, lambda _: login.saying(tmp_path / "login", claims), required_claims=required) as service:
        for _ in range(40):
            claims.clear()
            claims |= person(chance)
            browser = service.browser()
            tabs = [browser.open(service.url).headers["Location"] for _ in range(chance.choice((1, 2, 12)))]
            answers = [browser.follow(tab) for tab in chance.sample(tabs, min(2, len(tabs)))]
            admitted = required.items() <= claims.items() and (not groups or groups in claims["groups"])
            assert {answer.status for answer in answers} == {200 if admitted else 403}, claims | {"groups": groups in claims["groups"]}
            if admitted:
                heard = json.loads(answers[-1].text)
                confirmed = claims.get("email_verified") not in (False, "false")
                assert heard.get("x-forwarded-email", "") == (claims.get("email", "") if confirmed else "")
                passed = heard["x-forwarded-groups"].split(",")
                assert passed == claims["groups"] if len(claims["groups"]) <= 101 else {groups} - {""} <= set(passed) < set(claims["groups"])
                assert len(answers[-1].text) < 5000
                assert "cookie" not in heard


def test_other_spellings_of_the_logins_headers_do_not_reach_the_service(tmp_path: Path) -> None:
    names = ("User", "Groups", "Email", "Preferred-Username", "Preferred.Username")
    sent = {f"X{first}Forwarded{second}{name}": "planted" for first in "-_." for second in "-_." for name in names}
    with guarding(tmp_path, "", lambda _: login.saying(tmp_path / "login", {"sub": "bo"})) as service:
        browser = service.browser()
        browser.follow(service.url)
        heard = json.loads(browser.open(service.url, headers=sent | {"X_Cart": "7"}).text)
    assert (heard["x-forwarded-user"], heard["x_cart"]) == ("bo", "7")
    assert "planted" not in heard.values()


def test_a_service_gets_its_own_cookies(tmp_path: Path) -> None:
    with guarding(tmp_path, "", lambda _: login.saying(tmp_path / "login", {"sub": "bo"})) as service:
        browser = service.browser()
        back = browser.follow(service.url, until=service.url.replace("/cart?item=7", "/oauth2/callback")).url
        session = [each.partition(";")[0] for each in browser.open(back).headers.get_all("Set-Cookie", [])]
        answer = service.browser().open(service.url, headers={"Cookie": "; ".join(['cart={"a": 1}', *session, "__Secure-login-hint=x=="])})
    assert json.loads(answer.text)["cookie"] == 'cart={"a": 1}; __Secure-login-hint=x=='
