# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``acm_certificate``, for issued and imported certificates."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import connect
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.acm import existing, imported, issued, listener
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.acm.certificates import Result

Request = issued.Request | imported.Request | listener.Request
_OF_ISSUED = ("domain", "alternative_names", "hostnames", "key_algorithm", "transparency_logging", "zone", "zone_id")
_OF_IMPORTED = ("certificate_file", "key_file", "name", "arn")


def acm_certificate(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    if params.get("existing") and params["state"] == "present":
        return existing.check(connect(params, progress), params["existing"], params["hostnames"])
    if params.get("existing") and not (params["zone"] or params["zone_id"]):
        return Result()  # without a zone, there is none that an earlier run has requested
    wanted = request(params)
    return ensure(connect(params, progress), wanted, check_mode)


def request(params: Mapping[str, Any]) -> Request:
    """Return the request for an issued or an imported certificate, whichever the options describe. Raises ``InvalidInput``."""
    issued_by, given_by = ([name for name in table if params[name] not in (None, "", [])] for table in (_OF_ISSUED, _OF_IMPORTED))
    if not issued_by and not given_by:
        raise InvalidInput("set domain for a certificate that ACM issues, or name (or arn), certificate_file and key_file for one that you import")
    if issued_by and given_by:
        raise InvalidInput(f"{', '.join(issued_by)}: for a certificate that ACM issues; {', '.join(given_by)}: for one that you import. Set only one kind")
    if params["superseded_kept"] is not None and not params["hostnames"]:
        raise InvalidInput("superseded_kept: it needs hostnames; list the names there, or leave it out")
    if params["hostnames"]:
        return listener.request(params)
    return issued.request(params) if issued_by else imported.request(params)


def ensure(aws: Aws, request: Request, check_mode: bool) -> Result:
    if isinstance(request, listener.Request):
        return listener.ensure(aws, request, check_mode)
    if isinstance(request, issued.Request):
        return issued.ensure(aws, request, check_mode)
    return imported.ensure(aws, request, check_mode)
