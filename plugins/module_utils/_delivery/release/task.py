# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the modules ``k8s_apply``, ``k8s_absent``, ``release`` and those that read releases. Files are read here, so that no task argument contains a secret."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, read_file
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import patches, removal
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.apply import Result, apply, apply_to_nothing
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import flatten, load, plain
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Request
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.secret_files import read_secrets
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import aftermath, guard, migrating, provided, running, schemas
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import release as releases

Released = TypeVar("Released", bound=releases.Result)


@dataclass(frozen=True)
class KeepingResult(Result):
    """``kept``: the parts of the set that stay for a release."""

    kept: list[dict[str, str]] = field(default_factory=list)


def k8s_apply(params: Mapping[str, Any], check: bool, progress: Progress) -> Result:
    params = plain(dict(params), "options")
    secrets = read_secrets(params["secret_files"], params["namespace"], check)
    manifests = read_manifests(params["definitions"], params["src"]) + secrets
    manifests, unmatched = patches.for_set(params.get("patches"), params["name"], manifests)
    if unmatched:  # a patch may be all that attaches a firewall
        waivers.of_task().require(patches.UNMATCHED, params["name"], "; ".join(unmatched))
    return _apply(params, _request(params, manifests, check), progress)


def _apply(params: Mapping[str, Any], request: Request, progress: Progress) -> Result:
    if request.check and not Path(params["kubeconfig"]).exists():
        return apply_to_nothing(request)
    client = Client.open(params["kubeconfig"])
    if not params.get("keep_needed"):
        return apply(client, request, progress)
    request, kept = provided.keeping(client, request)
    return KeepingResult(**vars(apply(client, request, progress)), kept=kept)


def release(params: Mapping[str, Any], check: bool, progress: Progress) -> releases.Result:
    params = plain(dict(params), "options")
    request = release_request(params, check)
    if params.get("revision") == "" and not request.apply.manifests:  # a release of nothing would remove every service
        raise InvalidInput("revision is '': write previous, or the number of a revision to go back to")
    if check and not request.revision and not Path(params["kubeconfig"]).exists():
        return releases.nothing(request)
    client = Client.open(params["kubeconfig"])
    return observed(params, request, progress, lambda watched: releases.release(client, watched, progress))


def observed(
    params: Mapping[str, Any],
    request: releases.Request,
    progress: Progress,
    work: Callable[[releases.Request], Released],
) -> Released:
    """Carry out a release or a rollout, and tell what its migrations have done to the databases."""
    client, wanted = Client.open(params["kubeconfig"]), request.apply
    watch = schemas.Watch(client, wanted.namespace, params.get("psql") or {}, progress)
    is_undoing = params.get("word") == "abort" or (request.asking is not None and not request.asking.undo)
    goes_back = bool(request.revision) or is_undoing
    told = aftermath.Aftermath(watch, wanted, request.revision, goes_back, params.get("way_back") or "")
    with told.of_a_failure(), closing(watch):
        done = work(replace(request, apply=replace(wanted, observer=watch)))
    return replace(done, warnings=[*done.warnings, *told.warnings()])


def release_request(params: Mapping[str, Any], check: bool) -> releases.Request:
    """Read the files that the options of ``release`` name."""
    secrets = read_secrets(params["secret_files"], params["namespace"], check)
    request = _request({**params, "prune": True, "wait": True}, read_manifests(params["definitions"], params["src"]), check)
    request = replace(request, again=frozenset(map(str, params.get("migrate_again") or ())))
    migrating.refuse_unknown(request.again, request.manifests)
    forcing = params.get("migrate_command") or migrating.COMMAND
    revision, author = params.get("revision") or "", params.get("author") or ""
    return releases.Request(request, tuple(secrets), revision, author, forcing, guard.Settings.of(params.get("ask")))


def k8s_absent(params: dict[str, Any], check_mode: bool, progress: Progress) -> removal.Result:
    namespaces, cluster_sets = tuple(map(str, params["namespaces"])), tuple(map(str, params["cluster_sets"]))
    request = removal.Request(namespaces, params["everything"], cluster_sets, params["timeout"], check_mode)
    return removal.remove(Client.open(params["kubeconfig"]), request, progress)


def release_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> running.Running:
    return running.read(params)


def release_needs_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> provided.Kept:
    params = plain(params, "options")
    if not Path(params["kubeconfig"]).exists():
        return provided.Kept([], [])
    client, namespaces, gateway = Client.open(params["kubeconfig"]), params["namespaces"], params["gateway_namespace"]
    hostnames = provided.hostnames(client, namespaces, gateway, params["hostnames"]) if gateway else []
    mesh = bool(params.get("mesh")) and provided.mesh_needed(client, namespaces)
    return provided.Kept(hostnames, provided.charts(client, namespaces, params["charts"]), mesh=mesh)


def _request(params: Mapping[str, Any], manifests: Sequence[Object], check: bool) -> Request:
    return Request(
        name=params["name"],
        namespace=params["namespace"],
        manifests=tuple(manifests),
        prune=params["prune"],
        wait=params["wait"],
        timeout=float(params["timeout"]),
        force=params["force"],
        check=check,
    )


def read_manifests(definitions: Sequence[Any], files: Sequence[str]) -> list[Object]:
    """Return the manifests given in the task and in YAML files."""
    manifests = flatten(definitions)
    for name in files:
        try:
            manifests += load(read_file(Path(name), MANIFESTS), name)
        except OSError as error:
            raise InvalidInput(f"manifest file {name} cannot be read: {error.strerror}", path=name) from None
    return manifests
