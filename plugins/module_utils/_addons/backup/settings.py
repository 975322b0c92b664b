# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variable ``slipway_backups``, and the option ``backups``, which all modules for backups take from ``slipway.backups``."""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import timedelta
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.document.variable import known
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import period

NAME = "slipway_backups"
FOLDER = ".slipway-backups"
"""In the project, has a link to the default store of each environment, or that store itself."""


def _texts(*names: str) -> dict[str, Any]:
    return {name: {"type": "str"} for name in names}


VARIABLE: dict[str, Any] = {
    "type": "dict",
    "options": {
        "store": {"type": "dict", "options": _texts("path", "bucket", "prefix", "region", "account", "profile", "lock", "endpoint", "ca_file", "credentials")},
        "recipients": {"type": "list", "elements": "str"},
        "keep": {"type": "str", "default": "35d"},
        "objectives": {
            "type": "dict",
            "options": {
                name: {"type": "str", "default": text}
                for name, text in (("rpo", "1m"), ("files_rpo", "1h"), ("rto", "15m"), ("drill", "7d"), ("dumps_rpo", "1d"))
            },
        },
        "standby": {"type": "dict", "options": _texts("region") | {"zones": {"type": "list", "elements": "str"}}},
        "drill": {"type": "dict", "options": {"skip_start": {"type": "list", "elements": "str"}}},
        "claims": {
            "type": "list",
            "elements": "dict",
            "options": {
                **_texts("namespace", "claim", "dispensable", "service"),
                "user": {"type": "int"},
                "may_be_empty": {"type": "bool"},
                "may_change": {"type": "list", "elements": "str"},
            },
        },
        "registry": {"type": "dict", "options": _texts("host", "ca_file", "auth_file", "profile")},
        "velero": {
            "type": "dict",
            "options": {
                "namespaces": {"type": "list", "elements": "str"},
                "rpo": {"type": "str", "default": "1d"},
                "secrets": {"type": "bool"},
                "store": {"type": "dict", "options": _texts("bucket", "prefix", "region", "endpoint", "ca_file", "credentials")},
            },
        },
    },
}
"""The keys of ``slipway_backups``."""

_LABEL = r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?"
_REGION = (r"[a-z]{2,4}(-[a-z]+)+-[0-9]+", "a region of AWS, such as eu-west-1")
_FORMS = {
    "bucket": (r"[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]", "a name of 3 to 63 small letters, digits, dots and hyphens, without s3://"),
    "prefix": (r"\w[\w.-]*(/\w[\w.-]*)*", "folders of letters, digits, dots and hyphens, such as shop/prod"),
    "account": (r"[0-9]{12}", "the 12 digits of an account, in quotes"),
    "credentials": (r"[a-z0-9]([a-z0-9-]{0,51}[a-z0-9])?", "the name of a secret, such as backup-store, and never its value"),
}


@dataclass(frozen=True)
class Folder:
    """A store on this machine. ``path`` is absolute. ``relative``: the path of the settings, if it begins in the project.

    ``link``: the place in the project that is to lead to a default store, so that the project finds it after a move.
    """

    path: Path
    relative: str = field(default="", compare=False)
    link: Path | None = field(default=None, compare=False)

    @property
    def location(self) -> str:
        return str(self.path)

    @property
    def key_file(self) -> Path:
        """The generated key, which exists if the inventory names no recipients."""
        return self.path.with_name(f"{self.path.name}.key")


@dataclass(frozen=True)
class Bucket:
    """A store in AWS, or with ``endpoint`` on another server. ``credentials``: the name of a secret; without it, the caller's identity in AWS applies."""

    name: str
    region: str
    prefix: str = ""
    account: str = ""
    profile: str = ""
    lock: timedelta | None = None
    endpoint: str = ""
    ca_file: Path | None = None
    credentials: str = ""
    setting: str = field(default=f"{NAME}.store", compare=False)
    """The bucket's place in the inventory, for messages."""

    @property
    def location(self) -> str:
        return "/".join(filter(None, (self.endpoint or "s3:/", self.name, self.prefix)))


@dataclass(frozen=True)
class Registry:
    """The second registry, for released images. ``prefix``: its host, which may be followed by a folder."""

    prefix: str
    ca_file: Path | None = None
    auth_file: Path | None = None
    profile: str = ""

    @property
    def host(self) -> str:
        return self.prefix.partition("/")[0]


@dataclass(frozen=True)
class Objectives:
    """The most data to lose of PostgreSQL (``rpo``) and of all else (``files_rpo``), the longest time for a restore, and between two drills.

    ``dumps_rpo``: the most data to lose of RDS together with its account.
    """

    rpo: timedelta
    files_rpo: timedelta
    rto: timedelta
    drill: timedelta = timedelta(days=7)
    dumps_rpo: timedelta = timedelta(days=1)


@dataclass(frozen=True)
class Claim:
    """A wish for the claims that fit ``claim``, in which * stands for any text. They are saved, unless ``dispensable`` gives a reason."""

    namespace: str
    claim: str
    dispensable: str = ""
    service: str = ""
    user: int | None = None
    may_be_empty: bool | None = None
    may_change: Sequence[str] = ()


@dataclass(frozen=True)
class Velero:
    """``bucket``: with the prefix that only this environment's Velero uses. ``namespaces``: besides those of charts."""

    bucket: Bucket
    rpo: timedelta
    namespaces: tuple[str, ...] = ()
    secrets: bool = False


@dataclass(frozen=True)
class Settings:
    """``recipients``: files with public keys, each named after its person. ``skip_start``: services that a drill does not start."""

    store: Folder | Bucket
    recipients: tuple[Path, ...]
    keep: timedelta
    objectives: Objectives
    standby_region: str = ""
    claims: tuple[Claim, ...] = ()
    skip_start: tuple[str, ...] = ()
    registry: Registry | None = None
    standby_zones: tuple[str, ...] = ()
    velero: Velero | None = None


@dataclass(frozen=True)
class Given:
    """The option ``backups``: the settings, and the facts about their environment.

    ``kubeconfig``: empty until there is a cluster. ``embedded``: the name of the embedded cluster, or empty. ``eks``: the same for EKS.
    ``secrets``: the option ``store`` of own secrets. ``key``: the file with a person's private key, or empty. ``image``: empty until it is built.
    ``velero_namespace``: that of Velero's chart.
    """

    settings: Settings
    environment: str
    project_dir: Path
    state_dir: str = ""
    state_namespace: str = "kube-system"
    kubeconfig: str = ""
    embedded: str = ""
    eks: str = ""
    aws: Mapping[str, str] = field(default_factory=dict)
    secrets: Mapping[str, Any] = field(default_factory=dict)
    key: str = ""
    image: str = ""
    velero_namespace: str = "velero"

    @classmethod
    def of(cls, option: Mapping[str, Any]) -> Given:
        """Raise ``InvalidInput`` if backups are off, or their settings are wrong."""
        if not option:
            raise InvalidInput(f"this environment has no backups: set {NAME} in its inventory (docs/operate/backups.md), and run `site.yml`")
        project_dir = Path(option["project_dir"])
        facts = {name: value for name, value in option.items() if name in cls.__dataclass_fields__}
        # In check mode, the results name the kubeconfig of a cluster that was not created.
        if (kubeconfig := facts.get("secrets", {}).get("kubeconfig")) and not Path(kubeconfig).exists():
            facts["secrets"] = {**facts["secrets"], "kubeconfig": ""}
        return cls(**facts | {"project_dir": project_dir, "settings": read(option["settings"], option["environment"], project_dir)})


def read(value: Any, environment: str, project_dir: Path) -> Settings:
    """Convert ``slipway_backups``. Raise ``InvalidInput`` with the place of the first mistake, and its correction."""
    given = known(value, VARIABLE, NAME)
    store = _store(given["store"], environment, project_dir)
    objectives = Objectives(**{name: period(text, f"{NAME}.objectives.{name}") for name, text in given["objectives"].items()})
    keep = _days(given["keep"], f"{NAME}.keep")
    recipients = tuple(_path(each, project_dir, f"{NAME}.recipients") for each in given["recipients"])
    standby = given["standby"]["region"]
    claims = tuple(_claim(Claim(**each), f"{NAME}.claims[{number}]") for number, each in enumerate(given["claims"]))
    region = standby and _formed(standby, _REGION, f"{NAME}.standby.region")
    form = (f"{region}[a-z]", f"{NAME}.standby.region and a letter, such as eu-west-1a")
    zones = tuple(_formed(each, form, f"a zone of {NAME}.standby.zones") for each in given["standby"]["zones"])
    velero = None if (value or {}).get("velero") is None else _velero(given["velero"], store, environment, project_dir)
    return Settings(store, recipients, keep, objectives, region, claims, tuple(given["drill"]["skip_start"]), _registry(given, project_dir), zones, velero)


def _velero(given: Mapping[str, Any], store: Folder | Bucket, environment: str, project_dir: Path) -> Velero:
    where = f"{NAME}.velero"
    if any(given["store"].values()):
        store = _bucket(dict.fromkeys(VARIABLE["options"]["store"]["options"], "") | given["store"], project_dir, f"{where}.store")
    if isinstance(store, Folder):
        raise InvalidInput(f"{where} needs a bucket, because Velero can't write to a folder: add store: {{bucket: ..., endpoint: ..., credentials: ...}} to it")
    form = (_LABEL, "the name of a namespace, without *")
    namespaces = tuple(_formed(each, form, f"an entry of {where}.namespaces") for each in given["namespaces"])
    # Velero refuses a place with folders of others, and deletes only below its own prefix.
    prefix = "/".join(filter(None, (store.prefix, "velero", environment)))
    return Velero(replace(store, prefix=prefix), period(given["rpo"], f"{where}.rpo"), namespaces, bool(given["secrets"]))


def _claim(claim: Claim, where: str) -> Claim:
    _formed(claim.namespace, (_LABEL, "the namespace of the claim, as kubectl get pvc -A shows it"), f"{where}.namespace")
    _formed(claim.claim, (r"[a-z0-9*][a-z0-9.*-]{0,252}", "the name of the claim, or a pattern such as data-search-*"), f"{where}.claim")
    _formed(claim.service or "none", (_LABEL, "the name by which a restore finds the claim, such as search"), f"{where}.service")
    if claim.dispensable and (claim.dispensable.strip().lower() in ("", "true", "false", "yes", "no") or claim.user is not None or claim.may_be_empty):
        raise InvalidInput(f"{where}.dispensable: write the reason why the data may be lost, without user and may_be_empty; to save the claim, remove it")
    for pattern in claim.may_change:
        if claim.dispensable or pattern.lower() in ("", "true", "false") or pattern.startswith(("/", "./")):
            form = 'write paths in the volume, such as ["logs/*", "*.tmp"], or ["*"] for all; leave out dispensable'
            raise InvalidInput(f"{where}.may_change has {pattern!r}: {form}")
    if not 0 <= (claim.user or 0) < 2**31:
        raise InvalidInput(f"{where}.user is {claim.user}: write the number of the user that owns the files")
    return replace(claim, may_change=tuple(claim.may_change))


def _registry(settings: Mapping[str, Any], project_dir: Path) -> Registry | None:
    given = settings["registry"]
    if not any(given.values()):
        return None
    # The text is not quoted, because it may contain a login.
    if not re.fullmatch(r"(localhost|[a-z0-9-]+(\.[a-z0-9-]+)+)(:[0-9]{1,5})?(/[a-z0-9]+([._-][a-z0-9]+)*)*", given["host"]):
        raise InvalidInput(f"{NAME}.registry.host: write a registry, or a folder in it, such as registry.example.com/backups, without https:// and login")
    ca_file, auth_file = (project_dir / Path(given[name]).expanduser() if given[name] else None for name in ("ca_file", "auth_file"))
    return Registry(given["host"], ca_file, auth_file, given["profile"])


def _days(text: str, where: str) -> timedelta:
    span = period(text, where)
    if span.seconds or span.days > 36500:
        raise InvalidInput(f"{where} is {text!r}: write whole days or weeks, at most 100 years, such as 14d")
    return span


def _store(given: Mapping[str, str], environment: str, project_dir: Path) -> Folder | Bucket:
    where, named = f"{NAME}.store", [name for name, value in given.items() if value]
    if not given["bucket"]:
        if other := [name for name in named if name != "path"]:
            raise InvalidInput(f"{where}.{other[0]} belongs to a bucket: add bucket, or remove {other[0]}")
        if "://" in given["path"]:
            raise InvalidInput(f"{where}.path is an address: write a folder of this machine, or use bucket and endpoint")
        if not (text := given["path"]):
            return _default_store(environment, project_dir)
        return Folder(_path(text, project_dir, f"{where}.path").resolve(), "" if text.startswith(("/", "~")) else str(Path(text)))
    if given["path"]:
        raise InvalidInput(f"{where} has both path and bucket: remove one. For a folder in the bucket, write prefix")
    return _bucket(given, project_dir, where)


def default_folder(project_dir: Path) -> Path:
    """Return the folder for a project's default stores. It is outside the project, where `git clean` can't reach."""
    data = Path(os.environ.get("XDG_DATA_HOME") or "")
    project = project_dir.resolve()
    name = f"{project.name[:64]}-{hashlib.sha256(os.fsencode(project)).hexdigest()[:12]}"
    return (data if data.is_absolute() else Path.home() / ".local/share") / "slipway-backups" / name


def _default_store(environment: str, project_dir: Path) -> Folder:
    """A store, key or link in the project comes first, and so does a disk or volume that is mounted there."""
    relative = f"{FOLDER}/{environment}"
    inside = project_dir / relative
    is_taken = os.path.lexists(inside) or os.path.lexists(f"{inside}.key")
    if is_taken or os.path.islink(inside.parent) or os.path.ismount(inside.parent):  # noqa: PTH114 - never raises
        return Folder(inside.resolve(), relative)
    return Folder((default_folder(project_dir) / environment).resolve(), relative, inside)


def _bucket(given: Mapping[str, str], project_dir: Path, where: str) -> Bucket:
    texts = {name: _formed(given[name], form, f"{where}.{name}") if given[name] or name == "bucket" else "" for name, form in _FORMS.items()}
    endpoint = given["endpoint"] and _endpoint(given, where)
    return Bucket(
        name=texts.pop("bucket"),
        region=(given["region"] or "us-east-1") if endpoint else _formed(given["region"], _REGION, f"{where}.region"),
        profile=given["profile"],
        lock=_days(given["lock"], f"{where}.lock") if given["lock"] else None,
        endpoint=endpoint,
        ca_file=_path(given["ca_file"], project_dir, f"{where}.ca_file") if given["ca_file"] else None,
        setting=where,
        **texts,
    )


def _path(text: str, project_dir: Path, where: str) -> Path:
    """Return an absolute path. A wrong text is not quoted, because it may be a key that was written in place of its file."""
    if re.match("age1[0-9a-z]{50}|ssh-\\S+ |AGE-SECRET", text):
        raise InvalidInput(f"{where} has a key itself: put the public key into a file that is named after its person, and write the file's path")
    if not re.fullmatch(r"[^\x00-\x1f]{1,1000}", text) or (text.startswith("~") and text.partition("/")[0] != "~") or Path(text) == Path("/"):
        raise InvalidInput(f"{where} is no path: write an absolute one, or one that begins with ~/ or in the project")
    return project_dir / Path(text).expanduser()


def _endpoint(given: Mapping[str, str], where: str) -> str:
    text = given["endpoint"].removesuffix("/")
    found = re.fullmatch(r"https://[A-Za-z0-9][A-Za-z0-9.-]*(?::([1-9][0-9]{0,4}))?", text)
    if not found or int(found[1] or 443) > 65535:  # the text is not quoted, because it may contain a login
        reason = ", because pgBackRest speaks no plain HTTP" if urlsplit(text[:8]).scheme == "http" and where == f"{NAME}.store" else ""
        raise InvalidInput(f"{where}.endpoint: write https://HOST or https://HOST:PORT, without login and path{reason}")
    if not given["credentials"]:
        raise InvalidInput(f"{where}.endpoint needs credentials: write the name of a secret, such as backup-store")
    if of_aws := [name for name in ("account", "profile", "lock") if given[name]]:
        raise InvalidInput(f"{where}.{of_aws[0]} applies only to AWS: remove it or endpoint. Slipway changes no settings of a bucket on another server")
    return text


def _formed(text: str, form: tuple[str, str], where: str) -> str:
    if not re.fullmatch(form[0], text, re.ASCII):
        shown = "no name" if where.endswith("credentials") else repr(text)
        raise InvalidInput(f"{where} is {shown}: write {form[1]}")
    return text
