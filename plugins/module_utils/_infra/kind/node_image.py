# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provide the node image of the embedded cluster: pull it by digest, or build it on this machine (``choice`` decides).

Also provide what a running cluster needs and its image lacks: newer agents, a newer Kubernetes, and the controllers of snapshots.
"""

from __future__ import annotations

import shutil
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import command, lock, platforms
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import (
    choice,
    first_start,
    image_name,
    node_parts,
    node_root,
    pod_network,
    record,
    upgrade,
)
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.image_name import BUILD, PACKAGES, PULLED
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.node_parts import ARCHIVE, MANIFEST, Addon, CachedBuild, Kubernetes

_DID_NOT_COME_UP = "this cluster did not come up with upstream's node image"


@dataclass(frozen=True)
class Request:
    """``files``: the role's folder files/. ``choice`` explains ``image`` and ``upstream``. ``cluster``: the folder of the cluster.

    ``kubernetes_version``: like v1.36.8. If it is not the version in ``files``, a new cluster still gets that one, and an existing one keeps its own.
    ``suite``: a Debian release. ``cache``: ``_base.build_cache.cache_dir()``. ``snapshots``: whether they are wanted even if their controllers take minutes.
    """

    files: Path
    kubernetes_version: str
    suite: str
    image: str
    cache: Path
    upstream: str = ""
    cluster: Path | None = None
    snapshots: bool = False


@dataclass(frozen=True)
class Step:
    """A step: whether this run did it, and its duration in seconds."""

    name: str
    built: bool
    seconds: float


@dataclass(frozen=True)
class Result:
    """``image``: its name in podman. ``kind`` and ``kubectl``: absolute paths of the programs. ``steps``: those of this run.

    ``note``: the limits of this image as a sentence for people, or "". The dictionaries are options of ``kind_cluster``, and None if it has nothing to do.
    """

    image: str
    origin: str
    kind: str
    kubectl: str
    kubernetes_version: str = ""
    note: str = ""
    network_policy: str = pod_network.ENFORCED
    steps: list[Step] = field(default_factory=list)
    pod_network: dict[str, str] | None = None
    upgrade: dict[str, Any] | None = None
    volumes: dict[str, str] | None = None
    snapshots: dict[str, str] | None = None
    has_fallback: bool = False

    @property
    def changed(self) -> bool:
        return any(step.built for step in self.steps)


@dataclass(frozen=True)
class _Plan:
    """The result without its steps, and the parts that it names. Those of ``first`` need no other part. ``node`` is imported as the image."""

    result: Result
    first: list[CachedBuild]
    then: list[CachedBuild]
    node: CachedBuild | None = None


def ensure(request: Request, progress: Progress, answers: Callable[[Reference], bool] = choice.registry_answers) -> Result:
    """Ensure that the image and the programs are on this machine.

    Errors: ``Missing`` (no mmdebstrap, no podman), ``Unreachable`` (modules, packages or the image cannot be downloaded),
    ``CommandFailed`` with the last lines of a failed build.
    """
    planner = _Planner(request, Ticker(progress), answers)
    chosen, steps = planner.choose(), []
    if chosen.origin == PULLED:
        try:
            steps.append(planner.images.pull(chosen.image))
        except Unreachable:
            if request.image != choice.QUICKEST or planner.present:
                raise
            chosen = planner.choose(pull_failed=True)
    plan = planner.plan(chosen)
    if not planner.present:
        for line in _announcements(request, chosen, plan.result):
            progress(Passing(f"node image: {line}"))
    # Downloads and Debian's packages mostly wait, so they run beside the compiler.
    with ThreadPoolExecutor(max_workers=3) as pool:
        for parts in (plan.first, plan.then):
            made = zip(parts, pool.map(lambda part: part.make(), parts), strict=True)
            steps += [Step(part.step, artifact.built, artifact.seconds) for part, artifact in made]
    if plan.node:
        steps.append(planner.images.add(plan.node.path / "node.tar", plan.result.image))
    return replace(plan.result, steps=steps)


def inspect_only(request: Request, progress: Progress, answers: Callable[[Reference], bool] = choice.registry_answers) -> Result:
    """Return the result that ``ensure`` would have, without doing the work."""
    planner = _Planner(request, Ticker(progress), answers, check_mode=True)
    plan = planner.plan(planner.choose())
    return replace(plan.result, steps=[Step(part.step, not part.path.is_dir(), 0.0) for part in (*plan.first, *plan.then)])


def _announcements(request: Request, chosen: choice.Choice, result: Result) -> list[str]:
    way = "compiling Kubernetes on this machine" if chosen.origin == BUILD else "taking Kubernetes from packages"
    other = chosen.origin == BUILD and request.kubernetes_version != result.kubernetes_version
    return [
        *([f"{way}, because {chosen.reason}"] if chosen.reason else []),
        *([f"this release builds Kubernetes {result.kubernetes_version}, not {request.kubernetes_version}"] if other else []),
        *([result.note] if result.note else []),
    ]


class _Planner:
    def __init__(self, request: Request, ticker: Ticker, answers: Callable[[Reference], bool], check_mode: bool = False) -> None:
        self._request = request
        self._answers = answers
        self._check_mode = check_mode
        self._shop = node_parts.Workshop(request.files, request.suite, request.cache, ticker)
        self.images = _Images(request.cache, ticker)
        self.present = record.node_image(request.cluster) if request.cluster else ""

    def choose(self, pull_failed: bool = False) -> choice.Choice:
        def no_pull(image: Reference) -> str:
            if self._upstream_has_failed():
                return _DID_NOT_COME_UP
            if not podman.detect().raise_limits:
                return "upstream's node image can't start here: this machine does not let containers raise limits"
            if pull_failed:
                return "upstream's node image could not be pulled"
            return "" if self._answers(image) else f"{image.registry} does not answer"

        request = self._request
        offer = choice.Offer(lambda: all(part.path.is_dir() for part in self._shop.compiled.parts), no_pull, _no_packages)
        return choice.choose(request.image, request.upstream, request.kubernetes_version, self.present, offer)

    def _upstream_has_failed(self) -> bool:
        request = self._request
        if not (request.cluster and request.upstream):
            return False
        upstream = Reference.parse(request.upstream)
        by_digest = upstream.with_digest(upstream.digest) if upstream.digest else upstream
        return first_start.has_failed(request.cluster, str(by_digest))

    def plan(self, chosen: choice.Choice) -> _Plan:
        shop = self._shop
        plan = self._pulled(chosen.image) if chosen.origin == PULLED else self._built(shop.compiled if chosen.origin == BUILD else shop.packaged)
        if not self._request.snapshots and chosen.origin != BUILD:
            return plan
        return replace(plan, result=replace(plan.result, snapshots=_option(shop.snapshots)), then=[*plan.then, shop.snapshots.part])

    def _pulled(self, image: str) -> _Plan:
        shop = self._shop
        kubectl = shop.part("kubectl", "kubectl", {"image": image}, "extracting kubectl", lambda folder, log: self.images.kubectl(image, folder, log))
        result = Result(image, PULLED, str(shop.kind.path / "kind"), str(kubectl.path / "kubectl"), volumes=_option(shop.provisioner))
        result = replace(result, has_fallback=self._request.image in ("", choice.QUICKEST))
        return _Plan(result, [shop.kind, kubectl, shop.agents], [shop.provisioner.part])

    def _built(self, kubernetes: Kubernetes) -> _Plan:
        shop = self._shop
        node = shop.node(kubernetes)
        image = image_name.name(kubernetes.origin, kubernetes.version, node.path.name)
        older = self.present not in ("", image)
        newer = self._upgrade(kubernetes)
        archive = str(shop.pod_network.part.path / ARCHIVE) if older else ""
        result = Result(
            image,
            kubernetes.origin,
            str(shop.kind.path / "kind"),
            str(kubernetes.programs["kubectl"].with_name("kubectl")),
            kubernetes.version,
            "; ".join(filter(None, (self._fallback_note(), self._note(kubernetes)))),
            pod_network={"image": shop.pod_network.image, "archive": archive, "manifest": str(self._request.files / "node/manifests/default-cni.yaml")},
            upgrade=newer,
            volumes=_option(shop.provisioner) if older else None,
        )
        later = [*([shop.pod_network.part, shop.provisioner.part] if older else []), *([shop.components(kubernetes)] if newer else [])]
        if not self._check_mode and self.images.exists(image):
            return _Plan(result, [shop.kind, *kubernetes.parts], later)
        return _Plan(result, [shop.kind, shop.debian, *kubernetes.parts, shop.agents], [node, *later], node)

    def _fallback_note(self) -> str:
        return f"{_DID_NOT_COME_UP}, so it has one from this machine" if self._upstream_has_failed() else ""

    def _note(self, kubernetes: Kubernetes) -> str:
        if kubernetes.origin != PACKAGES:
            return ""
        return (
            f"this cluster has Kubernetes {image_name.version(self.present) or kubernetes.version} from packages, and can't be upgraded; "
            f"kind_node_image: {BUILD} gives a new cluster the newest, {node_parts.source_version(self._request.files)}"
        )

    def _upgrade(self, kubernetes: Kubernetes) -> dict[str, Any] | None:
        """Return the upgrade for ``kind_cluster``, or None if the cluster has this version, or the one that the user demands."""
        request = self._request
        made = record.opened(request.cluster) if request.cluster and kubernetes.origin == BUILD else None
        if made is None or upgrade.current(made) in ("", kubernetes.version, request.kubernetes_version):
            return None
        programs = {"usr/bin/hyperkube": kubernetes.programs["kubelet"]} | {f"usr/local/bin/{name}": kubernetes.programs[name] for name in node_root.RUNTIME}
        programs |= {"kind/services.sh": request.files / "node/services.sh", node_root.SERVICES: request.files / "node/services.conf"}
        images = self._shop.components(kubernetes).path / ARCHIVE
        return {"version": kubernetes.version, "images": str(images), "programs": {path: str(file) for path, file in programs.items()}}


def _no_packages() -> str:
    if not all(map(fetch.available, node_parts.PACKAGED)):
        return f"no packages of Kubernetes are pinned for {platforms.of_this_machine()}"
    return "" if fetch.answers("kubernetes-server") else "conda-forge does not answer"


def _option(addon: Addon) -> dict[str, str]:
    return {"image": addon.image, "archive": str(addon.part.path / ARCHIVE), "manifest": str(addon.part.path / MANIFEST)}


@dataclass(frozen=True)
class _Images:
    """The images in Slipway's own podman."""

    cache: Path
    ticker: Ticker

    def _run(self, *argv: str, deadline: float = 120, log: Path | None = None) -> command.Completed:
        return command.run([command.find("podman", "podman"), *argv], deadline=deadline, env=podman.environment(self.cache), log=log)

    def exists(self, image: str) -> bool:
        try:
            self._run("image", "exists", image)
        except CommandFailed as error:
            if error.facts["status"] == 1:
                return False
            raise
        return True

    def pull(self, image: str) -> Step:
        if self.exists(image):
            return Step("pull", False, 0.0)
        with self.ticker.during(f"node image: pulling {image}"):
            try:
                return Step("pull", True, self._run("pull", "--quiet", image, deadline=900).seconds)
            except CommandFailed as error:
                advice = f"to build it on this machine, set kind_node_image to {PACKAGES} or {BUILD}"
                raise Unreachable(f"the node image could not be pulled; {advice}\n{error.message}", **error.facts) from error

    def kubectl(self, image: str, folder: Path, log: Path) -> None:
        """Extract kubectl from a pulled image: it has the cluster's version and needs no compilation."""
        container = self._run("create", "--network=none", image).stdout.strip()
        try:
            self._run("cp", f"{container}:/usr/bin/kubectl", str(folder / "kubectl"), log=log)
        finally:
            self._run("rm", container)

    def add(self, archive: Path, image: str) -> Step:
        """Import a node's file system, and remove the outdated ones of its origin."""
        changes = ("ENV container=docker", "STOPSIGNAL SIGRTMIN+3", 'ENTRYPOINT ["/usr/local/bin/entrypoint","/sbin/init"]')
        home, text = archive.parent.parent, "node image: importing into podman"
        # Only one process imports the image. The others wait, and find it imported.
        with ExitStack() as notice, lock.held(home / "import.lock", self.ticker.waiting(text, notice)), self.ticker.during(text):
            notice.close()
            if self.exists(image):
                return Step("import", False, 0.0)
            seconds = self._run("import", "--quiet", *(f"--change={change}" for change in changes), str(archive), image, deadline=600).seconds
            for key in outdated(home, archive.parent.name):
                shutil.rmtree(home / key, ignore_errors=True)
                with suppress(CommandFailed):  # a cluster still uses it
                    self._run("image", "rm", image_name.name(image_name.origin(image), image_name.version(image), key))
        return Step("import", True, seconds)


def outdated(home: Path, current: str) -> list[str]:
    """Return the keys of all node images except the current and the previous one, because each takes as much space as a small system."""
    others = sorted((path for path in home.iterdir() if path.is_dir() and path.name != current and not path.name.startswith(".")), key=_age)
    return [path.name for path in others[:-1]]


def _age(path: Path) -> float:
    return path.stat().st_mtime
