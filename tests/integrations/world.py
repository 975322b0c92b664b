# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The environment of `make neighbours-test`, and the real programs of its integrations."""

from __future__ import annotations

import os
import subprocess
from contextlib import contextmanager
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._images.go import go
from support.go import program
from support.standing import Standing
from support.tree import CHECKOUT

HERE = Path(__file__).parent
# These programs share a Go module, so Kubernetes' libraries compile once. Flagger needs older libraries, and has its own module.
PROGRAMS = {
    "source-controller": "github.com/fluxcd/source-controller",
    "kustomize-controller": "github.com/fluxcd/kustomize-controller",
    "flagger": "github.com/fluxcd/flagger/cmd/flagger",
    "loadtester": "github.com/fluxcd/flagger/cmd/loadtester",
    "external-dns": "sigs.k8s.io/external-dns",
    "velero": "github.com/vmware-tanzu/velero/cmd/velero",
    "velero-plugin-for-aws": "github.com/vmware-tanzu/velero-plugin-for-aws/velero-plugin-for-aws",
}


def _pins(package: str) -> Path:
    return HERE / ("flagger" if package.startswith("github.com/fluxcd/flagger") else "programs")


class World(Standing):
    def __init__(self) -> None:
        super().__init__(HERE / "hosts.yml", CHECKOUT / ".slipway/neighbours")

    def find(self, *arguments, **options):
        self.client.forget_kinds()  # the tests install and remove CRDs
        return super().find(*arguments, **options)

    @staticmethod
    def program(name: str) -> Path:
        return program(_pins(PROGRAMS[name]), name, PROGRAMS[name])

    @staticmethod
    def module_folder(module: str) -> Path:
        """Return the files of a program's Go module, such as its CRDs and its chart."""
        return go.module_folder(go.find(build_cache.cache_dir()), _pins(module), module)

    @contextmanager
    def process(self, argv, **environ):
        """Run a program against the cluster, without the user's settings. Its output goes to <program>.log in the state folder."""
        own = {"PATH": os.environ["PATH"], "HOME": str(self.state), "KUBECONFIG": str(self.kubeconfig), "AWS_EC2_METADATA_DISABLED": "true"}
        with (self.state / f"{Path(argv[0]).name}.log").open("w") as log:
            started = subprocess.Popen(list(map(str, argv)), env=own | environ, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        try:
            yield started
        finally:
            started.terminate()
            try:
                started.wait(20)
            except subprocess.TimeoutExpired:
                started.kill()
                started.wait()
