# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow a file to all files that it needs: through imports, includes, roles, plugins and paths. In doubt, a file counts as needed."""

from __future__ import annotations

import posixpath
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from functools import cache

from . import mentions

_COLLECTION = "ansible_collections.slipway.platform."
_CORE = "plugins/module_utils"
_IMPORT_ROOTS = ("", "tests", "scripts")  # as in tests/conftest.py
# Their messages name playbooks and pages that they do not run or read.
_PRODUCT = ("plugins/", "roles/", "playbooks/")
_DOCUMENTATION = ("plugins/modules/", "plugins/doc_fragments/")
_OPTIONS = ("plugins/modules/{}.py", "plugins/action/{}.step.yml")
_TEMPLATED = (".yml", ".yaml", ".j2", ".cfg")
_PLACES = {
    "role": "roles/{}",
    "playbook": "playbooks/{}.yml",
    "action": "plugins/action/{}.py",
    "lookup": "plugins/lookup/{}.py",
    "filter": "plugins/filter/{}.py",
    "callback": "plugins/callback/{}.py",
}


def matching(paths: Collection[str], patterns: Iterable[str]) -> set[str]:
    """Return the paths that a pattern names, itself or by a folder above. * also matches slashes."""
    found: set[str] = set()
    for pattern in patterns:
        begins = pattern.partition("*")[0]
        found |= {path for path in paths if path.startswith(begins) and (fnmatchcase(path, pattern) or fnmatchcase(path, f"{pattern}/*"))}
    return found


def above(path: str) -> Iterator[str]:
    """Yield the folders above a path, the nearest first, and the checkout as the empty one."""
    while path:
        path = path.rpartition("/")[0]
        yield path


class Graph:
    """``texts``: of each file. ``links``: the target of each symbolic link. ``unseen``: for patterns of files, patterns of what they need besides."""

    def __init__(self, texts: Mapping[str, str], links: Mapping[str, str], unseen: Mapping[str, Sequence[str]]) -> None:
        self._texts, self._links = texts, links
        self.files = frozenset({*texts, *links})
        self._below: dict[str, list[str]] = defaultdict(list)
        for path in self.files:
            for folder in above(path):
                self._below[folder].append(path)
        self._unseen = [(matching(self.files, [pattern]), self.among(needed)) for pattern, needed in unseen.items()]
        self._names = {name for path in self.files for name in path.split("/")}
        self.needs, self._module = cache(self._needs), cache(self._find_module)

    def among(self, patterns: Iterable[str]) -> set[str]:
        """Return the files that the patterns name, but for those that only describe a folder."""
        return {path for path in matching(self.files, patterns) if not path.endswith("/README.md")}

    def has_folder(self, folder: str) -> bool:
        return folder in self._below

    def reach(self, start: Iterable[str]) -> set[str]:
        """Return these files and all that they need."""
        return set(self.distances(start))

    def distances(self, start: Iterable[str]) -> dict[str, int]:
        """Return for each file of ``reach`` the fewest references that lead to it."""
        found: dict[str, int] = {}
        last, distance = set(start), 0
        while last:
            found |= dict.fromkeys(last, distance)
            last, distance = set().union(*map(self.needs, last)).difference(found), distance + 1
        return found

    def _needs(self, path: str) -> set[str]:
        return {*self._named(path), *(each for files, needed in self._unseen if path in files for each in needed)}

    def _named(self, path: str) -> Iterator[str]:
        if path in self._links:
            yield from self._at(self._links[path])
        elif path.endswith(".py") or re.match(r"#!.*python", self._texts[path]):
            yield from self._of_python(path, self._texts[path])
        elif path.endswith(".step.yml"):  # its texts name modules, and run none
            yield from self._documentation(path, self._texts[path])
        elif path.endswith(_TEMPLATED) and not fnmatchcase(path, "roles/*/meta/argument_specs.yml"):
            text = mentions.without_comments(self._texts[path])
            yield from self._parts(path, text)
            yield from self._paths(path, mentions.paths(text, in_sentences=not path.startswith(_PRODUCT)))
            if path.endswith("/hosts.yml"):
                yield from (each for name in ("group_vars", "host_vars") for each in self._at(posixpath.join(posixpath.dirname(path), name)))
            if scenario := re.fullmatch(r"molecule/(\w+?)(?:_aws)?/vars\.yml", path):  # see molecule/shared/needs.yml and role.yml
                needed = re.findall(r"\w+", "".join(re.findall(r"^molecule_needs:(.*(?:\n +.*)*)", text, re.MULTILINE)))
                yield from (each for place in (f"roles/{scenario[1]}", *(f"molecule/{name}/vars.yml" for name in needed)) for each in self._at(place))

    def _of_python(self, path: str, code: str) -> Iterator[str]:
        folders = list(above(path))
        for name in mentions.imports(code):
            dots = len(name) - len(name.lstrip("."))
            for root in folders[dots - 1 : dots] if dots else (folders[0], *_IMPORT_ROOTS):
                yield from self._module(root, name[dots:].removeprefix(_COLLECTION))
        yield from self._documentation(path, code)
        if path.startswith(_DOCUMENTATION):  # its texts name other modules, and run none
            return
        strings = mentions.strings(code)
        for name in mentions.dotted(strings):
            yield from self._module(_CORE, name)
            if "import_module(" in code:
                yield from self._module(folders[0], name)
        yield from self._parts(path, strings)
        if not path.startswith(_PRODUCT) or "__file__" in code:
            yield from self._paths(path, mentions.paths(strings, in_sentences=True))
        if posixpath.basename(path).startswith("test_"):
            yield from self.files & {posixpath.join(folder, "conftest.py") for folder in folders}

    def _documentation(self, path: str, code: str) -> set[str]:
        """Return the modules, steps and fragments whose options a file uses."""
        modules = mentions.modules(code)
        if path.startswith("plugins/action/"):
            modules.append(posixpath.basename(path).removesuffix(".py"))
        places = [place.format(name) for name in modules for place in _OPTIONS]
        places += [f"plugins/doc_fragments/{name}.py" for name in mentions.fragments(code)]
        return set(places) & self.files

    def _find_module(self, root: str, name: str) -> list[str]:
        """Return the module that a dotted name begins with, and the packages around it."""
        found: list[str] = []
        for part in name.split("."):
            root = f"{root}/{part}" if root else part
            found += [each for each in (f"{root}.py", f"{root}/__init__.py") if each in self.files]
            if root not in self._below:
                break
        return found

    def _parts(self, path: str, text: str) -> Iterator[str]:
        any_kind = [kind for kind in _PLACES if not (path.startswith(_PRODUCT) and kind in ("role", "playbook"))]
        for shown, name in set(mentions.parts(text)):
            for kind in [shown] if shown else any_kind:
                yield from self._at(_PLACES[kind].format(name))

    def _paths(self, path: str, words: Iterable[str]) -> Iterator[str]:
        """Yield the files of each word, from the nearest folder that has them."""
        folders = [each for folder in above(path) for each in (folder, posixpath.join(folder, "templates")) if each in self._below]
        if path.startswith(("roles/", "playbooks/")):  # they also run in other projects
            folders.remove("")
        for word in words:
            if not self._may_name_a_file(path, word):
                continue
            for folder in folders[:1] if "*" in word and "/" not in word.removeprefix("./") else folders:
                place = posixpath.normpath(f"{folder}/{word}" if folder else word)
                # A folder above the file, or at the top of the checkout, is where other paths begin.
                is_base = place in self._below and ("/" not in place or path.startswith(f"{place}/"))
                if not is_base and (found := self._at(place)):
                    # A text may point to a test, but only the table runs one.
                    yield from (each for each in found if not (each.startswith("tests/") and "/test_" in each))
                    break

    def _may_name_a_file(self, path: str, word: str) -> bool:
        folder, _, name = word.rstrip("/").rpartition("/")
        if name.endswith(".md"):
            # Many texts point to a page. Only a test that builds its path reads it, and many tests write a README of their own.
            return word.startswith("./") and word != "./README.md" and path.startswith("tests/")
        if "*" in name:  # f"{a}.{b}" and *.py are too common
            return name.endswith(_TEMPLATED) or (folder not in ("", ".") and "." in name)
        return name in self._names

    def _at(self, place: str) -> list[str]:
        """Return the files of a path: itself, those below it, or those of a folder that match a name such as *.yml."""
        if place in self.files:
            return [place]
        folder, _, name = place.rpartition("/")
        if "*" in name:
            return [path for path in self._below.get(folder, ()) if fnmatchcase(path, place) and path.count("/") == place.count("/")]
        return [path for path in self._below.get(place, ()) if not path.endswith("/README.md")]
