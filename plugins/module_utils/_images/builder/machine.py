# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read this machine's settings for package registries. A build uses them, but they must not remain in the image or its history."""

from __future__ import annotations

import ast
import os
import re
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed

# Path of the certificate bundle inside a build: Debian's default, which every client there reads.
BUNDLE_INSIDE = "/etc/ssl/certs/ca-certificates.crt"
_BUNDLES = ("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE", "PIP_CERT")
_ADDED = (Path("/usr/local/share/ca-certificates"), Path("/etc/pki/ca-trust/source/anchors"))
_LINE = re.compile(r"(?P<section>[\w:-]+)\.(?P<name>[\w-]+)=(?P<value>'.*'|\".*\")")
_CONNECTION = ("index-url", "extra-index-url", "find-links", "trusted-host", "proxy", "timeout", "default-timeout", "retries", "no-index", "client-cert")


def pip_conf(listing: str) -> str:
    """Convert the output of ``pip config list`` into a pip.conf with the connection settings. Paths on this machine are left out."""
    settings: dict[str, str] = {}
    for line in listing.splitlines():
        match = _LINE.fullmatch(line)
        if match and match["name"] in _CONNECTION:
            value = str(ast.literal_eval(match["value"]))
            kept = [part for part in value.split() if not part.startswith(("/", ".", "file:"))]
            if kept:
                # Later lines take precedence: pip lists the environment last.
                settings[match["name"]] = "\n    ".join(kept)
    settings["cert"] = BUNDLE_INSIDE
    settings["disable-pip-version-check"] = "true"
    return "[global]\n" + "".join(f"{name.replace('default-timeout', 'timeout')} = {value}\n" for name, value in sorted(settings.items()))


def read_pip_settings() -> str:
    """Return pip's settings on this machine, from its files and its environment; "" without pip."""
    try:
        return command.run([sys.executable, "-m", "pip", "--disable-pip-version-check", "config", "list"], deadline=60).stdout
    except CommandFailed:
        return ""


def bundle(env: Mapping[str, str] = os.environ) -> Path | None:
    """Return the file with the certificates that this machine trusts."""
    candidates = [env[name] for name in _BUNDLES if env.get(name)] + [BUNDLE_INSIDE, "/etc/pki/tls/certs/ca-bundle.crt"]
    return next((Path(name) for name in candidates if Path(name).is_file()), None)


def has_own_cas(env: Mapping[str, str] = os.environ, folders: Sequence[Path] = _ADDED) -> bool:
    """Tell whether this machine may trust more than the public authorities."""
    is_changed = any(env.get(name) for name in _BUNDLES) or any(any(each.glob("*")) for each in folders)
    return is_changed and bundle(env) is not None
