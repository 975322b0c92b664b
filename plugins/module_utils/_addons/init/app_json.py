# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read app.json of Heroku and Dokku. It adds to a service that other files describe.

Sources: https://devcenter.heroku.com/articles/app-json-schema and
https://dokku.com/docs/appendices/file-formats/app-json/.
"""

from __future__ import annotations

import re

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import commands, declared, entry
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.declared import Declared, Need, Scale
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Note
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.entry import Entry
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Folder, Word
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.keys import Reason
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

NAME = "app.json"
_OF_EXPO = re.compile(r'"(?:expo|displayName|sdkVersion)"\s*:')
_OF_HEROKU = re.compile(r'"(?:addons|buildpacks|formation|env)"\s*:')
_ADDONS = {
    "heroku-postgresql": ("postgres", "DATABASE"),
    "heroku-redis": ("redis", "REDIS"),
    "rediscloud": ("redis", "REDISCLOUD"),
    "redistogo": ("redis", "REDISTOGO"),
    "openredis": ("redis", "OPENREDIS"),
    "jawsdb": ("mysql", "JAWSDB"),
    "jawsdb-maria": ("mysql", "JAWSDB_MARIA"),
    "cleardb": ("mysql", "CLEARDB_DATABASE"),
    "cloudamqp": ("amqp", "CLOUDAMQP"),
    "bucketeer": ("s3", "BUCKETEER"),
}
"""The resource for each add-on, and the prefix of its variables."""
_ALIKE = {"postgres": ("postgres", "DATABASE"), "redis": ("redis", "REDIS"), "mysql": ("mysql", "DATABASE")}
_OF_A_BUCKET = {
    "AWS_ACCESS_KEY_ID": "access_key_id",
    "AWS_SECRET_ACCESS_KEY": "secret_key",
    "AWS_REGION": "region",
    "BUCKET_NAME": "bucket",
}
_MEMORY = {
    "free|eco|hobby|basic|standard-1x": "512Mi",
    "standard-2x|private-s": "1Gi",
    "performance-m|private-m": "2560Mi",
}
"""By the size of a dyno. Source: https://devcenter.heroku.com/articles/dyno-sizes."""
REASONS = (
    Reason("name", declared.BY_FOLDER, "--name NAME"),
    Reason("description keywords website repository logo success_url $schema", "only Heroku's pages show it"),
    Reason("buildpacks stack image", declared.NO_BUILDPACKS, "what they install, in that file"),
    Reason("environments environments.* environments.test.* environments.test.scripts.*", "is not for production"),
    Reason(
        "scripts.* scripts.dokku.*",
        "is not run, because it may be meant for a new or a passing database",
        "./slipway local run SERVICE -- COMMAND runs it once",
        True,
    ),
    Reason("addons.options", "a resource has the platform's version and settings"),
    Reason("formation.*.size", "has no known amount of memory", "resources: {limits: {memory: SIZE}}", True),
    Reason("healthchecks.* healthchecks.web.*", "a service has one probe, with fixed times"),
)


def is_in(folder: Folder) -> bool:
    """Expo and React Native have another file of this name."""
    if not folder.has(NAME):
        return False
    text = folder.glance(NAME)
    return '"expo"' not in text and (not _OF_EXPO.search(text) or bool(_OF_HEROKU.search(text)))


def read(folder: Folder) -> Declared:
    top, result = Entry(entry.words_of(folder.text(NAME), NAME), f"{NAME}:1"), Declared([NAME])
    if top.value is None:
        raise InvalidInput(f"{NAME} is empty; restore it, or remove it")
    result.additions["environment"] = {}
    for name, variable in top["env"].named().items():
        _variable(name, variable, result)
    for addon in top["addons"].listed():
        _addon(addon, result)
    _formation(top["formation"], result)
    _of_dokku(top, result)
    result.tests = top["environments"]["test"]["scripts"]["test"].text()
    result.notes += top.left(REASONS)
    return result


def _variable(name: Word, variable: Entry, result: Declared) -> None:
    value = (variable["value"] if variable.is_map else variable).text()
    settings = variable if variable.is_map else Entry(None, variable.where)
    settings["description"].take()
    is_required = settings["required"].text() != "false"
    if settings["generator"].value == "secret":
        settings["generator"].take()
        result.generated.add(name)
    elif value or is_required:
        result.additions["environment"][name] = value or declared.unknown(name)
    else:
        result.notes.append(Note(name.where, name, "is optional, and has no value", "variables: {NAME: VALUE}"))


def _addon(addon: Entry, result: Declared) -> None:
    plan = (addon["plan"] if addon.is_map else addon).text()
    if not plan:
        raise addon.wrong("the name of an add-on, or a map with `plan`")
    name = plan.partition(":")[0]
    alike = (known for word, known in _ALIKE.items() if word in name)
    kind, prefix = _ADDONS.get(name) or next(alike, ("", ""))
    prefix = (addon["as"].text() if addon.is_map else "") or prefix
    if kind:
        outputs = _OF_A_BUCKET if kind == "s3" else {"URL": "uri"}
        result.needs.append(Need(kind, plan.where, {f"{prefix}_{end}": output for end, output in outputs.items()}))
    elif re.search("scheduler|cron", name):
        evidence = f"{plan.where} has this add-on, whose jobs no file lists"
        do = 'add metadata.slipway.cron: {NAME: {schedule: "0 3 * * *", command: [PROGRAM]}} for each job'
        result.ask_for_process(f"jobs of {name}", evidence, do)
    else:
        line = "its variables under metadata.slipway.secrets, and its host under metadata.slipway.egress"
        result.notes.append(Note(plan.where, f"the add-on {name}", "the platform has no such resource", line, True))


def _formation(formation: Entry, result: Declared) -> None:
    """An older form is a list, whose items name their `process`."""
    items = formation.listed() if formation.is_list else []
    processes = {item["process"].text(): item for item in items} if formation.is_list else formation.named()
    for name, process in processes.items():
        size = str(process["size"].value).lower()
        memory = next((amount for sizes, amount in _MEMORY.items() if re.fullmatch(sizes, size)), "")
        if memory:
            process["size"].take()
        result.scales[name] = Scale(process["quantity"].number(0, 1000), memory)


def _of_dokku(top: Entry, result: Declared) -> None:
    before = top["scripts"]["dokku"]["predeploy"]
    if isinstance(before.value, str) and commands.MIGRATION.search(before.value):
        result.migration = before.text()
    for job in top["cron"].listed():
        if not job["schedule"] or not job["command"]:
            raise job.wrong("a schedule and a command")
        result.jobs.append((job["schedule"].text(), job["command"].text()))
    for check in top["healthchecks"]["web"].listed():
        if check["path"] and "healthcheck" not in result.additions:
            result.additions["healthcheck"] = declared.request(check, check["port"].number(1))
