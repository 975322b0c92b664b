# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read from the team's pipelines, compose files and scripts which files they build and deploy."""

from __future__ import annotations

import posixpath
import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import lru_cache
from typing import Any, TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import images, preferred
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import is_for_developers
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import DOCKERFILE, Folder, Word, is_aside, joined, place

_Candidate = TypeVar("_Candidate")
_WITH_A_DEFAULT = re.compile(r"\$\{\w+:?-([^{}]*)\}")
_ASSIGNMENT = re.compile(r"""(?m)^[ \t]*(?:export )?(\w+) *(?:[?:]?= *|: +)["']?([^\s"'#]+)["']? *(?![^\n])""")
"""A variable of a Makefile, a script or a pipeline."""
_VARIABLE = re.compile(r"\$(?:\((\w+)\)|\{(\w+)\}|(\w+))")
_EXPRESSION = re.compile(r"\$\{\{ *(?:env\.|variables\.)?([\w.-]+) *\}\}")
"""A variable of GitHub or Azure."""
_IN_TWO_LINES = re.compile(r"(?m)(?:- name: +(\w+)|(\w+):) *\n[ \t]+value:")
"""A variable of Azure, or one of GitLab with a description."""
_DEEPEST_VARIABLE, _MOST_INNER = 3, 5
"""A value may have further variables. These limits keep a file from growing without bounds."""
_CONTEXT = re.compile(r"(?m)^(?:context|build): ([\w./-]+)(?![^\n])")
_DEPLOYS = re.compile(r"\bhelm (?!lint|dep)|\b(?:kustomize|kubectl) |\brepoURL: ")
"""A command that renders or applies files, or the source of an application of Argo CD."""
_BUILDS = re.compile("build|context|erfile")
_TELLING = re.compile(f"{_DEPLOYS.pattern}|{_BUILDS.pattern}")
_PUSH = re.compile(r"(?<![a-z]-)push\b(?!: false)|--destination\b", re.IGNORECASE)


class Passage(Word):
    """A command or a step, with the values of its variables. ``written``: the same with their names."""

    written: str = ""


def narrowed(candidates: Sequence[_Candidate], *signs: Callable[[_Candidate], object]) -> list[_Candidate]:
    """Keep those with the first sign, then with the second, and so on. A sign that none has says nothing."""
    kept = list(candidates)
    for sign in signs:
        kept = list(filter(sign, kept)) or kept
    return kept


@lru_cache(maxsize=1)
def _passages(folder: Folder) -> list[Passage]:
    """Return each command and each step. Its place is its file, and the keys above it."""
    found: list[Passage] = []
    for file in folder.of_operations:
        is_near = file.startswith(".") or file.count("/") <= 1
        counts = is_near and not (is_aside(file) or preferred.is_for_development(file) or DOCKERFILE.fullmatch(file))
        if counts and not file.endswith(".json") and _TELLING.search(text := folder.glance(file)):
            written = _of_value(folder.documents(file) if file.endswith((".yaml", ".yml")) else text, file)
            constants = _constants(text)
            found += (_expanded(passage, constants) for passage in written)
    return found


def _constants(text: str) -> dict[str, str]:
    """Return the variables to which a file gives a single value."""
    pairs = set(_ASSIGNMENT.findall(_IN_TWO_LINES.sub(r"\1\2:", _in_one_form(text))))
    counts = Counter(name for name, _ in pairs)
    return {name: value for name, value in pairs if counts[name] == 1 and value.count("$") <= _MOST_INNER}


def _in_one_form(text: str) -> str:
    """Write each variable as ${NAME}, or as its default."""
    plain = _EXPRESSION.sub(lambda found: "${" + re.sub(r"\W", "_", found[1]) + "}", text)
    return _VARIABLE.sub(lambda found: "${" + "".join(found.groups("")) + "}", _WITH_A_DEFAULT.sub(r"\1", plain))


def _expanded(word: Word, constants: Mapping[str, str]) -> Passage:
    text = written = _in_one_form(word)
    for _ in range(_DEEPEST_VARIABLE):
        text = _VARIABLE.sub(lambda found: constants.get(found[2], found[0]), text)
    passage = Passage(text, word.where)
    passage.written = written
    return passage


def names(passage: Passage, image: str) -> bool:
    """The manifests may name an image by the same variable as the pipeline."""
    return images.is_named_in(image, passage) or images.is_named_in(image, passage.written)


def deployments(folder: Folder) -> list[str]:
    """Return the passages that deploy. Those of tests fill a passing cluster, but a file for `ci` may have any job."""
    deploying = filter(_DEPLOYS.search, _passages(folder))
    return [each for each in deploying if not is_for_developers(re.sub(r"\bci\b", "", each.where))]


def files(folder: Folder) -> set[str]:
    """Return the files that build a Dockerfile or deploy, and the pipelines in the same hidden folder as one."""
    passages = [*(passage for file, passage in builds(folder) if file), *deployments(folder)]
    acting = {place(passage).partition(" ")[0] for passage in passages}
    homes = {posixpath.dirname(file) for file in acting if re.fullmatch(r"\..+/.+\.ya?ml", file)}
    return acting | {file for file in folder.of_operations if posixpath.dirname(file) in homes}


def words(passage: str) -> list[str]:
    """A variable before a path is taken for the top folder."""
    return [posixpath.normpath(word) for word in re.findall(r"[\w./-]+", re.sub(r"\$[{(]?\w+[})]?/", "", passage))]


def deploys(folder: Folder, path: str) -> bool:
    """Tell whether the team deploys this path, or a file below it."""
    return any(f"{word}/".startswith(f"{path}/") for passage in deployments(folder) for word in words(passage)[1:])


def pushes(passage: str) -> bool:
    return bool(_PUSH.search(passage))


def builds(folder: Folder) -> Iterator[tuple[str, Passage]]:
    """Yield each passage that builds a single Dockerfile, after that file."""
    for passage in filter(_BUILDS.search, _passages(folder)):
        contexts = _CONTEXT.findall(passage)
        named = {word for word in words(passage) if DOCKERFILE.fullmatch(word) and word.lstrip("-") != "dockerfile"}
        takes_the_usual = (contexts or re.search("docker[ /]build", passage)) and not re.search("file: | -f ", passage)
        if len(named) == 1 or (takes_the_usual and not named):
            name = min(named, default="Dockerfile")
            # Compose counts from the context, and the others from the top.
            paths = [*(joined(context, name) for context in contexts), name]
            yield next((path for path in paths if path in folder.of_operations), ""), passage


def _of_value(value: Any, where: str) -> Iterator[Word]:
    if isinstance(value, str):
        yield from (Word(line, where) for line in re.sub(r"(?m)^\s*#.*|\\\n", " ", value).split("\n"))
    elif isinstance(value, list):
        yield from (passage for item in value for passage in _of_value(item, where))
    elif isinstance(value, dict):
        if own := _entries(value):  # a step has settings of its own, and further ones a level below
            inner = [line for each in value.values() if isinstance(each, dict) for line in _entries(each)]
            yield Word("\n".join([*own, *inner]), where)
        yield from (passage for key, each in value.items() for passage in _of_value(each, f"{where} {key}"))


def _entries(mapping: dict[Any, Any]) -> list[str]:
    lists = {key: value if isinstance(value, list) else [value] for key, value in mapping.items()}
    return [f"{key}: {item}" for key, items in lists.items() for item in items if isinstance(item, str | bool)]
