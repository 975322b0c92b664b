# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The two places of ``files``: the controller, and a managed host. The same rules then judge the files of both."""

from __future__ import annotations

import secrets
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import VAULT_PASSWORD, CommandFailed, Denied
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.host import kubelet_files, public, reading, stores
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import FilePart
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import Place
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import kubeconfig, paths


def decrypted(data: bytes, place: Place) -> bytes:
    """Open the content if ansible-vault has encrypted it. Raise ``paths.Unreadable``."""
    if not data.startswith(public.VAULT):
        return data
    try:
        return place.decrypt(data)
    except Denied as error:
        text = f"ansible-vault has encrypted it, and {error.message}; {VAULT_PASSWORD}"
        raise paths.Unreadable("password_needed", text) from None


class Disk:
    """The files of the controller. Methods raise ``paths.Unreadable``. ``host``: the owner of the files, for rows."""

    host = ""

    def __init__(self, place: Place) -> None:
        self._place = place

    def located(self, written: str) -> Path:
        return paths.located(written, self._place.folders)

    def matches(self, written: str) -> Iterator[Path | OSError] | None:
        """Return the matches of a pattern; None for the path of a single file."""
        path = self.located(written)
        return None if paths.is_single(path) else paths.matching(str(path))

    def content(self, path: Path) -> bytes:
        return decrypted(paths.content(path), self._place)

    def password(self, written: str) -> bytes:
        return self.content(self.located(written))

    def is_folder(self, path: Path) -> bool:
        return paths.is_folder(path)

    def is_absent(self, path: Path) -> bool:
        return not paths.is_there(path)

    def is_other(self, path: Path) -> bool:
        """Return whether a match of a pattern is no store."""
        return stores.is_other(path)

    def kubelet_settings(self, root: Path) -> tuple[str, str]:
        return kubelet_files.settings(root)


class HostDisk(Disk):
    """The public parts of a host's files, as a single visit found them. Raises the errors of ``Place.visit``."""

    def __init__(self, place: Place, parts: Sequence[FilePart]) -> None:
        super().__init__(place)
        self.host = place.target
        wanted = [{"path": part.path, "key_file": part.key_file, "password_file": part.password_file} for part in parts]
        mask = secrets.token_hex(32)
        packed = place.visit({"files": wanted, "mask": mask})
        try:
            self._answer = reading.unpacked(packed, mask)
        except ValueError:
            raise CommandFailed("its answer is truncated or changed") from None

    def located(self, written: str) -> Path:
        return Path(self._entry("places", written)["path"])

    def matches(self, written: str) -> Iterator[Path | OSError] | None:
        matches = self._entry("places", written).get("matches")
        if matches is None:
            return None
        return (Path(match) if isinstance(match, str) else OSError(*match) for match in matches)

    def content(self, path: Path) -> bytes:
        file = self._entry("files", str(path))
        outline: bytes = file["outline"].encode("latin-1")
        return outline if kubeconfig.looks_like(outline) else decrypted(file["content"].encode("latin-1"), self._place)

    def password(self, written: str) -> bytes:
        file = self._entry("passwords", str(self.located(written)))
        return decrypted(file["content"].encode("latin-1"), self._place)

    def is_folder(self, path: Path) -> bool:
        return bool(self._answer["files"].get(str(path), {}).get("folder"))

    def is_absent(self, path: Path) -> bool:
        return bool(self._answer["files"].get(str(path), {}).get("absent"))

    def is_other(self, path: Path) -> bool:
        return str(path) in self._answer["others"]

    def kubelet_settings(self, root: Path) -> tuple[str, str]:
        configuration, flags = self._answer["kubelets"][str(root)]
        return configuration, flags

    def _entry(self, kind: str, name: str) -> Mapping[str, Any]:
        entry: Mapping[str, Any] | None = self._answer[kind].get(name)
        if entry is None:
            raise paths.Unreadable("incomplete", "it was not read on the host; add it to files")
        if "problem" in entry:
            raise paths.Unreadable(entry["code"], entry["problem"])
        return entry
