# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace a certificate authority. Clients trust the old and the new one for a while, so that no client rejects a server.

    step     signs   ca.crt contains   before the next step
    begin    old     old and new       distribute ca.crt to all clients
    switch   new     new and old       deploy the new certificates to all servers
    end      new     new               distribute ca.crt to all clients

Until ``switch``, the new authority is in ``ca-next.crt`` and ``ca-next.key``. From then until ``end``, the old one is in ``ca-previous.crt``; its key is
deleted. Repeating a step changes nothing, so after an interrupted run the three steps can be repeated in their order.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import files, stored
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca import held, issue
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.held import Held
from cryptography import x509

FORMAT = stored.Format("certificate authority")
NEXT, PREVIOUS = "ca-next", "ca-previous"


@dataclass(frozen=True)
class CaSet:
    """The authority that signs, the next one and the previous one."""

    current: Held
    next: Held = held.NOTHING
    previous: x509.Certificate | None = None

    @property
    def trusted(self) -> tuple[x509.Certificate, ...]:
        """The content of ``ca.crt``; the authority that signs comes first."""
        return tuple(one for one in (self.current.certificate, self.next.certificate, self.previous) if one)


def read(folder: Path) -> CaSet:
    """Read the authorities of a folder. Raise ``Conflict`` if the one that signs is incomplete or can't be used."""
    version = folder / stored.FIELD
    FORMAT.open(folder, version.read_text().strip() if version.exists() else None, str(folder))
    current, waiting = _current(folder), held.read(folder, NEXT)
    if current.fault == held.FOREIGN and held.same_key(current.certificate, waiting.key):
        current = Held(current.certificate, waiting.key)  # the run was interrupted in the middle of a switch
    if current.fault and not current.usable:
        raise Conflict(f"the CA in {folder} can't be used: {current.fault}; restore its files, or remove ca.crt and ca.key to create a new one")
    previous = _certificate(folder / f"{PREVIOUS}.crt")
    # No client trusts an incomplete next authority yet, so create it again. If the next authority already signs, it is no longer the next one.
    waits = waiting.usable and not held.same_key(waiting.certificate, current.certificate)
    return CaSet(current, waiting if waits else held.NOTHING, None if held.same_key(previous, current.certificate) else previous)


def advance(now: CaSet, step: str, make: Callable[[], Held]) -> CaSet:
    """Return the authorities after a step. They are the same if the step was taken before."""
    if step == "begin" and now.next.certificate is None and now.previous is None:
        return replace(now, next=make())
    if step == "switch" and now.next.certificate is not None:
        return CaSet(now.next, previous=now.current.certificate)
    if step == "end" and now.next.certificate is not None:
        raise Conflict("the new CA does not sign yet: run the step switch first, and deploy the new certificate to every server")
    return replace(now, previous=None) if step == "end" else now


def write(folder: Path, wanted: CaSet) -> None:
    """Write the files in an order that lets ``read`` recover from an interruption at any point."""
    assert wanted.current.key is not None
    if wanted.next.certificate and wanted.next.key:
        files.write_if_different(folder / f"{NEXT}.key", issue.key_pem(wanted.next.key), 0o600)
        files.write_if_different(folder / f"{NEXT}.crt", issue.certificate_pem(wanted.next.certificate), 0o644)
    if wanted.previous:
        files.write_if_different(folder / f"{PREVIOUS}.crt", issue.certificate_pem(wanted.previous), 0o644)
    bundle, key = b"".join(map(issue.certificate_pem, wanted.trusted)), issue.key_pem(wanted.current.key)
    switching = held.same_key(held.read(folder, NEXT).key, wanted.current.key)
    if not switching:  # during a switch, ca-next.key keeps the key until ca.crt is written
        _key(folder, key)
    files.write_if_different(folder / "ca.crt", bundle, 0o644)
    _key(folder, key)
    for name, still in ((f"{NEXT}.crt", wanted.next.certificate), (f"{NEXT}.key", wanted.next.key), (f"{PREVIOUS}.crt", wanted.previous)):
        if not still:
            (folder / name).unlink(missing_ok=True)


def _key(folder: Path, content: bytes) -> None:
    files.write_if_different(folder / "ca.key", content, 0o600)
    (folder / "ca.key").chmod(0o600)


def _current(folder: Path) -> Held:
    certificate, key = folder / "ca.crt", folder / "ca.key"
    if not certificate.exists() and not key.exists():
        return held.NOTHING
    for path, other in ((certificate, key), (key, certificate)):
        if not path.exists():
            raise Conflict(f"{other} exists, but {path.name} does not: restore it, or remove {other} to create a new CA, which clients must then trust")
    return held.read(folder, "ca")


def _certificate(path: Path) -> x509.Certificate | None:
    try:
        return x509.load_pem_x509_certificates(path.read_bytes())[0]
    except FileNotFoundError:
        return None
    except ValueError:
        raise Conflict(f"{path} is not a certificate: restore it, or remove it if no client needs the previous CA any more") from None
