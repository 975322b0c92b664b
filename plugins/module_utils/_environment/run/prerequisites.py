# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the placeholders of an inventory, and look up what it names but Slipway does not create. All calls only read.

A value of the wrong type gives no problem here: the check of the inventory names it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem, Severity
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.identity import Meant
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import ecr
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import policy
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import FEATURES
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.prerequisites import Prerequisite, Source
from ansible_collections.slipway.platform.plugins.module_utils._environment.run import existing
from ansible_collections.slipway.platform.plugins.module_utils._environment.run import source as sources
from ansible_collections.slipway.platform.plugins.module_utils._environment.run.preflight import unreadable
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import options as signing
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch import enrichment
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.dangers import BLIND_ALARMS
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import zones as eks_zones
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.iam import principals
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53 import options as route53
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53 import zones

# The accounts of the shipped inventories. AWS uses them in its documentation, but they may belong to somebody.
_PUBLIC = b"-----BEGIN PUBLIC KEY-----"
_EXAMPLE_ACCOUNTS = {"111122223333", "444455556666"}
_EXAMPLE_DOMAIN = "example.com"


@dataclass(frozen=True)
class Account:
    """The inventory's account. ``caller``: the account of the credentials; "" if AWS has not told it."""

    meant: Meant
    aws: Aws | None = None
    caller: str = ""

    @property
    def id(self) -> str:
        """While the inventory has an example, the user will write the account of the credentials there."""
        is_example = self.meant.account_id in _EXAMPLE_ACCOUNTS
        return self.caller if self.caller and is_example else self.meant.account_id

    @property
    def is_example(self) -> bool:
        """Whether the whole inventory is still the example, as in a rehearsal."""
        return self.id in _EXAMPLE_ACCOUNTS

    @property
    def is_reached(self) -> bool:
        return self.aws is not None and self.caller == self.id

    def reached(self) -> Aws:
        if self.aws is None or not self.is_reached:
            raise Unreachable("this run does not reach the inventory's account")
        return self.aws

    @cached_property
    def lacks_cluster(self) -> bool:
        """A kubeconfig of an earlier run spares the call."""
        if self.meant.kubeconfig and self.meant.kubeconfig.exists():
            return False
        return not self.is_reached or self.reached().find("eks", "describe_cluster", name=self.meant.cluster) is None


Check = Callable[[Prerequisite, Account], Iterator[Problem]]


def judge(prerequisites: Iterable[Prerequisite], account: Account) -> Iterator[Problem]:
    """An error in a setting that the run does not use is only a warning."""
    for prerequisite in prerequisites:
        for problem in _problems(prerequisite, account):
            if problem.stops and not prerequisite.used:
                yield Problem(problem.subject, f"{problem}; this run does not need it").as_warning()
            else:
                yield problem


def _problems(prerequisite: Prerequisite, account: Account) -> Iterator[Problem]:
    try:
        yield from _CHECKS[prerequisite.variable](prerequisite, account)
    except SlipwayError as error:
        yield Problem.about(prerequisite.variable, f"could not be checked: {error.message}", severity=Severity.WARNING)


def _plan(cluster: Prerequisite, account: Account) -> Iterator[Problem]:
    """Ask before the first cluster. The Free plan starts only a few small instance types and database classes.

    Sources: Free Tier API reference, GetAccountPlanState; aws-samples/eks-workshop-v2, issue 1644.
    """
    if not (account.is_reached and account.reached().partition == "aws" and account.lacks_cluster):
        return
    aws = account.reached()
    try:
        plan = aws.find("freetier", "get_account_plan_state") or {}
    except SlipwayError as error:
        yield Problem(
            "account_plan",
            f"account {account.id} may be on AWS's Free plan, which is too small: {error.message}",
            severity=Severity.WARNING,
        )
        return
    if plan.get("accountPlanType") == "FREE":
        cause = f"account {account.id} is on AWS's Free plan, which refuses most nodes and databases"
        advice = "change to the paid plan with aws freetier upgrade-account-plan --account-plan-type PAID"
        # Node groups may name the few types that the plan has.
        yield Problem("account_plan", cause, advice, Severity.error_if(_text(cluster.value, "nodes") != "managed"))


def _enrichment(_: Prerequisite, account: Account) -> Iterator[Problem]:
    if not account.is_reached or enrichment.is_running(account.reached()):
        return
    region = account.reached().region
    cause = f"the alarms of SLOs can't fire: PromQL does not have the metrics of load balancers in {region}"
    yield from waivers.of_task().problems(BLIND_ALARMS, region, Problem("otel_enrichment", cause, enrichment.REMEDY))


def _endpoint(cidrs: Prerequisite, account: Account) -> Iterator[Problem]:
    if not cidrs.value and account.lacks_cluster:
        yield Problem.about(
            "eks_endpoint_public_cidrs",
            "is empty, so nothing outside the new VPC would reach the cluster's API",
            "write the public address of this machine, such as [203.0.113.7/32]",
        )


def _access(access: Prerequisite, account: Account) -> Iterator[Problem]:
    """EKS has accepted the entries of a cluster that exists, and its role reports a new one that is wrong."""
    written = [_text(entry, "principal_arn") for entry in _items(access.value)]
    arns = [arn.replace(f"::{account.meant.account_id}:", f"::{account.id}:") for arn in written if arn]
    if not arns or not account.lacks_cluster:
        return
    try:
        answer = principals.look_up(account.reached(), arns)
    except InvalidInput as error:
        yield Problem.at("eks_access", error.message.removeprefix("principals: "))
        return
    for arn, correct in answer.missing.items():
        advice = f"write {correct}" if correct else "create it, or remove it from eks_access"
        yield Problem.about("eks_access", f"names {arn}, which does not exist", advice)
    yield from (Problem.at("eks_access", warning, severity=Severity.WARNING) for warning in answer.warnings)


def _login(login: Prerequisite, account: Account) -> Iterator[Problem]:
    """It is optional, so only the first run of an environment with a policy mentions it."""
    if Path(login.file or "").is_file() and account.lacks_cluster:
        yield Problem.about(
            "slipway_login",
            "is not set, so only eks_access lets people reach the cluster",
            severity=Severity.WARNING,
        )


def _zone(ingress: Prerequisite, account: Account) -> Iterator[Problem]:
    name, zone_id = _text(ingress.value, "zone"), _text(ingress.value, "zone_id")
    if not (name or zone_id):
        return
    selector = route53.place({"zone": "" if zone_id else name, "zone_id": zone_id, "private": False})
    try:
        zones.find(account.reached(), selector)
    except NotFound:
        key, wanted = ("zone_id", f"hosted zone {zone_id}") if zone_id else ("zone", f"public hosted zone {name}")
        yield Problem.at(f"ingress_aws.{key}", f"account {account.id} has no {wanted}", "name yours, or create it")
    except Conflict as error:
        yield Problem("ingress_aws", f"ingress_aws.{error.message}")


def _domain(domain: Prerequisite, _account: Account) -> Iterator[Problem]:
    if f".{domain.value}".endswith(f".{_EXAMPLE_DOMAIN}"):
        yield Problem.about(
            "slipway_domain",
            f"is in {_EXAMPLE_DOMAIN}",
            "write your domain, and its zone in ingress_aws",
            Severity.WARNING,
        )


def _pulling(accounts: Prerequisite, account: Account) -> Iterator[Problem]:
    for example in sorted(_EXAMPLE_ACCOUNTS.intersection(map(str, _items(accounts.value)))):
        advice = "write the account that copies images from here, or [] until there is one"
        yield Problem.about(
            "registry_pull_accounts",
            f"has the example account {example}",
            advice,
            Severity.error_if(not account.is_example),
        )


def _source(given: Prerequisite, account: Account) -> Iterator[Problem]:
    """Only a promotion, a new cluster and a doubt are worth a request to the registry."""
    source = Source(**given.value)
    try:
        host = sources.host_of(source)
    except InvalidInput as error:
        yield Problem("promotion_from", error.message)
        return
    owner = ecr.account_of(host)
    if owner in _EXAMPLE_ACCOUNTS - {account.id}:
        advice = "write the registry from which promotions copy"
        yield Problem.about(
            "promotion_from",
            f"has the example account {owner}",
            advice,
            Severity.error_if(not account.is_example),
        )
        return
    contradiction = _contradiction(host, sources.upstream(source, Path(given.file or "")))
    is_needed = given.used and not source.may_be_copied
    answer = sources.Answer()
    if _is_worth_asking(account, has_reason=is_needed or bool(contradiction)):
        try:
            answer = sources.ask(source)
        except SlipwayError as error:
            yield Problem.about("promotion_from", f"could not be checked: {error.message}", severity=Severity.WARNING)
    if contradiction:  # a registry with the services may be a replica
        yield Problem(
            "promotion_from",
            contradiction,
            severity=Severity.error_if(not (answer.has_services or source.may_be_copied)),
        )
    elif answer.refusal:
        grant = f"; if it is right, add {account.id} to registry_pull_accounts of the environment that owns it"
        advice = grant if owner not in ("", account.id) else ""
        yield Problem.about(
            "promotion_from",
            f"can't be read: {answer.refusal}{advice}",
            severity=Severity.error_if(not source.may_be_copied),
        )


def _is_worth_asking(account: Account, has_reason: bool) -> bool:
    """Look for the cluster last, since that takes a request."""
    if not account.is_reached:
        return False
    if has_reason:
        return True
    return bool(account.meant.cluster) and account.lacks_cluster


def _contradiction(host: str, upstream: sources.Upstream | None) -> str:
    if upstream is None or upstream.account in _EXAMPLE_ACCOUNTS or not ecr.is_ecr(host):
        return ""
    if (ecr.account_of(host), ecr.region_of(host)) == (upstream.account, upstream.region):
        return ""
    return (
        f"promotion_from is {host}, but the inventory of {upstream.environment} has its images in account "
        f"{upstream.account} and region {upstream.region}: write that registry, unless this one is its replica"
    )


def _signer(signer: Prerequisite, account: Account) -> Iterator[Problem]:
    """A key in a file is only opened, since its password takes time."""
    in_kms, in_vault = _text(signer.value, "kms_key"), _text(signer.value, "transit_key")
    if in_kms and account.meant.account_id:
        account.reached()  # another account would lack the key
    if in_kms or in_vault:
        try:
            signing.signer(signer.value)
        except (NotFound, InvalidInput) as error:
            yield Problem.at(signer.variable, f"the key {in_kms or in_vault} can't sign: {error.message}")
    elif signer.file and (trouble := unreadable(Path(signer.file))):
        advice = "correct key_file, or create the key"
        yield Problem.at(signer.variable, f"the key {signer.file} can't be read ({trouble})", advice)
    elif signer.file and _is_public(Path(signer.file)):
        yield Problem.at(signer.variable, f"{signer.file} is a public key", "write its private key as key_file")


def _is_public(key_file: Path) -> bool:
    if not key_file.expanduser().is_file():  # a pipe must stay unread
        return False
    with key_file.expanduser().open("rb") as file:
        return file.read(len(_PUBLIC)) == _PUBLIC


def _policy(given: Prerequisite, _account: Account) -> Iterator[Problem]:
    file = Path(given.file or "")
    if not file.is_file():
        return
    if not given.value["signed"]:
        yield Problem.about(
            "promotion_signer",
            "is not set, and promotions need a key that signs their records",
            severity=Severity.WARNING,
        )
    if names := policy.missing_keys(file):
        advice = "create them (docs/deliver/pipelines.md), or remove them from the policy"
        yield Problem(
            "promotion_policy",
            f"{file.name} names signing keys that do not exist ({', '.join(names)})",
            advice,
        )


def _of_company(check: Callable[[Aws, Any], Iterator[Problem]]) -> Check:
    def problems(prerequisite: Prerequisite, account: Account) -> Iterator[Problem]:
        yield from check(account.reached(), prerequisite.value)

    return problems


def _of_feature(check: Callable[[Any, str, Path], Iterable[Problem]]) -> Check:
    def problems(prerequisite: Prerequisite, account: Account) -> Iterator[Problem]:
        yield from check(prerequisite.value, account.meant.environment, Path(prerequisite.file or ""))

    return problems


def _items(value: Any) -> list[Any]:
    return value if isinstance(value, list) else []


def _text(mapping: Any, key: str) -> str:
    value = mapping.get(key) if isinstance(mapping, Mapping) else None
    return value if isinstance(value, str) else ""


_CHECKS: Mapping[str, Check] = {
    "eks_vpc": _of_company(existing.vpc),
    "eks_zones": _of_company(eks_zones.mistakes),
    "eks_cluster": _of_company(existing.cluster),
    "aws_permissions_boundary": _of_company(existing.boundary),
    "aws_role": _of_company(existing.service_role),
    "aws_secrets": _of_company(existing.secret),
    "postgres_clients": _of_company(existing.database_clients),
    "account_plan": _plan,
    "otel_enrichment": _enrichment,
    "eks_endpoint_public_cidrs": _endpoint,
    "eks_access": _access,
    "slipway_login": _login,
    "ingress_aws": _zone,
    "slipway_domain": _domain,
    "registry_pull_accounts": _pulling,
    "promotion_from": _source,
    "promotion_builder": _signer,
    "promotion_signer": _signer,
    "promotion_policy": _policy,
    **{variable: _of_feature(check) for feature in FEATURES for variable, check in feature.prerequisites.items()},
}
