# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of image_sign and image_verify as argument specs, and their conversion into signers, keys and references."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import access
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._clients.vault import settings
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import keys, kms, transit
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.cosign import BUNDLE, FORMS
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Signer, Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.images import named
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.keyless import Identity

_IMAGES: dict[str, Any] = {"type": "list", "elements": "str", "required": True}
# The options contain paths and names, no secrets. Hiding them would hide which file is wrong.
SIGNER: dict[str, Any] = {
    "type": "dict",
    "required": True,
    "mutually_exclusive": [
        ["key_file", "kms_key", "transit_key"],
        ["password_file", "password_variable"],
        *([key, password] for key in ("kms_key", "transit_key") for password in ("password_file", "password_variable")),
    ],
    "required_one_of": [["key_file", "kms_key", "transit_key"]],
    "required_together": [["transit_key", "vault"]],
    "options": {
        "name": {"type": "str"},
        "key_file": {"type": "path", "no_log": False},
        "password_file": {"type": "path", "no_log": False},
        "password_variable": {"type": "str", "no_log": False},
        "kms_key": {"type": "str", "no_log": False},
        "kms_region": {"type": "str"},
        "transit_key": {"type": "str", "no_log": False},
        "transit_version": {"type": "int"},
        "vault": {"type": "dict"},
    },
}
IMAGE_SIGN: dict[str, Any] = {
    "images": _IMAGES,
    "signer": SIGNER,
    "forms": {"type": "list", "elements": "str", "choices": list(FORMS), "default": [BUNDLE]},
    **access.OPTIONS,
}
IMAGE_VERIFY: dict[str, Any] = {
    "images": _IMAGES,
    "keys": {"type": "dict", "default": {}, "no_log": False},
    "identity": {"type": "str"},
    "issuer": {"type": "str"},
    "signed_as": {"type": "list", "elements": "str", "default": []},
    "minimum": {"type": "int", "default": 1},
    **access.OPTIONS,
}
IMAGE_VERIFY_CONSTRAINTS = {"required_together": [["identity", "issuer"]]}


def signer(value: Mapping[str, Any]) -> Signer:
    """Load the signer that the option ``signer`` describes."""
    name = value.get("name") or ""
    if value.get("kms_key"):
        return kms.load(value["kms_key"], name, value.get("kms_region"))
    if value.get("transit_key"):
        return transit.load(settings.read(value.get("vault"), where="signer.vault"), value["transit_key"], name, value.get("transit_version"))
    file = Path(value["password_file"]) if value.get("password_file") else None
    return keys.load(Path(value["key_file"]), name, keys.password_from(file, value.get("password_variable") or ""))


def trust(params: Mapping[str, Any]) -> Trust:
    """Load the trusted keys and the identity from the options ``keys``, ``identity`` and ``issuer``."""
    files: dict[str, Path] = {}
    for name, path in params["keys"].items():
        if not isinstance(path, str) or not path:
            raise InvalidInput(f"keys, {name}: expected the path of a PEM file with the public key")
        files[str(name)] = Path(path).expanduser()
    identity = Identity(params["identity"] or "", params["issuer"] or "") if params["identity"] or params["issuer"] else None
    if not files and identity is None:
        raise InvalidInput("no trusted signer is given: set keys (name: path of a public key), or identity and issuer")
    return Trust.from_files(files, identity)


def images(values: Iterable[str]) -> tuple[Reference, ...]:
    """Parse references with a tag or a digest. Raise ``InvalidInput`` for the first invalid one, and for an empty list."""
    references = tuple(named(value, f"images, entry {number}") for number, value in enumerate(values, 1))
    if not references:
        raise InvalidInput("images is empty: name at least one image")
    return references
