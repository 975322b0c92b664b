# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The gate `scanned` blocks what a team can mend, whoever scanned, and never takes an unknown result for a clean one."""

from __future__ import annotations

import json
import random
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import attestations, vex
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.findings import COSIGN, FOREIGN
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import LONG_AGO, Candidate, Facts, Release, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import _policy, check_text, load
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.statements import Fact
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import pem
from cryptography.hazmat.primitives.asymmetric import ec

NOW, DAY = datetime(2026, 11, 23, 10, 0, tzinfo=UTC), timedelta(days=1)
NEW, RUNS = ("sha256:" + letter * 64 for letter in "ab")
CANDIDATE = Candidate("hello", "prod/hello", NEW, "prod", "stage", "v1.4.0", "dave", "plan", source=f"example.com/stage/hello@{NEW}")
RULE = "type: scanned, by: [ci], max_age: 7d"
PURL = "pkg:pypi/jinja2@2.10"


@cache
def part(rule: str) -> attestations.Attestations:
    document, problems = check_text(f"environment: prod\nkeys: {{ci: a, eve: b}}\ngates:\n  attestations:\n    - {{{rule}}}\n", "policy.yml")
    assert document is not None
    assert problems == []
    found = _policy(document, document.data["keys"], document.data["keys"], {}).part(attestations.Attestations)
    assert found is not None
    return found


def flaw(name: str = "CVE-1", **more: Any) -> dict[str, Any]:
    return {"id": name, "severity": "High", "package": "jinja2", "fixed": "2.11", "version": "2.10", "purl": PURL, **more}


def scan(*found: dict[str, Any], of: str = NEW, ago: float = 0, by: str = "ci", **more: Any) -> Fact:
    return Fact("scanned", of, "", NOW - ago * DAY, by, {"scanner": "grype", "findings": list(found), **more}, "")


def ask(*said: Fact, rule: str = RULE, candidate: Candidate = CANDIDATE, **more: Any) -> Verdict:
    facts = Facts(said, **{"releases": {"prod": Release("v1.3.0", RUNS, NOW - 99 * DAY)}, **more})
    return attestations.gate(part(rule), candidate, facts, NOW)


def excepted(days: int, package: str = "jinja2") -> str:
    return f"{RULE}, exceptions: [{{id: CVE-1, package: {package}, owner: ada, reason: unused, expires: {NOW + days * DAY:%Y-%m-%d}}}]"


@pytest.mark.parametrize(
    ("said", "code", "why"),
    [
        pytest.param([], "missing", "run ansible-playbook slipway.platform.scan -i stage", id="no scan"),
        pytest.param([scan(ago=8)], "too_old", "the limit is 7 d: run ansible-playbook slipway.platform.scan -i stage", id="nobody scans again"),
        pytest.param([scan(ago=2), scan(unknown="the database is empty")], "unknown", "grype is UNKNOWN: the database is empty", id="empty database"),
        pytest.param([scan(ago=2, unknown="no database"), scan()], "ok", "has scanned", id="the download works again"),
        pytest.param([scan(flaw(severity="Critical", fixed=""))], "ok", "1 without a fix", id="a critical finding never gets a fix"),
        pytest.param([scan(flaw(severity="Low", fixed="", exploited=True))], "findings", "(low; known to be exploited; no fix)", id="exploited"),
        pytest.param([scan(flaw()), scan(of=RUNS)], "findings", "CVE-1 in jinja2 2.10 (high; new in prod; fixed in 2.11)", id="new"),
        pytest.param([scan(flaw()), scan(flaw(), of=RUNS, ago=29)], "ok", "1 to mend, CVE-1 by 2026-11-24 10:00 UTC", id="a hotfix with an old finding"),
        pytest.param([scan(flaw()), scan(flaw(), of=RUNS, ago=30)], "findings", "first seen at 2026-10-24 10:00 UTC", id="the grace is over"),
        pytest.param([scan(flaw()), scan(flaw(fixed=""), of=RUNS, ago=80)], "ok", "by 2026-12-23", id="the fix is new"),
        pytest.param([scan(flaw()), scan(flaw(), of=RUNS, ago=40), scan(of=RUNS, ago=1)], "findings", "first seen", id="a database lost the advisory"),
        pytest.param([scan(flaw(aliases=["GHSA-x"])), scan(flaw("GHSA-x", version="2.9"), of=RUNS)], "ok", "", id="under another name"),
        pytest.param([scan(flaw()), scan(flaw(package="other"), of=RUNS)], "findings", "new in prod", id="in another package"),
        pytest.param([scan(flaw()), scan(flaw(), of=RUNS, by="eve")], "findings", "has no scan: if it may have them too, run", id="an untrusted scan"),
        pytest.param([scan(flaw()), scan(of=RUNS, ago=1)], "findings", "slipway.platform.scan -i prod", id="prod's scan is older"),
        pytest.param([scan(*(flaw(f"CVE-{n}") for n in range(25)))], "findings", "and 15 more", id="many"),
    ],
)
def test_situations(said: list[Fact], code: str, why: str) -> None:
    found = ask(*said)
    assert (found.code, why in found.reason) == (code, True), found.reason


SAMPLED = f"{RULE}, sample: true"


@pytest.mark.parametrize(
    ("rule", "said", "answer", "why"),
    [
        (RULE, [scan(sample=True)], ("deny", "missing"), "made with the sample database, which only a policy with `sample: true` accepts"),
        (f"{RULE}, severity: high", [scan(ago=8), scan(sample=True)], ("deny", "missing"), "made with the sample"),
        (SAMPLED, [scan(sample=True)], ("allow", "sample"), "has scanned with the sample database only"),
        (SAMPLED, [scan(ago=1), scan(sample=True)], ("allow", "ok"), "has scanned"),
        (SAMPLED, [scan(sample=True, ago=8)], ("deny", "too_old"), "the limit is 7 d"),
        (SAMPLED, [scan(flaw(), sample=True)], ("deny", "findings"), "(high; new in prod; fixed in 2.11)"),
        (SAMPLED, [scan(flaw(), sample=True), scan(flaw(), of=RUNS, sample=True)], ("deny", "findings"), "gives no grace"),
    ],
)
def test_only_a_policy_that_names_the_sample_accepts_it(rule: str, said: list[Fact], answer: tuple[str, str], why: str) -> None:
    found = ask(*said, rule=rule)
    assert ((found.outcome, found.code), why in found.reason, found.fixes, "has no scan" in found.reason) == (answer, True, (), False), found.reason


def test_generated_results_of_the_sample_hide_no_real_one_and_start_no_grace() -> None:
    dice, outcomes = random.Random(48), set()

    def some(of: str, ago: float, **more: Any) -> Fact:
        return scan(*map(flaw, dice.sample(["CVE-1", "CVE-2"], dice.randint(0, 2))), of=of, ago=ago, **more)

    for _ in range(200):
        real = [some(NEW, dice.uniform(0, 6)), some(RUNS, dice.uniform(0, 40))]
        samples = [some(dice.choice([NEW, RUNS]), dice.choice([0, 3, 50]), sample=True) for _ in range(3)]
        alone, lenient = ask(*real), ask(*real, *samples, rule=SAMPLED)
        assert ask(*real, *samples) == alone
        assert alone.outcome == "allow" or lenient.outcome == "deny"
        assert all(fix in lenient.fixes for fix in alone.fixes)
        outcomes.add(alone.outcome)
    assert outcomes == {"allow", "deny"}


def test_generated_findings_block_exactly_if_a_team_can_mend_them() -> None:
    dice, outcomes = random.Random(38), set()
    for _ in range(600):
        new, old, blocking, excepting = [], [], set(), dice.random() < 0.3
        for name in dice.sample(["CVE-1", "CVE-2", "CVE-3", "CVE-4"], dice.randint(0, 3)):
            severity, fixed = dice.choice(["Negligible", "low", "MEDIUM", "High", "critical", "Unknown"]), dice.choice(["", "3"])
            exploited, seen = dice.random() < 0.15, dice.choice([None, 0, 29.9, 30, 200])
            new.append(flaw(name, severity=severity, fixed=fixed, exploited=exploited))
            old += [scan(new[-1], of=RUNS, ago=ago) for ago in ([] if seen is None else [seen, seen / 2])]
            due = fixed and severity in ("High", "critical", "Unknown") and (seen is None or seen >= 30)
            if (exploited or due) and not (excepting and name == "CVE-1"):
                blocking.add(name)
        said = [scan(*new), scan(), scan(flaw("CVE-9"), ago=1), *old]  # a clean scan of the same second, and an outdated one
        dice.shuffle(said)
        rule = excepted(5) if excepting else RULE
        found = ask(*said, rule=rule)
        assert {f"CVE-{n}" for n in range(10) if f"CVE-{n} in " in found.reason} == blocking
        assert found.outcome == ("deny" if blocking else "allow")
        assert ask(*said, rule=rule, candidate=replace(CANDIDATE, rollback=True)).outcome == "allow"
        outcomes.add(found.outcome)
    assert outcomes == {"allow", "deny"}


@pytest.mark.parametrize("rule", [RULE, f"{RULE}, severity: medium"])
@pytest.mark.parametrize("worse", [scan(flaw()), scan(unknown="no packages")])
def test_the_worse_of_two_scans_in_one_second_counts(rule: str, worse: Fact) -> None:
    assert [ask(*said, rule=rule).outcome for said in ((scan(), worse), (worse, scan()))] == ["deny", "deny"]


def test_a_rollback_needs_no_scan_unless_the_policy_has_a_severity() -> None:
    back = replace(CANDIDATE, rollback=True)
    assert {ask(*said, candidate=back).outcome for said in ([], [scan(ago=99)], [scan(unknown="old database")])} == {"allow"}
    assert ask(candidate=back, unknown={"facts": "503"}).outcome == "allow"
    assert ask(scan(ago=99), candidate=back, rule=f"{RULE}, severity: low").code == "too_old"


def test_the_command_names_an_image_that_does_not_run_in_the_previous_environment() -> None:
    assert ask(releases={"stage": Release("v1", NEW, NOW)}).reason.endswith("slipway.platform.scan -i stage")
    assert ask(releases={"stage": Release("v1", RUNS, NOW)}).reason.endswith(f"slipway.platform.scan -i stage -e image={CANDIDATE.source}")


def test_every_finding_of_a_first_promotion_is_new() -> None:
    assert ask(scan(flaw()), releases={}).reason.endswith("new in prod; fixed in 2.11); upgrade or remove these packages, or add exceptions to the policy")


@pytest.mark.parametrize("key", [f"facts:{RUNS}", "releases:prod"])
def test_an_unreadable_release_matters_only_if_there_is_something_to_compare(key: str) -> None:
    assert [ask(said, unknown={key: "503"}).code for said in (scan(), scan(flaw()))] == ["ok", "unknown"]


@pytest.mark.parametrize(
    ("rule", "why"),
    [
        (excepted(0), "1 excepted"),
        (excepted(90), "1 excepted"),
        (excepted(91), "the exception of ada lasts too long: write 2027-02-21 at the latest"),
        (excepted(-1), "the exception of ada expired at 2026-11-23 00:00 UTC"),
        (excepted(5, "zlib"), "has findings to mend"),
        (excepted(5, "jinja2 2.10"), "the exception of ada is for the package `jinja2 2.10`, not `jinja2`"),
        (excepted(5).replace("CVE-1", "cve-1"), "1 excepted"),
        (f"{excepted(5, 'zlib')}, severity: low", "has findings above low"),
        (f"{excepted(9999)}, severity: low", "has scanned"),
    ],
)
def test_exceptions_name_a_package_and_end(rule: str, why: str) -> None:
    assert why in ask(scan(flaw()), rule=rule).reason


def document(*statements: dict[str, Any]) -> dict[str, Any]:
    said = {"vulnerability": {"name": "CVE-1"}, "status": "not_affected", "justification": "vulnerable_code_not_in_execute_path"}
    head = {"@context": f"{vex.TYPE}/v0.2.0", "author": "ada", "timestamp": (NOW - DAY).isoformat()}
    return {**head, "statements": [{**said, "products": [{"@id": "pkg:oci/hello"}], **one} for one in statements]}


def about(product: str, *packages: str) -> dict[str, Any]:
    return {"products": [{"@id": product, "subcomponents": [{"@id": package} for package in packages]}]}


@pytest.mark.parametrize(
    ("statements", "excused"),
    [
        ([{}], True),
        ([{"products": []}], True),
        ([{"vulnerability": "CVE-1", "products": ["pkg:oci/hello"], "subcomponents": [PURL]}], True),
        ([{"vulnerability": {"name": "GHSA-x", "aliases": ["CVE-1"]}}], True),
        ([{"vulnerability": {"name": "CVE-2"}}], False),
        ([about(f"pkg:oci/hello@{NEW.replace(':', '%3A')}?repository_url=example.com/hello", "pkg:pypi/jinja2")], True),
        ([about(f"pkg:oci/hello@{RUNS}")], False),
        ([{"products": [{"@id": "pkg:oci/hello", "hashes": {"sha-256": RUNS[7:]}}]}], False),
        ([about("pkg:oci/hello?tag=v1.0.0")], False),
        ([about("pkg:oci/herald")], False),
        ([about("pkg:oci/hello", "pkg:pypi/jinja2@2.9")], False),
        ([about(PURL)], True),
        ([about("pkg:npm/jinja2")], False),
        ([{"status": "under_investigation"}], False),
        ([{}, {"status": "affected"}], False),
        ([{"timestamp": NOW.isoformat()}, {"status": "affected"}], True),
        ([{"timestamp": "2020-01-01T00:00:00Z"}], False),
        ([{"timestamp": "2999-01-01T00:00:00Z"}], False),
        ([{"justification": ""}], False),
    ],
)
def test_openvex(statements: list[dict[str, Any]], excused: bool) -> None:
    attached = Fact(vex.TYPE, NEW, "", NOW, "ci", document(*statements), "")
    assert (ask(scan(flaw()), attached).outcome == "allow") == excused
    assert ask(scan(flaw()), replace(attached, by="eve")).outcome == "deny"


@pytest.mark.parametrize(("kind", "outcome"), [("pypi", "allow"), ("npm", "deny")])
def test_only_pypi_has_several_spellings_of_a_name(kind: str, outcome: str) -> None:
    found = flaw(package="Typing_Extensions", purl=f"pkg:{kind}/Typing_Extensions@2.10")
    attached = Fact(vex.TYPE, NEW, "", NOW, "ci", document(about(f"pkg:{kind}/typing-extensions")), "")
    assert ask(scan(found), rule=excepted(5, "typing-extensions")).outcome == outcome
    assert [ask(scan(one), attached).outcome for one in (found, found | {"purl": ""})] == [outcome, outcome]


def test_openvex_files_are_part_of_the_policy(tmp_path: Path) -> None:
    (tmp_path / "ci.pub").write_text(pem(ec.generate_private_key(ec.SECP256R1()).public_key()))
    (tmp_path / "policy.yml").write_text("environment: prod\nkeys: {ci: ci.pub}\ngates: {attestations: [{type: scanned, vex: [vex.json]}]}\n")
    with pytest.raises(InvalidInput, match=r"policy.yml:3:\d+: .*vex.json cannot be read"):
        load(tmp_path / "policy.yml")
    for text, why in (("{", "is not JSON"), ("[]", "is not OpenVEX"), (json.dumps(document({"products": []})), r"statements\[0\] names no product")):
        (tmp_path / "vex.json").write_text(text)
        with pytest.raises(InvalidInput, match=why):
            load(tmp_path / "policy.yml")
    outcomes = {}
    for status in ("fixed", "affected"):
        (tmp_path / "vex.json").write_text(json.dumps(document({"status": status})))
        policy = load(tmp_path / "policy.yml")
        asked = policy.part(attestations.Attestations)
        assert asked
        outcomes[policy.digest] = attestations.gate(asked, CANDIDATE, Facts((scan(flaw()),)), NOW).outcome
    assert list(outcomes.values()) == ["allow", "deny"]


def foreign(result: Any, kind: str = COSIGN) -> Fact:
    return Fact(kind, NEW, "", NOW, "ci", {"scanner": {"uri": "pkg:github/aquasecurity/trivy@0.70.0", "result": result}}, "")


def grype(**more: Any) -> dict[str, Any]:
    return {"matches": [{"vulnerability": {"id": "CVE-1", "severity": "Critical", **more}, "artifact": {"name": "zlib", "version": "1"}}]}


TRIVY = {"VulnerabilityID": "CVE-1", "PkgName": "zlib", "Severity": "CRITICAL"}


@pytest.mark.parametrize(
    ("said", "code", "with_severity"),
    [
        (foreign({"matches": []}), "ok", "ok"),
        (foreign(grype(fix={"versions": ["2"], "state": "fixed"})), "findings", "findings"),
        (foreign(grype(fix={"versions": [], "state": "wont-fix"})), "ok", "findings"),
        (foreign(grype(fix={"versions": []}, severity="Low", knownExploited=[{"cve": "CVE-1"}])), "findings", "ok"),
        (foreign(grype()), "findings", "findings"),
        (foreign({"Results": [{"Target": "debian"}]}), "ok", "ok"),
        (foreign({"Results": [{"Vulnerabilities": [TRIVY]}]}), "ok", "findings"),
        (foreign({"Results": [{"Vulnerabilities": [{**TRIVY, "FixedVersion": "2"}]}]}), "findings", "findings"),
        (foreign([{"id": "CVE-1", "severity": [{"method": "nvd", "score": "6.9"}]}], FOREIGN[1]), "ok", "ok"),
        (foreign([{"id": "CVE-1", "severity": [{"score": "low"}, {"score": 7.0}]}], FOREIGN[2]), "findings", "findings"),
        *((foreign(result), "unknown", "findings") for result in (None, {}, "matches", [], {"matches": None}, {"matches": [3]}, {"SchemaVersion": 2})),
    ],
)
def test_other_tools_count_by_their_findings(said: Fact, code: str, with_severity: str) -> None:
    for kind in ("scanned, scanner: trivy", f"'{said.type}'"):
        assert [ask(said, rule=f"type: {kind}{more}").code for more in ("", ", severity: medium")] == [code, with_severity]


def test_a_policy_with_a_severity_still_passes_beside_a_scan_of_another_tool() -> None:
    assert [ask(scan(), foreign(grype()), rule=RULE + more).outcome for more in (", severity: low", "")] == ["allow", "deny"]


def test_a_scan_without_a_time_does_not_date_from_1970() -> None:
    assert "has no time that can be read" in ask(replace(foreign({"matches": []}), time=LONG_AGO)).reason
