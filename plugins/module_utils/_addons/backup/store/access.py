# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the pods of a namespace one repository: the objects that they need there, and the parts of a pod that use these."""

from __future__ import annotations

import base64
import hashlib
from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Bucket
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import folder, identity, object_storage
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.restic import Restic
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.store import Store, cluster
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import CERTIFICATES, read_file, without_mark
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import ownership, wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import MANAGER, Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BY_NAME, CLAIM, VOLUME, Object
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import MANAGED_BY
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.store import RESTRICTED, ensure_namespace

LABEL = "slipway.platform/backup-store"
"""Label of all objects that lead to a store, with its id. Such a claim has no data of its own."""
FOR_NAMESPACE = "slipway.platform/for-namespace"
DNS: Object = {"ports": [{"port": port, "protocol": protocol} for port in (53, 5353) for protocol in ("UDP", "TCP")]}
"""The rule of a NetworkPolicy for names. The DNS pods of OpenShift listen on 5353."""
_REPOSITORY, _AUTHORITY = "/backups", "/etc/backup-store"


@dataclass(frozen=True)
class Access:
    """Parts of a pod, without any secret value. ``service_account``: empty if the pod keeps its own. ``egress``: rules of a NetworkPolicy."""

    env: list[Object]
    volumes: list[Object]
    volume_mounts: list[Object]
    supplemental_groups: list[int]
    service_account: str
    egress: list[Object]
    history: str
    changed: bool = False
    location: str = ""

    def attach(self, pod: Mapping[str, Any], containers: Collection[str] | None = None) -> Object:
        """Return a pod's spec with this access in the named containers, or in all."""

        def given(container: Object) -> Object:
            if containers is not None and container["name"] not in containers:
                return container
            return container | {"env": [*self.env, *container.get("env", ())], "volumeMounts": [*container.get("volumeMounts", ()), *self.volume_mounts]}

        spec = {**pod, **{key: list(map(given, pod[key])) for key in ("initContainers", "containers") if key in pod}}
        spec["volumes"] = [*pod.get("volumes", ()), *self.volumes]
        if self.supplemental_groups:
            context = pod.get("securityContext", {})
            spec["securityContext"] = context | {"supplementalGroups": [*context.get("supplementalGroups", ()), *self.supplemental_groups]}
        return spec | ({"serviceAccountName": self.service_account} if self.service_account else {})


@dataclass(frozen=True)
class Grant:
    """The wish for one repository in one namespace. Its methods are pure."""

    store: Store
    namespace: str
    repository: str
    program: str = "restic"
    read_only: bool = False

    @property
    def name(self) -> str:
        """The name of the Secret and of the claim. It changes with the history, so that no pod goes on writing to an old one."""
        return f"backups-{self.repository}-{self.store.history}" + ("-read" if self.read_only else "")

    @property
    def bucket(self) -> Bucket | None:
        store = self.store.given.settings.store
        return store if isinstance(store, Bucket) else None

    @property
    def access(self) -> Access:
        plain, secret = self._restic() if self.program == "restic" else self._pgbackrest()
        env: list[Object] = [{"name": name, "value": value} for name, value in plain.items()]
        env += [{"name": name, "valueFrom": {"secretKeyRef": {"name": self.name, "key": key}}} for name, key in secret.items()]
        if self.bucket is None:
            volume = {"name": "backup-store", "persistentVolumeClaim": {"claimName": self.name} | self._read_only}
            return Access(env, [volume], [{"name": "backup-store", "mountPath": _REPOSITORY} | self._read_only], [folder.GROUP], "", [], self.store.history)
        authority = {"name": "backup-store", "secret": {"secretName": self.name, "items": [{"key": "ca.crt", "path": "ca.crt"}]}}
        mounted = ([authority], [{"name": "backup-store", "mountPath": _AUTHORITY, "readOnly": True}]) if self.bucket.ca_file else ([], [])
        egress = [DNS, {"ports": [{"port": urlsplit(self._endpoint).port or 443, "protocol": "TCP"}]}]
        if self.bucket.credentials:
            return Access(env, *mounted, [], "", egress, self.store.history)
        account = identity.account(self.repository, self.read_only)
        return Access(env, *mounted, [], account, [*egress, identity.AGENT], self.store.history)

    def objects(self, entries: Mapping[str, str]) -> list[Object]:
        """Return the objects in the order to create them. ``entries``: those of the Secret."""
        data = {key: base64.b64encode(value.encode()).decode() for key, value in entries.items()}
        found = [self._object("Secret", self.name, type="Opaque", data=data)]
        if account := self.access.service_account:
            found.append(self._object("ServiceAccount", account, automountServiceAccountToken=False))
        return found if self.bucket else [*found, *self._volume()]

    def _volume(self) -> list[Object]:
        """Restricted pods may not have a hostPath, but may claim one. With the type Directory, they wait while the store is not mounted."""
        name = f"slipway-backups-{hashlib.sha256(f'{self.namespace}/{self.name}'.encode()).hexdigest()[:16]}"
        both = {"accessModes": ["ReadWriteMany"], "storageClassName": ""}
        spec = both | {
            "capacity": {"storage": "1Mi"},
            "persistentVolumeReclaimPolicy": "Retain",
            "hostPath": {"path": f"{folder.in_node(self.store.id)}/{self.store.path(self.repository)}", "type": "Directory"},
            "claimRef": {"namespace": self.namespace, "name": self.name},
        }
        volume = self._object("PersistentVolume", name, spec=spec)
        del volume["metadata"]["namespace"]
        return [volume, self._object("PersistentVolumeClaim", self.name, spec=both | {"volumeName": name, "resources": {"requests": {"storage": "1Mi"}}})]

    def _object(self, kind: str, name: str, **content: Any) -> Object:
        # With that label, an idle claim would be listed as a volume that no service uses.
        labels = {**({} if kind == CLAIM.kind else MANAGED_BY), LABEL: self.store.id, FOR_NAMESPACE: self.namespace}
        return {"apiVersion": "v1", "kind": kind, "metadata": {"name": name, "namespace": self.namespace, "labels": labels}, **content}

    def _restic(self) -> tuple[dict[str, str], dict[str, str]]:
        """Return the plain variables, and those that come from entries of the Secret."""
        bucket, secret = self.bucket, {"RESTIC_PASSWORD": "password"}
        if bucket is None:
            return {"RESTIC_REPOSITORY": _REPOSITORY}, secret
        plain = {"RESTIC_REPOSITORY": f"s3:{self._endpoint}/{bucket.name}{self._in_bucket}", "AWS_DEFAULT_REGION": bucket.region}
        plain |= {"RESTIC_CACERT": f"{_AUTHORITY}/ca.crt"} if bucket.ca_file else {}
        return plain, secret | ({"AWS_ACCESS_KEY_ID": "access-key", "AWS_SECRET_ACCESS_KEY": "secret-key"} if bucket.credentials else {})

    def _pgbackrest(self) -> tuple[dict[str, str], dict[str, str]]:
        bucket, plain, secret = self.bucket, {"CIPHER_TYPE": "aes-256-cbc", "TYPE": "posix", "PATH": _REPOSITORY}, {"CIPHER_PASS": "password"}
        plain["RETENTION_FULL"] = str(self.store.given.settings.keep.days)
        if bucket:
            server = urlsplit(self._endpoint)
            plain |= {"TYPE": "s3", "PATH": self._in_bucket, "S3_BUCKET": bucket.name, "S3_REGION": bucket.region, "S3_ENDPOINT": str(server.hostname)}
            plain |= {"STORAGE_PORT": str(server.port or 443), "S3_URI_STYLE": "path" if bucket.endpoint or "." in bucket.name else "host"}
            plain |= {"STORAGE_CA_FILE": f"{_AUTHORITY}/ca.crt"} if bucket.ca_file else {}
            secret |= {"S3_KEY": "access-key", "S3_KEY_SECRET": "secret-key"} if bucket.credentials else {}
        return {f"PGBACKREST_REPO1_{name}": value for name, value in plain.items()}, {f"PGBACKREST_REPO1_{name}": key for name, key in secret.items()}

    @property
    def _read_only(self) -> dict[str, bool]:
        return {"readOnly": True} if self.read_only else {}

    @property
    def _endpoint(self) -> str:
        assert self.bucket
        return self.bucket.endpoint or f"https://s3.{self.bucket.region}.amazonaws.com{'.cn' if self.bucket.region.startswith('cn-') else ''}"

    @property
    def _in_bucket(self) -> str:
        assert self.bucket
        return "/".join(("", *filter(None, [self.bucket.prefix]), self.store.path(self.repository)))


def grant(store: Store, namespace: str, repository: str, program: str = "restic", read_only: bool = False, check_mode: bool = False) -> Access:
    """Ensure all that pods of a namespace need for a repository, and return their parts. Unless ``read_only``, create the repository, too."""
    wish, client = Grant(store, namespace, repository, program, read_only), cluster(store.given)
    if client is None:
        if check_mode:
            return replace(wish.access, changed=True, location=store.location)
        raise NotFound("this environment has no cluster yet: run `site.yml`")
    changed = not check_mode and _prepare(wish)
    if not check_mode:
        ensure_namespace(client, namespace, RESTRICTED)
    objects = wish.objects(_entries(wish))
    changes = [_ensure(client, each, check_mode) for each in objects]
    if wish.access.service_account:
        changes.append(identity.ensure(store, namespace, repository, read_only, check_mode))
    return replace(wish.access, changed=changed or any(changes), location=store.location)


def read_ca(bucket: Bucket) -> str:
    """Return the certificates of ``ca_file``. Raise ``InvalidInput`` if there are none, or a private key is among them."""
    assert bucket.ca_file
    try:
        data = without_mark(read_file(bucket.ca_file, CERTIFICATES), f"{bucket.setting}.ca_file: {bucket.ca_file}")
    except OSError as error:
        raise InvalidInput(f"{bucket.setting}.ca_file: {bucket.ca_file} can't be read: {error.strerror}") from None
    text = data.decode(errors="replace").replace("\r\n", "\n")
    if "BEGIN CERTIFICATE" not in text or "PRIVATE KEY" in text:
        raise InvalidInput(f"{bucket.setting}.ca_file: {bucket.ca_file} must have certificates in PEM, and no private key")
    return text


def _prepare(wish: Grant) -> bool:
    """Create the repository, and mount its folder in the nodes. Return whether anything changed."""
    store, path = wish.store, wish.store.path(wish.repository)
    if wish.read_only and not store.place.names(path):
        raise NotFound(f"the backup storage {store.location} has no repository {wish.repository} in the backup chain {store.history}")
    created = wish.program == "restic" and not wish.read_only and Restic(store, wish.repository).ensure()
    if not isinstance(store.place, object_storage.InFolder):
        return created
    folder.share(store.place, path)
    return bool(folder.mount(store.given.embedded, store.place.folder.path, store.id, False)) or created


def _entries(wish: Grant) -> dict[str, str]:
    entries, place = {"password": wish.store.password_of(wish.repository)}, wish.store.place
    if isinstance(place, object_storage.InBucket):
        entries |= {"access-key": place.named.access_key, "secret-key": place.named.secret_key} if place.named else {}
        entries |= {"ca.crt": read_ca(place.bucket)} if place.bucket.ca_file else {}
    return entries


def _ensure(client: Client, wanted: Object, check_mode: bool) -> bool:
    kind, namespace, name = BY_NAME[wanted["kind"]], wanted["metadata"].get("namespace"), wanted["metadata"]["name"]
    live = client.get(kind, namespace, name)
    if kind in (VOLUME, CLAIM):  # their name says all about them, and the cluster adds to them what an apply would remove
        if live and not _is_spent(client, live):
            return False
        if live and not check_mode:
            _remove(client, live)
    elif live and ownership.settled(wanted, live, MANAGER):
        return False
    if not check_mode:
        client.apply(kind, wanted, force=True)
        if kind == CLAIM:  # until then, no node takes a pod that uses it
            wait.until_bound(client, wanted["metadata"]["namespace"], name)
    return True


def _is_spent(client: Client, live: Object) -> bool:
    """Tell whether a volume or claim is being deleted, or has lost its other half. Kubernetes never binds it again."""
    if live["metadata"].get("deletionTimestamp") or (live.get("status") or {}).get("phase") == "Lost":
        return True
    bound = live["spec"].get("claimRef") or {}
    return "uid" in bound and (client.get(CLAIM, bound["namespace"], bound["name"]) or {}).get("metadata", {}).get("uid") != bound["uid"]


def _remove(client: Client, live: Object) -> None:
    where = BY_NAME[live["kind"]], live["metadata"].get("namespace"), live["metadata"]["name"]
    client.delete(*where)
    if not wait.gone_within(client, 60, *where):
        raise NotReady(f"{live['kind']} {where[2]} leads to the backup storage and is being deleted, but a pod uses it: delete that pod, and run this again")
