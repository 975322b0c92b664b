# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Queries to CloudWatch, against a server that checks their signature by itself."""

from __future__ import annotations

import hashlib
import hmac
import json
from functools import reduce
from urllib.parse import parse_qsl, quote, urlsplit

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch.promql import PromQL
from support.serving import Handler, serving

QUERY = 'max by (container) (x{"@resource.k8s.cluster.name"="a",pod=~"b-[a-z]{5}.+"} * 1000)'
SERIES = [{"metric": {"container": "web"}, "values": [[1, "2"]]}]
SECRET = "not-a-real-key"


def signature(path: str, host: str, moment: str) -> str:
    """https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_sigv-create-signed-request.html"""
    parts, scope = urlsplit(path), [moment[:8], "eu-central-1", "monitoring", "aws4_request"]
    query = "&".join(f"{key}={quote(value, safe='')}" for key, value in sorted(parse_qsl(parts.query)))
    request = ["GET", parts.path, query, f"host:{host}", f"x-amz-date:{moment}", "", "host;x-amz-date", hashlib.sha256().hexdigest()]
    text = "\n".join(["AWS4-HMAC-SHA256", moment, "/".join(scope), hashlib.sha256("\n".join(request).encode()).hexdigest()])
    return reduce(lambda key, each: hmac.digest(key, each.encode(), "sha256"), [*scope, text], f"AWS4{SECRET}".encode()).hex()


def ask(monkeypatch: pytest.MonkeyPatch, statuses: list[int], secret: str = SECRET) -> object:
    class CloudWatch(Handler):
        def do_GET(self) -> None:  # noqa: N802
            signed = self.headers["Authorization"].endswith(signature(self.path, self.headers["Host"], self.headers["X-Amz-Date"]))
            right = dict(parse_qsl(urlsplit(self.path).query))["query"] == QUERY
            body = json.dumps({"data": {"result": SERIES if right else []}}).encode()
            self.send_response(statuses.pop(0) if signed else 403)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    for name, value in {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": secret, "AWS_EC2_METADATA_DISABLED": "true"}.items():
        monkeypatch.setenv(name, value)
    monkeypatch.delenv("AWS_SESSION_TOKEN", raising=False)
    with serving(CloudWatch) as url:
        return PromQL(Aws(Access("eu-central-1", endpoint_url=url), clock=Clock(sleep=lambda _: None))).series(QUERY, 0, 600, 300)


def test_a_query_is_signed_and_repeated_while_it_is_throttled(monkeypatch: pytest.MonkeyPatch) -> None:
    assert ask(monkeypatch, [429, 429, 200]) == SERIES


@pytest.mark.parametrize(
    ("status", "secret", "said"), [(200, "wrong", "grant the caller cloudwatch:GetMetricData"), (404, SECRET, "observability_provider: local")]
)
def test_a_refusal_says_what_mends_it(monkeypatch: pytest.MonkeyPatch, status: int, secret: str, said: str) -> None:
    with pytest.raises(SlipwayError, match=said):
        ask(monkeypatch, [status], secret)
