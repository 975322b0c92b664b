# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of a node image. Each is built or downloaded once for its inputs, and kept in the cache.

A part knows its folder before it exists, so check mode and a real run describe a cluster with the same code.
"""

from __future__ import annotations

import ast
import inspect
import platform
import re
import shutil
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from types import ModuleType

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.apt import apt
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch, pins
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import rootfs
from ansible_collections.slipway.platform.plugins.module_utils._images.go import go
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import components, image_name, node_root

ARCHIVE, MANIFEST = "images.tar", "manifest.yaml"
"""Files of the parts that go into a running cluster."""
_CONTAINERD = "github.com/containerd/containerd/v2"
_SHIM_TAGS = "no_grpc"
"""As in containerd's own releases: a shim runs for each pod, and is smaller without gRPC."""
_SNAPSHOTS = "github.com/kubernetes-csi/external-snapshotter/client/v8"
PACKAGED = ("kubernetes-server", "kubernetes-node", "kubernetes-client", "coredns", "etcd", "containerd")


@dataclass(frozen=True)
class CachedBuild:
    """A folder of the cache, which exists after ``make``. ``step``: its name in the module's result."""

    step: str
    path: Path
    make: Callable[[], build_cache.Artifact]


@dataclass(frozen=True)
class Kubernetes:
    """Kubernetes with etcd, CoreDNS and containerd. ``origin``: see ``image_name``. ``programs``: name -> file in one of the ``parts``."""

    origin: str
    version: str
    parts: tuple[CachedBuild, ...]
    programs: Mapping[str, Path]


@dataclass(frozen=True)
class Addon:
    """A program of ours for a running cluster: its image, and the part with the ``ARCHIVE`` of that image."""

    image: str
    part: CachedBuild


def source_version(files: Path) -> str:
    """Return the version of Kubernetes in go.mod, which is the only one that can be compiled."""
    found = re.search(r"^require k8s\.io/kubernetes (v\S+)$", (files / "hyperkube/go.mod").read_text(), re.MULTILINE)
    if found is None:
        raise InvalidInput(f"{files / 'hyperkube/go.mod'} does not require k8s.io/kubernetes")
    return found[1]


def code_of(recipe: ModuleType) -> str:
    """Return the code of a recipe without comments, docstrings and imports, which must not cause a new build."""
    tree = ast.parse(inspect.getsource(recipe))
    for node in ast.walk(tree):
        if isinstance(node, ast.Module | ast.ClassDef | ast.FunctionDef) and ast.get_docstring(node, clean=False) is not None:
            del node.body[0]
    tree.body = [node for node in tree.body if not isinstance(node, ast.Import | ast.ImportFrom)]
    return ast.unparse(tree)


class Workshop:
    """Describes the parts. ``files``: the role's folder files/. ``suite``: the nodes' Debian release."""

    def __init__(self, files: Path, suite: str, cache: Path, ticker: Ticker) -> None:
        self._files = files
        self._own = files / "node"
        self._suite = suite
        self._cache = cache
        self._ticker = ticker

    def part(
        self,
        step: str,
        folder: str,
        inputs: Mapping[str, str],
        text: str,
        build: build_cache.Build,
    ) -> CachedBuild:
        """Describe a part in ``folder`` of the cache. ``text`` is shown while it is built."""
        inputs = {**inputs, "machine": platform.machine()}
        place = build_cache.place(self._cache, folder, inputs)
        return CachedBuild(step, place, lambda: build_cache.ensure_shown(self._cache, folder, inputs, build, self._ticker, f"node image: {text}"))

    @cached_property
    def _go(self) -> go.Toolchain:
        return go.find(self._cache)

    def _source(self, module: str) -> dict[str, str]:
        return {"source": go.source_digest(self._files / module), "go": self._go.version}

    def _compiled(self, step: str, module: str, packages: Mapping[str, str]) -> CachedBuild:
        """Describe programs of a Go module. ``packages``: the package of each program, by its name."""

        def build(folder: Path, log: Path) -> None:
            for name, package in packages.items():
                go.build(self._go, self._files / module, package, folder / name, log=log)

        return self.part(step, step, self._source(module), f"compiling {step}", build)

    @cached_property
    def kind(self) -> CachedBuild:
        return self._compiled("kind", "modules", {"kind": "sigs.k8s.io/kind"})

    @cached_property
    def agents(self) -> CachedBuild:
        return self._compiled("agents", "agents", {"agents": ".", **{name: f"./{name}" for name in ("pause", "wait-for-policies", "probe")}})

    @cached_property
    def debian(self) -> CachedBuild:
        """The Debian packages of a node, as root.tar."""
        recipe = rootfs.Recipe(self._suite, "distroless", node_root.PACKAGES, (), [("/bin/sh", "-ec", node_root.SET_UP)])

        def build(folder: Path, log: Path) -> None:
            rootfs.assemble(recipe, folder, self._cache / apt.ARCHIVES, log)

        return self.part(
            "packages",
            "node-rootfs",
            {"suite": self._suite, "packages": " ".join(recipe.packages), "script": node_root.SET_UP},
            f"unpacking Debian {self._suite}",
            build,
        )

    @cached_property
    def compiled(self) -> Kubernetes:
        version = source_version(self._files)

        def hyperkube(folder: Path, log: Path) -> None:
            source = self._files / "hyperkube"
            go.download(self._go, source, log)
            major, minor = version.removeprefix("v").split(".")[:2]
            prefix = "k8s.io/component-base/version.git"
            symbols = {f"{prefix}Version": version, f"{prefix}Major": major, f"{prefix}Minor": minor}
            go.build(self._go, source, ".", folder / "hyperkube", log=log, symbols=symbols)
            (folder / "kubectl").symlink_to("hyperkube")

        def containerd(folder: Path, log: Path) -> None:
            source = self._files / "containerd"
            go.download(self._go, source, log)
            symbols = {f"{_CONTAINERD}/version.Version": go.program_version(self._go, source, f"{_CONTAINERD}/cmd/containerd")}
            for program in node_root.RUNTIME:
                package, tags = ("./shim", _SHIM_TAGS) if "shim" in program else (f"{_CONTAINERD}/cmd/{program}", "")
                go.build(self._go, source, package, folder / program, log=log, symbols=symbols, tags=tags)

        binary = self.part("kubernetes", "hyperkube", self._source("hyperkube"), f"compiling Kubernetes {version}", hyperkube)
        runtime = self.part("containerd", "containerd", self._source("containerd") | {"shim": _SHIM_TAGS}, "compiling containerd", containerd)
        programs = dict.fromkeys(node_root.PROGRAMS, binary.path / "hyperkube") | {name: runtime.path / name for name in node_root.RUNTIME}
        return Kubernetes(image_name.BUILD, version, (binary, runtime), programs)

    @cached_property
    def packaged(self) -> Kubernetes:
        parts = tuple(self._package(name) for name in PACKAGED)
        programs = {name: part.path / name for part in parts for name in pins.PACKAGES[part.step].programs}
        return Kubernetes(image_name.PACKAGES, f"v{fetch.version('kubernetes-server')}", parts, programs)

    def _package(self, name: str) -> CachedBuild:
        return CachedBuild(name, fetch.place(name, self._cache), lambda: fetch.ensure(name, self._cache, self._ticker))

    @cached_property
    def _recipe(self) -> dict[str, str]:
        """The inputs of everything that is packed from our agents and files."""
        return {"agents": self.agents.path.name, "files": build_cache.tree_digest(self._own), "recipe": code_of(node_root) + code_of(components)}

    def _tagged(self, repository: str) -> str:
        # Without the recipe, so that a change to it restarts no agent.
        return f"{repository}:{build_cache.key_of({name: self._recipe[name] for name in ('agents', 'files')})}"

    def _node(self, kubernetes: Kubernetes) -> node_root.Parts:
        for part in (self.agents, *kubernetes.parts):
            part.make()
        kind_files = go.module_folder(self._go, self._files / "modules", "sigs.k8s.io/kind") / "images/base/files"
        images = {repository: self._tagged(repository) for repository in (node_root.AGENT, node_root.PROVISIONER)}
        return node_root.Parts(kubernetes.origin, kubernetes.version, kubernetes.programs, self.agents.path, images, kind_files, self._own)

    def _inputs(self, kubernetes: Kubernetes) -> dict[str, str]:
        return self._recipe | {part.step: part.path.name for part in (self.kind, self.debian, *kubernetes.parts)}

    @contextmanager
    def _unpacked(self, folder: Path, log: Path) -> Iterator[Path]:
        """Unpack the Debian packages of a node for the time of the block."""
        root = folder / "root"
        root.mkdir()
        node_root.unpack(self.debian.make().path / "root.tar", root, log)
        yield root
        shutil.rmtree(root)

    def node(self, kubernetes: Kubernetes) -> CachedBuild:
        """Describe the whole file system of a node, as node.tar."""

        def build(folder: Path, log: Path) -> None:
            with self._unpacked(folder, log) as root:
                node_root.assemble(root, self._node(kubernetes), log)
                node_root.pack(root, folder / "node.tar", log)

        home = "node-image" if kubernetes.origin == image_name.BUILD else f"node-image-{kubernetes.origin}"
        return self.part("image", home, self._inputs(kubernetes), "assembling the node", build)

    def components(self, kubernetes: Kubernetes) -> CachedBuild:
        """Describe the images of Kubernetes' components, for the upgrade of a cluster."""

        def build(folder: Path, log: Path) -> None:
            with self._unpacked(folder, log) as root:
                node_root.archive_for_upgrade(root, self._node(kubernetes), folder / ARCHIVE)

        return self.part("images", "node-images", self._inputs(kubernetes), "packing the images of the components", build)

    @cached_property
    def pod_network(self) -> Addon:
        image = self._tagged(node_root.AGENT)

        def build(folder: Path, log: Path) -> None:
            with self._unpacked(folder, log) as root:
                layers = {"agents": node_root.agents_layer(self.agents.make().path), "nftables": node_root.nftables_layer(root)}
                components.archive([node_root.component(image)], layers, folder / ARCHIVE)

        return Addon(image, self.part("pod-network", "node-addons", self._recipe | {"image": image}, "packing the pod network agent", build))

    @cached_property
    def provisioner(self) -> Addon:
        image = self._tagged(node_root.PROVISIONER)

        def build(folder: Path, _log: Path) -> None:
            components.archive([node_root.component(image)], {"agents": node_root.agents_layer(self.agents.make().path)}, folder / ARCHIVE)
            (folder / MANIFEST).write_text(node_root.manifest(self._own, image))

        return Addon(image, self.part("volume-provisioner", "node-addons", self._recipe | {"image": image}, "packing the volume provisioner", build))

    @cached_property
    def snapshots(self) -> Addon:
        """Upstream's controllers of snapshots. They take minutes to compile, unless Kubernetes was compiled before."""
        program = self._compiled("snapshots", "hyperkube", {"snapshots": "./snapshots"})
        image = f"{node_root.SNAPSHOTS}:{build_cache.key_of({'program': program.path.name, 'files': self._recipe['files']})}"

        def build(folder: Path, _log: Path) -> None:
            layer = components.Layer({"usr/local/bin/snapshots": program.make().path / "snapshots"}, {}, {})
            components.archive([node_root.component(image)], {"snapshots": layer}, folder / ARCHIVE)
            definitions = go.module_folder(self._go, self._files / "hyperkube", _SNAPSHOTS) / "config/crd"
            kinds = [path.read_text() for path in sorted(definitions.glob("snapshot.storage.k8s.io_*.yaml"))]
            (folder / MANIFEST).write_text("\n---\n".join([*kinds, node_root.manifest(self._own, image)]))

        return Addon(image, self.part("snapshots", "node-addons", self._recipe | {"image": image}, "packing the controllers of snapshots", build))
