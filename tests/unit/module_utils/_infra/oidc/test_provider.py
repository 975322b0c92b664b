# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An API server does not start with settings that Kubernetes refuses, so each mistake is found before."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc import provider

GOOD: dict[str, Any] = {"issuer_url": "https://login.example.com/realms/company", "client_id": "kubernetes"}


@pytest.mark.parametrize(
    ("wrong", "says"),
    [
        ({"issuer_url": ""}, "issuer_url is missing"),
        ({"client_id": None}, "client_id is missing"),
        ({"issuer_url": "http://login.example.com"}, "must begin with https://"),
        ({"issuer_url": "https://login.example.com?x=1"}, "have no [?]query"),
        ({"issuer_url": "https://mia:secret@login.example.com"}, "is not a valid issuer"),
        ({"issuer_url": "https://[login"}, "is not a valid issuer"),
        ({"prefix": "system:"}, "prefix: Kubernetes reserves names that begin with system:"),
        ({"required_claims": {"hd": ""}}, "required_claims: a claim or its value is empty"),
        ({"ca_file": "/nowhere/ca.crt"}, "ca_file: /nowhere/ca.crt is not a file with certificates in PEM"),
    ],
)
def test_settings_that_kubernetes_refuses(wrong: dict[str, Any], says: str) -> None:
    with pytest.raises(InvalidInput, match=says):
        provider.read(GOOD | wrong)


def test_a_file_without_a_certificate_is_no_authority(tmp_path: Path) -> None:
    (tmp_path / "ca.crt").write_text("-----BEGIN CERTIFICATE-----\nnone\n-----END CERTIFICATE-----\n")
    with pytest.raises(InvalidInput, match="is not a file with certificates"):
        provider.read(GOOD | {"ca_file": tmp_path / "ca.crt"})


def test_the_configuration_of_the_api_server() -> None:
    found = json.loads(provider.authentication(provider.read(GOOD | {"username_claim": "email", "required_claims": {"hd": "example.com"}})))
    [authenticator] = found["jwt"]
    assert authenticator["issuer"] == {"url": GOOD["issuer_url"], "audiences": ["kubernetes"]}
    assert authenticator["claimMappings"]["username"] == {"claim": "email", "prefix": "sso:"}
    assert authenticator["claimValidationRules"] == [{"claim": "hd", "requiredValue": "example.com"}]
    assert json.loads(provider.authentication(None))["jwt"] == []
