# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A browser opens the page of each kind of run, the board, the costs and an audit: in light and dark, on a desk and on a phone.

The pictures are in ``.slipway/pages``.
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.page import of_audit
from ansible_collections.slipway.platform.plugins.module_utils._base.ansible import to_json
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import page
from support.audit import sample_audit
from support.browser import SCHEMES, SIZES, Browser, browser
from support.costs import sample
from support.sample_runs import AT, runs, sample_board
from support.tree import CHECKOUT

PICTURES = CHECKOUT / ".slipway/pages"
KINDS = (*runs(), "board", "costs", "audit")


@pytest.fixture(scope="module")
def tab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    with browser(tmp_path_factory.mktemp("chromium"), "", "") as opened:
        yield opened


def show(tab: Browser, folder: Path, kind: str, scheme: str = "light", size: str = "desk") -> None:
    path = folder / f"{kind}.html"
    if kind == "costs":
        path.write_text(page.of_costs(to_json(sample(folder)), AT, "ansible-playbook playbooks/costs.yml -i prod"))
    elif kind == "audit":
        path.write_text(of_audit(to_json(sample_audit())))
    else:
        path.write_text(page.of_board(sample_board()) if kind == "board" else page.of_run(runs()[kind]))
    tab.emulate(scheme, size)
    tab.open(path.as_uri())
    tab.wait("location.protocol === 'file:' && document.readyState === 'complete'")


@pytest.mark.parametrize("size", SIZES)
@pytest.mark.parametrize("scheme", SCHEMES)
@pytest.mark.parametrize("kind", KINDS)
def test_each_page_can_be_read(tab: Browser, tmp_path: Path, kind: str, scheme: str, size: str) -> None:
    show(tab, tmp_path, kind, scheme, size)
    tab.picture(PICTURES / f"{kind}-{scheme}-{size}.png", whole=True)
    tab.check_look(scheme)


def test_the_keyboard_opens_a_change(tab: Browser, tmp_path: Path) -> None:
    show(tab, tmp_path, "changed")
    for _ in range(20):
        tab.press("Tab", 9)
        if tab.value("document.activeElement.tagName") == "SUMMARY":
            break
    assert tab.value("getComputedStyle(document.activeElement).outlineStyle") == "solid"
    tab.press("Enter", 13, "\r")
    assert tab.value("document.activeElement.parentElement.open")
    assert "Good morning" in tab.value("document.activeElement.parentElement.innerText")


def test_headings_form_an_outline(tab: Browser, tmp_path: Path) -> None:
    for kind in KINDS:
        show(tab, tmp_path, kind)
        levels = tab.value("[...document.querySelectorAll('h1, h2, h3, h4')].map(each => Number(each.tagName[1]))")
        assert levels[0] == 1
        assert all(after - before <= 1 for before, after in pairwise(levels)), kind
