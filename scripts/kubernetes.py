# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move the embedded cluster, and the programs that share its modules, to another version of Kubernetes.

python scripts/kubernetes.py v1.36.9

Run `make test` afterwards. A new minor version may also need newer versions of etcd, CoreDNS and containerd (roles/kind/files/*/go.mod).
"""

from __future__ import annotations

import re
import sys
from pathlib import Path

import yaml

CHECKOUT = Path(__file__).resolve().parent.parent
sys.path.append(str(CHECKOUT / "collections"))

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, command  # noqa: E402  # found by the line above
from ansible_collections.slipway.platform.plugins.module_utils._images.go import go  # noqa: E402

DEFAULTS = CHECKOUT / "roles/kind/defaults/main.yml"
CLUSTER = CHECKOUT / "roles/kind/files/hyperkube"
TESTS = (CHECKOUT / "tests/network_policies",)
REQUIRED = re.compile(r"^\s+(\S+) (v\S+)", re.MULTILINE)


def modules(folder: Path) -> dict[str, str]:
    """Return the version of each module that a go.mod names."""
    return dict(REQUIRED.findall((folder / "go.mod").read_text()))


def replace(path: Path, old: str, new: str) -> None:
    path.write_text(path.read_text().replace(old, new))


def main() -> int:
    new = sys.argv[1] if len(sys.argv) == 2 else ""
    if not re.fullmatch(r"v1\.\d+\.\d+", new):
        print("usage: python scripts/kubernetes.py v1.<minor>.<patch>", file=sys.stderr)
        return 2
    old = yaml.safe_load(DEFAULTS.read_text())["kind_kubernetes_version"]
    toolchain = go.find(build_cache.cache_dir())
    programs = [path.parent for path in sorted(CHECKOUT.glob("roles/*/files/*/go.mod")) if f"k8s.io/client-go v0{old[2:]}" in path.read_text()]
    for folder in [CLUSTER, *(folder for folder in programs if folder != CLUSTER), *TESTS]:
        for version in (old, f"v0{old[2:]}"):
            replace(folder / "go.mod", f" {version}", f" {version.replace(old[2:], new[2:])}")
        shared = modules(CLUSTER)
        argv = [f"-require={name}@{shared[name]}" for name in modules(folder) if name in shared]
        command.run([toolchain.go, "mod", "edit", *argv], deadline=60, env=toolchain.env, cwd=folder)
        command.run([toolchain.go, "mod", "tidy"], deadline=900, env=toolchain.env, cwd=folder)
    for path in (DEFAULTS, CHECKOUT / "roles/kind/meta/argument_specs.yml"):
        replace(path, old, new)
    print(f"Kubernetes {old} is {new} now. Set __kind_upstream_image (roles/kind/vars/main.yml) to kind's image of this version, and run: make docs test")
    return 0


if __name__ == "__main__":
    sys.exit(main())
