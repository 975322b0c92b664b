# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read OpenVEX documents (versions 0.0.1 and 0.2.0), and find the statement that applies to a finding in an image."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import cache, cached_property
from itertools import product as pairs
from typing import Any, NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import products, purl
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.findings import Finding, identifier
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import SKEW, Candidate, moment
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.purl import Purl

TYPE = "https://openvex.dev/ns"
"""The beginning of a document's ``@context``, and of the predicate type of an attached one."""
_HARMLESS = ("not_affected", "fixed")
_STATUSES = (*_HARMLESS, "affected", "under_investigation")
_UNNAMED = ("Unknown Product",)  # govulncheck writes it for every program
_GO = Purl("golang", "")
"""Stands for all modules in a Go program."""
_BY_NAME = "*"
"""Stands for the program that has the image's name."""
_LONGEST_NAME = 200


@dataclass(frozen=True)
class Claim:
    """A statement about one product, an image or a package, which ``product`` has the identifiers of.

    ``packages``: its subcomponents; all if empty. ``barred``: the reason why it can't count, whatever it says.
    """

    names: frozenset[str]
    product: tuple[str, ...]
    packages: tuple[str, ...]
    status: str
    author: str
    time: datetime
    barred: str = ""

    @property
    def harmless(self) -> bool:
        return self.status in _HARMLESS


class _Scope(NamedTuple):
    """A claim applies to ``package`` (None: to all), if that is part of ``program`` (None: anywhere in the image)."""

    program: Purl | None
    package: Purl | None


_Index = dict[tuple[str, str, tuple[str, str]], dict[_Scope, Claim]]
"""The newest claim of each scope, by flaw, by program, and by the package's name and version."""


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


class Claims:
    """The claims for a candidate, by flaw, program and package. So a finding meets only those that may apply."""

    def __init__(self, claims: Iterable[Claim], candidate: Candidate, now: datetime) -> None:
        self._image, self._latest = products.Image(candidate), now + SKEW
        self._is_image = cache(self._image.is_product)
        self._naming: dict[str, list[Claim]] = defaultdict(list)
        self._index: _Index = defaultdict(dict)
        for claim in sorted(claims, key=_order):
            for name in claim.names:
                self._naming[name].append(claim)
            for scope in self._scopes(claim) if claim.time <= self._latest and not claim.barred else ():
                package = (scope.package.name, scope.package.version) if scope.package else ("", "")
                for key in pairs(claim.names, self._program_keys(scope.program), [package]):
                    self._index[key][scope] = claim

    @cached_property
    def _by_last_word(self) -> _Index:
        """The index for findings without a package URL."""
        index: _Index = defaultdict(dict)
        for (vulnerability, program, (name, version)), claims in self._index.items():
            index[vulnerability, program, (_last_word(name), version)].update(claims)
        return index

    def newest(self, finding: Finding) -> Claim | None:
        """Return the claim that decides. Each program with the package needs one, and the least helpful is returned."""
        if not self.is_named(finding):
            return None
        found = [self._newest_in(program, finding) for program in finding.within or ("",)]
        claims = [claim for claim in found if claim]
        return min(claims, key=lambda claim: (claim.harmless, claim.time)) if len(claims) == len(found) else None

    def is_named(self, finding: Finding) -> bool:
        return any(name in self._naming for name in finding.identifiers)

    def misfits(self, finding: Finding) -> list[str]:
        """Return why the claims that name a finding do not apply: at most two reasons, the nearest miss first."""
        naming = [claim for name in sorted(finding.identifiers) for claim in self._naming.get(name, ())]
        naming.sort(key=_order)
        found = [(claim, why) for claim in reversed(naming) if (why := self._misfit(claim, finding))[1]]
        found.sort(key=lambda each: each[1][0])
        return list(dict.fromkeys(f"the OpenVEX statement of {claim.author} {why}" for claim, (_, why) in found))[:2]

    def _scopes(self, claim: Claim) -> list[_Scope]:
        packages = [found for each in claim.packages for found in purl.readings(each)]
        if self._is_image(claim.product) or claim.product == _UNNAMED:
            whole = not claim.packages and claim.product != _UNNAMED
            return [_Scope(None, None)] if whole else [_Scope(None, each) for each in packages]
        programs = [one for each in claim.product for one in purl.readings(each) if one.kind not in products.KINDS]
        if claim.packages:
            return [_Scope(*each) for each in pairs(programs, packages)]
        modules = [_Scope(each, _GO) for each in programs if each.kind == _GO.kind]
        return [*(_Scope(None, each) for each in programs), *modules]

    def _program_keys(self, program: Purl | None) -> tuple[str, ...]:
        if program is None:
            return ("",)
        return (program.name, _BY_NAME) if self._image.is_named_after(program) else (program.name,)

    def _newest_in(self, program: str, finding: Finding) -> Claim | None:
        url, main = finding.url, purl.parse(program)
        index = self._index if url else self._by_last_word
        programs = {"", _BY_NAME, url.name if url else "", main.name if main else ""}
        keys = pairs(finding.identifiers, programs, _package_keys(finding, url))
        near = [each for key in keys if key in index for each in index[key].items()]
        near = [(scope, claim) for scope, claim in near if _has_package(scope, finding)]
        found = [claim for scope, claim in near if self._has_program(scope, program, finding)]
        return max(found, key=_order, default=None)

    def _has_program(self, scope: _Scope, program: str, finding: Finding) -> bool:
        """``program``: the one that has the finding. If the scan does not name it, the image's name must stand in."""
        if scope.program is None or (finding.url and scope.program.covers(finding.url)):
            return True
        if not program:
            return self._image.is_named_after(scope.program)
        found = purl.parse(program)
        if found is None or (found.kind, found.name) != (scope.program.kind, scope.program.name):
            return False
        return scope.program.covers(found) or self._image.has_version(scope.program)

    def _misfit(self, claim: Claim, finding: Finding) -> tuple[int, str]:
        """Return how far a claim is from applying, and why; no reason if it applies."""
        scopes = [scope for scope in self._scopes(claim) if _has_package(scope, finding)]
        programs = finding.within or ("",)
        missed = [each for each in programs if not any(self._has_program(one, each, finding) for one in scopes)]
        if not missed:
            early = f"has a time in the future, {moment(claim.time)}" if claim.time > self._latest else ""
            return 0, claim.barred or early
        product, package = _quoted(claim.product), _quoted([finding.purl or finding.package])
        if any(scope.package != _GO for scope in scopes) and missed[0]:
            return 1, f"is for the program {product}, but the package is part of {_quoted(missed)}"
        if claim.packages and not scopes and self._scopes(claim):
            return 2, f"is for the subcomponents {_quoted(claim.packages)}, not {package}"
        if claim.packages and (self._is_image(claim.product) or claim.product == _UNNAMED):
            return 2, f"has no package URL among its subcomponents: write {package}"
        image = f"{' or '.join(self._image.repositories)}, {self._image.version}"
        return 3, f"is for the product {product}, which is neither this image ({image}) nor {package}"


def _order(claim: Claim) -> tuple[datetime, bool]:
    """Of two claims with the same time, the worse counts."""
    return claim.time, not claim.harmless


def _package_keys(finding: Finding, url: Purl | None) -> set[tuple[str, str]]:
    if url:
        return {("", ""), (url.name, ""), (url.name, url.version)}
    versions = {"", finding.version, purl.plain(finding.version, "deb"), purl.plain(finding.version, _GO.kind)}
    return {("", ""), *((_last_word(finding.package), version) for version in versions)}


def _last_word(name: str) -> str:
    return purl.spelled(name.replace(":", "/").rpartition("/")[2], "pypi")


def _has_package(scope: _Scope, finding: Finding) -> bool:
    wanted = scope.package
    if wanted is None:
        return True
    if url := finding.url:
        return url.kind == _GO.kind if wanted == _GO else wanted.covers(url)
    is_named = f"/{wanted.name}".endswith(f"/{purl.spelled(finding.package, wanted.kind)}")
    return wanted != _GO and is_named and wanted.version in ("", purl.plain(finding.version, wanted.kind))


def _quoted(names: Iterable[str]) -> str:
    first, *others = names
    return f"`{_line(first)}`" + (f" and {len(others)} more" if others else "")


def _line(text: object) -> str:
    return "".join(filter(str.isprintable, str(text)[:_LONGEST_NAME]))


def _claims(statement: Mapping[str, Any], document: Mapping[str, Any], subject: str) -> list[Claim]:
    names, status = _names(statement["vulnerability"]), statement["status"]
    if status not in _STATUSES:
        raise InvalidInput(f"has an unknown status: write one of {', '.join(_STATUSES)}")
    if status == "not_affected" and not (statement.get("justification") or statement.get("impact_statement")):
        raise InvalidInput("says not_affected without a reason: add a justification or an impact_statement")
    listed = statement.get("products") or ([subject] if subject else None)
    if not isinstance(listed, list):
        raise InvalidInput("names no product: add products: [{'@id': 'pkg:oci/<service>'}]")
    time = _time(statement.get("last_updated") or statement.get("timestamp") or document.get("timestamp"))
    claims, author = [], _line(document.get("author") or "nobody")
    for product in listed:
        # Version 0.0.1 has subcomponents in the statement, and converted documents keep them there.
        own = None if isinstance(product, str) else product.get("subcomponents")
        parts = own or statement.get("subcomponents") or ()
        packages = tuple(name for part in parts for name in _identifiers(part))
        about = _identifiers(product)
        about = (subject,) if subject and about == _UNNAMED else about
        claims.append(Claim(names, about, packages, status, author, time))
    return claims


def _names(vulnerability: Any) -> frozenset[str]:
    """A flaw may also be named by the address of its advisory."""
    record = {"name": vulnerability} if isinstance(vulnerability, str) else vulnerability
    spellings = [record["name"], record.get("@id") or "", *(record.get("aliases") or ())]
    return frozenset(identifier(name.rstrip("/").rpartition("/")[2].rpartition("=")[2]) for name in spellings if name)


def _time(text: Any) -> datetime:
    try:
        time = datetime.fromisoformat(text)
        return time.astimezone(UTC) if time.tzinfo else time.replace(tzinfo=UTC)
    except (TypeError, ValueError, OverflowError):
        raise InvalidInput("has no time: add a timestamp, such as 2026-11-21T12:00:00Z, to it or to the document") from None


def _identifiers(component: Any) -> tuple[str, ...]:
    if isinstance(component, str):
        return (component,)
    hashes, named = component.get("hashes") or {}, component.get("identifiers") or {}
    known = (component.get("@id"), named.get("purl"), hashes.get("sha-256") and f"sha256:{hashes['sha-256']}")
    # A CPE or another hash names no image and no package. It is kept so that the verdict can say so.
    others = (*named.values(), *(f"{kind} {value}" for kind, value in hashes.items()))
    found = tuple(str(name) for name in (known if any(known) else others) if name)
    if not found:
        raise KeyError("@id")
    return found
