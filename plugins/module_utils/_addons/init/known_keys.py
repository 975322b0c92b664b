# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask about the keys and logins that everybody knows who can read the source. No question shows a value."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import passwords
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import SLIPWAY, Draft, lines
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import joined
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic

_KEY = r"[\w.-]{0,40}(?:secret(?:[_.-]?(?:key|password|token))?|(?:signing|jwt)[_.-]?key)"
_FIXED_KEY = re.compile(
    rf"""(?i)(?<![\w.{{-])(?P<name>{_KEY})["']?\s*(?::?=|:)\s*(?:\[\]byte\()?"""
    r"""(?:["'](?P<quoted>[^\s"'$<{][^"']{3,200})["']|(?P<bare>[^\s"'$<{\[][^\s"']{3,200}))"""
    r"""\)?\s*[,;]?\s*(?:\}.*)?(?=\n|\Z)""",
)
_DEFAULT_KEY = re.compile(
    r"(?!(?<=env\.)\w+\s*,)"  # what follows `process.env.NAME,` is the next argument
    r"""(?P<name>\b[A-Z_]{0,40}(?:SECRET|SIGNING|JWT_KEY)[A-Z_]{0,20})"""
    r"""(?:["']?[\])]?\s*(?:,|\|\||\?\?|or\b)\s*(?:default\s*=\s*)?["'](?!(?:str|string)["'])[^"']|:[^\s}]{4,200}\})""",
)
_OWN_SECRET = re.compile(r"(?!.*(?:CLIENT|API|APP|KEY|HOOK|CAPTCHA|CONSUMER|AWS|S3|OAUTH|SSO))[A-Z_]*SECRET")
"""A program signs with such a key, also with an empty one. Those of other services only fail to log in."""
_LOGIN_IN_URL = re.compile(r"://[\w.-]{1,80}:[^\s@/$<{%*]{4,200}@(?![\w.-]*\b(?:example|localhost)\b)[\w-]+\.[\w.-]*[a-z]")
_SETS_A_PASSWORD = re.compile(
    r"""(?i)\b(?:(?:set|make|hash)_?password\(\s*|(?:GenerateFromPassword\(\[\]byte|bcrypt\.hash(?:Sync)?)\("""
    r"""|create_?(?:super)?user\(.{0,100}password\s*=\s*)["'][^"']{3,}["']""",
)
_HASH = re.compile(r"\$2[aby]\$[0-9]{2}\$[./A-Za-z0-9]{53}|\$argon2i?d?\$v=[0-9]|\bpbkdf2[_:]sha[0-9]+[$:][0-9]")
"""A stored password, as bcrypt, Argon2 and PBKDF2 write it."""
_SEED_OF_PRISMA = re.compile(r"(?:.*/)?prisma/seed\.\w+:[0-9]+")
"""Only a command runs this file, and each such command is a question of its own."""
_DOCUMENTED_LOGIN = re.compile(
    r"(?i)default (?:admin\w* )?(?:login|credentials|password|user(?:name)? and password)"
    r"|password\W{1,8}admin\w{0,8}\W|\badmin\W{0,3}\s?/\s?\W{0,3}admin",
)
_HARMLESS = Answer("No, production does not use it")


def ask(draft: Draft) -> None:
    _defaults(draft)
    _fixed(draft)
    for name in _in_the_image(draft):
        why = "stays in the image, although the service gets another value"
        line = f"remove that line, and begin each later step that needs the variable with RUN {name}=build"
        draft.ask("", f"ENV {name}", why, line)
    logins = list(_logins(draft))
    for where in list(filter(_SEED_OF_PRISMA.fullmatch, logins))[:1]:
        draft.note(where, "the seed", "seems to have the password of an account, so don't run it in production")
    if where := next((where for where in logins if not _SEED_OF_PRISMA.fullmatch(where)), ""):
        change = Answer("Yes", do="remove that account, or change its password before the service is public")
        evidence = f"{where} seems to have the password of an account"
        draft.question(Topic.KEYS, "Does the program start with a login that everybody knows?", evidence, change, Answer("No"))


def _defaults(draft: Draft) -> None:
    source = draft.source
    defaults = [(where, match["name"]) for where, match in source.lines_with(_DEFAULT_KEY)]
    evidence = {name: f"{where} has a default for it" for where, name in defaults if draft.is_for_production(where)}
    read = sorted(filter(_OWN_SECRET.fullmatch, source.asks_for - evidence.keys()))
    names = [name for name in (*read, *evidence) if re.fullmatch(r"[A-Z](?:\w*[A-Z])?", name)]
    unset = [name for name in names if not draft.is_set(name)]
    without_default = [name for name in unset if name not in evidence]
    if len(without_default) > 1:
        _ask_about_several(draft, without_default)
        unset = [name for name in unset if name in evidence]
    for name in unset:
        own = Answer("Yes; I will set a secret", lines((*SLIPWAY, "secrets"), [name]))
        seen = evidence.get(name, "the source reads it")
        draft.question(Topic.KEYS, f"Does {name} protect anything?", f"{seen}, and no file sets it", own, _HARMLESS)


def _ask_about_several(draft: Draft, names: list[str]) -> None:
    every = Answer("All; I will set the secrets", lines((*SLIPWAY, "secrets"), names))
    some = Answer("Some", do="list those under metadata.slipway.secrets")
    none = Answer("None, production does not use them")
    text = f"Which of {', '.join(names)} protect anything?"
    draft.question(Topic.KEYS, text, "the source reads them, and no file sets them", every, some, none)


def _fixed(draft: Draft) -> None:
    change = Answer("Yes", do="read it from a variable, and list that under metadata.slipway.secrets")
    for where, match in draft.source.lines_with(_FIXED_KEY):
        name = re.sub(r"\W", "_", match["name"]).upper()
        is_text = match["quoted"] or re.search(r"\.(?:properties|ya?ml):", where)
        is_a_name = re.fullmatch(r"[A-Z_]+|(?:\.\.?|/run|/etc|/var)/[\w./-]+", match["quoted"] or match["bare"])
        is_replaced = draft.is_set(name) and name in draft.source.asks_for
        if is_text and not is_a_name and not is_replaced and draft.is_for_production(where):
            evidence = f"{where} gives it a fixed value, which every environment would share"
            draft.question(Topic.KEYS, f"Does {match['name']} protect anything?", evidence, change, _HARMLESS)
    for where, _ in draft.source.lines_with(_LOGIN_IN_URL):
        if draft.is_for_production(where) and ".prisma:" not in where:  # a schema has its own question
            text = f"Does the login in {where.rpartition(':')[0]} open anything?"
            draft.question(Topic.KEYS, text, f"{where} has an address with a password", change, _HARMLESS)


def _in_the_image(draft: Draft) -> list[str]:
    return [name for name, value in draft.image.variables.items() if value and passwords.is_named(name, value)]


def _logins(draft: Draft) -> Iterator[str]:
    """A program that creates an account says so in its README, sets a fixed password, or inserts its hash."""
    source = draft.source
    yield from (where for where, _ in source.lines_with(_SETS_A_PASSWORD) if draft.is_for_production(where))
    for file in [file for file in source.files if file.endswith((".sql", ".csv", ".xml"))]:
        text = source.text(file)
        if stored := _HASH.search(text):
            number = text.count("\n", 0, stored.start()) + 1
            yield from filter(draft.is_for_production, [f"{joined(source.below, file)}:{number}"])
    readme = source.first("README.md", "README.rst", "README", "readme.md")
    for number, line in enumerate(source.text(readme).split("\n"), 1):
        if _DOCUMENTED_LOGIN.search(line[:1000]):
            yield f"{joined(source.below, readme)}:{number}"
