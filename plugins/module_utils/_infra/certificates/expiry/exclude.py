# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which rows the option ``exclude`` leaves out. Pure."""

from __future__ import annotations

import fnmatch
import os
import re
from collections.abc import Callable, Iterator, Sequence
from pathlib import PurePath

from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Row
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import HOST_LABEL


def matcher(patterns: Sequence[str]) -> Callable[[ObservedCertificate | Row], bool]:
    """Return whether a shell pattern matches the name of a row, its object, or the end of its path or of a folder above it."""
    spelled = {os.path.expanduser(pattern).rstrip("/") for pattern in patterns} - {""}  # noqa: PTH111  a path would lose parts of a name
    spelled |= {pattern.replace("**/", "") for pattern in spelled}  # it also stands for no folder
    fits = re.compile("|".join(map(fnmatch.translate, sorted(spelled)))).match
    return lambda found: bool(spelled) and any(name in spelled or fits(name) for name in _names(found))


def _names(found: ObservedCertificate | Row) -> Iterator[str]:
    labels = found.labels
    yield from (found.name, found.name.partition("#")[0])
    if "object" in labels:
        name = "/".join(labels[key] for key in ("namespace", "object") if key in labels)
        yield from (name, f"{labels['kind']} {name}")
    yield from (labels[key] for key in ("host", HOST_LABEL) if key in labels)
    parts = PurePath(labels.get("path", "")).parts
    yield from (str(PurePath(*parts[begin:end])) for end in range(1, len(parts) + 1) for begin in range(end))
