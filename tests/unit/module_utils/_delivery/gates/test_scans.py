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
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import pem
from cryptography.hazmat.primitives.asymmetric import ec
from support.calls import calls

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
        pytest.param([scan(flaw()), scan(flaw(), of=RUNS, ago=29)], "ok", "1 to fix, CVE-1 by 2026-11-24 10:00 UTC", id="a hotfix with an old finding"),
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
        (excepted(5, "zlib"), "has findings to fix"),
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


def test_the_verdict_names_what_a_scan_did_not_examine() -> None:
    whole = {"examined": ["pypi packages (3)"], "database": NOW.isoformat()}
    sampled = scan(**whole, sample=True, unexamined=["the packages of alpine-3.20"])
    assert ask(scan(**whole)).reason == ask(scan(**whole), sampled, rule=SAMPLED).reason == "has scanned"
    assert ask(scan(**whole, unexamined=["/app/server"])).reason == "has scanned; not examined: /app/server"
    gaps = "all vulnerabilities outside the sample, the packages of alpine-3.20"
    assert ask(sampled, rule=SAMPLED).reason.endswith(f"only; not examined: {gaps}")
    earlier = ask(scan())
    assert (earlier.outcome, "not examined: the list of packages that grype read" in earlier.reason) == ("allow", True)


def day(ago):
    return (NOW - ago * DAY).isoformat()


SOURCES = {"a": {"captured": day(1)}, "b": {"captured": day(6)}}
SYSTEM = {"Class": "os-pkgs", "Type": "alpine"}
CONFIGURATION = {"Results": [{"Class": "config", "MisconfSummary": {"Successes": 1}}]}
ENDED = {"alertsByPackage": [{"alerts": [{"type": "distro-eol"}]}], "distro": {"name": "debian", "version": "9"}}


@pytest.mark.parametrize("rule", [RULE, f"{RULE}, severity: medium"])
@pytest.mark.parametrize(
    ("report", "code", "why"),
    [
        (CONFIGURATION, "unknown", "no result of a search for vulnerabilities"),
        ({"Results": [{"Class": "license"}, {"Class": "secret"}, {"Secrets": []}]}, "unknown", "no result of a search"),
        (
            {"Results": [SYSTEM], "Metadata": {"OS": {"Family": "alpine", "Name": "3.9", "EOSL": True}}},
            "unknown",
            "alpine 3.9 has reached",
        ),
        ({"Results": [SYSTEM], "CreatedAt": day(400)}, "unknown", "its report dates from 2025-10-19"),
        (
            {"Results": [SYSTEM], "Trivy": {"Server": {"VulnerabilityDB": {"UpdatedAt": day(6)}}}},
            "unknown",
            "its database dates",
        ),
        ({"matches": [], **ENDED}, "unknown", "debian 9 has reached its end of life"),
        ({"matches": [], "descriptor": {"db": {"built": day(900)}}}, "unknown", "more than 5 days before the scan"),
        ({"matches": [], "descriptor": {"db": {"status": {"built": day(5.1)}}}}, "unknown", "its database dates"),
        ({"matches": [], "descriptor": {"db": {"status": {"built": day(0), "valid": False}}}}, "unknown", "not valid"),
        ({"matches": [], "descriptor": {"db": {"status": {"built": day(4.9)}}}}, "ok", "grype names none"),
        ({"matches": [], "descriptor": {"db": {"built": "0001-01-01T00:00:00Z"}}}, "ok", "the age of trivy's database"),
        ({"ArtifactName": "shop", "Metadata": {"OS": {"Family": "none"}}}, "unknown", "it read no package"),
        ({"matches": [], "descriptor": {"db": {"built": day(1)}}}, "ok", "whether a vulnerability is known to be exploited"),
        ({"matches": [], "distro": ENDED["distro"]}, "ok", "whether the distribution has reached its end of life"),
        (
            {"matches": [], "descriptor": {"db": {"providers": SOURCES}}},
            "ok",
            "exploited, the advisories of b since 2026-11-17",
        ),
        ({"matches": [], "descriptor": {"configuration": {"exclude": ["/app"]}}}, "ok", "told to exclude"),
        ({"Results": [SYSTEM, *CONFIGURATION["Results"]], "CreatedAt": day(1)}, "ok", "the packages of languages"),
        ({"Results": [{"Class": "lang-pkgs"}], "ArtifactType": "repository"}, "ok", "of the type repository"),
    ],
)
def test_a_report_that_shows_a_gap_is_refused_and_a_silent_one_is_named(rule, report, code, why) -> None:
    found = ask(foreign(report), rule=rule)
    assert (found.code, why in found.reason) == (code, True), found.reason


def test_a_report_on_misconfigurations_neither_replaces_a_scan_nor_denies_beside_one() -> None:
    real = replace(foreign({"Results": [{"Vulnerabilities": [{**TRIVY, "FixedVersion": "2"}]}]}), time=NOW - DAY)
    assert [ask(each, foreign(CONFIGURATION)).code for each in (scan(), real)] == ["ok", "findings"]


HIDDEN = {"Type": "vulnerability", "Status": "ignored", "Finding": {**TRIVY, "FixedVersion": "2"}}


@pytest.mark.parametrize("more", ["", ", severity: low"])
@pytest.mark.parametrize(
    "report",
    [
        {"matches": [], "ignoredMatches": grype(fix={"versions": ["2"]})["matches"]},
        {"Results": [{**SYSTEM, "ExperimentalModifiedFindings": [HIDDEN, {"Type": "secret", "Finding": {}}]}]},
    ],
)
def test_findings_that_a_scanner_ignored_count_unless_an_exception_covers_them(report, more) -> None:
    assert "told to ignore it" in ask(foreign(report), rule=RULE + more).reason
    assert [ask(foreign(report), rule=rule + more).outcome for rule in (RULE, excepted(5, "zlib"))] == ["deny", "allow"]


@pytest.mark.parametrize(("package", "outcome"), [("linux-libc-dev", "allow"), ("zlib", "deny")])
def test_grypes_own_rule_for_the_kernels_headers_stands(package, outcome) -> None:
    rules = [{"match-type": "exact-indirect-match", "package": {"upstream-name": "linux"}}]
    ignored = {**grype()["matches"][0], "artifact": {"name": package}, "appliedIgnoreRules": rules}
    assert ask(foreign({"matches": [], "ignoredMatches": [ignored]})).outcome == outcome


@pytest.mark.parametrize(
    "name",
    ["CVE-2026-1 ", "\u00a0cve\u20112026\u20111", "CVE\u20132026\u22121\u200b", "\uff23VE-2026-1"],
)
def test_the_id_of_an_exception_may_be_copied_text(name) -> None:
    assert ask(scan(flaw("CVE-2026-1")), rule=excepted(5).replace("CVE-1", f'"{name}"')).outcome == "allow"


@pytest.mark.parametrize(
    "name",
    [
        *("CVE-2026-2, CVE-2026-1", "CVE-2026-1/GHSA-aaaa-bbbb-cccc", "https://r.test/detail?id=CVE-2026-1"),
        *("CVE-2026-1 (jinja2)", "CVE 2026 1", "CVE_2026_1"),
    ],
)
def test_an_id_with_more_than_the_flaw_says_what_to_write(name) -> None:
    verdict = ask(scan(flaw("CVE-2026-1")), rule=excepted(5).replace("CVE-1", f'"{name}"'))
    assert (verdict.outcome, "in `id`: write CVE-2026-1" in verdict.reason) == ("deny", True)


@pytest.mark.parametrize("name", ["core", "org.a:core"])
def test_an_exception_for_a_java_library_serves_both_scanners(name) -> None:
    found = scan(flaw(package=name, purl="pkg:maven/org.a/core@2.10"))
    spellings = ("core", "org.a:core", "org.a/core", "pkg:maven/org.a/core", "org.b:core")
    assert [ask(found, rule=excepted(5, f"'{each}'")).outcome for each in spellings] == ["allow"] * 4 + ["deny"]


def vexed(*statements, by="ci"):
    return Fact(vex.TYPE, NEW, "", NOW, by, document(*statements), "")


API = replace(
    CANDIDATE,
    service="api",
    repository="prod/shop/api",
    source=f"docker.io/shop/api@{NEW}",
    destination="r.test:5000/prod/shop/api",
)


@pytest.mark.parametrize(
    ("product", "counts"),
    [
        ("pkg:oci/api", True),
        ("PKG:OCI/API?repository_url=index.docker.io%2Fshop%2Fapi&tag=v1.4.0", True),
        ("pkg:oci/api?repository_url=https://registry-1.docker.io/shop/", True),
        ("pkg:oci/api?repository_url=r.test:5000/prod/shop/api", True),
        ("pkg:oci/api?repository_url=r.test:5000", True),
        ("pkg:oci/api?repository_url=shop/api", True),
        ("pkg:docker/shop/api@v1.4.0", True),
        ("pkg:docker/prod/shop/api?repository_url=r.test:5000", True),
        ("r.test:5000/prod/shop/api", True),
        ("shop/api:v1.4.0", True),
        (f"other.test/copy@{NEW}", True),
        (NEW[7:], True),
        ("pkg:oci/api?repository_url=docker.io/billing/api", False),
        ("pkg:oci/api?repository_url=docker.io/billing", False),
        ("pkg:oci/api?repository_url=r.test/prod/shop/api", False),
        ("pkg:oci/api?repository_url=ghcr.io", False),
        ("pkg:oci/billing/api", False),
        ("pkg:docker/hop/api", False),
        ("pkg:docker/shop/api@latest", False),
        ("pkg:docker/shop/api?repository_url=ghcr.io", False),
        ("shop/api:v1.3.0", False),
        ("pkg:oci/apl", False),
        (f"pkg:oci/api@{NEW[:19]}", False),
        ("https://r.test/api", False),
    ],
)
def test_a_product_with_a_repository_names_the_source_or_the_destination(product, counts) -> None:
    found = ask(scan(flaw()), vexed(about(product)), candidate=API)
    is_told = f"is for the product `{product}`" in found.reason
    assert (found.outcome == "allow", is_told) == (counts, not counts), found.reason


# The spellings of one package by syft, Trivy and govulncheck. Each row is another package, version or release.
SPELLINGS = [
    ("golang/stdlib@1.22.1", "golang/stdlib@v1.22.1", "golang/stdlib@go1.22.1"),
    ("golang/stdlib@1.22.10",),
    ("golang/github.com/A/b@v2.0.0%2Bincompatible", "golang/github.com%2Fa%2Fb@v2.0.0+incompatible"),
    ("golang/github.com/c/b@v2.0.0%2Bincompatible",),
    ("deb/debian/z@1%3A1.2?arch=amd64&distro=debian-12&upstream=zlib", "deb/debian/z@1.2?distro=debian-12.13&epoch=1"),
    ("deb/debian/z@2:1.2?distro=debian-12",),
    ("deb/debian/z@1:1.2?distro=debian-13",),
    ("deb/ubuntu/z@1:1.2?distro=ubuntu-22.04",),
    ("deb/ubuntu/z@1:1.2?distro=ubuntu-22.10",),
    ("apk/alpine/z@1-r0?distro=alpine-3.20.1", "apk/alpine/z@1-r0?distro=3.20.3"),
    ("apk/alpine/z@1-r0?distro=alpine-3.21.1",),
    ("apk/wolfi/z@1-r0?distro=wolfi-20230201", "apk/wolfi/z@1-r0?distro=20230201"),
    ("rpm/amzn/z@1-1?distro=amzn-2&epoch=3", "rpm/amazon/z@1-1?distro=amazon-2%20%28Karoo%29&epoch=3"),
    ("rpm/redhat/z@1-1?distro=rhel-9.4", "rpm/redhat/z@1-1?distro=redhat-9.4", "rpm/rhel/z@1-1"),
    ("rpm/almalinux/z@1-1?arch=x86_64", "rpm/alma/z@1-1?arch=x86_64"),
    ("rpm/almalinux/z@1-1?arch=aarch64",),
    ("npm/%40a/z@1.0", "npm/@a/z@1.0"),
    ("npm/z@1.0",),
    ("pypi/z@1.0",),
    ("nuget/A.Json@1.0", "nuget/a.json@1.0"),
]


def test_generated_statements_count_for_their_package_and_say_why_not_for_others() -> None:
    dice = random.Random(80)
    cases = [(row, row) for row in SPELLINGS for _ in range(8)]
    cases += [(one, other) for one in SPELLINGS for other in SPELLINGS]
    for written, installed in cases:
        named = f"pkg:{dice.choice(written)}"
        product = dice.choice([about(named), about("pkg:oci/hello", named), about("Unknown Product", named)])
        name = dice.choice([{"name": "GO-1", "aliases": ["cve-1"]}, {"name": "GHSA-X"}, "https://r.test/vuln/CVE-1"])
        said = scan(flaw(purl=f"pkg:{dice.choice(installed)}", aliases=["GHSA-x"]))
        found = ask(said, vexed({**product, "vulnerability": name}))
        counts = written == installed
        is_told = "the OpenVEX statement of ada is for" in found.reason
        assert (found.outcome == "allow", is_told) == (counts, not counts), product


NET, MAIN, TOOL = "pkg:golang/golang.org/x/net@v0.5.0", "pkg:golang/r.test/a/main", "pkg:golang/r.test/a/tool"


@pytest.mark.parametrize(
    ("programs", "statements", "why"),
    [
        ([MAIN], [about(MAIN, NET)], "1 excepted"),
        ([f"{MAIN}@v2.0.0"], [about(f"{MAIN}@v2.0.0")], "1 excepted"),
        ([MAIN], [about(f"{MAIN}@v1.4.0", NET)], "1 excepted"),
        ([MAIN, TOOL], [about(MAIN, NET), about(TOOL, NET)], "1 excepted"),
        ([MAIN, TOOL], [about(MAIN, NET)], f"but the package is part of `{TOOL}`"),
        ([f"{MAIN}@v2.0.0"], [about(f"{MAIN}@v1.0.0", NET)], f"but the package is part of `{MAIN}@v2.0.0`"),
        ([MAIN], [about(MAIN, NET.replace("5", "6"))], "is for the subcomponents"),
        ([TOOL], [about("pkg:golang/r.test/shop/api", NET)], "is for the program"),
        ([], [about("pkg:golang/r.test/shop/api/v2", NET)], "1 excepted"),
        ([], [about("pkg:golang/r.test/billing/api", NET)], "is for the product"),
    ],
)
def test_a_statement_about_a_go_program_covers_that_program_alone(programs, statements, why) -> None:
    said = scan(flaw(package="golang.org/x/net", purl=NET), programs={each: [NET] for each in programs})
    assert why in ask(said, vexed(*statements), candidate=API).reason


def test_the_reports_of_grype_and_trivy_name_the_go_program() -> None:
    of_grype = {
        **grype()["matches"][0],
        "artifact": {"name": "net", "purl": NET, "metadata": {"mainModule": "r.test/a/main"}},
    }
    flaws = [{**TRIVY, "FixedVersion": "2", "PkgIdentifier": {"PURL": NET}}]
    of_trivy = {
        "Type": "gobinary",
        "Packages": [{"Relationship": "root", "Identifier": {"PURL": MAIN}}],
        "Vulnerabilities": flaws,
    }
    for report in ({"matches": [of_grype]}, {"Results": [of_trivy]}):
        assert [ask(foreign(report), vexed(about(each, NET))).outcome for each in (MAIN, TOOL)] == ["allow", "deny"]


@pytest.mark.parametrize(
    ("said", "rule", "why"),
    [
        (vexed({}, by="eve"), RULE, "is signed by eve, who is not in `by`"),
        (vexed({}), f"{RULE}, severity: low", "does not apply to a rule with `severity`"),
        (vexed({"timestamp": day(-2)}), RULE, "has a time in the future"),
        (vexed({"timestamp": day(91)}), RULE, "expired at"),
        (
            vexed({"timestamp": day(2)}, {"status": "under_investigation"}),
            RULE,
            "is the newest, and says under_investigation",
        ),
        (vexed(about("pkg:oci/hello", "jinja2")), RULE, f"no package URL among its subcomponents: write `{PURL}`"),
        (vexed({"justification": ""}), RULE, "excuses no finding: statements[0] says not_affected without a reason"),
        (vexed(), f"{excepted(5, 'zlib')}, severity: low", "is for the package `zlib`"),
    ],
)
def test_each_excuse_that_does_not_count_has_its_reason(said, rule, why) -> None:
    found = ask(scan(flaw(), *(flaw(f"CVE-0{n}") for n in range(12))), said, rule=rule)
    assert (found.outcome, why in found.reason) == ("deny", True), found.reason


def test_generated_advisories_of_several_cves_need_an_excuse_for_each_or_for_the_whole() -> None:
    dice, cves, outcomes = random.Random(80), ["CVE-1", "CVE-2", "CVE-3"], set()
    for _ in range(40):
        listed, named = dice.sample(cves, dice.randint(2, 3)), dice.sample([*cves, "ALAS-1"], dice.randint(1, 3))
        excused = {*named, *dice.choice([[], ["CVE-1"]])}
        said = scan(flaw("ALAS-1", package="curl", purl="pkg:rpm/amzn/curl@1", aliases=listed))
        claims = vexed(*({**about("pkg:oci/hello"), "vulnerability": name} for name in named))
        found = ask(said, claims, rule=excepted(5, "curl") if "CVE-1" in excused - {*named} else RULE)
        left = [] if "ALAS-1" in excused else sorted({*listed} - excused)
        assert (found.outcome == "allow") == (not left), (listed, excused)
        assert (f"also lists {', '.join(left)}, which" in found.reason) == (0 < len(left) < len(listed)), found.reason
        outcomes.add(found.outcome)
    assert outcomes == {"allow", "deny"}


HELLO, CPE = {"@id": "pkg:oci/hello"}, {"identifiers": {"cpe23": "cpe:2.3:a:shop:hello"}}


@pytest.mark.parametrize(
    ("statement", "why"),
    [
        ({"products": [HELLO], "subcomponents": [{"@id": "pkg:pypi/flask"}]}, "is for the subcomponents"),
        ({"products": [HELLO], "subcomponents": [PURL]}, "1 excepted"),
        ({"products": [{**HELLO, "identifiers": None, "hashes": None, "subcomponents": None}]}, "1 excepted"),
        ({"products": [CPE, {"hashes": {"sha1": "ab"}}, HELLO]}, "1 excepted"),
        ({"products": [CPE]}, "is for the product `cpe:2.3:a:shop:hello`"),
        ({"products": [{**HELLO, "subcomponents": [CPE]}]}, "has no package URL among its subcomponents"),
    ],
)
def test_each_form_of_a_product_is_read(statement, why) -> None:
    assert why in ask(scan(flaw()), vexed(statement)).reason


@pytest.mark.parametrize(("subpath", "outcome"), [("v4", "allow"), ("v5", "deny")])
def test_the_end_of_a_go_module_may_be_a_subpath(subpath, outcome) -> None:
    said = scan(flaw(package="r.test/a/pgx/v4", purl="pkg:golang/r.test/a/pgx/v4@v4.1.0"))
    named = f"pkg:golang/r.test/a/pgx#{subpath}"
    answers = [ask(said, vexed(each)) for each in (about(named), about("pkg:oci/hello", named))]
    assert {each.outcome for each in (*answers, ask(said, rule=excepted(5, f"'{named}'")))} == {outcome}


def test_a_statement_for_one_ecosystem_hides_no_namesake_in_another() -> None:
    both = [flaw(), flaw(purl="pkg:npm/jinja2@2.10")]
    assert {ask(scan(*order), vexed(about(PURL))).outcome for order in (both, both[::-1])} == {"deny"}


@pytest.mark.parametrize("same_flaw", [False, True])
@pytest.mark.parametrize("product", ["pkg:oci/hello", "pkg:oci/other"])
def test_the_work_grows_in_line_with_findings_and_statements(same_flaw, product) -> None:
    def work(count):
        rows = [("CVE-1" if same_flaw else f"CVE-{n}", f"pkg:pypi/p{n}@{count}") for n in range(count)]
        said = scan(*(flaw(name, package=url, purl=url) for name, url in rows))
        claims = vexed(*({**about(product, url), "vulnerability": name} for name, url in rows))
        return calls(lambda: ask(said, claims))

    part(RULE)
    assert work(400) < 4.4 * work(100)
