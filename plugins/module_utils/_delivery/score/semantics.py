# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules that a JSON schema can't express. The document must match the schema."""

from __future__ import annotations

import base64
import binascii
import posixpath
import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path, PurePosixPath
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document import structure
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean, nearest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import ANNOTATION_BYTES, FILE_BYTES
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import schedule, values
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.writable import OF_THE_SYSTEM
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import sql
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import Binding
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import LOGIN_PORT_NAME
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import (
    env_file,
    flags,
    outside,
    own_manifests,
    own_secrets,
    quantity,
    reading,
    references,
    smoke_login,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.placeholders import PlaceholderError, parse
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.resource_types import AUTOSCALER, REDIRECT_PARAMS, TYPES, is_redirect
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import BUILT_IMAGE, LOGIN, LOGIN_PORT, PINNED

BINDING_ROOT = "/bindings"
BINDING_VARIABLE = "SERVICE_BINDING_ROOT"
_MAX_FILES = FILE_BYTES.most
TEMPORARY = "/tmp"  # a path in the container
_OF_KUBERNETES = {
    r"controller\.kubernetes\.io/pod-deletion-cost": (r"0|-?[1-9][0-9]{0,8}", "write a whole number"),
    r"seccomp\.security\.alpha\.kubernetes\.io/pod": ("(runtime|docker)/default", "remove it: pods have the runtime's default profile"),
    r"container\.seccomp\.security\.alpha\.kubernetes\.io/.*": (r"(runtime|docker)/default|unconfined|localhost(?!.*/\.\.(/|\Z))/[^/].*", "remove it"),
    r"scheduler\.alpha\.kubernetes\.io/tolerations": (r"(?s)(\s*\[.*\]\s*)?", "remove it: Kubernetes no longer obeys it"),
    r"container\.apparmor\.security\.beta\.kubernetes\.io/.*": (r"(runtime/default|localhost/.*)?", "write runtime/default or localhost/<profile>"),
    r"kubernetes\.io/config\.mirror": ("(?!)", "remove it: only the kubelet sets it"),
}
"""Annotations of pods whose values the API server checks: each with the values that it accepts, and advice."""
_RESERVED = {
    "web": "the process that `containers` describes",
    "migrate": "the migration, which is `metadata.slipway.migrate`",
    "run": "one-off commands",
    "next": "the new version during a rollout",
}
_LONGEST = {"processes": 63, "cron": 52}  # Kubernetes adds 11 characters for the name of a run
_METADATA = ("name", "annotations", "slipway")


def check(document: Document, folder: Path) -> Iterator[Problem]:
    """Find all such problems, in no particular order. ``folder`` contains the ``source`` files."""
    yield from references.check(document)
    for part in (_metadata, _annotations, _service, _resources, _routes, _scaling, _build, _egress, _login, _processes, _migration, _secrets, _writable):
        yield from part(document)
    yield from _sync(document)
    yield from _smoke(document)
    yield from own_manifests.check(document)
    yield from smoke_login.check(document)
    yield from _flags(document, folder)
    yield from _env_files(document, folder)
    for name, value in document.data["containers"].items():
        base: KeyPath = ("containers", name)
        for check_container in (_image, _variables, _amounts, _volumes, _targets, _before):
            yield from check_container(document, base, value)
        yield from _files(document, base, value, folder)


def _metadata(document: Document) -> Iterator[Problem]:
    metadata = document.data["metadata"]
    if not metadata["name"][0].isalpha():
        yield document.at_value(("metadata", "name"), "begins with a digit, but the name of a Kubernetes Service must begin with a letter")
    for key in metadata:
        near = nearest(key, _METADATA) if key not in _METADATA and len(key) > 4 else None
        if near:
            yield document.at_key(("metadata", key), "unknown key", f"did you mean `{near}`?")


def _annotations(document: Document) -> Iterator[Problem]:
    annotations, base = document.data["metadata"].get("annotations", {}), ("metadata", "annotations")
    if (size := sum(len(f"{key}{text}".encode()) for key, text in annotations.items())) > ANNOTATION_BYTES.most:
        yield document.at_key(base, f"have {size} bytes together, more than {ANNOTATION_BYTES.most}", ANNOTATION_BYTES.advice)
    for key, text in annotations.items():
        if fault := values.label_key(key):
            yield document.at_key((*base, key), *fault)
        if key.startswith("container.apparmor.security.beta.kubernetes.io/") and (name := key.partition("/")[2]) not in document.data["containers"]:
            yield document.at_key((*base, key), f"`{name}` is not a container of this file", did_you_mean(name, document.data["containers"]))
        for pattern, (accepted, hint) in _OF_KUBERNETES.items():
            if re.fullmatch(pattern, key) and not re.fullmatch(accepted, text):
                yield document.at_value((*base, key), f"Kubernetes refuses `{printable(text)}` for this annotation", hint)


def _service(document: Document) -> Iterator[Problem]:
    ports = document.data.get("service", {}).get("ports", {})
    seen: dict[tuple[int, str], str] = {}
    for name, port in ports.items():
        number = (port["port"], port.get("protocol", "TCP"))
        if number in seen:
            yield document.at_value(("service", "ports", name, "port"), f"port {number[0]}/{number[1]} is already used by `{seen[number]}`", "choose another")
        seen.setdefault(number, name)
    only_udp = ports and all(port.get("protocol") == "UDP" for port in ports.values())
    if only_udp and not any("readinessProbe" in value for value in document.data["containers"].values()):
        first = next(iter(document.data["containers"]))
        hint = "without one, packets reach pods that can't respond yet: add `readinessProbe: {exec: {command: [...]}}`"
        yield document.at_key(("containers", first), "a workload with UDP ports only needs a `readinessProbe`", hint)


def _resources(document: Document) -> Iterator[Problem]:
    for name, value in document.data.get("resources", {}).items():
        base: KeyPath = ("resources", name)
        kind = TYPES.get(value["type"])
        if kind is None:
            continue  # the inventory may provide it, see provided.py
        if "class" in value and kind.classes and value["class"] not in kind.classes:
            yield document.at_value((*base, "class"), f"a {kind.name} has no class `{value['class']}`", did_you_mean(value["class"], kind.classes))
        if value["type"] == "postgres":
            try:
                sql.identifier(Binding(document.data["metadata"]["name"], name, "").owner)
            except InvalidInput as error:
                yield document.at_key(base, f"its database name is invalid: {error.message}", "it contains the names of service and resource: shorten one")
        server = f"{document.data['metadata']['name']}-{name}"
        if value["type"] in SERVERS and len(server) > 63:
            yield document.at_key(base, f"the name of its server, `{server}`, has more than 63 characters", "shorten the name of the service or the resource")
        yield from _params(document, name, value)
        if "params" not in value and kind.params["required"]:
            missing = " and ".join(f"`{key}`" for key in kind.params["required"])
            yield document.at_key(base, f"a {kind.name} needs {missing}", "write them under `params`")


def _params(document: Document, name: str, value: Mapping[str, Any]) -> list[Problem]:
    kind = TYPES[value["type"]]
    schema = REDIRECT_PARAMS if is_redirect(kind.name, value.get("params")) else kind.params
    found = structure.check(document, schema, ("resources", name, "params")) if "params" in value else []
    if kind.name in SERVERS:
        hint = f"a {kind.name} takes no `params`: remove them. The inventory sets up its server, see roles/{kind.name}/README.md"
        return [replace(problem, hint=hint) for problem in found]
    return found


def _routes(document: Document) -> Iterator[Problem]:
    ports = document.data.get("service", {}).get("ports", {})
    known = {**{str(port["port"]): name for name, port in ports.items()}, **{name: name for name in ports}}
    for name, value in document.data.get("resources", {}).items():
        params = value.get("params", {})
        path: KeyPath = ("resources", name, "params")
        if value["type"] == "service" and value.get("id", name) == document.data["metadata"]["name"] and "workload" not in params:
            yield document.at_key(("resources", name), "refers to this service itself")
        if value["type"] != "route":
            continue
        if isinstance(params.get("port"), int | str) and str(params["port"]) not in known:
            hint = did_you_mean(str(params["port"]), [*ports]) if ports else "declare it under `service.ports`"
            yield document.at_value((*path, "port"), f"`{params['port']}` is not a port of this service", hint)
        elif isinstance(params.get("port"), int | str) and ports[known[str(params["port"])]].get("protocol") == "UDP":
            yield document.at_value((*path, "port"), "is a UDP port, but a route needs HTTP")
        for key, rule in (("host", values.route_host), ("path", values.route_path)):
            # acceptance.py checks a text with placeholders, and the schema its beginning.
            text = params.get(key)
            if isinstance(text, str) and text.startswith("/" if key == "path" else "") and text and "${" not in text and (fault := rule(text)):
                yield document.at_value((*path, key), *fault)


def _scaling(document: Document) -> Iterator[Problem]:
    ours, resources = document.data["metadata"].get("slipway", {}), document.data.get("resources", {})
    own: KeyPath = ("metadata", "slipway", "autoscaling")
    scalers: list[KeyPath] = [("resources", name) for name, value in resources.items() if value["type"] == AUTOSCALER]
    if "autoscaling" in ours:
        yield from (document.at_key(scaler, "repeats `metadata.slipway.autoscaling`", "keep one of them") for scaler in scalers)
        scalers = [own]
    invalid = [name for name, value in resources.items() if value["type"] == AUTOSCALER and _params(document, name, value)]
    scaling = None if invalid else reading.autoscaling(document.data)
    if scaling and scaling.low and scaling.low > scaling.high:
        if scalers[0] == own:
            yield document.at_value((*own, "min"), f"{scaling.low} is more than max, {scaling.high}")
        else:
            yield document.at_key(scalers[0], f"minReplicas is {scaling.low}, more than maxReplicas, {scaling.high}")
    kept = [name for name, value in resources.items() if value["type"] == "volume" and value.get("class") not in ("shared", "ephemeral")]
    if scaling and kept and scaling.high > 1:
        hint = f"remove `{scalers[0][-1]}`, or make the volume `class: shared` or `class: ephemeral`"
        yield document.at_key(scalers[0], f"only one pod can use the volume `{kept[0]}`", hint)


def _build(document: Document) -> Iterator[Problem]:
    """The build checks that the context is in the project: a promoted description comes without its source."""
    key: KeyPath = ("metadata", "slipway", "build")
    build = document.data["metadata"].get("slipway", {}).get("build", {})
    if "containerfile" in build:
        yield from _outside_of_context(document, (*key, "containerfile"), build["containerfile"])
    if build.get("commitArg") in build.get("args", {}):
        yield document.at_value((*key, "commitArg"), f"`{build['commitArg']}` has a value in `args`", "remove it there")


def _outside_of_context(document: Document, key: KeyPath, path: str) -> Iterator[Problem]:
    context = document.data["metadata"].get("slipway", {}).get("build", {}).get("context", "")
    if not _inside(posixpath.join("folder/" * context.count(".."), path)):
        where = "the build context" if context else "the folder of score.yaml"
        yield document.at_value(key, f"`{printable(path)}` is outside {where}", "write a path below it")


def _processes(document: Document) -> Iterator[Problem]:
    taken = set()
    for base, value in reading.further(document.data):
        name, whole = base[-1], f"{document.data['metadata']['name']}-{base[-1]}"
        if name in _RESERVED:
            yield document.at_key(base, f"`{name}` is the name of {_RESERVED[name]}", "choose another name")
        elif name in taken:
            yield document.at_key(base, f"`{name}` is already the name of a process", "choose another name")
        elif len(whole) > (most := _LONGEST[base[-2]]):
            yield document.at_key(base, f"its name in Kubernetes, `{whole}`, has more than {most} characters", "shorten it")
        taken.add(name)
        for key, rule in schedule.RULES.items():
            if key in value and (fault := rule(value[key])):
                yield document.at_value((*base, key), *fault)
        yield from _variables(document, base, value)
        yield from _amounts(document, base, value)


def _migration(document: Document) -> Iterator[Problem]:
    """The build checks that each path matches a file: a promoted description comes without its source."""
    key: KeyPath = ("metadata", "slipway", "migrate", "files")
    paths = document.data["metadata"].get("slipway", {}).get("migrate", {}).get("files", [])
    if paths and not _builds_main_container(document):
        yield document.at_key(key, "needs a main container with `image: .`", "remove it: the migration then runs with each new image")
    for number, path in enumerate(paths):
        yield from _outside_of_context(document, (*key, number), path)
        if posixpath.normpath(path) == "." or path.lstrip().startswith(("!", "#")):
            yield document.at_value((*key, number), f"`{printable(path)}` names no part of the source", "write a file or a folder, such as migrations")


def _builds_main_container(document: Document) -> bool:
    containers = document.data["containers"].values()
    return any(each.get("image") == BUILT_IMAGE and not each.get("before") for each in containers)


def _smoke(document: Document) -> Iterator[Problem]:
    key, ours = reading.SMOKE, document.data["metadata"].get("slipway", {})
    smoke = ours.get("smoke", {})
    for name in reading.OF_SMOKE_POD:
        if name in smoke and "command" not in smoke:
            yield document.at_key((*key, name), "is for a `command`", "add one, such as command: [pytest, e2e]")
    if "stage" in smoke and "image" in smoke:
        yield document.at_key((*key, "stage"), "does not go with `image`", "keep one of them")
    if "stage" in smoke and not _builds_main_container(document):
        yield document.at_key((*key, "stage"), "needs a main container with `image: .`", "name an `image` instead")
    if smoke.get("helmTests") and "chart" not in ours.get("manifests", {}):
        yield document.at_key((*key, "helmTests"), "needs a chart under `metadata.slipway.manifests`", "remove it")
    if "image" in smoke:
        yield from _image(document, key, smoke)
    yield from _variables(document, key, smoke)
    yield from _amounts(document, key, smoke)


def _egress(document: Document) -> Iterator[Problem]:
    for number, item in enumerate(document.data["metadata"].get("slipway", {}).get("egress", [])):
        wrong = outside.problem(item["address"])
        if wrong:
            yield document.at_value(("metadata", "slipway", "egress", number, "address"), *wrong)


def _login(document: Document) -> Iterator[Problem]:
    """A guarded service has a single proxy, which has an address and a port of its own."""
    if "login" not in document.data["metadata"].get("slipway", {}):
        return
    key: KeyPath = ("metadata", "slipway", "login")
    routes = [value.get("params", {}) for value in document.data.get("resources", {}).values() if value["type"] == "route"]
    routes = [params for params in routes if not is_redirect("route", params)]
    if not routes:
        yield document.at_key(key, "guards the routes of this service, which has none", "remove it, or add a resource of type `route`")
    elif len({(str(params.get("port")), params.get("path", "/")) for params in routes}) > 1:
        yield document.at_key(key, "the routes have different ports or paths, but a login guards only one", "give all routes the same `port` and `path`")
    if LOGIN in document.data["containers"]:
        yield document.at_key(("containers", LOGIN), "the platform adds a container with this name, which guards the routes", "choose another name")
    for name, port in document.data.get("service", {}).get("ports", {}).items():
        if LOGIN_PORT in (port["port"], port.get("targetPort")):
            yield document.at_key(("service", "ports", name), f"port {LOGIN_PORT} is that of the login", "choose another port")
        if name == LOGIN_PORT_NAME:
            yield document.at_key(("service", "ports", name), "the platform adds a port with this name for the login", "choose another name")


def _flags(document: Document, folder: Path) -> Iterator[Problem]:
    """Check the file of flags. Providers read a single file, so a service has a single set."""
    first, *others = [name for name, value in document.data.get("resources", {}).items() if value["type"] == "flags"] or [""]
    yield from (document.at_key(("resources", name), f"a service has a single set of flags, and `{first}` is one", "keep one of them") for name in others)
    file = document.data["resources"][first].get("params", {}).get("file") if first else None
    if not isinstance(file, str):
        return
    if fault := _source(file, folder)[1]:
        yield document.at_value(("resources", first, "params", "file"), *fault)
    else:
        yield from flags.load(folder / file)[1]


def _secrets(document: Document) -> Iterator[Problem]:
    own = env_file.own_variables(document.data)
    yield from own_secrets.check(document, {name: document.place(("containers", container, "variables", name)).key.line for name, container in own.items()})


def _env_files(document: Document, folder: Path) -> Iterator[Problem]:
    path: KeyPath = ("metadata", "slipway", "envFile")
    faults = [document.at_value(path, *fault) for name in env_file.names(document.data) if (fault := _source(name, folder)[1])]
    yield from faults
    if not faults:
        found = env_file.read(document.data, folder)
        yield from found.problems
        if BINDING_VARIABLE in found.variables:
            yield document.at_value(path, f"sets {BINDING_VARIABLE}, which the platform sets to {BINDING_ROOT}", "remove that line")


def _writable(document: Document) -> Iterator[Problem]:
    files = {target.rstrip("/") for each in document.data["containers"].values() for _, target, _ in reading.mounts(each.get("files"))}
    seen = set()
    for folder in document.data["metadata"].get("slipway", {}).get("writable", {}):
        path, place = ("metadata", "slipway", "writable", folder), PurePosixPath(folder)
        if folder == "/" or folder.startswith(("//", *(f"{each}/" for each in OF_THE_SYSTEM))) or folder in OF_THE_SYSTEM:
            hint = "name each folder that the program writes to, such as /app/logs, or write `readOnlyRootFilesystem: false`"
            yield document.at_key(path, f"{folder} can't be made writable", hint)
        elif wrong := list(_target(document, path, folder, "/app/logs")):
            yield from wrong
        elif file := next((str(each) for each in (place, *place.parents) if str(each) in files), None):
            yield document.at_key(path, f"{file} is a file of a container", "name a folder")
        elif place in seen:
            yield document.at_key(path, f"{place} is listed twice", "keep one")
        seen.add(place)


def _sync(document: Document) -> Iterator[Problem]:
    ours, containers = document.data["metadata"].get("slipway", {}), document.data["containers"].values()
    built = [each for each in containers if each["image"] == BUILT_IMAGE and not each.get("before")]
    mounts = (each.get(kind) for each in built for kind in ("volumes", "files"))
    mounted = (target for each in mounts for _, target, _ in reading.mounts(each))
    taken = {each.rstrip("/") for each in (TEMPORARY, *ours.get("writable", {}), *mounted)}
    for folder, target in ours.get("sync", {}).items():
        path: KeyPath = ("metadata", "slipway", "sync", folder)
        yield from _outside_of_context(document, path, folder)
        yield from _target(document, path, target, "/app/src")
        if not built:
            yield document.at_key(path, "the service builds no image", "remove `sync`, or write `image: .`")
        elif set(folder) & set("*?"):
            yield document.at_key(path, "is a pattern", "name a folder; all files below it are synced")
        elif target.rstrip("/") in taken or f"{target}/".startswith(("//", *(f"{each}/" for each in OF_THE_SYSTEM))):
            yield document.at_value(path, f"{target} is a mount", "name the folder of the image that has the source")


def _image(document: Document, base: KeyPath, value: Mapping[str, Any]) -> Iterator[Problem]:
    path = (*base, "image")
    if PINNED.fullmatch(value["image"]) and "${" in value["image"]:
        yield document.at_value(path, "placeholders are not expanded in the name of an image with a digest", "write the name itself")
    if value["image"] == BUILT_IMAGE or PINNED.fullmatch(value["image"]):
        return
    found = list(references.image(document, path, value["image"]))
    yield from found
    if found:
        return
    try:
        # Any word stands for a placeholder, whose value is known later.
        Reference.familiar("".join(part if isinstance(part, str) else "x" for part in parse(value["image"]).parts))
    except InvalidInput as error:
        hint = 'write "." for the image built from this folder, or a name such as nginx:1.27 or ghcr.io/org/app:v1'
        yield document.at_value(path, f"is not the name of an image: {error.message}", hint)


def _variables(document: Document, base: KeyPath, value: Mapping[str, Any]) -> Iterator[Problem]:
    for name in value.get("variables", {}):
        if name == BINDING_VARIABLE:
            yield document.at_key((*base, "variables", name), f"is set by the platform, to {BINDING_ROOT}", "remove it")


def _amounts(document: Document, base: KeyPath, value: Mapping[str, Any]) -> Iterator[Problem]:
    amounts = value.get("resources", {})
    for name, limit in amounts.get("limits", {}).items():
        request = amounts.get("requests", {}).get(name)
        if request is None:
            continue
        most, least = quantity.amount(name, limit), quantity.amount(name, request)
        if most is not None and least is not None and least > most:
            yield document.at_value((*base, "resources", "requests", name), f"requests {request}, more than its limit of {limit}")


def _files(document: Document, base: KeyPath, value: Mapping[str, Any], folder: Path) -> Iterator[Problem]:
    total = 0
    for key, target, details in reading.mounts(value.get("files")):
        path = (*base, "files", key)
        yield from _target(document, path, target)
        if "binaryContent" in details:
            try:
                total += len(base64.b64decode(details["binaryContent"], validate=True))
            except (binascii.Error, ValueError):
                yield document.at_value((*path, "binaryContent"), "is not base64 (RFC 4648, section 4)")
        elif "source" in details:
            found, fault = _source(details["source"], folder)
            if fault:
                yield document.at_value((*path, "source"), *fault)
            elif not details.get("noExpand"):
                yield from references.source_text(document, (*path, "source"), found, references.names(document.data))
            total += len(found.encode() if isinstance(found, str) else found)
        else:
            total += len(details["content"].encode())
    if total > _MAX_FILES:
        yield document.at_key(
            (*base, "files"), f"the files have {total} bytes together, but a ConfigMap can contain only 1 MiB", "put large files into the image"
        )


def _source(source: str, folder: Path) -> tuple[str | bytes, tuple[str, str] | None]:
    if not _inside(source) or not (folder / source).resolve().is_relative_to(folder.resolve()):
        return "", (f"`{source}` is outside the folder of score.yaml", "write a path below it")
    try:
        return reading.source(folder / source), None
    except FileNotFoundError:
        siblings = [item.name for item in (folder / source).parent.iterdir()] if (folder / source).parent.is_dir() else []
        near = nearest(Path(source).name, siblings)
        return "", (f"there is no file {source} in {folder}", f"did you mean `{Path(source).with_name(near)}`?" if near else "")
    except OSError as error:
        return "", (f"{source} cannot be read: {error.strerror}", "")


def _volumes(document: Document, base: KeyPath, value: Mapping[str, Any]) -> Iterator[Problem]:
    resources = document.data.get("resources", {})
    volumes = {name for name, resource in resources.items() if resource["type"] == "volume"}
    for key, target, details in reading.mounts(value.get("volumes")):
        path = (*base, "volumes", key)
        yield from _target(document, path, target)
        try:
            reference = parse(details["source"]).only_reference
        except PlaceholderError:
            reference = None
        name = reference.path[1] if reference and len(reference.path) == 2 and reference.path[0] == "resources" else None
        if name is None or name not in volumes:
            near = nearest(name or details["source"].strip("${}"), volumes) if volumes else None
            hint = f"did you mean `${{resources.{near}}}`?" if near else "write `${resources.<name>}` with a resource of type volume"
            yield document.at_value((*path, "source"), f"`{details['source']}` is not a volume of this file", hint)
        if "path" in details and not _inside(details["path"]):
            yield document.at_value((*path, "path"), f"`{details['path']}` is outside the volume", "write a path inside it")
        elif ".." in details.get("path", "").split("/"):
            yield document.at_value((*path, "path"), "contains `..`, which Kubernetes refuses", f"write {posixpath.normpath(details['path'])}")


def _target(document: Document, path: KeyPath, target: str, example: str = "/etc/hello/settings.toml") -> Iterator[Problem]:
    if not target.startswith("/") or posixpath.normpath(target) != target.rstrip("/") or target == "/":
        yield document.at_key(path, f"`{target}` is not an absolute path in the container", f"for example {example}")
    elif target == BINDING_ROOT or target.startswith(f"{BINDING_ROOT}/"):
        yield document.at_key(path, f"{BINDING_ROOT} is reserved for the platform", "choose another folder")


def _targets(document: Document, base: KeyPath, value: Mapping[str, Any]) -> Iterator[Problem]:
    """Find paths with two files or volumes, and those that would have to be both a file and a folder."""
    mounts = [((*base, kind, key), target.rstrip("/")) for kind in ("volumes", "files") for key, target, _ in reading.mounts(value.get(kind))]
    files = {target for path, target in mounts if path[2] == "files"}
    first: dict[str, KeyPath] = {}
    for path, target in mounts:
        if first.setdefault(target, path) != path:
            yield document.at_key(path, f"{target} is mounted twice, also on line {document.place(first[target]).key.line}", "keep one, or choose another path")
        elif above := next((str(each) for each in PurePosixPath(target).parents if str(each) in files), None):
            yield document.at_key(path, f"{target} is below {above}, which is a file", "choose another path")
        elif path[2] == "files" and target == TEMPORARY:
            yield document.at_key(path, f"{TEMPORARY} is a folder of the platform", f"name a file in it, such as {TEMPORARY}/settings.toml")


def _before(document: Document, base: KeyPath, value: Mapping[str, Any]) -> Iterator[Problem]:
    containers = document.data["containers"]
    for other, condition in value.get("before", {}).items():
        path = (*base, "before", other)
        if other not in containers or other == base[1]:
            yield document.at_key(path, f"`{other}` is not another container of this file", did_you_mean(other, set(containers) - {base[1]}))
        elif condition["ready"] == "healthy" and not {"readinessProbe", "livenessProbe"} & set(value):
            yield document.at_value(
                (*path, "ready"), f"`{base[1]}` has no probe that detects whether it is healthy", "add a `readinessProbe`, or wait for `started`"
            )
        elif _reaches(containers, other, str(base[1])):
            yield document.at_key(path, f"`{other}` already comes before `{base[1]}`, so neither can start first")


def _reaches(containers: Mapping[str, Any], start: str, goal: str) -> bool:
    """Tell whether ``goal`` can be reached from ``start`` by following ``before``."""
    seen: set[str] = set()
    waiting = [start]
    while waiting:
        name = waiting.pop()
        if name == goal:
            return True
        if name not in seen:
            seen.add(name)
            waiting.extend(containers.get(name, {}).get("before", {}))
    return False


def _inside(path: str) -> bool:
    return not posixpath.isabs(path) and not posixpath.normpath(path).startswith("..")
