# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Point the Flux of a cluster at the tree, or take it away again."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import account, flux
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pullers import FIRST, THEN, Puller
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Missing
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import kinds, labels, ownership
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import MANAGER, Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Kind, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import comparable, diff

REPOSITORY = Kind("source.toolkit.fluxcd.io", "v1", "GitRepository", "gitrepositories", True)
_FLUX = "kustomize-controller"
_UNINSTALL_SECONDS = 300
_HANDED_OVER = {*FIRST, *THEN} - {"Namespace", "ExternalSecret", "SecretStore"}  # roles go on to apply these


@dataclass(frozen=True)
class Result:
    """``objects``: those of Flux that changed. ``handed_over``: those of the release whose fields got another manager."""

    objects: list[str] = field(default_factory=list)
    handed_over: list[str] = field(default_factory=list)
    diff: list[dict[str, str]] = field(default_factory=list)

    @property
    def changed(self) -> bool:
        return bool(self.objects or self.handed_over)


def point(client: Client, puller: Puller, login: Sequence[Object], check: bool) -> Result:
    """Apply the objects of flux.yaml and the Secret with the login."""
    wanted = [*({**each, "metadata": flux.metadata(puller, flux.name(puller))} for each in login), *flux.once(puller)]
    known = [client.kind(each["apiVersion"], each["kind"]) for each in wanted]
    if not all(known) or not client.get(kinds.NAMESPACE, None, puller.controller_namespace):
        if check:  # the role charts would have installed it
            return Result([_title(each) for each in wanted])
        raise Missing(
            f"{client.host} has no Flux 2.1 or later in the namespace {puller.controller_namespace}: install it, or name its namespace in slipway_tree"
        )
    if not puller.has_own_source and not client.get(REPOSITORY, puller.controller_namespace, puller.source):
        raise Missing(
            f"the GitRepository {puller.controller_namespace}/{puller.source} does not exist: correct slipway_tree.source, or set slipway_tree.repository"
        )
    changed, diffs = [], []
    for kind, manifest in zip(filter(None, known), wanted, strict=True):
        live = client.get(kind, puller.controller_namespace, manifest["metadata"]["name"])
        if live and ownership.settled(manifest, live, MANAGER):
            continue
        if live and kind == kinds.KUSTOMIZATION and live["spec"]["prune"] and not check:
            # An earlier flux.yaml has these, and an apply leaves what kubectl has set. Together, so that Flux never prunes by the new path.
            replaced = dict.fromkeys(("dependsOn", "patches", "wait")) | manifest["spec"]
            client.merge(kind, puller.controller_namespace, manifest["metadata"]["name"], {"spec": replaced})
        after = client.apply(kind, manifest, force=True, dry_run=check).object
        if comparable(live) != comparable(after):
            changed.append(_title(manifest))
            diffs.append(diff(_title(manifest), live, after))
    return Result(changed, list(_hand_over(client, puller.target, MANAGER, _FLUX, check)), diffs)


def leave(client: Client, puller: Puller, check: bool) -> Result:
    """Remove the tree's Kustomizations, source, account and HelmReleases. The workloads stay, because Flux prunes nothing for a suspended Kustomization."""
    selector = f"{kinds.FLUX_TREE}={flux.name(puller)}"
    own = client.find(kinds.KUSTOMIZATION, puller.controller_namespace, optional=True)
    roots = (flux.name(puller), flux.name(puller, "-first"))  # those of an earlier flux.yaml have no label
    own = [each for each in own if each["metadata"]["name"] in roots or labels.of(each).get(kinds.FLUX_TREE) == flux.name(puller)]
    own.sort(key=lambda each: each["metadata"]["name"] not in (*roots, flux.name(puller, "-parts")))
    doomed = [(kinds.KUSTOMIZATION, each) for each in own]
    for kind, namespace in ((kinds.HELM_RELEASE, None), (REPOSITORY, puller.controller_namespace), (kinds.SECRET, puller.controller_namespace)):
        doomed += [(kind, each) for each in client.find(kind, namespace, selector, optional=True)]
    doomed += _account(client, puller)
    for each in [] if check else own:
        client.merge(kinds.KUSTOMIZATION, puller.controller_namespace, each["metadata"]["name"], {"spec": {"suspend": True}})
    for kind, each in [] if check else doomed:
        client.delete(kind, each["metadata"]["namespace"], each["metadata"]["name"])
    # Flux needs a release's namespace to uninstall it. Without a working Flux, the removal of the namespace names what is left.
    for _ in client.poll(_UNINSTALL_SECONDS, 2):
        if check or not client.find(kinds.HELM_RELEASE, None, selector, optional=True):
            break
    return Result([_title(each) for _, each in doomed], list(_hand_over(client, puller.target, _FLUX, MANAGER, check)))


def _account(client: Client, puller: Puller) -> Iterator[tuple[Kind, Object]]:
    for manifest in account.objects(puller.account_name, puller.controller_namespace, puller.target):
        kind = kinds.kind_of(manifest)
        if live := client.get(kind, manifest["metadata"]["namespace"], puller.account_name):
            yield kind, live


def _hand_over(client: Client, namespace: str, giver: str, taker: str, check: bool) -> Iterator[str]:
    """Give the fields of the release's objects to another manager. A field that two managers have applied stays when one of them drops it."""
    release = ApplySet(namespace, namespace)
    scope = release.read(client)
    for live in release.members(client, scope, ()).values() if scope else ():
        entries = live["metadata"].get("managedFields") or []
        moving = [each for each in entries if each["manager"] in (giver, taker) and each["operation"] == "Apply" and not each.get("subresource")]
        kind = client.kind(live["apiVersion"], live["kind"])
        if kind and kind.kind in _HANDED_OVER and any(each["manager"] == giver for each in moving):
            joined = moving[0] | {"manager": taker, "fieldsV1": _union([each["fieldsV1"] for each in moving])}
            if not check:
                client.merge(kind, namespace, live["metadata"]["name"], {"metadata": {"managedFields": [joined, *(e for e in entries if e not in moving)]}})
            yield _title(live)


def _union(sets: Sequence[dict[str, Any]]) -> dict[str, Any]:
    return {key: _union([each[key] for each in sets if key in each]) for one in sets for key in one}


def _title(manifest: Object) -> str:
    return f"{manifest['kind']} {manifest['metadata']['namespace']}/{manifest['metadata']['name']}"
