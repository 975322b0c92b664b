# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write and read the folder of CNCF distribution as a push and a pull do."""

from __future__ import annotations

import hashlib
import json
import os

from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Manifest
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import bundle, statement
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.discovery import PREDICATE_TYPE


class Folder:
    """A repository. ``now``: the time that its files get."""

    def __init__(self, data_dir, name):
        self.root, self.now = data_dir / "docker/registry/v2", 0
        self.path = self.root / "repositories" / name

    def _link(self, place, name):
        (self.path / place).mkdir(parents=True, exist_ok=True)
        (self.path / place / "link").write_text(f"sha256:{name}")
        for each in (self.path / place / "link", (self.path / place).parent):
            os.utime(each, (self.now, self.now))

    def _data(self, name):
        return self.root / "blobs/sha256" / name[:2] / name / "data"

    def _store(self, content, place):
        name = hashlib.sha256(content).hexdigest()
        self._data(name).parent.mkdir(parents=True, exist_ok=True)
        self._data(name).write_bytes(content)
        self._link(f"{place}/sha256/{name}", name)
        return name

    def manifest(self, layers=(), listed=(), subject="", **annotations):
        value = {"layers": [{"digest": f"sha256:{self._store(each.encode(), '_layers')}"} for each in layers]}
        value |= {"manifests": [{"digest": f"sha256:{each}"} for each in listed], "annotations": annotations}
        value |= {"subject": {"digest": f"sha256:{subject}"}} if subject else {}
        return self._store(json.dumps(value).encode(), "_manifests/revisions")

    def tag(self, tag, name):
        self._link(f"_manifests/tags/{tag}/index/sha256/{name}", name)
        self._link(f"_manifests/tags/{tag}/current", name)
        os.utime(self.path / "_manifests/tags", (self.now, self.now))
        return name

    def find(self, tag):
        link = self.path / "_manifests/tags" / tag / "current/link"
        return link.read_text().removeprefix("sha256:") if link.exists() else None

    def has(self, name):
        return (self.path / "_manifests/revisions/sha256" / name / "link").exists()

    def pull(self, name):
        """Return the manifests that one lists. Fail unless it is there with all its parts."""
        assert self.has(name)
        value = json.loads(self._data(name).read_bytes())
        for layer in (each["digest"].removeprefix("sha256:") for each in value["layers"]):
            assert self._data(layer).exists()
            assert (self.path / "_layers/sha256" / layer / "link").exists()
        listed = [each["digest"].removeprefix("sha256:") for each in value["manifests"]]
        for each in listed:
            self.pull(each)
        return listed

    def attach(self, image, kind, suffix="", most=100, environment="dev", order=1):
        """List a statement or notice under the image's tag for referrers, or for further ones, and drop the oldest."""
        tag, type_ = f"sha256-{image}{suffix}", f"https://slipway.platform/attestations/{kind}/v1"
        fields = {"environment": environment, "order": order, "time": self.now}
        subject = statement.Subject("image", Digest.parse(f"sha256:{image}"))
        payload = statement.encode(statement.Statement(type_, (subject,), fields))
        content, said = bundle.pack(statement.PAYLOAD_TYPE, payload, "AAAA", "key").decode(), {PREDICATE_TYPE: type_}
        if kind in ("leaving", "left"):
            said = {f"dev.slipway.notice.{name}": str(value) for name, value in (fields | {"state": kind}).items()}
        new = self.manifest([content], subject="" if suffix else image, **said)
        listed = self.pull(self.find(tag)) if self.find(tag) else []
        self.tag(tag, self.manifest(listed=[*listed, new][-most:]))
        return new


class Served:
    """The calls of a registry's client that lists of attachments need, answered from a folder.

    ``before_put``: runs once, before the next manifest is stored.
    """

    host = "folder"

    def __init__(self, folder):
        self.folder, self.before_put = folder, None

    def tags(self, _repository):
        return [link.parents[1].name for link in self.folder.path.glob("_manifests/tags/*/current/link")]

    def find(self, _repository, target):
        name = target.removeprefix("sha256:") if ":" in target else self.folder.find(target)
        if not (name and self.folder.has(name)):
            return None
        body = self.folder._data(name).read_bytes()
        return Manifest(Descriptor("application/json", Digest.of(body), len(body)), body)

    def exists(self, repository, target):
        return self.find(repository, target) is not None

    def put_manifest(self, _repository, target, body, _media_type):
        step, self.before_put = self.before_put, None
        if step:
            step()
        name = self.folder._store(body, "_manifests/revisions")
        if ":" not in target:
            self.folder.tag(target, name)

    def wait_for(self, look, _is_there=bool):
        return look()
