# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``audit`` and ``audit_statement``."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import timedelta
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit import page, people, result, run, scope
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.items import BY_KEY
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.records.table import PROBES
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext, Snapshot
from ansible_collections.slipway.platform.plugins.module_utils._base import files as _files
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.html.page import write
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import CheckModeMessage, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import kubeconfig
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import options as signing
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import fingerprint

_FEW = 3  # namespaces, for which lists of the whole cluster would be a waste


@dataclass(frozen=True)
class Announced:
    probes: list[str]
    changed: bool = False


def audit(params: dict[str, Any], check_mode: bool, progress: Progress) -> result.Result | Announced:
    if params["announce"]:
        return _announce(_probes(params["probes"], True), check_mode, progress)
    now, path = utc_now(), Path(params["kubeconfig"])
    given = people.read(Path(params["answers"]), params["name"], now.date()) if params["answers"] else people.People()
    probes = _probes(params["probes"], bool(params["environment"]))
    client = Client.open(path)
    cluster = Snapshot(client)
    _ = cluster.groups  # a server that does not answer, or does not know the user, is an error
    namespaces, warnings = scope.namespaces(cluster, params["namespaces"], kubeconfig.namespace(path, ""))
    cluster.wide = len(namespaces) > _FEW
    context = AuditContext(cluster, namespaces, now, params["environment"], frozenset(() if check_mode else probes), progress)
    answers, more = run.answers(context, given)
    found = result.of(answers, context, params["name"] or given.environment, [*warnings, *more])
    for line in result.lines(found):
        progress(line)
    if check_mode and params["directory"]:
        progress(CheckModeMessage(f"would write audit.html, audit.json and audit.xml to {params['directory']}"))
    return replace(found, files=_write(found, None if check_mode else params["directory"], params["page"], progress))


def _announce(probes: list[str], check_mode: bool, progress: Progress) -> Announced:
    for name in probes:
        progress(f"{'without --check, ' if check_mode else ''}the probe {name} {PROBES[name]}")
    return Announced([] if check_mode else probes)


def _probes(wanted: Sequence[str], has_inventory: bool) -> list[str]:
    if wanted and not has_inventory:
        raise InvalidInput("probes act only on an environment of Slipway: name its inventory with -i, or leave out the probes")
    for name in wanted:
        if name not in (*PROBES, scope.ALL):
            raise InvalidInput(f"probes: there is no probe {name}; {did_you_mean(name, [*PROBES, scope.ALL])}")
    return [name for name in PROBES if name in wanted or scope.ALL in wanted]


def _write(found: result.Result, directory: str | None, wanted: str | None, progress: Progress) -> list[str]:
    html = page.of_audit(result.document(found))
    texts = {"audit.json": result.as_json(found), "audit.xml": result.as_junit(found), "audit.html": html}
    files = {Path(directory, name): text for name, text in texts.items()} if directory else {}
    files |= {Path(wanted): html} if wanted else {}
    for path, text in files.items():
        try:
            write(path, text)
        except (OSError, InvalidInput) as error:
            raise InvalidInput(f"{path} can't be written: {getattr(error, 'strerror', None) or error}") from None
        progress(f"written: {path}")
    return list(map(str, files))


@dataclass(frozen=True)
class Stated:
    path: str
    expires: str
    changed: bool


def audit_statement(params: dict[str, Any], check_mode: bool, progress: Progress) -> Stated:
    now, key, said = utc_now(), _attestable(params), params["text"].strip()
    given = people.read(Path(params["answers"]), params["name"], now.date())
    signer, folder = signing.signer(params["signer"]), Path(params["answers"])
    if signer.key_id not in map(fingerprint, given.trust.keys.values()):
        raise InvalidInput(
            f"the key of {signer.name} is not among the keys of {folder / people.FILE}, so its attestation would not count; add its public key there"
        )
    path, expires = folder / f"{key}.json", now + timedelta(days=params["days"])
    envelope = people.signed(given, key, said, signer, now, params["days"])
    before = people.stated(given, key, now)
    fresh = people.opened(given, key, envelope, now)
    changed = before is None or before.text != fresh.text
    if changed and not check_mode:
        _files.write(path, envelope, 0o644)
    progress(f"{path}: {fresh.text}")
    return Stated(str(path), f"{expires:%Y-%m-%d}", changed)


def _attestable(params: Mapping[str, Any]) -> str:
    """Check the statement, and return the key of its item."""
    name, keys = params["item"], [key for key, item in BY_KEY.items() if item.attestable]
    if name not in BY_KEY:
        raise InvalidInput(f"there is no item {name}; {did_you_mean(name, keys)}")
    if people.main_key(name) not in keys:
        raise InvalidInput(f"the cluster answers {name}, so an attestation can't; to accept a fault, write a waiver into {people.FILE}")
    if not params["text"].strip():
        raise InvalidInput("text is empty: say what holds, and where an auditor finds it")
    if not 1 <= params["days"] <= people.MOST_DAYS:
        raise InvalidInput(f"days: {params['days']} is not possible; write 1 to {people.MOST_DAYS}")
    return people.main_key(name)
