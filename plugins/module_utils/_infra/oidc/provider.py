# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings of the company's login, and the configuration of an API server that accepts its tokens. Pure functions, except for reading the CA's file.

An API server does not start with an invalid configuration, so ``read`` refuses all that Kubernetes would refuse:
https://kubernetes.io/docs/reference/access-authn-authz/authentication/#using-authentication-configuration
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.files import in_full

PREFIX = "sso:"
"""Separates the provider's users and groups from those of Kubernetes."""
SCOPES = ("email", "profile")
FIELDS = ("issuer_url", "client_id", "username_claim", "groups_claim", "prefix", "required_claims", "scopes", "ca_file")
"""Suboptions of the option ``login`` of modules."""


@dataclass(frozen=True)
class Provider:
    """A provider. ``scopes``: to ask for, besides openid. ``ca``: the authority of its certificate in PEM; "" for public ones."""

    issuer_url: str
    client_id: str
    username_claim: str = "sub"
    groups_claim: str = "groups"
    prefix: str = PREFIX
    required_claims: Mapping[str, str] = field(default_factory=dict)
    scopes: tuple[str, ...] = SCOPES
    ca: str = ""


def read(settings: Mapping[str, Any]) -> Provider:
    """Return the provider of an inventory or a task, from its ``FIELDS``. Raise ``InvalidInput`` for the first that can't be right."""
    given = {name: value for name, value in settings.items() if name in FIELDS and value not in (None, "")}
    for name in ("issuer_url", "client_id"):
        if name not in given:
            raise InvalidInput(f"{name} is missing; write what your provider shows for this client")
    check_issuer(str(given["issuer_url"]))
    check_prefix("prefix", str(given.get("prefix", PREFIX)))
    path = given.pop("ca_file", None)
    texts = {name: str(value) for name, value in given.items() if name not in ("required_claims", "scopes")}
    required = given.get("required_claims") or {}
    if not isinstance(required, Mapping) or not all(isinstance(value, str | int | float) for value in required.values()):
        raise InvalidInput("required_claims: write each claim with a single value, such as {hd: example.com}")
    claims = {str(name): str(value) for name, value in required.items()}
    if "" in (*claims, *claims.values()):
        raise InvalidInput("required_claims: a claim or its value is empty; write both, such as {hd: example.com}")
    ca = _read_ca(Path(in_full(path))) if path else ""
    return Provider(**texts, required_claims=claims, scopes=tuple(map(str, given.get("scopes", SCOPES))), ca=ca)


def check_issuer(url: str) -> None:
    """Raise ``InvalidInput`` for a URL that can't be an issuer."""
    try:
        parts = urlsplit(url)
        valid = parts.scheme == "https" and bool(parts.hostname) and "@" not in parts.netloc and not parts.query and not parts.fragment
    except ValueError:
        valid = False
    if not valid:
        raise InvalidInput(
            f"issuer_url: {url!r} is not a valid issuer; write the value of iss in your provider's tokens, such as "
            f"https://login.example.com/realms/team: it must begin with https:// and have no ?query"
        )


def check_prefix(name: str, prefix: str) -> None:
    """Raise ``InvalidInput`` for a prefix that would make groups of Kubernetes out of the provider's."""
    if prefix.startswith("system:"):
        raise InvalidInput(f"{name}: Kubernetes reserves names that begin with system:; write another prefix, such as 'sso:'")


def _read_ca(path: Path) -> str:
    # Here, since every task reads the settings, and only few of them have an authority.
    from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import read as x509

    try:
        text = path.read_text()
        found = [x509.certificate(der) for label, der in x509.pem_blocks(text.encode()) if label in x509.CERTIFICATES and der]
    except (OSError, UnicodeDecodeError, InvalidInput):
        found = []
    if not found:
        raise InvalidInput(f"ca_file: {path} is not a file with certificates in PEM; write the file of the CA that signed the provider's certificate")
    return text


def authentication(provider: Provider | None) -> str:
    """Return the API server's authentication configuration. Without a provider, it accepts nobody's tokens but the cluster's own."""
    jwt = [] if provider is None else [_authenticator(provider)]
    # The API server also reads JSON here. v1beta1 is served from Kubernetes 1.30 on.
    return json.dumps({"apiVersion": "apiserver.config.k8s.io/v1beta1", "kind": "AuthenticationConfiguration", "jwt": jwt}, indent=2) + "\n"


def _authenticator(provider: Provider) -> dict[str, Any]:
    issuer = {"url": provider.issuer_url, "audiences": [provider.client_id]}
    return {
        "issuer": issuer | ({"certificateAuthority": provider.ca} if provider.ca else {}),
        "claimValidationRules": [{"claim": name, "requiredValue": value} for name, value in sorted(provider.required_claims.items())],
        "claimMappings": {
            "username": {"claim": provider.username_claim, "prefix": provider.prefix},
            "groups": {"claim": provider.groups_claim, "prefix": provider.prefix},
        },
    }
