# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the options of image_sign and image_verify to signers, keys and references."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._clients.vault import settings
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import keys, kms, transit
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Signer, Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.images import named
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.keyless import Identity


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
