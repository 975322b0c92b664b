# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host that probes an endpoint finds what the controller would find, with Python alone."""

from __future__ import annotations

import json
import random
import ssl
import sys
from contextlib import nullcontext
from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints import contexts
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.host import probing
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import Place
from cryptography.hazmat.primitives.asymmetric import ed25519, rsa
from support import expiry, pki, sshd, tls_zoo
from support.pki import DAY, NOW
from support.tls_zoo import NAME, STARTTLS, Zoo

WEB1 = Place(host="web1", target="web1", is_remote=True, visit=lambda arguments: probing.answer(arguments["probes"]))


@pytest.mark.parametrize("seed", range(12))
def test_a_host_finds_the_same_chains(tmp_path, monkeypatch, seed):
    chance, zoo = random.Random(seed), Zoo(tmp_path)
    keys = chance.sample([pki.new_key(), ed25519.Ed25519PrivateKey.generate()], chance.randint(1, 2))
    files = [zoo.file(zoo.leaf(key=key, ends=NOW + chance.choice([-1, 80]) * DAY), zoo.intermediate) for key in keys]
    versions = [{}, {"minimum_version": ssl.TLSVersion.TLSv1_3}, {"maximum_version": ssl.TLSVersion.TLSv1_2}]
    context = tls_zoo.context(files[0], **versions[seed % 3])
    context.load_cert_chain(files[-1])
    plain, handler = chance.choice([None, *STARTTLS]), tls_zoo.tls(context)
    zoo.add("it", tls_zoo.talks(STARTTLS[plain][0], *STARTTLS[plain][1], then=handler) if plain else handler)
    with zoo.open(), sshd.closed_port() as closed:
        served = {"host": "127.0.0.1", "port": zoo.ports["it"], "server_name": NAME, "starttls": plain}
        options = {"endpoints": [served, f"127.0.0.1:{closed}"], "ca_file": str(zoo.folder / "root.pem")}
        here = expiry.look(**options).certificates
        monkeypatch.setattr(contexts, "TELLS_CHAINS", seed % 2 == 0)
        there = expiry.look(WEB1, from_host=True, **options).certificates
    labelled = [row | {"labels": row["labels"] | {"inventory_hostname": "web1"}} for row in here]
    assert there == [row | {"name": f"web1:{row['name']}"} for row in labelled]
    assert sorted(len(row["certificates"]) for row in there) == [0, *[2] * len(keys)]


@pytest.mark.parametrize(
    ("served", "oldest", "rows", "warns"),
    [(1, ssl.TLSVersion.TLSv1_3, 1, False), (2, ssl.TLSVersion.TLSv1_3, 1, True), (2, ssl.TLSVersion.TLSv1_2, 2, True)],
)
def test_a_host_without_cryptography_says_what_it_could_not_read(tmp_path, monkeypatch, served, oldest, rows, warns):
    zoo = Zoo(tmp_path)
    keys = [pki.new_key(), rsa.generate_private_key(65537, 2048)][:served]
    files = [zoo.file(zoo.leaf(key=key), zoo.intermediate) for key in keys]
    context = tls_zoo.context(files[0], minimum_version=oldest)
    context.load_cert_chain(files[-1])
    zoo.add("it", tls_zoo.tls(context))

    def visit(arguments):
        with monkeypatch.context() as host:
            host.setitem(sys.modules, "cryptography.hazmat.primitives.ciphers", None)
            return probing.answer(arguments["probes"])

    with zoo.open():
        endpoint = {"host": "127.0.0.1", "port": zoo.ports["it"], "server_name": NAME}
        options = {"endpoints": [endpoint], "ca_file": str(zoo.folder / "root.pem")}
        found = expiry.look(replace(WEB1, visit=visit), from_host=True, **options).certificates
    assert len(found) == rows
    assert ("install the Python package cryptography" in str(found)) == warns
    assert any(row["verdict"] == "warning" for row in found) == warns


@pytest.mark.parametrize("answer", [Unreachable("no"), CommandFailed("no"), "[]", "[[0", '[[0, "", {}]]'])
def test_each_endpoint_of_a_host_that_fails_is_unknown(answer):
    def visit(_):
        if isinstance(answer, Exception):
            raise answer
        return answer

    place = replace(WEB1, visit=visit)
    rows = expiry.look(place, endpoints=["a.test", "b.test:25"], from_host=True, verify=False).certificates
    assert {row["name"]: row["verdict"] for row in rows} == {"web1:a.test:443": "unknown", "web1:b.test:25": "unknown"}


def test_a_host_does_not_get_the_proxy_of_the_controller(monkeypatch):
    monkeypatch.setenv("https_proxy", "http://ada:invented@127.0.0.1:1")
    monkeypatch.setenv("no_proxy", "")
    asked = []
    place = replace(WEB1, visit=lambda arguments: asked.append(json.loads(arguments["probes"])) or "[]")
    expiry.look(place, endpoints=[{"host": "a.test", "from_host": True}], verify=False)
    assert [server["target"]["via"] for server in asked[0]["servers"]] == [None]


@pytest.mark.parametrize("from_host", [None, False, True])
@pytest.mark.parametrize("place", [WEB1, replace(WEB1, is_remote=False)], ids=["server", "controller"])
def test_only_a_task_for_another_host_that_says_nothing_refuses_loopback(place, from_host):
    with sshd.closed_port() as port:
        entries = [f"127.0.0.1:{port}", {"host": "a.test", "port": port, "addresses": ["127.0.0.1"]}]
        refusal = pytest.raises(InvalidInput, match=r"127.0.0.1:.* loopback.*\n.*a.test:.* loopback")
        with refusal if place.is_remote and from_host is None else nullcontext():
            assert not expiry.look(place, endpoints=entries, from_host=from_host, verify=False).warnings
