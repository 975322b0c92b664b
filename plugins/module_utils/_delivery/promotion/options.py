# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the options of the promotion modules to requests."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import hours_or_period
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.tags import Scheme
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import access
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.approvals import same_person
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.asking import Gateway
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import (
    attest,
    attestations,
    consent,
    environments,
    named,
    patched,
    plan,
    prepare,
    running,
    settings,
    status,
    waiting,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import record as recording
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.environments import Source
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Saved
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.sent import without_derived
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.share import Shared
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.options import signer
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import documents


def trust(params: Mapping[str, Any], environment: str) -> Trust:
    """Return the keys that are trusted to record in an environment: those of the policy, and those in ``keys``."""
    files: dict[str, Path] = {}
    if params["policy"]:
        given = policy.load(Path(params["policy"]))
        files |= {name: Path(path) for name, path in given.keys.items() if name in given.ledger_signers(environment)}
    for name, path in params["keys"].items():
        if not isinstance(path, str) or not path:
            raise InvalidInput(f"keys, {name}: write the path of a PEM file with the public key")
        files[str(name)] = Path(path).expanduser()
    if not files:
        raise InvalidInput("no trusted signer is given: set policy, or keys (name: path of a public key)")
    return Trust.from_files(files)


def trust_if_any(params: Mapping[str, Any], environment: str) -> Trust:
    """Return ``trust``, or only ``keys`` if the policy does not exist. Without ``keys`` no records are trusted then."""
    if not missing_policy(params):
        return trust(params, environment)
    return trust({**params, "policy": None}, environment) if params["keys"] else Trust({})


def lacks_keys(params: Mapping[str, Any]) -> bool:
    """Tell whether the policy is right but for keys that can't be read, as before the first promotion. Those who only look then trust no record."""
    try:
        trust_if_any(params, "")
    except InvalidInput as error:
        problems = error.facts.get("problems") or ()
        return bool(problems) and all(str(each["path"]).startswith("keys.") for each in problems)
    return False


def policy_mistake(params: Mapping[str, Any]) -> str:
    """Return the mistakes of a policy, unless it only ``lacks_keys``. Those who only look go on, and trust no record."""
    try:
        if params["policy"] and not missing_policy(params):
            policy.load(Path(params["policy"]))
    except InvalidInput as error:
        return "" if lacks_keys(params) else error.message
    return ""


def missing_policy(params: Mapping[str, Any]) -> str:
    """Return the path of the policy if it is set but does not exist; otherwise ""."""
    return str(params["policy"]) if params["policy"] and not Path(params["policy"]).exists() else ""


def scheme(params: Mapping[str, Any]) -> Scheme | None:
    """Return the numbering of versions; None without a policy that can be read."""
    with suppress(InvalidInput):
        return policy.load(Path(params["policy"]), keys=False).versions.scheme if params["policy"] else None
    return None


def plan_request(params: Mapping[str, Any], carry: prepare.Carry, entries: Sequence[waiting.Entry] = ()) -> prepare.Request:
    """Create the request of ``promotion_plan``. A saved plan provides the values that the options leave out."""
    saved = plan.read(Path(params["plan"])) if params["plan"] else None
    services = tuple(prepare.Service(**{**value, "tags": tuple(value["tags"])}) for value in params["services"]) or _planned(saved)
    requester = params["requester"] or (saved.plan.requester if saved else "")
    if not requester:
        raise InvalidInput("requester is empty: set it to the person who requests the promotion, whose own approval does not count")
    sources = tuple(Source.from_params(value, params["environment"]) for value in params["environments"])
    records = signer(params["signer"]) if params["signer"] else None
    begun = plan.read(Path(params["begun"])) if params["begun"] and Path(params["begun"]).exists() else None
    policy_file, manifests = Path(params["policy"]), params["manifests"]
    request = prepare.Request(params["environment"], policy_file, services, requester, sources, manifests, saved, begun, carry, records, params["rolling_out"])
    request = replace(request, sent=params.get("sent"), descriptions=params.get("descriptions"), way_back=params.get("way_back") or None)
    request = replace(request, asks_gates=params.get("ask_gates", True))
    request = replace(request, architectures=params.get("architectures") or (), psql=params.get("psql") or {})
    request = replace(request, has_backups=bool(params.get("has_backups")), gitops=bool(params.get("gitops")))
    tags = [tag for one in services for tag in one.tags]
    kept = waiting.find(entries, {one.name: one.source for one in services}, tags, any(one.rollback for one in services))
    return replace(
        request, provisions=_provisions(params), kept=kept, commit=params["commit"], resume=params["resume"], store=lambda: documents.Store.of(params["store"])
    )


def _provisions(params: Mapping[str, Any]) -> plan.Provisions | None:
    given = params["provisions"]
    if not given:
        return None
    store = documents.Store.of(params["store"])
    change = settings.pending(store, given["settings"])
    # A server may fill a removed value in again. With all settings applied, that must not count as a pending change.
    if change:
        change += patched.results(store.client if store else None, given.get("patched") or ())
    of_settings = Digest.of(canonical(given["settings"]))
    of_services = Digest.of(canonical(without_derived(given["services"])))
    return plan.Provisions("\n".join(change), str(of_settings), str(of_services))


def ended(params: Mapping[str, Any]) -> Callable[[plan.Plan], bool]:
    """Return the test for the plans that ``promotion_waiting`` removes."""
    done = (plan.read(Path(params["done"])).plan, policy.load(Path(params["policy"])).versions.scheme) if params["done"] else None

    def has_ended(planned: plan.Plan) -> bool:
        rejected = any(change.digest in params["rejected"] for change in planned.changes)
        return rejected or waiting.is_of(planned, params["withdraw"], params["service"]) or bool(done and waiting.is_overtaken(planned, *done))

    return has_ended


def wanted(params: Mapping[str, Any], now: datetime) -> tuple[attest.AttestationSpec, ...]:
    """Return the statements of ``promotion_statement``."""
    releases = (params.get("releases") or {}).values()
    signed = {("verified", one["image"]): {name: one[name] for name in ("description", "versions")} for one in releases if one["description"]}
    asked = [(_lasting(one, now), image) for one in params["statements"] for image in one["images"]]
    found = [attest.AttestationSpec(one["type"], image, one["fields"] | signed.get((one["type"], image), {}), bool(one.get("once"))) for one, image in asked]
    for night in params.get("nights", ()):
        fields = {name: night[name] for name in attestations.FIELDS["slept"] if night.get(name)}
        found += [attest.AttestationSpec("slept", image, fields) for image in night["images"]]
    if params["approve"]:
        approve = params["approve"]
        saved = plan.read(Path(approve["plan"]))
        planned = saved.plan
        if approve["hash"] not in ("", planned.hash):
            raise InvalidInput(f"the plan is now {planned.hash}, not {approve['hash']}: read it again before you approve it")
        named.check(approve["named"] or {}, saved, "the plan", whole=False)
        hours = approve["hours"] if approve["period"] is None else approve["period"]
        plain = approvals(planned, approve["environment"], hours, params["signer"]["name"], now)
        found += [_accepting(one, saved, change) for one, change in zip(plain, planned.changes, strict=True)]
    if not found:
        raise InvalidInput("there is no attestation to sign: set statements, each with at least one image, or approve")
    return tuple(found)


def _accepting(approval: attest.AttestationSpec, saved: Saved, change: plan.Change) -> attest.AttestationSpec:
    """``sign`` checks that the approver has named these harms."""
    harms = consent.breaking_changes_of(saved, change.service)
    return replace(approval, fields={**approval.fields, "accepts": harms}) if harms else approval


def _lasting(statement: Mapping[str, Any], now: datetime) -> Mapping[str, Any]:
    if statement.get("period") is None:
        return statement
    if "expires" in statement["fields"]:
        raise InvalidInput(f"the attestation {statement['type']!r} has both period and the field expires: leave one out")
    return {**statement, "fields": {**statement["fields"], "expires": _expiry(statement["period"], now)}}


def _expiry(hours: int | str, now: datetime) -> str:
    try:
        return stamp(now + hours_or_period(str(hours), "hours"))
    except OverflowError:
        raise InvalidInput(f"hours is {hours}: the signature would expire after the year 9999") from None


def approvals(
    planned: plan.Plan,
    environment: str,
    hours: int | str,
    by: str,
    now: datetime,
) -> list[attest.AttestationSpec]:
    """Return an approval of a plan for each of its digests, to be attached at the digest's source."""
    if planned.environment != environment:
        raise InvalidInput(f"the plan is for {planned.environment!r}, but the approval is for {environment!r}: choose the matching inventory or plan")
    if not planned.is_built:
        raise InvalidInput("this promotion still waits for its build, so it has no plan to approve yet")
    if isinstance(hours, int) and hours <= 0:
        raise InvalidInput(f"hours is {hours}: an approval must last at least one hour")
    if same_person(by, planned.requester):
        raise InvalidInput(f"{planned.requester} requested this promotion, so an approval by {by} would not count: somebody else has to approve it")
    fields = {"environment": environment, "plan": planned.hash, "expires": _expiry(hours, now)}
    return [attest.AttestationSpec("approved", f"{prepare.bare(change.source)}@{change.digest}", fields) for change in planned.changes]


def record_request(params: Mapping[str, Any], check_mode: bool) -> recording.Request:
    """Create the request of ``promotion_record``. With a cluster, the record includes the digests in its pod templates."""
    saved, containers = plan.read(Path(params["plan"])), {}
    if params["kubeconfig"]:
        if not params["namespace"]:
            raise InvalidInput("kubeconfig also needs namespace, the namespace of the release")
        containers = running.templates(Path(params["kubeconfig"]), params["namespace"])
    request = recording.Request(saved, Path(params["ledger"]), trust(params, saved.plan.environment), signer(params["signer"]), containers, check_mode)
    return replace(request, releases=params.get("releases"))


def shared(params: Mapping[str, Any], environment: str, repositories: Sequence[str], connect: access.Connect) -> Shared:
    """Return the ledger that the options ``ledger`` and ``store`` name. Without a trusted key, nothing was promoted, and no registry is asked."""
    trusted = Trust({}) if params.get("optional") and lacks_keys(params) else trust_if_any(params, environment)
    return Shared(environment, Path(params["ledger"]), trusted, repositories if trusted.keys else (), lambda: documents.Store.of(params["store"]), connect)


def other_ledgers(params: Mapping[str, Any], connect: access.Connect) -> list[Shared]:
    """Return the ledgers in the option ``environments``."""
    repositories = [*params["upstream_repositories"], *params["repositories"]]
    namespace = (params["store"] or {}).get("namespace", documents.NAMESPACE)
    named = [one for one in params["environments"] if one["ledger"] and one["name"] != params["environment"]]
    common = ({"kubeconfig": one["kubeconfig"], "namespace": namespace, "environment": one["name"]} for one in named)
    stores = [store | {"services_namespace": one.get("namespace")} for one, store in zip(named, common, strict=True)]
    return [shared({**params, "ledger": one["ledger"], "store": store}, one["name"], repositories, connect) for one, store in zip(named, stores, strict=True)]


def sources(params: Mapping[str, Any]) -> tuple[tuple[Source, ...], dict[str, list[Path]]]:
    """Return the environments of ``promotion_status``, and the saved plans of each."""
    for value in params["environments"]:
        if value["kubeconfig"] and not value["namespace"]:
            raise InvalidInput(f"environments, {value['name']}: kubeconfig also needs namespace, the namespace of the release")
    plans = {value["name"]: [path for path in _plans(value) if path.exists()] for value in params["environments"]}
    return tuple(environments.Source.from_params(value, params["environments"][0]["name"]) for value in params["environments"]), plans


def told(params: Mapping[str, Any]) -> dict[str, status.Told]:
    """Return what the options of ``promotion_status`` say about each environment besides its sources."""
    namespace = (params["store"] or {}).get("namespace", documents.NAMESPACE)
    return {value["name"]: _told(value, namespace) for value in params["environments"]}


def _told(environment: Mapping[str, Any], store_namespace: str) -> status.Told:
    earlier = (environment["pulls"], environment["rollouts"], environment["problem"])
    return status.Told(*earlier, store_namespace, environment["committed"], Gateway.of(environment.get("gateway")))


def _plans(environment: Mapping[str, Any]) -> list[Path]:
    """Return the places of saved plans. ``promote.yml`` keeps its last one beside the ledger. A single "" means none."""
    beside = [Path(environment["ledger"]).with_name("plan.json")] if environment["ledger"] else []
    return [Path(name) for name in environment["plans"] if name] if environment["plans"] else beside


def _planned(saved: Saved | None) -> tuple[prepare.Service, ...]:
    changes = saved.plan.changes if saved else ()
    return tuple(prepare.Service(one.service, one.source, one.destination, tuple(one.tags), one.rollback) for one in changes)
