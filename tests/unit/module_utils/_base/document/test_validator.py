# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.document.validator import deviations


@pytest.mark.parametrize(
    ("pattern", "fits", "differs"),
    [
        ("^[a-z]+$", "prod", "prod\n"),
        ("^a$|^b$", "b", "b\n"),
        ("[.]md$", "read.md", "read.md\n"),
        (r"^\d{2}$", "24", "٢٤"),
        (r"^\$[$a]$", "$$", "$\n"),
        (r"^[^\]$]+\$$", "a$", "a$\n"),
        ("b", "abc\n", "ac"),
    ],
)
@pytest.mark.parametrize("draft", ["Draft7Validator", "Draft202012Validator"])
def test_a_pattern_means_what_the_standard_says(pattern: str, fits: str, differs: str, draft: str) -> None:
    schemas: list[tuple[dict[str, Any], Any]] = [
        ({"pattern": pattern}, lambda text: text),
        ({"propertyNames": {"pattern": pattern}}, lambda text: {text: 1}),
        ({"properties": {"a": {"items": {"pattern": pattern}}}}, lambda text: {"a": [text]}),
    ]
    for schema, value in schemas:
        assert not list(deviations(value(fits), schema, draft))
        assert len(list(deviations(value(differs), schema, draft))) == 1


def test_a_schema_names_its_own_draft() -> None:
    schema = {"$schema": "http://json-schema.org/draft-07/schema#", "items": [{"type": "string"}]}
    assert list(deviations([1], schema))
