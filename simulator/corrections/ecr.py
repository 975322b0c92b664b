# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""ECR: valid authorization tokens."""

from __future__ import annotations

import secrets
from base64 import b64encode
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from hashlib import sha256

from moto.core.responses import ActionResult
from moto.ecr.responses import ECRResponse

from simulator.backend import Backend
from simulator.eks import access_keys

LIFETIME = timedelta(hours=12)


@dataclass(frozen=True)
class Token:
    """An authorization token. ``caller``: the ARN of the caller that got it; ``identity``: the ARN of the caller's user or role."""

    until: datetime
    caller: str
    identity: str


@dataclass
class Tokens:
    """The tokens of a region, by their SHA-256. A token is valid for every registry of the region that its owner may use."""

    known: dict[str, Token] = field(default_factory=dict)

    def find(self, token: str) -> Token | None:
        """Look up a token; None if it was never issued."""
        return self.known.get(sha256(token.encode()).hexdigest())


class Ecr(Backend, ECRResponse):
    def get_authorization_token(self) -> ActionResult:
        """Issue a token that is valid for twelve hours, as on AWS. moto's tokens expired in 2015."""
        token, until = secrets.token_urlsafe(96), self.clock.now() + LIFETIME
        who = self.current_account, self.access_key, self.partition
        given = Token(until, access_keys.caller(*who), access_keys.identity(*who))
        self.world.state(Tokens, "", self.region).known[sha256(token.encode()).hexdigest()] = given
        data = {
            "authorizationToken": b64encode(f"AWS:{token}".encode()).decode(),
            "expiresAt": until,
            "proxyEndpoint": f"https://{self.current_account}.dkr.ecr.{self.region}.amazonaws.com",
        }
        return ActionResult({"authorizationData": [data]})
