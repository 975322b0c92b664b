# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The proxy of the real network, by the variables that this machine has for it."""

from __future__ import annotations

import pytest

from simulator.world.destinations import NowhereError
from simulator.world.machine_proxy import credentials, proxy_of

PROXY = "http://ada:a%20secret@proxy.test:3128"


@pytest.mark.parametrize(
    ("host", "no_proxy", "direct"),
    [
        ("example.org", "", False),
        ("example.org", "*", True),
        ("www.example.org", "example.org", True),
        ("www.example.org", "other.test, .example.org", True),
        ("example.org.test", "example.org", False),
        ("example.org", "example.org:443", True),
        ("example.org", "example.org:8443", False),
        ("10.1.2.3", "10.0.0.0/8", True),
        ("11.1.2.3", "10.0.0.0/8", False),
        ("10.1.2.3", "192.168.0.1,10.1.2.3", True),
        ("localhost", "", True),
        ("registry.localhost", "", True),
        ("127.0.0.2", "", True),
        ("::1", "", True),
    ],
)
def test_no_proxy(host: str, no_proxy: str, direct: bool) -> None:
    found = proxy_of("https", (host, 443), {"https": PROXY, "no": no_proxy})
    assert (found is None) is direct


def test_each_scheme_has_its_own() -> None:
    environment = {"http": "plain.test:80", "https": PROXY}
    plain, tls = (proxy_of(scheme, ("example.org", 80), environment) for scheme in ("http", "https"))
    assert plain
    assert tls
    assert (plain.hostname, tls.hostname) == ("plain.test", "proxy.test")
    assert (credentials(plain), credentials(tls)) == ({}, {"Proxy-Authorization": "Basic YWRhOmEgc2VjcmV0"})
    assert proxy_of("https", ("example.org", 443), {"http": "plain.test:80"}) is None


@pytest.mark.parametrize("given", ["socks5://ada:a-secret@proxy.test", "http://"])
def test_what_is_no_http_proxy(given: str) -> None:
    with pytest.raises(NowhereError, match="https_proxy is not the address of an HTTP proxy") as caught:
        proxy_of("https", ("example.org", 443), {"https": given})
    assert "a-secret" not in str(caught.value)
