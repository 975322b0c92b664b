# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make the key pair of a person or a pipeline, and find its private key again."""

from __future__ import annotations

import os
import re
import tempfile
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import parse, text_in
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import POLICY, without_mark
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.keys import load
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

HOME, PASSWORD = "~/.slipway/keys", "SLIPWAY_KEY_PASSWORD"
NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._@-]{0,62}")


def ensure_pair(private: Path, public: Path, password: bytes | None = None) -> bool:
    """Ensure an ECDSA P-256 key and its public key, and return whether a file was written. No file is ever replaced.

    The private key comes first, so the next call completes an interrupted one. Raises ``Conflict`` if the public key is that of another key.
    """
    try:
        made = not private.exists()
        if made and public.exists():
            raise Conflict(f"{public} exists, and its private key is not at {private}: choose another name, or remove the public key to replace the pair")
        if made:
            files.make_private_folder(private.parent)
            lock = serialization.BestAvailableEncryption(password) if password else serialization.NoEncryption()
            _create(private, ec.generate_private_key(ec.SECP256R1()).private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, lock), 0o600)
        own = load(private, password=password).public_key
        if not public.exists():
            public.parent.mkdir(parents=True, exist_ok=True)
            _create(public, own.public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo), 0o644)
            made = True
        if _read(public) != own:
            raise Conflict(f"{public} is not the public key of {private}: choose another name, or remove the public key to have it written again")
    except OSError as error:
        raise InvalidInput(f"the key pair {private} and {public} can't be written: {error}") from error
    return made


def find(name: str, policy: Path, unjudged: bool = False) -> Path:
    """Return the private key of a signer: beside the public key that the policy has for this name, or else in ``HOME``.

    ``unjudged``: the caller warns of a policy that can't be read, so the key in ``HOME`` will do then.
    """
    home = Path(HOME).expanduser()
    try:
        folders = [*_beside(name, policy), home]
    except InvalidInput:
        if not (unjudged and (home / f"{name}.key").is_file()):
            raise
        folders = [home]
    places = list(dict.fromkeys(folder / f"{name}.key" for folder in folders))
    if found := next((path for path in places if path.is_file()), None):
        return found
    raise NotFound(f"say where the key of {name} is: -e key=<file>. There is no {' and no '.join(map(str, places))}")


def _beside(name: str, policy: Path) -> list[Path]:
    if not policy.is_file():
        return []
    text = text_in(policy, POLICY)
    document, problems = parse(text, str(policy), limit=POLICY) if isinstance(text, str) else (None, [text])
    if document is None:  # another key of that name would sign in vain
        raise refuse(problems)
    keys = document.data.get("keys") if isinstance(document.data, dict) else None
    public = keys.get(name) if isinstance(keys, dict) else None
    if not isinstance(public, str):
        return []
    path = policy.parent.absolute() / os.path.expanduser(public)  # noqa: PTH111
    return [Path(os.path.normpath(path)).parent, path.resolve().parent]  # they differ if the policy's folder is a link


def _read(public: Path) -> object:
    try:
        return serialization.load_pem_public_key(without_mark(public.read_bytes(), str(public)))
    except (ValueError, UnsupportedAlgorithm):
        return None


def _create(path: Path, content: bytes, mode: int) -> None:
    """A link appears whole and, unlike a rename, keeps the file of another run that was quicker."""
    with tempfile.NamedTemporaryFile(dir=path.parent, prefix=f".{path.name}-") as handle:
        handle.write(content)
        handle.flush()
        os.fchmod(handle.fileno(), mode)
        os.fsync(handle.fileno())
        try:
            os.link(handle.name, path)
        except FileExistsError:
            return
        except OSError:  # a file system without links, such as a folder that a virtual machine shares
            if not path.exists():
                files.write(path, content, mode)
