# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose add-on versions from EKS's catalogue, and check a configuration against the schema of its version."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.document.validator import deviations as deviations_from
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws

DEFAULT, NEWEST = "default", "newest"
_NUMBERS = re.compile(r"\d+")


@dataclass(frozen=True)
class Versions:
    """Versions of an add-on that are compatible with a version of Kubernetes, newest first, and EKS's default among them."""

    addon: str
    kubernetes: str
    compatible: tuple[str, ...]
    default: str

    def resolved(self, wanted: str, now: str) -> str:
        """Return the version to install. ``wanted``: default, newest or a version; default and newest never downgrade. ``now``: installed version, "" if none.

        Raises ``InvalidInput`` for a version that is not compatible.
        """
        if wanted in (DEFAULT, NEWEST):
            chosen = self.compatible[0] if wanted == NEWEST else self.default
            return now if now in self.compatible and order(now) >= order(chosen) else chosen
        if wanted not in self.compatible:
            raise InvalidInput(
                f"addons: {self.addon} {wanted} is not compatible with Kubernetes {self.kubernetes}; {did_you_mean(wanted, self.compatible)}; "
                f"EKS's default is {self.default}",
                compatible=list(self.compatible),
            )
        return wanted


def order(version: str) -> list[int]:
    """Return "v1.19.0-eksbuild.10" as [1, 19, 0, 10], so that later versions are greater."""
    return [int(each) for each in _NUMBERS.findall(version)]


def versions(aws: Aws, addon: str, kubernetes: str) -> Versions:
    """Return the compatible versions. Raises ``InvalidInput`` if the catalogue has no such add-on for this version of Kubernetes."""
    try:
        found = aws.listed("eks", "describe_addon_versions", "addons", addonName=addon, kubernetesVersion=kubernetes)
    except InvalidInput:
        found = []
    fitting = [
        (each["addonVersion"], any(fit.get("defaultVersion") for fit in each.get("compatibilities") or () if fit.get("clusterVersion") == kubernetes))
        for info in found
        for each in info.get("addonVersions") or ()
    ]
    if not fitting:
        names = {each["addonName"] for each in aws.listed("eks", "describe_addon_versions", "addons", kubernetesVersion=kubernetes)}
        raise InvalidInput(f"addons: EKS has no add-on {addon!r} for Kubernetes {kubernetes} in {aws.region}; {did_you_mean(addon, names)}")
    ordered = sorted((name for name, _ in fitting), key=order, reverse=True)
    return Versions(addon, kubernetes, tuple(ordered), next((name for name, default in fitting if default), ordered[0]))


def check(aws: Aws, addon: str, version: str, configuration: Mapping[str, Any]) -> None:
    """Check a configuration against the schema of this version. Raises ``InvalidInput``, which never quotes a value."""
    described = aws.call("eks", "describe_addon_configuration", addonName=addon, addonVersion=version)
    wrong = deviations(configuration, read_json(described.get("configurationSchema") or "{}", f"the schema of {addon}"))
    if wrong:
        raise InvalidInput(f"addons: the configuration of {addon} {version} does not match its schema: {'; '.join(wrong)}")


def deviations(configuration: Mapping[str, Any], schema: Mapping[str, Any]) -> list[str]:
    """Return a sentence for each deviation. ``schema``: JSON schema of any draft."""
    found = deviations_from(configuration, schema, draft="Draft7Validator")
    return [_sentence(error) for error in sorted(found, key=lambda error: [str(step) for step in error.absolute_path])]


def _sentence(error: Any) -> str:
    where = ".".join(map(str, error.absolute_path)) or "it"
    known: Iterable[str] = (error.schema.get("properties") or {}) if isinstance(error.schema, Mapping) else ()
    if error.validator == "additionalProperties":
        unknown = sorted(str(key) for key in error.instance if key not in known)
        return f"{where} has {', '.join(unknown)}, which is unknown; {did_you_mean(unknown[0], known)}" if unknown else f"{where} has unknown keys"
    if error.validator == "required":
        return f"{where} lacks {', '.join(sorted(key for key in error.validator_value if key not in error.instance))}"
    return f"{where} violates {error.validator} {json.dumps(error.validator_value)[:200]}"
