# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create a pod from that of the team's own manifests. Add the fields that it lacks, and keep those that it has."""

from __future__ import annotations

import copy
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import PurePosixPath
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.writable import TEMPORARY_VOLUME, VOLUME_PREFIX
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import addresses, pods, secret_files, secret_keys
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Found, below
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.parts import Parts
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import adopted_secrets, adoption, configuration, disk, nested_files, pod
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.configuration import Configuration
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Manifest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.placeholders import literal
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.semantics import BINDING_VARIABLE
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import Container, Migration

_PROBES = ("startupProbe", "readinessProbe", "livenessProbe")
_FIRST_PORT_WITHOUT_ROOT = 1024
_OF_SERVERS = ("ports", "lifecycle", *_PROBES)
_EXPORTER = "OTEL_EXPORTER_OTLP_"


def parts_of(context: Context) -> Parts:
    assert context.workload.adopted is not None
    return context.workload.adopted


def config_maps(context: Context) -> dict[str, Manifest]:
    """Create the team's ConfigMaps, by their names in the files. Like Slipway's own, each gets a hash in its name."""
    made = {}
    for name, found in parts_of(context).config_maps.items():
        contents = {key: found.body[key] for key in ("data", "binaryData") if found.body.get(key)}
        contents = _moved(context, contents)
        short = name.removeprefix(f"{context.name}-")[:150].rstrip(".-")
        made[name] = configuration.config_map(replace(context, process=None), f"{context.name}-{short}", contents)
    return made


def spec(context: Context, owner: Found, config: Configuration) -> Manifest:
    """Create the pod of a workload. ``context``: that of its process. ``config``: from score.yaml."""
    written = _renamed(context, owner)
    secrets = {volume["name"] for volume in written.get("volumes", ()) if _has_only_secrets(volume)}
    program = pods.program(owner, parts_of(context).setting)
    made = {key: value for key, value in written.items() if key not in ("serviceAccount", "imagePullSecrets")}
    for key in {"containers", "initContainers"} & set(written):
        made[key] = [_container(context, each, config, secrets, owner) for each in written[key]]
    # Whoever reads a release takes its first container for the service.
    if program is not None:  # a Helm test may have another image
        made["containers"].sort(key=lambda each: each["name"] != program["name"])
    made["volumes"] = _volumes(context, owner, written, config)
    made = nested_files.joined(made, {volume["name"] for volume in written.get("volumes", ())} - secrets)
    if context.process and context.process.companion:  # the service's settings and user must not restart a database
        used = {mount["name"] for each in pods.containers(made) for mount in each["volumeMounts"]}
        made["volumes"] = [each for each in made["volumes"] if each["name"] in used]
        context = replace(context, workload=replace(context.workload, user=None))
    common = pod.common(context)
    made["securityContext"] = _security(common["securityContext"], written.get("securityContext", {}))
    made["securityContext"] |= _for_low_ports(context, written)
    made["serviceAccountName"] = common["serviceAccountName"]
    return disk.limited(common | made, context.settings.log_storage)


def of_migration(context: Context, migration: Migration, config: Configuration) -> Manifest:
    """Create the pod of the team's hook, or that of the main container with the command from score.yaml."""
    found = parts_of(context)
    if found.migration:
        return spec(context, found.migration, config) | {"restartPolicy": "Never"}
    return of_command(context, "migrate", migration.command, migration.args, config)


def of_command(
    context: Context,
    name: str,
    command: Sequence[str],
    args: Sequence[str],
    config: Configuration,
) -> Manifest:
    """Create a pod that runs the main container once, with another name and command."""
    made = spec(context, parts_of(context).main, config)
    volumes = [volume for volume in made["volumes"] if "persistentVolumeClaim" not in volume]
    dropped = (*_OF_SERVERS, *(["args"] if command else []))
    program = {key: value for key, value in made["containers"][0].items() if key not in dropped}
    program |= {key: list(words) for key, words in (("command", command), ("args", args)) if words}
    names = {volume["name"] for volume in volumes}
    program |= {"name": name, "volumeMounts": [each for each in program["volumeMounts"] if each["name"] in names]}
    # A rule that keeps the service's pods apart could leave no node for this one.
    alone = {key: value for key, value in made.items() if key not in ("initContainers", "topologySpreadConstraints")}
    alone |= {"affinity": {"nodeAffinity": nodes} if (nodes := below(made, "affinity", "nodeAffinity")) else {}}
    alone |= {"containers": [program], "volumes": volumes, "restartPolicy": "Never"}
    return {key: value for key, value in alone.items() if value != {}}


def _renamed(context: Context, owner: Found) -> Manifest:
    """Return a copy of the team's pod that names the ConfigMaps, claims and pods of the release."""
    written = copy.deepcopy(dict(pods.spec(owner)))
    for key in {"containers", "initContainers"} & set(written):
        written[key] = [each | _moved(context, _texts(each)) for each in written[key]]
    maps = config_maps(context)
    for reference in pods.config_map_references(written):
        if reference["name"] in maps:  # otherwise score.yaml replaces the variable
            reference["name"] = maps[reference["name"]]["metadata"]["name"]
    resources = {claim.name: name for name, claim in parts_of(context).claims.items()}
    for claim in filter(None, (each.get("persistentVolumeClaim") for each in written.get("volumes", ()))):
        claim["claimName"] = context.claims[resources[claim["claimName"]]]["metadata"]["name"]
    for key in {"affinity", "topologySpreadConstraints"} & set(written):
        written[key] = _selecting(context, owner, written[key])
    return {key: value for key, value in written.items() if value not in ([], {}, "")}


def _texts(container: Manifest) -> Manifest:
    return {key: container[key] for key in ("command", "args", "env", "lifecycle", *_PROBES) if key in container}


def _moved(context: Context, value: Manifest) -> Manifest:
    moved: Manifest = addresses.moved(value, parts_of(context).services, context.settings.namespace)
    return moved


def _selecting(context: Context, owner: Found, value: Any) -> Any:
    """Slipway replaces the labels by which the team's rules find its pods."""
    if isinstance(value, list):
        return [_selecting(context, owner, each) for each in value]
    if not isinstance(value, dict):
        return value
    found = {key: _selecting(context, owner, each) for key, each in value.items()}
    selector = below(value, "labelSelector") if "topologyKey" in value else {}
    names = [name for name, each in parts_of(context).workloads.items() if pods.selects(selector, each)]
    if not names:
        return found
    chosen = next((name for name in names if parts_of(context).workloads[name] is owner), names[0])
    process = next((each for each in context.workload.processes if each.name == chosen), None)
    return found | {"labelSelector": {"matchLabels": replace(context, process=process).selector()}}


def _security(ours: Manifest, written: Manifest) -> Manifest:
    """A group is needed to read the bindings. With a user of its own, a pod keeps the group of its image."""
    if "runAsUser" in written and "runAsUser" in ours:
        ours = {key: value for key, value in ours.items() if key != "runAsGroup"}
        ours["fsGroup"] = written.get("runAsGroup", written["runAsUser"])
    return ours | written


def _for_low_ports(context: Context, written: Manifest) -> Manifest:
    """Let a program that ran as root keep its port. The sysctl holds in the pod alone, and "restricted" allows it."""
    numbers = [port["containerPort"] for each in pods.containers(written) for port in each.get("ports", ())]
    numbers += [port.target for port in context.workload.ports if context.process is None]
    lowest = min(numbers, default=_FIRST_PORT_WITHOUT_ROOT)
    if lowest >= _FIRST_PORT_WITHOUT_ROOT:
        return {}
    return {"sysctls": [{"name": "net.ipv4.ip_unprivileged_port_start", "value": str(lowest)}]}


def _container(context: Context, written: Manifest, config: Configuration, secrets: set[str], owner: Found) -> Manifest:
    found = parts_of(context)
    is_own = pods.is_own(written, found.setting)
    source = adoption.container(context.others[context.name], found, written)
    is_program = written["name"] == pods.leading(owner, found.setting)["name"]
    if is_program and owner is not found.migration and owner not in found.tests:
        source = replace(source, requests=context.workload.main.requests, limits=context.workload.main.limits)
    asked = secret_keys.reserved_by(written, pods.spec(owner))
    instead = _instead_of_secrets(context, source, written, config, secrets)
    config = adopted_secrets.narrowed(context, config, found.reserved, asked)
    ours = pod.container(context, source, config if is_own else instead)
    mounts = [each for each in written.get("volumeMounts", ()) if each["name"] not in secrets]
    sources = [each for each in written.get("envFrom", ()) if "secretRef" not in each]
    made = {
        **written,
        **{key: _with_number(written[key], written.get("ports", ())) for key in _PROBES if key in written},
        "image": ours["image"],
        "env": _variables(context, written, config, instead) if is_own else [*instead.env, *_without_secrets(written)],
        "envFrom": [*sources, *ours.get("envFrom", ())],
        "resources": ours["resources"],
        "securityContext": _container_security(context, ours["securityContext"], written.get("securityContext", {})),
        "volumeMounts": _mounts(mounts, _at_their_paths(ours["volumeMounts"], written)),
    }
    return {key: value for key, value in made.items() if value not in ([], {}, "")}


def _instead_of_secrets(
    context: Context,
    source: Container,
    written: Manifest,
    config: Configuration,
    secrets: set[str],
) -> Configuration:
    """Return the variables and files of score.yaml that stand where a container had those of a Secret."""
    in_score = context.others[context.name].main
    values = {**in_score.variables, **{name: literal(value) for name, value in context.service.variables.items()}}
    names = secret_keys.of_container(written, in_score.variables, parts_of(context).keys)
    withheld = parts_of(context).reserved.variables - secret_keys.reserved_by(written, {}).variables
    names = {own: name for own, name in names.items() if name not in withheld}
    chosen = configuration.of_chosen(context, replace(source, variables={own: values[names[own]] for own in names}))
    folders = [each["mountPath"] for each in written.get("volumeMounts", ()) if each["name"] in secrets]
    files = {file.target for file in in_score.files if any(map(PurePosixPath(file.target).is_relative_to, folders))}
    return replace(chosen, mounts=[*chosen.mounts, *(each for each in config.mounts if each["mountPath"] in files)])


def _with_number(probe: Manifest, ports: Sequence[Manifest]) -> Manifest:
    """The checks of a release compare the port of a probe with that of a route, by its number."""
    numbers = {port["name"]: port["containerPort"] for port in ports if "name" in port}
    requests = {kind: probe[kind] for kind in ("httpGet", "tcpSocket") if kind in probe}
    return probe | {kind: each | {"port": numbers.get(each["port"], each["port"])} for kind, each in requests.items()}


def _mounts(theirs: Sequence[Manifest], ours: Sequence[Manifest]) -> list[Manifest]:
    """The files and folders of score.yaml replace the team's at the same path, but its own /tmp stays."""
    temporary = [_named_apart(each) for each in ours if each["name"] == TEMPORARY_VOLUME]
    others = [each for each in ours if each["name"] != TEMPORARY_VOLUME]
    return list({each["mountPath"].rstrip("/"): each for each in (*temporary, *theirs, *others)}.values())


def _at_their_paths(mounts: Sequence[Manifest], written: Manifest) -> list[Manifest]:
    """Move each file that has a second path in score.yaml to where the container reads it."""
    by_path, paths = {each["mountPath"]: each for each in mounts}, secret_files.second_paths(written)
    moved = [by_path[second] | {"mountPath": path} for second, path in paths]
    return [*(each for each in mounts if each["mountPath"] not in dict(paths)), *moved]


def _named_apart(volume: Manifest) -> Manifest:
    """Many charts have a volume `tmp`."""
    return volume | {"name": VOLUME_PREFIX + TEMPORARY_VOLUME} if volume["name"] == TEMPORARY_VOLUME else volume


def _container_security(context: Context, ours: Manifest, written: Manifest) -> Manifest:
    """Make the root filesystem read-only only on request: the team's program may write to it."""
    is_asked = "readOnlyRootFilesystem" in context.workload.metadata["slipway"]
    filled = {key: value for key, value in ours.items() if is_asked or key != "readOnlyRootFilesystem"}
    return filled | written | {"capabilities": ours["capabilities"] | written.get("capabilities", {})}


def _without_secrets(written: Mapping[str, Any]) -> list[Manifest]:
    return [each for each in written.get("env", ()) if not below(each, "valueFrom", "secretKeyRef")]


def _variables(context: Context, written: Manifest, config: Configuration, instead: Configuration) -> list[Manifest]:
    """The variables of score.yaml and the inventory replace the team's, and these replace Slipway's own."""
    apart = _under_second_names(written) - context.service.variables.keys()
    in_score = context.workload.main.variables
    config = replace(config, env=adopted_secrets.without(config.env, apart, in_score))
    chosen = {*in_score, *context.service.variables} - apart
    chosen |= {BINDING_VARIABLE} & {each["name"] for each in config.env}
    taken = chosen | {each["name"] for each in config.env}
    theirs = [each for each in instead.env if each["name"] not in taken]
    theirs += [each for each in _without_secrets(written) if each["name"] not in chosen]
    names = {each["name"] for each in theirs} | _names_from_maps(context, written)
    names |= {each["name"] for each in config.env if _is_of_exporter(each["name"]) and any(map(_is_of_exporter, names))}
    ours = [each for each in config.env if each["name"] in chosen or each["name"] not in names]
    # A value can refer only to the variables before it.
    late = [each for each in ours if each["name"] == "OTEL_RESOURCE_ATTRIBUTES" and "POD_NAME" in names - chosen]
    unique = {each["name"]: each for each in theirs}  # server-side apply refuses a name that stands twice
    return [*(each for each in ours if each not in late), *unique.values(), *late]


def _under_second_names(written: Manifest) -> set[str]:
    """Return the variables whose value is that of another name in score.yaml."""
    entries = {each["name"]: entry for each in written.get("env", ()) if (entry := pods.entry_of(each))}
    return {name for name, (secret, key) in entries.items() if secret == pods.RESERVED and key != name}


def _is_of_exporter(name: str) -> bool:
    return name.startswith(_EXPORTER)


def _names_from_maps(context: Context, written: Manifest) -> set[str]:
    data = {each["metadata"]["name"]: each.get("data", {}) for each in config_maps(context).values()}
    sources = [each for each in written.get("envFrom", ()) if "configMapRef" in each]
    return {each.get("prefix", "") + key for each in sources for key in data[each["configMapRef"]["name"]]}


def _volumes(context: Context, owner: Found, written: Manifest, config: Configuration) -> list[Manifest]:
    ours = [_named_apart(each) for each in pod.volumes(context, {"": config})]
    theirs = [_volume(each) for each in written.get("volumes", ()) if not _has_only_secrets(each)]
    if taken := sorted({each["name"] for each in ours} & {each["name"] for each in theirs}):
        cause = f"{context.workload.file} needs a volume with the name {taken[0]}, which {owner.title} has already"
        raise InvalidInput(f"{cause}; rename it in {owner.file}", service=context.name)
    return [*theirs, *ours]


def _has_only_secrets(volume: Manifest) -> bool:
    """Each Secret that a pod names is in ``omit``, or the pod would have been refused."""
    return all("secret" in source for source in below(volume, "projected").get("sources", [volume]))


def _volume(volume: Manifest) -> Manifest:
    """Leave out the omitted Secrets, and give an emptyDir a size. A volume without a source is an emptyDir, too."""
    if projected := volume.get("projected"):
        sources = [each for each in projected["sources"] if "secret" not in each]
        return volume | {"projected": projected | {"sources": sources}}
    if set(volume) - {"name", "emptyDir"}:
        return volume
    written = volume.get("emptyDir", {})
    return volume | {"emptyDir": written | {"sizeLimit": str(written.get("sizeLimit", pod.VOLUME_SIZE))}}
