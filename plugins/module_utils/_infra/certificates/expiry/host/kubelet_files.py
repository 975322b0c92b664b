# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the files with a kubelet's settings."""

from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import paths

PKI = "var/lib/kubelet/pki"
_CONFIGURATIONS = ("var/lib/kubelet/config.yaml", "etc/kubernetes/kubelet-config.yaml", "etc/kubernetes/kubelet/config.json")  # kubeadm, Kubespray, EKS
# Flags take precedence over the configuration, and later ones over earlier ones.
_FLAGS = ("etc/systemd/system/kubelet.service", "etc/systemd/system/kubelet.service.d/*.conf", "var/lib/kubelet/kubeadm-flags.env", "etc/*/kubelet")
_SETTING = re.compile(r"""^[^#\n]*?\b(serverTLSBootstrap|tlsCertFile)["']?\s*:[ \t]*([^\s,}]*)""", re.MULTILINE)
_FLAG = re.compile(r"""--rotate-server-certificates(?:=\w+)?|--tls-cert-file[= ][^\s"']+""")


def root_of(path: Path) -> Path | None:
    """Return the root folder of the node if this is a kubelet's own file."""
    folder = path.absolute().parent
    is_own = path.name.startswith("kubelet") and str(folder).endswith(f"/{PKI}")
    return folder.parents[PKI.count("/")] if is_own else None


def settings(root: Path) -> tuple[str, str]:
    """Return the configuration and the flags of the node with this root folder."""
    configuration = next(filter(None, (text(root / name) for name in _CONFIGURATIONS)), "")
    files = [path for pattern in _FLAGS for path in paths.matching(str(root / pattern)) if isinstance(path, Path)]
    lines = [line for path in files for line in text(path).splitlines()]
    return configuration, "\n".join(line for line in lines if not line.lstrip().startswith("#"))


def public_settings(root: Path) -> tuple[str, str]:
    """Return only the settings about certificates, because others may be credentials."""
    configuration, flags = settings(root)
    apart = configuration.replace(",", "\n")  # JSON may have a single line
    lines = ["kind: KubeletConfiguration", *(f"{name}: {value}" for name, value in _SETTING.findall(apart))]
    return "\n".join(lines) if configuration else "", " ".join(_FLAG.findall(flags))


def text(path: Path) -> str:
    """Return the content of a file; "" if it can't be read."""
    try:
        return paths.content(path).decode(errors="replace")
    except paths.Unreadable:
        return ""
