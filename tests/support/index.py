# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The index of the manual. The site's menu and the list of guides for Ansible's site are made from it."""

from __future__ import annotations

import re

from support.documents import sections as headed
from support.tree import CHECKOUT, load_yaml

_ENTRY = re.compile(r"^- \[([^]]+)\]\(([^)#]+)\)", re.MULTILINE)


def sections() -> dict[str, dict[str, str]]:
    """Return the link of each listed page by its section and name. Links are relative to docs/."""
    page = "docs/README.md"
    found = {title: dict(_ENTRY.findall(with_relative_links(text, page))) for title, text in headed(page).items()}
    return {title: links for title, links in found.items() if links}


def browsable() -> str:
    """Return the address under which the git host shows the project's files."""
    return published().removesuffix("/docs")


def with_relative_links(text: str, page: str) -> str:
    """Turn links to the git host into relative ones. Pages link there to files that the archive leaves out."""
    return text.replace(f"]({browsable()}/", "](" + "../" * page.count("/"))


def published() -> str:
    """Return the address of the published manual."""
    return str(load_yaml(CHECKOUT / "galaxy.yml")["documentation"])
