# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the metadata of Debian packages, and create placeholders for those that an image omits (deb-control(5), deb(5))."""

from __future__ import annotations

import io
import tarfile
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

# Only maintainer scripts and interactive use need these packages, and a distroless image has neither. The value is their field Provides.
WITHOUT: Mapping[str, str] = {
    "adduser": "",
    "bash": "",
    "coreutils": "",
    "dash": "",
    "debconf": "debconf-2.0",
    "debianutils": "",
    "diffutils": "",
    "dpkg": "",
    "findutils": "",
    "grep": "",
    "gzip": "",
    "hostname": "",
    "init-system-helpers": "",
    "login": "",
    "lsb-base": "",
    "mawk": "awk",
    "media-types": "mime-support",
    "passwd": "",
    "perl": "",
    "perl-base": "",
    "procps": "",
    "sed": "",
    "sensible-utils": "",
    "ssl-cert": "",
    "sysvinit-utils": "",
    "tar": "",
    "ucf": "",
    "usrmerge": "",
    "usr-is-merged": "",
    "util-linux": "",
}
_AR_DATE = slice(24, 36)  # in the header of the first member, deb(5) and ar(5)
_AR_HEADER = 60
_AR_SIZE = slice(48, 58)  # in the header of any member
_AR_SECOND = len("!<arch>\n") + _AR_HEADER + len("2.0\n")


@dataclass(frozen=True, order=True)
class Package:
    """A package of an image. ``control`` is its control paragraph, ``md5sums`` the checksums of its files."""

    name: str
    version: str
    architecture: str
    control: str = ""
    md5sums: str = ""


def stand_ins(names: Iterable[str], architecture: str) -> str:
    """Return a dpkg status file that lists these packages as installed, so that apt installs neither them nor their dependencies."""
    paragraphs = []
    for name in sorted(set(names)):
        lines = [
            f"Package: {name}",
            "Status: install ok installed",
            "Maintainer: none <none@localhost>",
            f"Architecture: {architecture}",
            "Multi-Arch: allowed",
            "Version: 99:0",
            "Description: left out of this image",
        ]
        provided = WITHOUT.get(name, "")
        if provided:
            lines.insert(-1, f"Provides: {provided}")
        paragraphs.append("\n".join(lines) + "\n")
    return "\n".join(paragraphs)


def paragraphs(status: str) -> Iterator[dict[str, str]]:
    """Parse the paragraphs of a control file into fields. Continuation lines stay as they are."""
    for text in status.split("\n\n"):
        fields: dict[str, str] = {}
        name = ""
        for line in text.splitlines():
            if line[:1] in (" ", "\t"):
                fields[name] += f"\n{line}"
            elif ":" in line:
                name, _, value = line.partition(":")
                fields[name] = value.strip()
        if "Package" in fields:
            yield fields


def installed(status: str) -> list[Package]:
    """Return the installed packages of a dpkg status file."""
    return sorted(Package(f["Package"], f["Version"], f["Architecture"]) for f in paragraphs(status) if f.get("Status", "").endswith(" installed"))


def read_archive(path: Path) -> Package:
    """Read a package from its .deb file."""
    try:
        files = _control_files(path)
    except (ValueError, EOFError, tarfile.TarError):
        files = {}
    control, sums = files.get("control", ""), files.get("md5sums", "")
    fields = next(paragraphs(control), None)
    if fields is None:
        raise InvalidInput(f"{path} has no control paragraph; remove it and build again")
    return Package(fields["Package"], fields["Version"], fields["Architecture"], control, sums)


def _control_files(path: Path) -> dict[str, str]:
    """Read the second member of a .deb, after debian-binary. dpkg-deb would take several processes for each package."""
    with path.open("rb") as handle:
        handle.seek(_AR_SECOND)
        packed = handle.read(int(handle.read(_AR_HEADER)[_AR_SIZE]))
    with tarfile.open(fileobj=io.BytesIO(packed)) as tar:
        return {info.name.removeprefix("./"): file.read().decode(errors="replace") for info in tar if info.isreg() and (file := tar.extractfile(info))}


def archive_time(path: Path) -> int:
    """Return the build time of a .deb in seconds since the epoch. Builders use the date of the newest changelog entry."""
    with path.open("rb") as handle:
        header = handle.read(60)
    return int(header[_AR_DATE])
