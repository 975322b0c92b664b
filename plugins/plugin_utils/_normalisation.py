# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Normalise every module's options to the meaning that they have elsewhere in Ansible. The core gets plain paths."""

from __future__ import annotations

import json
import os
import tempfile
from collections.abc import Callable, Collection, Container, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleError
from ansible_collections.slipway.platform.plugins.module_utils._base import variables
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import ROOT
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import VAULT_PASSWORD, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import named

Environ = Mapping[str, str]

_VAULT = b"$ANSIBLE_VAULT;"
# Programs are searched in PATH.
_NOT_FROM_THE_PLAYBOOK = ("helm", "kind", "kubectl", "kubectl_link", "vmalert", "source")
_FIRST_IN_PROJECT = "services.source"
_FILES_BY_NAME = ("keys", "tree.login_files")
"""Dictionaries whose values are files that a module only reads."""
# Modules only read these. A decrypted copy ends with the task, so a path that a container keeps is not among them.
_ONLY_READ = ("_file", "_files", "_cert", "client_key", "secret_files.path", "secrets.file", ".kubeconfig", "openshift")
_KEPT = ("tls.", "registries.", "login.", "kubernetes.kubeconfig", "cluster.kubeconfig")
_CLUSTER_LISTS = ("kubernetes", "cluster")
"""The options of a module that reads several clusters."""
_AWS_GROUPS = ("aws", "ansible.builtin.aws", "amazon.aws.aws")
_K8S_GROUPS = ("k8s", "ansible.builtin.k8s", "kubernetes.core.k8s")
_OF_ACCOUNT = ("region", "profile", "endpoint_url", "endpoint_urls")
_OF_AWS = {
    "access_key": "AWS_ACCESS_KEY_ID",
    "secret_key": "AWS_SECRET_ACCESS_KEY",
    "session_token": "AWS_SESSION_TOKEN",
    "aws_ca_bundle": "AWS_CA_BUNDLE",
}


@contextmanager
def applied(
    spec: Mapping[str, Any],
    params: dict[str, Any],
    search_path: Sequence[str],
    loader: Any,
    is_shipped: bool = False,
) -> Iterator[dict[str, Any]]:
    """Yield the options for the core. Files that are made for it are private, and go afterwards.

    ``is_shipped``: the task is Slipway's own. A forgotten variable must not lead it away from its environment's cluster.
    """
    with ExitStack() as stack:
        files = _Files(search_path, loader, stack, params.get("project_dir") or ".")
        aliases = {alias for option in spec.values() for alias in option.get("aliases", ())}
        plain = files.within(spec, {name: value for name, value in params.items() if name not in aliases}, "")
        environ = {name: value for name, value in os.environ.items() if not (is_shipped and name.startswith("K8S_AUTH_"))}
        plain = _with_clusters(spec, plain, files, environ)
        if "secret_key" in spec:
            stack.enter_context(variables.applied([_aws_variables(spec, plain)]))
            plain = _with_accounts(spec, plain)
        yield plain


def kubeconfig_content(
    spec: Mapping[str, Any],
    arguments: Mapping[str, Any],
    validated: Mapping[str, Any],
) -> dict[str, Any]:
    """Return the options with each ``kubeconfig`` that is a dictionary. The validation of a path makes it a text."""
    options = dict(validated)
    if _cluster_options(spec) and isinstance(arguments.get("kubeconfig"), Mapping):
        options["kubeconfig"] = arguments["kubeconfig"]
    for name in _cluster_lists(spec):
        given = arguments.get(name) or []
        entries = zip(given if isinstance(given, list) else [given], validated[name] or (), strict=False)
        options[name] = [_with_content(spec[name]["options"], entry, checked) for entry, checked in entries]
    return options


def _with_content(spec: Mapping[str, Any], given: Any, validated: Mapping[str, Any]) -> dict[str, Any]:
    return kubeconfig_content(spec, given if isinstance(given, Mapping) else {}, validated)


def _cluster_lists(spec: Mapping[str, Any]) -> list[str]:
    return [name for name in _CLUSTER_LISTS if "api_key" in spec.get(name, {}).get("options", ())]


def with_group_defaults(
    spec: Mapping[str, Any],
    arguments: Mapping[str, Any],
    groups: Callable[[Collection[str]], Mapping[str, Any]],
    is_shipped: bool,
) -> dict[str, Any]:
    """Add the connection that ``module_defaults`` gives to the groups of amazon.aws and kubernetes.core.

    No collection can join another's group, but a task must not reach another account or cluster than its neighbours.
    ``groups`` returns the defaults of some groups.
    """
    filled = dict(arguments)
    if "secret_key" in spec and "region" in spec:
        filled = _filled(spec, filled, groups(_AWS_GROUPS), (*_OF_AWS, *_OF_ACCOUNT))
    if is_shipped:
        return filled
    if (options := _cluster_options(spec)) and not spec["kubeconfig"].get("only_if_named"):
        filled = _filled(spec, filled, groups(_K8S_GROUPS), ("kubeconfig", *options))
    for name in _cluster_lists(spec):
        if isinstance(filled.get(name), list):
            defaults = groups((*_K8S_GROUPS, "slipway.platform.k8s"))
            filled[name] = [_filled_entry(spec[name]["options"], entry, defaults) for entry in filled[name]]
    return filled


def _filled_entry(spec: Mapping[str, Any], entry: Any, defaults: Mapping[str, Any]) -> Any:
    if not isinstance(entry, Mapping) or entry.keys() & {"kubeconfig", "host"}:
        return entry
    return _filled(spec, entry, defaults, ("kubeconfig", *named.OPTIONS))


def _filled(
    spec: Mapping[str, Any],
    arguments: Mapping[str, Any],
    defaults: Mapping[str, Any],
    names: Collection[str],
) -> dict[str, Any]:
    """Take the defaults of these options, under any of their aliases, unless the task has the option."""
    filled = dict(arguments)
    for name in names:
        spellings = {name, *spec[name].get("aliases", ())}
        if not spellings & arguments.keys():
            filled |= {spelling: defaults[spelling] for spelling in spellings & defaults.keys()}
    return filled


def is_in_collection(path: str) -> bool:
    """Tell whether a file or folder belongs to Slipway's own roles or playbooks."""
    return any(Path(path).resolve().is_relative_to(Path(ROOT).resolve() / part) for part in ("playbooks", "roles"))


def search_folders(search_path: Sequence[str]) -> list[str]:
    """Return the folders from which a relative path counts: those of the user's roles and playbooks, not Slipway's."""
    own = [folder for folder in search_path if not is_in_collection(folder)]
    return [str(Path(folder, below)) for folder in own for below in ("", "files")]


class _Files:
    def __init__(self, search_path: Sequence[str], loader: Any, stack: ExitStack, project: str) -> None:
        self._search_path, self._loader, self._stack = search_path, loader, stack
        self._project = self.located(project)

    def within(self, spec: Mapping[str, Any], params: Mapping[str, Any], above: str) -> dict[str, Any]:
        return {name: self._of(spec.get(name, {}), value, above + name) for name, value in params.items()}

    def _of(self, option: Mapping[str, Any], value: Any, name: str) -> Any:
        if name in _FILES_BY_NAME and isinstance(value, Mapping):
            return {key: self._read_only(path, f"{name}.{key}") for key, path in value.items()}
        is_path = "path" in (option.get("type"), option.get("elements"))
        if not value or not (is_path or "options" in option):
            return value
        if isinstance(value, list):
            return [self._of(option, element, name) for element in value]
        if not is_path:
            return self.within(option["options"], value, f"{name}.")
        if isinstance(value, Mapping):  # the content of a kubeconfig
            return value
        return self._path(value, name)

    def _path(self, value: str, name: str) -> str:
        if name.endswith("kubeconfig") and os.pathsep in value and not os.path.lexists(value):
            return os.pathsep.join(self.located(part) if part else "" for part in value.split(os.pathsep))
        is_in_project = name == _FIRST_IN_PROJECT and os.path.lexists(Path(self._project, value))
        path = value if is_in_project or name in _NOT_FROM_THE_PLAYBOOK else self.located(value)
        is_only_read = name == "src" or (name.endswith(_ONLY_READ) and not name.startswith(_KEPT))
        return self.decrypted(path, name) if is_only_read else path

    def _read_only(self, path: Any, name: str) -> Any:
        """The module reports a value that is no path."""
        return self.decrypted(self.located(path), name) if path and isinstance(path, str) else path

    def located(self, path: str) -> str:
        """Prefer the working folder. A file that is nowhere stays there, too."""
        if Path(path).is_absolute() or os.path.lexists(path):
            return path
        places = (Path(folder, path) for folder in search_folders(self._search_path))
        return next((str(place) for place in places if os.path.lexists(place)), path)

    def decrypted(self, path: str, name: str) -> str:
        if not is_encrypted(Path(path)):
            return path
        try:
            copy: str = self._loader.get_real_file(str(Path(path).absolute()))
        except AnsibleError:
            raise InvalidInput(f"{name}: {path} is encrypted by ansible-vault: {VAULT_PASSWORD}") from None
        self._stack.callback(self._loader.cleanup_tmp_file, copy)
        # A signer is named after its key's file.
        folder = self._stack.enter_context(tempfile.TemporaryDirectory(dir=Path(copy).parent))
        same_name = Path(folder, Path(path).name)
        same_name.hardlink_to(copy)
        return str(same_name)

    def written(self, content: Mapping[str, Any]) -> str:
        folder = constants.DEFAULT_LOCAL_TMP  # type: ignore[attr-defined]
        descriptor, path = tempfile.mkstemp(prefix="kubeconfig-", dir=folder)
        self._stack.callback(os.unlink, path)
        with os.fdopen(descriptor, "w") as file:
            json.dump(content, file, default=str)
        return path


def is_encrypted(path: Path) -> bool:
    """A pipe must stay unread, and the module reports a file that it can't read."""
    try:
        if not path.is_file():
            return False
        with path.open("rb") as file:
            return file.read(len(_VAULT)) == _VAULT
    except OSError:
        return False


def _cluster_options(spec: Mapping[str, Any]) -> Sequence[str]:
    """Return the options of the fragment ``cluster`` that a module has beside ``kubeconfig``."""
    if "api_key" in spec:
        return named.OPTIONS
    return ("context",) if {"kubeconfig", "context"} <= spec.keys() else ()


def _with_clusters(spec: Mapping[str, Any], params: dict[str, Any], files: _Files, environ: Environ) -> dict[str, Any]:
    """Replace each way to name a cluster by the path of a kubeconfig."""
    if not (options := _cluster_options(spec)):
        with_paths = dict(params)
        for name in _cluster_lists(spec):
            with_paths[name] = [_listed_cluster(entry, files, environ) for entry in params[name] or ()]
        return with_paths
    cluster = {name: params[name] for name in ("kubeconfig", *options)}
    if spec["kubeconfig"].get("only_if_named") and not any(cluster.values()):
        return _without(params, options)
    chosen = _chosen_kubeconfig(cluster, files, environ)
    return _without(params, options) | {"kubeconfig": _path_of(chosen, files)}


def _listed_cluster(entry: Mapping[str, Any], files: _Files, environ: Environ) -> dict[str, Any]:
    """``origin`` names the cluster in rows and metrics, since the path of a copy differs in each run."""
    path = entry["kubeconfig"] if isinstance(entry["kubeconfig"], str) else ""
    is_changed = any(entry[name] is not None for name in named.OPTIONS if name != "context")
    if path and os.pathsep not in path and not is_changed:  # the core gives a missing file or context its row
        cluster = {"kubeconfig": files.decrypted(path, "kubeconfig"), "context": entry["context"], "origin": path}
    else:
        # Each entry with a kubeconfig is a cluster of its own, so no variable holds for all of them.
        chosen = _chosen_kubeconfig(entry, files, {} if entry["kubeconfig"] else environ)
        default_origin = str(chosen) if isinstance(chosen, Path) else str(chosen["current-context"])
        origin = entry["host"] or entry["context"] or path or default_origin
        cluster = {"kubeconfig": _path_of(chosen, files), "origin": origin}
    return _without(entry, named.OPTIONS) | cluster


def _chosen_kubeconfig(options: Mapping[str, Any], files: _Files, environ: Environ) -> Path | named.Config:
    given = options["kubeconfig"]
    if given and isinstance(given, str):
        given = files.decrypted(given, "kubeconfig")
    return named.kubeconfig({**options, "kubeconfig": given}, environ)


def _path_of(kubeconfig: Path | named.Config, files: _Files) -> str:
    if isinstance(kubeconfig, Path):
        return files.decrypted(str(kubeconfig), "kubeconfig")
    return files.written(kubeconfig)


def _without(options: Mapping[str, Any], names: Container[str]) -> dict[str, Any]:
    return {name: value for name, value in options.items() if name not in names}


def _aws_variables(spec: Mapping[str, Any], params: Mapping[str, Any]) -> dict[str, str]:
    """boto3 and the programs that a module starts both read the variables."""
    if bool(params["access_key"]) != bool(params["secret_key"]):
        raise InvalidInput("access_key and secret_key belong together: give both, or neither")
    # Without region beside it, profile is no option of AWS.
    if params["access_key"] and "region" in spec and params["profile"]:
        raise InvalidInput("access_key and profile each name an identity: give one of them")
    endpoint = {"AWS_ENDPOINT_URL": os.environ["AWS_URL"]} if os.environ.get("AWS_URL") else {}  # as in amazon.aws
    return endpoint | {variable: params[name] for name, variable in _OF_AWS.items() if params[name]}


def _with_accounts(spec: Mapping[str, Any], params: Mapping[str, Any]) -> dict[str, Any]:
    """Give each account its region. One that is named in a suboption takes what it lacks from the task."""
    of_task = {name: params[name] for name in _OF_ACCOUNT if "region" in spec and params.get(name)}
    return _with_regions(spec, _without(params, _OF_AWS), of_task)


def _with_regions(spec: Mapping[str, Any], params: Mapping[str, Any], of_task: Mapping[str, Any]) -> dict[str, Any]:
    filled = dict(params)
    for name, value in params.items():
        suboptions = spec.get(name, {}).get("options")
        if suboptions and isinstance(value, list):
            filled[name] = [_with_regions(suboptions, entry, of_task) for entry in value]
        elif suboptions and value:
            filled[name] = _with_regions(suboptions, value, of_task)
    if not {"region", "profile"} <= spec.keys():
        return filled
    filled |= {name: value for name, value in of_task.items() if not filled.get(name)}
    if filled["region"] is None:
        filled["region"] = _default_region(filled["profile"])
    return filled


def _default_region(profile: str) -> str:
    from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import connection

    region = os.environ.get("AWS_REGION") or connection.Aws(connection.Access("", profile)).region
    if not region:
        raise InvalidInput("name the region: with the option region, the variable AWS_REGION, or in the profile")
    return region
