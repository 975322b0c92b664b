# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognize the files that a kubelet has left behind. It never deletes a certificate, so these expire without harm."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KUBECONFIG, Unreadable
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.host import kubelet_files

PKI = kubelet_files.PKI
_CLIENT, _SERVER, _SELF_SIGNED = "kubelet-client-current.pem", "kubelet-server-current.pem", "kubelet.crt"
_DATED = re.compile(r"(kubelet-(?:client|server))-\d{4}(?:-\d\d){5}\.pem")
_ROTATES = re.compile(r"--rotate-server-certificates(?:=(\w+))?")
_GIVEN = re.compile(r"""--tls-cert-file[= ]([^\s"']+)""")


@dataclass(frozen=True)
class Serving:
    """The origin of the certificate that a kubelet serves. ``rotates``: the cluster signs it; None if unknown. ``file``: its path on the node, or ""."""

    rotates: bool | None = None
    file: str = ""

    def left_behind(self, name: str, exists: Callable[[str], bool]) -> bool:
        """Return whether the kubelet no longer uses this file of ``PKI``. ``exists``: asks for another file there."""
        rotates = exists(_SERVER) if self.rotates is None else self.rotates
        if self.file == f"/{PKI}/{name}":
            return False
        if dated := _DATED.fullmatch(name):
            return exists(f"{dated[1]}-current.pem")  # a link to the one in use
        return {_SELF_SIGNED: rotates or bool(self.file), _SERVER: not rotates, "kubelet-client.crt": exists(_CLIENT)}.get(name, False)


def serving(root: Path) -> Serving:
    """Read the kubelet's settings on the node with this root folder."""
    return _parsed(*kubelet_files.settings(root))


def _parsed(written: str, flags: str) -> Serving:
    try:
        settings = _yaml.read_one(written.encode(), "it", KUBECONFIG) if written else None
    except Unreadable:
        settings = None
    known = settings if isinstance(settings, Mapping) else {}
    rotates = [bool(known.get("serverTLSBootstrap")) if known else None, *(value.lower() not in ("false", "f", "0") for value in _ROTATES.findall(flags))]
    return Serving(rotates[-1], str([known.get("tlsCertFile") or "", *_GIVEN.findall(flags)][-1]))


def left_behind(
    path: Path,
    among: Callable[[Path], bool],
    settings: Callable[[Path], tuple[str, str]] = kubelet_files.settings,
) -> bool:
    """Return whether this is a file that a kubelet no longer uses. ``among``: whether another file is checked, so that it can stand for this one."""
    folder = path.absolute().parent
    if path.name == "bootstrap-kubelet.conf":
        return among(folder / "kubelet.conf")
    if not path.name.startswith("kubelet"):
        return False
    root = kubelet_files.root_of(path)
    known = _parsed(*settings(root)) if root else Serving()
    return known.left_behind(path.name, lambda name: among(folder / name))
