# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hints from an application's source: its language, its packages, the variables that it reads, and its port."""

from __future__ import annotations

import os
import posixpath
import re
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Folder, joined, leaves
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import APPLICATION, read_json
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import below

LANGUAGES = {
    "Ruby": ("Gemfile",),
    "PHP": ("composer.json", "index.php"),
    "Go": ("go.mod",),
    "Elixir": ("mix.exs",),
    "Java": ("pom.xml", "build.gradle", "build.gradle.kts"),
    "Python": ("requirements.txt", "pyproject.toml", "Pipfile", "requirements.lock", "pylock.toml"),
    "Node": ("package.json",),
    "static": ("index.html", "public/index.html", "site/index.html"),
}
"""The files that show a language. The first one counts: others use package.json for their assets."""
_CODE = re.compile(r"(?!.*[._-](?:test|spec|min)\.).*\.(?:py|[cm]?[jt]sx?|go|java|kt|cs|rb|exs|php|properties|prisma)")
_INTERPRETED = re.compile(r"#!.*\b(?:node|python)")
_SETTINGS = re.compile(r"(?:.*/)?(?:config|resources)/.*\.ya?ml|(?:.*/)?(?=[^/]*env)[^/]*(?:example|sample)[^/]*")
_VARIABLE = re.compile(r"(?m)(?:[\"'`]|\$\{|[eE]nv\.|^(?:export )?(?=\w+=))([A-Z][A-Z0-9_]{2,60})\b")
_ASKED_FOR = re.compile(
    r"(?:(?:environ(?:\.get)?|[gG]etenv|LookupEnv|\benv)[(\[]\s*[\"']|process\.env\.)([A-Z][A-Z0-9_]{2,60})\b",
)
_UNPACKED = re.compile(r"\{([\w\s,=\"':]{1,2000})\}\s*=\s*process\.env")
_READS_DATABASE_URL = re.compile(r"\b(?:dj_database_url\.config|env\.db(?:_url)?)\((?![\"']|[^)]{0,200}\benv=)")
"""These libraries read DATABASE_URL unless they get another name."""
_PORT = re.compile(
    r"(?:\b(?:listen|ListenAndServe|Run|Start|Listen)\(\s*(?:\"[\w.]*:)?|\bAddr:\s*\"[\w.]*:|\bserver\.port\s*[=:]\s*"
    r"|\brun\([^()]{0,80}port=|\b(?:const|let|var) (?:port|PORT) = |\bserver:\s+port: )([1-9][0-9]{1,4})\b",
)
_COMMENT = re.compile(r"(?<!\S)(?:#|//).*|<!--(?s:.*?)(?:-->|\Z)")
_EXAMPLE = re.compile(r"example|sample")
_LONGEST = 500  # longer lines are generated


@dataclass(frozen=True)
class Source:
    """``below``: the folder of the source, or "" for an image that is ready-made."""

    folder: Folder
    below: str

    def first(self, *names: str) -> str:
        return next((name for name in names if self.below and self.folder.has(joined(self.below, name))), "")

    def text(self, name: str) -> str:
        return self.folder.glance(joined(self.below, name)) if self.below and name else ""

    @cached_property
    def files(self) -> list[str]:
        return [posixpath.relpath(name, self.below) for name in self.folder.below(self.below)] if self.below else []

    @cached_property
    def by_name(self) -> dict[str, list[str]]:
        """The files by the last part of their paths."""
        paths: dict[str, list[str]] = {}
        for file in self.files:
            paths.setdefault(posixpath.basename(file), []).append(file)
        return paths

    def has_file(self, name: str) -> bool:
        """Also finds a file in a hidden folder. A link is none."""
        path = joined(self.below, name)
        if not self.below or leaves(path) or "\0" in path:
            return False
        whole = str(self.folder.root / path)
        return os.path.realpath(whole) == whole and self.folder.is_file(path)

    @cached_property
    def language(self) -> str:
        found = next((language for language, names in LANGUAGES.items() if self.first(*names)), "")
        return found or ("Python" if self.first("app.py", "main.py") else "")

    @cached_property
    def packages(self) -> str:
        names = [*LANGUAGES.get(self.language, ()), *(name for name in self.files if name.startswith("requirements/"))]
        lines = "\n".join(map(self.text, names)).lower().split("\n")
        return _COMMENT.sub("", "\n".join(line for line in lines if "// indirect" not in line))

    def needs(self, packages: str) -> bool:
        """``packages``: an expression for their names."""
        return bool(re.compile(rf"(?<![a-z0-9])(?:{packages})(?![a-z0-9])").search(self.packages))

    def package(self, file: str = "package.json") -> Mapping[str, Any]:
        with suppress(ValueError):
            return below(read_json(self.text(file), "", APPLICATION))
        return {}

    def scripts(self, file: str = "package.json") -> dict[str, str]:
        return {name: text for name, text in below(self.package(file), "scripts").items() if isinstance(text, str)}

    def is_of_django(self, script: str) -> bool:
        """Flask's programs have a manage.py, too. Its `migrate` does not exist, or writes a new migration."""
        has_name = re.fullmatch(r"(?:\w+/)?manage\.py", script)
        return bool(has_name) and ("django" in self.text(script) or self.needs("django") or not self.needs("flask"))

    @cached_property
    def code(self) -> dict[str, str]:
        found = {name: self.text(name) for name in self.files if _CODE.fullmatch(name) or _SETTINGS.fullmatch(name)}
        programs = {name: self.text(name) for name in self.files if re.fullmatch(r"bin/[\w-]+", name)}
        return found | {name: text for name, text in programs.items() if _INTERPRETED.match(text)}

    @cached_property
    def reads(self) -> frozenset[str]:
        """The words that may be variables of the program."""
        unpacked = [name for text in self.code.values() if "process.env" in text for name in _UNPACKED.findall(text)]
        named = (name for text in self.code.values() for name in _VARIABLE.findall(text))
        implied = ["DATABASE_URL"] if any(map(_READS_DATABASE_URL.search, self.code.values())) else []
        return frozenset([*named, *implied, *re.findall(r"[A-Z][A-Z0-9_]+", " ".join(unpacked))])

    @cached_property
    def asks_for(self) -> frozenset[str]:
        """Those that it certainly takes from its environment."""
        return frozenset(name for text in self.code.values() for name in _ASKED_FOR.findall(text))

    @cached_property
    def port(self) -> int:
        found = Counter(int(each) for text in self.code.values() for each in _PORT.findall(text) if int(each) < 65536)
        return found.most_common(1)[0][0] if found else 0

    def shows_port_in(self, variable: str) -> bool:
        """Tell whether a default in the code, or a file of variables, gives it a value of the form `host:port`."""
        between = r"""["']?[\])]?\s?(?:[=:,]|\|\||\?\?|or\b)\s?(?:default\s?=\s?)?["']?"""
        pattern = re.compile(rf"\b{re.escape(variable)}{between}[\w.-]*:[0-9]{{2,5}}\b")
        of_variables = [self.text(file) for file in self.files if "env" in posixpath.basename(file)]
        return any(map(pattern.search, [*self.code.values(), *of_variables]))

    def mentions(self, text: str) -> bool:
        return any(text in each for each in self.code.values())

    def lines_with(self, pattern: re.Pattern[str]) -> Iterator[tuple[str, re.Match[str]]]:
        """Yield each match in the code with its place as `file:line`. Comments and examples are left out."""
        for name, text in self.code.items():
            if _EXAMPLE.search(name) or not pattern.search(text):
                continue
            for number, line in enumerate(text.split("\n"), 1):
                if len(line) < _LONGEST and (match := pattern.search(_COMMENT.sub("", line))):
                    yield f"{joined(self.below, name)}:{number}", match

    def file_with(self, pattern: str) -> str:
        """Return the first file of code in which an expression matches, or ""."""
        return next((name for name, text in self.code.items() if re.compile(pattern).search(text)), "")
