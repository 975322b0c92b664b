# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each connection to MySQL or MariaDB ends with a login, since the server blocks a host for those that do not."""

from __future__ import annotations

import ssl

import pytest
from support import expiry, tls_zoo

LARGEST = {"current": ssl.TLSVersion.TLSv1_3, "older": ssl.TLSVersion.TLSv1_2, "legacy": ssl.TLSVersion.TLSv1}


def check(tmp_path, protocol, plugin=b"", **more):
    zoo, heard = tls_zoo.Zoo(tmp_path), []
    if protocol == "none":
        handler = tls_zoo.talks(tls_zoo.mysql_greeting(0xF7FF), then=tls_zoo.mysql_login(None, plugin, heard))
    else:
        versions = {"minimum_version": ssl.TLSVersion.TLSv1, "maximum_version": LARGEST[protocol]}
        context = tls_zoo.context(zoo.file(zoo.leaf(), zoo.intermediate), **versions)
        greeting, turns = tls_zoo.STARTTLS["mysql"]
        handler = tls_zoo.talks(greeting, *turns, then=tls_zoo.mysql_login(context, plugin, heard))
    zoo.add("db", handler)
    with zoo.open():
        entry = {"host": "127.0.0.1", "port": zoo.ports["db"], "server_name": tls_zoo.NAME, "starttls": "mysql", **more}
        [row] = expiry.look(endpoints=[entry], ca_file=f"{tmp_path}/root.pem").certificates
    assert zoo.visits["db"] == 1
    return row, heard


@pytest.mark.parametrize(
    ("protocol", "codes"),
    [("current", []), ("older", []), ("legacy", ["legacy_protocol"]), ("none", ["starttls_refused"])],
)
def test_the_only_connection_ends_with_a_login(tmp_path, protocol, codes):
    row, [login] = check(tmp_path, protocol, all_keys=True)
    assert row["codes"] == codes
    assert (login[3], b"slipway-certificate-check\0\0" in login) == (1 if protocol == "none" else 2, True)


@pytest.mark.parametrize(("plugin", "size"), [(b"caching_sha2_password", 0), (b"client_ed25519", 64)])
def test_another_plugin_gets_an_answer_of_its_size(tmp_path, plugin, size):
    _, [_, answer] = check(tmp_path, "current", plugin)
    assert answer == bytes([size, 0, 0, 4]) + bytes(size)


@pytest.mark.parametrize("starttls", ["none", "smtp", "postgres", "ldap", "xmpp"])
def test_it_is_known_by_its_greeting_whatever_starttls_says(tmp_path, starttls):
    row, [login] = check(tmp_path, "current", starttls=starttls)
    assert (row["codes"], b"slipway-certificate-check\0\0" in login) == ([], True)


@pytest.mark.parametrize(
    ("handler", "advice"),
    [
        (tls_zoo.says(tls_zoo.mysql_greeting(0xFFFF), first=False), "set starttls: mysql"),
        (tls_zoo.closes, "set starttls"),
    ],
    ids=["MySQL that greets late", "PostgreSQL"],
)
def test_a_database_on_another_port_is_told_to_set_starttls(tmp_path, handler, advice):
    zoo = tls_zoo.Zoo(tmp_path)
    zoo.add("db", handler)
    with zoo.open():
        [row] = expiry.look(endpoints=[f"127.0.0.1:{zoo.ports['db']}"], verify=False).certificates
    assert advice in row["reasons"][0]
