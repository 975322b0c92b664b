# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the pods of services in step with saved files, and bring their release back.

The changed Deployments are applied as a release applies them. So any later release undoes the change, also after this
process was killed.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import compress
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.watch import pods
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch.files import State, differing
from ansible_collections.slipway.platform.plugins.module_utils._addons.watch.rules import Need, Service
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Conflict, InvalidInput, NotFound, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import CONFIG, SYNC, read_json, size_text
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import apply, labels, parts, plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.execute import Execute, Target
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history

_SECONDS, _SAMPLES = 60.0, 30


def configuration(registries: Connect, image: str) -> Mapping[str, Any]:
    """Return the settings of an image that Slipway has built, such as its Entrypoint."""
    reference = Reference.parse(image)
    registry = registries(reference.registry)
    manifest = registry.manifest(reference.repository, str(reference.digest)).json
    content = registry.config(reference.repository, Descriptor.from_json(manifest["config"]))
    return dict(read_json(content, f"the configuration of {image}", CONFIG).get("config") or {})


@dataclass
class Sync:
    """``built``: the files when their release began. ``_sent``: those that each pod has, by its uid."""

    client: Client
    execute: Execute
    namespace: str
    services: Sequence[Service]
    built: State
    progress: Progress
    _sent: dict[str, State] = field(default_factory=dict)

    def begin(self, revision: int, configured: Callable[[str], Mapping[str, Any]], tools: str) -> None:
        """Replace the pods of the release with this number by pods that take files."""
        now = history.current(history.read(self.client, self.namespace, self.namespace))
        if now is None or now.number != revision:
            raise Conflict("the cluster does not run this release; it uses GitOps, or another run has changed it")
        changed = []
        for service in self.services:
            for folder in service.synced:
                if not folder.is_dir():
                    raise InvalidInput(f"{service.score}: metadata.slipway.sync: there is no folder {folder}")
            for each in _deployments(now.manifests, [service.name]):
                image = configured(labels.template(each)["spec"]["containers"][0]["image"])
                changed.append(pods.synced(each, list(service.synced.values()), image, tools))
        self._apply(changed)
        for service in self.services:
            self._check_targets(service)

    def end(self, names: Collection[str]) -> None:
        """Bring back the release of those of these services that are still synced."""
        found = self.client.find(DEPLOYMENT, self.namespace, labels.selector(""))
        left = {each["metadata"]["name"] for each in _deployments(found, names) if _is_synced(each)}
        if left and (now := history.current(history.read(self.client, self.namespace, self.namespace))):
            self.progress(f"bringing back the release of {', '.join(sorted(left))}")
            self._apply(each for each in _deployments(now.manifests, names) if each["metadata"]["name"] in left)
            self.progress(f"revision {now.number} serves again")

    def lost(self) -> list[str]:
        """Return the services that another run has released meanwhile."""
        found = _deployments(self.client.find(DEPLOYMENT, self.namespace, labels.selector("")), self.names)
        return sorted({*self.names} - {parts.service_of(each) for each in found if _is_synced(each)})

    @property
    def names(self) -> list[str]:
        return [each.name for each in self.services]

    def update(self, now: State) -> None:
        """Give each running pod the files that it lacks, also a new one. Raise if a pod can't take them."""
        work = [(one, pod, self._lacking(one, pod, now)) for one in self.services for pod in self._pods(one)]
        done = self.client.map(lambda each: self._send(*each, now), work)
        for service in self.services:
            reached = [(pod, paths) for one, pod, paths in compress(work, done) if one is service]
            self._sent |= {pod["metadata"]["uid"]: now for pod, _ in reached}
            if changed := [paths for _, paths in reached if paths]:
                self.progress(_told(service, sorted({path for paths in changed for path in paths}), len(changed)))

    def _pods(self, service: Service) -> list[Object]:
        found = self.client.find(POD, self.namespace, f"{labels.selector(service.name)},{labels.SYNCED}")
        return [each for each in found if not each["metadata"].get("deletionTimestamp") and _runs(each)]

    def _lacking(self, service: Service, pod: Object, now: State) -> list[Path]:
        has = self._sent.get(pod["metadata"]["uid"], self.built)
        return [path for path in differing(has, now) if service.need(path) == Need.SYNC]

    def _send(self, service: Service, pod: Object, paths: Sequence[Path], now: State) -> bool:
        """Return False if the pod was not reached. It may just be ending, and is tried again if it is not."""
        if not paths:
            return True
        if sum(now[path][1] for path in paths if path in now) > SYNC.size:
            raise InvalidInput(f"the changed files of {service.name} have more than {size_text(SYNC.size)}")
        content = pods.message({service.target(path): path if path in now else None for path in paths})
        try:
            self.execute(self._target(pod), pods.script(pods.RECEIVE), _SECONDS, content)
        except (CommandFailed, NotFound, Unreachable) as error:
            if error.facts.get("last_lines"):  # the script ran, and said why it failed
                raise
            self.progress(f"{error.message}; trying again")
            return False
        return True

    def _check_targets(self, service: Service) -> None:
        """A wrong folder would take each saved file, and the program would never read one."""
        for pod in self._pods(service)[:1]:
            for folder, target in service.synced.items():
                own = [path for path in self.built if path.is_relative_to(folder) and service.need(path) == Need.SYNC]
                samples = [service.target(path) for path in own[:: len(own) // _SAMPLES + 1]]
                if samples and not self.execute(self._target(pod), pods.script(pods.ANY_FILE, *samples), _SECONDS):
                    raise InvalidInput(
                        f"{service.score}: metadata.slipway.sync: {target} of the image has no file of {folder}, "
                        f"such as {samples[0]}; name the folder to which the Containerfile copies them",
                    )

    def _target(self, pod: Object) -> Target:
        return Target(self.namespace, pod["metadata"]["name"], pod["spec"]["containers"][0]["name"])

    def _apply(self, deployments: Iterable[Object]) -> None:
        live = {each["metadata"]["name"]: each for each in self.client.find(DEPLOYMENT, self.namespace)}
        manifests = tuple(_as_now(each, live.get(each["metadata"]["name"], each)) for each in deployments)
        request = plan.Request(self.namespace, self.namespace, manifests, prune=False)
        try:
            apply.apply(self.client, request, self.progress)
        finally:
            self.client.until = None


def _deployments(objects: Iterable[Object], services: Collection[str]) -> list[Object]:
    return [each for each in objects if each["kind"] == "Deployment" and parts.service_of(each) in services]


def _is_synced(deployment: Object) -> bool:
    return labels.is_synced(labels.template(deployment))


def _runs(pod: Object) -> bool:
    name, statuses = pod["spec"]["containers"][0]["name"], pod.get("status", {}).get("containerStatuses", ())
    return any(each["name"] == name and "running" in each["state"] for each in statuses)


def _as_now(manifest: Object, live: Object) -> Object:
    """Keep what changes between releases: the number of pods, as in a sleep, and the versions of secrets."""
    spec, template = manifest["spec"], labels.template(manifest)
    noted = labels.template(live)["metadata"].get("annotations", {})
    versions = {key: value for key, value in noted.items() if key == parts.SECRET_VERSIONS}
    metadata = template["metadata"] | {"annotations": template["metadata"].get("annotations", {}) | versions}
    replicas = {"replicas": live["spec"]["replicas"]} if "replicas" in spec else {}
    return manifest | {"spec": spec | replicas | {"template": template | {"metadata": metadata}}}


def _told(service: Service, paths: Sequence[Path], count: int) -> str:
    more = f" and {len(paths) - 1} more" if paths[1:] else ""
    first = paths[0].relative_to(service.context or "/")
    return f"{service.name}: synced {first}{more}; the program starts again in {count} pod{'s' * (count > 1)}"
