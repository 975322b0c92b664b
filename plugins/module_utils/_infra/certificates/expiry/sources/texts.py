# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find certificates in the values of the option ``content``."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import inventory
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import ContentPart, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import HOST_LABEL
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import Context
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import content, disks, files, kubeconfig, paths


def collect(parts: Sequence[ContentPart], _request: Request, context: Context) -> Iterator[ObservedCertificate]:
    """Yield the rows of each value. They name the task's host, because its variables may differ from another's."""
    host = context.place.host
    for part in parts:
        name, labels = (f"{host}:{part.name}", {HOST_LABEL: host}) if host else (part.name, {})
        row = ObservedCertificate("content", name, labels, thresholds=part.thresholds)
        yield from inventory.alone(partial(_rows, part, row, context), row, part.name)


def _rows(part: ContentPart, row: ObservedCertificate, context: Context) -> Iterator[ObservedCertificate]:
    data = disks.decrypted(part.text.encode(errors="surrogateescape"), context.place)
    in_kubeconfig = list(kubeconfig.found(data, row, Path(), read=_no_file)) if kubeconfig.looks_like(data) else []
    passwords = files.Passwords([part], context, disks.Disk(context.place))
    yield from in_kubeconfig or content.rows(content.parse(data, passwords), row)


def _no_file(_path: Path) -> bytes:
    raise paths.Unreadable("incomplete", "a value can't refer to files; list the kubeconfig in files")
