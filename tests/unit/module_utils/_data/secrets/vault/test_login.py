# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Logins to the real Vault, and keys in its Transit engine."""

from __future__ import annotations

import base64
import json
import os
import time
import uuid
from typing import Any
from urllib.parse import quote, urlsplit

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, NotFound, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import options, public
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from cryptography.hazmat.primitives.asymmetric.utils import decode_dss_signature
from support import pki, tls, vault, web
from support.actions import run
from support.registry import FakeRegistry, serve
from support.signing import connect, push
from support.vault_shop import Shop

ISSUER = pki.new_key()


def id_token(audience: str, project: str = "shop/shop") -> str:
    def part(data: bytes) -> str:
        return base64.urlsafe_b64encode(data).decode().rstrip("=")

    claims = {"sub": "job", "aud": audience, "project_path": project, "iat": int(time.time()), "exp": int(time.time()) + 3600}
    signed = ".".join(part(json.dumps(each).encode()) for each in ({"alg": "ES256", "typ": "JWT"}, claims))
    return f"{signed}.{part(b''.join(each.to_bytes(32) for each in decode_dss_signature(ISSUER.sign(signed.encode(), public.ALGORITHM))))}"


def role(shop: Shop, method: str, **more: Any) -> str:
    """Create a role whose tokens end after three requests, so that a run must log in again and again."""
    name = uuid.uuid4().hex
    shop.server.post(f"auth/{method}/role/{name}", token_policies=shop.server.policy(shop.path), token_no_default_policy=True, token_num_uses=3, **more)
    return name


@pytest.fixture
def pipeline(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> Shop:
    shop.server.post("auth/jwt/config", jwt_validation_pubkeys=[public.pem(ISSUER.public_key())])
    name = role(shop, "jwt", role_type="jwt", user_claim="sub", bound_audiences=shop.server.address, bound_claims={"project_path": "shop/shop"})
    shop.more["login"] = {"method": "oidc", "role": name}
    monkeypatch.delenv("VAULT_TOKEN")
    return shop


def test_approle_logs_in_again_in_mid_run(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    name, file = role(shop, "approle"), shop.folder / "secret-id"
    monkeypatch.delenv("VAULT_TOKEN")
    monkeypatch.setenv("VAULT_ROLE_ID", shop.server.send("GET", f"auth/approle/role/{name}/role-id").json()["data"]["role_id"])
    shop.more["login"] = {"method": "approle", "file": str(file)}
    assert ("login.file" in (said := shop.refusal()), str(file) in said) == (True, False), "a token may stand in place of the file"
    file.write_text("planted-wrong-id\n")
    file.chmod(0o644)
    assert "chmod 600" in shop.refusal()
    file.chmod(0o600)
    said = shop.refusal()
    assert ("refuses the login" in said, "planted" in said) == (True, False)
    file.write_text(shop.server.post(f"auth/approle/role/{name}/secret-id")["data"]["secret_id"])
    shop.runs()
    assert shop.delivered == shop.in_vault


def test_the_token_of_a_gitlab_job(pipeline: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    assert "set VAULT_ID_TOKEN" in pipeline.refusal()
    for wrong, word in ((id_token("sts.amazonaws.com"), "audience"), (id_token(pipeline.server.address, "other/project"), "project_path")):
        monkeypatch.setenv("VAULT_ID_TOKEN", wrong)
        said = pipeline.refusal()
        assert (word in said, wrong in said) == (True, False), said
    monkeypatch.setenv("VAULT_ID_TOKEN", id_token(pipeline.server.address))
    pipeline.runs()


def test_the_token_of_a_github_job(pipeline: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    with web.running() as github, tls.front(urlsplit(github.url).port or 0, pipeline.folder / "github") as (host, authority):
        monkeypatch.setenv("SSL_CERT_FILE", str(authority))
        monkeypatch.setenv("ACTIONS_ID_TOKEN_REQUEST_URL", f"https://{host}/token?api-version=2.0")
        monkeypatch.setenv("ACTIONS_ID_TOKEN_REQUEST_TOKEN", "of-the-job")
        assert "id-token: write" in pipeline.refusal()
        github.json(f"/token?api-version=2.0&audience={quote(pipeline.server.address, safe='')}", {"value": id_token(pipeline.server.address)})
        pipeline.runs()
    assert {each["authorization"] for each in github.headers} == {"Bearer of-the-job"}


def test_a_person_uses_the_inventory_of_the_pipeline(pipeline: Shop) -> None:
    file = pipeline.folder / ".vault-token"
    file.touch(0o600)
    file.write_text("planted\nlines")
    said = pipeline.refusal()
    assert ("put only the credential there" in said, "planted" in said) == (True, False)
    file.write_text(pipeline.server.token(pipeline.path))
    pipeline.runs()


def test_a_key_in_transit_signs_with_the_version_that_was_loaded(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    given, data = {"transit_key": "slipway-prod", "vault": shop.settings}, b"x" * 10_000
    with pytest.raises(Denied, match="read on transit/keys/slipway-prod"):
        options.signer(given)
    monkeypatch.setenv("VAULT_TOKEN", shop.server.token(shop.path, vault.TO_SIGN))
    with pytest.raises(NotFound, match="type=ecdsa-p256"):
        options.signer(given)
    pem = shop.server.post("transit/keys/slipway-prod", type="ecdsa-p256")["data"]["keys"]["1"]["public_key"]
    (shop.folder / "prod.pub").write_text(pem)
    trust, signer = Trust.from_files({"prod": shop.folder / "prod.pub"}, None), options.signer(given)
    shop.server.post("transit/keys/slipway-prod/rotate")
    for each in (signer, options.signer(given | {"transit_version": 1})):
        assert trust.signer(each.sign(data), data, each.key_id) == "prod"
    assert options.signer(given).key_id != signer.key_id
    assert os.environ["VAULT_TOKEN"] not in repr(signer)
    with shop.server.sealed(), pytest.raises(Unreachable, match="sealed"):
        signer.sign(data)


def test_images_are_signed_by_a_pipeline_without_a_key(pipeline: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    server, policy = pipeline.server, vault.TO_SIGN.replace("slipway-prod", "slipway-ci")
    server.post(f"auth/jwt/role/{pipeline.more['login']['role']}", role_type="jwt", token_policies=server.policy(pipeline.path, policy))
    (pipeline.folder / "ci.pub").write_text(server.post("transit/keys/slipway-ci", type="ecdsa-p256")["data"]["keys"]["1"]["public_key"])
    monkeypatch.setenv("VAULT_ID_TOKEN", id_token(server.address))
    with serve(FakeRegistry()) as fake, connect(fake) as registry:
        for tag in "abcd":
            push(registry, "shop", tag)
        images = {"images": [f"{fake.host}/shop:{tag}" for tag in "abcd"], "plain_http": [fake.host]}
        signed = [run("image_sign", signer={"transit_key": "slipway-ci", "vault": pipeline.settings}, **images) for _ in range(2)]
        assert [each.get("changed") for each in signed] == [True, False], signed
        verified = run("image_verify", keys={"ci": str(pipeline.folder / "ci.pub")}, **images)
    assert not verified.get("failed"), verified


@pytest.mark.parametrize("kind", ["aes256-gcm96", "ed25519", "ecdsa-p384"])
def test_a_key_of_another_type_is_refused(shop: Shop, monkeypatch: pytest.MonkeyPatch, kind: str) -> None:
    monkeypatch.setenv("VAULT_TOKEN", shop.server.root)
    shop.server.post(f"transit/keys/{kind}", type=kind)
    with pytest.raises(InvalidInput, match=f"has the type {kind}"):
        options.signer({"transit_key": f"transit/{kind}", "vault": shop.settings})
