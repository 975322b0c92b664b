# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reduce the name of a folder, an image or a service to the characters that Kubernetes takes."""

from __future__ import annotations

import re


def slug(text: str) -> str:
    """Return the words of a text in lower case, with a hyphen between them: `Shop_API` becomes `shop-api`."""
    words = re.findall("[a-z0-9]+", text.lower())
    return "-".join(words)
