# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and write the few small files that describe a store, in a folder or in a bucket. The backups themselves go through restic and pgBackRest."""

from __future__ import annotations

import errno
import importlib
import os
import re
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, Protocol

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import NAME, Bucket, Folder, Given
from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, Missing, NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, MIB, read_file, size_text
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import errors
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.profiles import known_profile
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import stores

FULL = re.compile(r"no space left|disk quota|Quota\w*Exceeded|quota exceeded|StorageFull|Insufficient ?Storage|minimum free drive", re.IGNORECASE)
"""The words of Linux, Ceph and MinIO for a store without room."""
_RESERVE = 64 * MIB  # restic needs room even to delete


class ObjectStorage(Protocol):
    """Names are relative to the store. Only a file that surely does not exist is None; all else raises."""

    def read(self, name: str) -> bytes | None: ...

    def write(self, name: str, content: bytes) -> None: ...

    def delete(self, name: str) -> None: ...

    def names(self, folder: str) -> list[str]:
        """Return the sorted names of the files and folders in a folder; "" is the store's own."""

    def check_room(self, size: int) -> None:
        """Raise if the store is known to lack room for ``size`` more bytes."""


def of(given: Given, progress: Progress) -> ObjectStorage:
    store = given.settings.store
    if isinstance(store, Folder):
        return InFolder(store)
    return InBucket(
        store, known_profile(store.profile) or given.aws.get("profile", ""), login(given, store.credentials, progress) if store.credentials else None
    )


def full(location: str, detail: str) -> Conflict:
    return Conflict(f"the backup storage {location} is full ({detail}): make room there, or name a larger one in {NAME}.store", location=location)


@dataclass(frozen=True)
class Login:
    access_key: str
    secret_key: str = field(repr=False)
    token: str = field(default="", repr=False)


def login(given: Given, name: str, progress: Progress) -> Login:
    text = stores.value(given.secrets, name, progress)
    found = re.fullmatch(r"([!-9;-~]+):([!-~]+)", (text or "").strip())
    if not found:
        state = "has no value" if text is None else "has another form"
        step = f"list {{name: {name}, own: true}} in slipway_secrets, and give ACCESS_KEY:SECRET_KEY to ./slipway {given.environment} secret set {name}"
        raise InvalidInput(f"the secret {name}, which opens the backup storage, {state}: {step}")
    return Login(found[1], found[2])


@dataclass(frozen=True)
class InFolder:
    folder: Folder

    def read(self, name: str) -> bytes | None:
        with self.told("read"):
            try:
                return read_file(self.folder.path / name, KEPT)
            except FileNotFoundError:
                return None

    def write(self, name: str, content: bytes) -> None:
        with self.told("written"):
            files.make_private_folder((self.folder.path / name).parent)
            files.write(self.folder.path / name, content)

    def delete(self, name: str) -> None:
        with self.told("written"):
            (self.folder.path / name).unlink(missing_ok=True)

    def names(self, folder: str) -> list[str]:
        with self.told("read"):
            try:
                return sorted(each.name for each in (self.folder.path / folder).iterdir())
            except FileNotFoundError:
                return []

    def check_room(self, size: int) -> None:
        with self.told("read"):
            nearest = next(each for each in (self.folder.path, *self.folder.path.parents) if each.exists())
            free = shutil.disk_usage(nearest).free
            if os.statvfs(nearest).f_flag & os.ST_RDONLY:
                raise Denied(f"the backup storage {self.folder.location} is on a file system that is mounted read-only: mount it for writing")
        if free < size + _RESERVE:
            raise full(self.folder.location, f"{free // MIB} MiB are free, and it needs {size_text((size + _RESERVE) // MIB * MIB)}")

    @contextmanager
    def told(self, verb: str) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            if error.errno in (errno.ENOSPC, errno.EDQUOT):
                raise full(self.folder.location, str(error.strerror)) from None
            kind = Denied if isinstance(error, PermissionError) else Unreachable
            raise kind(f"the backup storage {self.folder.location} can't be {verb}: {error.strerror}; correct that, or {NAME}.store.path") from None


class NoBucket(NotFound):
    pass


class Absent:
    """A bucket that the run has yet to create."""

    def read(self, name: str) -> bytes | None:  # noqa: ARG002  signature of ObjectStorage
        return None

    def names(self, folder: str) -> list[str]:  # noqa: ARG002
        return []

    def write(self, name: str, content: bytes) -> None:  # noqa: ARG002
        raise NoBucket("the bucket of the backup storage does not exist: run `site.yml`, which creates it")

    def delete(self, name: str) -> None:
        pass

    def check_room(self, size: int) -> None:
        pass


@dataclass(frozen=True)
class InBucket:
    """``named``: the credentials that the inventory names; without them, boto3 finds those of ``profile``."""

    bucket: Bucket
    profile: str = ""
    named: Login | None = None

    def read(self, name: str) -> bytes | None:
        with self.told("s3:GetObject"):
            try:
                return bytes(self.client.get_object(**self.where, Key=self._key(name))["Body"].read(KEPT.size))
            except self.client.exceptions.NoSuchKey:
                return None

    def write(self, name: str, content: bytes) -> None:
        # Object lock requires a checksum. Of those, other servers know only MD5 for sure.
        digest = _boto("botocore.utils").calculate_md5(content)
        with self.told("s3:PutObject"):
            self.client.put_object(**self.where, Key=self._key(name), Body=content, ContentMD5=digest)

    def delete(self, name: str) -> None:
        with self.told("s3:DeleteObject"):
            self.client.delete_object(**self.where, Key=self._key(name))

    def names(self, folder: str) -> list[str]:
        prefix = self._key(folder and f"{folder}/")
        with self.told("s3:ListBucket"):
            pages = list(self.client.get_paginator("list_objects_v2").paginate(**self.where, Prefix=prefix, Delimiter="/"))
        keys = [each[key] for page in pages for group, key in (("CommonPrefixes", "Prefix"), ("Contents", "Key")) for each in page.get(group, ())]
        return sorted({key.removeprefix(prefix).rstrip("/") for key in keys} - {""})

    def check_room(self, size: int) -> None:
        """S3 has no request for that. A full server refuses the next write."""

    @property
    def where(self) -> dict[str, str]:
        return {"Bucket": self.bucket.name} | ({"ExpectedBucketOwner": self.bucket.account} if self.bucket.account else {})

    @property
    def login(self) -> Login:
        """The credentials for restic, which knows fewer ways to find them than boto3."""
        if self.named:
            return self.named
        with self.told("s3:GetObject"):
            found = self._session.get_credentials()
            if found is None:
                raise _boto("botocore.exceptions").NoCredentialsError()
            now = found.get_frozen_credentials()
        return Login(now.access_key, now.secret_key, now.token or "")

    @cached_property
    def client(self) -> Any:
        config = _boto("botocore.config").Config(
            connect_timeout=5,
            read_timeout=20,
            retries={"mode": "standard", "total_max_attempts": 2},
            s3={"addressing_style": "path" if self.bucket.endpoint else "auto"},
            request_checksum_calculation="when_required",
            response_checksum_validation="when_required",
        )
        keys = {"aws_access_key_id": self.named.access_key, "aws_secret_access_key": self.named.secret_key} if self.named else {}
        verify = str(self.bucket.ca_file) if self.bucket.ca_file else None
        with self.told("s3:ListBucket"):
            return self._session.client("s3", endpoint_url=self.bucket.endpoint or None, verify=verify, config=config, **keys)

    @cached_property
    def _session(self) -> Any:
        return _boto("boto3").Session(profile_name=None if self.named else self.profile or None, region_name=self.bucket.region)

    def _key(self, name: str) -> str:
        return f"{self.bucket.prefix}/{name}" if self.bucket.prefix else name

    @contextmanager
    def told(self, permission: str) -> Iterator[None]:
        try:
            yield
        except SlipwayError:
            raise
        except Exception as error:
            raise self._meaning(error, permission) from None

    def _meaning(self, error: Exception, permission: str) -> SlipwayError:
        what, code, kind = f"the backup storage {self.bucket.location}", errors.code_of(error), type(error).__name__
        if code and (FULL.search(str(error)) or code == "507"):
            return full(self.bucket.location, printable(code))
        if self.bucket.endpoint and code in ("InternalError", "500") and permission == "s3:PutObject":  # some servers say no more when they are full
            return Unreachable(f"{what} can be read, but not written ({code}): see whether the server is full, and read its log")
        if code == "NoSuchBucket":
            return NoBucket(f"{what} does not exist: create the bucket, or correct {NAME}.store.bucket")
        if kind == "SSLError":
            return Unreachable(f"{what} has no certificate that this machine trusts for its name: name its CA in {NAME}.store.ca_file")
        if self.named and code in ("InvalidAccessKeyId", "SignatureDoesNotMatch", "AccessDenied"):
            return Denied(f"{what} refuses the credentials ({code}): check the secret {self.bucket.credentials}, and that it allows {permission}")
        if self.bucket.endpoint and not code:
            return Unreachable(f"{what} gives no answer ({kind}): check the server, the network and {NAME}.store.endpoint")
        return errors.meaning(error, what, permission)


def _boto(module: str) -> Any:
    try:
        return importlib.import_module(module)
    except ImportError:
        raise Missing("a bucket needs the Python package boto3 on the controller: pip install boto3") from None
