# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of a scan that need no scanner: which images run, where a package is named, and how findings are told."""

import random

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.scan import controls, coverage, model, report, running, source_lines
from ansible_collections.slipway.platform.plugins.module_utils._addons.scan.model import Image
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.saved_scan import Finding
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import survey

A, B = "sha256:" + "a" * 64, "sha256:" + "b" * 64


def pod(image, running_id="", key="containers", phase="Running"):
    statuses = key.replace("ontainers", "ontainerStatuses")
    metadata = {"namespace": "shop", "name": "web-77-x", "labels": {"pod-template-hash": "77"}, "ownerReferences": [{"kind": "ReplicaSet", "name": "web-77"}]}
    return "Pod", {
        "metadata": metadata,
        "spec": {key: [{"name": "c", "image": image}]},
        "status": {"phase": phase, statuses: [{"name": "c", "imageID": running_id}]},
    }


def workload(kind, image):
    spec = {"template": {"spec": {"containers": [{"name": "c", "image": image}]}}}
    return kind, {"metadata": {"namespace": "shop", "name": "web"}, "spec": {"jobTemplate": {"spec": spec}} if kind == "CronJob" else spec}


@pytest.mark.parametrize(
    ("objects", "read"),
    [
        ([pod(f"r.test/web@{A}", f"r.test/web@{B}")], [f"r.test/web@{A}"]),
        ([pod("r.test/web:1", f"docker-pullable://mirror.test/web@{A}"), workload("Deployment", "r.test/web:1")], [f"r.test/web@{A}"]),
        ([pod("r.test/web:1", f"r.test/web@{A}"), pod("r.test/web:1", f"r.test/web@{B}")], [f"r.test/web@{A}", f"r.test/web@{B}"]),
        ([pod("r.test/web:1", A), workload("Deployment", "r.test/web:1")], ["None"]),
        ([pod("nginx:1", key="initContainers"), pod("r.test/debug:1", key="ephemeralContainers")], ["docker.io/library/nginx:1", "r.test/debug:1"]),
        ([workload("CronJob", f"r.test/job@{A}"), workload("Deployment", f"r.test/asleep@{B}")], [f"r.test/asleep@{B}", f"r.test/job@{A}"]),
        ([pod("r.test/web:1", phase="Succeeded")], []),
        ([pod("No Image")], ["None"]),
    ],
    ids=["digest", "tag", "moved tag", "only in nodes", "other containers", "no pod", "ended", "no name"],
)
def test_each_image_is_read_where_it_runs_from_or_has_a_problem(objects, read):
    found = running.targets(objects)
    assert sorted(str(each.reference) for each in found) == read
    assert all((each.reference is None) == bool(each.problem) for each in found)
    assert {user for each in found for user in each.used_by} <= {"shop/Deployment/web", "shop/CronJob/web"}


FORMATS = {
    "requirements": "{0}=={1} \\\n    --hash=sha256:1\n    # via {0}",
    "toml": '[[package]]\nname = "{0}"\nversion = "{1}"\n',
    "npm": '    "node_modules/{0}": {{\n      "version": "{1}",\n      "resolved": "https://r.test/{0}/-/{0}-{1}.tgz"\n    }},',
    "go": "\t{0} v{1}",
    "gem": "    {0} ({1})",
}


@pytest.mark.parametrize("form", FORMATS.values(), ids=FORMATS)
def test_the_line_of_a_lock_file_has_the_package_in_its_version(form):
    chance = random.Random(38)
    for _ in range(20):
        names = chance.sample(["pad", "left-pad", "pad.js", "pad2", "ad", "@types/pad"], 6)
        versions = {name: chance.choice(["1.2", "1.2.3", "11.2", "1.22"]) for name in names}
        lines = "\n".join(form.format(*pair) for pair in versions.items()).split("\n")
        for at, (name, version) in enumerate(versions.items()):
            assert (source_lines.pinned(lines, name, version) - 1) // (form.count("\n") + 1) == at
            assert not any(source_lines.pinned(lines, name, other) for other in set(versions.values()) - {version})


@pytest.mark.parametrize(("package", "stage", "line"), [("curl", "", 5), ("gcc", "", 3), ("gcc", "build", 2), ("libc6", "", 3), ("python3", "", 3)])
def test_a_package_of_the_system_comes_from_its_instruction_or_the_base(package, stage, line):
    text = "FROM big AS build\nRUN apt-get install gcc\nFROM --platform=x small AS base\nRUN apt-get install \\\n curl\nFROM base\nCMD python3"
    assert source_lines.in_containerfile(text.split("\n"), package, stage) == line


def generated(chance, count):
    severities, chances = ["low", "high", "critical", "unknown"], [None, 0.01, 0.5]
    return [
        Finding(f"CVE-{at}", chance.choice(severities), "p", chance.choice(["", "2"]), "1", exploited=chance.random() < 0.1, epss=chance.choice(chances))
        for at in range(count)
    ]


def test_the_table_has_exploited_findings_first_then_likely_ones_and_counts_the_rest():
    chance = random.Random(38)
    for count in (1, 30, 200):
        findings = {each.id: each for each in generated(chance, count)}
        told = report.lines([Image("r.test/web:1", (), True, A, model.VULNERABLE, findings=tuple(findings.values()))])
        shown = [findings[line.split()[0]] for line in told if line.startswith("CVE-")]
        order = [(each.exploited, each.epss or 0) for each in shown]
        assert order == sorted(order, reverse=True)
        assert {each for each in findings.values() if each.needs_fix} <= set(shown)
        assert len(shown) == count or f"{count - len(shown)} less urgent findings are only in the reports" in told


def test_the_order_of_records_changes_no_result():
    chance = random.Random(38)
    records = [each for _ in range(5) for each in generated(chance, 10)]
    assert model.merged(records) == model.merged(chance.sample(records, len(records)))
    assert {each.id for each in model.merged(records) if each.exploited} == {each.id for each in records if each.exploited}


def test_sarif_has_a_result_for_an_unknown_image_and_no_markup_from_names():
    finding = Finding("CVE-1", "high", "[a](https://r.test)", "2", "1", file="my shop/go.mod", line=7)
    images = [Image("r.test/web:1", (), True, A, model.VULNERABLE, findings=(finding,)), Image("r.test/etcd:3", (), False, reason="in the nodes")]
    [run] = report.sarif(images, "1")["runs"]
    found, unknown = run["results"]
    assert [rule["id"] for rule in run["tool"]["driver"]["rules"]] == [found["ruleId"], unknown["ruleId"]] == ["CVE-1", "unknown"]
    assert found["locations"] == [{"physicalLocation": {"artifactLocation": {"uri": "my%20shop/go.mod"}, "region": {"startLine": 7}}}]
    assert found["message"]["text"].startswith(r"\[a\](")


def test_sarif_has_what_github_requires_and_keeps_the_packages_of_a_line_apart():
    findings = tuple(Finding("CVE-1", "high", name, "2", "1", file="Containerfile", line=1) for name in ("a", "b"))
    images = [Image("web:1", (), True, A, model.VULNERABLE, findings=findings), Image("etcd:3", (), False)]
    [run] = report.sarif(images, "1", sample=True)["runs"]
    rules = run["tool"]["driver"]["rules"]
    assert all(rule[key]["text"] for rule in rules for key in ("shortDescription", "fullDescription", "help"))
    prints = [each["partialFingerprints"]["primaryLocationLineHash"] for each in run["results"]]
    assert len(set(prints)) == len(prints) == 5


def test_an_image_is_not_clean_without_naming_what_was_examined():
    with pytest.raises(ValueError, match="must name what was examined"):
        Image("r.test/web:1", (), True, A, model.CLEAN)


# The package's URL, the file of its record, a file of its code, and the distribution that it needs.
INSTALLED = [
    ("pkg:deb/debian/libc6@2?distro=debian-12", "/var/lib/dpkg/status", "/lib/x86_64-linux-gnu/libc.so.6", "debian"),
    ("pkg:apk/alpine/musl@1?distro=alpine-3.20", "/lib/apk/db/installed", "/lib/ld-musl-aarch64.so.1", "alpine"),
    ("pkg:apk/wolfi/glibc@2?distro=wolfi-20230201", "/usr/lib/apk/db/installed", "/usr/lib/libc.so.6", "wolfi"),
    ("pkg:rpm/redhat/glibc@2?distro=rhel-9.4", "/var/lib/rpm/rpmdb.sqlite", "/usr/lib64/libc-2.28.so", "rhel"),
    ("pkg:generic/busybox@1.36", "/bin/busybox", "/bin/sh", "busybox"),
    ("pkg:pypi/a-b@1", "/venv/site-packages/a_b-1.dist-info/METADATA", "/venv/site-packages/a_b/__init__.pyc", ""),
    ("pkg:pypi/c@1", "/usr/lib/python3/dist-packages/c.egg-info", "/usr/lib/python3/dist-packages/c/d/__init__.py", ""),
    ("pkg:npm/real@1", "/app/node_modules/@a/alias/package.json", "/app/node_modules/@a/alias/lib/index.mjs", ""),
    ("pkg:gem/net-x@1", "/bundle/specifications/net-x-1.gemspec", "/bundle/gems/net-x-1/lib/net/x.rb", ""),
    ("pkg:composer/a/b@1", "/www/vendor/composer/installed.json", "/www/vendor/autoload.php", ""),
]


def listed(path, content="text/plain"):
    return {"id": path, "location": {"path": path}, "metadata": {"type": "RegularFile", "mimeType": content}}


def gaps(*files, owned=()):
    links = [{"type": "contains", "child": path} for path in owned]
    found = survey.of({"files": files, "artifactRelationships": links})
    covered, reasons = coverage.of(["pkg:pypi/a@1"], survey.read({"comment": found.comment}), ())
    assert not reasons
    return set(covered.unexamined)


CODE = {"JVM": "org/a/B.class", "Erlang or Elixir": "lib/a-1/ebin/a.beam", "Perl": "A.pm", "JavaScript": "dist/main.js"}
CODE |= {"Python": "jinja2/__init__.py", "PHP": "vendor/a/b/C.php", "WebAssembly": "server.wasm"}


def test_generated_code_is_named_unless_a_package_owns_it():
    chance = random.Random(80)
    plain = [listed(each) for each in ("/app/README.md", "/usr/local/lib/python3.13/os.py", "/usr/bin/start.sh")]
    for _ in range(100):
        homes = {each: chance.choice(["/app", "/var/task", "/usr/src/shop"]) for each in chance.sample(list(CODE), 3)}
        paths = {language: f"{home}/{CODE[language]}" for language, home in homes.items()}
        owned = chance.sample(list(paths.values()), chance.randint(0, 3))
        named = {f"{each} code without a record ({homes[each]})" for each in homes if paths[each] not in owned}
        assert gaps(*plain, *map(listed, paths.values()), owned=owned) == named


@pytest.mark.parametrize(
    ("file", "gap"),
    [
        (listed("/main.rb"), "Ruby code without a record (/)"),
        (listed("/deno-dir/remote/https/jsr.io/0a1b"), "JavaScript code without a record (/deno-dir)"),
        (listed("/bin/wp", "application/octet-stream"), "programs and libraries without a record (/bin/wp)"),
        (listed("/opt/plugin.hpi", "application/jar"), "archives without a record (/opt/plugin.hpi)"),
    ],
)
def test_software_is_named_whatever_its_place_or_ending(file, gap):
    assert gaps(file) == {gap}


def installed_package(kind, name, folder):
    """Return a package as syft reports it, and one of its compiled files. Its name is not that of its folder."""
    site, ruby = "/venv/site-packages", "/usr/local/bundle"
    wheel = {"files": [{"path": f"{folder}.libs/a.so"}, {"path": f"../bin/{folder}"}], "topLevelPackages": ["shared"]}
    record, metadata, file = {
        "pypi wheel": (f"{site}/{name}-1.dist-info/METADATA", wheel, f"{site}/{folder}.libs/a.so"),
        "pypi command": (f"{site}/{name}-1.dist-info/METADATA", wheel, f"/venv/bin/{folder}"),
        "pypi egg": (f"{site}/{name}.egg-info/PKG-INFO", {"topLevelPackages": [folder]}, f"{site}/{folder}/a.so"),
        "npm": (f"/app/node_modules/@a/{folder}/package.json", {}, f"/app/node_modules/@a/{folder}/build/a.node"),
        "gem": (f"{ruby}/specifications/{name}-1.gemspec", {}, f"{ruby}/gems/{name}-1/lib/a.so"),
        "gem extension": (f"{ruby}/specifications/{name}-1.gemspec", {}, f"{ruby}/extensions/x86/3.3/{name}-1/a.so"),
        "composer": ("/www/vendor/composer/installed.json", {}, f"/www/vendor/{name}/tool"),
    }[kind]
    package = {"name": name, "purl": f"pkg:{kind.split()[0]}/{name}@1", "locations": [{"path": record}]}
    return package | {"metadata": metadata | {"sitePackagesRootPath": site}}, file


def test_generated_files_are_named_exactly_if_no_record_accounts_for_them():
    chance = random.Random(93)
    kinds = ["pypi wheel", "pypi command", "pypi egg", "npm", "gem", "gem extension", "composer"]
    strays = ["/venv/site-packages/shared/a.so", "/app/node_modules/@a/f0/node_modules/b/b.node", "/app/tool"]
    own = {"name": "shop", "purl": "pkg:npm/shop@1", "locations": [{"path": "/app/package.json"}]}
    for _ in range(200):
        present = [installed_package(chance.choice(kinds), f"n{at}", f"f{at}") for at in range(2)]
        read = chance.sample(present, chance.randint(0, 2))
        paths = [*(file for _, file in present), chance.choice(strays)]
        files = [listed(path) | {"executable": {}} for path in paths]
        surveyed = survey.of({"artifacts": [own, *(package for package, _ in read)], "files": files})
        unread = sorted(set(paths) - {file for _, file in read})
        assert surveyed.loose == {"programs and libraries": (len(unread), unread)}


def test_generated_images_are_unknown_exactly_if_a_record_was_removed():
    chance, outcomes = random.Random(80), set()
    for _ in range(300):
        chosen = [
            *chance.sample(INSTALLED[:5], chance.randint(0, 1)),
            *chance.sample(INSTALLED[5:], chance.randint(1, 4)),
        ]
        kept = [each for each in chosen if chance.random() < 0.8]
        named = chosen[0][3] if chosen[0][3] == "busybox" or chance.random() < 0.5 else ""
        named_as = {url: url.partition("@")[0].rpartition("/")[2] for url, *_ in kept}
        packages = [{"name": named_as[url], "purl": url, "locations": [{"path": at}]} for url, at, _, _ in kept]
        files = [listed(code) for _, _, code, _ in chosen]
        found = survey.of({"artifacts": packages, "files": files, "distro": {"id": named}})
        covered, reasons = coverage.of([each[0] for each in kept], survey.read({"comment": found.comment}), ())
        assert (bool(reasons), bool(covered.unexamined)) == (kept != chosen,) * 2, (chosen, kept)
        outcomes.add(bool(reasons))
    assert outcomes == {True, False}


@pytest.mark.parametrize(
    ("purls", "is_unknown", "unexamined"),
    [
        (["pkg:pypi/a@1", "pkg:cran/b@1"], True, "cran packages"),
        (["pkg:pypi/a@1", "pkg:pear/b@1"], False, "vulnerabilities of pear packages that the NVD does not list"),
        (["pkg:pypi/a@1", "pkg:maven/b/b"], False, "packages without a version (b/b)"),
        (["pkg:maven/b/b"], True, "packages without a version (b/b)"),
    ],
)
def test_packages_that_no_advisory_can_match_are_named(purls, is_unknown, unexamined):
    covered, reasons = coverage.of(purls, survey.Survey(), [each for each in controls.of(purls) if not each.purls])
    assert (bool(reasons), covered.unexamined[0]) == (is_unknown, unexamined)
