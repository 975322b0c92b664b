# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translate errors of AWS and botocore into Slipway's own, with advice on what to do.

Codes are those of the services' API references. Compare botocore's classes by name: it creates them at run time and is imported only for a call.
"""

from __future__ import annotations

import re
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, NotFound, SlipwayError, Unreachable

"""The preflight looks for this text, because the error may reach it through a variable of a playbook."""
_CREDENTIALS = {
    "AuthFailure": "are not accepted",
    "ExpiredToken": "have expired",
    "ExpiredTokenException": "have expired",
    "RequestExpired": "have expired, or this machine's clock is wrong",
    "IncompleteSignature": "are incomplete",
    "InvalidClientTokenId": "are not known to AWS",
    "InvalidSignatureException": "do not belong together, or this machine's clock is wrong",
    "SignatureDoesNotMatch": "do not belong together, or this machine's clock is wrong",
    "UnrecognizedClientException": "are not known to AWS",
}
_NO_CREDENTIALS = {
    "NoCredentialsError",
    "PartialCredentialsError",
    "CredentialRetrievalError",
    "TokenRetrievalError",
    "UnauthorizedSSOTokenError",
    "SSOTokenLoadError",
}
_DENIED = {
    "AccessDenied",
    "AccessDeniedException",
    "AccessDeniedFault",
    "NotAuthorized",
    "UnauthorizedOperation",
    "KMSAccessDeniedException",
    "UnauthorizedException",
}
_LACKING = re.compile(r"not authorized to perform: ([a-z0-9-]+:\w+)")
"""A call may need a further action, such as iam:PassRole. Source: IAM User Guide, access denied error messages."""
_ABSENT = re.compile(r"NoSuch\w+|\w*(\.|^|\w)NotFound(Exception|Fault|Error)?")
_CONFLICT = re.compile(
    r"[\w.]*(AlreadyExists|AlreadyOwned|InUse|Conflict|Violation|Duplicate)\w*|Invalid\w*State\w*|IncorrectState|OperationNotPermittedException"
)
_LIMIT = re.compile(r"\w*(LimitExceeded|QuotaExceeded|TooMany[A-Z]\w+)\w*")
_THROTTLED = re.compile(r"\w*(Throttl|RequestLimitExceeded|TooManyRequests|SlowDown|BandwidthLimit)\w*")
_BUSY = re.compile(r"Internal\w*|Service(Unavailable|Failure)\w*|Server(Exception|Error|Unavailable)|Unavailable|RequestTimeout\w*")
NEVER_SENT = ("ConnectTimeoutError", "EndpointConnectionError", "ProxyConnectionError", "SSLError")  # botocore's, for a request that did not reach AWS
_NO_ANSWER = (*NEVER_SENT, "ConnectionClosedError", "ConnectionError", "ReadTimeoutError")
OUTDATED = "the installed boto3 may be too old: pip install --upgrade 'boto3>=1.43.119'"
_QUOTED = re.compile(r"value: .*?, (?=type:|valid)", re.DOTALL)


class NoCredentials(Denied):
    """Nobody has signed in to AWS on this machine."""


class AnswerLost(Exception):
    """The connection ended after a request was sent, so it is unknown whether AWS carried it out. The text is botocore's name of the error."""


def code_of(error: BaseException) -> str:
    """Return AWS's error code; "" for an error that did not come from AWS."""
    return str((getattr(error, "response", None) or {}).get("Error", {}).get("Code", ""))


def meaning(error: Exception, what: str, permission: str) -> SlipwayError:
    """Translate an error. ``what``: service, operation and region, for people. ``permission``: the IAM action that the call needs.

    Show the text of AWS. Text of botocore may quote the output of a credential provider or a value of the request, so leave that out.
    """
    response = getattr(error, "response", None) or {}
    code, kind = code_of(error), type(error).__name__
    if isinstance(error, AnswerLost):
        return Unreachable(f"{what}: the answer was lost ({error}), so AWS may have done it or not; run again, which checks that first")
    if not code:
        return _local_error(error, what, kind)
    text = str(response.get("Error", {}).get("Message", ""))
    facts = {"code": code, "request_id": str(response.get("ResponseMetadata", {}).get("RequestId", ""))}
    if code in _CREDENTIALS:
        return Denied(
            f"{what}: the credentials {_CREDENTIALS[code]} ({code}); renew them, or choose others with profile or AWS's environment variables", **facts
        )
    if code in _DENIED:
        named = _LACKING.search(text)
        return Denied(f"{what}: {code}: {text}; grant the caller {named[1] if named else permission}", **facts)
    if _THROTTLED.fullmatch(code) or _BUSY.fullmatch(code):
        return Unreachable(f"{what}: {code} on every attempt: {text}; run again later, completed steps are kept", **facts)
    if _LIMIT.fullmatch(code):
        return Conflict(f"{what}: {code}: {text}; delete unused resources or request a higher quota", **facts)
    if _ABSENT.fullmatch(code):
        return NotFound(f"{what}: {code}: {text}", **facts)
    if _CONFLICT.fullmatch(code):
        return Conflict(f"{what}: {code}: {text}", **facts)
    return (InvalidInput if _is_client_error(response) else Unreachable)(f"{what}: {code}: {text}", **facts)


def _is_client_error(response: dict[str, Any]) -> bool:
    return 400 <= int(response.get("ResponseMetadata", {}).get("HTTPStatusCode", 500)) < 500


def _local_error(error: Exception, what: str, kind: str) -> SlipwayError:
    if kind in _NO_CREDENTIALS:
        return NoCredentials(f"{what}: found no credentials for AWS ({kind}); set profile or AWS's environment variables")
    if kind == "ProfileNotFound":
        return InvalidInput(f"{what}: the AWS configuration has no such profile; correct its name")
    if kind in ("NoRegionError", "InvalidRegionError"):
        return InvalidInput(f"{what}: the region is missing or invalid; set region")
    if kind == "ParamValidationError" and "Unknown parameter" in str(error):
        return InvalidInput(f"{what}: {_QUOTED.sub('', str(error)).strip()}; {OUTDATED}")
    if kind in ("ParamValidationError", "UnknownParameterError", "MissingParametersError"):
        return InvalidInput(f"{what}: {_QUOTED.sub('', str(error)).strip()}")
    if kind in _NO_ANSWER:
        return Unreachable(f"{what}: no answer ({kind}); check the region's name, the network and the proxy")
    return Unreachable(f"{what}: no usable answer ({kind})")
