# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.secret import Use, uses


@pytest.mark.parametrize(
    ("volumes", "container", "expected"),
    [
        ([{"name": "db", "secret": {"secretName": "hello-db"}}], {"volumeMounts": [{"name": "db", "mountPath": "/b/db"}]}, [Use("hello-db", None, "/b/db")]),
        ([{"name": "db", "secret": {"secretName": "hello-db"}}], {"volumeMounts": [{"name": "other", "mountPath": "/b"}]}, []),
        (
            [{"name": "v", "projected": {"sources": [{"secret": {"name": "s", "items": [{"key": "k", "path": "p"}]}}, {"configMap": {"name": "c"}}]}}],
            {"volumeMounts": [{"name": "v", "mountPath": "/m"}]},
            [Use("s", "k", "/m/p")],
        ),
        (
            [{"name": "v", "secret": {"secretName": "s", "items": [{"key": "k", "path": "p"}, {"key": "l", "path": "q"}]}}],
            {"volumeMounts": [{"name": "v", "mountPath": "/m/file", "subPath": "p"}]},
            [Use("s", "k", "/m/file")],
        ),
        (
            [],
            {"env": [{"name": "A", "value": "1"}, {"name": "B", "valueFrom": {"secretKeyRef": {"name": "s", "key": "k"}}}]},
            [Use("s", "k", "B", variable=True)],
        ),
        ([], {"envFrom": [{"secretRef": {"name": "s"}, "prefix": "P_"}, {"configMapRef": {"name": "c"}}]}, [Use("s", None, "P_", variable=True)]),
    ],
)
def test_uses(volumes: list[dict[str, Any]], container: dict[str, Any], expected: list[Use]) -> None:
    assert list(uses({"volumes": volumes}, container)) == expected
