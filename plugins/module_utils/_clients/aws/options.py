# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the options that all modules for AWS share; doc_fragments/aws.py documents them."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws

_REGION = re.compile(r"[a-z]{2}(-[a-z]+)+-\d")


def repeated(names: Sequence[str]) -> list[str]:
    """Return the names that occur more than once."""
    return sorted({name for name in names if names.count(name) > 1})


def access(params: dict[str, Any]) -> Access:
    """Return the access settings. Raises ``InvalidInput`` for a region that can't exist."""
    if not _REGION.fullmatch(params["region"]):
        raise InvalidInput(f"region: {params['region']!r} is not a region; write a name such as eu-central-1")
    if params["attempts"] < 1:
        raise InvalidInput("attempts: write 1 or more")
    return Access(params["region"], params["profile"], params["endpoint_url"], dict(params["endpoint_urls"]), params["attempts"])


def connect(params: dict[str, Any], progress: Progress) -> Aws:
    """AWS as the options say. Errors: those of ``access``."""
    return Aws(access(params), progress)
