# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All that a task asks for has one row or is excluded, an option without effect warns, and no key is quoted."""

from __future__ import annotations

import base64
import json
import os
import random
import socket
from contextlib import nullcontext
from dataclasses import asdict

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import pasted
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.host import reading
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import Place
from cryptography.hazmat.primitives.asymmetric import ed25519, rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from support import expiry, pki
from support.pki import DAY, NOW

GOOD = pki.issue("good", names=["good.test"])
ENDED = pki.issue("ended", names=["ended.test"], begins=NOW - 90 * DAY, ends=NOW - DAY)
JOIN = {"registered": {"variable": "checked"}}


def on(host, **more):
    def visit(arguments):
        return reading.packed(arguments["files"], arguments["mask"])

    return Place(host=host, target=host, is_remote=True, visit=visit, **more)


def joining(results, **more):
    return Place(play_hosts=list(results), registered=lambda host, _: results[host], **more)


def verdicts(rows, folder=""):
    return sorted((row["name"].replace(f"{folder}/", ""), row["verdict"]) for row in rows)


@pytest.fixture(params=["controller", "host"])
def look(request, tmp_path):
    """Return the verdicts and the excluded names for entries of ``files`` in the test's folder."""

    def of_files(*entries):
        files = [entry | {"path": f"{tmp_path}/{entry['path']}"} for entry in entries]
        result = expiry.look(on("web1"), files=files, remote_src=request.param == "host")
        prefix = f"web1:{tmp_path}" if request.param == "host" else tmp_path
        return verdicts(result.certificates, prefix), [name.removeprefix(f"{prefix}/") for name in result.excluded]

    return of_files


# --- hosts


@pytest.mark.parametrize("seed", range(15))
def test_a_shared_report_has_the_latest_result_of_each_host(tmp_path, seed):
    """Each host joins what it has seen so far, in any order, as with serial or the strategy free."""
    chance, hosts = random.Random(seed), ["a", "b", "c", "d"]
    states, views, expected = dict.fromkeys(hosts), [], dict.fromkeys(hosts, "unknown")
    for minute, host in enumerate(chance.choices(hosts, k=5)):
        made, expected[host] = chance.choice([(GOOD, "ok"), (ENDED, "expired")])
        at = NOW.replace(minute=minute).isoformat()
        states[host] = asdict(expiry.look(on(host), content=made.pem.decode(), now=at))
        views.append(dict(states))
    report = tmp_path / "report.json"
    for number, view in chance.sample(list(enumerate(views)), len(views)):
        expiry.look(joining(view, host=f"writer{number}", run_folder=tmp_path), report=str(report), now=None, **JOIN)
    rows = json.loads(report.read_text())["certificates"]
    assert sorted((row["labels"]["inventory_hostname"], row["verdict"]) for row in rows) == sorted(expected.items())


def test_a_later_check_of_a_file_replaces_an_earlier_one(tmp_path):
    results, file = {}, tmp_path / "site.pem"
    for minute, (host, content) in enumerate([("b", b""), ("c", ENDED.pem), ("a", GOOD.pem)]):
        file.write_bytes(content)
        results[host] = asdict(expiry.look(files=[str(file)], now=NOW.replace(minute=minute).isoformat()))
    rows = expiry.look(joining(dict(sorted(results.items()))), now=None, **JOIN).certificates
    assert verdicts(rows, tmp_path) == [("site.pem", "ok")]


def test_a_task_that_runs_once_for_each_batch_is_one_subject(tmp_path):
    report = tmp_path / "report.json"
    for host, made in (("a", ENDED), ("b", GOOD)):
        expiry.look(on(host, once="task", run_folder=tmp_path), content=made.pem.decode(), report=str(report))
    assert verdicts(json.loads(report.read_text())["certificates"]) == [("b:content", "ok")]


def test_a_shared_report_lists_what_any_host_has_excluded(tmp_path):
    report = tmp_path / "report.json"
    for host in "abc":
        place = on(host, run_folder=tmp_path)
        expiry.look(place, content=GOOD.pem.decode(), exclude=["[ab]:content"], report=str(report))
    assert json.loads(report.read_text())["excluded"] == ["a:content", "b:content"]


def test_a_loop_keeps_all_certificates_of_one_name():
    items = [asdict(expiry.look(on("a"), content=made.pem.decode())) for made in (ENDED, GOOD)]
    result = expiry.look(joining({"a": {"results": [*items, {"skipped": True}]}}), **JOIN)
    assert (verdicts(result.certificates), result.excluded) == ([("a:content", "expired"), ("a:content", "ok")], [])


@pytest.mark.parametrize(
    ("pattern", "left"),
    [("shop.test", ["lb"]), ("*.test", ["lb"]), ("lb", ["shop.test"]), ("shop.test/", []), ("live/shop.test", [])],
)
def test_a_pattern_for_a_host_leaves_out_no_other_host(tmp_path, pattern, left):
    (tmp_path / "live/shop.test").mkdir(parents=True)
    (tmp_path / "live/shop.test/cert.pem").write_bytes(ENDED.pem)
    hosts, files = ["lb", "shop.test"], {"files": [f"{tmp_path}/live/*/*"], "remote_src": True}
    at_once = [expiry.look(on(host, inventory_hosts=hosts), exclude=[pattern], **files) for host in hosts]
    results = {host: asdict(expiry.look(on(host), **files)) for host in hosts}
    for some in (at_once, [expiry.look(joining(results), exclude=[pattern], **JOIN)]):
        assert [row["labels"]["inventory_hostname"] for result in some for row in result.certificates] == left
        assert sum(len(result.excluded) for result in some) == len(hosts) - len(left)


# --- options without effect


@pytest.mark.parametrize(
    "option",
    [
        {"thresholds": {"warning": {"days": 45}}},
        {"now": NOW.isoformat()},
        {"verify": False},
        {"revocation": True},
        {"ca_file": "/ca.pem"},
        {"clock_skew": 1},
        {"acme_directory": "https://ca.test"},
        {"remote_src": True},
        {"from_host": True},
    ],
    ids=lambda option: min(option),
)
def test_a_rule_beside_registered_alone_warns(option):
    plain = {"now": None, "system_roots": True, **JOIN}
    assert not expiry.look(joining({"a": None}), **plain).warnings
    (warning,) = expiry.look(joining({"a": None}), **plain | option).warnings
    assert warning.startswith(f"{min(option)} has no effect")


@pytest.mark.parametrize(("of_host", "is_refused"), [(None, True), (45, False)])
def test_thresholds_beside_a_source_are_refused_if_they_miss_a_host(of_host, is_refused):
    def thresholds(days):
        return {"warning": {"days": days, "fraction": 1}} if days else None

    text = pki.issue("a", begins=NOW - 50 * DAY, ends=NOW + 40 * DAY).pem.decode()
    results = {"a": asdict(expiry.look(on("a"), content=text, thresholds=thresholds(of_host)))}
    with pytest.raises(InvalidInput, match="no effect on other hosts") if is_refused else nullcontext():
        assert not expiry.look(joining(results), content=text, thresholds=thresholds(45), **JOIN).warnings
    with pytest.raises(InvalidInput, match="no effect on other hosts") if is_refused else nullcontext():
        expiry.look(joining(results), thresholds=thresholds(45), **JOIN)


def test_a_report_without_registered_is_refused_with_a_limit(tmp_path):
    with pytest.raises(InvalidInput, match="--limit"):
        expiry.look(on("a", limited_hosts=["b"]), content=GOOD.pem.decode(), report=f"{tmp_path}/report.json")
    assert not (tmp_path / "report.json").exists()


# --- patterns


def test_a_pattern_passes_over_all_that_is_no_store(tmp_path, look, monkeypatch):
    chance = random.Random(7)
    for number in range(30):  # a database may have certificates among its data
        (tmp_path / f"table{number}").write_bytes(chance.choice([b"0", b"SQLite", b""]) + b"\0\0\1" + ENDED.pem)
    for name, beginning in (("ibdata1", b""), ("slow.log", b"a line\n" * 999), ("huge", GOOD.pem), ("huge.pem", b"")):
        (tmp_path / name).write_bytes(beginning)
        os.truncate(tmp_path / name, 40 << 20)
    wide = GOOD.pem.decode().encode("utf-16")
    for name, content in (("der", GOOD.der), ("wide", wide), ("padded", GOOD.pem + b"\0")):
        (tmp_path / name).write_bytes(content)
    os.mkfifo(tmp_path / "pipe")
    monkeypatch.chdir(tmp_path)  # the path of a socket must be short
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind("mysql.sock")
    stores = [("der", "ok"), ("huge", "unknown"), ("huge.pem", "unknown"), ("padded", "ok"), ("wide", "unknown")]
    assert look({"path": "*"}) == (stores, [])
    assert look({"path": "*"}, {"path": "pipe"}) == (sorted([*stores, ("pipe", "unknown")]), [])


@pytest.mark.parametrize("spelling", [str.lower, str.title])
def test_traefiks_file_is_a_store(tmp_path, look, spelling):
    def entry(made):
        parts = {"key": made.key_pem, "certificate": made.pem}
        return {spelling(name): base64.b64encode(pem).decode() for name, pem in parts.items()}

    text = json.dumps({"public": {"Certificates": [entry(GOOD), entry(ENDED)]}}, indent=2)
    (tmp_path / "acme.json").write_text(text)
    assert look({"path": "*"}) == ([("acme.json#ended.test", "expired"), ("acme.json#good.test", "ok")], [])
    for cut in range(100, 104):
        (tmp_path / "acme.json").write_text(text[:-cut])
        assert look({"path": "*"}) == ([("acme.json", "unknown"), ("acme.json#good.test", "ok")], [])


def of_traefik(*certificates):
    entries = [{"domain": {"main": "a.test"}, **certificate} for certificate in certificates]
    return json.dumps({"public": {"Account": {}, "Certificates": entries or None}})


STORED = {"certificate": base64.b64encode(GOOD.pem).decode()}


@pytest.mark.parametrize("name", ["acme.json", "resolver"])
def test_what_traefiks_file_lacks_is_unknown(tmp_path, look, name):
    (tmp_path / "site.pem").write_bytes(GOOD.pem)
    unknown, good, site = (name, "unknown"), (f"{name}#good.test", "ok"), ("site.pem", "ok")
    gaps = [{}, *({"certificate": value} for value in ("", None, "AAAA", base64.b64encode(GOOD.key_pem).decode()))]
    expected = {
        of_traefik(): [unknown],
        of_traefik(STORED)[:-3]: [unknown, good],
        of_traefik(STORED, STORED): [good, (f"{name}#good.test#2", "ok")],
        **{of_traefik(gap, STORED): [unknown, good] for gap in gaps},
    }
    for text, rows in expected.items():
        (tmp_path / name).write_text(text)
        assert look({"path": "*"}) == ([*rows, site], [])


def test_a_match_that_may_be_a_store_does_not_vanish(tmp_path, look):
    mislabelled = GOOD.key_pem.replace(b"PRIVATE KEY", b"CERTIFICATE")
    doubtful = {"empty": b"", "secret.yml": f"tls.crt: {STORED['certificate']}".encode(), "wrong.pem": mislabelled}
    for name, content in {"acme.json": b"", "site.pem": GOOD.pem, "privkey.pem": ENDED.key_pem, **doubtful}.items():
        (tmp_path / name).write_bytes(content)
    rows, excluded = look({"path": "*"})
    assert rows == [("acme.json", "unknown"), ("site.pem", "ok")]
    assert [name.partition(" (it")[0] for name in excluded] == list(doubtful)
    assert look({"path": "e*"}) == ([("e*", "unknown")], ["empty (it is empty)"])


def test_an_entry_without_a_certificate_is_unknown_or_optional(tmp_path, look):
    for name, content in (("site.crt", GOOD.pem), ("site.key", GOOD.key_pem), ("README", b"text")):
        (tmp_path / name).write_bytes(content)
    (tmp_path / "link").symlink_to("nowhere")
    entries = [{"path": path} for path in ("*.crt", "*.key", "*.pem", "READ*", "absent", "link")]
    nothing, always = ["*.pem", "READ*", "absent"], [("link", "unknown"), ("site.crt", "ok")]
    assert look(*entries) == ([*((name, "unknown") for name in nothing), *always], [])
    assert look(*(entry | {"optional": True} for entry in entries)) == (always, nothing)


# --- keys


def forms_of_keys():
    for key in (GOOD.key, ed25519.Ed25519PrivateKey.generate(), rsa.generate_private_key(65537, 1024)):
        pem = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
        der = key.private_bytes(Encoding.DER, PrivateFormat.PKCS8, NoEncryption())
        texts = [pem, GOOD.pem + pem, pem.replace(b"\n", b" "), b"\n".join(pem.splitlines()[1:-1]), der]
        for text in (*texts, base64.b64encode(pem), base64.b64encode(der), b"/etc/ssl/" + pem):
            yield text.decode(errors="surrogateescape")


def test_a_key_in_any_option_but_content_is_refused_without_a_quote():
    options = set(documented.options("certificate_expiry_info")) - {"content"}
    for text in forms_of_keys():
        shapes = [text, [text], [{"path": text}], {text: 1}, {"warning": {"days": text}}]
        named = {"content": [{"text": "", "name": text}]}
        for arguments in (named, {text: 1}, *({option: shape} for option in options for shape in shapes)):
            with pytest.raises(InvalidInput, match="the content of a key") as raised:
                pasted.refuse(arguments)
            assert text[30:50] not in str(raised.value)
        pasted.refuse({"content": [text, {"text": text}], "kubernetes": [{"kubeconfig": {"users": [text]}}]})


def test_ordinary_names_are_no_keys():
    names = ["/etc/ssl/private/*.pem", "/srv/MAIL/" + "certificates/" * 9, "a\nb.pem", "f" * 64, "0.0.0.0:443"]
    pasted.refuse({"files": names})


@pytest.mark.parametrize("field", ["client-certificate", "client-key", "name"])
def test_a_key_in_place_of_a_kubeconfigs_name_is_not_quoted(tmp_path, field):
    key = GOOD.key_pem.decode()
    user = {"client-certificate": "site.crt", "client-key": "site.key"} | {field: key}
    (tmp_path / "site.crt").write_bytes(GOOD.pem)
    (tmp_path / "config").write_text(yaml.safe_dump({"users": [{"name": user.pop("name", "ada"), "user": user}]}))
    result = expiry.look(files=[f"{tmp_path}/config"])
    assert result.certificates
    assert key.splitlines()[1][40:] not in str(result)


def test_the_message_of_a_failed_host_quotes_no_key():
    key = GOOD.key_pem.decode()
    result = expiry.look(joining({"a": {"failed": True, "msg": f"no file {key}"}}), **JOIN)
    assert (result.verdict, key.splitlines()[1] in str(result)) == ("unknown", False)
