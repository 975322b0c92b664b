# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""S3: correct moto's answers. Its S3 routes requests by itself, so no backend of ours can take its place."""

from __future__ import annotations

import re

from simulator.error_responses import Answer

_OWNER_PAYS = b'<RequestPaymentConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Payer>BucketOwner</Payer></RequestPaymentConfiguration>'


def corrected(operation: str, answer: Answer) -> Answer:
    """Return the answer that the S3 API Reference describes under the operation's name."""
    if answer.status != 200 or operation not in ("GetBucketRequestPayment", "GetObjectLockConfiguration"):
        return answer
    # For the first, moto lists the bucket. In the second, DefaultRetention has either Days or Years, and moto adds the other as 0.
    body = _OWNER_PAYS if operation == "GetBucketRequestPayment" else re.sub(rb"<(Days|Years)>0</\1>", b"", answer.body)
    return Answer(answer.status, {name: value for name, value in answer.headers.items() if name.lower() != "content-length"}, body)
