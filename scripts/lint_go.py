# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the project's Go packages with gofmt or go vet: python scripts/lint_go.py gofmt|vet"""

from __future__ import annotations

import os
import subprocess
import sys
from collections import defaultdict
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parent.parent
sys.path.append(str(CHECKOUT / "collections"))

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache  # noqa: E402  # found by the line above
from ansible_collections.slipway.platform.plugins.module_utils._images.go import go  # noqa: E402
from tiers import changes  # noqa: E402

# These packages are older than the checks, and vet would compile Kubernetes for some of them. Add none.
UNCHECKED = {
    "benchmarks/certificates/tls",
    "benchmarks/promotion/proxy",
    "benchmarks/promotion/referrers",
    "roles/kind/files/containerd/shim",
    "roles/kind/files/hyperkube",
    "roles/kind/files/hyperkube/snapshots",
    "roles/observability/files/metrics-server",
    "roles/observability/files/otlp",
    "roles/observability/files/victoria/log-agent",
    "tests/conformance/suite",
    "tests/login/apiserver",
    "tests/network_policies",
    "tests/support/login",
}


def main(check: str) -> int:
    sources = [CHECKOUT / name for name in changes.files(CHECKOUT) if name.endswith(".go") and name.rpartition("/")[0] not in UNCHECKED]
    if not sources:
        return 0
    toolchain = go.find(build_cache.cache_dir())
    environ = {**os.environ, **toolchain.env}
    if check == "gofmt":
        root = subprocess.run([toolchain.go, "env", "GOROOT"], env=environ, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()
        done = subprocess.run([Path(root, "bin/gofmt"), "-d", *sources], stdout=subprocess.PIPE, text=True, check=False)
        print(done.stdout, end="")
        return int(bool(done.returncode or done.stdout))
    packages: dict[Path, set[Path]] = defaultdict(set)
    for source in (each for each in sources if "//go:build extension" not in each.read_text()):  # those are no package by themselves
        packages[next(folder for folder in source.parents if (folder / "go.mod").exists())].add(source.parent)
    return any(
        subprocess.run([toolchain.go, "vet", *go.FLAGS, *sorted(folders)], cwd=module, env=environ, check=False).returncode != 0
        for module, folders in packages.items()
    )


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if sys.argv[1:] in (["gofmt"], ["vet"]) else __doc__)
