# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide about the items of ``secrets_wanted``: which one a person means, and what to say about those without a value. Pure functions."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import table as _table
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import nearest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable

Item = Mapping[str, Any]
CLASS = "own"
"""The class of these resources in score.yaml."""
SUFFIX = f".{CLASS}"


def words(item: Item) -> tuple[str, str]:
    """Return the service and the name by which people set a secret. One that only the inventory lists has no service."""
    return (item["deliver"]["service"], item["alias"]) if item.get("alias") else ("", item["name"])


def matching(items: Sequence[Item], service: str, alias: str) -> dict[str, Item]:
    """Return the own secrets that these words may mean, by their names in the store."""
    return {item["name"]: item for item in items if item.get("own") and service in ("", words(item)[0]) and _plain(words(item)[1]) == _plain(alias)}


def title(item: Item) -> str:
    return " of ".join(filter(None, reversed(words(item))))


def left_over(items: Sequence[Item], stored: Collection[str]) -> list[Item]:
    """Return items for the own secrets of the store that nothing names any more."""
    return [{"name": name, "own": True} for name in sorted(set(stored) - {item["name"] for item in items}) if name.endswith(SUFFIX)]


def choose_to_unset(items: Sequence[Item], left: Sequence[Item], services: Sequence[str], service: str, alias: str) -> Item:
    """Also find a secret that has left score.yaml, by the words that it had or by its name in the store. Return {} if there is none."""
    if matching(items, service, alias):
        return choose(items, service, alias)
    names = {alias, *(f"{each}-{_plain(alias)}{SUFFIX}" for each in ([service] if service else services))}
    found = [item for item in left if item["name"] in names]
    if len(found) > 1:
        raise InvalidInput(f"several services had a secret {alias}: name the service")
    return found[0] if found else {}


def listing(items: Sequence[Item], left: Sequence[Item], states: Mapping[str, str], service: str) -> list[str]:
    """Return a table of the own secrets. ``states``: by name in the store; a secret that is not among them has no value."""
    rows = sorted({(*words(item), states.get(item["name"], "NO VALUE")) for item in items if item.get("own") and service in ("", words(item)[0])})
    rows += [("", item["name"], f"{states[item['name']]}, but no service names it") for item in left if not service or item["name"].startswith(f"{service}-")]
    table = _table.lines(("SERVICE", "SECRET", "STATE"), [(each or "-", *rest) for each, *rest in rows])
    return table or [f"{service or 'this environment'} has no own secret; to add one, write `secrets: [STRIPE_KEY]` under metadata.slipway of score.yaml"]


def choose(items: Sequence[Item], service: str, alias: str) -> Item:
    """Return the own secret that these words name. Never quote an unknown name, which may be a value that was typed in its place."""
    own, fitting = [item for item in items if item.get("own")], matching(items, service, alias)
    if len(fitting) == 1:
        return next(iter(fitting.values()))
    if fitting:
        services = sorted(words(item)[0] or "the inventory" for item in fitting.values())
        raise InvalidInput(f"{' and '.join(services)} each have a secret {alias}: name the service")
    near = nearest(alias, [words(item)[1] for item in own if service in ("", words(item)[0])])
    advice = f"did you mean {near}?" if near else "first add it to score.yaml, as in `secrets: [STRIPE_KEY]` under metadata.slipway."
    if any(not item.get("own") and (item.get("deliver") or {}).get("resource") == _plain(alias) for item in items):
        advice = "the resource of that name is generated; write `class: own` in it to set its value."
    known = ", ".join(sorted({" ".join(words(item)).strip() for item in own})) or "none"
    raise InvalidInput(f"{printable(service) or 'this environment'} has no own secret of that name; {advice} There are: {known}")


def _plain(name: str) -> str:
    return name.lower().replace("_", "-")


def report(missing: Sequence[Item], cli_prefix: str, playbook: str) -> str:
    """Return the message about secrets without a value, with the step for each."""

    def step(item: Item) -> str:
        service, alias = words(item)
        if not item.get("own"):
            return f"write the value of {alias} into {item['file']}, with mode 0600"
        if cli_prefix:
            return " ".join(filter(None, (cli_prefix, "secret set", service, alias)))
        return f"{playbook}{service and f' -e service={service}'} -e secret={alias} -e file=<file with the value>"

    steps = sorted(map(step, {item["name"]: item for item in reversed(missing)}.values()))
    count = "a secret has" if len(steps) == 1 else f"{len(steps)} secrets have"
    return "\n".join([f"{count} no value in this environment, so nothing was changed", *(f"  next:  {step}" for step in steps)]) if steps else ""


def deliverable(items: Sequence[Item], planned: Sequence[Item], missing: Collection[str]) -> list[Item]:
    """Return the items that have a value, and the own secrets that only the checkout has yet, so that a promotion finds them."""

    def place(item: Item) -> str:
        return str((item.get("deliver") or {}).get("secret") or item["name"])

    found, taken = list(items), set(map(place, items))
    for item in (each for each in planned if each.get("own") and place(each) not in taken):
        again = {"existing": True} if any(each["name"] == item["name"] for each in found) else {}
        found.append({key: value for key, value in item.items() if key != "existing"} | again)
    return [item for item in found if item["name"] not in missing]
