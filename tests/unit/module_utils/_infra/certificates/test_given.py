# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A team's own certificate files, as people save them."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.given.task import gateway_certificate_info
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

KEY = ec.generate_private_key(ec.SECP256R1())


def pem(name="*.example.com", issuer="Issuing CA", days=(-1, 30), usage=x509.ExtendedKeyUsageOID.SERVER_AUTH, key=KEY, signs=True):
    start, end = (datetime.now(UTC) + timedelta(days=number) for number in days)
    subject, signer = (x509.Name.from_rfc4514_string(f"CN={text}") for text in (name, issuer))
    builder = x509.CertificateBuilder(signer, subject, key.public_key(), 7, start, end)
    builder = builder.add_extension(x509.SubjectAlternativeName([x509.DNSName(name.replace(" ", ""))]), critical=False)
    builder = builder.add_extension(x509.ExtendedKeyUsage([usage]), critical=False)
    builder = builder.add_extension(x509.KeyUsage(signs, *[False] * 5, True, False, False), critical=True)
    return builder.sign(KEY, hashes.SHA256()).public_bytes(Encoding.PEM)


CHAIN = pem("Issuing CA", "Root CA")


def check(folder, content, ca=None, key=KEY):
    (folder / "ca.crt").write_bytes(ca or b"")
    (folder / "shop.crt").write_bytes(content)
    (folder / "shop.key").write_bytes(key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
    (folder / "shop.key").chmod(0o600)
    files = {"certificate_file": str(folder / "shop.crt"), "key_file": str(folder / "shop.key")}
    files["ca_file"] = ca and str(folder / "ca.crt")
    return gateway_certificate_info({"files": files, "acm": None, "hostnames": ["shop.example.com"]}, False, print)


def test_a_fitting_certificate_is_described(tmp_path):
    result = check(tmp_path, (pem() + pem("Root CA", "Root CA") + CHAIN).replace(b"\n", b"\r\n"))
    assert (result.certificates[0]["dns"], result.warnings) == (["*.example.com"], [])
    with pytest.raises(InvalidInput, match="has no chain"):
        check(tmp_path, pem())


def test_the_chain_must_reach_the_named_ca(tmp_path):
    root = pem("Root CA", "Root CA")
    assert check(tmp_path, pem() + CHAIN, root).warnings == check(tmp_path, pem(), CHAIN).warnings == []
    for content, ca in ((pem(), root), (pem() + CHAIN, pem("Other CA", "Other CA"))):
        with pytest.raises(InvalidInput, match="does not reach ca_file"):
            check(tmp_path, content, ca)


def test_a_short_key_is_refused(tmp_path):
    key = rsa.generate_private_key(65537, 1024)
    with pytest.raises(InvalidInput, match="only 1024 bits"):
        check(tmp_path, pem(key=key) + CHAIN, key=key)


FAULTY = {
    "may not sign": pem(signs=False) + CHAIN,
    "own certificate first": pem("Issuing CA", "Root CA", key=ec.generate_private_key(ec.SECP256R1())) + pem(),
    "not valid for shop.example.com": pem("*.example.org") + CHAIN,
    "expired on": pem(days=(-9, -1)) + CHAIN,
    "valid only from": pem(days=(1, 9)) + CHAIN,
    "not for servers": pem(usage=x509.ExtendedKeyUsageOID.CLIENT_AUTH) + CHAIN,
    "lacks the certificate's issuer": pem() + pem("Other CA"),
    "its chain has expired": pem() + pem("Issuing CA", days=(-9, -1)),
    "missing line break": pem().strip() + CHAIN,
    "byte order mark": b"\xef\xbb\xbf" + pem() + CHAIN,
}


@pytest.mark.parametrize("said", FAULTY)
def test_a_file_that_clients_would_refuse_is_refused(tmp_path, said):
    with pytest.raises(InvalidInput, match=f"^ingress_certificate_files.*{said}"):
        check(tmp_path, FAULTY[said])
