# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace the servers and Secrets among a team's manifests by resources and secrets."""

from __future__ import annotations

import base64
import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import detector
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.schema import VARIABLE
from ansible_collections.slipway.platform.plugins.module_utils._environment.init import connections, images, variables
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.draft import Draft, Server
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.folder import Word
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.passwords import mark
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.rendered import NAMESPACE, Rendered


def server_in(workload: Found) -> images.Known | None:
    """Return the server that a workload runs. A Job with such an image is only its client."""
    known = (images.known(str(each.get("image"))) for each in items(pods.spec(workload), "containers")[:1])
    lasts = workload.kind in ("Deployment", "StatefulSet")
    return next((each for each in known if lasts and each.kind == images.RESOURCE), None)


def replace_servers(draft: Draft, rendered: Rendered, omitted: Sequence[Found], kept: Sequence[Found]) -> None:
    """Beside other programs, a server may be theirs alone. Then it becomes a resource only by a sign of its use."""
    others = [each for each in omitted if each.kind in ("Deployment", "StatefulSet") and not server_in(each)]
    for workload in omitted:
        if not (known := server_in(workload)):
            continue
        if others and not _is_used(draft, workload, known, rendered, kept):
            why = f"is omitted, and nothing shows that {draft.name} uses it"
            line = f"if it does, resources.NAME: {{type: {known.type}}}, and its address in a variable"
            draft.note(workload.file, workload.title, why, line)
            continue
        _offer(draft, workload, known, rendered)
        if others:
            why = f"becomes a resource of {draft.name} alone, but the other programs may need the same data"
            draft.ask(workload.file, workload.title, why, "the same `id` in that resource of each score.yaml")


def _services(workload: Found, rendered: Rendered) -> list[Found]:
    return [found for found in rendered.of_kind("Service") if pods.belongs(found, workload)]


def _is_used(draft: Draft, server: Found, known: images.Known, rendered: Rendered, kept: Sequence[Found]) -> bool:
    """Tell whether the service's settings or its source name the server's host, or the source has its driver."""
    names = "|".join(re.escape(found.name) for found in (*_services(server, rendered), server))
    host = rf"""(?:["'@=]|//|: )(?:{names})(?:["':;/.]|\\n)"""
    containers = [container for workload in kept for container in pods.containers(pods.spec(workload))]
    values = [environment(container, rendered, "")[0] for container in containers]
    commands = [container.get(key) for container in containers for key in ("command", "args")]
    maps = [each for each in rendered.of_kind("ConfigMap") if any(pods.belongs(each, workload) for workload in kept)]
    settings = repr([values, commands, [below(each.body, "data") for each in maps]])
    has_driver = draft.source.needs(connections.KINDS[known.type].drivers)
    return bool(has_driver or re.compile(host).search(settings) or draft.source.file_with(host))


def _offer(draft: Draft, workload: Found, known: images.Known, rendered: Rendered) -> None:
    """Declare a resource in place of a workload. Replicas of a server share one."""
    services = _services(workload, rendered)
    spaces = {NAMESPACE, "default", str(workload.body["metadata"].get("namespace", NAMESPACE))}
    ends = ["", *(f".{space}{end}" for space in spaces for end in ("", ".svc", ".svc.cluster.local"))]
    hosts = {f"{found.name}{end}" for found in (*services, workload) for end in ends}
    if same := next((each for each in draft.project.servers if each.type == known.type), None):
        same.hosts |= hosts
    else:
        name = "db" if known.type in ("postgres", "mysql") and not draft.has("postgres", "mysql") else known.type
        same = Server(name, known.type, hosts, {"params": {"extensions": [known.extension]}} if known.extension else {})
        draft.project.servers.append(same)
    has_volume = pods.claim_names(pods.spec(workload)) or items(workload.body, "spec", "volumeClaimTemplates")
    same.more |= {"class": "persistent"} if known.type == "redis" and has_volume else {}
    resource = draft.use(same)
    evidence = f"{workload.file} has {workload.title}, which is omitted; the resource {resource} starts empty"
    if known.type == "redis" and not has_volume:
        draft.note(workload.file, workload.title, f"is omitted, and the resource {resource} takes its place")
        return
    load = f"; ./slipway local load {draft.name} --file DUMP fills it" if known.type == "postgres" else ""
    external = Answer("No", do="name your server under slipway_resources in the inventory (docs/services/score.md)")
    text = f"Should Slipway's {known.type} take the place of {workload.title}?"
    draft.question(Topic.DATA, text, evidence + load, Answer("Yes"), external)


def _entries(rendered: Rendered, kind: str, name: object) -> dict[str, str] | None:
    """Return the values of a ConfigMap or Secret; None if the files lack it."""
    found = next((each for each in rendered.of_kind(kind) if each.name == name), None)
    if found is None:
        return None
    entries = {key: str(value) for key, value in below(found.body, "data").items()}
    for key, value in entries.items() if kind == "Secret" else ():
        with suppress(ValueError):
            entries[key] = base64.b64decode(value).decode()
    return entries | {key: str(value) for key, value in below(found.body, "stringData").items()}


def environment(container: Mapping[str, Any], rendered: Rendered, file: str) -> tuple[dict[str, str], set[str]]:
    """Return a container's variables, and the names of those from Secrets. An unknown value is a mark."""
    given: dict[str, str] = {}
    secret: set[str] = set()
    for source in items(container, "envFrom"):
        for kind, key in (("ConfigMap", "configMapRef"), ("Secret", "secretRef")):
            entries = _entries(rendered, kind, below(source, key).get("name")) or {}
            added = {f"{source.get('prefix', '')}{name}": value for name, value in entries.items()}
            given |= added
            secret |= set(added) if kind == "Secret" else set()
    for variable in items(container, "env"):
        name = str(variable.get("name"))
        given[name] = str(variable.get("value", ""))
        secret.discard(name)
        for kind, key in (("ConfigMap", "configMapKeyRef"), ("Secret", "secretKeyRef")):
            if entry := below(variable, "valueFrom", key):
                entries = _entries(rendered, kind, entry.get("name")) or {}
                given[name] = entries.get(str(entry.get("key"))) or mark("X")
                secret |= {name} if kind == "Secret" else set()
    return {Word(name, file): value for name, value in given.items() if VARIABLE.fullmatch(name)}, secret


def connect(draft: Draft, rendered: Rendered, workloads: Sequence[Found]) -> None:
    """Set the variables that led to a bundled server or hold a secret. All others stay in the team's files."""
    secret: set[str] = set()
    for workload in reversed(workloads):
        for container in filter(rendered.runs_ours, pods.containers(pods.spec(workload))):
            given, names = environment(container, rendered, workload.file)
            draft.given |= given
            secret |= names
    for name, value in draft.given.items():
        draft.project.hidden.learn(name, value)
    draft.variables |= connections.replaced(draft, draft.given)
    secret |= {name for name, value in draft.given.items() if detector.in_text(name, value) is detector.Level.NAMED}
    unset = [name for name in draft.given if name in secret and name not in draft.variables]
    draft.variables |= {name: draft.secret(name) for name in unset}
    connections.complete(draft, draft.given)
    own_hosts = tuple(f"{service.name}." for service in rendered.of_kind("Service"))
    for name, value in draft.given.items():
        host = connections.host_of(value)
        is_of_the_files = host.startswith(own_hosts) and ".svc" in host
        if name not in draft.variables and host and not is_of_the_files:
            variables.name_outside_host(draft, name, value)


def _uses_of_secrets(workloads: Sequence[Found]) -> dict[str, str]:
    """Return for each Secret whether a variable, a whole container or a volume takes it."""
    uses: dict[str, str] = {}
    for pod in map(pods.spec, workloads):
        for variable in (each for container in pods.containers(pod) for each in items(container, "env")):
            if entry := below(variable, "valueFrom", "secretKeyRef"):
                uses.setdefault(str(entry.get("name")), "variable")
        uses |= {name: field.split()[0] for field, name in pods.secret_names(pod)}
    return uses


def ask_about_secrets(draft: Draft, rendered: Rendered, workloads: Sequence[Found]) -> list[str]:
    """Ask once about all that score.yaml does not take over from the pods' Secrets, and return their names."""
    uses = _uses_of_secrets(workloads)
    lost = [f"Secret/{name} was mounted as files" for name, use in uses.items() if use == "volume"]
    unknown = [name for name, use in uses.items() if use == "container" and not _entries(rendered, "Secret", name)]
    lost += [f"the files do not show the variables of Secret/{name}" for name in unknown]
    containers = [container for workload in workloads for container in pods.containers(pods.spec(workload))]
    others = [each for each in containers if not rendered.runs_ours(each) and environment(each, rendered, "")[1]]
    lost += [f"the container {each.get('name')} has another image, and variables from a Secret" for each in others]
    listed = [f"{', '.join(draft.own)} came from a Secret, so you set each anew"] if draft.own else []
    if lost:
        way = "list each variable under metadata.slipway.secrets, and each file under `files` in the container"
        text = f"Does {draft.name} need more from its Secrets than score.yaml gives it?"
        draft.question(Topic.KEYS, text, "; ".join([*lost, *listed]), Answer("No"), Answer("Yes", do=way))
    return list(uses)
