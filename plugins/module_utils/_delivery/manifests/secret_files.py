# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write into the team's pods which container reads which file of score.yaml, as secret_readers.py does for variables.

The mounts of omitted Secrets give way to a mount of ``pods.RESERVED`` for each file.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import PurePosixPath
from typing import Any, NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods, secret_keys, secret_requests
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.dangers import MISSING_FILE
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Setting

_SECOND_PATHS = "/files-of/"
"""Below this folder, score.yaml has the files whose usual path stands for another Secret."""
_VOLUME = "files-of-score"


@dataclass(frozen=True, eq=False)
class _Request(secret_requests.Request):
    """A file below a mount. ``has_key``: the Secret puts a key there; None if its keys are unknown."""

    secret: str
    key: str
    has_key: bool | None

    @property
    def doubt(self) -> int:
        return (True, None, False).index(self.has_key)

    @property
    def second_path(self) -> str:
        return _SECOND_PATHS + f"{self.secret}/{self.key}".removeprefix(f"{pods.OF_SCORE}/")


class Mounted(NamedTuple):
    """Without a ``key``, ``target`` is a mount that is optional, or whose files are unknown."""

    workload: Found
    target: str
    secret: str
    key: str
    is_optional: bool


def reserve(
    workloads: Sequence[Found],
    secrets: Mapping[str, Sequence[str]],
    setting: Setting,
    files: Collection[str],
) -> list[Finding]:
    """Change the workloads in place, and return the findings. ``secrets``: their keys, as far as these are known."""
    mounts: dict[int, list[dict[str, str]]] = {}
    findings = []
    for target in sorted(files):
        requests = _of_file(target, workloads, secrets, setting)
        for each in requests:
            is_first = each.second_path == requests[0].second_path
            if is_first or each.has_key is False or target in setting.shared:
                mounts.setdefault(id(each.container), []).append({"mountPath": target})
            elif each.second_path in files:
                mount = {"mountPath": each.second_path, "subPath": target.lstrip("/")}
                mounts.setdefault(id(each.container), []).append(mount)
            else:
                findings.append(_refusal(each, target))
    findings += _undelivered(workloads, secrets, setting, files)
    for workload in workloads:
        _rewrite(pods.of_any(workload), mounts, setting)
    return findings


def mounted(workloads: Sequence[Found], secrets: Mapping[str, Sequence[str]], setting: Setting) -> Iterator[Mounted]:
    """Yield each file that a container has from an omitted Secret, and each folder whose files are in doubt."""
    for workload in workloads:
        pod = pods.of_any(workload)
        volumes = {str(each.get("name")): each for each in items(pod, "volumes")}
        for mount in (each for container in pods.containers(pod) for each in items(container, "volumeMounts")):
            for source in pods.sources(volumes.get(str(mount.get("name")), {})):
                if _is_omitted(source, setting) and (name := _name_of(source)) != pods.OF_SCORE:
                    keys = _keys_by_target(mount, below(source, "secret"), secrets.get(name))
                    is_optional = below(source, "secret").get("optional") is True
                    yield from (Mounted(workload, target, name, key, is_optional) for target, key in keys.items())


def _keys_by_target(mount: Mapping[str, Any], secret: Mapping[str, Any], known: Sequence[str] | None) -> dict[str, str]:
    folder, part = PurePosixPath(str(mount.get("mountPath"))), str(mount.get("subPath") or "")
    keys = {str(each.get("path")): str(each.get("key")) for each in items(secret, "items")}
    is_unknown = not keys and known is None and not part
    if is_unknown or secret.get("optional") is True or "subPathExpr" in mount:
        return {str(folder): ""}
    if not keys:  # without `items`, each key is a file of the same name
        names = [part] if known is None else known
        keys = {name: name for name in names}
    inside = {PurePosixPath(path): key for path, key in keys.items() if PurePosixPath(path).is_relative_to(part)}
    return {str(folder / path.relative_to(part)): key for path, key in inside.items()}


def paths_in_score(
    workloads: Sequence[Found],
    secrets: Mapping[str, Sequence[str]],
    setting: Setting,
) -> dict[str, tuple[str, str]]:
    """Return the Secret and the key for each path that `files` needs, so that no container loses a known file."""
    paths: dict[str, tuple[str, str]] = {}
    for file in (each for each in mounted(workloads, secrets, setting) if each.key):
        requests = _of_file(file.target, workloads, secrets, setting)
        for each in requests:
            entry = each.secret, each.key
            if each is requests[0]:
                paths[file.target] = entry
            elif entry == (file.secret, file.key) != paths[file.target]:
                paths[each.second_path] = entry
    return paths


def _undelivered(
    workloads: Sequence[Found],
    secrets: Mapping[str, Sequence[str]],
    setting: Setting,
    files: Collection[str],
) -> Iterator[Finding]:
    """A waiver lifts these, since a resource may have replaced the server that a file was for."""
    for each in mounted(workloads, secrets, setting):
        if each.is_optional or any(PurePosixPath(path).is_relative_to(each.target) for path in files):
            continue
        message = f"does not get {each.target}, which it had from the Secret {each.secret}"
        path = each.target if each.key else f"{each.target}/FILE"
        warning = each.workload.warning(message, f"if it needs that, {how_to_set(path)}")
        yield replace(warning, danger=MISSING_FILE.name, waivable=(each.target,))


def how_to_set(target: str) -> str:
    file = f'{target}: {{content: "${{resources.NAME.value}}"}}'
    resource = "NAME: {type: secret, class: own}"
    return f"write `{file}` under the container's `files` in score.yaml, and `{resource}` under `resources`"


def second_paths(container: Mapping[str, Any]) -> list[tuple[str, str]]:
    """Return the path in score.yaml and that in the container, for each file whose paths differ."""
    mounts = [each for each in items(container, "volumeMounts") if each["name"] == _VOLUME and "subPath" in each]
    return [(each["mountPath"], f"/{each['subPath']}") for each in mounts]


def _of_file(
    target: str,
    workloads: Sequence[Found],
    secrets: Mapping[str, Sequence[str]],
    setting: Setting,
) -> list[_Request]:
    """Return the requests by their claim to the path. A file that no Secret has goes to all that mount its folder."""
    requests = []
    for workload in workloads:
        for container in pods.containers(pods.of_any(workload)):
            found = _of_container(target, workload, container, secrets, setting)
            requests += secret_requests.ranked(found, setting)[:1]
    return secret_requests.ranked([each for each in requests if each.has_key is not False] or requests, setting)


def _of_container(
    target: str,
    workload: Found,
    container: Mapping[str, Any],
    secrets: Mapping[str, Sequence[str]],
    setting: Setting,
) -> Iterator[_Request]:
    volumes = {str(each.get("name")): each for each in items(pods.of_any(workload), "volumes")}
    mounts = [(str(each.get("mountPath")), each) for each in items(container, "volumeMounts")]
    for folder, mount in sorted(mounts, key=lambda each: -len(each[0])):  # an inner mount hides an outer one
        if not PurePosixPath(target).is_relative_to(folder):
            continue
        path = PurePosixPath(str(mount.get("subPath") or ""), PurePosixPath(target).relative_to(folder))
        sources = pods.sources(volumes.get(str(mount.get("name")), {}))
        for source in (each for each in sources if _is_omitted(each, setting)):
            name, chosen = _name_of(source), items(source, "secret", "items")
            keys = [str(each.get("key")) for each in chosen if PurePosixPath(str(each.get("path"))) == path]
            if keys:
                yield _Request(workload, container, name, keys[0], True)
            elif name == pods.OF_SCORE and chosen:  # the team may add files to those of its ConfigMap
                yield _Request(workload, container, name, str(path), False)
            elif not chosen or "subPathExpr" in mount:
                is_known = name in secrets and "subPathExpr" not in mount
                yield _Request(workload, container, name, str(path), str(path) in secrets[name] if is_known else None)


def _name_of(source: Mapping[str, Any]) -> str:
    secret = below(source, "secret")
    return str(secret.get("secretName", secret.get("name", "")))


def _is_omitted(source: Mapping[str, Any], setting: Setting) -> bool:
    name = _name_of(source)
    return bool(name) and (name == pods.OF_SCORE or setting.omits("Secret", name))


def _refusal(request: _Request, target: str) -> Finding:
    is_secret = request.secret != pods.OF_SCORE
    origin = f"the Secret {request.secret}" if is_secret else "a ConfigMap"
    hint = f"write its file as {request.second_path} under `files` in score.yaml"
    if is_secret and not request.has_key:
        hint += f". If that Secret has no such file, {pods.how_to_name_keys(request.secret)}"
    hint += f". Or, if all containers may have one file, add {target} to `sharedSecrets` below `manifests`"
    cause = f"takes {target} from {origin}, but another container has its own file there"
    subject = f"container {request.container.get('name')}"
    return secret_keys.stopping_releases(request.workload.refusal(subject, cause, hint))


def _rewrite(pod: Any, mounts: Mapping[int, Sequence[Mapping[str, str]]], setting: Setting) -> None:
    dropped = secret_requests.drop_sources(pod, "volumes", lambda source: _is_omitted(source, setting))
    emptied = {str(volume.get("name")) for volume in dropped}
    containers: list[Any] = pods.containers(pod)
    for container in containers:
        for mount in items(container, "volumeMounts"):
            if str(mount.get("name")) in emptied:
                container["volumeMounts"].remove(mount)
        for added in mounts.get(id(container), ()):
            container["volumeMounts"].append({"name": _VOLUME, **added})
    if any(id(each) in mounts for each in containers):
        pod["volumes"].append({"name": _VOLUME, "secret": {"secretName": pods.RESERVED}})
