# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask ``certificate_expiry_info`` as Ansible does, without Ansible, and make the inputs that ``pki`` can't."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import run
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import Place
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import Context
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.serialization import Encoding
from support.pki import DAY, NOW, Issued


def _filled(options: dict[str, Any], given: dict[str, Any]) -> dict[str, Any]:
    made = {name: spec.get("default") for name, spec in options.items()} | given
    return made | {name: [_filled(options[name]["options"], each) for each in given[name]] for name in given if options[name].get("elements") == "dict"}


def look(place: Place | None = None, /, **options: Any) -> run.Result:
    """Judge at ``pki.NOW``, without the machine's roots."""
    params = _filled(documented.options("certificate_expiry_info"), {"now": NOW.isoformat(), "system_roots": False, **options})
    context = Context(environ={}, sleep=lambda _: None, now=lambda: NOW, place=place or Place())
    return run.look(Request.from_params(params), context)


def codes(result: run.Result) -> set[str]:
    return {code for row in result.certificates for code in row["codes"]}


def revocation_list(issuer: Issued, ends: datetime, encoding: Encoding = Encoding.PEM, revoked: Issued | None = None) -> bytes:
    entries = [x509.RevokedCertificateBuilder(revoked.x509.serial_number, NOW - DAY).build()] if revoked else []
    builder = x509.CertificateRevocationListBuilder(issuer.x509.subject, ends - 30 * DAY, ends, revoked_certificates=entries)
    return builder.sign(issuer.key, hashes.SHA256()).public_bytes(encoding)
