# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module image_scan with the real grype and syft, a small database, and stand-ins for registries and the cluster."""

import hashlib
import io
import json
import socket
import sqlite3
import tarfile
from contextlib import closing
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.scan import sample, task
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names, referrers
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import sbom
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from support import advisories, images, signing, web
from support.actions import run
from support.advisories import CONTROLS, Advisory
from support.packages import packaged
from support.prod import running_prod
from support.registry import serve

slow = pytest.mark.slow
FLAW = Advisory("GHSA-aaaa-bbbb-cccc", "python", "planted", "2.0", aliases=("CVE-2099-1",), exploited=True, epss=0.25)
PLANTED = "pkg:pypi/planted@1.0"
ZLIB = "pkg:deb/debian/zlib1g@1.2.13-1%2Bdeb12u1?distro=debian-12&upstream=zlib"


@pytest.fixture
def prod(tmp_path, monkeypatch):
    (tmp_path / "cache/slipway").mkdir(parents=True)
    (tmp_path / "cache/slipway/packages").symlink_to(packaged("grype").parents[2])
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setenv("SLIPWAY_SCAN_DATABASE", str(advisories.write(tmp_path, [FLAW])))
    with running_prod(tmp_path) as running:
        yield running


def attach(fake, digest, purls, marks=sbom.MARK):
    packages = [
        {
            "SPDXID": f"SPDXRef-{at}",
            "name": purl.partition("@")[0].rpartition("/")[2],
            "versionInfo": purl.partition("@")[2].partition("?")[0].replace("%2B", "+"),
            "externalRefs": [{"referenceCategory": "PACKAGE-MANAGER", "referenceType": "purl", "referenceLocator": purl}],
        }
        for at, purl in enumerate(purls)
    ]
    document = json.dumps({"spdxVersion": "SPDX-2.3", "SPDXID": "SPDXRef-DOCUMENT", "name": "shop", "packages": packages}).encode()
    with signing.connect(fake) as registry:
        referrers.attach(registry, "shop", Descriptor.from_json(images.described(fake, "shop", digest)), referrers.Artifact(names.SPDX, document, marks))


def described(prod, *purls):
    """An image with an SBOM of these packages."""
    digest = images.manifest(prod.registry, "shop", " ".join(purls))
    attach(prod.registry, digest, purls)
    return f"{prod.host}/shop@{digest}"


def record(folder, name, version="1.0"):
    return {f"{folder}/{name}-{version}.dist-info/METADATA": f"Name: {name}\nVersion: {version}\n"}


def layered(fake, version="1.0", files=None):
    """An image as Docker writes it, with the package or these files in a compressed layer, and no SBOM."""
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w:gz", compresslevel=1) as tar:
        for path, text in (files or record("lib", "planted", version)).items():
            entry, content = tarfile.TarInfo(path), text if isinstance(text, bytes) else text.encode()
            entry.size, entry.mode = len(content), 0o755
            tar.addfile(entry, io.BytesIO(content))
    layer = images.blob(fake, "shop", data.getvalue(), "application/vnd.docker.image.rootfs.diff.tar.gzip")
    config = images.blob(fake, "shop", b'{"architecture": "amd64", "os": "linux"}', "application/vnd.docker.container.image.v1+json")
    return fake.add_manifest("shop", {"schemaVersion": 2, "mediaType": names.DOCKER_MANIFEST, "config": config, "layers": [layer]})


def scan(prod, *references, **options):
    given = {"images": list(references), "signer": prod.signer("ci"), "registries": [prod.host], "ca_file": prod.ca_file}
    return prod.module("image_scan", **given | options)


def signed(prod, reference):
    with signing.connect(prod.registry) as registry:
        found = attached.read(registry, "shop", Digest.parse(reference.partition("@")[2]), Trust.from_files({"ci": prod.folder / "ci.pub"}))
    return [fact.predicate for fact in attestations.facts(found.statements)]


def ids(image):
    return [each["id"] for each in image["findings"]]


def test_a_finding_is_signed_with_its_place_in_the_reports_whatever_the_user_tells_grype(prod, monkeypatch):
    (prod.folder / ".grype.yaml").write_text("ignore: [{package: {name: planted}}]")
    (prod.folder / "shop").mkdir()
    (prod.folder / "shop/requirements.lock").write_text("other==1.0\nPlanted==1.0\n")
    monkeypatch.chdir(prod.folder)
    monkeypatch.setenv("HOME", str(prod.folder))
    monkeypatch.setenv("GRYPE_ONLY_NOTFIXED", "true")
    image = described(prod, PLANTED)
    done = scan(prod, image, builds=[{"name": "shop", "source": str(prod.folder / "shop")}], path=str(prod.folder / "reports"))
    finding = {"id": "CVE-2099-1", "aliases": [FLAW.id], "severity": "high", "package": "planted", "version": "1.0", "fixed": "2.0", "purl": PLANTED}
    [said] = signed(prod, image)
    assert (said["findings"], said["database"], "unknown" in said) == ([finding | {"exploited": True, "epss": 0.25}], done["database"], False)
    assert (said["examined"], said["unexamined"]) == (["pypi packages (1)"], ["the files of the image"])
    rules = ["CVE-2099-1", "unexamined"]
    [kept] = json.loads((prod.folder / "reports/scan.json").read_text())["images"]
    assert (kept["verdict"], kept["signed"], kept["findings"][0]["file"], kept["findings"][0]["line"]) == ("vulnerable", True, "shop/requirements.lock", 2)
    [sarif] = json.loads((prod.folder / "reports/scan.sarif").read_text())["runs"]
    assert [each["ruleId"] for each in sarif["results"]] == rules


@slow
def test_a_result_is_signed_again_when_it_differs_or_a_day_has_passed(prod, monkeypatch):
    image, now = described(prod, "pkg:pypi/later@1.0"), task.utc_now()
    with prod.untouched():
        assert scan(prod, image, check_mode=True)["changed"]
    assert [scan(prod, image)["changed"] for _ in range(2)] == [True, False]
    monkeypatch.setattr(task, "utc_now", lambda: now + timedelta(hours=23))
    assert scan(prod, image)["changed"]
    monkeypatch.setattr(task, "utc_now", lambda: now + timedelta(hours=24))
    advisories.write(prod.folder, [replace(FLAW, package="later")])
    assert scan(prod, image)["changed"]
    assert [len(each["findings"]) for each in signed(prod, image)] == [0, 0, 1]


@slow
@pytest.mark.parametrize(
    ("purls", "database", "why"),
    [
        ([PLANTED], {"controls": ()}, "lacks the advisories for pypi"),
        ([PLANTED, ZLIB], {"controls": CONTROLS[1:]}, "lacks the advisories for pypi"),
        ([PLANTED], {"controls": [replace(each, exploited=False) for each in CONTROLS]}, "lacks the list of exploited"),
        (["pkg:golang/stdlib@1.19.8"], {"controls": [each for each in CONTROLS if each.ecosystem != "cpe"]}, "lacks the advisories of the NVD"),
        ([PLANTED], {"age": timedelta(days=5, hours=1)}, "more than 5 days ago"),
        (["pkg:oci/shop@1"], {}, "lists no package"),
        ([ZLIB.replace("debian-12", "debian-99")], {}, "no advisories for the distribution debian-99"),
        (["pkg:apk/alpine/zlib@1.3-r0?distro=alpine-3.20.1"], {}, "no advisories for the distribution alpine-3.20.1"),
        (["pkg:deb/zlib1g@1.2.13-1"], {}, "distribution of the deb packages is unknown"),
    ],
    ids=["empty database", "vanished records", "no KEV", "no NVD", "old database", "empty SBOM", "unknown release", "unknown distribution", "no distribution"],
)
def test_no_findings_can_be_unknown(prod, purls, database, why):
    advisories.write(prod.folder, **database)
    image = described(prod, *purls)
    [found] = scan(prod, image)["images"]
    assert (found["verdict"], ids(found)) == ("unknown", [])
    assert why in signed(prod, image)[0]["unknown"]


@slow
def test_every_ecosystem_with_a_control_can_be_clean(prod):
    advisories.write(prod.folder, age=timedelta(days=4))
    purls = [f"pkg:{kind}/some@1.0" for kind in ("cargo", "composer/a", "gem", "generic", "golang/a.test", "maven/a", "npm", "nuget", "pypi")]
    assert scan(prod, described(prod, *purls, ZLIB))["images"][0]["verdict"] == "clean"


@slow
@pytest.mark.parametrize(
    ("distribution", "purl"),
    [
        ("alpine:3.20", "pkg:apk/alpine/zlib@1.3.1-r1?arch=x86_64&distro=alpine-3.20.1"),
        ("ubuntu:22.04", "pkg:deb/ubuntu/zlib1g@1.2.11-2?arch=amd64&distro=ubuntu-22.04"),
        ("redhat:9", "pkg:rpm/redhat/zlib@1.2.11-40.el9?arch=x86_64&distro=rhel-9.4"),
    ],
)
def test_other_distributions_with_advisories_can_be_clean(prod, distribution, purl):
    advisories.write(prod.folder, [Advisory("CVE-2099-4", distribution, "openssl", "3.0.1-r0" if "apk" in purl else "3.0.1-1")])
    assert scan(prod, described(prod, purl))["images"][0]["verdict"] == "clean"


@slow
def test_debian_counts_by_source_package_and_backport_and_shows_flaws_without_a_fix(prod):
    advisories.write(prod.folder, [Advisory("CVE-2099-2", "debian:12", "zlib"), Advisory("CVE-2099-3", "debian:12", "zlib", "1.2.13-1+deb12u1")])
    [found] = scan(prod, described(prod, ZLIB))["images"]
    assert [(each["id"], each["package"], each["fixed"]) for each in found["findings"]] == [("CVE-2099-2", "zlib1g", "")]


DEBIAN = {"etc/os-release": "ID=debian\nVERSION_ID=12\n"}
LIBC = {"usr/lib/x86_64-linux-gnu/libc.so.6": "old"}
STATUS = "Package: libc6\nStatus: install ok installed\nSource: glibc\nVersion: 2.36-9\nArchitecture: amd64\n\n"
DPKG = {"var/lib/dpkg/status": STATUS}
OWN = {"app/server": Path("/bin/true"), "app/a.jar": "", "usr/lib/python3/site-packages/b/__init__.py": ""}
OTHER = record("usr/lib/python3/site-packages", "other")
GEM = {"gems/3/gems/rack-2.0.0/lib/rack.rb": ""}


@slow
@pytest.mark.parametrize(
    ("files", "verdict", "words"),
    [
        (DEBIAN | LIBC | OTHER, "unknown", ["the image is debian 12, but has no record of the system's packages"]),
        (
            LIBC | OTHER | GEM | {"venv/site-packages/a/__init__.py": "", "app/node_modules/@a/b/lib/index.js": ""},
            "unknown",
            [
                "the C library /usr/lib",
                "pypi packages in /venv/site-packages",
                "in /app/node_modules have no",
                "gem packages in /gems/3",
            ],
        ),
        (
            DEBIAN | LIBC | DPKG | OTHER | OWN,
            "clean",
            [
                "the packages of debian-12 (1)",
                "libraries without a record (/app/server)",
                "/app/a.jar",
                "site-packages/b)",
            ],
        ),
    ],
    ids=["no records of the system", "no records of packages", "own code"],
)
def test_clean_needs_the_records_of_all_that_is_installed(prod, files, verdict, words):
    files = {path: each.read_bytes() if isinstance(each, Path) else each for path, each in files.items()}
    image = f"{prod.host}/shop@{layered(prod.registry, files=files)}"
    [found], [said] = scan(prod, image)["images"], signed(prod, image)
    assert (found["verdict"], "unknown" in said) == (verdict, verdict == "unknown")
    assert [each for each in words if each not in json.dumps(said)] == [], said


@slow
def test_a_finding_names_its_go_program(prod):
    advisories.write(prod.folder, [Advisory("CVE-2099-5", "cpe", "golang:go")])
    image = f"{prod.host}/shop@{layered(prod.registry, files={'bin/db': packaged('etcd').read_bytes()})}"
    [found], [said] = scan(prod, image)["images"], signed(prod, image)
    [(program, packages)] = said["programs"].items()
    assert program.partition("@")[0] == "pkg:golang/go.etcd.io/etcd/server"
    assert packages == [found["findings"][0]["purl"]]


@slow
def test_an_ended_distribution_is_named(prod):
    with closing(sqlite3.connect(prod.folder / "advisories.db")) as database, database:
        database.execute("alter table operating_systems add eol_date datetime default '2020-01-01 00:00:00+00:00'")
    [found] = scan(prod, described(prod, ZLIB))["images"]
    assert "vulnerabilities since the end of life of debian 12" in found["coverage"]["unexamined"]


@slow
def test_the_sample_names_its_gaps_and_signs_no_unknown(prod):
    image = described(prod, "pkg:apk/alpine/zlib@1.3-r0?distro=alpine-3.20.1", PLANTED)
    [found] = scan(prod, image, database=str(sample.write(prod.folder)), sample=True)["images"]
    [said] = signed(prod, image)
    assert (found["verdict"], "unknown" in said, said["examined"]) == ("unknown", False, ["pypi packages (1)"])
    assert said["unexamined"][:2] == ["all vulnerabilities outside the sample", "the packages of alpine-3.20.1"]


@pytest.fixture
def closed():
    """The address of a mirror that can't be reached."""
    with socket.socket() as bound:
        bound.bind(("127.0.0.1", 0))
        yield f"http://127.0.0.1:{bound.getsockname()[1]}"


@slow
def test_the_sample_stands_in_only_where_it_is_asked_for_and_says_so_everywhere(prod, closed):
    image = described(prod, "pkg:pypi/jinja2@2.10", ZLIB, "pkg:golang/stdlib@1.25.1")
    done = scan(prod, image, database=closed, sample=True, path=str(prod.folder / "reports"))
    assert (done["sample"], done["images"][0]["verdict"], "uses the sample database" in done["warnings"][0]) == (True, "vulnerable", True)
    [said] = signed(prod, image)
    assert (said["sample"], [(each["id"], each["severity"], each["fixed"]) for each in said["findings"]]) == (True, [("CVE-2019-10906", "high", "2.10.1")])
    assert json.loads((prod.folder / "reports/scan.json").read_text())["sample"] is True
    assert "made with the sample database" in json.loads((prod.folder / "reports/scan.sarif").read_text())["runs"][0]["results"][-1]["message"]["text"]
    assert not scan(prod, image, database=closed, sample=True)["changed"]
    assert list((prod.folder / "cache").rglob("*.db")) == []
    without = scan(prod, image, database=closed)
    assert (without["sample"], without["images"][0]["verdict"], signed(prod, image)) == (False, "unknown", [said])


@slow
def test_a_copy_of_the_sample_is_the_sample(prod):
    image, file = described(prod, PLANTED), sample.write(prod.folder).rename(prod.folder / "real.db")
    assert "slipway_scan_sample" in run("image_scan", images=[image], database=str(file))["msg"]
    assert scan(prod, image, database=str(file), sample=True)["sample"]
    assert [each["sample"] for each in signed(prod, image)] == [True]


@slow
def test_a_current_real_database_comes_before_the_sample_and_is_never_replaced_by_it(prod, monkeypatch):
    image, now = described(prod, PLANTED), task.utc_now()
    with web.running() as mirror:

        def found():
            done = scan(prod, image, database=mirror.url, sample=True)
            return done["sample"], ids(done["images"][0])

        offer(mirror, prod.folder / "advisories.db")
        assert found() == (False, ["CVE-2099-1"])
        offer(mirror, sample.write(prod.folder))
        monkeypatch.setattr(task, "utc_now", lambda: now + timedelta(days=6))
        assert found() == (True, [])
        monkeypatch.setattr(task, "utc_now", lambda: now)
        assert found() == (False, ["CVE-2099-1"])


@slow
def test_a_silent_server_does_not_hold_up_the_sample(prod, monkeypatch):
    monkeypatch.setattr(task.database.download, "_ANSWER_WITHIN", 0.2)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        assert scan(prod, described(prod, PLANTED), database=f"http://127.0.0.1:{silent.getsockname()[1]}", sample=True)["sample"]


def offer(mirror, file, checksum=""):
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as tar:
        tar.add(file, "vulnerability.db")
    mirror.json("/v6/latest.json", {"path": "db_v6_T01:31:06Z.tar.gz", "checksum": checksum or f"sha256:{hashlib.sha256(packed.getvalue()).hexdigest()}"})
    mirror.answers["/v6/db_v6_T01:31:06Z.tar.gz"] = web.Answer(packed.getvalue())


@slow
def test_the_kept_database_serves_while_its_mirror_fails(prod):
    image = described(prod, PLANTED)
    with web.running() as mirror:
        url = mirror.url.replace("://", "://ada:hidden@")
        first = scan(prod, image, database=url)
        assert (first["images"][0]["verdict"], signed(prod, image)) == ("unknown", [])
        offer(mirror, prod.folder / "advisories.db")
        assert [ids(scan(prod, image, database=url)["images"][0]) for _ in range(2)] == [["CVE-2099-1"]] * 2
        assert sum(".tar.gz" in line for line in mirror.log) == 1
        offer(mirror, advisories.write(prod.folder), checksum="sha256:" + "0" * 64)
        kept = scan(prod, image, database=url)
    assert (kept["images"][0]["verdict"], "could not be downloaded" in kept["warnings"][0]) == ("vulnerable", True)
    assert "hidden" not in json.dumps([first, kept])


@slow
def test_grype_gets_no_variable_of_the_run(prod, monkeypatch):
    witness = prod.folder / "grype"
    witness.write_text(f'#!/bin/sh\nenv >>{prod.folder}/seen\nexec {packaged("grype")} "$@"\n')
    witness.chmod(0o755)
    monkeypatch.setattr(task.fetch, "pinned_or_installed", lambda *_: witness)
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "hidden")
    scan(prod, described(prod, PLANTED))
    assert {line.partition("=")[0] for line in (prod.folder / "seen").read_text().splitlines()} <= {"HOME", "TMPDIR", "PWD", "SHLVL", "_"}


@slow
def test_every_platform_is_scanned_and_no_attached_sbom_hides_a_package(prod):
    bare, hidden = layered(prod.registry), images.manifest(prod.registry, "shop", "other")
    attach(prod.registry, bare, ["pkg:pypi/harmless@1.0"], marks={})
    attach(prod.registry, hidden, ["pkg:pypi/harmless@1.0"])
    attach(prod.registry, hidden, ["pkg:pypi/planted@1.5"])
    image = f"{prod.host}/shop@{images.index(prod.registry, 'shop', [bare, hidden])}"
    assert [scan(prod, image)["changed"] for _ in range(2)] == [True, False]
    assert sorted(each["version"] for each in signed(prod, image)[0]["findings"]) == ["1.0", "1.5"]


@slow
def test_no_image_of_a_cluster_is_left_out(prod):
    with serve() as foreign:
        broken = prod.registry.add_manifest("shop", {"schemaVersion": 2, "mediaType": names.MANIFEST})
        running = {
            described(prod, PLANTED): ("", "vulnerable", True),
            f"{foreign.host}/shop:1": (f"{foreign.host}/shop@{layered(foreign)}", "vulnerable", False),
            f"{foreign.host}/gone:1": ("", "unknown", False),
            f"{prod.host}/loaded:1": ("sha256:" + "a" * 64, "unknown", False),
            f"{prod.host}/shop@{broken}": ("", "unknown", False),
        }
        for at, (name, (seen, _, _)) in enumerate(running.items()):
            parts = {"spec": {"containers": [{"name": "c", "image": name}]}, "status": {"containerStatuses": [{"name": "c", "imageID": seen}]}}
            prod.kube.put(
                f"/api/v1/namespaces/shop/pods/p{at}", {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": f"p{at}", "namespace": "shop"}, **parts}
            )
        prod.kube.forbidden.add(("cronjobs", "shop"))
        done = scan(prod, kubeconfig=prod.store["kubeconfig"], namespaces=["shop"], plain_http=[foreign.host])
        assert {method for method, _ in foreign.requests} <= {"GET", "HEAD"}
    expected = {name: (verdict, is_signed) for name, (_, verdict, is_signed) in running.items()} | {"all cronjobs of shop": ("unknown", False)}
    assert {each["image"]: (each["verdict"], each["signed"]) for each in done["images"]} == expected


@pytest.mark.parametrize(
    ("options", "said"),
    [
        ({"images": []}, "nothing to scan"),
        ({"images": ["shop:1"]}, "write the registry before"),
        ({"images": ["r.test/shop"]}, "add its tag"),
        ({"database": "missing.db"}, "is not a file"),
        ({"database": "ftp://r.test"}, "is not a URL"),
        pytest.param({"database": __file__}, "is no database", marks=slow),
    ],
)
def test_wrong_options_are_refused(prod, options, said):
    assert said in run("image_scan", **{"images": [f"{prod.host}/shop:1"]} | options)["msg"]
