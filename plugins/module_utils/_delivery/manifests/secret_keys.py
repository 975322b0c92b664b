# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell which variables of score.yaml take the place of the entries of the team's Secrets.

A container with another image gets only the entries that it has asked for.
"""

from __future__ import annotations

import copy
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Setting

Keys = Mapping[tuple[str, str], str]
"""The variable of score.yaml for a Secret and its key."""


def supplied(workloads: Sequence[Found], setting: Setting, variables: Collection[str]) -> Keys:
    """A program and its database read one password under two names, and must get the same value."""
    containers = [container for each in workloads for container in pods.containers(pods.spec(each))]
    keys: dict[tuple[str, str], str] = {}
    for variable in (each for container in containers for each in items(container, "env")):
        if (entry := pods.entry_of(variable)) and str(variable.get("name")) in variables:
            keys.setdefault(entry, variable["name"])
    for secret, prefix in (each for one in containers if pods.is_own(one, setting) for each in _whole_secrets(one)):
        for name in sorted(name for name in variables if name.startswith(prefix)):
            keys.setdefault((secret, name.removeprefix(prefix)), name)
    return keys


def of_container(container: Mapping[str, Any], variables: Collection[str], keys: Keys) -> dict[str, str]:
    """Return the variable of score.yaml for each one that a container takes from a Secret."""
    entries = {str(each.get("name")): entry for each in items(container, "env") if (entry := pods.entry_of(each))}
    found = {name: name if name in variables else keys.get(entry) for name, entry in entries.items()}
    return {name: source for name, source in found.items() if source}


def spelled_out(workloads: Sequence[Found], objects: Sequence[Found], setting: Setting) -> list[Found]:
    """Let the containers with other images name each entry of a Secret that they take as a whole."""
    omitted = [each for each in objects if each.kind == "Secret" and setting.omits(each.kind, each.name)]
    secrets = {each.name: keys for each in omitted if (keys := _keys_of(each))}
    secrets |= _listed_in_score(workloads, secrets, setting)
    return [_spelled_out(each, secrets, setting) for each in workloads]


def _spelled_out(workload: Found, secrets: Mapping[str, Sequence[str]], setting: Setting) -> Found:
    spelled = replace(workload, body=copy.deepcopy(workload.body))
    for container in _of_other_images(spelled, setting):
        known = [(name, prefix) for name, prefix in _whole_secrets(container) if name in secrets]
        if not known or not isinstance(container.get("env", []), list):
            continue
        added = {prefix + key: (name, key) for name, prefix in known for key in secrets[name]}
        written = {str(each.get("name")) for each in items(container, "env")}
        variables = [_variable(name, *entry) for name, entry in added.items() if name not in written]
        sources = [each for each in container["envFrom"] if str(below(each, "secretRef").get("name")) not in secrets]
        container.update(env=[*variables, *container.get("env", ())], envFrom=sources)
    return spelled


def _listed_in_score(
    workloads: Sequence[Found],
    known: Mapping[str, Sequence[str]],
    setting: Setting,
) -> dict[str, list[str]]:
    """Return the keys of a Secret that the files do not show, if it is the only one that the service's image takes.

    They are the secrets of score.yaml that this image gets in no other way.
    """
    containers = [container for each in workloads for container in pods.containers(pods.spec(each))]
    own = [container for container in containers if pods.is_own(container, setting)]
    whole = {secret for container in own for secret in _whole_secrets(container)}
    unknown = [(name, prefix) for name, prefix in whole if name not in known and name != pods.OF_SCORE]
    if len(unknown) != 1 or not setting.omits("Secret", unknown[0][0]):
        return {}
    [(secret, start)] = unknown
    explained = {str(each.get("name")) for container in own for each in items(container, "env")}
    explained |= {prefix + key for name, prefix in whole for key in known.get(name, ())}
    keys = [name.removeprefix(start) for name in setting.secrets if name.startswith(start) and name not in explained]
    return {secret: keys} if keys else {}


def missing(workload: Found, setting: Setting, supply: pods.Supply) -> Iterator[Finding]:
    """Name the entries of omitted Secrets that a container with another image goes without."""
    for container in _of_other_images(workload, setting):
        subject = f"its container {container.get('name')}"
        asked = [str(each.get("name")) for each in items(container, "env") if _is_optional(each)]
        given = of_container(container, supply.variables, supply.keys)
        if lacking := [name for name in asked if name not in given]:
            hint = "list those that it needs under `metadata.slipway.secrets` in score.yaml, or under `variables`"
            yield workload.warning(f"{subject} does not get {', '.join(lacking)}", hint)
        for name, _ in _whole_secrets(container):
            if name != pods.OF_SCORE and setting.omits("Secret", name):
                hint = "add that Secret to the files with empty values, or name each variable under `env`"
                yield workload.warning(f"{subject} gets nothing of the Secret {name}, whose keys are unknown", hint)


def _of_other_images(workload: Found, setting: Setting) -> list[dict[str, Any]]:
    containers = pods.containers(pods.spec(workload))
    return [each for each in containers if isinstance(each, dict) and not pods.is_own(each, setting)]


def _whole_secrets(container: Mapping[str, Any]) -> list[tuple[str, str]]:
    """Return the name of each, and the prefix of its variables."""
    sources = [each for each in items(container, "envFrom") if below(each, "secretRef")]
    return [(str(each["secretRef"].get("name")), str(each.get("prefix", ""))) for each in sources]


def _keys_of(secret: Found) -> list[str]:
    return [*below(secret.body, "data"), *below(secret.body, "stringData")]


def _variable(name: str, secret: str, key: str) -> dict[str, Any]:
    return {"name": name, "valueFrom": {"secretKeyRef": {"name": secret, "key": key, "optional": True}}}


def _is_optional(variable: Mapping[str, Any]) -> bool:
    return below(variable, "valueFrom", "secretKeyRef").get("optional") is True
