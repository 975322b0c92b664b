# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify signatures made with short-lived certificates of an identity (Fulcio, Rekor), by means of the optional package ``sigstore``.

Verification uses the roots of trust in the package and sends no request.
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, Missing, Untrusted
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Opened


@dataclass(frozen=True)
class Identity:
    """A trusted identity: a subject (mail address or workflow URI) and the issuer that confirms it."""

    identity: str
    issuer: str

    def __post_init__(self) -> None:
        if not self.identity or not self.issuer:
            raise InvalidInput("set both identity and issuer: an identity is only meaningful together with the issuer that confirms it")
        try:
            import sigstore.verify  # noqa: F401
        except ImportError:
            raise Missing("verifying signatures by identity needs the Python package sigstore on the controller: pip install 'sigstore>=4'") from None

    def open(self, bundle: bytes) -> Opened:
        """Raise ``Untrusted`` if another identity signed the bundle or it does not verify: the package does not tell these apart."""
        from sigstore.errors import Error
        from sigstore.models import Bundle
        from sigstore.verify import policy

        try:
            payload_type, payload = _verifier().verify_dsse(Bundle.from_json(bundle), policy.Identity(identity=self.identity, issuer=self.issuer))
        except (Error, ValueError) as error:
            raise Untrusted(f"not signed by {self.identity} of {self.issuer}, or the signature does not verify: {error}") from None
        return Opened(payload_type, payload, self.identity)


@cache
def _verifier() -> Any:
    """Load the roots of trust once: it takes a fifth of a second."""
    from sigstore.verify import Verifier

    return Verifier.production(offline=True)
