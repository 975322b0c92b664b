# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each code that the documentation lists comes out of the module for some input. A code without such an input fails here."""

from __future__ import annotations

import re
import socket
from collections.abc import Callable, Iterator
from itertools import count
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import CODES
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.hazmat.primitives.serialization import BestAvailableEncryption, PrivateFormat, pkcs12
from moto.core.responses import ActionResult
from support import aws, expiry, kube_api, pki, tls_zoo
from support.aws_lists import Lists
from support.kube_api import Fault
from support.pki import DAY, NOW
from support.tls_zoo import NAME, Zoo
from support.tree import documentation

Options = dict[str, Any]
# By an animal of the zoo, with settings of its endpoint.
SERVED: dict[str, tuple[str, Options]] = {
    "expired": ("expired leaf", {}),
    "expires_soon": ("expires soon", {}),
    "not_yet_valid": ("not yet valid", {}),
    "wrong_name": ("wrong name", {}),
    "self_signed": ("self-signed", {}),
    "unknown_root": ("unknown root", {}),
    "missing_intermediate": ("missing intermediate", {}),
    "invalid_chain": ("for clients", {}),
    "starttls_injected": ("smtp injects", {"starttls": "smtp"}),
    "refused": ("refused", {}),
    "unreachable": ("good", {"host": "fe80::1%nowhere0"}),
    "timeout": ("silent", {}),
    "reset": ("closes", {}),
    "not_tls": ("ssh", {}),
    "handshake_failed": ("alert with SNI", {}),
    "no_server_name": ("alert with SNI", {}),
    "starttls_refused": ("smtp says 454", {"starttls": "smtp"}),
    "expired_in_chain": ("expired cross-sign", {}),
    "legacy_protocol": ("TLS 1.0", {}),
    "weak_key": ("weak key", {}),
    "weak_signature": ("SHA-1", {}),
    "other_keys_unknown": ("once", {}),
    "default_certificate": ("with a default", {}),
    "root_sent": ("root sent", {}),
    "unordered_chain": ("unordered", {}),
    "client_certificate_wanted": ("mTLS 1.2", {}),
}
_NUMBERS = count()


@pytest.fixture(scope="module")
def zoo(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Zoo]:
    made = Zoo(tmp_path_factory.mktemp("zoo"))
    tls_zoo.populate(made)
    lower, leaf = pki.authority("Lower", made.intermediate), made.leaf()
    made.add("for clients", tls_zoo.tls(tls_zoo.context(made.file(made.leaf(purposes=[pki.ExtendedKeyUsageOID.CLIENT_AUTH]), made.intermediate))))
    made.add("unordered", tls_zoo.tls(tls_zoo.context(made.file(made.leaf(issuer=lower), made.intermediate, lower))))
    turns = iter([tls_zoo.tls(tls_zoo.context(made.file(leaf, made.intermediate)))])
    made.add("once", lambda connection: next(turns, tls_zoo.says(b"busy\r\n"))(connection))
    both = tls_zoo.context(made.file(leaf, made.intermediate))
    both.load_cert_chain(made.file(pki.issue("default", names=["default"], key=rsa.generate_private_key(65537, 2048))))
    made.add("with a default", tls_zoo.tls(both))
    made.add("SHA-1", lambda connection: tls_zoo.tls(tls_zoo.context(made.folder / "sha1.pem"))(connection))
    made.add("proxy", tls_zoo.proxy(b"HTTP/1.1 403 Forbidden\r\n\r\n"))
    made.add("list", lambda connection: tls_zoo.says((made.folder / "answer").read_bytes(), first=False)(connection))
    with made.open():
        yield made


def served(zoo: Zoo, animal: str, **more: Any) -> Options:
    endpoint = {"host": "127.0.0.1", "port": zoo.ports[animal], "server_name": NAME, **more}
    return {"endpoints": [endpoint], "ca_file": str(zoo.folder / "root.pem"), "timeout": 0.3 if animal == "silent" else 60}


def stored(zoo: Zoo, data: bytes, **more: str) -> Options:
    path = zoo.folder / str(next(_NUMBERS)) / "a.pem"
    path.parent.mkdir()
    path.write_bytes(data)
    return {"files": [{"path": str(path), **more}]}


def key_store(zoo: Zoo, old: bool = False) -> bytes:
    leaf, builder = zoo.leaf(), PrivateFormat.PKCS12.encryption_builder().key_cert_algorithm(pkcs12.PBES.PBESv1SHA1And3KeyTripleDESCBC)
    (zoo.folder / "password").write_bytes(b"hunter2")
    return pkcs12.serialize_key_and_certificates(b"a", leaf.key, leaf.x509, None, builder.build(b"hunter2") if old else BestAvailableEncryption(b"hunter2"))


def listed(zoo: Zoo, animal: str) -> Options:
    point = x509.DistributionPoint([x509.UniformResourceIdentifier(f"http://127.0.0.1:{zoo.ports[animal]}/a.crl")], None, None, None)
    leaf = zoo.leaf(extensions=[(x509.CRLDistributionPoints([point]), False)])
    body = expiry.revocation_list(zoo.intermediate, NOW + 20 * DAY, revoked=leaf)
    (zoo.folder / "answer").write_bytes(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
    return stored(zoo, leaf.pem + zoo.intermediate.pem) | {"revocation": True}


def backwards(zoo: Zoo) -> bytes:
    begins, ends = (pki.element(0x17, time) for time in (b"260605120000Z", b"260903120000Z"))
    return pki.resigned(zoo.leaf(), zoo.intermediate.key, begins + ends, ends + begins)


def endless_rounds() -> bytes:
    """Return an empty PKCS#12 store whose integrity check asks for two billion rounds."""

    def sequence(*parts: bytes) -> bytes:
        return pki.element(0x30, b"".join(parts))

    data, sha_256 = bytes.fromhex("06092a864886f70d010701"), bytes.fromhex("0609608648016503040201")
    content = sequence(data, pki.element(0xA0, pki.element(0x04, sequence())))
    digest = sequence(sequence(sha_256), pki.element(0x04, bytes(32)))
    integrity = sequence(digest, pki.element(0x04, bytes(8)), pki.element(0x02, b"\x7f\xff\xff\xff"))
    return sequence(pki.element(0x02, b"\x03"), content, integrity)


OTHERS: dict[str, Callable[[Zoo], Options]] = {
    "proxy_refused": lambda zoo: served(zoo, "good", proxy=f"127.0.0.1:{zoo.ports['proxy']}"),
    "partial_chain": lambda zoo: served(zoo, "good") | {"ca_file": str(zoo.file(zoo.intermediate, key=False))},
    "never_valid": lambda zoo: stored(zoo, backwards(zoo)),
    "clock_skew": lambda zoo: stored(zoo, zoo.leaf(begins=NOW + DAY / 1440).pem),
    "renewal_due": lambda zoo: stored(zoo, zoo.leaf(begins=NOW - 70 * DAY, ends=NOW + 20 * DAY).pem),
    "expires_in_chain": lambda zoo: stored(zoo, zoo.root.pem + pki.authority(ends=NOW + DAY).pem),
    "wrong_key": lambda zoo: stored(zoo, zoo.leaf().pem + zoo.leaf().key_pem),
    "wrong_issuer": lambda zoo: stored(zoo, pki.authority("Zoo Intermediate").pem + zoo.leaf().pem),
    "no_certificate": lambda zoo: stored(zoo, b"<html>"),
    "damaged": lambda zoo: stored(zoo, zoo.root.pem[:200]),
    "missing": lambda zoo: {"files": [str(zoo.folder / "none")]},
    "unreadable": lambda zoo: {"files": [str(zoo.folder)]},
    "password_needed": lambda zoo: stored(zoo, key_store(zoo)),
    "wrong_password": lambda zoo: stored(zoo, key_store(zoo), password_file=str(zoo.folder / "root.pem")),
    "legacy_encryption": lambda zoo: stored(zoo, key_store(zoo, old=True), password_file=str(zoo.folder / "password")),
    "unsupported": lambda zoo: stored(zoo, endless_rounds()),
    "revoked": lambda zoo: listed(zoo, "list"),
    "revocation_unknown": lambda zoo: listed(zoo, "refused"),
    "renewal_unknown": lambda zoo: stored(zoo, zoo.leaf().pem) | {"renewal_information": True, "acme_directory": f"http://127.0.0.1:{zoo.ports['refused']}/"},
}
OF_KUBERNETES = {"forbidden": 403, "unavailable": 503}
OF_AWS = {"renewal_failed", "not_renewable", "incomplete"}


def test_each_documented_code_has_an_input() -> None:
    lists = [text for text in documentation("certificate_expiry_info")["notes"] if text.startswith("Codes of ")]
    documented = set(re.findall(r"C\((\w+)\)", " ".join(lists)))
    assert documented == set(CODES) == {*SERVED, *OTHERS, *OF_KUBERNETES, *OF_AWS, "unresolved"}


@pytest.mark.parametrize("code", SERVED)
def test_of_a_server(zoo: Zoo, code: str, openssl: Callable[..., object]) -> None:
    if code == "weak_signature":  # the library no longer signs with SHA-1
        leaf, path = zoo.leaf(), zoo.folder / "sha1.pem"
        openssl("x509", "-in", str(zoo.file(leaf)), "-signkey", str(zoo.file(leaf)), "-sha1", "-out", str(path))
        path.write_bytes(leaf.key_pem + path.read_bytes())
    animal, more = SERVED[code]
    assert code in expiry.codes(expiry.look(**served(zoo, animal, **more)))


@pytest.mark.parametrize("code", OTHERS)
def test_of_other_inputs(zoo: Zoo, code: str) -> None:
    assert code in expiry.codes(expiry.look(**OTHERS[code](zoo)))


def test_of_a_name(monkeypatch: pytest.MonkeyPatch) -> None:
    def nothing(*_: object, **__: object) -> None:
        raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")

    monkeypatch.setattr(socket, "getaddrinfo", nothing)
    assert expiry.codes(expiry.look(endpoints=[{"host": "absent.test", "proxy": "none"}], verify=False)) == {"unresolved"}


@pytest.mark.parametrize("code", OF_KUBERNETES)
def test_of_kubernetes(code: str, tmp_path: Path) -> None:
    with kube_api.running() as api:
        api.faults.append(Fault("GET", "/", OF_KUBERNETES[code], times=1000))
        assert code in expiry.codes(expiry.look(kubernetes=[{"kubeconfig": str(api.kubeconfig(tmp_path))}]))


def test_of_aws(monkeypatch: pytest.MonkeyPatch) -> None:
    lists, arn = Lists(), "arn:aws:acm:eu-central-1:123456789012:certificate/"
    states = enumerate([("ELIGIBLE", 40), ("ELIGIBLE", 300), ("INELIGIBLE", 40)])
    lists.of["ListCertificates"] = [
        {"CertificateArn": f"{arn}{number}", "RenewalEligibility": how, "NotAfter": NOW + days * DAY} for number, (how, days) in states
    ]
    lists.of["DescribeDBInstances"] = [{"DBInstanceIdentifier": "a", "CertificateDetails": {"CAIdentifier": "gone", "ValidTill": NOW + 300 * DAY}}]
    renewal = {"RenewalStatus": "FAILED", "RenewalStatusReason": "CAA_ERROR", "DomainValidationOptions": [{"DomainName": "a.test"}], "UpdatedAt": NOW}
    described = {"describe_certificate": lambda _: ActionResult({"Certificate": {"RenewalSummary": renewal}})}
    backends = {
        "acm": type("Acm", (lists.backend("acm", "ListCertificates"),), described),
        "rds": lists.backend("rds", "DescribeCertificates", "DescribeDBInstances"),
    }
    with aws.running(backends=backends) as simulated:
        simulated.into(monkeypatch)
        assert expiry.codes(expiry.look(aws=[{"region": "eu-central-1", "endpoint_url": simulated.url, "services": ["acm", "rds"]}])) == OF_AWS
        assert simulated.counts["acm DescribeCertificate"] == 1
