# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Limit the size and the nesting of inputs, and read files and JSON within these limits (YAML: ``_base/yaml``).

Without limits, anybody who can write an input could cause a ``RecursionError`` or exhaust the memory.
``make docs`` writes ``TABLE`` and ``COUNTS`` to ``docs/reference/limits.md``.
"""

from __future__ import annotations

import codecs
import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

MIB = 1 << 20
UTF_16_MARKS = (codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)
NOT_UTF_8, SAVE_AS_UTF_8 = "is not UTF-8 text", "save the file with the encoding UTF-8"
_NESTED = (dict, list)  # no union, because managed hosts read JSON with Python 3.8


@dataclass(frozen=True)
class Limit:
    """``size``: bytes of the text, and characters after YAML aliases are expanded. ``values``: values in YAML after expansion.

    ``depth``: levels of nested lists and mappings, or 0 if the format has none. Responses and stored files wrap the user's input, so their limit is higher.
    ``advice`` completes the error message for an input that is too large.
    """

    what: str
    size: int
    advice: str
    values: int = 0
    depth: int = 100


SCORE = Limit("`score.yaml` of a service", MIB, "keep long texts in files beside it (`source`)", 10_000)
APPLICATION = Limit("compose file, Dockerfile, Procfile or `.env` that `init` reads", MIB, "shorten it", 50_000)
ENV_FILE = Limit("`envFile` of a service", MIB, "keep long texts in `files` of score.yaml", depth=0)
FLAGS = Limit("file of feature flags of a service (a simple flag has about ten values)", MIB, "remove flags that no program asks for", 10_000)
OBSERVABILITY = Limit("rules or dashboard of a service (folder `observability`)", MIB, "split it into several files", 10_000)
GRAFANA = Limit("dashboard in the format of Grafana; without its spaces, it must fit into a ConfigMap of 1 MiB", 16 * MIB, "split it")
RULES = Limit("rules of the platform and of all services together, which share a ConfigMap", MIB, "remove rules for programs that you do not run")
POLICY = Limit("`policy.yml` of an environment", MIB, "remove windows, exceptions and rejected digests that are out of date", 10_000)
VEX = Limit("OpenVEX file of a policy", 16 * MIB, "remove the statements about other products, or split it")
ANSWERS = Limit("`answers.yml`, the keys and waivers of an audit", MIB, "remove waivers that have ended", 10_000)
INVENTORY = Limit("file of an inventory; in a larger one, messages name only the first line of each variable", 4 * MIB, "split it", 100_000)
MANIFESTS = Limit("file of manifests (`src` of `k8s_apply` and `release`)", 16 * MIB, "split it into several files", 1_000_000, 150)
OWN_FILES = Limit("chart, overlays or manifests of a service together", 32 * MIB, "leave out unused files", depth=0)
RENDERED = Limit("objects that are rendered from them", 4 * MIB, "divide them among several services", 100_000, 50)
KUBECONFIG = Limit("kubeconfig", 16 * MIB, "keep only the contexts that are needed", 100_000)
RELEASE = Limit("release with the manifests of all services, in JSON", 256 * MIB, "release fewer services together", depth=200)
PLAN = Limit("saved plan of a promotion", 64 * MIB, "promote fewer services at a time", depth=200)
MIGRATION = Limit("output of `migrate.plan`", MIB, "print only the pending changes of the schema")
LOCK = Limit("`images.lock.yml`, the digests of images that are named by tag", MIB, "remove images that no service names", 10_000)
CREDENTIALS = Limit("file of registry credentials (`auth.json`, `config.json`)", 4 * MIB, "keep only the registries that are needed")
BACKUP_KEYS = Limit("file of a backup's recipient or key", 4 * MIB, "name a file with only the keys", depth=0)
IGNORE = Limit("`.containerignore`, `.dockerignore`", MIB, "name folders instead of files", depth=0)
BUILD_SECRET = Limit("file with a secret of a build", MIB, "name the file that has only the credential", depth=0)
SYNC = Limit("files that `watch` syncs at once", 16 * MIB, "nothing: it makes a release instead", depth=0)
STATEMENT = Limit("signature, attestation or SBOM attached to an image", 16 * MIB, "attach a smaller one")
DESCRIPTION = Limit("service spec attached to an image: `score.yaml`, its files and `observability`", 32 * MIB, "remove large dashboards")
RECORD = Limit("line of a ledger", 32 * MIB, "restore the ledger from a copy")
MANIFEST = Limit("manifest or list that an image registry returns", 4 * MIB, "remove attachments that nobody needs")
CONFIG = Limit("configuration of an image", 8 * MIB, "set fewer labels and variables in the image")
CERTIFICATES = Limit("file of certificates, keys or a revocation list", 32 * MIB, "split it", depth=0)
KEPT = Limit("file that Slipway stores (results, records, image layouts)", 64 * MIB, "remove it, and it is created again", depth=200)
ANSWER = Limit("other JSON that a server or a program returns", 256 * MIB, "ask its operator", depth=200)

TABLE = (
    SCORE,
    APPLICATION,
    ENV_FILE,
    FLAGS,
    OBSERVABILITY,
    RULES,
    GRAFANA,
    POLICY,
    VEX,
    ANSWERS,
    INVENTORY,
    MANIFESTS,
    OWN_FILES,
    RENDERED,
    KUBECONFIG,
    RELEASE,
    PLAN,
    MIGRATION,
    LOCK,
    CREDENTIALS,
    BACKUP_KEYS,
    IGNORE,
    BUILD_SECRET,
    STATEMENT,
    DESCRIPTION,
    SYNC,
    RECORD,
    MANIFEST,
    CONFIG,
    CERTIFICATES,
    KEPT,
    ANSWER,
)


@dataclass(frozen=True)
class Count:
    """A limit of something else than a file."""

    what: str
    most: int
    advice: str


# A ConfigMap can contain 1 MiB.
FLAG_BYTES = Count("bytes of a service's flags as indented JSON, with those of the inventory", 900_000, "remove flags that no program asks for")
FILE_BYTES = Count("bytes of all `files` of a container", 900_000, "put large files into the image")
ANNOTATION_BYTES = Count("bytes of all annotations of a service", 250_000, "keep long texts in `files`")  # Kubernetes allows 256 KiB, and we add some
OWN_FILE_COUNT = Count("files of a service's chart, overlays or manifests", 5000, "name only their folders")
RENDERED_OBJECTS = Count("objects that are rendered from these files", 500, "divide them among several services")
RENDERING_SECONDS = Count("seconds for a run of Helm or Kustomize on them", 30, "simplify the templates")
RENDERING_MEMORY = Count("MiB of memory for such a run, on Linux", 1024, "simplify the templates")
SECRET_BYTES = Count("bytes of a secret in AWS Secrets Manager", 65_536, "split it into several secrets")
VERSION_LENGTH = Count("characters of a version", 128, "shorten it")
ADMITTED = Count("images that the services' namespace admits", 500, "shorten `slipway_admission.images`, or divide the services among environments")
ATTACHMENTS = Count("signatures and attestations of an image", 1000, "remove those that nobody needs")  # cosign has the same limit
SIGNATURES = Count("signatures in the envelope of an attestation", 100, "sign with fewer keys")  # each is verified with every key
LISTED_MANIFESTS = Count("manifests that an image lists", 2000, "build it for fewer platforms")
INDEX_LEVELS = Count("levels of indexes in an image", 8, "list the manifests in a single index")
REFERRER_LEVELS = Count("levels of attachments to attachments", 8, "attach them to the image itself")
KEY_ROUNDS = Count("rounds to derive the key of a PKCS #12 file", 5_000_000, "export it with fewer")  # seconds of work; its author must not cause hours
COMPOSE_FILES = Count("compose files that `init` reads", 100, "check that none includes or extends itself")
SOURCE_FILES = Count("files in which `init` looks for variables, upper folders first", 5000, "add the others' by hand")
HEAD_BYTES = Count("bytes of a service's response headers, with interim ones", 1 << 18, "the request has no answer")
PAGE_BYTES = Count("bytes of a page that are searched for a smoke request's text", 8 * MIB, "the result is unknown")
MARKUP_BYTES = Count("bytes of a page that are searched for its assets and links", MIB, "later ones are not examined")
ASSETS = Count("styles, scripts and images of a page that are requested", 30, "the others are not examined")
PRIVATE_PAGES = Count("pages in smoke.login", 10, "test the others with smoke.command")
LINKS = Count("links of a page that are followed", 10, "the others are not examined")
REDIRECTS = Count("redirects that a request follows", 10, "the page counts as a loop")
LOG_BYTES = Count("bytes of a container's last log lines that a check reads", 4 * MIB, "it reads fewer lines")
LOG_LINE = Count("characters of such a log line", 2000, "its middle is left out")
MIGRATION_LINES = Count("lines that a release shows of a migration that succeeds", 20, "the middle is left out")
TEST_LINES = Count("lines that a release shows of a smoke test that fails", 80, "the earlier ones are left out")
SCHEMA_STEPS = Count("versions in the record of a service's schema", 200, "the oldest are left out")
SCHEMA_BYTES = Count("compressed bytes of that record", 700_000, "the oldest versions are left out")
COUNTING = Count("seconds for which a plan counts the values that a database loses", 5, "the loss has no number")
# "Quotas for your Application Load Balancers", and the API reference of its rules' conditions.
ALB_RULES = Count("rules of an ALB", 100, "request more (L-7EED9B64), and write the quota in `ingress_aws.rules_quota`")
ALB_TARGET_GROUPS = Count("target groups of an ALB", 100, "join routes, or divide the services among environments")
ALB_CERTIFICATES = Count("certificates of an ALB, besides the default one", 25, "use host names with `*.`")
ALB_CONDITION = Count("characters of a host name, or of a path with `/*`, at an ALB", 128, "shorten it")

COUNTS = (
    FLAG_BYTES,
    FILE_BYTES,
    ANNOTATION_BYTES,
    OWN_FILE_COUNT,
    RENDERED_OBJECTS,
    RENDERING_SECONDS,
    RENDERING_MEMORY,
    SECRET_BYTES,
    VERSION_LENGTH,
    ADMITTED,
    ATTACHMENTS,
    SIGNATURES,
    LISTED_MANIFESTS,
    INDEX_LEVELS,
    REFERRER_LEVELS,
    KEY_ROUNDS,
    COMPOSE_FILES,
    SOURCE_FILES,
    HEAD_BYTES,
    PAGE_BYTES,
    MARKUP_BYTES,
    ASSETS,
    PRIVATE_PAGES,
    LINKS,
    REDIRECTS,
    LOG_BYTES,
    LOG_LINE,
    MIGRATION_LINES,
    TEST_LINES,
    SCHEMA_STEPS,
    SCHEMA_BYTES,
    COUNTING,
    ALB_RULES,
    ALB_TARGET_GROUPS,
    ALB_CERTIFICATES,
    ALB_CONDITION,
)


class Unreadable(InvalidInput, ValueError):
    """The text exceeds its limit or has another format. Like the errors of ``json`` it is a ``ValueError``, for callers that can do without the text."""


class NotText(Unreadable):
    """``before``: the text up to the first byte that is no UTF-8."""

    def __init__(self, where: str, before: str = "", remedy: str = SAVE_AS_UTF_8) -> None:
        self.remedy = remedy
        self.line, self.column = before.count("\n") + 1, len(before) - before.rfind("\n")
        super().__init__(f"{where} {NOT_UTF_8} (line {self.line}); {remedy}")


def read_file(path: Path, limit: Limit) -> bytes:
    """Read a file, but never more than the limit. Raise ``OSError`` or ``Unreadable``."""
    with path.open("rb") as handle:
        data = handle.read(limit.size + 1)
    check_size(data, str(path), limit)
    return data


def read_text(path: Path, limit: Limit) -> str:
    """Read a file in UTF-8, and normalise its line ends. Raise ``OSError`` or ``Unreadable``."""
    return decode(read_file(path, limit), str(path)).replace("\r\n", "\n").replace("\r", "\n")


def decode(data: bytes, where: str) -> str:
    """Return a text in UTF-8 without its byte-order mark. Raise ``NotText``: no encoding is ever guessed."""
    try:
        text = data.decode("utf-8-sig")
    except UnicodeDecodeError as error:
        raise NotText(where, error.object[: error.start].decode()) from None
    if "\0" in text:  # UTF-16 without a mark is valid UTF-8, with a zero beside each letter
        raise NotText(where, text.partition("\0")[0], f"{SAVE_AS_UTF_8}, and without the control character NUL")
    return text


def without_mark(data: bytes, where: str) -> bytes:
    """Drop the byte-order mark of content that may have any bytes, such as a password or the comments of PEM.

    Raise ``NotText`` for the mark of UTF-16, in which nothing would be found.
    """
    if data.startswith(UTF_16_MARKS):
        raise NotText(where)
    return data.removeprefix(codecs.BOM_UTF8)


def read_json(data: bytes | str, where: str, limit: Limit = ANSWER) -> Any:
    """Parse JSON. Raise ``Unreadable``, which quotes nothing of the text."""
    check_size(data, where, limit)
    try:
        value = json.loads(data)
    except RecursionError:
        raise _too_deep(where, limit) from None
    except json.JSONDecodeError as error:
        raise Unreadable(f"{where} is not JSON: {error}") from None
    except ValueError as error:
        raise Unreadable(f"{where} is not JSON: {type(error).__name__}") from None
    check_depth(value, where, limit)
    return value


def read_json_file(path: Path, limit: Limit) -> Any:
    """Parse a JSON file. Raise ``OSError`` or ``Unreadable``."""
    return read_json(read_file(path, limit), str(path), limit)


def check_size(data: bytes | str, where: str, limit: Limit) -> None:
    if len(data) > limit.size:
        raise Unreadable(f"{where} is larger than the limit of {size_text(limit.size)}; {limit.advice}")


def check_depth(value: Any, where: str, limit: Limit) -> None:
    """Raise ``Unreadable`` if lists and mappings are nested too deeply. This function works level by level, without recursion."""
    level = [value] if isinstance(value, _NESTED) else []
    for _ in range(limit.depth):
        if not level:
            return
        level = [child for one in level for child in (one.values() if isinstance(one, dict) else one) if isinstance(child, _NESTED)]
    if level:
        raise _too_deep(where, limit)


def _too_deep(where: str, limit: Limit) -> Unreadable:
    return Unreadable(f"{where} {too_deep_text(limit)}; flatten it")


def too_deep_text(limit: Limit) -> str:
    return f"has more than {limit.depth} levels of nested lists and mappings"


def size_text(size: int) -> str:
    return f"{size // MIB} MiB" if size >= MIB else f"{size} bytes"
