# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Search a described service for what it can't keep: keys in its image, and hosts and files that are gone."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import copied, variables
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Draft, Server
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.service import Group

_PLACEHOLDER = re.compile(r"\$\{resources\.[^}]*\}")


def check(group: Group) -> None:
    files = copied.settings(group.draft)
    copied.ask_about_keys(group.draft, files)
    _name_hosts(group, files)
    _name_paths(group.draft)
    _name_hidden_key(group.draft)


def _name_hidden_key(draft: Draft) -> None:
    """Rails prefers the variable to the key in its credentials. Source: Rails::Application#secret_key_base."""
    is_generated = "SECRET_KEY_BASE" in draft.variables.keys() - draft.given.keys()
    if is_generated and "RAILS_MASTER_KEY" in draft.given:
        why = "is generated, and replaces the key in the credentials, so old cookies and signed links stop working"
        draft.ask("", "SECRET_KEY_BASE", why, "remove the variable and its resource, to keep the key that you have")


def _name_hosts(group: Group, files: dict[str, str]) -> None:
    """``files``: the settings in the image."""
    draft = group.draft
    gone: dict[str, Server | None] = dict.fromkeys(draft.project.absent)
    gone |= {host: server for server in draft.project.servers for host in server.hosts}
    told = {note.what for note in draft.project.notes if note.matters}
    pattern = as_a_host(list(gone))
    for where, what, text in _texts(group, files) if gone else ():
        host = pattern.search(MARK.sub("X", _PLACEHOLDER.sub("", text)))
        if host and what not in told:
            told.add(what)
            former = next(filter(None, host.groups()))
            server = gone[former]
            instead = f"{draft.output(server, 'host')}, and its login" if server and draft.uses(server) else ""
            draft.ask(where, what, f"still names {former}, but no such host exists here", instead or "another address")


def _name_paths(draft: Draft) -> None:
    for variable, value in draft.variables.items():
        if value.startswith("/run/secrets/") and value not in draft.container.get("files", {}):
            line = f'files: {{{value}: {{content: "${{resources.NAME.value}}"}}}}, with a resource of type secret'
            draft.ask(place(variable), variable, "is the path of a secret that no file mounts", line)


def as_a_host(hosts: Collection[str], anywhere: Collection[str] = ()) -> re.Pattern[str]:
    """A name such as `db` is also a word, so it counts only where a host stands. ``anywhere``: those that always do."""
    host, word = (f"({'|'.join(map(re.escape, sorted(names))) or '(?!)'})" for names in (hosts, anywhere))
    after_a_key = r"""(?i:host|hostname|server|addr|address|servers|nodes|_pass)s?["']?\s?[=: ]\s*[\["']*"""
    alone = rf"(?<![\w./-])(?:{host}[: ][0-9]{{4,5}}\b|{word}(?![\w./-]|://))"
    return re.compile(rf"(?:://|@|@tcp\(|/dev/tcp/|-h |{after_a_key}){host}(?![\w.-]|:[^\s/]*@|://)|{alone}")


def _texts(group: Group, files: dict[str, str]) -> Iterator[tuple[str, str, str]]:
    """Yield place, name and text of all that the program reads."""
    draft = group.draft
    processes = draft.ours.get("processes", {})
    yield from _values(draft, draft.given, draft.variables)
    for member, service in group.others.items():
        own = processes.get(member, {}).get("variables", {})
        yield from _values(draft, {key: text for key, text in variables.of(service, {}).items() if key in own}, own)
    programs = {"the command": draft.container, "the migration": draft.ours.get("migrate", {}), **processes}
    for what, program in programs.items():
        yield "", what, " ".join([*program.get("command", ()), *program.get("args", ())])
    for target, file in draft.container.get("files", {}).items():
        mounted = file.get("content") or draft.project.folder.glance(f"{draft.folder}/{file.get('source')}")
        yield "", target, re.sub(r"(?m)^\s*#.*", "", mounted)
    for file, text in files.items():
        yield from ((line.where, file, line) for line in copied.lines_in_force(draft, file, text))


def _values(draft: Draft, given: dict[str, str], carried: dict[str, str]) -> Iterator[tuple[str, str, str]]:
    """People will set a secret to the value that they have, so that one counts."""
    for variable, value in given.items():
        text = value if variable in draft.own else carried.get(variable, value)
        yield place(variable), variable, f"{variable}={text}"
