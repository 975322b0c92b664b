# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clients of a service whose counts a test chooses."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._clients.http.load import Counts


class Clients:
    """Counts as a load would give them, one after the other; the last one for ever."""

    def __init__(self, *counts: Counts) -> None:
        self.left = list(counts)

    def __enter__(self) -> Clients:
        return self

    def __exit__(self, *_: object) -> None:
        pass

    def counts(self) -> Counts:
        return self.left.pop(0) if len(self.left) > 1 else self.left[0]
