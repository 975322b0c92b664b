# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manifests must be UTF-8, but those of a stored service spec still open."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import rendering, tree
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Refused
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Source, Tool

TEXT = "# Köln\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: shop}\n"


def names(folder: Path, name: str, encoding: str) -> list[str]:
    (folder / name).parent.mkdir(parents=True, exist_ok=True)
    (folder / name).write_text(TEXT, encoding)
    rendered = rendering.render(tree.Tree(folder), Source(Tool.PLAIN, ("a.yaml",)), "shop", "shop")
    return [found.body["metadata"]["name"] for found in rendered.objects]


@pytest.mark.parametrize("encoding", ["utf-16", "utf-16-le", "cp1252"])
def test_another_encoding_opens_only_if_it_is_stored(tmp_path: Path, encoding: str) -> None:
    assert names(tmp_path, "a.yaml", "utf-8-sig") == ["shop"]
    with pytest.raises(Refused, match=r"a\.yaml: is not UTF-8 text"):
        names(tmp_path, "a.yaml", encoding)
    assert names(tmp_path, f"{tree.STORED}/0/a.yaml", encoding) == ["shop"]
