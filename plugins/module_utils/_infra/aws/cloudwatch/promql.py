# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask CloudWatch in PromQL. Its API is that of Prometheus with AWS's signature, and boto3 has no call for it.

Source: CloudWatch user guide, "PromQL querying" and "QueryMetrics".
"""

from __future__ import annotations

from typing import Any
from urllib.parse import quote, urlencode

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.messages import Request, Response
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.transport import Pool, trust

_PAUSES = (1, 2, 4, 8)
_BUSY = (429, 503)


class PromQL:
    def __init__(self, aws: Aws) -> None:
        self._aws, self._pool = aws, Pool(lambda: trust(None))

    def series(self, query: str, start: float, end: float, step: int) -> list[dict[str, Any]]:
        """Return the series of a query: ``{metric: labels, values: [[time, text], ...]}``. CloudWatch returns at most 500."""
        what = f"CloudWatch in {self._aws.region}"
        path = "/api/v1/query_range?" + urlencode({"query": query, "start": f"{start:.0f}", "end": f"{end:.0f}", "step": f"{step}s"}, quote_via=quote)
        answer = self._get(path)
        said = " ".join(answer.body[:300].decode(errors="replace").split())
        if answer.status in (401, 403):
            raise Denied(f"{what} refused a query ({said}); renew the credentials, or grant the caller cloudwatch:GetMetricData and cloudwatch:ListMetrics")
        if answer.status != 200:
            raise Unreachable(f"{what} answered {answer.status} to a query in PromQL ({said}); without PromQL, write observability_provider: local")
        try:
            return list(read_json(answer.body, f"the answer of {what}")["data"]["result"])
        except (KeyError, TypeError):
            raise Unreachable(f"the answer of {what} is not in the format of Prometheus") from None

    def _get(self, path: str) -> Response:
        for pause in _PAUSES:
            answer = self._send(path)
            if answer.status not in _BUSY:
                return answer
            self._aws.clock.sleep(pause)
        return self._send(path)

    def _send(self, path: str) -> Response:
        url, headers = self._aws.signed("cloudwatch", path)
        return self._pool.send(Request("GET", url, headers, deadline=self._aws.access.read))
