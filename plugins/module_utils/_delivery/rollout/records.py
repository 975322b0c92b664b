# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sign the end of a rollout at its images, where the gates of promotions read it."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Registries, access, defaults
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attest
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.options import signer


@dataclass(frozen=True)
class Records:
    """The statements of an environment. The ``key`` is loaded only to sign, so that a person without it can abort a rollout."""

    environment: str
    key: Mapping[str, Any]
    registry: Mapping[str, Any]

    def check(self) -> None:
        """Raise an error if the key can't be used."""
        signer(self.key)

    def passed(self, suite: str, images: Iterable[str]) -> None:
        self._sign("tested", images, {"suite": suite, "passed": True})

    def reject(self, images: Iterable[str], reason: str) -> None:
        self._sign("rejected", images, {"environment": self.environment, "reason": reason})

    def _sign(self, kind: str, images: Iterable[str], fields: Mapping[str, Any]) -> None:
        """Statements can only be attached in the environment's own registry."""
        own = f"{self.registry['host']}/" if self.registry.get("host") else ""
        with Registries(access({name: self.registry.get(name) or default for name, default in defaults().items()})) as connect:
            attest.attest([attest.AttestationSpec(kind, image, fields) for image in images if image.startswith(own)], signer(self.key), connect, utc_now())
