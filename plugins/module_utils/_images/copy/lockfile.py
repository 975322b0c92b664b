# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the digests of images that are named by tag in a file, which people review and commit as they do other lock files."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import files, stored
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import parse, text_in
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import LOCK
from ansible_collections.slipway.platform.plugins.module_utils._base.yaml import read_one
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest

FORMAT = stored.Format("lock file of images")
_HEADER = """\
# Digests of the images that services name by tag. Commit this file, so that every environment runs the same images.
# To read a tag again: ansible-playbook site.yml -i <inventory> -e refresh=<service, image or all>
"""


def read(path: Path) -> dict[str, str]:
    """Return the digests by image. Without the file there are none. Raise ``InvalidInput`` if it has another form."""
    remedy = "restore it from git, or remove it to read all tags again"
    if not path.exists():
        return {}
    text = text_in(path, LOCK)
    if isinstance(text, Problem):
        raise InvalidInput(str(text))
    document, problems = parse(text, str(path), limit=LOCK)
    value = document.data if document else None
    if document and problems and value == read_one(text, str(path), LOCK):
        problems = []  # a merge has repeated a line
    if found := [*problems, *(document.warnings if document else ())]:
        raise InvalidInput(f"{found[0]}; or {remedy}")
    if not isinstance(value, dict) or not isinstance(value.get("images"), dict):
        raise InvalidInput(f"{path} has no mapping `images`: {remedy}")
    images = FORMAT.open(value, value.get(stored.FIELD), str(path))["images"]
    for name, digest in images.items():
        try:
            Digest.parse(str(digest))
        except InvalidInput as error:
            raise InvalidInput(f"{path}: {name}: {error.message}; {remedy}") from None
    return {str(name): str(digest) for name, digest in images.items()}


def write(path: Path, images: Mapping[str, str]) -> None:
    lines = [f"  {json.dumps(name)}: {digest}\n" for name, digest in sorted(images.items())]
    files.write(path, f"{_HEADER}{stored.FIELD}: {FORMAT.version}\nimages:\n{''.join(lines)}", 0o644)
