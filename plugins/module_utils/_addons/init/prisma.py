# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the database of a Prisma schema. Source: https://www.prisma.io/docs/orm/reference/prisma-schema-reference."""

from __future__ import annotations

import posixpath
import re
import shlex
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import connections
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.declared import Need
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import SLIPWAY, Draft, lines
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word, joined
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.source import Source
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem, refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic

_TYPES = {"postgresql": "postgres", "postgres": "postgres", "mysql": "mysql"}
_PROVIDERS = (*_TYPES, "sqlite", "sqlserver", "mongodb", "cockroachdb")
_USUAL = ("prisma/schema.prisma", "schema.prisma")
_CONFIGS = tuple(f"prisma.config.{end}" for end in ("ts", "mts", "js", "mjs"))
_COMMENT = re.compile(r'("(?:[^"\\\n]|\\.)*+")|//.*|/\*(?s:.*?)(?:\*/|\Z)')
_START = re.compile(r"(?m)^[^\S\n]*datasource\s+[\w-]+\s*\{")
_FIELD = re.compile(r'\b(\w+)\s*=\s*(env\s*\([^)]*\)|"[^"\n]*"|\[[^\]]*\]|[^\s}]*)|"[^"\n]*"|\}')
_VARIABLE = re.compile(r"""env\s*[(.\[]\s*["']?([A-Za-z_]\w*)""", re.ASCII)
_ADDRESSES = ("url", "directUrl")
_WITH_A_LOGIN = re.compile(r'"[^"]*:[^"/]*@(?!localhost|127\.)')


@dataclass(frozen=True)
class Schema:
    """``file`` and ``migrations`` count from the source. ``fields``: those of `datasource`, as they are written."""

    file: str
    provider: Word
    fields: dict[str, Word]
    variables: tuple[str, ...]
    migrations: tuple[str, ...]

    def command(self, source: Source, *words: str) -> list[str]:
        is_found = self.file in _USUAL or source.first(*_CONFIGS) or '"schema"' in source.packages
        return ["npx", "prisma", *words, *([] if is_found else [f"--schema={self.file}"])]


def read(source: Source) -> Schema | None:
    """Return the first schema of a source, with the one that its settings name and the usual places first."""
    config = source.first(*_CONFIGS)
    named = tuple(map(joined, re.findall(r"""\bschema:\s*["'`]([^"'`\n]+)""", source.text(config))))
    files = [file for file in source.files if file.endswith(".prisma")]
    files.sort(key=lambda file: (not file.startswith(named), file not in _USUAL))
    is_used = config or source.needs("prisma") or any(file in _USUAL or file.startswith("prisma/") for file in files)
    for file in files if is_used else ():
        path = joined(source.below, file)
        text = _COMMENT.sub(lambda part: part[1] or "\n" * part[0].count("\n"), source.folder.text(path))
        if start := _START.search(text.replace("\ufeff", " ")):
            fields = _fields(text, start.end(), path)
            if second := _START.search(text, start.end()):
                line = text.count("\n", 0, second.start()) + 1
                raise refuse([Problem(path, line, 1, "datasource", "is the second one", "keep one")])
            folder = posixpath.dirname(file).removesuffix("/schema")
            below = [name for name in source.files if name.startswith(folder) and name.endswith("/migration.sql")]
            return Schema(file, _provider(fields, path), fields, _variables(source, fields), tuple(below))
    return None


def _fields(text: str, start: int, path: str) -> dict[str, Word]:
    fields: dict[str, Word] = {}
    line, position = 1, 0
    for part in _FIELD.finditer(text, start):
        line, position = line + text.count("\n", position, part.start()), part.start()
        if part[0] == "}":
            return fields
        if part[1]:
            fields[part[1]] = Word(part[2], f"{path}:{line}")
    raise refuse([Problem(path, text.count("\n", 0, start) + 1, 1, "datasource", "has no end", "close it with `}`")])


def _provider(fields: dict[str, Word], path: str) -> Word:
    written = fields.get("provider", Word("", f"{path}:1"))
    if written.strip('"') not in _PROVIDERS:
        line, hint = int(written.where.rpartition(":")[2]), f"write one of {', '.join(_PROVIDERS)} in straight quotes"
        raise refuse([Problem(path, line, 1, "datasource", "has no known provider", hint)])
    return Word(written.strip('"'), written.where)


def _variables(source: Source, fields: dict[str, Word]) -> tuple[str, ...]:
    """Since Prisma 7, the address is in prisma.config.ts, which is a program."""
    addresses: list[str] = [fields[key] for key in _ADDRESSES if key in fields]
    in_config = re.findall(r"\b(?:url|directUrl):([^,}\n]*)", source.text(source.first(*_CONFIGS)))
    names = [name for text in addresses or in_config if not text.startswith('"') for name in _VARIABLE.findall(text)]
    if "url" not in fields and (not names or "DATABASE_URL" in source.asks_for):
        names.append("DATABASE_URL")
    return tuple(dict.fromkeys(names))


def need(draft: Draft, schema: Schema) -> Need | None:
    """Return the schema's resource, and name all that does not become one."""
    for key in sorted(schema.fields.keys() - {"provider", "extensions", *_ADDRESSES}):
        why = "only development needs it" if key == "shadowDatabaseUrl" else "stays in the schema, for Prisma to read"
        draft.note(schema.fields[key].where, key, why)
    if not schema.variables and "url" in schema.fields:
        why = "is fixed, so no environment can set it"
        draft.ask(schema.fields["url"].where, "url", why, 'url = env("DATABASE_URL"), and repeat init')
    if fixed := [schema.fields[key] for key in _ADDRESSES if _WITH_A_LOGIN.match(schema.fields.get(key, ""))]:
        evidence = f"{fixed[0].where} has a password, and the schema gets into the image"
        change = Answer("Yes", do='write url = env("DATABASE_URL") there, and change the password')
        draft.question(Topic.KEYS, "Does the schema's password open a database?", evidence, change, Answer("No"))
    if schema.provider not in _TYPES:
        if schema.provider != "sqlite":
            advice = connections.existing(schema.provider, *schema.variables[:1])
            draft.ask(schema.provider.where, schema.provider, "the platform has no such resource", advice)
        return None
    created = connections.extensions_in(map(draft.source.text, schema.migrations))
    items = re.findall(r'(\w+)(?:\((?:[^)]*map:\s*"([\w-]+)")?[^)]*\))?', schema.fields.get("extensions", "")[:2000])
    extensions = created | {(real or name).lower() for name, real in items}
    variables = dict.fromkeys(schema.variables, "uri")
    return Need(_TYPES[schema.provider], schema.provider.where, variables, tuple(sorted(extensions - {"plpgsql"})))


def migrate(draft: Draft) -> bool:
    """Write the migration, or ask for one. Return whether Prisma has the say."""
    schema = read(draft.source)
    if not schema or schema.provider not in _TYPES or draft.folder != draft.source.below:
        return False
    if schema.migrations:
        draft.ours["migrate"] = {"command": schema.command(draft.source, "migrate", "deploy")}
        if not draft.files:
            draft.guess((*SLIPWAY, "migrate"), "the migration", "the image has Prisma's command, schema and migrations")
        return True
    push = lines((*SLIPWAY, "migrate"), {"command": schema.command(draft.source, "db", "push")})
    deploy = "run `npx prisma migrate dev`, commit the result, and set migrate to [npx, prisma, migrate, deploy]"
    draft.question(
        Topic.DATA,
        "How does the database get its tables?",
        f"{schema.provider.where} declares a database, but there are no migrations",
        Answer("By `db push`, which stops a release that would lose data", push),
        Answer("By migrations", do=deploy),
        Answer("The program creates them"),
    )
    return True


def build_steps(source: Source, scripts: str) -> list[str]:
    """Return the step that writes the client, unless one of the build's ``scripts`` does."""
    schema = read(source)
    if not schema or "prisma generate" in scripts or not source.needs('prisma(?=")'):
        return []
    # prisma.config.ts may insist on its variables, though this step connects to nothing.
    variables = [f"{name}=unused" for name in schema.variables if source.first(*_CONFIGS)]
    if not schema.file.isprintable():  # a line end would begin another instruction
        raise InvalidInput(f"the path {schema.file!r} has a control character; rename it")
    return [" ".join(["RUN", *variables, shlex.join(schema.command(source, "generate"))])]
