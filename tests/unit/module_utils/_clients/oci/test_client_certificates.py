# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Client certificates and ``certs.d``, against a server that requires a certificate."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.transport import Pool, trust
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access, Registries, defaults
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import buildah
from cryptography.hazmat.primitives import serialization
from cryptography.x509.oid import ExtendedKeyUsageOID
from support import pki, tls
from support.registry import FakeRegistry, Fault, serve


@dataclass
class Site:
    host: str
    home: Path
    ca: Path
    client: pki.Issued

    def install(self, below: str = ".config/containers") -> Path:
        folder = self.home / below / "certs.d" / self.host
        folder.mkdir(parents=True)
        shutil.copy(self.ca, folder / "company.crt")
        (folder / "me.cert").write_bytes(self.client.pem)
        (folder / "me.key").write_bytes(self.client.key_pem)
        return folder

    def ping(self, **given: Path) -> None:
        params = defaults() | given
        with Registries(Access.from_params(params, {}, self.home), sleep=lambda _: None) as connect:
            connect(self.host).ping()


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    ends = datetime(2200, 1, 1, tzinfo=UTC)
    root = pki.authority(begins=datetime(2000, 1, 1, tzinfo=UTC), ends=ends)
    client = pki.issue("ada", root, begins=datetime(2000, 1, 1, tzinfo=UTC), ends=ends, purposes=[ExtendedKeyUsageOID.CLIENT_AUTH])
    (tmp_path / "clients.crt").write_bytes(root.pem)
    with serve() as fake, tls.front(fake.port, tmp_path / "tls", clients=tmp_path / "clients.crt") as (host, ca):
        yield Site(host, tmp_path, ca, client)


@pytest.mark.parametrize("below", [".config/containers", ".config/docker", ".docker"])
def test_certs_d_is_enough(site: Site, below: str) -> None:
    (site.install(below) / "broken.crt").write_text("no certificate")
    site.ping()


def test_options_take_two_files_or_one(site: Site) -> None:
    folder = site.install("elsewhere")
    site.ping(ca_file=site.ca, client_cert=folder / "me.cert", client_key=folder / "me.key")
    (folder / "both.pem").write_bytes(site.client.key_pem + site.client.pem)
    site.ping(ca_file=site.ca, client_cert=folder / "both.pem")


def test_builds_and_buildah_get_certs_d_beside_ca_file(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    site.install()
    monkeypatch.setenv("HOME", str(site.home))
    with Registry.connect(site.host, site.ca) as registry:
        registry.ping()
    (option,) = buildah._registry_options(buildah.Access(site.host, registry.certificates, None), site.home, site.home / "auth.json")
    assert (Path(option.removeprefix("--cert-dir=")) / "client.key").read_bytes() == site.client.key_pem


def test_a_refusal_says_where_the_certificate_belongs(site: Site) -> None:
    folder = site.install()
    (folder / "me.cert").rename(folder / "me.crt")
    with pytest.raises(Unreachable, match=f"wants a client certificate.*certs.d/{site.host}.*name it me.cert"):
        site.ping()


def test_a_refused_certificate_is_named(site: Site) -> None:
    site.client = pki.issue("stranger")
    folder = site.install()
    with pytest.raises(Unreachable, match=f"accepts the client certificate {folder}/me.cert"):
        site.ping()


def test_unusable_keys_are_refused_before_any_request(site: Site) -> None:
    folder = site.install("elsewhere")
    locked = site.client.key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.BestAvailableEncryption(b"x"))
    for content, said in [(locked, "has a password"), (pki.issue("other").key_pem, "another key"), (b"junk", "in PEM")]:
        (folder / "me.key").write_bytes(content)
        with pytest.raises(InvalidInput, match=said):
            site.ping(client_cert=folder / "me.cert", client_key=folder / "me.key")
    with pytest.raises(InvalidInput, match=r"absent\.key: No such file"):
        site.ping(client_cert=folder / "me.cert", client_key=folder / "absent.key")
    with pytest.raises(InvalidInput, match="without client_cert"):
        site.ping(client_key=folder / "me.key")


@pytest.mark.parametrize("path", ["/v2/", "/token"])
@pytest.mark.parametrize(("body", "advises"), [(b"No SSL certificate was sent", True), (b"Bad Request", False)])
def test_the_words_of_a_server_tell_that_it_wants_a_certificate(path: str, body: bytes, advises: bool) -> None:
    with serve(FakeRegistry(auth="bearer")) as fake:
        fake.faults.append(Fault("GET", path, 400, {"Content-Type": "text/plain"}, times=99, body=body))
        registry = Registry(fake.host, Pool(lambda: trust(None)), scheme="http", sleep=lambda _: None)
        with registry, pytest.raises(SlipwayError) as caught:
            registry.ping()
    assert ("wants a client certificate" in caught.value.message) == advises
