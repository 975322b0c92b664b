# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API server's rules for names, labels, hosts, paths and amounts."""

from __future__ import annotations

from collections.abc import Callable
from decimal import Decimal

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import values


@pytest.mark.parametrize(
    ("rule", "good", "bad"),
    [
        (values.label_name, ["a", "no", "123", "1e3", "a--b", "a" * 63], ["", "A", "a.b", "-a", "a-", "a_b", "a\n", "\uff41", "a" * 64]),
        (values.object_name, ["a.b", "a" * 253], ["", "a..b", "a.-b", "a_b", "a" * 254]),
        (values.label_value, ["", "A_b.c", "a" * 63], ["inputs.", "a b", "a/b", "\uff41", "a" * 64]),
        (values.label_key, ["a", "example.org/A_b"], ["", "/a", "a/", "a/b/c", "Example.org/a", "a" * 64]),
        (values.data_key, ["a", ".a", "a..b", "_"], ["", ".", "..a", "a b", "a/b", "ä"]),
        (values.host, ["localhost", "127.0.0.1.nip.io", "xn--bcher-kva.de"], ["", "a+", "a.", "*.a", "A.b", "a:80", "bücher.de", "a" * 64 + ".org"]),
        (values.route_path, ["/", "/a/", "/a%20b", "/.well-known"], ["", "a", "/a b", "//", "/a/..", "/a%2Fb", "/%", "/a?b", "/" + "a" * 1024]),
    ],
)
def test_rules(rule: Callable[[str], values.Fault | None], good: list[str], bad: list[str]) -> None:
    assert [text for text in good if rule(text)] == []
    assert [text for text in bad if not rule(text)] == []


def test_a_pasted_address_gets_its_host_name() -> None:
    assert str(values.host("https://Example.com:8443/a/")).endswith(": example.com")


def test_amounts() -> None:
    assert [values.number(text) for text in ("1.5Gi", "250m", "1e3", "2E", ".5", "1k")] == [3 * 2**29, Decimal("0.25"), 1000, 2 * 10**18, Decimal("0.5"), 1000]
    assert [text for text in ("", "1K", "1 Gi", "-1", "1GB", "\u0661", "1,5", "Gi") if not values.amount("memory", text)] == []
    assert str(values.amount("storage", "10GB")).endswith("write 10Gi")
    assert values.amount("storage", "0")


@pytest.mark.parametrize(
    ("kind", "text", "meant"),
    [("memory", "512", "512Mi"), ("memory", "512m", "512Mi"), ("memory", "2", "2Gi"), ("storage", "20", "20Gi"), ("cpu", "250", "250m")],
)
def test_a_missing_unit_is_named(kind: str, text: str, meant: str) -> None:
    assert str(values.missing_unit(kind, text)).endswith(meant)


def test_plausible_amounts_need_no_unit() -> None:
    assert not any(values.missing_unit(*each) for each in (("memory", "134217728"), ("memory", "0"), ("cpu", "16"), ("cpu", "500m"), ("pods", "500")))
