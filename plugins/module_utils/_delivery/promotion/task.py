# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the modules for promotions and their records."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from contextlib import ExitStack
from dataclasses import replace
from functools import cache, partial
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import attention
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress, check_mode_message_if
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import SHIPS
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Registries, access
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.approvals import Approvals
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import (
    attest,
    audit,
    candidates,
    copy_preview,
    drills,
    images,
    inputs,
    last_verdict,
    ledger,
    named,
    next_steps,
    options,
    plan,
    prepare,
    record,
    report,
    settings,
    share,
    sign,
    status,
    trial_on_copy,
    waiting,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.options import signer
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

_LONGEST_WAIT = 60


def promotion_plan(params: dict[str, Any], check_mode: bool, progress: Progress, started: Started) -> prepare.Prepared:
    """Run ``promotion_plan``. The plan is saved in check mode, too, because saving it is the purpose of the module."""
    _wait_until(params.get("not_before", ""), Clock(), progress)
    namespace = next((one["namespace"] for one in params["environments"] if one["name"] == params["environment"]), "")
    kept, entries, _ = _kept(params, namespace or "", check_mode)
    reached = access(params)
    request = options.plan_request(params, copy_preview.look(reached, params["moving_tags"]), entries)
    if params["named"] is not None:
        named.check_request(params["named"], request, entries)
    with Registries(reached) as connect:
        prepared = prepare.prepare(request, connect, utc_now())
        saved = _with_origin(prepared, request, params, started)
        prepared = replace(prepared, plan=plan.document(saved))
        commits = report.commits(saved.plan, connect) if params["show"] else {}
    if request.resume and (request.kept is None or request.kept.stopped):
        end = "nothing would be resumed" if check_mode else "there is nothing to resume"
        progress(check_mode_message_if(check_mode, f"this promotion does not wait any more, so {end}"))
        return replace(prepared, stands=True)
    prepared = _explained(prepared, saved)
    if params["show"]:
        # The dry run of a rollout that has begun only undoes its steps.
        previewed = () if request.rolling_out else request.manifests
        shown = partial(report.lines, prepared, saved, commits, previewed, check_mode=check_mode)
        ambiguous = any(one is not request.kept and waiting.is_of(one.saved.plan, saved.plan.changes[0].version, "") for one in entries)
        approvals = policy.load(request.policy).part(Approvals)
        run = next_steps.Run(started, approvals, bool(kept) and not check_mode, params["save"] or "", check_mode, ambiguous)
        last = next_steps.ending(prepared, saved, replace(run, ships=SHIPS in os.environ))
        prepared = replace(prepared, lines=(*shown(whole=True), *last), brief=tuple(shown()))
        # Ansible shows the differences of a dry run itself.
        manifests = [] if report.is_dry_run(request.manifests) else report.difference(saved.plan)
        for line in (*manifests, *prepared.lines) if params["details"] else (*prepared.brief, *last):
            progress(check_mode_message_if(check_mode, line))
    return report.keep(prepared, Path(params["save"])) if params["save"] else prepared


def _wait_until(moment: str, clock: Clock, progress: Progress) -> None:
    if not moment:
        return
    seconds = (timestamps.parse(moment, "not_before") - clock.now()).total_seconds()
    if 0 < seconds <= _LONGEST_WAIT:
        progress(Passing("waiting for the gates to open"))
        clock.sleep(seconds)


def _with_origin(
    prepared: prepare.Prepared,
    request: prepare.Request,
    params: Mapping[str, Any],
    started: Started,
) -> plan.Saved:
    """Note who has asked, and which settings no commit has. The plan's hash covers neither."""
    saved = plan.parse(prepared.plan, "the plan")
    held = request.saved or (request.kept.saved if request.kept else None)
    if held and held.commit == saved.commit:
        saved = replace(saved, commits=held.commits)
    if SHIPS in os.environ:  # it has checked the commit itself
        told = read_json(os.environ[SHIPS], SHIPS)
        commits = tuple(told.pop("commits", ()))
        saved = replace(saved, shipment=plan.Shipment(**told), commits=commits)
    elif params["show"] and not prepared.recorded:
        inventories = [started.folder / name for name in started.inventories]
        settings = inputs.of_settings(started.folder, [*inventories, Path(params["policy"])])
        saved = replace(saved, uncommitted=inputs.uncommitted(started.folder, settings))
    return saved


def _explained(prepared: prepare.Prepared, saved: plan.Saved) -> prepare.Prepared:
    denials = tuple(f"{one['service']}: {one['gate']}: {one['reason']}" for one in next_steps.denials(saved))
    findings = attention(report.findings(prepared.plan))
    return replace(prepared, findings=findings, waits=next_steps.waits(saved) and not prepared.stands, denials=denials)


def promotion_verdict(
    params: dict[str, Any],
    check_mode: bool,
    progress: Progress,
    started: Started,
) -> last_verdict.Result:
    rules, environment = policy.load(Path(params["policy"])), params["environment"]
    trust = Trust.from_files(rules.keys)
    records = ledger.verify(Path(params["ledger"]), trust.only(rules.ledger_signers(environment)), environment).records
    digests = {service: image.partition("@")[2] for service, image in params["images"].items()}
    with Registries(access(params)) as connect:

        def read(service: str, digest: str) -> list[Fact]:
            folder = candidates.Folder(prepare.bare(params["images"][service]).removesuffix(f"/{service}"), connect)
            return folder.facts(service, digest, environment, "verified", trust)

        return last_verdict.check(digests, records, read, started)


def promotion_waiting(params: dict[str, Any], check_mode: bool, progress: Progress) -> waiting.Result:
    kept, entries, unknown = _kept(params, params["namespace"], check_mode)
    if unknown:
        progress(f"the waiting promotions are unknown, and only this machine keeps a plan: {unknown}")
    for each in (each for each in entries if each.doubt):
        progress(f"the release of {each.document.name} has begun; whether it has stopped is unknown: {each.doubt}")
    _check_withdrawal(params, entries, check_mode, progress)
    changed, removed = False, []
    to_keep = plan.read(Path(params["keep"])) if kept and params["keep"] else None
    is_known = _has_plan(entries, to_keep)
    if kept and any(params[name] for name in ("keep", "done", "withdraw", "rejected")):
        changed = to_keep is not None and kept.keep(to_keep)
        removed = kept.remove(options.ended(params))
        entries = kept.read()
    own_name = waiting.name_of(plan.read(Path(params["done"])).plan) if params["done"] else ""
    for name in (name for name in removed if name != own_name):
        verb = "would" if check_mode else "does"
        progress(check_mode_message_if(check_mode, f"the promotion of {name} {verb} not wait any more"))
    files = _plan_files(params, entries, bool(kept))
    promotions = waiting.listed([one.saved for one in entries if not one.stopped])
    return waiting.Result(promotions, files, removed, changed or bool(removed), unknown, is_known)


def _has_plan(entries: Sequence[waiting.Entry], saved: plan.Saved | None) -> bool:
    return saved is not None and any(entry.saved.plan.hash == saved.plan.hash for entry in entries)


def _check_withdrawal(
    params: dict[str, Any],
    entries: list[waiting.Entry],
    check_mode: bool,
    progress: Progress,
) -> None:
    if params["service"] and not (params["withdraw"] or params["version"]):
        raise InvalidInput(f"the service {params['service']} only limits a withdrawal: name the version to withdraw")
    plans = [one.saved.plan for one in entries]
    if params["withdraw"] and not any(waiting.is_of(each, params["withdraw"], params["service"]) for each in plans):
        waiting.check_spelling(plans, params["withdraw"], options.scheme(params))
        what = f"{params['service']} {params['withdraw']}".strip()
        absent = f"no promotion of {what} waits in the environment"
        progress(check_mode_message_if(check_mode, f"{absent}, so nothing would change" if check_mode else absent))


def _plan_files(params: dict[str, Any], entries: list[waiting.Entry], has_store: bool) -> list[str]:
    """Write the plans that wait to files, and return their paths; with a version, only that of its plan."""
    plans = [one.saved for one in entries if params["version"] or not one.stopped]
    files = waiting.cache(plans, Path(params["directory"], "plans"))
    own = Path(params["directory"], "plan.json")
    last = plan.read(own) if own.exists() else None
    # The environment lacks this machine's last plan if it has no cluster, or if the plan has no `commit`.
    if last and (not has_store or last.commit is None) and last.plan not in [saved.plan for saved in plans]:
        plans, files = [*plans, last], [*files, str(own)]
    if params["version"]:
        waiting.check_spelling([saved.plan for saved in plans], params["version"], options.scheme(params))
        files = [files[waiting.choose([saved.plan for saved in plans], params["version"], params["service"])]]
    return files


def _kept(params: dict[str, Any], namespace: str, check_mode: bool) -> tuple[waiting.Waiting | None, list[waiting.Entry], str]:
    """Return the environment's plans, their entries, and the error if they may be out of reach and are."""
    try:
        store = Store.of(params["store"])
        kept = waiting.Waiting(store, namespace, check_mode) if store else None
        return kept, kept.read() if kept else [], ""
    except SlipwayError as error:
        if not params["store_optional"]:
            raise
        return None, [], error.message


def promotion_settings(params: dict[str, Any], check_mode: bool, progress: Progress) -> settings.Result:
    return settings.record(Store.of(params["store"]), params["settings"], params["author"], utc_now(), check_mode)


def promotion_record(params: dict[str, Any], check_mode: bool, progress: Progress) -> record.Result:
    request = options.record_request(params, check_mode)
    with Registries(access(params)) as connect:
        planned = request.saved.plan
        shared = options.shared(params, planned.environment, [one.destination for one in planned.changes], connect) if params["store"] else None
        return record.record(request, connect, utc_now(), shared)


def promotion_ledger(params: dict[str, Any], check_mode: bool, progress: Progress) -> share.Result:
    if params["optional"] and options.policy_mistake(params):  # the task that shows the records names the mistake
        return share.Result("", 0, [], False, status.UNJUDGED)
    with ExitStack() as stack:
        # Open the registries only when needed: on a first run, the files with their login and CA do not exist yet.
        registries = cache(lambda: stack.enter_context(Registries(access(params))))

        def connect(host: str) -> Registry:
            return registries()(host)

        own = options.shared(params, params["environment"], params["repositories"], connect)
        done = share.update(own, options.other_ledgers(params, connect), check_mode, params["optional"])
    for line in own.repairs:
        progress(line)
    return done


def promotion_images(params: dict[str, Any], check_mode: bool, progress: Progress) -> images.DesiredImages:
    trusted = options.trust_if_any(params, params["environment"])
    return images.find(images.Request(params["environment"], Path(params["ledger"]), trusted, params["services"], params["built"], params["released"]))


def promotion_statement(params: dict[str, Any], check_mode: bool, progress: Progress) -> attest.Result:
    return sign.sign(params, utc_now(), check_mode, progress)


def promotion_status(params: dict[str, Any], check_mode: bool, progress: Progress) -> status.Result:
    keyless, mistake = options.lacks_keys(params), options.policy_mistake(params)
    if keyless:
        progress(f"no record is trusted, because keys of {params['policy']} can't be read; promote.yml --check names them")

    def trust(name: str) -> Trust:
        return Trust({}) if keyless or mistake else options.trust_if_any(params, name)

    found = status.status(*options.sources(params), trust, utc_now(), options.told(params), mistake)
    result = replace(found, missing_policy=options.missing_policy(params), findings=attention(status.findings(found, utc_now())))
    for line in status.lines(result):
        progress(line)
    return result


def promotion_verify(params: dict[str, Any], check_mode: bool, progress: Progress) -> audit.Result:
    ledger, trust = Path(params["ledger"]), options.trust(params, params["environment"])
    if not params["registry"]:  # without the registry, its options are not needed and must not cause errors
        return audit.verify(ledger, params["environment"], trust)
    with Registries(access(params)) as connect:
        return audit.verify(ledger, params["environment"], trust, connect)


def promotion_trial(
    params: dict[str, Any],
    check_mode: bool,
    progress: Progress,
    started: Started,
) -> trial_on_copy.Result:
    store = Store.of(params["store"])
    if store is None:
        raise InvalidInput("store names no cluster: set its kubeconfig, because the cluster keeps the plans")
    kept, reached = waiting.Waiting(store, params["namespace"], check_mode), access(params)
    with Registries(reached) as connect:
        rules = policy.load(Path(params["policy"])).with_backups()
        trials = trial_on_copy.Trials(kept, rules, connect, utc_now())
        if params["outcome"] is None:
            done = trials.admit(params["version"], params["service"], reached)
        else:
            key = partial(signer, params["signer"]) if params["signer"] else None
            copy = Path(params["path"]) if params["path"] else None
            done = trials.record(params["outcome"], key, copy, None if SHIPS in os.environ else started)
    for line in done.lines:
        progress(line)
    return done


def backup_record(params: dict[str, Any], check_mode: bool, progress: Progress) -> drills.Result:
    store = Store.of(params["store"])
    if store is None:
        raise InvalidInput("store names no cluster: set its kubeconfig, because the cluster keeps the drills")
    key = partial(signer, params["signer"]) if params["signer"] else None
    done = drills.record(store, params["outcome"], key, Path(params["path"]) if params["path"] else None, check_mode)
    progress(f"the record of the drill is signed by {done.signer}" if done.signer else "the record of the drill has no signature, so no gate counts a pass")
    return done
