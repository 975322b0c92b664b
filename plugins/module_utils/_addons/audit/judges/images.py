# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge whether the tools of others scan and verify the very images that run."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.common import labels_of, matches, name_of, selects_namespace
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.tools import OLDEST
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload, dig, named
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference

_REPORT, _SIGSTORE = "VulnerabilityReport.aquasecurity.github.io", "ClusterImagePolicy.policy.sigstore.dev"
_HUB = "docker.io"
_UNDERSTOOD = {"kinds", "namespaces", "name", "names", "selector", "namespaceSelector", "operations"}
"""The filters of Kyverno that a pod's template answers."""


def _reports(context: AuditContext, namespace: str) -> dict[tuple[str, ...], Object]:
    """Return the newest report by digest, and by registry, repository and tag."""
    reports = [dig(one, "report") for one in context.cluster.of(_REPORT, namespace)]
    found: dict[tuple[str, ...], Object] = {}
    for one in sorted(reports, key=lambda one: str(one.get("updateTimestamp"))):
        artifact, registry = dig(one, "artifact"), dig(one, "registry").get("server", "").removeprefix("index.")
        repository = artifact.get("repository", "")
        repository = f"library/{repository}" if registry == _HUB and "/" not in repository else repository
        found[artifact.get("digest", ""),] = found[registry, repository, artifact.get("tag", "")] = one
    return found


def scanned(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    reports = context.once(f"scans in {workload.namespace}", lambda: _reports(context, workload.namespace))
    for image in workload.images:
        place = Reference.familiar(image)
        by_tag = (place.registry, place.repository, str(place.tag))
        report = reports.get((str(place.digest),) if place.digest else by_tag)
        if report is None:
            fix = "scan the images that run each day, for example with Trivy's operator"
            yield unknown(workload, f"no scan of {image} was seen", fix)
            continue
        at, critical = datetime.fromisoformat(report["updateTimestamp"]), dig(report, "summary").get("criticalCount", 0)
        text = f"Trivy scanned {image}: {critical} critical findings"
        if context.now - at > OLDEST:
            yield failed(workload, f"{text}, but too long ago", "check that Trivy's operator runs", at)
        elif dig(report, "os").get("eosl"):
            yield unknown(workload, f"{text}, but its distribution gets no advisories any more", "use a newer base", at)
        else:
            gaps = ["which packages Trivy could read", "" if place.digest else "whether a tag has moved since its scan"]
            yield configured(workload, text, Coverage.of(f"the report on {image}", without=gaps), at)


def signed(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    cluster = context.cluster
    kyverno = [*cluster.everywhere("ClusterPolicy.kyverno.io"), *cluster.of("Policy.kyverno.io", workload.namespace)]
    checks = [(one, check) for one in kyverno for check in _checks(context, one, workload)]
    sigstore = [one for one in cluster.everywhere(_SIGSTORE) if _enforces(context, one, workload)]
    for image in workload.images:
        names = _spellings(image)
        found = [one for one, check in checks if _verifies(check, names)]
        found += [one for one in sigstore if any(_globs(each["glob"], names) for each in one["spec"]["images"])]
        if found:
            gaps = ["whether the webhook answers, and whose keys it trusts"]
            coverage = Coverage.of(f"{named(found[0])} for {image}", without=gaps)
            yield configured(workload, f"{named(found[0])} refuses {image} without a signature", coverage)
        else:
            yield unknown(workload, f"no policy of Kyverno or Sigstore was seen to enforce a signature of {image}")


def _spellings(image: str) -> list[str]:
    """Return the names with a registry under which policies see an image."""
    full = str(Reference.familiar(image))
    return [full, *((f"index.{full}", full.replace("/library/", "/", 1)) if full.startswith(f"{_HUB}/") else ())]


def _checks(context: AuditContext, policy: Object, workload: Workload) -> Iterator[Object]:
    """Yield the entries of verifyImages that surely stop the workload's pods."""
    spec = policy["spec"]
    if spec.get("admission") is False or not any(rule.get("verifyImages") for rule in spec.get("rules") or []):
        return
    action = spec.get("validationFailureAction")
    for each in spec.get("validationFailureActionOverrides") or []:
        named_here = matches(workload.namespace, each.get("namespaces") or ["*"])
        if named_here and selects_namespace(context, dig(each, "namespaceSelector"), workload.namespace):
            action = each.get("action")
    for rule in spec["rules"]:
        applies = _filters(context, dig(rule, "match"), workload, False) and not rule.get("preconditions")
        left_out = _filters(context, dig(rule, "exclude"), workload, True) or _excepted(context, policy, workload)
        if applies and not left_out:
            checks = rule.get("verifyImages") or []
            yield from (check for check in checks if str(check.get("failureAction") or action).lower() == "enforce")


def _excepted(context: AuditContext, policy: Object, workload: Workload) -> bool:
    for one in context.cluster.everywhere("PolicyException.kyverno.io"):
        names = [each["policyName"].rpartition("/")[2] for each in one["spec"].get("exceptions") or []]
        if name_of(policy) in names and _filters(context, dig(one, "spec", "match"), workload, True):
            return True
    return False


def _filters(context: AuditContext, block: Object, workload: Workload, in_doubt: bool) -> bool:
    """Tell whether a block ``match`` or ``exclude`` selects the pods. ``in_doubt``: the answer of an unknown filter."""

    def fits(one: Object) -> bool:
        given = dig(one, "resources")
        kinds = {kind.rpartition("/")[2] for kind in given.get("kinds") or ["*"]}
        names = given.get("names") or [given.get("name", "*")]
        known = (
            kinds & {"*", "Pod", workload.kind},
            "CREATE" in (given.get("operations") or ["CREATE"]),
            matches(workload.namespace, given.get("namespaces") or ["*"]),
            matches(workload.name, names) or matches(f"{workload.name}-", names),
            selects(dig(given, "selector"), workload.labels) or (in_doubt and "*" in str(given.get("selector"))),
        )
        sure = {*one} <= {"resources"} and {*given} <= _UNDERSTOOD
        here = all(known) and selects_namespace(context, dig(given, "namespaceSelector"), workload.namespace)
        return any(one.values()) and here and (sure or in_doubt)

    # Kyverno adds an empty `resources` beside `any` and `all`.
    return all(map(fits, block["all"])) if block.get("all") else any(map(fits, block.get("any") or [block]))


def _verifies(check: Object, names: list[str]) -> bool:
    wanted, skipped = check.get("imageReferences") or [check.get("image", "")], check.get("skipImageReferences") or []
    signers = check.get("attestors") or check.get("key") or check.get("issuer") or check.get("attestations")
    fits = any(matches(name, wanted) for name in names) and not any(matches(name, skipped) for name in names)
    return bool(fits and signers and check.get("required") is not False)


def _enforces(context: AuditContext, policy: Object, workload: Workload) -> bool:
    """A single authority that lets everything pass is enough for Sigstore."""
    spec = policy["spec"]
    authorities = spec.get("authorities") or []
    if spec.get("mode", "enforce") != "enforce" or not authorities or any("static" in each for each in authorities):
        return False
    kinds = spec.get("match") or [{"resource": "pods"}]
    pods = any(one.get("resource") == "pods" and selects(dig(one, "selector"), workload.labels) for one in kinds)
    labels = labels_of(context.cluster.namespace(workload.namespace))
    return pods and labels.get("policy.sigstore.dev/include") == "true"


def _globs(pattern: str, names: list[str]) -> bool:
    """In the patterns of Sigstore, only ``**`` goes beyond a slash. Tag and digest may be left out."""
    pattern = {"*": f"{_HUB}/library/*", "*/*": f"{_HUB}/*/*"}.get(pattern, pattern)
    fitting = [name for name in names if "**" in pattern or name.count("/") == pattern.count("/")]
    return any(matches(name, (pattern, f"{pattern}:*", f"{pattern}@*")) for name in fitting)
