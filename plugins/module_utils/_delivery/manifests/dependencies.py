# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give a chart its dependencies, as ``helm dependency build`` does, and look into those that are packed."""

from __future__ import annotations

import gzip
import io
import posixpath
import re
import tarfile
import zlib
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, command
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import OWN_FILE_COUNT, OWN_FILES, read_file, size_text
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import programs
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.files import chart_document, joined
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Refused, items

Contents = Mapping[str, bytes]

_REMOTE = re.compile(r"(https?|oci)://[^@\s]+")
_NAME = re.compile(r"\w[\w.-]*")
_EXACT = re.compile(r"v?[0-9]+\.[0-9]+\.[0-9]+([-+][\w.+-]+)?")
_FETCH_SECONDS = 120
_DAMAGED = (tarfile.TarError, OSError, EOFError, zlib.error)
_COMMIT = "run `helm dependency build`, and commit the archive in charts/"
_UPDATE = "run `helm dependency update`, and commit Chart.lock"


class Chart(NamedTuple):
    """``files``: as Helm takes them. ``unpacked``: with the content of each packed subchart in its place."""

    files: Contents
    unpacked: Contents


def _unpacked(contents: Contents) -> dict[str, bytes]:
    """Return the files with each packed chart as a folder of the archive's name. Helm names a damaged one."""
    found: dict[str, bytes] = {}
    waiting, room = list(contents.items()), OWN_FILES.size
    while waiting:
        path, content = waiting.pop()
        if not (path.endswith(".tgz") and posixpath.basename(posixpath.dirname(path)) == "charts"):
            found[path] = content
            continue
        members = dict(_members(path, content, room))
        room -= sum(map(len, members.values()))
        waiting += members.items()
    return dict(sorted(found.items()))


def completed(contents: Contents, charts: Sequence[str]) -> Chart:
    """Fetch the archives that these charts lack. Raise ``Refused``."""
    present = _unpacked(contents)
    archives: dict[str, bytes] = {}
    for chart in charts:
        own = {joined(chart, f"charts/{name}.tgz"): archive for name, archive in _missing(present, chart)}
        if own:
            _check_versions({**contents, **own}, chart)
        archives |= own
    return Chart({**contents, **archives}, present | _unpacked(archives))


def edited(contents: Contents, changes: Contents) -> dict[str, bytes]:
    """Return the files with other contents. ``changes``: by the paths of ``Chart.unpacked``, so also in archives."""
    result = {path: changes.get(path, content) for path, content in contents.items()}
    for path in contents:
        if path.endswith(".tgz") and any(each.startswith(f"{path}/") for each in changes):
            members = dict(_members(path, contents[path], OWN_FILES.size))
            result[path] = _packed(path, edited(members, changes))
    return result


def _packed(path: str, members: Contents) -> bytes:
    """The archive has no time, so that its rendering can be cached."""
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w") as archive:
        for name, text in members.items():
            member = tarfile.TarInfo("chart" + name.removeprefix(path))
            member.size = len(text)
            archive.addfile(member, io.BytesIO(text))
    return gzip.compress(content.getvalue(), compresslevel=1, mtime=0)


def _members(path: str, content: bytes, room: int) -> Iterator[tuple[str, bytes]]:
    with suppress(*_DAMAGED), tarfile.open(fileobj=io.BytesIO(content)) as archive:
        for count, member in enumerate(archive):
            room -= member.size
            if room < 0 or count > OWN_FILE_COUNT.most:
                message = f"unpacked, the subcharts exceed {size_text(OWN_FILES.size)} or {OWN_FILE_COUNT.most} files"
                raise Refused(Finding(path, "", message, OWN_FILES.advice))
            if member.isfile() and (file := archive.extractfile(member)):
                yield f"{path}/{member.name.partition('/')[2]}", file.read()


def _document(contents: Contents, path: str) -> Mapping[str, Any]:
    return chart_document(contents.get(path, b""))


def _listed(contents: Contents, chart: str, *names: str) -> list[Mapping[str, Any]]:
    return [each for name in names for each in items(_document(contents, joined(chart, name)), "dependencies")]


def _missing(contents: Contents, chart: str) -> Iterator[tuple[str, bytes]]:
    of_subchart = re.compile(rf"{re.escape(joined(chart, 'charts'))}/[^/]+/Chart\.yaml")
    present = {str(_document(contents, path).get("name")) for path in contents if of_subchart.fullmatch(path)}
    locked = _listed(contents, chart, "Chart.lock", "requirements.lock")
    file = joined(chart, "Chart.yaml")
    for wanted in _listed(contents, chart, "Chart.yaml", "requirements.yaml"):
        name, repository = str(wanted.get("name")), str(wanted.get("repository") or "")
        if name in present or not repository:
            continue
        if not (_REMOTE.fullmatch(repository) and _NAME.fullmatch(name)):
            cause = "is not in charts/, and only an address with https:// or oci:// and without a login is fetched"
            raise Refused(Finding(file, f"dependency {name}", cause, _COMMIT))
        same = [each for each in locked if (each.get("name"), each.get("repository")) == (name, repository)]
        for version in (str(each.get("version")) for each in same or [wanted]):
            if not _EXACT.fullmatch(version):
                raise Refused(Finding(file, f"dependency {name}", "has no fixed version", _UPDATE))
            yield f"{name}-{version}", _archive(file, repository, name, version)


def _archive(file: str, repository: str, name: str, version: str) -> bytes:
    inputs = {"repository": repository, "name": name, "version": version}
    pulled = build_cache.ensure(build_cache.cache_dir(), "subcharts", inputs, partial(_pull, file, inputs))
    return read_file(next(pulled.path.glob("*.tgz")), OWN_FILES)


def _pull(file: str, chart: Mapping[str, str], folder: Path, _log: Path) -> None:
    """Helm keeps this person's environment here, for a proxy and for the logins of registries."""
    repository, name = chart["repository"], chart["name"]
    is_oci = repository.startswith("oci:")
    source = [f"{repository.rstrip('/')}/{name}"] if is_oci else [name, f"--repo={repository}"]
    argv = [programs.find("helm"), "pull", *source, f"--version={chart['version']}", f"--destination={folder}"]
    done = command.run(argv, deadline=_FETCH_SECONDS, cwd=folder, check=False)
    if done.status:
        message = f"can't be fetched from {repository}: {programs.reason(done.stderr)}"
        login = f" (for a login, run `helm registry login {repository.split('/')[2]}`)" if is_oci else ""
        hint = f"let this machine reach it{login}, with its CA in SSL_CERT_FILE; or {_COMMIT}"
        raise Refused(Finding(file, f"dependency {name}", message, hint))


def _check_versions(contents: Contents, chart: str) -> None:
    """Helm would render a subchart of another version, and ignore its condition."""
    listed = programs.Program("helm", contents, chart).run(["dependency", "list", "--max-col-width=999", f"./{chart}"])
    if stale := [line.split()[0] for line in listed.splitlines() if line.rstrip().endswith("wrong version")]:
        message = f"has another version of {', '.join(stale)} than Chart.yaml asks for"
        raise Refused(Finding(joined(chart, "Chart.lock"), "", message, _UPDATE))
