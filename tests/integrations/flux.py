# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real source-controller and kustomize-controller as processes, with a git server on loopback."""

from __future__ import annotations

import socket
import subprocess
import time
from contextlib import ExitStack, contextmanager
from pathlib import Path

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import declaration as gitops
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import sync
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pullers import Puller
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import KUSTOMIZATION
from integrations.world import World
from support.packages import packaged
from support.repository import Repository
from support.waiting import until

NAMESPACE, ROOT = "flux-system", "slipway-neighbours"
LOGIN = {"username": "flux", "password": "planted-0123456789"}
_CONTROLLERS = ("source-controller", "kustomize-controller")


class Flux(Repository):
    url = ""

    def __init__(self, world: World, folder: Path) -> None:
        super().__init__(folder)
        self.world, self.login_files = world, {key: str(folder / key) for key in LOGIN}
        for key, value in LOGIN.items():
            (folder / key).write_text(value)

    def settings(self, *charts, **tree):
        """Return the variables with which `site.yml --tags charts,release` points this Flux at the tree, and writes that."""
        own = {"path": str(self.clone), "controller": "flux", "install": True, "repository": self.url, "login_files": self.login_files}
        return {"slipway_tree": own | tree, "slipway_charts": [{"name": "flux", "install": False}, *charts]}

    def push(self, message: str = "state") -> str:
        """Commit and push, and tell Flux so, as a webhook would."""
        commit = super().push(message)
        notice = {"metadata": {"annotations": {"reconcile.fluxcd.io/requestedAt": str(time.time())}}}
        for each in self.world.client.find(sync.REPOSITORY, NAMESPACE):
            self.world.client.merge(sync.REPOSITORY, NAMESPACE, each["metadata"]["name"], notice)
        return commit

    def parts(self):
        return {each["metadata"]["name"].removeprefix(ROOT): each for each in self.world.client.find(KUSTOMIZATION, NAMESPACE)}

    def arrived(self, *suffixes: str) -> None:
        """Wait until these Kustomizations, such as ".hello", or else all of them, are ready with the newest commit."""
        commit = self.git("rev-parse", "HEAD")

        def done(part) -> bool:
            status = part.get("status") or {}
            return status.get("lastAppliedRevision", "").endswith(commit) and status.get("observedGeneration") == part["metadata"]["generation"]

        def all_done() -> bool:
            parts = self.parts()
            return all(name in parts and done(parts[name]) for name in suffixes or {"-parts", *parts})

        until(all_done, 600, f"Flux to apply {commit}: see kustomize-controller.log in {self.world.state}")


def _definitions(world: World):
    """The CRDs of the two controllers, and that of HelmRelease as Flux's command line has it: helm-controller is no Go module that resolves."""
    files = [file for name in _CONTROLLERS for file in (world.module_folder(f"github.com/fluxcd/{name}") / "config/crd/bases").glob("*.yaml")]
    export = [packaged("flux"), "install", "--export", "--components=source-controller,helm-controller"]
    exported = yaml.load_all(subprocess.run(export, capture_output=True, text=True, check=True).stdout, yaml.CSafeLoader)
    helm = [each for each in exported if each["metadata"]["name"] == "helmreleases.helm.toolkit.fluxcd.io"]
    return [*(yaml.load(file.read_text(), yaml.CSafeLoader) for file in files), *helm]


def _address() -> str:
    with socket.create_server(("127.0.0.1", 0)) as held:
        return f"127.0.0.1:{held.getsockname()[1]}"


def _remove(world: World, objects) -> None:
    """Delete Flux's objects while its controllers can end their finalizers. The services stay, and runs manage them again."""
    client = world.client
    sync.leave(client, Puller("flux", "neighbours", "", world.result("release")["namespace"]), False)
    for each in objects:
        kind = client.kind(each["apiVersion"], each["kind"])
        client.delete(kind, None, each["metadata"]["name"])
    for each in objects:
        until(lambda each=each: not client.get(client.kind(each["apiVersion"], each["kind"]), None, each["metadata"]["name"]), 600, "Flux's objects to go")
    client.forget_kinds()


@contextmanager
def running_flux(world: World, folder: Path):
    """Afterwards the cluster has no Flux. Its services are those of the last commit, until `site.yml --tags release` applies others."""
    flux, storage = Flux(world, folder), _address()
    objects = [*_definitions(world), {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAMESPACE}}]
    for each in objects:
        world.apply(each)
    until(lambda: world.client.forget_kinds() or world.client.kind("helm.toolkit.fluxcd.io/v2", "HelmRelease"), 600, "the CRDs")
    (folder / "artifacts").mkdir()
    own = {
        "source-controller": [f"--storage-path={folder / 'artifacts'}", f"--storage-addr={storage}", f"--storage-adv-addr={storage}"],
        "kustomize-controller": gitops.ARGUMENTS,
    }
    with ExitStack() as stack:
        flux.url = stack.enter_context(flux.served(":".join(LOGIN.values())))
        for name, arguments in own.items():
            argv = [world.program(name), "--metrics-addr=0", f"--health-addr={_address()}", *arguments]
            stack.enter_context(world.process(argv, RUNTIME_NAMESPACE=NAMESPACE))
        stack.callback(_remove, world, objects)
        yield flux
