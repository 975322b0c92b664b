# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Load the trusted roots of this machine, and those of a file."""

from __future__ import annotations

import ssl
from collections.abc import Mapping, Sequence
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, Missing
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import read
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.verify import Roots

# Files with all roots, by distribution: Debian and Alpine, Red Hat, openSUSE, BSD and macOS.
BUNDLES = (
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
)


class Trust:
    """The roots that clients trust, loaded when they are first needed."""

    def __init__(self, request: Request, environ: Mapping[str, str]) -> None:
        self._request, self._environ = request, environ
        self._roots: Roots | None = None
        self._absent = not (request.verify or any(endpoint.verify for endpoint in request.endpoints))

    def roots(self) -> Roots:
        """Return the roots. Raise the errors of ``load``."""
        if self._roots is None:
            self._roots = load(self._request.ca_file, self._request.system_roots, self._environ, self._request.more_ca_files)
        return self._roots

    def known(self) -> Roots | None:
        """Return the roots; None if verification is off, or if there are none, because dates can be judged without them."""
        try:
            return None if self._absent else self.roots()
        except (InvalidInput, Missing):
            self._absent = True
            return None


def load(ca_file: Path | None, system: bool, environ: Mapping[str, str], more: Sequence[Path] = ()) -> Roots:
    """Load the roots of ``ca_file`` and ``more`` (PEM), and with ``system`` those of this machine. Raise ``InvalidInput`` for a file without certificates."""
    found: list[Certificate] = []
    for path in filter(None, (ca_file, *more)):
        try:
            given = _certificates(path.read_bytes(), f"ca_file {path}")
        except OSError as error:
            raise InvalidInput(f"ca_file: {path} can't be read: {error.strerror}; it must be a file with certificates in PEM") from None
        for each in given:
            if isinstance(each, str):
                raise InvalidInput(each)
            found.append(each)
    if not found and not system:
        raise InvalidInput("system_roots is false and ca_file is not set, so no certificate would be trusted; set ca_file, or verify: false")
    if system:
        found += _system(environ, optional=bool(found))
    return Roots(found)


def _system(environ: Mapping[str, str], optional: bool) -> list[Certificate]:
    default = ssl.get_default_verify_paths()
    for path in (environ.get("SSL_CERT_FILE"), default.openssl_cafile, *BUNDLES):
        if path and Path(path).is_file():
            found = _certificates(Path(path).read_bytes(), path)
            certificates = [each for each in found if isinstance(each, Certificate)]
            if certificates:  # ignore damaged ones, because users can't repair the system's file
                return certificates
            raise InvalidInput(str(found[0]))
    if optional:  # a slim container may have none, and the roots of ca_file are enough
        return []
    raise Missing("this machine has no trusted roots; install them with: apt-get install ca-certificates, or set ca_file, or verify: false")


def _certificates(data: bytes, where: str) -> list[Certificate | str]:
    """Return the certificates of a PEM file, and a message for each that can't be read."""
    found: list[Certificate | str] = []
    blocks = [content for label, content in read.pem_blocks(data) if label in read.CERTIFICATES]
    for number, content in enumerate(blocks, 1):
        try:
            found.append(read.certificate(content) if content is not None else f"{where}: certificate {number} is damaged (invalid base64)")
        except InvalidInput as error:
            found.append(f"{where}: certificate {number}: {error.message}")
    return found or [f"{where} has no certificate in PEM"]
