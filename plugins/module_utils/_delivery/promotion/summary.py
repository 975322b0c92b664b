# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sum up the change of a plan's manifests in a few lines. Pure functions.

It reads only the text that the plan's hash covers, and the forecasts for the schemas.
Every changed object is named in one of the lines, or counted. Variables appear by name only: an inventory may have encrypted their values.
"""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import product
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import PLAN, read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.table import cut
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DATA_KINDS, Object, pod_of
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.forecast import Forecast
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import requests
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import schema_rows
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.sent import Pair
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import versions

WIDTH = 120
_OF_CONTENT = re.compile(r"-[0-9a-f]{8,}\Z")
_DERIVED = (labels.VERSION, "slipway.platform/config-hash")
"""The label and the annotation that follow from the version and the variables, which have lines of their own."""
_UNCHANGED = {"variables": "no change", "migration": "none", "hosts": "no change"}
_UNSEEN = "those of "
_WEIGHTY = (*sorted(DATA_KINDS), "Deployment", "StatefulSet", "CronJob", "HTTPRoute", "Route")


def rows(plan: Plan, pairs: Sequence[Pair], forecasts: Sequence[Forecast] = ()) -> list[tuple[str, str]]:
    """Return a label and a text for each line. Some lines also say that nothing changes."""
    texts = [(label, text or _UNCHANGED.get(label, "")) for label, text in changes(plan, pairs, forecasts)]
    return [(label, text) for label, text in texts if text]


def changes(plan: Plan, pairs: Sequence[Pair], forecasts: Sequence[Forecast] = ()) -> list[tuple[str, str]]:
    """Return each label with its text, which is empty if nothing of that kind changes."""
    sides = [side for pair in pairs for side in (pair.old, pair.new)]
    maps = {side["metadata"]["name"]: side.get("data") or {} for side in sides if side.get("kind") == "ConfigMap"}
    migrations = [pair for pair in pairs if _either(pair).get("kind") == "Job"]
    ended = parts.deployments(pair.old for pair in pairs if pair.old and not pair.after)
    return [
        ("data", some(list(_heirs(ended, pairs)), "; ")),
        ("variables", some(list(_variables(plan, pairs, maps)), "; ", 2 * WIDTH)),
        ("secrets", some(_secrets(pairs), "; ")),
        ("migration", some(list(_migrations(migrations, ended)), "; ")),
        *schema_rows.rows(plan.losses, forecasts, {parts.service_of(job.new) for job in migrations if job.new}),
        ("hosts", _hosts(pairs)),
        ("not asked", some(list(_switched_off(pairs)), "; ")),
        *_objects(plan, pairs, {*_variable_maps(sides), *map(_label, migrations)}, maps),
    ]


def _switched_off(pairs: Sequence[Pair]) -> Iterator[str]:
    for name, deployment in parts.deployments(pair.new for pair in pairs if pair.new).items():
        for route in requests.switched_off(deployment):
            yield f"{route}: score.yaml of {name} switches the request off"


def _objects(plan: Plan, pairs: Sequence[Pair], told: Collection[str], maps: Iterable[str]) -> list[tuple[str, str]]:
    """Return the rows for the objects that no other row tells."""
    renamed = {name: _OF_CONTENT.sub("", name) for name in maps}
    gone, added, changed = [], [], []
    for pair in _by_weight(_joined([pair for pair in pairs if _label(pair) not in told])):
        if not pair.after:
            gone.append(f"{_label(pair)}{' (its data stays)' if pair.old.get('kind') in DATA_KINDS else ''}")
        if not pair.before:
            added.append(_label(pair))
        if pair.before and pair.after and (fields := _fields(plan, pair, renamed)):
            changed.append(f"{_label(pair)} ({', '.join(fields)})")
    deletes = some(gone, width=2 * WIDTH)
    return [("deletes", deletes), ("adds", some(added)), ("changes", some(changed, width=2 * WIDTH))]


def some(items: Sequence[str], between: str = ", ", width: int = WIDTH) -> str:
    """Join as many items as fit, at least one, and count the others."""
    text = "".join(items[:1])
    for at, item in enumerate(items[1:], 1):
        if len(text) + len(item) > width:
            return f"{text}{between}and {len(items) - at} more"
        text += between + item
    return text


def versions_before(pairs: Iterable[Pair]) -> dict[str, str]:
    """Return the version of each changed service in the last release."""
    return {name: each.tag for name, each in versions(pair.old for pair in pairs if pair.old).items()}


def _either(pair: Pair) -> Object:
    return pair.new or pair.old


def _label(pair: Pair) -> str:
    manifest = _either(pair)
    return f"{manifest['kind']} {manifest['metadata']['name']}" if manifest else pair.title


def _by_weight(pairs: Iterable[Pair]) -> list[Pair]:
    return sorted(pairs, key=lambda pair: (*_WEIGHTY, kind := _either(pair).get("kind")).index(kind))


def _joined(pairs: Sequence[Pair]) -> list[Pair]:
    """Join an object that has its content's digest in its name with its successor. They are a change, and would hide real deletions."""
    stems: dict[str, list[Pair]] = defaultdict(list)
    for pair in pairs:
        stems[pair.title if _either(pair).get("kind") in _WEIGHTY else _OF_CONTENT.sub("", pair.title)].append(pair)  # their users name these
    found = []
    for stem, group in stems.items():
        old, new = ([text for pair in group if (text := getattr(pair, side))] for side in ("before", "after"))
        found += [Pair(stem, old[0], new[0])] if len(old) == len(new) == 1 else group
    return found


def _containers(manifest: Object) -> list[Object]:
    pod = ((pod_of(manifest) if manifest else None) or {}).get("spec") or {}
    return [*(pod.get("initContainers") or ()), *(pod.get("containers") or ())]


def _sources(container: Object) -> list[str]:
    return [each["configMapRef"]["name"] for each in container.get("envFrom") or () if "configMapRef" in each]


def _variable_maps(manifests: Iterable[Object]) -> list[str]:
    return [f"ConfigMap {name}" for one in manifests for each in _containers(one) for name in _sources(each)]


def _as_promoted(plan: Plan, value: Any) -> Any:
    """Put the new digests in the place of the old ones, so that only other differences remain. Telemetry has their first twelve digits."""
    text = json.dumps(value)
    for change in plan.changes:
        old, new = (digest.partition(":")[2] for digest in (plan.state.running.get(change.service, ""), change.digest))
        text = text.replace(old, new).replace(old[:12], new[:12]) if old else text
    return read_json(text, "the plan", PLAN)


def _variables(plan: Plan, pairs: Sequence[Pair], maps: Mapping[str, Object]) -> Iterator[str]:
    found: dict[str, dict[str, dict[str, None]]] = defaultdict(lambda: defaultdict(dict))
    services = parts.deployments(pair.new for pair in pairs if pair.new)
    for pair in pairs:
        has_pods = pair.new.get("kind") in ("Deployment", "StatefulSet", "CronJob")
        if not pair.before and has_pods and parts.process_of(pair.new):
            if own := _own(_values(pair.new, maps), _values(services.get(parts.service_of(pair.new), {}), maps)):
                found[pair.new["metadata"]["name"]]["sets"] |= dict.fromkeys(own)
        elif pair.new and (pair.old or (not pair.before and pair.new.get("kind") == "Deployment")):
            for owner, how, names in _variable_changes(plan, pair, maps):
                found[owner][how] |= dict.fromkeys(names)
    for service, ways in found.items():
        order = [how for how in ("removed", "changed", "new", "sets", "may differ in") if how in ways]
        lists = [f"{how} {some(list(ways[how]), width=WIDTH // (len(ways) + 1)) or 'all'}" for how in order]
        yield f"{service}: {'; '.join(lists)}"


def _variable_changes(plan: Plan, pair: Pair, maps: Mapping[str, Object]) -> Iterator[tuple[str, str, list[str]]]:
    """Yield the service or process, the kind of change, and the names of the variables."""
    old, new = (_as_promoted(plan, _values(side, maps)) for side in (pair.old, pair.new))
    names = [name for name in {**new, **old} if old.get(name) != new.get(name)]
    seen = [name for name in names if not name.startswith(_UNSEEN)]
    if pair.old and seen != names:  # a process begins or ends to share the variables of another
        yield pair.new["metadata"]["name"], "may differ in", seen
        return
    for name in names:
        how = "changed" if name in old and name in new else "new" if name in new else "removed"
        yield parts.service_of(pair.new), how, [name]


def _own(process: Mapping[str, list[Any]], service: Mapping[str, list[Any]]) -> list[str]:
    """Return the variables of a new process that it is not known to share with its service."""
    shared = [(name, value) for name, values in service.items() for _, value in values]
    return [name for name, values in process.items() if not name.startswith(_UNSEEN) and any((name, value) not in shared for _, value in values)]


def _secrets(pairs: Sequence[Pair]) -> list[str]:
    """Name the Secrets that a service begins or ends to read. Nothing else in its manifests tells that it loses a database."""
    found = []
    for pair in pairs:
        if pair.old and pair.new.get("kind") == "Deployment" and not parts.process_of(pair.new):
            old, new = _reads(pair.old), _reads(pair.new)
            ways = (("no longer reads", old - new), ("now reads", new - old))
            found += [f"{parts.service_of(pair.new)} {how} {some(sorted(names), width=WIDTH // 2)}" for how, names in ways if names]
    return found


def _reads(workload: Object) -> set[str]:
    notes = ((pod_of(workload) or {}).get("metadata") or {}).get("annotations") or {}
    return set(notes.get(parts.SECRET_VERSIONS, "").split(",")) - {""}


def _heirs(ended: Mapping[str, Object], pairs: Sequence[Pair]) -> Iterator[str]:
    """Name the Secrets and volumes that pass from a removed service to a new one. Nothing else tells a rename from a new start without data."""

    def data(workload: Object) -> set[str]:
        volumes = ((pod_of(workload) or {}).get("spec") or {}).get("volumes") or ()
        return _reads(workload) | {each["persistentVolumeClaim"]["claimName"] for each in volumes if "persistentVolumeClaim" in each}

    begun = parts.deployments(pair.new for pair in pairs if pair.new and not pair.before)
    for (old, before), (new, after) in product(ended.items(), begun.items()):
        if kept := data(before) & data(after):
            yield f"{new} takes over {some(sorted(kept), width=WIDTH // 2)} from {old}"


def _values(manifest: Object, maps: Mapping[str, Object]) -> dict[str, list[Any]]:
    """Return the values of each variable in a workload's containers. A ConfigMap that does not change stands for its variables."""
    values: dict[str, list[Any]] = defaultdict(list)
    for container in _containers(manifest):
        given = {name: value for source in _sources(container) for name, value in maps.get(source, {_UNSEEN + source: ""}).items()}
        for name, value in (given | {each["name"]: each.get("value", each.get("valueFrom")) for each in container.get("env") or ()}).items():
            values[name].append([container.get("name"), value])
    return values


def _migrations(pairs: Sequence[Pair], ended: Collection[str]) -> Iterator[str]:
    running = {parts.service_of(pair.new) for pair in pairs if pair.new}
    before = {parts.service_of(pair.old): _command(pair.old) for pair in pairs if pair.old}
    for pair in pairs:
        service = parts.service_of(_either(pair))
        if pair.new:
            command = _command(pair.new)
            yield f"{service or _label(pair)} runs `{cut(command, WIDTH // 3)}`{'' if before.get(service, command) == command else ' (changed)'}"
        elif not service or service not in (*running, *ended):
            yield f"{service or _label(pair)} has none any more"


def _command(job: Object) -> str:
    return " ".join(str(word) for each in _containers(job)[-1:] for key in ("command", "args") for word in each.get(key) or ())


def _hosts(pairs: Sequence[Pair]) -> str:
    old, new = ({address for pair in pairs for address in _addresses(getattr(pair, side))} for side in ("old", "new"))
    return "; ".join(f"{how} {some(sorted(found))}" for how, found in (("REMOVED", old - new), ("new", new - old)) if found)


def _addresses(route: Object) -> list[str]:
    spec = route.get("spec") or {}
    if route.get("kind") == "Route":
        return [f"{spec.get('host')}{spec.get('path', '')}".rstrip("/")]
    rules = spec.get("rules") or () if route.get("kind") == "HTTPRoute" else ()
    paths = [(match.get("path") or {}).get("value", "/") for rule in rules for match in rule.get("matches") or [{}]]
    return [f"{host}{path}".rstrip("/") for host in spec.get("hostnames") or () for path in paths]


def _fields(plan: Plan, pair: Pair, renamed: Mapping[str, str]) -> list[str]:
    """Return the fields in which an object changes, besides those that other lines tell."""
    if not (pair.old and pair.new):
        return ["content"]
    old, new = (_plain(_as_promoted(plan, side), renamed) for side in (pair.old, pair.new))
    return list(dict.fromkeys(_field(path) for path in _differing(old, new, ()) if path != ("metadata", "name")))


def _plain(value: Any, renamed: Mapping[str, str]) -> Any:
    if isinstance(value, dict):
        told = ("env", "envFrom") if "image" in value else _DERIVED
        return {key: item if key in ("data", "binaryData") else _plain(item, renamed) for key, item in value.items() if key not in told}
    if isinstance(value, list):
        return [_plain(item, renamed) for item in value]
    return renamed.get(value, value) if isinstance(value, str) else value


def _differing(old: Any, new: Any, path: tuple[str, ...]) -> Iterator[tuple[str, ...]]:
    if isinstance(old, dict) and isinstance(new, dict):
        yield from (found for key in {**old, **new} for found in _differing(old.get(key), new.get(key), (*path, key)))
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        yield from (found for both in zip(old, new, strict=True) for found in _differing(*both, path))
    elif old != new:
        yield path


def _field(path: Sequence[str]) -> str:
    """Return the first step of a path that says something, such as ``args`` or ``replicas``."""
    return next((step for step in path if step not in ("spec", "template", "jobTemplate", "metadata", "containers")), path[-1])
