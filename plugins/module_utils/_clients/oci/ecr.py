# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Credentials for Amazon ECR: one GetAuthorizationToken per account and region (Amazon ECR API reference). boto3 is only imported if needed."""

from __future__ import annotations

import base64
import re
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.credentials import Credential, Keychain

_HOST = re.compile(r"(?P<account>\d{12})\.dkr[.-]ecr(?:-fips)?\.(?P<region>[a-z0-9-]+)\.(?:amazonaws\.com(?:\.cn)?|on\.aws)")
_ATTEMPTS = 3


def is_ecr(registry: str) -> bool:
    return _HOST.fullmatch(registry) is not None


def account_of(registry: str) -> str:
    match = _HOST.fullmatch(registry)
    return match["account"] if match else ""


def region_of(registry: str) -> str:
    match = _HOST.fullmatch(registry)
    return match["region"] if match else ""


def credential(registry: str, profile: str = "") -> Credential | None:
    """Get a credential from ECR, valid for 12 h. Return None if the registry is not in ECR. An empty profile leaves the choice to boto3."""
    match = _HOST.fullmatch(registry)
    if match is None:
        return None
    answer = Aws(Access(match["region"], profile, attempts=_ATTEMPTS)).call("ecr", "get_authorization_token", registryIds=[match["account"]])
    user, _, password = base64.b64decode(answer["authorizationData"][0]["authorizationToken"]).decode().partition(":")
    return Credential(user, password)


def keychain_of(keychain: Keychain, host: str, profile: str) -> Keychain:
    """Return the credentials for a registry. If there are none and it is in ECR, get one from AWS when it is needed."""
    known = keychain.of(host)
    if is_ecr(host) and known.find(host) is None:
        return replace(known, helpers={"": lambda _: credential(host, profile)})
    return known
