# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provide the node image of the embedded cluster: pull it by digest, or build it on this machine (``choice`` decides).

Each part is built once for its inputs and kept in the cache. A built image has five: the binary with all components, containerd, kind, the Debian root file
system (at the same time as the binary), and the node made of them, which is then imported into our own podman. With a pulled image only kind is compiled, and
kubectl is extracted from the image.
"""

from __future__ import annotations

import ast
import inspect
import platform
import re
import shutil
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from types import ModuleType
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils import _artifacts, _command, _lock, _podman
from ansible_collections.slipway.platform.plugins.module_utils._errors import CommandFailed, InvalidInput, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._go import go
from ansible_collections.slipway.platform.plugins.module_utils._kind import choice, components, image_name, node_root, pod_network, record, upgrade
from ansible_collections.slipway.platform.plugins.module_utils._oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._ticker import Ticker

_CONTAINERD = "github.com/containerd/containerd/v2"
_SHIM_TAGS = "no_grpc"
"""As in containerd's own releases: a shim runs for each pod, and is smaller without gRPC."""
_IMAGES = "images.tar"
_MANIFEST = "volume-provisioner.yaml"
_SNAPSHOTS = "github.com/kubernetes-csi/external-snapshotter/client/v8"


@dataclass(frozen=True)
class Request:
    """``files``: the role's folder files/ (hyperkube, modules, node). ``choice`` explains ``image``, ``upstream`` and ``cluster``.

    ``kubernetes_version``: like v1.36.8. If it is not the version in ``files``, a new cluster still gets that one, and an existing one keeps its own.
    ``suite``: a Debian release. ``cache``: ``_artifacts.cache_dir()``.
    """

    files: Path
    kubernetes_version: str
    suite: str
    image: str
    cache: Path
    upstream: str = ""
    cluster: Path | None = None


@dataclass(frozen=True)
class Step:
    """A step: whether this run did it, and its duration in seconds."""

    name: str
    built: bool
    seconds: float


@dataclass(frozen=True)
class Result:
    """``image``: its name in podman. ``kind`` and ``kubectl``: absolute paths of the programs. ``steps``: those of this run.

    ``network_policy``: whether nodes of a new cluster enforce network policies, which all do. ``pod_network``: the agent for ``kind_cluster``, or None
    if the image has kind's own. ``upgrade``: the programs and images for a cluster with an older Kubernetes, or None.
    ``volumes``: the volume provisioner for a cluster with older nodes, or None.
    """

    image: str
    kind: str
    kubectl: str
    network_policy: str
    steps: list[Step]
    pod_network: dict[str, str] | None = None
    upgrade: dict[str, Any] | None = None
    volumes: dict[str, str] | None = None

    @property
    def changed(self) -> bool:
        return any(step.built for step in self.steps)


@dataclass(frozen=True)
class Plan:
    """The inputs of every artifact. Its key depends on nothing else."""

    hyperkube: dict[str, str]
    containerd: dict[str, str]
    kind: dict[str, str]
    rootfs: dict[str, str]

    @property
    def image(self) -> dict[str, str]:
        return {f"{name}.{key}": value for name, inputs in vars(self).items() for key, value in inputs.items()}


def source_version(files: Path) -> str:
    """Return the version of Kubernetes in go.mod, which is the only one that can be built."""
    found = re.search(r"^require k8s\.io/kubernetes (v\S+)$", (files / "hyperkube/go.mod").read_text(), re.MULTILINE)
    if found is None:
        raise InvalidInput(f"{files / 'hyperkube/go.mod'} does not require k8s.io/kubernetes")
    return found[1]


def code_of(recipe: ModuleType | Callable[..., object]) -> str:
    """Return the code of a recipe without comments and docstrings, because changes to these must not cause a new build."""
    tree = ast.parse(inspect.getsource(recipe))
    for node in ast.walk(tree):
        if isinstance(node, ast.Module | ast.ClassDef | ast.FunctionDef) and ast.get_docstring(node, clean=False) is not None:
            del node.body[0]
    return ast.unparse(tree)


def plan(request: Request, toolchain: go.Toolchain) -> Plan:
    """Return the inputs of each artifact."""
    machine = platform.machine()
    return Plan(
        hyperkube={
            "source": go.source_digest(request.files / "hyperkube"),
            "go": toolchain.version,
            "version": source_version(request.files),
            "machine": machine,
        },
        containerd={"modules": go.source_digest(request.files / "containerd"), "shim": _SHIM_TAGS, "go": toolchain.version, "machine": machine},
        kind={"modules": go.source_digest(request.files / "modules"), "go": toolchain.version, "machine": machine},
        rootfs={"suite": request.suite, "recipe": code_of(node_root.bootstrap) + " ".join(node_root.PACKAGES), "machine": machine},
    )


def ensure(request: Request, progress: Progress, answers: Callable[[Reference], bool] = choice.registry_answers) -> Result:
    """Ensure that the image and the programs are on this machine.

    Errors: ``Missing`` (no Go, no mmdebstrap, no podman), ``Unreachable`` (modules, packages or the image cannot be downloaded),
    ``CommandFailed`` with the last lines of a failed build.
    """
    env = _podman.environment(request.cache)
    toolchain = go.find(request.cache)
    ticker = Ticker(progress)
    builder = _Builder(request, toolchain, plan(request, toolchain), ticker)
    chosen = _choose(request, answers)
    return _pulled(builder, chosen.image, env, ticker) if chosen.image else _built(request, builder, env, chosen.reason, progress)


def _choose(request: Request, answers: Callable[[Reference], bool]) -> choice.Choice:
    return choice.choose(request.image, request.upstream, request.kubernetes_version, request.cluster, _podman.detect(), answers)


def _pulled(builder: _Builder, image: str, env: dict[str, str], ticker: Ticker) -> Result:
    with ThreadPoolExecutor(max_workers=1) as pool:
        compiled = pool.submit(builder.kind)
        pull = _pull(image, env, ticker)
        kubectl = builder.kubectl_of(image, env)
        kind = compiled.result()
    steps = [Step("kind", kind.built, kind.seconds), pull, Step("kubectl", kubectl.built, kubectl.seconds)]
    return Result(image, str(kind.path / "kind"), str(kubectl.path / "kubectl"), pod_network.ENFORCED, steps)


def _built(request: Request, builder: _Builder, env: dict[str, str], reason: str, progress: Progress) -> Result:
    exists = builder.image_exists(env)
    if reason and not exists:
        progress(f"node image: compiling Kubernetes on this machine, because {reason}")
    if request.kubernetes_version != builder.version and not exists:
        progress(f"node image: this release builds Kubernetes {builder.version}, not {request.kubernetes_version}")
    with ThreadPoolExecutor(max_workers=2) as pool:
        # Unpacking packages mostly waits for the network and the disk, so compile at the same time.
        rootfs = None if exists else pool.submit(builder.rootfs)
        programs = pool.submit(lambda: (builder.kind(), builder.hyperkube()))
        kind, hyperkube = programs.result()
        root = rootfs.result() if rootfs else None
    steps = [Step("kind", kind.built, kind.seconds), Step("kubernetes", hyperkube.built, hyperkube.seconds)]
    if root is not None:
        steps.append(Step("packages", root.built, root.seconds))
        steps += builder.image(root.path / "root.tar", hyperkube, env)
    images = builder.images_for_older_nodes(hyperkube) if builder.nodes_are_older else None
    steps += [Step("images", images.built, images.seconds)] if images else []
    return Result(
        builder.reference,
        str(kind.path / "kind"),
        str(hyperkube.path / "kubectl"),
        pod_network.ENFORCED,
        steps,
        builder.pod_network(images.path if images else None),
        builder.upgrade(images.path if images else None),
        builder.volumes(images.path if images else None),
    )


def inspect_only(request: Request, progress: Progress, answers: Callable[[Reference], bool] = choice.registry_answers) -> Result:
    """Return the result that ``ensure`` would have, without doing the work."""
    toolchain = go.find(request.cache)
    builder = _Builder(request, toolchain, plan(request, toolchain), Ticker(progress))
    image = _choose(request, answers).image
    artifacts = builder.artifacts_with(image) if image else builder.artifacts
    newer = (None, None, None) if image else (builder.pod_network(None), builder.upgrade(None), builder.volumes(None))
    folders = {name: _artifacts.place(request.cache, folder, inputs) for name, folder, inputs in artifacts}
    steps = [Step(name, not folder.is_dir(), 0.0) for name, folder in folders.items()]
    kubectl = folders["kubectl" if image else "kubernetes"] / "kubectl"
    return Result(image or builder.reference, str(folders["kind"] / "kind"), str(kubectl), pod_network.ENFORCED, steps, *newer)


class _Builder:
    def __init__(self, request: Request, toolchain: go.Toolchain, wanted: Plan, ticker: Ticker) -> None:
        self._request = request
        self._go = toolchain
        self._plan = wanted
        self._ticker = ticker
        inputs = wanted.image | {
            "files": _artifacts.tree_digest(request.files / "node"),
            "recipe": code_of(node_root) + code_of(components),
        }
        self._image_inputs = inputs
        self.version = wanted.hyperkube["version"]
        self.reference = image_name.name(self.version, _artifacts.key_of(inputs))
        own = _artifacts.key_of(wanted.hyperkube | {"files": inputs["files"]})
        self._agent, self._provisioner = f"{node_root.AGENT}:{own}", f"{node_root.PROVISIONER}:{own}"

    @property
    def artifacts(self) -> list[tuple[str, str, dict[str, str]]]:
        """Step, folder in the cache, and inputs of each artifact."""
        return [
            ("kind", "kind", self._plan.kind),
            ("kubernetes", "hyperkube", self._plan.hyperkube),
            ("containerd", "containerd", self._plan.containerd),
            ("packages", "node-rootfs", self._plan.rootfs),
            ("image", "node-image", self._image_inputs),
        ]

    @staticmethod
    def _kubectl_inputs(image: str) -> dict[str, str]:
        return {"image": image, "machine": platform.machine()}

    def artifacts_with(self, image: str) -> list[tuple[str, str, dict[str, str]]]:
        """Return the artifacts for a pulled image."""
        return [("kind", "kind", self._plan.kind), ("kubectl", "kubectl", self._kubectl_inputs(image))]

    def kubectl_of(self, image: str, env: dict[str, str]) -> _artifacts.Artifact:
        """Extract kubectl from a pulled image: it has the cluster's version and needs no compilation."""
        podman = _command.find("podman", "podman")

        def build(folder: Path, log: Path) -> None:
            container = _command.run([podman, "create", "--network=none", image], deadline=120, env=env).stdout.strip()
            try:
                _command.run([podman, "cp", f"{container}:/usr/bin/kubectl", str(folder / "kubectl")], deadline=120, env=env, log=log)
            finally:
                _command.run([podman, "rm", container], deadline=60, env=env)

        return self._artifact("kubectl", self._kubectl_inputs(image), "extracting kubectl", build)

    def image_exists(self, env: dict[str, str]) -> bool:
        try:
            _command.run([_command.find("podman", "podman"), "image", "exists", self.reference], deadline=60, env=env)
        except CommandFailed as error:
            if error.facts["status"] == 1:
                return False
            raise
        return True

    def _artifact(self, name: str, inputs: dict[str, str], text: str, build: _artifacts.Build) -> _artifacts.Artifact:
        return _artifacts.ensure_shown(self._request.cache, name, inputs, build, self._ticker, f"node image: {text}")

    def hyperkube(self) -> _artifacts.Artifact:
        version = self.version

        def build(folder: Path, log: Path) -> None:
            source = self._request.files / "hyperkube"
            go.download(self._go, source, log)
            major, minor = version.removeprefix("v").split(".")[:2]
            prefix = "k8s.io/component-base/version.git"
            symbols = {f"{prefix}Version": version, f"{prefix}Major": major, f"{prefix}Minor": minor}
            go.build(self._go, source, ".", folder / "hyperkube", log=log, symbols=symbols)
            for program in ("pause", "wait-for-policies"):
                go.build(self._go, source, f"./{program}", folder / program, log=log)
            (folder / "kubectl").symlink_to("hyperkube")

        return self._artifact("hyperkube", self._plan.hyperkube, f"compiling Kubernetes {version}", build)

    def containerd(self) -> _artifacts.Artifact:
        def build(folder: Path, log: Path) -> None:
            source = self._request.files / "containerd"
            go.download(self._go, source, log)
            symbols = {f"{_CONTAINERD}/version.Version": go.program_version(self._go, source, f"{_CONTAINERD}/cmd/containerd")}
            for program in node_root.RUNTIME:
                package, tags = ("./shim", _SHIM_TAGS) if "shim" in program else (f"{_CONTAINERD}/cmd/{program}", "")
                go.build(self._go, source, package, folder / program, log=log, symbols=symbols, tags=tags)

        return self._artifact("containerd", self._plan.containerd, "compiling containerd", build)

    def kind(self) -> _artifacts.Artifact:
        def build(folder: Path, log: Path) -> None:
            go.build(self._go, self._request.files / "modules", "sigs.k8s.io/kind", folder / "kind", log=log)

        return self._artifact("kind", self._plan.kind, "compiling kind", build)

    def rootfs(self) -> _artifacts.Artifact:
        suite = self._request.suite
        return self._artifact(
            "node-rootfs", self._plan.rootfs, f"unpacking Debian {suite}", lambda folder, log: node_root.bootstrap(suite, folder / "root.tar", log)
        )

    def _parts(self, hyperkube: _artifacts.Artifact) -> node_root.Parts:
        files = go.module_folder(self._go, self._request.files / "modules", "sigs.k8s.io/kind") / "images/base/files"
        snapshots = go.module_folder(self._go, self._request.files / "hyperkube", _SNAPSHOTS) / "config/crd"
        own_files = self._request.files / "node"
        return node_root.Parts(hyperkube.path, self.containerd().path, files, own_files, self.version, self._agent, self._provisioner, snapshots)

    @property
    def nodes_are_older(self) -> bool:
        """Whether the cluster exists, and its nodes have another image than the one that is built now."""
        image = choice.image_of(self._request.cluster) if self._request.cluster else None
        return image is not None and image != self.reference

    def pod_network(self, archive: Path | None) -> dict[str, str]:
        """Return the agent for ``kind_cluster``. ``archive``: the folder with its image, if the nodes lack it."""
        manifest = self._request.files / "node/manifests/default-cni.yaml"
        return {"image": self._agent, "archive": str(archive / _IMAGES) if archive else "", "manifest": str(manifest)}

    def volumes(self, archive: Path | None) -> dict[str, str] | None:
        """Return the volume provisioner for ``kind_cluster``, or None if the nodes have it. ``archive``: as for ``upgrade``."""
        if not self.nodes_are_older:
            return None
        return {"image": self._provisioner, "archive": str(archive / _IMAGES) if archive else "", "manifest": str(archive / _MANIFEST) if archive else ""}

    def upgrade(self, archive: Path | None) -> dict[str, Any] | None:
        """Return the upgrade for ``kind_cluster``, or None if the cluster has this version, or the one that the user demands.

        ``archive``: the folder with the images, or None in check mode.
        """
        made = record.opened(self._request.cluster) if self._request.cluster else None
        if made is None or upgrade.current(made) in ("", self.version, self._request.kubernetes_version):
            return None
        hyperkube = _artifacts.place(self._request.cache, "hyperkube", self._plan.hyperkube)
        containerd = _artifacts.place(self._request.cache, "containerd", self._plan.containerd)
        programs = {"usr/bin/hyperkube": str(hyperkube / "hyperkube")} | {f"usr/local/bin/{name}": str(containerd / name) for name in node_root.RUNTIME}
        own = {"kind/services.sh": str(self._request.files / "node/services.sh"), node_root.SERVICES: str(self._request.files / "node/services.conf")}
        return {"version": self.version, "images": str(archive / _IMAGES) if archive else "", "programs": programs | own}

    def images_for_older_nodes(self, hyperkube: _artifacts.Artifact) -> _artifacts.Artifact:
        def build(folder: Path, log: Path) -> None:
            rootfs, parts = self.rootfs(), self._parts(hyperkube)
            with _unpacked(rootfs.path / "root.tar", folder, log) as (root, work):
                node_root.archive_images(root, parts, work, folder / _IMAGES)
            (folder / _MANIFEST).write_text(node_root.provisioner_manifest(parts))

        return self._artifact("node-images", {"agent": self._agent, "recipe": self._image_inputs["recipe"]}, "packing the images of the components", build)

    def image(self, rootfs: Path, hyperkube: _artifacts.Artifact, env: dict[str, str]) -> list[Step]:
        parts = self._parts(hyperkube)

        def build(folder: Path, log: Path) -> None:
            with _unpacked(rootfs, folder, log) as (root, work):
                node_root.assemble(root, parts, work, log)
                _pack(root, folder / "node.tar", log)

        made = self._artifact("node-image", self._image_inputs, "assembling the node", build)
        return [Step("image", made.built, made.seconds), self._import(made.path / "node.tar", env)]

    def _import(self, archive: Path, env: dict[str, str]) -> Step:
        changes = ("ENV container=docker", "STOPSIGNAL SIGRTMIN+3", 'ENTRYPOINT ["/usr/local/bin/entrypoint","/sbin/init"]')
        podman = _command.find("podman", "podman")
        argv = [podman, "import", "--quiet", *(f"--change={change}" for change in changes), str(archive), self.reference]
        text = "node image: importing into podman"
        # Only one process imports the image. The others wait, and find it imported.
        with ExitStack() as notice, _lock.held(archive.parent.parent / "import.lock", self._ticker.waiting(text, notice)), self._ticker.during(text):
            notice.close()
            if self.image_exists(env):
                return Step("import", False, 0.0)
            seconds = _command.run(argv, deadline=600, env=env).seconds
            for key in outdated(archive.parent.parent, archive.parent.name):
                shutil.rmtree(archive.parent.parent / key, ignore_errors=True)
                with suppress(CommandFailed):  # a cluster still uses it
                    _command.run([podman, "image", "rm", image_name.name(self.version, key)], deadline=120, env=env)
        return Step("import", True, seconds)


def outdated(home: Path, current: str) -> list[str]:
    """Return the keys of all node images except the current and the previous one, because each takes as much space as a small system."""
    others = sorted((path for path in home.iterdir() if path.is_dir() and path.name != current and not path.name.startswith(".")), key=_age)
    return [path.name for path in others[:-1]]


def _age(path: Path) -> float:
    return path.stat().st_mtime


@contextmanager
def _unpacked(rootfs: Path, folder: Path, log: Path) -> Iterator[tuple[Path, Path]]:
    """Unpack the Debian packages of a node, and create a folder for temporary files."""
    root, work = folder / "root", folder / "work"
    root.mkdir()
    work.mkdir()
    _command.run(["tar", "-xf", str(rootfs), "--numeric-owner", "-C", str(root)], deadline=300, log=log)
    yield root, work
    shutil.rmtree(root)
    shutil.rmtree(work)


def _pack(root: Path, target: Path, log: Path) -> None:
    kept_out = [f"--exclude=./{name}/*" for name in ("proc", "sys", "dev", "run", "tmp")]
    _command.run(["tar", "-cf", str(target), "--numeric-owner", "--sort=name", *kept_out, "-C", str(root), "."], deadline=600, log=log)


def _pull(image: str, env: dict[str, str], ticker: Ticker) -> Step:
    """Pull an image by digest, unless podman already has it."""
    if "@sha256:" not in image:
        raise InvalidInput(f"kind_node_image {image} has no digest: write <name>@sha256:<64 hex digits>, so that everyone gets the same nodes")
    podman = _command.find("podman", "podman")
    try:
        _command.run([podman, "image", "exists", image], deadline=60, env=env)
    except CommandFailed as error:
        if error.facts["status"] != 1:
            raise
    else:
        return Step("pull", False, 0.0)
    with ticker.during(f"node image: pulling {image}"):
        try:
            seconds = _command.run([podman, "pull", "--quiet", image], deadline=900, env=env).seconds
        except CommandFailed as error:
            raise Unreachable(
                f"the node image could not be pulled; to build it on this machine, set kind_node_image to build\n{error.message}", **error.facts
            ) from error
    return Step("pull", True, seconds)
