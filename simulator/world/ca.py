# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificate authority of a simulated AWS, which issues a certificate for any simulated host name."""

from __future__ import annotations

import hashlib
import ssl
import threading
from collections.abc import Callable
from datetime import UTC, datetime
from pathlib import Path

from simulator import certificates, files

_DAYS, _SERVER_DAYS = 365, 90


class CertificateAuthority:
    """A certificate authority stored in ``folder``; reusing the folder reuses it. ``now``: aware, UTC; real time, because clients use real time.

    ``ca_file``: its certificate alone. ``trust_file``: that certificate and the machine's roots, for clients that also use the real network. It can sign for
    any name, so anyone with ``folder`` can impersonate any host to clients that trust it.
    """

    def __init__(self, folder: Path, now: Callable[[], datetime] = lambda: datetime.now(UTC)) -> None:
        self._folder, self._now = folder, now
        self._contexts: dict[str, ssl.SSLContext] = {}
        self._lock = threading.RLock()
        self.ca_file, self.trust_file = folder / "ca.crt", folder / "trust.crt"
        self._root = self._ensure()
        files.write(self.trust_file, machine_roots() + self.ca_file.read_bytes(), 0o644)

    def context(self, host: str) -> ssl.SSLContext:
        """Return the TLS context of a server with this name or address. Clients that ask for HTTP/2 get HTTP/1.1."""
        with self._lock:
            if host not in self._contexts:
                certificate, key = self.files(host)
                context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
                context.load_cert_chain(certificate, key)
                context.set_alpn_protocols(["http/1.1"])
                self._contexts[host] = context
            return self._contexts[host]

    def files(self, *hosts: str) -> tuple[Path, Path]:
        """Return certificate and key of a server with these names and addresses; both are renewed when a third of their time is left."""
        base = self._folder / f"host-{hashlib.sha256(' '.join(hosts).encode()).hexdigest()[:16]}"
        with self._lock:
            found = certificates.read(base)
            if found is None or found.is_due(self._now()) or found.certificate.issuer != self._root.certificate.subject:
                certificates.server(self._root, hosts, self._now(), _SERVER_DAYS).write(base)
        return base.with_suffix(".crt"), base.with_suffix(".key")

    def _ensure(self) -> certificates.Pair:
        """Read, create or renew the CA. A renewal keeps the key, so that clients still trust it."""
        self._folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        found = certificates.read(self._folder / "ca")
        if found is None or found.is_due(self._now()):
            found = certificates.create_ca("Slipway simulated AWS", self._now(), _DAYS, found.key if found else None)
            found.write(self._folder / "ca")
        return found


def machine_roots() -> bytes:
    """Return the CAs that this machine trusts (SSL_CERT_FILE and SSL_CERT_DIR included), in PEM."""
    paths = ssl.get_default_verify_paths()
    if paths.cafile:
        return Path(paths.cafile).read_bytes().rstrip() + b"\n"
    found = {path.resolve() for folder in (paths.capath or "").split(":") if folder for path in Path(folder).glob("*.[0-9]")}
    return b"".join(path.read_bytes().rstrip() + b"\n" for path in sorted(found))
