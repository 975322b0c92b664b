# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write into the team's pods which container reads which secret of score.yaml.

This happens when a service spec is built, since only then the team's Secrets are known. Each reference to one of
them becomes a reference to the Secret ``pods.RESERVED``, whose keys are the variables of score.yaml.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods, secret_files, secret_keys, secret_requests
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Setting

_EXPANDED = re.compile(r"(?<!\$)\$\(([^)]+)\)")


@dataclass(frozen=True, eq=False)
class Request(secret_requests.Request):
    """A variable that a container takes from a Secret. ``entry``: that Secret and its key.

    ``is_implied``: it comes with a whole Secret. ``is_inferred``: only another container's reference shows the key.
    """

    name: str
    entry: tuple[str, str]
    is_optional: bool = False
    is_implied: bool = False
    is_inferred: bool = False

    @property
    def doubt(self) -> int:
        return int(self.is_inferred)

    @property
    def full_name(self) -> str:
        """The variable of score.yaml for an entry whose usual name stands for another value."""
        secret, key = self.entry
        words = key if secret == pods.OF_SCORE else f"{key}_OF_{secret}"
        return "_".join(re.findall("[A-Z0-9]+", words.upper()))


@dataclass(frozen=True)
class Readers:
    """``sources``: the variable of score.yaml for each request, which may still be missing there.

    ``secrets``: the keys of each omitted Secret, if they are known.
    """

    sources: Mapping[Request, str]
    secrets: Mapping[str, Sequence[str]]


def find(workloads: Sequence[Found], objects: Sequence[Found], setting: Setting, variables: Collection[str]) -> Readers:
    """The variables from one key get one value, and those from different keys never do."""
    secrets = {**secret_keys.in_files(objects, setting), **setting.secret_keys}
    requests, plain = _of_workloads(workloads, objects, secrets, setting)
    in_use = plain | {each.name for each in requests}
    by_full_name = [each for each in requests if each.full_name in variables and each.full_name not in in_use]
    others = [each for each in requests if each not in by_full_name]
    owners: dict[str, tuple[str, str] | None] = dict.fromkeys(plain)
    for each in others:
        owners.setdefault(each.name, each.entry)
    named = [each for each in others if owners[each.name] == each.entry or each.name in setting.shared]
    names: dict[tuple[str, str], str] = {}
    for each in sorted(named, key=lambda each: each.name not in variables):
        names.setdefault(each.entry, each.name)

    def source(request: Request) -> str:
        if request in by_full_name:
            return request.full_name
        if request in named and request.name in variables:
            return request.name
        return names.get(request.entry, request.full_name)

    return Readers({each: source(each) for each in requests}, secrets)


def reserve(
    workloads: Sequence[Found],
    objects: Sequence[Found],
    setting: Setting,
    variables: Collection[str],
    files: Collection[str],
) -> list[Finding]:
    """Change the workloads in place, and return the findings about secrets that score.yaml lacks."""
    readers = find(workloads, objects, setting, variables)
    findings = list(_undelivered(readers, setting, variables))
    findings += secret_files.reserve(workloads, readers.secrets, setting, files)
    omitted = [name for name in readers.secrets if setting.omits("Secret", name)]

    def is_omitted(source: Mapping[str, Any]) -> bool:
        return str(below(source, "secretRef").get("name")) in omitted

    for workload in workloads:
        for container in pods.containers(pods.of_any(workload)):
            own = {each.name: name for each, name in readers.sources.items() if each.container is container}
            _rewrite(container, {name: source for name, source in own.items() if source in variables})
            secret_requests.drop_sources(container, "envFrom", is_omitted)
    return findings


def _of_workloads(
    workloads: Sequence[Found],
    objects: Sequence[Found],
    secrets: Mapping[str, Sequence[str]],
    setting: Setting,
) -> tuple[list[Request], set[str]]:
    """Return the requests by their claim to a name, and the plain variables of the service's image."""
    containers = [(each, one) for each in workloads for one in pods.containers(pods.of_any(each))]
    named = [request for each in containers for request in _named(*each)]
    requests: list[Request] = []
    plain: set[str] = set()
    for workload, container in containers:
        written = {str(each.get("name")) for each in items(container, "env")}
        implied = {each.name: each for each in _implied(workload, container, secrets, named, setting)}
        found = [*_named(workload, container), *(each for name, each in implied.items() if name not in written)]
        others = (written | _of_config_maps(container, objects)) - {each.name for each in found}
        requests += [*found, *_expanded(workload, container, {*others, *written, *implied}, secrets, setting)]
        plain |= others if pods.is_own(container, setting) else set()
    return secret_requests.ranked(requests, setting), plain


def _named(workload: Found, container: Mapping[str, Any]) -> Iterator[Request]:
    for variable in items(container, "env"):
        if entry := pods.entry_of(variable):
            is_optional = below(variable, "valueFrom", "secretKeyRef").get("optional") is True
            yield Request(workload, container, str(variable.get("name")), entry, is_optional)


def _implied(
    workload: Found,
    container: Mapping[str, Any],
    secrets: Mapping[str, Sequence[str]],
    named: Sequence[Request],
    setting: Setting,
) -> Iterator[Request]:
    for secret, prefix in secret_keys.whole_secrets(container):
        if secret == pods.OF_SCORE or not setting.omits("Secret", secret):
            continue
        is_optional = secret not in setting.secret_keys
        referred = [each.entry[1] for each in named if each.entry[0] == secret]
        for key in (*secrets.get(secret, ()), *referred):
            is_inferred = key not in secrets.get(secret, ())
            name, entry = prefix + key, (secret, key)
            yield Request(workload, container, name, entry, is_optional, is_implied=True, is_inferred=is_inferred)


def _expanded(
    workload: Found,
    container: Mapping[str, Any],
    defined: Collection[str],
    secrets: Collection[str],
    setting: Setting,
) -> Iterator[Request]:
    """A command that has $(NAME) in place of a credential asks for that secret, unless a whole Secret may have it."""
    if any(name not in secrets for name, _ in secret_keys.whole_secrets(container)):
        return
    for name in dict.fromkeys(_EXPANDED.findall(repr([container.get("command"), container.get("args")]))):
        if name in setting.secrets and name not in defined:
            yield Request(workload, container, name, (pods.OF_SCORE, f"{name}_OF_COMMANDS"))


def _of_config_maps(container: Mapping[str, Any], objects: Sequence[Found]) -> set[str]:
    data = {each.name: below(each.body, "data") for each in objects if each.kind == "ConfigMap"}
    sources = [(below(each, "configMapRef"), each.get("prefix", "")) for each in items(container, "envFrom")]
    return {f"{prefix}{key}" for source, prefix in sources for key in data.get(str(source.get("name")), ())}


def _undelivered(readers: Readers, setting: Setting, variables: Collection[str]) -> Iterator[Finding]:
    lacking: dict[tuple[str, str], list[Request]] = {}
    for request, source in readers.sources.items():
        if source in variables or request.is_inferred:
            continue
        is_dispensable = request.is_optional and setting.omits("Secret", request.entry[0])
        if not is_dispensable or request.name in variables:
            yield _refusal(request, source, setting, variables)
        elif not pods.is_own(request.container, setting):
            lacking.setdefault((request.workload.title, str(request.container.get("name"))), []).append(request)
    for (_, container), requests in lacking.items():
        names = ", ".join(each.name for each in requests)
        ways = dict.fromkeys(secret_keys.how_to_set(readers.sources[each], setting) for each in requests)
        message = f"its container {container} does not get {names}"
        yield requests[0].workload.warning(message, f"if it needs them: {'; '.join(ways)}")


def _refusal(request: Request, source: str, setting: Setting, variables: Collection[str]) -> Finding:
    name, secret = request.name, request.entry[0]
    subject, hint = f"container {request.container.get('name')}", secret_keys.how_to_set(source, setting)
    cause = f"has a credential in {name}" if secret == pods.OF_SCORE else f"takes {name} from the Secret {secret}"
    if source != request.full_name and name not in variables:
        return request.workload.refusal(subject, f"{cause}, which nobody delivers", hint)
    hint += f". Or, if all containers may have one value, add {name} to `sharedSecrets` below `manifests`"
    finding = request.workload.refusal(subject, f"{cause}, but another container has its own {name}", hint)
    return secret_keys.stopping_releases(finding) if name in variables else finding


def _rewrite(container: Any, sources: Mapping[str, str]) -> None:
    if not isinstance(container.get("env", []), list):  # the check of its shape refuses it
        return
    kept = [each for each in container.get("env", ()) if not pods.entry_of(each)]
    kept = [each for each in kept if str(below(each).get("name")) not in sources]
    reserved = [secret_keys.variable(name, pods.RESERVED, source) for name, source in sources.items()]
    if "env" in container or reserved:
        container["env"] = [*kept, *reserved]
