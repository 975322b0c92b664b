# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the certificates that Slipway created for an environment: those of its authority and services, and in the kubeconfig of its cluster.

Keys are never opened, neither those of the certificates nor those that sign images, which do not expire.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import OwnPart, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import Context
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import files, paths

_CALLED = {"ca": "certificate authority", "ca-next": "next certificate authority", "ca-previous": "previous certificate authority"}


def collect(parts: Sequence[OwnPart], request: Request, context: Context) -> Iterator[ObservedCertificate]:  # noqa: ARG001  as every source
    """Yield the certificates in the folders of environments (``.slipway/<environment>``), each named after its owner."""
    for part in parts:
        folder = paths.expanded(part.path)
        environment = folder.absolute().name
        row = ObservedCertificate("own", environment, {"path": str(folder), "environment": environment}, thresholds=part.thresholds)
        made = 0
        for each in _inside(folder, row):
            made += 1
            yield each
        if not made:
            text = "it has no certificates" if paths.is_folder(folder) else "there is no such folder"
            yield replace(row, problems=(Problem("missing", f"{text}; create this environment first, or correct the path"),))


def _inside(folder: Path, row: ObservedCertificate) -> Iterator[ObservedCertificate]:
    for each in paths.matching(f"{folder}/tls/*.crt"):
        if isinstance(each, OSError):
            yield replace(row, problems=(Problem("unreadable", f"its folder tls can't be read: {each.strerror}"),))
        else:
            yield from _file(each, each.stem, row)
    if paths.is_there(folder / "kubeconfig"):
        yield from _file(folder / "kubeconfig", "kubeconfig", row)


def _file(path: Path, kind: str, row: ObservedCertificate) -> Iterator[ObservedCertificate]:
    row = replace(row, name=f"{row.name} {_CALLED.get(kind, kind)}", labels={**row.labels, "path": str(path), "kind": kind})
    if path.is_symlink():  # Slipway creates no links, and a link could point to a key
        yield replace(row, problems=(Problem("unreadable", "it is a link, which Slipway never creates here; replace it with the file itself"),))
    else:
        yield from files.of_file(path, row)
