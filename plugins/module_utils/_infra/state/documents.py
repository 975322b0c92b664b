# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the documents of an environment in its cluster, each in a compressed Secret (docs/design/access.md)."""

from __future__ import annotations

import base64
import gzip
import hashlib
import io
import zlib
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, check_size
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import SECRET, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.refusals import is_forbidden
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.packing import PIECE
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.published import HARMLESS, Copies, is_harmless

FORMAT = stored.Format("document of an environment")
TYPE = "slipway.platform/document"
NAMESPACE = "kube-system"
"""Every cluster has it from the start, and those who may change a service can't write to it."""
_ENVIRONMENT, _GROUP, _NAME = (f"slipway.platform/document-{part}" for part in ("environment", "group", "name"))


@dataclass(frozen=True)
class Document:
    """``version`` changes with each write."""

    group: str
    name: str
    content: bytes
    version: str


@dataclass(frozen=True)
class Store:
    """The documents of an environment. A ``group`` is a word, such as ``results``; a ``name`` is any text.

    With ``services_namespace``, harmless documents have copies, and a caller who may not read the Secrets gets those.
    """

    client: Client
    namespace: str
    environment: str
    services_namespace: str = ""

    @classmethod
    def of(cls, option: Mapping[str, Any] | None) -> Store | None:
        """Return the store that the option ``store`` names, or None if there is no cluster yet."""
        if not option or not option["kubeconfig"] or not Path(option["kubeconfig"]).exists():
            return None
        services = option.get("services_namespace") or ""
        return cls(Client.open(option["kubeconfig"]), option["namespace"], option["environment"], services)

    @cached_property
    def copies(self) -> Copies:
        return Copies(self.client, self.services_namespace)

    def read(self, group: str = "") -> list[Document]:
        """Return the documents of a group, or of all groups, by their names. This takes a single request."""
        labels = f"{_ENVIRONMENT}={self.environment}" + (f",{_GROUP}={group}" if group else "")
        try:
            found = self.client.find(SECRET, self.namespace, labels=labels)
        except Denied as denial:
            if not (is_forbidden(denial) and self.services_namespace and group in HARMLESS):
                raise
            found = self.copies.read(group, denial)
        return sorted(map(parse, found), key=lambda each: each.name)

    def get(self, group: str, name: str) -> Document | None:
        try:
            found = self.client.get(SECRET, self.namespace, self._secret(group, name))
        except Denied as denial:
            if not (is_forbidden(denial) and self.services_namespace and is_harmless(group, name)):
                raise
            return next((each for each in map(parse, self.copies.read(group, denial)) if each.name == name), None)
        return parse(found) if found else None

    def write(self, group: str, name: str, content: bytes, seen: Document | None) -> Document:
        """Replace the document ``seen``, or create it. Raise ``Conflict`` if another run was first."""
        if seen and seen.content == content:
            return seen
        secret = self._object(group, name, content)
        path, what = SECRET.path(self.namespace, secret["metadata"]["name"]), f"the document {group}/{name} of {self.environment}"
        try:
            if seen is None:
                written = self.client.create(SECRET, secret)
            else:
                secret["metadata"]["resourceVersion"] = seen.version
                written = self.client.request("PUT", path, body=secret, what=what, secret=True)
        except (Conflict, NotFound) as error:
            if isinstance(error, NotFound) and seen is None:
                raise
            raise Conflict(f"another run has just changed {what}; repeat this command") from None
        if is_harmless(group, name):
            self.copies.put(secret)
        return parse(written)

    def delete(self, document: Document) -> None:
        self.client.delete(SECRET, self.namespace, self._secret(document.group, document.name))
        if is_harmless(document.group, document.name):
            self.copies.drop(self._secret(document.group, document.name))

    def publish(self) -> None:
        """Bring all copies up to date. They may be missing, as after an interrupted run."""

        def harmless() -> list[Object]:
            labels = f"{_ENVIRONMENT}={self.environment},{_GROUP} in ({','.join(HARMLESS)})"
            found = [(parse(each), each) for each in self.client.find(SECRET, self.namespace, labels=labels)]
            return [secret for document, secret in found if is_harmless(document.group, document.name)]

        self.copies.match(harmless)

    def _secret(self, group: str, name: str) -> str:
        return f"slipway-{self.environment}-{group}-{hashlib.sha256(name.encode()).hexdigest()[:16]}"

    def _object(self, group: str, name: str, content: bytes) -> Object:
        check_size(content, f"{group}/{name}", KEPT)
        packed = gzip.compress(content, mtime=0)
        if len(packed) > PIECE:
            raise InvalidInput(f"{group}/{name} can't be kept in the cluster: it has {len(packed)} bytes when compressed, and a Secret takes {PIECE}")
        metadata = {
            "name": self._secret(group, name),
            "namespace": self.namespace,
            "labels": {_ENVIRONMENT: self.environment, _GROUP: group},
            "annotations": {_NAME: name, stored.ANNOTATION: str(FORMAT.version)},
        }
        return {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": TYPE, "data": {"content": base64.b64encode(packed).decode()}}


def parse(secret: Object) -> Document:
    metadata = secret["metadata"]
    where, annotations = f"Secret {metadata['namespace']}/{metadata['name']}", metadata.get("annotations") or {}
    secret = FORMAT.open(secret, annotations.get(stored.ANNOTATION), where)
    try:
        with gzip.GzipFile(fileobj=io.BytesIO(base64.b64decode(secret["data"]["content"]))) as packed:
            content = packed.read(KEPT.size + 1)
        document = Document(metadata["labels"][_GROUP], annotations[_NAME], content, metadata["resourceVersion"])
    except (OSError, EOFError, zlib.error, ValueError, KeyError):
        raise Conflict(f"{where} is damaged: delete it, and repeat the last run on the machine that made it") from None
    check_size(content, where, KEPT)
    return document
