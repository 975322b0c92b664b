# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits of routes, on their way from score.yaml to each kind of gateway."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from support.score import render, write

TEXT = """
apiVersion: score.dev/v1b1
metadata: {name: shop}
containers: {web: {image: "."}}
service: {ports: {http: {port: 80, targetPort: 8080}}}
resources:
  web: {type: route, params: {host: shop.localhost, port: http}}
  upload: {type: route, params: {host: shop.localhost, port: http, path: /upload, timeoutSeconds: 120, bodyLimit: 2Ki}}
  below: {type: route, params: {host: shop.localhost, port: http, path: /upload/list}}
"""
LIMITS = [
    {"host": "shop.localhost", "path": "/upload", "seconds": 120, "bytes": 2048},
    {"host": "shop.localhost", "path": "/upload/list", "seconds": 0, "bytes": 0},
]


def test_the_gateway_learns_of_routes_with_limits_and_of_those_below_them(tmp_path: Path) -> None:
    assert gather([write(tmp_path, TEXT)], "shop", "localhost", tmp_path).route_limits == LIMITS


@pytest.mark.parametrize(
    ("result", "named"),
    [
        ({"provider": "local", "routes": LIMITS}, []),
        ({"provider": "local"}, ["upload.params: the"]),
        ({"provider": "aws"}, ["upload.params.timeoutSeconds has", "upload.params.bodyLimit has"]),
        ({"provider": "openshift"}, ["upload.params.bodyLimit has"]),
    ],
)
def test_a_limit_that_the_gateway_does_not_honour_gets_a_warning(tmp_path: Path, result: dict[str, Any], named: list[str]) -> None:
    gateway = {"gateway": {"name": "gateway", "namespace": "ingress"}, "cidrs": ["10.0.0.0/16"], **result}
    found = render([write(tmp_path, TEXT)], images={"shop": f"r/shop@sha256:{'a' * 64}"}, gateway=gateway)
    assert re.findall(r"resources\.(\S+ \w+)", "\n".join(found.warnings)) == named
