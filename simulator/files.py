# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write files atomically, because others may read them at any time."""

from __future__ import annotations

import tempfile
from pathlib import Path


def write(path: Path, content: bytes | str, mode: int = 0o600) -> None:
    """Replace the file with a single rename, so that no reader sees partial content, or any content before ``mode`` applies."""
    with tempfile.NamedTemporaryFile(dir=path.parent, prefix=f".{path.name}-", delete=False) as fresh:
        try:
            fresh.write(content.encode() if isinstance(content, str) else content)
            fresh.flush()
            Path(fresh.name).chmod(mode)
            Path(fresh.name).replace(path)
        except BaseException:
            Path(fresh.name).unlink(missing_ok=True)
            raise
