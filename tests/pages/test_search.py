# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A browser searches a small manual, built with the site's settings and opened from files."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

from support.browser import browser
from support.tree import CHECKOUT

PAGES = {
    "index": "# Manual",
    "operate/backups": "# Backups\n\nThey keep each secret, and each change of data.",
    "services/settings": "# Settings\n\n## Change a secret\n\nRepeat the command.\n\n## Roll back\n\nAnnounce it in Slack.",
    "design/secrets": "# Design: Secrets\n\n## Change a secret\n\nA rollback keeps it. Slack hears of it.",
    "reference/gateway": "# Gateway\n\nIt has an option for TLS.",
    "start/production": "# A tutorial\n\nTry TLS.",
    "environments/domains": "# Host names\n\nThe gateway ends TLS.",
}
# Sphinx alone sorts equal results by title, and would put another page first for the first three.
FIRST = {
    "change a secret": "services/settings.html#change-a-secret",
    "slack": "services/settings.html",
    "tls": "environments/domains.html",
    "roll back": "services/settings.html#roll-back",
    "changing secrets": "services/settings.html",
}


def test_the_first_result_is_the_guide_or_its_section(tmp_path: Path) -> None:
    sources, site = tmp_path / "sources", tmp_path / "site"
    for name, text in PAGES.items():
        (sources / name).parent.mkdir(parents=True, exist_ok=True)
        (sources / f"{name}.md").write_text(text)
    settings = ["--conf-dir", (CHECKOUT / "scripts/site/conf.py").parent]
    subprocess.run([sys.executable, "-m", "sphinx", "--quiet", *settings, sources, site], check=True)
    found = {}
    with browser(tmp_path, "", "") as tab:
        for query in FIRST:
            tab.open(f"{(site / 'search.html').as_uri()}?q={query}")
            tab.wait(f"new URLSearchParams(location.search).get('q') === '{query}' && document.querySelector('ul.search a') !== null")
            found[query] = tab.value("document.querySelector('ul.search a').getAttribute('href')")
    assert found == FIRST
