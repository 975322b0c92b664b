# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the files of settings that get into an image, and ask about those that hold keys. No value is shown."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import images, passwords
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Draft
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word, joined
from ansible_collections.slipway.platform.plugins.module_utils._base import detector
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Topic
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import ignore

_SETTINGS = re.compile(
    r"(?!.*\.(?:[cm]?[jt]sx?|py|rb|go|php|md)\Z)(?:.*\.)?env(?:\.[\w.-]+)?|\.\w+env"
    r"|\.(?:npm|net|pypi)rc|id_(?:rsa|ecdsa|ed25519)"
    r"|.*\.(?:ya?ml|json|toml|ini|cfg|conf|properties|pem|key|secret)|.*(?:secret|password|token|_key|jwt)s?\.txt|secrets",
)
_NOT_FOR_PRODUCTION = re.compile(
    r"(?i)(?<![a-z])(?:examples?|samples?|template|dist|dev|development|tests?|testing|e2e|ci|fixtures?|mocks?|seeds?"
    r"|locales?|i18n|lang|messages|translations|openapi|swagger|postman|lock|compose|k8s|kubernetes|helm|charts?"
    r"|static|assets|data)(?![a-z])|(?:\A|/)(?:package\.json|score\.yaml|app\.json|fly[^/]*\.toml|deploy[^/]*\.yml)\Z",
)
"""Files that no program takes its settings from, or whose keys init has turned into secrets."""
_NAME = re.compile(r"""\s*(?:export |- |//\S+:)?["']?([A-Za-z_][\w.-]{0,60})["']?\s*[=:]\s*(\S.*)""")
_COMMENT = re.compile(r"\s*(?:[#;]|//(?!\S+:_))")
"""In .npmrc, the line with a registry's token begins with two slashes."""
_TELLING = re.compile(r"(?i)pass|pwd|secret|token|key|credential|://\S*@|[A-Za-z0-9_-]{30}")
_OF_A_DATABASE = re.compile(r"(?i)(?:.*(?:db|database|datasource|postgres|pg|mysql|redis|rabbit)\w*[._]?)?pass\w*")
_A_WORD = re.compile(r"\W*(?:\w+:)?[A-Za-z_]{,16}[0-9]{,8}\W*")
"""The password of a developer's database, also as a variable's default."""
_A_FILLER = re.compile(r"""["']?(\w)\1{3,}["']?,?\s*""")
_LONGEST, _MOST_FILES, _LISTED = 1000, 200, 4


def settings(draft: Draft) -> dict[str, str]:
    """Return the text of each file of settings that the image may have, by its path in the source."""
    source = draft.source
    files = [file for file in source.files if _SETTINGS.fullmatch(posixpath.basename(file))]
    files = [file for file in files if not _NOT_FOR_PRODUCTION.search(file)][:_MOST_FILES]
    if not files:
        return {}
    written = draft.files.get(joined(draft.folder, ".containerignore"))
    containerfile = draft.ours.get("build", {}).get("containerfile", "Dockerfile")
    context = source.folder.path(source.below)
    rules = ignore.parse(written.split("\n")) if written else ignore.read(context, containerfile)
    files = [file for file in files if _is_copied(draft, file) and not ignore.ignored(rules, file)]
    return {file: source.text(file) for file in files if source.folder.is_shipped(joined(source.below, file))}


def _is_copied(draft: Draft, file: str) -> bool:
    """Another stage may pass on any file. From a compiler, it passes on only those that are named."""
    paths = [path for path, _ in draft.image.placed]
    if "." in paths or ignore.ignored(ignore.selecting(paths), file):
        return True
    passed = " ".join(re.findall(r"(?m)^COPY .*--from.*", draft.image.steps))
    if draft.source.language == "Go" or images.known(draft.image.base).kind == images.PROXY:
        return any(re.search(rf"/{re.escape(step)}/?\s", passed) for step in file.split("/"))
    return bool(passed) and (draft.source.language != "Java" or "/resources/" in file)


def lines_in_force(draft: Draft, file: str, text: str) -> Iterator[Word]:
    """Yield the lines that are no comments, and that no variable of the service replaces."""
    for number, line in enumerate(text.split("\n"), 1):
        if len(line) > _LONGEST or _COMMENT.match(line):
            continue
        setting = _NAME.match(line)
        names = [*re.findall(r"\$\{(\w+)", line), *([re.sub(r"\W", "_", setting[1]).upper()] if setting else [])]
        if draft.variables.keys().isdisjoint(names):
            yield Word(line, f"{joined(draft.source.below, file)}:{number}")


def ask_about_keys(draft: Draft, files: dict[str, str]) -> None:
    asked = [question.evidence for question in draft.questions if question.topic is Topic.KEYS]
    for file, text in files.items():
        path = joined(draft.source.below, file)
        keys = [line for line in lines_in_force(draft, file, text) if _has_key(line)]
        keys = [line for line in keys if not any(evidence.startswith(f"{line.where} ") for evidence in asked)]
        if keys:
            _ask(draft, path, f"{_places(keys)} a key")
        elif _is_a_key(file, text):
            _ask(draft, path, f"{path} has a key")


def _has_key(line: str) -> bool:
    if not _TELLING.search(line) or re.search(r"@(?:tcp\()?(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\w+)[:/]", line):
        return False  # the login of a server on the developer's machine opens nothing here
    setting = _NAME.match(line)
    if setting and _OF_A_DATABASE.fullmatch(setting[1]) and _A_WORD.fullmatch(setting[2]):
        return False
    if setting and _A_FILLER.fullmatch(setting[2]):
        return False
    if re.search(r":_auth(?:Token)?=[^$]", line):
        return True
    return bool(detector.shape(line)) or detector.in_text("settings", line) is detector.Level.NAMED


def _is_a_key(file: str, text: str) -> bool:
    is_single_word = file.endswith((".key", ".secret", ".txt")) and re.fullmatch(r"\S{12,200}\s*", text)
    return bool(is_single_word or ("PRIVATE KEY" in text and detector.SHAPES["a private key"].search(text)))


def _places(keys: Sequence[Word]) -> str:
    """Show a name only if it is that of a key: anything else could be a part of the value."""
    places = []
    for line in keys[:_LISTED]:
        setting = _NAME.match(line)
        places.append(f"{line.where} ({setting[1]})" if setting and passwords.is_named(setting[1]) else line.where)
    more = f" and {len(keys) - _LISTED} more lines" if keys[_LISTED:] else ""
    return f"{', '.join(places)}{more} {'have' if keys[1:] else 'has'}"


def _ask(draft: Draft, path: str, sign: str) -> None:
    do = "remove them from the file, or list it in .dockerignore; then name them under metadata.slipway.secrets"
    evidence = f"{sign}, and the file gets into the image, which all environments share"
    answers = Answer("Yes", do=do), Answer("No, they are public, or production does not use them")
    draft.question(Topic.KEYS, f"Do the keys in {path} protect anything?", evidence, *answers)
