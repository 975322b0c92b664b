# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The authority of a simulated AWS: who trusts it once goes on to, and servers have certificates that are good."""

from __future__ import annotations

import socket
import ssl
import threading
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from cryptography import x509

from simulator.world.ca import CertificateAuthority


def certificate(file: Path) -> x509.Certificate:
    return x509.load_pem_x509_certificate(file.read_bytes())


@pytest.mark.parametrize("name", ["sts.amazonaws.com", "127.0.0.1"])
def test_a_strict_client_accepts_a_server(tmp_path: Path, name: str) -> None:
    authority = CertificateAuthority(tmp_path / "tls")
    strict = ssl.create_default_context(cafile=str(authority.ca_file))
    strict.verify_flags |= ssl.VERIFY_X509_STRICT
    here, there = socket.socketpair()
    context = authority.context(name)
    serving = threading.Thread(target=lambda: context.wrap_socket(there, server_side=True).close())
    serving.start()
    with strict.wrap_socket(here, server_hostname=name) as connection:
        assert connection.version() == "TLSv1.3"
    serving.join()


def test_a_folder_keeps_its_authority_and_its_certificates(tmp_path: Path) -> None:
    first = CertificateAuthority(tmp_path)
    files = first.files("a.test", "127.0.0.1")
    before = [path.read_bytes() for path in (first.ca_file, *files)]
    again = CertificateAuthority(tmp_path)
    assert again.files("a.test", "127.0.0.1") == files
    assert [path.read_bytes() for path in (again.ca_file, *files)] == before
    assert {path.name for path in tmp_path.iterdir() if path.stat().st_mode & 0o077} == {"ca.crt", "trust.crt", files[0].name}


def test_what_is_due_is_renewed_and_the_old_trust_goes_on(tmp_path: Path) -> None:
    begin = datetime.now(UTC)
    first = CertificateAuthority(tmp_path, lambda: begin)
    old = certificate(first.ca_file)
    served = certificate(first.files("a.test")[0])
    assert certificate(CertificateAuthority(tmp_path, lambda: begin + timedelta(days=59)).files("a.test")[0]) == served
    later = CertificateAuthority(tmp_path, lambda: begin + timedelta(days=300))
    renewed = certificate(later.files("a.test")[0])
    assert certificate(later.ca_file) != old
    assert renewed != served
    renewed.verify_directly_issued_by(old)


def test_half_a_pair_is_made_anew(tmp_path: Path) -> None:
    first = CertificateAuthority(tmp_path)
    file, key = first.files("a.test")
    served = certificate(file)
    key.write_bytes((tmp_path / "ca.key").read_bytes())
    assert certificate(first.files("a.test")[0]) != served
    (tmp_path / "ca.key").unlink()
    root = certificate(CertificateAuthority(tmp_path).ca_file)
    certificate(CertificateAuthority(tmp_path).files("a.test")[0]).verify_directly_issued_by(root)
