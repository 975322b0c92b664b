# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace the servers and Secrets among a team's manifests by resources and secrets."""

from __future__ import annotations

import base64
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import connections, images, variables
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Draft, Server
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.leftovers import as_a_host
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import mark
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.rendered import NAMESPACE, Rendered
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods, secret_files, secret_keys, secret_readers
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.credentials import is_credential, plain_variables, without_replaced
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Setting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.schema import VARIABLE

_Origins = dict[str, tuple[str, str] | None]
"""The Secret and the key of each variable."""


def server_in(workload: Found) -> images.Known | None:
    """Return the server that a workload runs. A Job with such an image is only its client."""
    known = (images.known(str(each.get("image"))) for each in items(pods.spec(workload), "containers")[:1])
    return next((each for each in known if workload.kind in pods.LASTING and each.kind == images.RESOURCE), None)


def replace_servers(draft: Draft, rendered: Rendered, workloads: Sequence[Found], is_shared: bool) -> list[Found]:
    """Return the servers to omit. ``is_shared``: other services may use them, so each needs a sign of its use."""
    own = [each for each in workloads if rendered.is_ours(each)]
    others = [each for each in workloads if not server_in(each) and each not in own]
    omitted = []
    for known, alike in _servers([each for each in workloads if each not in own], rendered):
        first, hosts = alike[0], {host for each in alike for host in _hosts(each, rendered)}
        if any(each.name in draft.project.choices.keep for each in alike):
            continue
        if users := dict.fromkeys(each.name for each in others if _names(hosts, each, rendered)):
            why = f"stays, because score.yaml can't lead {', '.join(users)} to Slipway's {known.type}"
            draft.ask(first.file, first.title, why, f"to get that, {draft.project.for_workloads('skip', *users)}")
            continue
        omitted += alike
        if is_shared and not _is_used(draft, known, hosts, own, rendered):
            line = f"if it does, resources.NAME: {{type: {known.type}}}, and its address in a variable"
            draft.note(first.file, first.title, f"is omitted, and nothing shows that {draft.name} uses it", line)
        else:
            _replace(draft, alike, known, hosts, is_shared)
    return omitted


def _is_used(draft: Draft, known: images.Known, hosts: set[str], own: Sequence[Found], rendered: Rendered) -> bool:
    has_driver = draft.source.needs(connections.KINDS[known.type].drivers)
    is_named = any(_names(hosts, each, rendered) for each in own)
    return has_driver or is_named or bool(draft.source.file_with(as_a_host(hosts).pattern))


def _servers(workloads: Sequence[Found], rendered: Rendered) -> list[tuple[images.Known, list[Found]]]:
    """Return each server with its workloads. A replica has a host of its primary, or names one. Others stay apart."""
    servers: list[tuple[images.Known, list[Found]]] = []

    def follows(replica: Found, primary: Found) -> bool:
        hosts = _hosts(primary, rendered)
        return bool(hosts & _hosts(replica, rendered)) or _names(hosts, replica, rendered)

    for workload in workloads:
        if known := server_in(workload):
            alike = [members for kind, members in servers if kind.type == known.type]
            related = [members for members in alike if follows(workload, members[0]) or follows(members[0], workload)]
            if related:
                related[0].append(workload)
            else:
                servers.append((known, [workload]))
    return servers


def _replace(draft: Draft, alike: Sequence[Found], known: images.Known, hosts: set[str], is_shared: bool) -> None:
    """Declare a resource in place of the workloads of a server."""
    first, usual = alike[0], "db" if known.type in connections.DATABASES else known.type
    name = first.name if usual in draft.resources else usual
    server = Server(name, known.type, hosts, {"params": {"extensions": [known.extension]}} if known.extension else {})
    draft.project.servers.append(server)
    for workload in alike:
        _offer(draft, workload, server)
    if is_shared:
        why = f"becomes a resource of {draft.name} alone, but the other programs may need the same data"
        draft.ask(first.file, first.title, why, "the same `id` in that resource of each score.yaml")


def _hosts(workload: Found, rendered: Rendered) -> set[str]:
    services = [found for found in rendered.of_kind("Service") if pods.belongs(found, workload)]
    names = [found.name for found in (*services, workload)]
    names += [f"{workload.name}-0.{found.name}" for found in services if workload.kind == "StatefulSet"]
    spaces = {NAMESPACE, "default", str(workload.body["metadata"].get("namespace", NAMESPACE))}
    ends = ["", *(f".{space}{end}" for space in spaces for end in ("", ".svc", ".svc.cluster.local"))]
    return {name + end for name in names for end in ends}


def _names(hosts: set[str], workload: Found, rendered: Rendered) -> bool:
    """Tell whether the variables, commands or ConfigMaps of a workload have one of these hosts."""
    containers = pods.containers(pods.spec(workload))
    values = [list(environment(container, rendered, "")[0].values()) for container in containers]
    commands = [container.get(key) for container in containers for key in ("command", "args")]
    maps = [below(each.body, "data") for each in rendered.of_kind("ConfigMap") if pods.belongs(each, workload)]
    return bool(as_a_host(hosts, hosts).search(repr([values, commands, maps])))


def _offer(draft: Draft, workload: Found, server: Server) -> None:
    has_volume = pods.claim_names(pods.spec(workload)) or items(workload.body, "spec", "volumeClaimTemplates")
    server.more |= {"class": "persistent"} if server.type == "redis" and has_volume else {}
    resource = draft.use(server)
    evidence = f"{workload.file} has {workload.title}, which is omitted; the resource {resource} starts empty"
    keep = f"to keep your own, {draft.project.for_workloads('keep', workload.name)}"
    if server.type == "redis" and not has_volume:
        draft.note(workload.file, workload.title, f"is omitted, and the resource {resource} takes its place", keep)
        return
    load = f"; ./slipway local load {draft.name} --file DUMP fills it" if server.type == "postgres" else ""
    external = Answer("No, one outside", do="name it under slipway_resources in the inventory (docs/services/score.md)")
    text = f"Should Slipway's {server.type} take the place of {workload.title}?"
    draft.question(Topic.DATA, text, evidence + load, Answer("Yes"), Answer("No", do=keep), external)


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


def environment(container: Mapping[str, Any], rendered: Rendered, file: str) -> tuple[dict[str, str], _Origins]:
    """Return a container's variables, and the origins of those from Secrets. An unknown value is a mark."""
    given: dict[str, str] = {}
    origins: _Origins = {}
    for source in items(container, "envFrom"):
        for kind, key in (("ConfigMap", "configMapRef"), ("Secret", "secretRef")):
            whole = str(below(source, key).get("name"))
            for entry, value in (_entries(rendered, kind, whole) or {}).items():
                name = f"{source.get('prefix', '')}{entry}"
                given[name], origins[name] = value, (whole, entry) if kind == "Secret" else None
    for variable in items(container, "env"):
        name = str(variable.get("name"))
        given[name], origins[name] = str(variable.get("value", "")), pods.entry_of(variable)
        for kind, key in (("ConfigMap", "configMapKeyRef"), ("Secret", "secretKeyRef")):
            if reference := below(variable, "valueFrom", key):
                entries = _entries(rendered, kind, reference.get("name")) or {}
                given[name] = entries.get(str(reference.get("key"))) or mark("X")
    valid: dict[str, str] = {Word(name, file): value for name, value in given.items() if VARIABLE.fullmatch(name)}
    return valid, {name: origins[name] for name in valid if origins[name]}


def connect(draft: Draft, rendered: Rendered, workloads: Sequence[Found], setting: Setting) -> None:
    """Set the variables that led to a bundled server or hold a secret. All others stay in the team's files."""
    written: list[str] = []
    plain = plain_variables([*workloads, *rendered.of_kind("ConfigMap")], setting)
    for workload in reversed(workloads):
        for container in pods.containers(pods.spec(workload)):
            given, origins = environment(container, rendered, workload.file)
            draft.given |= given if rendered.runs_ours(container) else {}
            written += [name for name in given if name not in origins and is_credential(name, given[name])]
    for name, value in draft.given.items():
        draft.project.hidden.learn(name, value)
    draft.variables |= connections.replaced(draft, draft.given)
    taken = {*draft.variables, *plain}  # such a credential gets a second name
    draft.variables |= {name: draft.secret(name) for name in written if name not in taken}
    _set_secrets(draft, rendered, workloads, setting)
    connections.complete(draft, draft.given)
    own_hosts = tuple(f"{service.name}." for service in rendered.of_kind("Service"))
    for name, value in draft.given.items():
        host = connections.host_of(value)
        is_of_the_files = host.startswith(own_hosts) and ".svc" in host
        if name not in draft.variables and host and not is_of_the_files:
            variables.address(draft, name, value)


def _set_secrets(draft: Draft, rendered: Rendered, workloads: Sequence[Found], setting: Setting) -> None:
    """Give each key of a Secret a variable. In the service's image, a replaced server's address stays one."""
    settings = rendered.of_kind("ConfigMap", "Secret")
    objects = without_replaced([*workloads, *settings], setting, draft.variables)
    readers = secret_readers.find(objects[: len(workloads)], objects, setting, draft.variables)
    replaced = {name: value for name, value in draft.variables.items() if name not in draft.own}
    for request, name in readers.sources.items():
        if name not in draft.variables and VARIABLE.fullmatch(name):
            address = replaced.get(request.name) if rendered.runs_ours(request.container) else None
            draft.variables[Word(name, request.workload.file)] = address or draft.secret(name)
    by_entry = {request.entry: name for request, name in readers.sources.items() if name in draft.own}
    _set_files(draft, rendered, workloads, setting, by_entry)


def _set_files(
    draft: Draft,
    rendered: Rendered,
    workloads: Sequence[Found],
    setting: Setting,
    variables_by_entry: Mapping[tuple[str, str], str],
) -> None:
    """Give each mounted key a secret: that of its variable, if it has one. A replaced server's password is gone."""
    replaced = [each for each in rendered.of_kind(*pods.LASTING) if server_in(each) and each not in workloads]
    of_servers = _uses_of_secrets(replaced)
    # Another variant may have another Secret at the same path, but never at the same time.
    distinct = list({each.title: each for each in reversed(workloads)}.values())[::-1]
    paths = secret_files.paths_in_score(distinct, _keys_of_secrets(rendered, setting), setting)
    for path, (secret, key) in paths.items():
        if secret not in of_servers:
            name = variables_by_entry.get((secret, key)) or f"{secret}/{key}"
            draft.container.setdefault("files", {})[path] = {"content": draft.secret(name)}


def _keys_of_secrets(rendered: Rendered, setting: Setting) -> dict[str, list[str]]:
    """Production's Secret outranks that of another variant."""
    return secret_keys.in_files(rendered.of_kind("Secret")[::-1], setting)


def _uses_of_secrets(workloads: Sequence[Found]) -> dict[str, str]:
    """Return for each Secret whether a variable, a whole container or a volume takes it."""
    uses: dict[str, str] = {}
    for pod in map(pods.spec, workloads):
        for variable in (each for container in pods.containers(pod) for each in items(container, "env")):
            if entry := below(variable, "valueFrom", "secretKeyRef"):
                uses.setdefault(str(entry.get("name")), "variable")
        uses |= {name: field.split()[0] for field, name in pods.secret_names(pod)}
    return uses


def ask_about_secrets(draft: Draft, rendered: Rendered, workloads: Sequence[Found], setting: Setting) -> list[str]:
    """Ask once about all that score.yaml does not take over from the pods' Secrets, and return their names."""
    uses = _uses_of_secrets(workloads)
    mounted = secret_files.mounted(workloads, _keys_of_secrets(rendered, setting), setting)
    lacking = [each for each in mounted if not each.key or each.target not in draft.container.get("files", {})]
    lost = list(dict.fromkeys(f"Secret/{each.secret} was mounted at {each.target}" for each in lacking))
    unknown = [name for name, use in uses.items() if use == "container" and not _entries(rendered, "Secret", name)]
    lost += [f"the files do not show the variables of Secret/{name}" for name in unknown]
    listed = [f"{', '.join(draft.own)} came from a Secret, so you set each anew"] if draft.own else []
    if lost:
        way = "list each variable under metadata.slipway.secrets"
        way += f"; for each file, {secret_files.how_to_set('PATH')}" if lacking else ""
        way += "; name a Secret's keys under manifests.secretKeys, so that only its readers get them" if unknown else ""
        text = f"Does {draft.name} need more from its Secrets than score.yaml gives it?"
        draft.question(Topic.KEYS, text, "; ".join([*lost, *listed]), Answer("No"), Answer("Yes", do=way))
    return list(uses)
