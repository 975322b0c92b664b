# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepare the cluster for a commit that gives a service to Flagger, or takes it back. Files can't say this, and each step can be repeated.

Flagger forbids Flux to change or delete the Service and the HTTPRoute that it has taken over. Without this preparation, a commit that removes the Canary would
leave both leading to a primary that is gone. Flagger's ``revertOnDeletion`` restores neither the route nor Flux's right to the Service.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.arrange import service_at
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.flagger_settings import FlaggerSettings
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.objects import UNTRACKED
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import autoscalers, primaries, wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, HTTP_ROUTE, SECRET, SERVICE, Kind, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAME, OURS
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import PRIMARY, id_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.primaries import CANARY
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.consumers import secret_names

_LEAVING = "slipway.platform/leaving"
"""Annotation of a Canary that a run has suspended, unlike one that a person has."""
_LOCKS = ("kustomize.toolkit.fluxcd.io/reconcile", "helm.toolkit.fluxcd.io/driftDetection")
_OF_FLUX = "kustomize.toolkit.fluxcd.io/name"
_SECONDS = 600.0


def before_commit(
    place: FlaggerSettings, namespace: str, manifests: Sequence[Object], files: Mapping[str, bool], check_mode: bool, progress: Progress
) -> list[str]:
    """Check and prepare the cluster, and return warnings. ``files``: those that the commit changes, each with whether it stays."""
    leaving = sorted({service_at(path) for path in files if path.endswith("/canary.yaml") and not files[path]} - {""})
    if not leaving and all(each["kind"] != CANARY.kind for each in manifests):
        return []
    try:
        if not place.kubeconfig or not Path(place.kubeconfig).exists():
            raise Unreachable("this run does not change the cluster")
        handover = _Handover(Client.open(place.kubeconfig), namespace, manifests, progress)
        warnings = handover.check(place)
        if not check_mode:
            handover.prepare()
    except (Denied, Unreachable) as error:
        if leaving:
            names = ", ".join(leaving)
            raise type(error)(
                f"nothing was written, because {names} would fail without Flagger, unless `site.yml` prepares that first: {error.message}"
            ) from None
        arriving = any(path.endswith("/canary.yaml") for path in files)
        return [f"before you commit, let `site.yml` prepare the cluster for Flagger: {error.message}"] if arriving or place.kubeconfig else []
    return warnings


@dataclass(frozen=True)
class _Handover:
    """``manifests``: those of the coming commit."""

    client: Client
    namespace: str
    manifests: Sequence[Object]
    progress: Progress

    def check(self, place: FlaggerSettings) -> list[str]:
        """Raise an error if the commit would break a service. Return warnings."""
        for name in self._leaving():
            target, canary = self.client.get(DEPLOYMENT, self.namespace, name), self._canaries.get(name)
            if target and canary and self._wanted("Deployment", name) and not canary["spec"].get("suspend") and (primary := self._primary(name)):
                found = primaries.progress(target, primary, canary)
                if found["state"] != primaries.SERVING and (canary.get("status") or {}).get("phase") != "Initializing":
                    raise Conflict(
                        f"nothing was written, because {name} can leave Flagger only while its users have the committed version, but {found['reason']}. "
                        "Let a rollout end well first, or commit the version that users have"
                    )
        return list(self._about_flagger(place)) if any(each["kind"] == CANARY.kind for each in self.manifests) else []

    def prepare(self) -> None:
        for name in (each["metadata"]["name"] for each in self.manifests if each["kind"] == CANARY.kind):
            self._give(name)
        for name in self._leaving():
            self._take_back(name)

    def _wanted(self, kind: str, name: str) -> Object | None:
        return next((each for each in self.manifests if id_of(each) == (kind, name)), None)

    def _primary(self, name: str) -> Object | None:
        return self.client.get(DEPLOYMENT, self.namespace, name + PRIMARY)

    @cached_property
    def _canaries(self) -> dict[str, Object]:
        return {each["metadata"]["name"]: each for each in self.client.find(CANARY, self.namespace, OURS, optional=True)}

    def _leaving(self) -> list[str]:
        """Return the services that Flagger must not have any more, also those whose Canary somebody has removed without a run."""
        services = {each["metadata"]["name"]: each["spec"].get("selector") or {} for each in self.client.find(SERVICE, self.namespace, OURS)}
        taken = {name for name, selector in services.items() if selector == {NAME: name + PRIMARY}}
        return sorted(name for name in {*taken, *self._canaries} if not self._wanted(CANARY.kind, name))

    def _about_flagger(self, place: FlaggerSettings) -> Iterator[str]:
        """Compare a team's own Flagger with the one that the manifests expect. Its kustomization has the name, but not the label of its chart."""
        with suppress(Denied):  # a pipeline may only have rights in its own namespaces
            found = self.client.find(DEPLOYMENT, labels=f"{NAME}=flagger") or self.client.find(DEPLOYMENT, fields="metadata.name=flagger")
            here = [each["spec"]["template"]["spec"]["containers"][0] for each in found if each["metadata"]["namespace"] == place.namespace]
            if not found:
                yield "Flagger does not run in the cluster: before you commit, run `site.yml --tags charts`"
            elif not here:
                item = f"{{name: flagger, namespace: {found[0]['metadata']['namespace']}}}"
                raise InvalidInput(f"nothing was written, because Flagger does not run in {place.namespace}: add {item} to slipway_charts")
            for word in (word for each in here for word in (*each.get("command", ()), *each.get("args", ()))):
                option, _, value = word.lstrip("-").partition("=")
                first = next((label for label in value.split(",") if label.startswith("app.kubernetes.io/")), "")
                if value and ((option == "selector-labels" and first != NAME) or (option == "namespace" and value != self.namespace)):
                    raise InvalidInput(f"nothing was written, because Flagger runs with {word}: it must watch {self.namespace}, and select pods by {NAME}")

    def _give(self, name: str) -> None:
        """Keep the number of pods, which Flagger copies, and keep the Secrets out of its copies."""
        target = self.client.get(DEPLOYMENT, self.namespace, name)
        if target and not primaries.is_target(target):
            autoscalers.hold_replicas(self.client, DEPLOYMENT, target)
            self._replace_routes(name)
        for secret in sorted(secret_names((self._wanted("Deployment", name) or {})["spec"]["template"]["spec"])):
            live = self.client.get(SECRET, self.namespace, secret)
            if live and not UNTRACKED.items() <= (live["metadata"].get("annotations") or {}).items():
                self.client.merge(SECRET, self.namespace, secret, {"metadata": {"annotations": UNTRACKED}})
        if name in self._canaries and _LEAVING in (self._canaries[name]["metadata"].get("annotations") or {}):  # that commit never came
            self._own(name, None, SERVICE, HTTP_ROUTE)
            self._suspend(name, None)

    def _replace_routes(self, name: str) -> None:
        """Flux removes only what it has applied. A route that a run has released would stay beside Flagger's, and might get all requests."""
        joined, live = self._wanted(HTTP_ROUTE.kind, name), self.client.find(HTTP_ROUTE, self.namespace, f"{OURS},{NAME}={name}")
        left = [each for each in live if not self._wanted(*id_of(each)) and _OF_FLUX not in each["metadata"]["labels"]]
        if joined and left:
            self.client.apply(HTTP_ROUTE, joined, force=True)
            for each in left:
                self.client.delete(HTTP_ROUTE, self.namespace, each["metadata"]["name"])

    def _take_back(self, name: str) -> None:
        """Move the users to the target's pods, and let the route end together with the Canary. Without a successor, the Service ends with it, too."""
        canary, service = self._canaries.get(name), self._wanted("Service", name)
        if canary:
            self._suspend(name, True)
        if service:
            self.progress(f"Moving the users of {name} from Flagger's pods to its own")
            self._start(name)
        if route := self.client.get(HTTP_ROUTE, self.namespace, name):
            rule = route["spec"]["rules"][-1]  # those for cookies come first
            direct = [rule | {"backendRefs": [{"name": name, "port": rule["backendRefs"][0]["port"]}]}]
            self.client.merge(HTTP_ROUTE, self.namespace, name, {"spec": {"rules": direct}})
        if canary:
            self._own(name, canary, HTTP_ROUTE, *(() if service else (SERVICE,)))
        else:
            for kind in (HTTP_ROUTE, *(() if service else (SERVICE,))):
                self.client.delete(kind, self.namespace, name)
        if service and self.client.get(SERVICE, self.namespace, name):  # last, because its selector tells a later run that there is work left
            spec = {key: service["spec"][key] for key in ("ports", "selector")}
            self.client.merge(SERVICE, self.namespace, name, {"metadata": {"annotations": dict.fromkeys(_LOCKS)}, "spec": spec})

    def _suspend(self, name: str, suspended: bool | None) -> None:
        self.client.merge(CANARY, self.namespace, name, {"metadata": {"annotations": {_LEAVING: suspended and "true"}}, "spec": {"suspend": suspended}})

    def _start(self, name: str) -> None:
        if self.client.get(DEPLOYMENT, self.namespace, name):
            pods = (self._primary(name) or {}).get("spec", {}).get("replicas") or 1
            self.client.merge(DEPLOYMENT, self.namespace, f"{name}/scale", {"spec": {"replicas": pods}})
            wait.ready_within(self.client, _SECONDS, self.client.find(DEPLOYMENT, self.namespace, fields=f"metadata.name={name}"), OURS, self.progress)

    def _own(self, name: str, canary: Object | None, *kinds: Kind) -> None:
        owners = canary and [{"apiVersion": CANARY.api_version, "kind": CANARY.kind, "name": name, "uid": canary["metadata"]["uid"]}]
        for kind in kinds:
            if self.client.get(kind, self.namespace, name):
                self.client.merge(kind, self.namespace, name, {"metadata": {"ownerReferences": owners}})
