# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private keys that stay in the Transit engine of Vault or OpenBao: keys of the type ecdsa-p256.

Source: https://developer.hashicorp.com/vault/api-docs/secret/transit, Read key and Sign data.
"""

from __future__ import annotations

import base64
import hashlib
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.vault.client import Vault
from ansible_collections.slipway.platform.plugins.module_utils._clients.vault.settings import Settings, folders
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import PublicKey, accept, fingerprint
from cryptography.hazmat.primitives.serialization import load_pem_public_key

_TYPE = "ecdsa-p256"


@dataclass(frozen=True)
class TransitKey:
    """A signer whose private key is in Transit. It names the key's version, so that a rotation in mid-run can't change the key behind ``public_key``."""

    name: str
    public_key: PublicKey
    _vault: Vault = field(repr=False)
    _path: str
    _version: int

    @property
    def key_id(self) -> str:
        return fingerprint(self.public_key)

    def sign(self, data: bytes) -> bytes:
        digest = base64.b64encode(hashlib.sha256(data).digest()).decode()
        body = {"input": digest, "prehashed": True, "hash_algorithm": "sha2-256", "marshaling_algorithm": "asn1", "key_version": self._version}
        answer = self._vault.request("POST", self._path, body, needs=f"update on {self._path}")
        if "signature" not in answer.data:
            raise self._vault.failure(answer, self._path)
        return base64.b64decode(answer.data["signature"].rpartition(":")[2])  # vault:v1:<DER>


def load(settings: Settings, key: str, name: str = "", version: int | None = None) -> TransitKey:
    """Load a signer by ``<key>``, ``<mount>/<key>`` or ``<mount>/keys/<key>``, by default in its newest version. Raise ``InvalidInput`` for another type."""
    mount, _, key = folders(key, "transit_key").rpartition("/")
    mount, vault = mount.removesuffix("/keys") or "transit", Vault(settings)
    path, what = f"{mount}/keys/{key}", f"the Transit key {mount}/{key}"
    answer = vault.request("GET", path)
    if answer.status == 404 and "errors" in answer.body:
        raise NotFound(f"{vault.name} lacks {what}: correct transit_key, or create it with vault write {path} type={_TYPE}")
    if "type" not in answer.data:
        raise vault.failure(answer, path)
    if answer.data["type"] != _TYPE:
        raise InvalidInput(f"{what} has the type {answer.data['type']}; use one that was created with type={_TYPE}")
    versions, version = answer.data["keys"], version or int(answer.data["latest_version"])
    if str(version) not in versions:
        raise InvalidInput(f"{what} has no version {version}: write one of {', '.join(versions)} as transit_version")
    public_key = accept(load_pem_public_key(versions[str(version)]["public_key"].encode()), what)
    return TransitKey(name or key, public_key, vault, f"{mount}/sign/{key}", version)
