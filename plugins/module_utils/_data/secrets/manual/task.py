# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``own_secret_info``, ``own_secret`` and ``own_secret_restart``."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.slipway.platform.plugins.module_utils._base import files as _files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, SlipwayError, Unreachable, wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._base.input_files import blank_around
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import object_name
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import stores
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.manual import items, restart, value
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.manual.items import Item


@dataclass(frozen=True)
class Info:
    missing: list[str]
    report: str
    chosen: dict[str, str]
    deliverable: list[Item]
    warnings: list[str]
    lines: list[str] = field(default_factory=list)
    changed: ClassVar[bool] = False


@dataclass(frozen=True)
class Set:
    changed: bool
    waits: bool
    warnings: list[str]
    diff: dict[str, str]
    secrets: list[dict[str, Any]]


@dataclass(frozen=True)
class Restarted:
    users: list[str]
    restarted: list[str]

    @property
    def changed(self) -> bool:
        return bool(self.restarted)


def own_secret_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> Info:
    if params["purpose"] == "list":
        return Info([], "", {}, [], [], _listing(params, progress))
    every = [*params["secrets"], *(item for item in params["planned"] if item.get("own"))]
    chosen = {} if params["alias"] is None else _chosen(params, progress)
    folder = Path(params["store"]["waiting_dir"])
    files = [(item, folder / item["name"] if item.get("own") else Path(item["file"]).expanduser()) for item in every if _is_given(item)]
    asked = [item for item, file in files if not file.exists() and item["name"] != chosen.get("name")]
    names, warnings = {item["name"] for item in asked}, []
    try:
        lacking = names and names - stores.of(params["store"], progress).having(names)
    except SlipwayError as error:
        lacking, warnings = set(), [f"it is unknown whether these secrets have a value: {', '.join(sorted(names))}: {error.message}"]
    return Info(
        missing=sorted(lacking),
        report=items.report(
            [item for item in asked if item["name"] in lacking],
            params["cli_prefix"],
            params["playbook"],
        ),
        chosen={"name": chosen["name"], "title": items.title(chosen)} if chosen else {},
        deliverable=items.deliverable(params["secrets"], params["planned"], {*lacking, *([chosen.get("name", "")] if params["purpose"] == "unset" else [])}),
        warnings=warnings,
    )


def _chosen(params: dict[str, Any], progress: Progress) -> Item:
    named = [*params["secrets"], *params["planned"]]
    if params["purpose"] == "set":
        return items.choose(named, params["service"], params["alias"])
    if params["unknown"]:
        raise Unreachable(f"nothing was removed, because it is unknown whether pods use the secret: {printable(params['unknown'])}")
    left = items.left_over(named, _states(params, progress, ()))
    chosen = items.choose_to_unset(named, left, params["services"], params["service"], params["alias"])
    if chosen and (kubeconfig := params["store"]["kubeconfig"]):
        users, _ = restart.restart(Client.open(kubeconfig), params["namespace"], [chosen["name"]], True, progress)
        if users:  # they would keep the value, and the next release would stop
            raise Conflict(
                f"the pods of {', '.join(users)} use {items.title(chosen)}, so nothing was removed\n"
                "  next:  remove the secret from score.yaml, release that, and repeat this command; or set another value"
            )
    return chosen


def _states(params: dict[str, Any], progress: Progress, named: Collection[str]) -> dict[str, str]:
    """Return the state of each secret with a value: of the named ones, and of all other own ones."""
    found: dict[str, str] = {}
    for store in (stores.of(params["store"], progress), stores.Waiting(Path(params["store"]["waiting_dir"]))):
        having = store.having({*named, *(name for name in store.names() if name.endswith(items.SUFFIX))})
        found |= dict.fromkeys(having, "set, waits on this machine" if isinstance(store, stores.Waiting) else "set")
    return found


def _listing(params: dict[str, Any], progress: Progress) -> list[str]:
    if params["unknown"] and stores.provider(params["store"]["provider"]).in_cluster:
        raise Unreachable(f"it is unknown which secrets have a value: {printable(params['unknown'])}")
    named = [*params["secrets"], *params["planned"]]
    states = _states(params, progress, {item["name"] for item in named if item.get("own")})
    return items.listing(named, items.left_over(named, states), states, params["service"])


def _is_given(item: Item) -> bool:
    """Tell whether a person gives the value. An item with an id may use the secret of another one."""
    return bool(item.get("own") or (item.get("file") and not item.get("id") and not item.get("generate")))


def own_secret(params: dict[str, Any], check_mode: bool, progress: Progress) -> Set:
    name, absent = params["name"], params["state"] == "absent"
    if (name is None) == (params["secrets"] is None) or absent == bool(params["file"]) or (absent and name is None):
        raise InvalidInput("give name and file to set a secret, secrets and file to import several, or name and state: absent to remove one")
    if name is not None and (fault := object_name(name)):
        raise InvalidInput(f"name: {fault}")
    store, waiting = stores.of(params["store"], progress), stores.Waiting(Path(params["store"]["waiting_dir"]))
    waits = isinstance(store, stores.Waiting)
    if absent:
        changed = any([store.remove(name, check_mode), waiting.remove(name, check_mode)])
        return Set(changed, waits, [], {"before": f"{name}: a value\n" if changed else "", "after": ""}, [{"name": name, "title": name, "changed": changed}])
    file = Path(params["file"])
    values, warnings = _imported(params, file) if name is None else ([({"name": name}, value.read(file))], [])
    done = []
    for item, text in values:
        warnings += blank_around(f"the value of {items.title(item)}", text)
        done.append({"name": item["name"], "title": items.title(item), "changed": store.put(item["name"], text, check_mode)})
        if not waits:  # the next run would bring back that earlier value
            waiting.remove(item["name"], check_mode)
    if not _files.is_stream(file) and file.is_file() and file.stat().st_mode & 0o044:
        advice = "" if name is None or check_mode else "; it is not needed any more"
        warnings.append(f"other users of this machine may be able to read {file}{advice}")
    after = "".join(f"{each['name']}: a new value\n" for each in done if each["changed"])
    return Set(bool(after), waits, warnings, {"before": "", "after": after}, done)


def _imported(params: dict[str, Any], file: Path) -> tuple[list[tuple[Item, str]], list[str]]:
    """Return each secret of a dotenv file with its value, and warnings. All are checked before the first is stored."""
    named, service = params["secrets"], params["service"]
    found: dict[str, tuple[Item, str]] = {}
    others = []
    variables, warnings = value.dotenv(file, lambda alias: bool(items.matching(named, service, alias)))
    for alias, text in variables.items():
        if not items.matching(named, service, alias):
            others.append(alias)
            continue
        item = items.choose(named, service, alias)
        with wrong_at(alias):
            if found.setdefault(item["name"], (item, value.checked(text)))[1] != text:
                raise InvalidInput(f"an earlier line gives {items.title(item)} another value; keep one of them")
    if not found:
        known = ", ".join(sorted({items.words(item)[1] for item in named if item.get("own") and service in ("", items.words(item)[0])})) or "none"
        raise InvalidInput(f"the file sets no own secret; first list its names in score.yaml, as `secrets` under metadata.slipway. There are: {known}")
    skipped = f"not imported, because {printable(service) or 'score.yaml'} does not list them under `secrets`: {', '.join(others)}"
    return list(found.values()), warnings + ([skipped] if others else [])


def own_secret_restart(params: dict[str, Any], check_mode: bool, progress: Progress) -> Restarted:
    client = Client.open(params["kubeconfig"])
    client.until = client.clock() + params["timeout"]
    return Restarted(*restart.restart(client, params["namespace"], [params["name"], *params["others"]], check_mode, progress))
