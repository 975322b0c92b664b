# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let the runs of this machine take turns at a tag that they add to. Registries have no lock of their own."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, lock


@contextmanager
def taken(tagged_name: str) -> Iterator[None]:
    """Tags share 256 files, so that these don't pile up. A user without a cache goes on without a turn."""
    share = hashlib.sha256(tagged_name.encode()).hexdigest()[:2]
    folder = build_cache.cache_dir() / "locks"
    with ExitStack() as stack:
        with suppress(OSError):
            folder.mkdir(parents=True, exist_ok=True)
            stack.enter_context(lock.held(folder / f"tag-{share}"))
        yield
