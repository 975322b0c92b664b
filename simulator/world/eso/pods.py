# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Track which pods have the address of EKS Pod Identity's credentials.

EKS adds the address when it creates a pod, if the association is in effect by then, and never later. It keeps the pod's own settings
(https://github.com/aws/amazon-eks-pod-identity-webhook, pkg/handler/handler.go).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

URL = "AWS_CONTAINER_CREDENTIALS_FULL_URI"
NO_CREDENTIALS = "/none"
"""The end of the address that the stand-in for the webhook gives to all other pods."""


class Pods:
    """Remembers pods as they were when they were first seen."""

    def __init__(self) -> None:
        self._informed: dict[str, bool] = {}

    def informed(self, pods: Sequence[Mapping[str, Any]], associated: bool) -> bool:
        """Return whether any of these pods has the address; a pod that is created now does. ``associated``: whether the association is in effect."""
        known = self._informed
        self._informed = {uid: known.get(uid, associated or _says(pod)) for pod in pods for uid in [str(pod["metadata"]["uid"])]}
        return any(self._informed.values()) or not pods


def _says(pod: Mapping[str, Any]) -> bool:
    variables = (variable for container in pod["spec"]["containers"] for variable in container.get("env") or ())
    return any(each["name"] == URL and not each.get("value", "").endswith(NO_CREDENTIALS) for each in variables)
