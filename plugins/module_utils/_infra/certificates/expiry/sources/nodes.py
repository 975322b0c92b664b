# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the certificates of kubeadm and the kubelet in a node's file system, as accessible from this machine. Key files are not opened."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.host import kubelet_files
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import content, files, kubelet, paths

_PKI = "etc/kubernetes/pki"
_AUTHORITY = f"{_PKI}/ca.crt"
_PATTERNS = (f"{_PKI}/*.crt", f"{_PKI}/etcd/*.crt", "etc/kubernetes/*.conf", f"{kubelet.PKI}/*.crt", f"{kubelet.PKI}/*-current.pem")


def found(root: Path, authorities: tuple[Certificate, ...], row: ObservedCertificate) -> Iterator[ObservedCertificate]:
    """Yield the rows of a node. ``authorities``: those of the cluster. This machine's own root is skipped if it is not a node of the cluster."""
    own = str(root) == "/"
    if not paths.is_there(root / _AUTHORITY):
        if not own:
            yield _other(root, row, f"there is no {_AUTHORITY}, so it is not a node of a kubeadm cluster")
        return
    known = {certificate.fingerprint for certificate in authorities}
    if not known & {certificate.fingerprint for certificate in _certificates(root / _AUTHORITY)}:
        if not own:
            yield _other(root, row, f"its {_AUTHORITY} is not the CA of this cluster, so it is a node of another cluster")
        return
    given = kubelet.serving(root).file
    if given.startswith("/"):
        yield from _file(root, root / given.lstrip("/"), row)
    for pattern in _PATTERNS:
        for each in paths.matching(str(root / pattern)):
            if isinstance(each, OSError):
                yield _other(root, row, f"its folder {each.filename} can't be read: {each.strerror}")
            elif not _repeats(each) and not kubelet.left_behind(each, paths.is_there):
                yield from _file(root, each, row)


def _repeats(path: Path) -> bool:
    """Return whether this is the kubelet's kubeconfig, and refers to a file that a pattern matches as well. Old ones contain a certificate."""
    return path.name == "kubelet.conf" and "client-certificate-data" not in kubelet_files.text(path)


def _file(root: Path, path: Path, row: ObservedCertificate) -> Iterator[ObservedCertificate]:
    row = replace(row, name=f"{row.name} {path}", labels={**row.labels, "path": str(path), "kind": "node"})
    # Skip the cluster's authority, which every kubeconfig repeats.
    return (each for each in files.of_file(_within(root, path), row) if each.labels["kind"] != "cluster")


def _within(root: Path, path: Path) -> Path:
    """Follow a link on the node. An absolute target begins at the node's root, not at this machine's."""
    try:
        target = path.readlink()
    except OSError:
        return path
    return root / str(target).lstrip("/") if target.is_absolute() else path.parent / target


def _certificates(path: Path) -> tuple[Certificate, ...]:
    try:
        chains = content.parse(paths.content(path)).chains
    except paths.Unreadable:
        return ()
    return tuple(certificate for chain in chains for certificate in chain.certificates)


def _other(root: Path, row: ObservedCertificate, text: str) -> ObservedCertificate:
    return replace(row, name=f"{row.name} node files {root}", labels={**row.labels, "path": str(root), "kind": "node"}, problems=(Problem("missing", text),))
