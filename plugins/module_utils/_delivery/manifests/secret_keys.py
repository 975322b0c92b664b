# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell which variables of score.yaml take the place of the entries of the team's Secrets.

A container with another image gets only the entries that it has asked for. secret_readers.py settles most of this
before a service spec is stored. A spec without its references is released as it was verified.
"""

from __future__ import annotations

import copy
import hashlib
import json
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import PurePosixPath
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.dangers import LACKING_SECRET
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import LISTED_SECRET, Setting

Keys = Mapping[tuple[str, str], str]
"""The variable of score.yaml for a Secret and its key."""
_LONGEST_SECRET = 63


@dataclass(frozen=True)
class Reserved:
    """The variables of score.yaml that containers ask for, and the folders in which they ask for its files."""

    variables: frozenset[str] = frozenset()
    folders: frozenset[str] = frozenset()
    shared_files: frozenset[str] = frozenset()

    def has_file(self, target: str) -> bool:
        return target not in self.shared_files and any(map(PurePosixPath(target).is_relative_to, self.folders))


def supplied(workloads: Sequence[Found], setting: Setting, variables: Collection[str]) -> Keys:
    """A program and its database read one password under two names, and must get the same value."""
    containers = [container for each in workloads for container in pods.containers(pods.spec(each))]
    keys: dict[tuple[str, str], str] = {}
    for written in (each for container in containers for each in items(container, "env")):
        if (entry := pods.entry_of(written)) and str(written.get("name")) in variables:
            keys.setdefault(entry, written["name"])
    for secret, prefix in (each for one in containers if pods.is_own(one, setting) for each in whole_secrets(one)):
        for name in sorted(name for name in variables if name.startswith(prefix)):
            keys.setdefault((secret, name.removeprefix(prefix)), name)
    return keys


def of_container(container: Mapping[str, Any], variables: Collection[str], keys: Keys) -> dict[str, str]:
    """Return the variable of score.yaml for each one that a container takes from a Secret."""
    entries = {str(each.get("name")): entry for each in items(container, "env") if (entry := pods.entry_of(each))}
    found = {name: name if name in variables else keys.get(entry) for name, entry in entries.items()}
    found |= {name: key for name, (secret, key) in entries.items() if secret == pods.RESERVED}
    return {name: source for name, source in found.items() if source and source in variables}


def in_files(objects: Sequence[Found], setting: Setting) -> dict[str, list[str]]:
    """Return the keys of each omitted Secret that has any."""
    omitted = [each for each in objects if each.kind == "Secret" and setting.omits(each.kind, each.name)]
    return {each.name: keys for each in omitted if (keys := _keys_of(each))}


def spelled_out(workloads: Sequence[Found], objects: Sequence[Found], setting: Setting) -> list[Found]:
    """Let the containers with other images name each entry of a Secret that they take as a whole."""
    secrets = in_files(objects, setting)
    secrets |= _listed_in_score(workloads, secrets, setting)
    return [_spelled_out(each, secrets, setting) for each in workloads]


def _spelled_out(workload: Found, secrets: Mapping[str, Sequence[str]], setting: Setting) -> Found:
    spelled = replace(workload, body=copy.deepcopy(workload.body))
    for container in _of_other_images(spelled, setting):
        known = [(name, prefix) for name, prefix in whole_secrets(container) if name in secrets]
        if not known or not isinstance(container.get("env", []), list):
            continue
        added = {prefix + key: (name, key) for name, prefix in known for key in secrets[name]}
        written = {str(each.get("name")) for each in items(container, "env")}
        variables = [variable(name, *entry) for name, entry in added.items() if name not in written]
        sources = [each for each in container["envFrom"] if str(below(each, "secretRef").get("name")) not in secrets]
        container.update(env=[*variables, *container.get("env", ())], envFrom=sources)
    return spelled


def _listed_in_score(
    workloads: Sequence[Found],
    known: Mapping[str, Sequence[str]],
    setting: Setting,
) -> dict[str, list[str]]:
    """Return the keys of a Secret that the files do not show, if it is the only one that the service's image takes.

    They are the secrets of score.yaml that this image gets in no other way, and that no container asks for.
    """
    containers = [container for each in workloads for container in pods.containers(pods.spec(each))]
    own = [container for container in containers if pods.is_own(container, setting)]
    whole = {secret for container in own for secret in whole_secrets(container)}
    unknown = [(name, prefix) for name, prefix in whole if name not in known and name != pods.OF_SCORE]
    if len(unknown) != 1 or not setting.omits("Secret", unknown[0][0]):
        return {}
    [(secret, start)] = unknown
    explained = _asked_by_name(containers, setting)
    explained |= {prefix + key for name, prefix in whole for key in known.get(name, ())}
    keys = [name.removeprefix(start) for name in setting.secrets if name.startswith(start) and name not in explained]
    return {secret: keys} if keys else {}


def _asked_by_name(containers: Sequence[Mapping[str, Any]], setting: Setting) -> set[str]:
    own = [container for container in containers if pods.is_own(container, setting)]
    written = {str(each.get("name")) for container in own for each in items(container, "env")}
    return written.union(*(reserved_by(container, {}).variables for container in containers))


def unknown(workload: Found, setting: Setting, reserved: Reserved) -> Iterator[Finding]:
    """Find the containers that take a whole Secret whose keys nothing shows."""
    for container in pods.containers(pods.spec(workload)):
        subject = f"container {container.get('name')}"
        elsewhere = sorted(reserved.variables - reserved_by(container, {}).variables)
        for source in filter(None, (below(each, "secretRef") for each in items(container, "envFrom"))):
            name = str(source.get("name"))
            if name == pods.OF_SCORE or not setting.omits("Secret", name):
                continue
            hint = pods.how_to_name_keys(name)
            if pods.is_own(container, setting) and elsewhere:
                message = f"its {subject} takes the Secret {name}, whose keys are unknown, but does not get"
                yield workload.warning(f"{message} {', '.join(elsewhere)}, which other containers ask for", hint)
            elif not pods.is_own(container, setting) and source.get("optional") is not True:
                hint += ", and list them under `metadata.slipway.secrets`; write [] if it needs none"
                message = f"would get nothing of the Secret {name}, whose keys are unknown"
                yield stopping_releases(workload.refusal(subject, message, hint))


def stopping_releases(refusal: Finding) -> Finding:
    """A rollback reads the checkout, too, and must work with the files that the running release was built from."""
    return replace(refusal, refuses=False, danger=LACKING_SECRET)


def how_to_set(name: str, setting: Setting) -> str:
    """`secrets` takes only the names from which that of a Secret follows. Any other needs a resource."""
    room = _LONGEST_SECRET - len(f"{setting.service}-")
    if re.fullmatch(LISTED_SECRET, name) and len(name) <= room:
        return f"list {name} under `metadata.slipway.secrets` in score.yaml, or set it under `variables` there"
    resource = "-".join(re.findall("[a-z0-9]+", name.lower()))
    if not 1 < len(resource) <= room:
        resource = f"{resource[: max(room - 7, 0)]}-{hashlib.sha256(name.encode()).hexdigest()[:6]}".lstrip("-")
    value = f'{json.dumps(name)}: "${{resources.{resource}.value}}"'
    declaration = f"{resource}: {{type: secret, class: own}}"
    return f"write `{value}` under the container's `variables` in score.yaml, and `{declaration}` under `resources`"


def reserved_by(container: Mapping[str, Any], pod: Mapping[str, Any]) -> Reserved:
    entries = filter(None, map(pods.entry_of, items(container, "env")))
    volumes = {field for field, name in pods.secret_names({"volumes": pod.get("volumes")}) if name == pods.RESERVED}
    mounts = [each for each in items(container, "volumeMounts") if f"volume {each.get('name')}" in volumes]
    variables = frozenset(key for secret, key in entries if secret == pods.RESERVED)
    return Reserved(variables, frozenset(str(each.get("mountPath")) for each in mounts))


def reserved_in(workloads: Sequence[Found], every_variant: Sequence[Found], setting: Setting) -> Reserved:
    """The secret of a database that only one variant bundles is not the application's in another."""

    def asked(found: Sequence[Found], only_own: bool = False) -> tuple[set[str], set[str]]:
        containers = [(container, pod) for pod in map(pods.spec, found) for container in pods.containers(pod)]
        chosen = [reserved_by(*each) for each in containers if not only_own or pods.is_own(each[0], setting)]
        variables = {name for each in chosen for name in each.variables}
        return variables, {folder for each in chosen for folder in each.folders}

    kinds = zip(asked(workloads), asked(every_variant), asked(every_variant, only_own=True), strict=True)
    variables, folders = (frozenset(here | (anywhere - of_own)) for here, anywhere, of_own in kinds)
    return Reserved(variables.difference(setting.shared), folders, frozenset(setting.shared))


def _of_other_images(workload: Found, setting: Setting) -> list[dict[str, Any]]:
    containers = pods.containers(pods.spec(workload))
    return [each for each in containers if isinstance(each, dict) and not pods.is_own(each, setting)]


def whole_secrets(container: Mapping[str, Any]) -> list[tuple[str, str]]:
    """Return the name of each, and the prefix of its variables."""
    sources = [each for each in items(container, "envFrom") if below(each, "secretRef")]
    return [(str(each["secretRef"].get("name")), str(each.get("prefix", ""))) for each in sources]


def _keys_of(secret: Found) -> list[str]:
    return [*below(secret.body, "data"), *below(secret.body, "stringData")]


def variable(name: str, secret: str, key: str) -> dict[str, Any]:
    return {"name": name, "valueFrom": {"secretKeyRef": {"name": secret, "key": key, "optional": True}}}
