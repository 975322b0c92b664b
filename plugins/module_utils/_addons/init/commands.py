# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry commands over: find their migration and their port, and take passwords and hosts out of them."""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import connections, passwords, variables
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Draft
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word, place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK, Passwords
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

MIGRATION = re.compile(
    r"(?<![\w-])(?:migrate(?!:(?:make|status|rollback))|migrations?(?::run| up|:migrate)|db (?:upgrade|push)"
    r"|db:prepare|alembic\b.* upgrade|goose\b.* up|liquibase\b.* update|dbmate\b.* up)\b",
)
_OF_THE_BUILD = re.compile(
    r"\b(?:collectstatic|compilemessages|translate compile|assets:precompile|npm (?:ci|install)"
    r"|(?:p?npm|yarn)(?: run)? build|(?:next|nest|nuxt|vite) build|prisma generate)\b",
)
FOR_DEVELOPMENT = re.compile(
    r"\b(?:runserver|nodemon|ts-node-dev|tsx watch|webpack(?:-dev-server| serve)|(?:ng|artisan|vue-cli-service) serve"
    r"|(?:run|yarn|pnpm|fastapi|next|nuxt|vite|astro) dev|start:dev|react-scripts start|flask\b.* run)\b"
    r"|(?<!\S)--(?:reload|watch)(?!\S)|[._/-]dev\.sh\b",
)
_USUAL_PORTS = {
    r"fastapi (?:run|dev)|uvicorn|hypercorn|daphne|runserver|artisan serve": 8000,
    r"flask\b.* run": 5000,
    r"streamlit run": 8501,
    r"next (?:start|dev)|rails s(?:erver)?": 3000,
}
_STEP = re.compile(r"""((?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|&(?!&)|[^'"\\;&\n])+)(&&|;|\n|\Z)""", re.DOTALL)
_COMPOUND = re.compile(r"(?:\A|[;&\n])\s*(?:if|while|until|for|case|cd|export|source|\.|[({])\s|\|\|")
_OF_A_SHELL = re.compile(r"[;&|<>*$`(~\n]|\A\w+=|\s#")
_PORT = re.compile(
    r"(?:(?:--port|(?<!\S)-p|server\.port)[ =]|(?:0\.0\.0\.0|\[::\]|[ =]):|\bPORT(?:=|:-))([0-9]{2,5})\b",
)
_GAP = "\x01"
"""Joins the words of a command, so that one expression finds an option with its value."""
_VALUE = r"""(?P<value>(?<=\x01)[^\x01]+|"[^"\x01]*"|'[^'\x01]*'|[^\s\x01;&|"']+)"""
_LOGINS = (
    rf"(?<![\w-])--?(?P<name>[A-Za-z][\w.-]*)(?:=|[ \x01](?!-)){_VALUE}",
    rf"(?<![\w$-])(?P<name>[A-Za-z][\w.]*)={_VALUE}",
    rf"\b(?:mysql|mariadb)[\w-]*[ \x01][^;&|]*?(?<=[ \x01])-p{_VALUE}",
    rf"\b(?:redis-cli[^;&|]*?-a|sshpass[ \x01]-p|curl[^;&|]*?(?:-u|--user))[ \x01]{_VALUE}",
    r"(?i:authorization|[\w-]*(?:key|token|secret)): (?P<value>[^\x01\"']+)",
)
_URL = re.compile(r"(?:jdbc:)?[a-z][a-z0-9+]*://[^\s\x01\"']+")


def split(value: str | Sequence[str] | None) -> list[str]:
    """Return the words of a command in a compose file. Compose starts no shell for it."""
    try:
        if isinstance(value, str):
            return [Word(each, place(value)) for each in shlex.split(value)]
        return list(value or ())
    except ValueError:
        raise InvalidInput(f"{place(value)}: a quote in the command is not closed; close it") from None


def of_line(line: str, where: str) -> list[str]:
    """Return the words that run a line of the shell."""
    line = line.strip()
    if not _OF_A_SHELL.search(line):
        return split(Word(line.removeprefix("exec "), where))
    alone = len(steps(line)) == 1 and not re.search(r"\A(?:\w+=|exec )|[|&]", line)
    return [Word(each, where) for each in ("sh", "-c", f"exec {line}" if alone else line)]  # exec: for SIGTERM


def is_script(words: Sequence[str]) -> bool:
    return len(words) == 3 and bool(re.fullmatch(r"(?:.*/)?(?:ba|a|da)?sh -[a-z]*c", " ".join(words[:2])))


def steps(line: str) -> list[str]:
    """Return the commands of a line that only runs one after the other."""
    found = list(_STEP.finditer(line))
    whole = "".join(each[0] for each in found).split() == line.split() and not _COMPOUND.search(line)
    return [each[1].strip() for each in found if each[1].strip()] if whole else []


def divided(draft: Draft, words: Sequence[str]) -> list[str]:
    """Take the migration and the steps of a build out of a start command, and return the rest."""
    *before, last = (steps(words[2]) if is_script(words) else []) or [""]
    where = place(words[-1]) if words else ""
    # A migration gets no volumes, so SQLite must be migrated where it runs.
    moved = [each for each in before if draft.has(*connections.DATABASES) and MIGRATION.search(each)]
    building = [each for each in before if _OF_THE_BUILD.search(each) and each not in moved]
    for found in filter(None, map(_OF_THE_BUILD.search, building)):
        if found[0] not in draft.image.steps:
            draft.ask(where, found[0], "writes files, but the container is read-only", "RUN it in the Containerfile")
        else:
            draft.note(where, found[0], "is left out of the command, because the build runs it")
    if moved:
        migrate(draft, _in_the_shell_of(words, moved, where), where)
    rest = [each for each in (*before, last) if each not in (*moved, *building)]
    return _in_the_shell_of(words, rest, where) if moved or building else list(words)


def started(draft: Draft) -> tuple[list[str], list[str]]:
    """Return entry point and arguments of the main container, as the draft and its image give them."""
    container, image = draft.container, draft.image
    if "command" in container:
        return container["command"], container.get("args", [])
    return list(image.entrypoint), container.get("args") or list(image.command)


def as_written(draft: Draft, words: Sequence[str]) -> list[str]:
    """Return a command of ``started`` for score.yaml. The words that the draft has already stay as they are."""
    if "command" in draft.container:
        return list(words)
    if "args" not in draft.container:
        return carried(draft, words)
    entry = draft.image.entrypoint
    count = len(entry) if tuple(words[: len(entry)]) == entry else 0
    return [*carried(draft, words[:count]), *words[count:]]


def migrate(draft: Draft, words: Sequence[str], where: str) -> None:
    found = {"command": carried(draft, words)}
    if words and draft.ours.setdefault("migrate", found) != found:
        draft.ask(where, "a second migration", "a service has one", "both in migrate: {command: [sh, -c, A && B]}")


def _in_the_shell_of(words: Sequence[str], parts: Sequence[str], where: str) -> list[str]:
    found = of_line(" && ".join(parts), where)
    return [*words[:2], found[2]] if is_script(found) else found


def port(words: Sequence[str]) -> int:
    return next((int(each) for each in _PORT.findall(" ".join(words)) if 0 < int(each) < 65536), 0)


def usual_port(words: Sequence[str]) -> int:
    """Return the port that a well-known server takes if its command names none, or 0."""
    line = " ".join(words)
    return next((number for name, number in _USUAL_PORTS.items() if re.compile(rf"\b(?:{name})\b").search(line)), 0)


def has_password(draft: Draft, words: Sequence[str]) -> bool:
    text = _GAP.join(words)
    found = (each for pattern in _LOGINS for each in re.compile(pattern).finditer(text))
    return any(map(_password, found)) or draft.project.hidden.are_in(" ".join(words)) or bool(MARK.search(text))


def without_passwords(words: Sequence[str], stand_in: str) -> list[str]:
    """Return the words with ``stand_in`` in place of each password that an option or a name shows."""

    def hidden(found: re.Match[str]) -> str:
        return found[0][: found.start("value") - found.start()] + stand_in if _password(found) else found[0]

    text = _GAP.join(words)
    for pattern in _LOGINS:
        text = re.sub(pattern, hidden, text)
    return text.split(_GAP)


def learn(hidden: Passwords, words: Sequence[str]) -> None:
    """Remember the passwords of a command."""
    hidden.learn("COMMAND_URL", " ".join(words))
    for found in (each for pattern in _LOGINS for each in re.compile(pattern).finditer(_GAP.join(words))):
        if name := _password(found):
            hidden.learn(name, found["value"].strip("\"'"))


def _password(found: re.Match[str]) -> str:
    """Return the name for the secret in a match, or "" if it has none."""
    name, value = found.groupdict().get("name", "PASSWORD"), found["value"].strip("\"'")
    is_reference = re.fullmatch(r"\$\w+|\$\{\w+\}|\$\(.*|\ue002\w+\ue003|\ue000\w+\ue001|/.*/.*", value)
    return re.sub(r"\W", "_", name).upper() if passwords.is_named(name, value) and not is_reference else ""


def carried(draft: Draft, words: Sequence[str]) -> list[str]:
    """Return the words for score.yaml. Each password and address in them becomes a variable."""
    where, hidden = place(words[-1]) if words else "", draft.project.hidden

    def variable(name: str, text: str) -> str:
        free = (f"{name}_{number}" if number > 1 else name for number in range(1, len(draft.variables) + 3))
        same = [key for key, each in draft.variables.items() if each == text and "${" in text]
        chosen = same[0] if same else next(each for each in free if each not in draft.variables)
        draft.variables[chosen] = text
        return f"\ue002{chosen}\ue003"

    def translated(name: str, text: str) -> str:
        new = variables.carried(draft, {Word(name, where): text})[name]
        return text if new == connections.escaped(text) else variable(name, new)

    def login(found: re.Match[str]) -> str:
        if not (name := _password(found)):
            return found[0]
        return found[0][: found.start("value") - found.start()] + variable(name, draft.secret(name))

    if "\xa0" in "".join(words):
        draft.ask(where, "the command", "has a no-break space, which does not separate words", "a plain space")
    text = _URL.sub(lambda found: translated("COMMAND_URL", found[0]), _GAP.join(words))
    text = MARK.sub(lambda found: translated(found[1], found[0]), text)
    for pattern in _LOGINS:
        text = re.sub(pattern, login, text)
    text = hidden.pattern().sub(lambda found: translated(hidden.known[found[0]], found[0]), text)
    for server in [each for each in draft.project.servers if each.hosts and each.type != "s3"]:
        hosts = "|".join(map(re.escape, sorted(server.hosts)))
        before = r"(?:(?<=-h[ \x01])|(?<=--host[ =\x01]))"
        pattern = rf"{before}(?:{hosts})(?![\w.-])|(?<![\w.-])(?:{hosts})(?=[:/ \x01][0-9]{{4}}\b)"
        if re.compile(pattern).search(text):
            text = re.sub(pattern, variable(f"{server.type.upper()}_HOST", draft.output(server, "host")), text)
    return [_written(draft, each, is_script(words), where) for each in text.split(_GAP)] if words else []


def _written(draft: Draft, word: str, script: bool, where: str) -> str:
    """Kubernetes replaces `$(NAME)` and `$$`. A shell must read the variable itself, or a value could become code."""
    if draft.project.hidden.are_in(re.sub("\ue002\\w+\ue003", "$X", word)):
        draft.ask(where, "the command", "has a password that init can't take apart", "its place as the secret COMMAND")
        draft.variables["COMMAND"] = draft.secret("COMMAND")
        return 'eval "$COMMAND"' if script else "$(COMMAND)"
    word = re.sub(r"\$(?=\$|\(\w+\))", "$$", word)
    if script:
        return re.sub("\ue002(\\w+)\ue003", lambda at: _in_script(word[: at.start()], at[1]), word)
    return re.sub("\ue002(\\w+)\ue003", r"$(\1)", word)


def _in_script(before: str, name: str) -> str:
    open_quote = re.sub(r"""'[^']*'|"(?:\\.|[^"\\])*"|[^'"]+""", "", before)[:1]
    return {"'": f"'\"${name}\"'", '"': f"${{{name}}}"}.get(open_quote, f'"${name}"')
