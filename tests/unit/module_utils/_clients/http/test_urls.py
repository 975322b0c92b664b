# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.urls import Origin, follow, is_link_local, origin, shown


@pytest.mark.parametrize(
    ("one", "other", "same"),
    [
        ("https://r.test", "HTTPS://R.Test:443/v2/?a=b", True),
        ("http://r.test", "http://r.test:80/", True),
        ("https://r.test.", "https://r.test", True),
        ("https://[2001:DB8::1]:5000/x", "https://[2001:db8::1]:5000", True),
        ("https://r.test", "http://r.test", False),
        ("https://r.test:443", "http://r.test:443", False),
        ("https://r.test", "https://r.test:5000", False),
        ("https://r.test", "https://r.test.example", False),
    ],
)
def test_the_same_server(one: str, other: str, same: bool) -> None:
    assert (origin(one) == origin(other)) == same


@pytest.mark.parametrize(
    "url",
    [
        "",
        "r.test",
        "ftp://r.test",
        "https://",
        "https://r.test:port",
        "https://[::1",
        "https://a b",
        "https://r.test/\r\nX: y",
        "https://é.test",
        "https://u:p@r.test",
    ],
)
def test_no_url_of_the_web(url: str) -> None:
    with pytest.raises(InvalidInput, match="not an HTTP or HTTPS URL") as caught:
        origin(url)
    assert "u:p" not in caught.value.message


def test_the_default_port_is_not_written() -> None:
    assert [origin(url).netloc for url in ("https://R.test:443", "http://r.test:443", "https://[::1]:5000")] == ["r.test", "r.test:443", "[::1]:5000"]


@pytest.mark.parametrize(
    ("url", "location", "target"),
    [
        ("https://r.test/v2/", "a/b?c=d%2Fe", "https://r.test/v2/a/b?c=d%2Fe"),
        ("https://r.test/v2/", "//storage.test/x", "https://storage.test/x"),
        ("http://r.test/", "http://storage.test/x", "http://storage.test/x"),
        ("http://r.test/", "https://storage.test/x", "https://storage.test/x"),
        ("https://r.test/", "http://Plain.test:80/x", "http://Plain.test:80/x"),
        ("http://169.254.1.2/", "/x", "http://169.254.1.2/x"),
    ],
)
def test_where_an_answer_may_lead(url: str, location: str, target: str) -> None:
    assert follow(url, location, {Origin("http", "plain.test", 80)}) == target


@pytest.mark.parametrize(
    ("location", "says"),
    [
        ("http://r.test/x?signature=planted", "without TLS.*X-Forwarded-Proto: https.*add r.test to plain_http$"),
        ("http://plain.test:8080/x", "add plain.test:8080 to plain_http"),
        ("http://[::1", "not a URL"),
        ("file:///etc/passwd", "not an HTTP or HTTPS URL"),
        ("https://169.254.169.254/latest", "a link-local address"),
        ("https://[::ffff:169.254.169.254]/latest", "a link-local address"),
        ("https://2852039166/latest", "a link-local address"),
    ],
)
def test_where_none_may_lead(location: str, says: str) -> None:
    with pytest.raises(InvalidInput, match=says) as caught:
        follow("https://r.test/v2/", location, {Origin("http", "plain.test", 80)})
    assert "planted" not in caught.value.message


def test_ordinary_hosts_are_not_link_local() -> None:
    assert not any(is_link_local(host) for host in ("r.test", "192.0.2.1", "127.0.0.1", "::1"))


def test_what_is_shown_has_no_credential() -> None:
    assert shown("https://ada:planted@r.test/a@b?token=planted") == "https://r.test/a@b"
