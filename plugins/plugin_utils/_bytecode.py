# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Import the core with Python's own loader, which keeps bytecode in __pycache__. Ansible's loader compiles each file again in every run."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from importlib.machinery import FileFinder, ModuleSpec, SourceFileLoader

_CORE = "ansible_collections.slipway.platform.plugins.module_utils."


class _Finder:
    @staticmethod
    def find_spec(name: str, path: Sequence[str] | None, _target: object = None, /) -> ModuleSpec | None:
        if not (name.startswith(_CORE) and path):
            return None
        spec = FileFinder(next(iter(path)), (SourceFileLoader, [".py"])).find_spec(name)
        return spec if spec and spec.loader else None


def keep() -> None:
    if _Finder not in sys.meta_path:
        sys.meta_path.insert(0, _Finder)
