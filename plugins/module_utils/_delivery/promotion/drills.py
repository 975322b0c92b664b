# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the drills of an environment beside its ledger: a document of the group ``drills`` for each, with the DSSE envelope of a ``restored`` statement.

They are no lines of the chain of promotions, because a new line ends the plans that wait, with their approvals. Without a signer, the envelope has no
signature. The signed ``order`` grows with each drill, so a failure follows a pass even if the clock of its machine is behind.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files, timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, SlipwayError, Untrusted
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import STATEMENT, read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.restored import MEASURES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import statements
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.statements import Fact
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import dsse
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import statement as in_toto
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Document, Store

GROUP, TYPE = "drills", "restored"
_KEPT = 100  # drills
_PROBLEMS, _WIDTH = 20, 500  # lines and characters: a drill that finds thousands of differences must still fit into a Secret
_COPIED = ("environment", "passed", "history", "key", "parts", "images", *(f"{key}_seconds" for key in MEASURES))


@dataclass(frozen=True)
class Result:
    """``signer``: empty without a signature. ``metrics``: the figures of the last drill for the alerts, in the text format of Prometheus."""

    signer: str
    metrics: str
    changed: bool
    warnings: list[str] = field(default_factory=list)


def read(store: Store, trust: dsse.Trust) -> tuple[Fact, ...]:
    """Return the drills, oldest first. ``by`` is empty without a signature by a trusted key.

    Raise ``Conflict`` for a damaged one that no readable drill follows, because it could be a failure.
    """
    documents = store.read(GROUP)
    found = [_opened(each, store.environment, trust) for each in documents]
    if found and found[-1] is None:
        raise Conflict(f"the record of the last drill of {store.environment} is damaged or was changed; run `playbooks/drill.yml`")
    return tuple(fact for fact in found if fact)


def record(store: Store, outcome: Mapping[str, Any], key: Callable[[], dsse.Signer] | None, copy: Path | None, check_mode: bool) -> Result:
    """Add the outcome of a drill, unless it is there, and delete the oldest drills. ``key`` loads the signer. ``copy``: a file for the envelope.

    A key that can't sign is only a warning, because it must not hide a failure.
    """
    if outcome.get("environment") != store.environment:
        raise InvalidInput(f"outcome is that of a drill in {outcome.get('environment')!r}, but store names {store.environment!r}")
    documents, warnings = store.read(GROUP), []
    subject = in_toto.Subject(f"drill of {store.environment}", Digest.of(canonical(outcome)))
    said = _predicate(outcome, documents)
    envelope = canonical({"payloadType": in_toto.PAYLOAD_TYPE, "payload": dsse.encode64(_payload(subject, said)), "signatures": []})
    try:
        if signer := key() if key else None:
            signed = {**said, "by": signer.name}
            envelope, said = dsse.envelope(in_toto.PAYLOAD_TYPE, _payload(subject, signed), signer), signed
    except SlipwayError as error:
        warnings.append(f"the drill is recorded without a signature: {error.message}")
    known = [fact for each in documents if (fact := _opened(each, store.environment, dsse.Trust({})))]
    if any((fact.digest, fact.predicate.get("by")) == (str(subject.digest), said["by"]) for fact in known):
        return Result(said["by"], _metrics(known[-1].predicate), False, warnings)
    if not check_mode:
        store.write(GROUP, _name(said["order"]), envelope, None)
        store.client.map(store.delete, documents[: 1 - _KEPT])
        if copy:
            files.make_private_folder(copy.parent)
            files.write(copy, envelope)
    return Result(said["by"], _metrics(said), True, warnings)


def _payload(subject: in_toto.Subject, said: Mapping[str, Any]) -> bytes:
    return in_toto.encode(in_toto.Statement(statements.predicate_type(TYPE), (subject,), said))


def _predicate(outcome: Mapping[str, Any], before: Sequence[Document]) -> dict[str, Any]:
    finished = timestamps.parse(outcome.get("finished"), "finished")
    order = max([int(finished.timestamp()), *(int(each.name) + 1 for each in before if each.name.isdecimal())])
    lists = {key: _shortened(outcome.get(key) or ()) for key in ("problems", "not_examined")}
    fields = {key: outcome[key] for key in _COPIED if outcome.get(key, "") != ""}
    return statements.predicate(TYPE, {**fields, **lists, "order": order}, "", finished)


def _shortened(lines: Sequence[object]) -> list[str] | None:
    return list(filter(None, (printable(str(line))[:_WIDTH] for line in lines[:_PROBLEMS]))) or None


def _metrics(said: Mapping[str, Any]) -> str:
    figures = {"timestamp_seconds": int(timestamps.parse(said["time"]).timestamp()), "passed": int(said["passed"])}
    figures |= {name: said[name] for key in MEASURES if (name := f"{key}_seconds") in said}
    return "".join(f"slipway_drill_{name} {value}\n" for name, value in figures.items())


def _name(order: int) -> str:
    return f"{order:012}"


def _opened(document: Document, environment: str, trust: dsse.Trust) -> Fact | None:
    """Return None for a document that is not a drill of this environment in its signed place. Raise ``Conflict`` if a newer release wrote it."""
    try:
        value, signer = read_json(document.content, "the drill", STATEMENT), ""
        with suppress(Untrusted):
            signer = dsse.check(dsse.parse(value), trust).signer if value["signatures"] else ""
        statement = in_toto.decode(dsse.decode64(value["payload"], "the drill"), value["payloadType"])
        said = statement.predicate
        if statements.type_of(statement.predicate_type) != TYPE:
            return None
        statements.check(TYPE, said)
        if (said["environment"], _name(said["order"])) != (environment, document.name):
            return None
        return Fact(TYPE, str(statement.subjects[0].digest), environment, timestamps.parse(said.get("time")), signer, said, document.name)
    except (InvalidInput, KeyError, TypeError):
        return None
