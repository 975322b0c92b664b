# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn each way to name a cluster into a single kubeconfig. The ways and their defaults are those of kubernetes.core."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from copy import deepcopy
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KUBECONFIG, read_file

Config = dict[str, Any]

_OF_CLUSTER = {"host": "server", "ca_cert": "certificate-authority", "proxy": "proxy-url"}
_OF_USER = {"api_key": "token", "client_cert": "client-certificate", "client_key": "client-key"}
OPTIONS = ("context", "validate_certs", *_OF_CLUSTER, *_OF_USER)
"""Those beside ``kubeconfig``."""
_OLD_NAMES = {"ca_cert": "ssl_ca_cert", "client_cert": "cert_file", "client_key": "key_file", "validate_certs": "verify_ssl"}
_FILES = ("certificate-authority", "client-certificate", "client-key", "tokenFile")
_SECTIONS = {"clusters": "cluster", "users": "user", "contexts": "context"}
_POD_ACCOUNT = Path("/var/run/secrets/kubernetes.io/serviceaccount")


def kubeconfig(options: Mapping[str, Any], environ: Mapping[str, str]) -> Path | Config:
    """Return the file, if a single one says everything, or else the content of a new one.

    The variables ``K8S_AUTH_*`` fill the options that are not given.
    """
    for name in ("K8S_AUTH_IMPERSONATE_USER", "K8S_AUTH_IMPERSONATE_GROUPS"):
        if environ.get(name):
            raise InvalidInput(f"{name} is set, but this module can't impersonate: unset it, and use that user's login")
    source = options.get("kubeconfig")
    changes = {name: options[name] for name in OPTIONS if options.get(name) not in (None, "")}
    changes = dict(_from_variables(environ)) | changes
    if source is None:
        source = environ.get("K8S_AUTH_KUBECONFIG") or ({} if "host" in changes else _default(environ))
    if isinstance(source, Mapping):
        return _changed(deepcopy(dict(source)), changes)
    whole = _expanded(source)
    files = [whole] if whole.exists() else [_expanded(part) for part in source.split(os.pathsep) if part]
    if len(files) < 2 and not (changes and whole.is_file()):
        return whole
    return _changed(_merged(files, source), changes)


def _expanded(path: str) -> Path:
    return Path(os.path.expandvars(path)).expanduser()


def _from_variables(environ: Mapping[str, str]) -> Iterator[tuple[str, str | bool]]:
    for name in OPTIONS:
        spellings = (name, _OLD_NAMES.get(name, name))
        values = [value for spelling in spellings if (value := environ.get(f"K8S_AUTH_{spelling.upper()}"))]
        if values and name == "validate_certs":
            yield name, values[0].lower() not in ("0", "false", "no", "off")
        elif values:
            yield name, values[0]


def _default(environ: Mapping[str, str]) -> str | Config:
    if environ.get("KUBECONFIG"):
        return environ["KUBECONFIG"]
    usual = Path(environ.get("HOME") or Path.home(), ".kube/config")
    host = environ.get("KUBERNETES_SERVICE_HOST")
    if usual.exists() or not host:
        return str(usual)
    address = f"[{host}]" if ":" in host else host
    server = f"https://{address}:{environ.get('KUBERNETES_SERVICE_PORT', '443')}"
    cluster = {"server": server, "certificate-authority": str(_POD_ACCOUNT / "ca.crt")}
    return _single(server, cluster, {"tokenFile": str(_POD_ACCOUNT / "token")}, {})


def _merged(files: Sequence[Path], source: str) -> Config:
    """As for kubectl, the first file that has a name wins, and a missing file is left out."""
    existing = [file for file in files if file.is_file()]
    if not existing:
        raise InvalidInput(f"none of the kubeconfigs {source} exists: create the cluster first, or name another file")
    merged: Config = {section: [] for section in _SECTIONS}
    for file in existing:
        content = _yaml.read_one(read_file(file, KUBECONFIG), str(file), KUBECONFIG) or {}
        try:
            merged["current-context"] = merged.get("current-context") or content.get("current-context")
            for section, key in _SECTIONS.items():
                entries = content.get(section) or ()
                merged[section] += [entry | {key: _absolute(entry.get(key) or {}, file.parent)} for entry in entries]
        except (AttributeError, TypeError):
            raise InvalidInput(f"{file} is no kubeconfig: check it with kubectl config view") from None
    return merged


def _absolute(settings: Config, folder: Path) -> Config:
    """A kubeconfig names files from its own folder, and the new one lies elsewhere."""
    moved = settings | {name: str(folder.absolute() / settings[name]) for name in _FILES if settings.get(name)}
    command = (settings.get("exec") or {}).get("command", "")
    if os.sep in command:
        moved["exec"] = settings["exec"] | {"command": str(folder.absolute() / command)}
    return moved


def _changed(config: Config, changes: Mapping[str, Any]) -> Config:
    name = changes.get("context") or config.get("current-context")
    context = _entry(config, "contexts", name)
    if not context and ("context" in changes or "host" not in changes):
        known = ", ".join(str(entry.get("name")) for entry in config.get("contexts") or ()) or "none"
        missing = f"no context {name}" if name else "no current context"
        raise InvalidInput(f"the kubeconfig has {missing}: set the option context; it has: {known}")
    cluster = _with(_entry(config, "clusters", context.get("cluster")), changes, _OF_CLUSTER)
    if "validate_certs" in changes:
        cluster["insecure-skip-tls-verify"] = not changes["validate_certs"]
    # A plug-in's token or the kubeconfig's certificate would win over the given identity.
    has_identity = "api_key" in changes or "client_cert" in changes
    user = _with({} if has_identity else _entry(config, "users", context.get("user")), changes, _OF_USER)
    title = changes.get("host") or str(name)
    return _single(title, _absolute(cluster, Path()), _absolute(user, Path()), context)


def _entry(config: Config, section: str, name: str | None) -> Config:
    entries = [entry for entry in config.get(section) or () if entry.get("name") == name]
    return dict(entries[0].get(_SECTIONS[section]) or {}) if entries else {}


def _with(settings: Config, changes: Mapping[str, Any], keys: Mapping[str, str]) -> Config:
    given = {key: changes[option] for option, key in keys.items() if option in changes}
    kept = {key: value for key, value in settings.items() if key.removesuffix("-data") not in given}
    return kept | given


def _single(name: str, cluster: Config, user: Config, context: Config) -> Config:
    parts = {"cluster": cluster, "user": user, "context": context | {"cluster": name, "user": name}}
    sections = {section: [{"name": name, key: parts[key]}] for section, key in _SECTIONS.items()}
    return {"apiVersion": "v1", "kind": "Config", "current-context": name, **sections}
