# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The store's password: wrap it for people with age (https://age-encryption.org/v1), unwrap it, and derive the passwords of repositories."""

from __future__ import annotations

import hmac
import os
import re
import secrets
import tempfile
from collections.abc import Iterable, Mapping
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import NAME
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, command
from ansible_collections.slipway.platform.plugins.module_utils._base import files as _files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import BACKUP_KEYS, read_text
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch

GENERATED = "generated"
"""The recipient of a folder for which the inventory names nobody."""
NOBODY = f"{NAME}.recipients is empty, so nobody could open the backups after a disaster: list files with public keys, such as [inventories/keys/ada.age.pub]"
_SECONDS = 60.0
_PUBLIC = re.compile(r"(age1[0-9a-z]{50,}|ssh-(?:ed25519|rsa) [A-Za-z0-9+/=]+)(?: .*)?")
_PRIVATE = re.compile(r"AGE-SECRET-KEY-|PRIVATE KEY-----")
_ENCODED = re.compile(r"[A-Za-z0-9+/]{56}")
"""A key without its markers, or in base64, as CI systems store it. Few paths have so long a run without a dot or a dash."""


def new_password() -> str:
    return secrets.token_hex(32)


def derived(password: str, purpose: str) -> str:
    """Return the password of a repository. A pod that has it can open no other, such as the one with all secrets."""
    return hmac.new(password.encode(), purpose.encode(), "sha256").hexdigest()


def id_of(password: str) -> str:
    """Return the public name of a store, by which its password is also recognised. No repository can have a name with a blank."""
    return derived(password, "store id")[:16]


def recipients(files: Iterable[Path]) -> dict[str, list[str]]:
    """Return the public keys of each person, whose name is that of the file."""
    found: dict[str, list[str]] = {}
    for file in files:
        text = _text(file, f"{NAME}.recipients")
        if _PRIVATE.search(text):
            raise InvalidInput(f"{NAME}.recipients: {file} is a private key: keep it out of git, and name the file with its public half")
        lines = [(number, line.strip()) for number, line in enumerate(text.splitlines(), 1) if line.strip() and not line.lstrip().startswith("#")]
        for number, line in lines or [(1, "")]:
            if not (key := _PUBLIC.fullmatch(line)):
                raise InvalidInput(f"{NAME}.recipients: {file}:{number} is no public key: write one that begins with age1, ssh-ed25519 or ssh-rsa")
            found.setdefault(file.stem, []).append(key[1])
    return found


def whose(people: Iterable[str]) -> str:
    names = printable(" or ".join(people)) or "a recipient"
    return "the key that was generated beside it" if names == GENERATED else f"the private key of {names}"


def generate(file: Path, progress: Progress) -> None:
    _files.write(file, command.run([_program("age-keygen", progress)], deadline=_SECONDS).stdout)


def key_file(given: str) -> Path:
    """Return the file of a run's key. Messages may name it only after this check: the value may be the key itself."""
    _text(file := Path(os.path.expanduser(given)), "key")  # noqa: PTH111  # Path's own raises for an unknown user
    return file


def copy(file: Path, to: Path) -> None:
    _files.write(to, _text(file, "key"))


def public(file: Path, progress: Progress) -> list[str]:
    """Return the public half of a generated key, and of others in its file."""
    done = command.run([_program("age-keygen", progress), "-y"], stdin=_text(file, "the generated key").encode(), deadline=_SECONDS, check=False)
    if done.status:
        raise InvalidInput(f"{file} is in the place of the backup storage's generated key, but is no key of age: move it away, or name another folder")
    return done.stdout.split()


def wrap(password: str, people: Mapping[str, list[str]], progress: Progress) -> bytes:
    """Return the password, encrypted so that each of the keys opens it."""
    named = [f"--recipient={key}" for each in people.values() for key in each]
    done = command.run([_program("age", progress), "--armor", *named], stdin=password.encode(), deadline=_SECONDS, check=False)
    if done.status:
        who = [name for name, each in people.items() if any(key in done.stderr for key in each)] or list(people)
        raise InvalidInput(f"{NAME}.recipients: age refuses the key of {' or '.join(who)}: {printable(done.stderr.splitlines()[0])}")
    return done.stdout.encode()


def unwrap(wrapped: bytes, key: Path, location: str, people: Iterable[str], progress: Progress) -> str:
    """Return the password. Errors never quote age, which may quote the key's file."""
    if not _PRIVATE.search(text := _text(key, "key")) and not re.search("AGE ENCRYPTED FILE|age-encryption.org|AGE-PLUGIN-", text):
        raise InvalidInput(f"key: {key} is no private key of age or SSH: name the private half, not the file that ends with .pub")
    # age gets the key as we have read it, because it refuses a file with a byte order mark.
    with tempfile.NamedTemporaryFile(buffering=0) as file:
        file.write(wrapped)
        done = command.run([_program("age", progress), "--decrypt", "--identity=-", file.name], stdin=text.encode(), deadline=_SECONDS, check=False)
    if not done.status:
        return done.stdout
    if "passphrase" in done.stderr:
        raise InvalidInput(f"key: {key} has a passphrase, for which a playbook can't ask: pass an unlocked copy, as docs/operate/backups.md shows")
    if re.search("no identity matched|incorrect identity", done.stderr):
        raise Denied(f"the key {key} does not open the backup storage {location}: use {whose(people)}, or no key while the environment stands")
    if re.search(r"error: reading|identit", done.stderr):
        raise InvalidInput(f"key: {key} is damaged, or of a type that age does not know: use a key of age, or of SSH with Ed25519 or RSA")
    raise Conflict(f"the wrapped password of the backup storage {location} is damaged: run site.yml on the environment without a key, which writes it again")


def _text(file: Path, where: str) -> str:
    try:
        if file.exists() and not file.is_file():
            raise InvalidInput(f"{where}: {file} is a folder or a pipe: name a file")
        return read_text(file, BACKUP_KEYS)
    except OSError as error:
        shown = "its value, which must be the name of a file," if _PRIVATE.search(str(file)) or _ENCODED.search(str(file)) else file
        raise InvalidInput(f"{where}: {shown} can't be read: {error.strerror}") from None


def _program(name: str, progress: Progress) -> str:
    return str(fetch.pinned_or_installed("age", build_cache.cache_dir(), Ticker(progress)).with_name(name))
