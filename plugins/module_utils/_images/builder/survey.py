# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the software in an image that its SBOM can't list, from syft's list of all files.

SPDX has no field for it, so the SBOM keeps the survey as JSON in its comment. A scan then needs no layer.
"""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import owners

# By the type of a package URL: a file of an installed package, with the folder that also has the package's record.
_INSTALLED = {
    "composer": re.compile(r"(?P<folder>.*?/vendor/)(?P<name>autoload)\.php"),
    "gem": re.compile(r"(?P<folder>.*/)gems/(?P<name>[^/]+?)-[0-9][^/]*/lib/.*\.rb"),
    "npm": re.compile(r"(?P<folder>.*?/node_modules/)(?P<name>(@[^/]+/)?[^/.@][^/]*)/.*\.[cm]?js"),
    "pypi": re.compile(r"(?P<folder>.*?/(site|dist)-packages/)(?P<name>[^/_][^/]*)/(.*/)?__init__\.pyc?"),
}
_C_LIBRARY = re.compile(r"(/usr)?/lib(64)?/([^/]+/)?(libc\.so\.[0-9]|libc-[0-9.]+\.so|ld-musl-[^/]+|libuClibc[^/]+)")
_C_PACKAGES = ("glibc", "libc6", "musl", "uclibc")
_ARCHIVE = re.compile(r"\.(ear|egg|jar|pex|phar|pyz|tar(\.[a-z0-9]+)?|tgz|war|whl|zip)\Z")
_ZIPPED = ("application/jar", "application/java-archive", "application/zip")
_LANGUAGES = {
    "Dart": "dart",
    "Erlang or Elixir": "beam erl ex exs",
    "Go": "go",
    "JavaScript": "cjs js jsx mjs mts ts tsx",
    "Julia": "jl",
    "JVM": "class clj groovy",
    "Lua": "lua luac",
    "Perl": "pl pm",
    "PHP": "php",
    "PowerShell": "ps1 psm1",
    "Python": "py pyc",
    "R": "R rdb",
    "Ruby": "rb",
    "Tcl": "tcl",
    "WebAssembly": "wasm",
}
_BY_ENDING = {ending: language for language, endings in _LANGUAGES.items() for ending in endings.split()}
_DOWNLOADED = re.compile(r"/(deps|remote)/https?/")
"""Deno names the modules in its cache by their hashes, without an ending."""
# These have installed packages, which _unrecorded checks, a copy of other code, or the interpreter's own library.
# Debian's sitecustomize.py is a configuration file, and the records of an image without dpkg list none of those.
_ACCOUNTED = re.compile(r"/(node_modules|(site|dist)-packages|gems|__pycache__|lib(64)?/(python|ruby/)[0-9.]+|etc/python3[0-9.]*)/")
_HOME = re.compile(r"(/(home|lib|local|opt|root|share|src|srv|usr|var|www))*/[^/]+(?=/)")
"""Matches the folder of an application, such as /app or /usr/src/shop, at the beginning of a file's path."""
_EXAMPLES = 3


@dataclass(frozen=True)
class Survey:
    """``distribution``: as /etc/os-release names it. ``c_library``: the path of one that no package accounts for.

    ``stripped``: by type of package URL, a folder with installed packages and no record at all.
    ``loose``: by kind, the number and first paths of other things without a record. They may be the service's own.
    ``programs``: the main module of each Go program, as package URL, by path.
    ``code``: by language, the folders with code of no package: the service's own, and libraries copied or bundled.
    """

    distribution: str = ""
    c_library: str = ""
    stripped: Mapping[str, str] = field(default_factory=dict)
    loose: Mapping[str, tuple[int, list[str]]] = field(default_factory=dict)
    programs: Mapping[str, str] = field(default_factory=dict)
    code: Mapping[str, list[str]] = field(default_factory=dict)

    def with_code(self, paths: Collection[str]) -> Survey:
        """Add the code among these absolute paths, which no package owns."""
        vendors = tuple(found["folder"] for found in map(_INSTALLED["composer"].fullmatch, paths) if found)
        code = defaultdict(set, {language: set(folders) for language, folders in self.code.items()})
        for path in paths:
            language = "JavaScript" if _DOWNLOADED.search(path) else _BY_ENDING.get(path.rpartition(".")[2])
            if language and not path.startswith(vendors) and not _ACCOUNTED.search(path):
                code[language].add(home[0] if (home := _HOME.match(path)) else "/")
        return replace(self, code={language: sorted(folders) for language, folders in code.items()})

    @property
    def comment(self) -> str:
        return json.dumps({"survey": asdict(self)}, sort_keys=True)


def read(document: Mapping[str, Any]) -> Survey | None:
    """Return the survey in an SPDX document, or None if it has none."""
    comment = str(document.get("comment"))
    if not comment.startswith('{"survey"'):
        return None
    found = read_json(comment, "the SBOM's comment")["survey"]
    return Survey(**{name: found[name] for name in asdict(Survey()) if name in found})


def is_of_package(path: str) -> bool:
    """Tell whether an absolute path looks like the code of an installed package."""
    return any(pattern.fullmatch(path) for pattern in _INSTALLED.values())


def of(report: Mapping[str, Any]) -> Survey:
    """Survey an image by a report in syft's own JSON, which lists all files."""
    packages, system = report.get("artifacts") or (), report.get("distro") or {}
    links = report.get("artifactRelationships") or ()
    owned = {each["child"] for each in links if each["type"] in ("contains", "evident-by")}
    unlinked = {each["location"]["path"]: each for each in report.get("files") or () if each["id"] not in owned}
    installed = owners.installed(packages)
    files = {path: file for path, file in unlinked.items() if not installed.owns(path)}
    has_c = any(each["name"].lower().startswith(_C_PACKAGES) for each in packages)
    stripped, loose = _unrecorded(files, packages)
    for path, each in files.items():
        if kind := _kind_of_software(path, each):
            loose[kind].add(path)
    return Survey(
        distribution=" ".join(filter(None, (system.get("id") or system.get("name"), system.get("versionID")))),
        c_library="" if has_c else min(filter(_C_LIBRARY.fullmatch, unlinked), default=""),
        stripped=stripped,
        loose={kind: (len(paths), sorted(paths)[:_EXAMPLES]) for kind, paths in loose.items()},
        programs=_programs(packages),
    ).with_code([path for path, each in files.items() if _is_regular(each)])


def _is_regular(file: Mapping[str, Any]) -> bool:
    return bool(file.get("metadata", {}).get("type") == "RegularFile")


def _kind_of_software(path: str, file: Mapping[str, Any]) -> str:
    """A command may be an archive with its libraries behind a short script, as a phar or a zipapp is."""
    content = str(file.get("metadata", {}).get("mimeType"))
    is_packed = content == "text/x-php" or content.startswith("application/")
    if "executable" in file or (is_packed and path.rpartition("/")[0].endswith(("/bin", "/sbin"))):
        return "programs and libraries"
    return "archives" if _is_regular(file) and (_ARCHIVE.search(path) or content in _ZIPPED) else ""


def _programs(packages: Iterable[Any]) -> dict[str, str]:
    mains = (each for each in packages if each["name"] == (each.get("metadata") or {}).get("mainModule"))
    return {place["path"]: each["purl"] for each in mains for place in each["locations"]}


def _unrecorded(paths: Iterable[str], packages: Collection[Any]) -> tuple[dict[str, str], dict[str, set[str]]]:
    """Return the folders that have no record of their packages, and the packages without one in other folders."""
    stripped: dict[str, str] = {}
    loose: dict[str, set[str]] = defaultdict(set)
    for kind, pattern in _INSTALLED.items():
        installed: dict[str, set[str]] = defaultdict(set)
        for found in filter(None, map(pattern.fullmatch, paths)):
            installed[found["folder"]].add(found["name"])
        listed = (each for each in packages if each.get("purl", "").startswith(f"pkg:{kind}/"))
        records = [(place["path"], each["name"]) for each in listed for place in each["locations"]]
        for folder, names in sorted(installed.items()):
            there = [(path.removeprefix(folder), name) for path, name in records if path.startswith(folder)]
            # A package of npm may be installed under another name than its own.
            known = {"autoload", *(_plain(each) for path, name in there for each in (name, path.rpartition("/")[0]))}
            if not there:
                stripped.setdefault(kind, folder.rstrip("/"))
            elif missing := {folder + name for name in names if _plain(name) not in known}:
                loose[f"{kind} packages"] |= missing
    return stripped, loose


def _plain(name: str) -> str:
    return re.sub("[-_.]+", "-", name.lower())
