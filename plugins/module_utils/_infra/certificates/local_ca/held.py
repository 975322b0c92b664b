# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a certificate and its key from files."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca import issue
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.certificate import Certificate, describe, public_key_sha256
from cryptography import x509

EXPOSED = "other users could read its key"
FOREIGN = "its key belongs to another certificate"


@dataclass(frozen=True)
class Held:
    """A certificate and its key. ``fault`` says why they can't be used as they are."""

    certificate: x509.Certificate | None = None
    key: issue.Key | None = None
    fault: str = ""

    @property
    def usable(self) -> bool:
        """Tell whether the pair can sign. An exposed key can, after its file mode is corrected."""
        return self.certificate is not None and self.fault in ("", EXPOSED)

    @property
    def facts(self) -> Certificate | None:
        return describe(self.certificate) if self.certificate else None


NOTHING = Held()


def read(folder: Path, name: str) -> Held:
    """Read ``<name>.crt`` (the first certificate in it) and ``<name>.key``. Return ``NOTHING`` if either does not exist."""
    try:
        certificate = x509.load_pem_x509_certificates((folder / f"{name}.crt").read_bytes())[0]
        secret = folder / f"{name}.key"
        key = issue.load_key(secret.read_bytes(), str(secret))
    except FileNotFoundError:
        return NOTHING
    except (ValueError, InvalidInput):
        return Held(fault="its files can't be read")
    if not same_key(key, certificate):
        return Held(certificate, key, FOREIGN)
    return Held(certificate, key, EXPOSED if secret.stat().st_mode & 0o077 else "")


def same_key(one: issue.Key | x509.Certificate | None, other: issue.Key | x509.Certificate | None) -> bool:
    """Tell whether both exist and have the same public key."""
    return one is not None and other is not None and _public(one) == _public(other)


def _public(one: issue.Key | x509.Certificate) -> str:
    return public_key_sha256(one.public_key())
