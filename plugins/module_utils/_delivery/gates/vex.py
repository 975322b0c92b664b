# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read OpenVEX documents (versions 0.0.1 and 0.2.0), and find the statement that applies to a finding in an image."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any
from urllib.parse import parse_qs, unquote

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.findings import Finding, spelled
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import SKEW, Candidate

TYPE = "https://openvex.dev/ns"
"""The beginning of a document's ``@context``, and of the predicate type of an attached one."""
_HARMLESS = ("not_affected", "fixed")
_STATUSES = (*_HARMLESS, "affected", "under_investigation")


@dataclass(frozen=True)
class Claim:
    """A statement about one product, an image or a package, which ``product`` has the identifiers of. ``packages``: its subcomponents; all if empty."""

    names: frozenset[str]
    product: tuple[str, ...]
    packages: tuple[str, ...]
    harmless: bool
    author: str
    time: datetime


def read(document: Any, subject: str = "") -> tuple[Claim, ...]:
    """Return the claims of a document, or raise ``InvalidInput``. ``subject``: the digest that it is attached to, for statements without products."""
    if not isinstance(document, Mapping) or not str(document.get("@context")).startswith(TYPE) or not isinstance(document.get("statements"), list):
        raise InvalidInput(f"is not OpenVEX: it needs an @context that begins with {TYPE}, and a list of statements")
    claims: list[Claim] = []
    for index, statement in enumerate(document["statements"]):
        try:
            claims += _claims(statement, document, subject)
        except InvalidInput as error:
            raise InvalidInput(f"statements[{index}] {error.message}") from None
        except (KeyError, TypeError, AttributeError):
            raise InvalidInput(f"statements[{index}] needs a vulnerability with a name, a status, and a list of products with an @id") from None
    return tuple(claims)


def newest(claims: Iterable[Claim], finding: Finding, candidate: Candidate, now: datetime) -> Claim | None:
    """Return the newest claim about a finding. Of two with the same time, the worse counts."""
    names = {name.upper() for name in finding.names}
    about = [claim for claim in claims if claim.names & names and claim.time <= now + SKEW and _covers(claim, finding, candidate)]
    return max(about, key=lambda claim: (claim.time, not claim.harmless), default=None)


def _claims(statement: Mapping[str, Any], document: Mapping[str, Any], subject: str) -> list[Claim]:
    flaw, status = statement["vulnerability"], statement["status"]
    names = frozenset(name.upper() for name in ([flaw] if isinstance(flaw, str) else [flaw["name"], *flaw.get("aliases", ())]))
    if status not in _STATUSES:
        raise InvalidInput(f"has an unknown status: write one of {', '.join(_STATUSES)}")
    if status == "not_affected" and not (statement.get("justification") or statement.get("impact_statement")):
        raise InvalidInput("says not_affected without a reason: add a justification or an impact_statement")
    products = statement.get("products") or ([subject] if subject else None)
    if not isinstance(products, list):
        raise InvalidInput("names no product: add products: [{'@id': 'pkg:oci/<service>'}]")
    time = _time(statement.get("last_updated") or statement.get("timestamp") or document.get("timestamp"))
    claims = []
    for product in products:
        parts = (statement if isinstance(product, str) else product).get("subcomponents") or ()
        packages = tuple(name for part in parts for name in _identifiers(part))
        claims.append(Claim(names, _identifiers(product), packages, status in _HARMLESS, str(document.get("author") or "nobody"), time))
    return claims


def _time(text: Any) -> datetime:
    try:
        time = datetime.fromisoformat(text)
        return time.astimezone(UTC) if time.tzinfo else time.replace(tzinfo=UTC)
    except (TypeError, ValueError, OverflowError):
        raise InvalidInput("has no time: add a timestamp, such as 2026-11-21T12:00:00Z, to it or to the document") from None


def _identifiers(component: Any) -> tuple[str, ...]:
    if isinstance(component, str):
        return (component,)
    hashed = component.get("hashes", {}).get("sha-256")
    found = tuple(str(name) for name in (component.get("@id"), component.get("identifiers", {}).get("purl"), hashed and f"sha256:{hashed}") if name)
    if not found:
        raise KeyError("@id")
    return found


def _covers(claim: Claim, finding: Finding, candidate: Candidate) -> bool:
    # An identifier with a digest is the most exact one, so a bare name beside it must not widen the claim.
    exact = [name for name in claim.product if "sha256:" in unquote(name)]
    if any(_is_image(name, candidate) for name in exact or claim.product):
        return not claim.packages or any(_is_package(name, finding) for name in claim.packages)
    return not claim.packages and any(_is_package(name, finding) for name in claim.product)


def _is_image(identifier: str, candidate: Candidate) -> bool:
    if "sha256:" in unquote(identifier):
        return candidate.digest in unquote(identifier)
    path, version, qualifiers = _purl(identifier)
    named = path.startswith(("pkg:oci/", "pkg:docker/")) and path.rpartition("/")[2] in (candidate.service, candidate.repository.rpartition("/")[2])
    return named and {version, *qualifiers.get("tag", ())} <= {"", candidate.version}


def _is_package(identifier: str, finding: Finding) -> bool:
    path, version, wanted = _purl(identifier)
    if not finding.purl:
        return path.startswith("pkg:") and path.endswith(f"/{spelled(finding.package, identifier)}") and version in ("", finding.version)
    own_path, own_version, own = _purl(finding.purl)
    return path == own_path and version in ("", own_version) and all(own.get(key, value) == value for key, value in wanted.items())


def _purl(text: str) -> tuple[str, str, dict[str, list[str]]]:
    """Split a package URL into type with name, version and qualifiers. The @ of an npm scope follows a slash."""
    rest, _, query = text.partition("#")[0].partition("?")
    path, at, version = rest.rpartition("@")
    if not at or path.endswith("/"):
        path, version = rest, ""
    return spelled(unquote(path), text), unquote(version), parse_qs(query)
