# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, Missing
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import ecr
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.credentials import Credential, Keychain, default_files
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from support import aws as simulated
from support.registry import FakeRegistry, serve
from support.tls import front
from support.tls_zoo import Cage, proxy

from simulator.corrections.ecr import Tokens
from simulator.faults import Fault

SECRET = "planted-secret-value"
HELPER = """#!/bin/sh
read name
echo "$1 $name" >> "{log}"
case "$name" in
  *known*) echo '{{"ServerURL": "x", "Username": "{user}", "Secret": "{secret}"}}' ;;
  *broken*) echo '{secret}' ;;
  *angry*) echo '{secret}'; exit 1 ;;
  *talks*) echo 'pass is locked: https://u:{secret}@vault.test said {{"Secret": "{secret}"}}'; echo noise >&2; exit 1 ;;
  *token*) printf 'refused: dckr_pat_Ab3Ab3Ab3Ab3Ab3Ab3 \\033[2Jhas ended'; exit 1 ;;
  *silent*) echo 'gpg-agent is not running' >&2; exit 1 ;;
  *noisy*) echo 'warning: old version' >&2; echo 'credentials not found in native keychain'; exit 1 ;;
  *) echo 'credentials not found in native keychain'; exit 1 ;;
esac
"""


@pytest.fixture
def log(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A helper docker-credential-test on the path; the file has what it was asked."""
    written = tmp_path / "log"
    for name, user in (("test", "u"), ("token", "<token>")):
        program = tmp_path / f"docker-credential-{name}"
        program.write_text(HELPER.format(log=written, user=user, secret=SECRET))
        program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:/usr/bin:/bin")
    return written


def keychain(path: Path, **content: Any) -> Keychain:
    file = path / "config.json"
    file.write_text(json.dumps(content))
    return Keychain.from_file(file)


def test_a_helper_is_asked_once_for_a_registry(tmp_path: Path, log: Path) -> None:
    chain = keychain(
        tmp_path, credHelpers={"known.test": "test"}, credsStore="token", auths={"file.test": {"username": "f", "password": "p"}, "empty.test": {}}
    )
    assert chain.find("known.test", "a") == chain.find("known.test", "b") == Credential("u", SECRET)
    assert chain.find("file.test") == Credential("f", "p")
    assert chain.find("other-known.test") == Credential("<token>", SECRET, SECRET)
    assert chain.find("empty.test") is None
    assert log.read_text().splitlines() == ["get known.test", "get other-known.test", "get empty.test"]


@pytest.mark.parametrize("host", ["broken.test", "angry.test"])
def test_a_helper_that_fails_is_named_and_what_it_printed_is_not_shown(tmp_path: Path, log: Path, host: str) -> None:
    with pytest.raises(InvalidInput, match="docker-credential-test") as caught:
        keychain(tmp_path, credHelpers={host: "test"}).find(host)
    assert SECRET not in str(caught.value) + repr(caught.value.facts)
    assert caught.value.__cause__ is None


@pytest.mark.parametrize(
    ("host", "says"),
    [
        ("talks.test", "pass is locked: https://***@vault.test said"),
        ("token.test", r"refused: *** \x1b[2Jhas ended"),
        ("silent.test", "gpg-agent is not running"),
    ],
)
def test_a_helper_that_fails_says_why(tmp_path: Path, log: Path, host: str, says: str) -> None:
    with pytest.raises(InvalidInput) as caught:
        keychain(tmp_path, credsStore="test").find(host)
    assert caught.value.message == f"docker-credential-test returned no credentials for {host}: {says}"


def test_a_helper_that_has_none_may_warn(tmp_path: Path, log: Path) -> None:
    assert keychain(tmp_path, credsStore="test").find("noisy.test") is None


def test_a_helper_is_asked_for_the_name_that_was_logged_in_with(tmp_path: Path, log: Path) -> None:
    chain = keychain(tmp_path, credHelpers={"docker.io": "test"}, credsStore="test", auths={"https://old.known.test/v2/": {}})
    for registry in ("docker.io", "Old.known.test:443"):
        chain.find(registry)
    keychain(tmp_path, credsStore="test").find("index.docker.io")
    assert log.read_text().splitlines() == ["get docker.io", "get https://old.known.test/v2/", "get https://index.docker.io/v1/"]


def test_a_helper_that_is_not_there(tmp_path: Path, log: Path) -> None:
    with pytest.raises(Missing, match="docker-credential-none"):
        keychain(tmp_path, credsStore="none").find("x.test")


def test_docker_hub_has_several_names(tmp_path: Path) -> None:
    chain = keychain(tmp_path, auths={"https://index.docker.io/v1/": {"username": "hub", "password": "p"}})
    assert chain.find("docker.io", "library/x") == chain.find("registry-1.docker.io") == Credential("hub", "p")


def test_keys_as_people_have_them(tmp_path: Path) -> None:
    def user(name: str) -> dict[str, str]:
        return {"username": name, "password": "p"}

    names = {
        "https://index.docker.io/v1/access-token": "token",
        "https://index.docker.io/v1/": "hub",
        "https://gitlab.test/group/project": "group",
        "https://both.test/v2/": "url",
        "both.test": "host",
        "Upper.Test:443": "upper",
        "http://plain.test:5000": "plain",
        "r.test/team/app": "app",
        "": "nobody",
        "no host": "nobody",
    }
    chain = keychain(tmp_path, auths={name: user(each) for name, each in names.items()})
    asked = {
        ("docker.io", "library/x"): "hub",
        ("gitlab.test", "group/project/image"): "group",
        ("gitlab.test", "other"): "group",
        ("both.test", "x"): "host",
        ("upper.test", "x"): "upper",
        ("plain.test:5000", "x"): "plain",
        ("r.test", "team/app/web"): "app",
        ("r.test", "team"): None,
    }
    found = {place: chain.find(*place) for place in asked}
    assert {place: one.username if one else None for place, one in found.items()} == asked
    assert chain.of("R.test").find("r.test", "team/app") == Credential("app", "p")


@pytest.mark.parametrize("content", ["", " \n", "{}", "null", '{"auths": null, "credHelpers": {}}', '{"HttpHeaders": {"User-Agent": "docker"}}'])
def test_a_file_without_credentials(tmp_path: Path, content: str) -> None:
    (tmp_path / "config.json").write_text(content)
    assert Keychain.from_file(tmp_path / "config.json") == Keychain()


@pytest.mark.parametrize(
    "content",
    [
        "[1]",
        "{",
        '{"auths": {"r.test": {"auth": "%%%"}}}',
        '{"auths": {"r.test": {"auth": "cGxhbnRlZA=="}}}',
        '{"auths": {"r.test": "planted"}}',
        "[" * 100_000,
    ],
)
def test_a_file_that_nobody_can_read_is_named(tmp_path: Path, content: str) -> None:
    file = tmp_path / "config.json"
    file.write_text(content)
    with pytest.raises(InvalidInput, match=re.escape(str(file))) as caught:
        Keychain.from_file(file)
    assert "planted" not in caught.value.message


def test_the_login_of_podman_without_a_runtime_directory(tmp_path: Path) -> None:
    kept = tmp_path / "run" / "containers" / str(os.geteuid()) / "auth.json"
    kept.parent.mkdir(parents=True)
    kept.write_text("{}")
    assert default_files({}, tmp_path, tmp_path / "run") == [kept]


def test_the_runtime_directory_of_somebody_else(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """After ``sudo -E`` it is readable, and our own login wins; after ``su`` it is not, and that is no error."""
    theirs, ours = tmp_path / "theirs" / "containers" / "auth.json", tmp_path / "run" / "containers" / str(os.geteuid() + 1) / "auth.json"
    for file in (theirs, ours):
        file.parent.mkdir(parents=True)
        file.write_text("{}")
    environment = {"XDG_RUNTIME_DIR": str(tmp_path / "theirs")}
    somebody = os.geteuid() + 1
    monkeypatch.setattr(os, "geteuid", lambda: somebody)
    assert default_files(environment, tmp_path, tmp_path / "run") == [ours, theirs]
    monkeypatch.setattr(os, "access", lambda *_: False)
    assert default_files(environment, tmp_path, tmp_path / "run") == [ours]


def test_the_usual_places(tmp_path: Path) -> None:
    files = [tmp_path / "run" / "containers" / "auth.json", tmp_path / ".docker" / "config.json"]
    for file in files:
        file.parent.mkdir(parents=True)
        file.write_text("{}")
    assert default_files({"XDG_RUNTIME_DIR": str(tmp_path / "run")}, tmp_path, tmp_path) == files
    assert default_files({"DOCKER_CONFIG": str(tmp_path)}, tmp_path, tmp_path) == []


ECR = "123456789012.dkr.ecr.eu-central-1.amazonaws.com"


@pytest.fixture
def aws(monkeypatch: pytest.MonkeyPatch) -> Iterator[simulated.Aws]:
    with simulated.running() as aws:
        aws.into(monkeypatch)
        yield aws


def test_ecr_gives_a_password_for_its_own_hosts_only(aws: simulated.Aws) -> None:
    found = ecr.credential(ECR)
    assert found is not None
    assert (found.username, bool(found.password)) == ("AWS", True)
    assert found.password not in repr(found)
    assert ecr.credential("registry.example.org") is None
    assert not ecr.is_ecr(f"{ECR}.example.org")
    assert [(call.operation, call.region, call.parameters) for call in aws.log] == [
        ("GetAuthorizationToken", "eu-central-1", {"registryIds": ["123456789012"]})
    ]


def test_the_profile_asks_ecr(aws: simulated.Aws, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    keys = tmp_path / "credentials"
    keys.write_text(f"[shop]\naws_access_key_id = {simulated.ACCESS_KEY}\naws_secret_access_key = {simulated.SECRET_KEY}\n")
    for name in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"):
        monkeypatch.delenv(name)
    monkeypatch.setenv("AWS_SHARED_CREDENTIALS_FILE", str(keys))
    with pytest.raises(Denied, match="found no credentials for AWS"):
        ecr.credential(ECR)
    assert ecr.credential(ECR, "shop") is not None


def test_ecr_that_refuses_is_denied_and_boto3_that_is_missing_is_named(aws: simulated.Aws, monkeypatch: pytest.MonkeyPatch) -> None:
    aws.faults.append(Fault("error", "ecr", code="AccessDeniedException"))
    with pytest.raises(Denied, match="AWS ecr GetAuthorizationToken in eu-central-1: AccessDeniedException"):
        ecr.credential(ECR)
    monkeypatch.setitem(sys.modules, "boto3", None)
    with pytest.raises(Missing, match="boto3"):
        ecr.credential(ECR)


def test_a_registry_of_ecr_is_opened_with_what_ecr_gives(aws: simulated.Aws, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    given, cage = aws.world.state(Tokens, "", aws.region), Cage()
    fake = FakeRegistry(lets_in=lambda name, password: name == "AWS" and given.find(password) is not None, auth="basic")
    with serve(fake), front(fake.port, tmp_path, ECR) as (host, ca_file):
        cage.add("proxy", proxy(to=int(host.partition(":")[2])))
        monkeypatch.setenv("https_proxy", f"http://127.0.0.1:{cage.ports['proxy']}")
        monkeypatch.setenv("no_proxy", "127.0.0.1")
        with cage.open(), Registry.connect(ECR, ca_file) as registry:
            assert not registry.exists("a/b", "v1")
