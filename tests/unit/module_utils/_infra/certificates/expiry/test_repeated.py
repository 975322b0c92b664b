# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Entries that name one subject with different options give it one row, with the worst verdict, in any order."""

from __future__ import annotations

import random
from dataclasses import asdict
from itertools import permutations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints.endpoint_spec import endpoints
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import DEFAULT, Verdict, worst
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import Place
from support import expiry, pki, tls_zoo
from support.pki import DAY, NOW

DUE = pki.issue("due", begins=NOW - 70 * DAY, ends=NOW + 20 * DAY)
STRICT = {"thresholds": {"warning": {"days": 999, "fraction": 1}, "critical": {"days": 999, "fraction": 1}}}
LENIENT = {"thresholds": {"warning": {"days": 1}, "critical": {"days": 1}}}
# Entries for an endpoint are combined unless they contradict each other.
CONTRADICTED = {"verify": True, "all_keys": True, "thresholds": {"warning": {"days": 30}}}


@pytest.fixture(scope="module")
def zoo(tmp_path_factory):
    made = tls_zoo.Zoo(tmp_path_factory.mktemp("zoo"))
    leaf = made.leaf(begins=NOW - 70 * DAY, ends=NOW + 20 * DAY)
    made.add("due", tls_zoo.tls(tls_zoo.context(made.file(leaf, made.intermediate))))
    with made.open():
        yield made


def verdicts(result):
    return [row["verdict"] for row in result.certificates]


def joined(results):
    place = Place(play_hosts=list(results), registered=lambda host, _: results[host])
    return expiry.look(place, registered={"variable": "checked"})


@pytest.mark.parametrize("option", ["endpoints", "files", "content"])
def test_the_worst_verdict_of_any_entries_stays(zoo, tmp_path, option):
    for name, content in {"due": DUE.pem, "right": DUE.key_pem, "wrong": pki.issue("other").key_pem}.items():
        (tmp_path / name).write_bytes(content)
    (tmp_path / "root").write_bytes(pki.authority("Stranger").pem)
    subject, variants = {
        "endpoints": (
            {"host": "127.0.0.1", "port": zoo.ports["due"], "server_name": tls_zoo.NAME, **CONTRADICTED},
            [{"verify": False}, {"verify": False, **LENIENT}, {"verify": False, "all_keys": False}],
        ),
        "files": ({"path": f"{tmp_path}/due"}, [{"key_file": f"{tmp_path}/{key}"} for key in ("right", "wrong")]),
        "content": ({"text": DUE.pem.decode(), "name": "due"}, []),
    }[option]
    entries = [subject | variant for variant in ({}, STRICT, LENIENT, *variants)]

    def look(some):
        return expiry.look(ca_file=f"{tmp_path}/root", **{option: some})

    alone = [look([entry]) for entry in entries]
    assert {result.verdict for result in alone} == {"ok", "warning", "critical"}
    pairs = list(permutations(range(len(entries)), 2))
    for numbers in (*pairs, *(random.Random(seed).sample(range(len(entries)), 3) for seed in range(5))):
        some, results = [entries[number] for number in numbers], [asdict(alone[number]) for number in numbers]
        expected = [str(worst(Verdict(result["verdict"]) for result in results))]
        shares_thresholds = any("key_file" in entry for entry in some) and subject | LENIENT in some
        assert shares_thresholds or verdicts(look(some)) == expected, some
        assert verdicts(joined({"a": {"results": results}})) == expected, some
        assert verdicts(joined({f"host{number}": result for number, result in enumerate(results)})) == expected, some


@pytest.mark.parametrize("by_default", [True, False])
def test_no_entry_turns_a_check_off_for_another(zoo, tmp_path, by_default):
    plain = {"host": "127.0.0.1", "port": zoo.ports["due"], "server_name": tls_zoo.NAME}
    entries = [plain, plain | {"verify": False}, plain | {"verify": True}, plain | {"verify": False, "all_keys": False}]
    (tmp_path / "root").write_bytes(pki.authority("Stranger").pem)
    given = {"verify": by_default, "ca_file": f"{tmp_path}/root"}
    alone = [Verdict(expiry.look(endpoints=[entry], **given).verdict) for entry in entries]
    assert {str(verdict) for verdict in alone} == {"warning", "critical"}
    for first, second in permutations(range(len(entries)), 2):
        both = [entries[first], entries[second]]
        assert verdicts(expiry.look(endpoints=both, **given)) == [str(worst([alone[first], alone[second]]))]
        assert any(each.all_keys for each in endpoints(both, DEFAULT, by_default))


def test_a_check_that_has_seen_less_replaces_none(zoo):
    entry = {"host": "127.0.0.1", "port": zoo.ports["due"], "verify": False}
    fewer = asdict(expiry.look(endpoints=[entry]))
    [row] = fewer["certificates"]
    [ended] = expiry.look(content=pki.issue("ended", ends=NOW - DAY).pem.decode()).certificates
    labels = row["labels"] | {"key_type": "RSA", "protocol": "TLSv1.3"}
    further = ended | {"source": "endpoint", "name": row["name"], "labels": labels}
    every = fewer | {"certificates": [row, further]}
    failed = fewer | {"certificates": [row | {"verdict": "unknown", "certificates": []}]}
    for other in (fewer, failed):
        for results in permutations([every, other]):
            assert joined({"a": {"results": list(results)}}).verdict == "expired"
        assert verdicts(joined({"a": every, "b": other})) == ["expired", "warning"]


def test_only_a_more_specific_path_makes_an_exception(tmp_path):
    (tmp_path / "due.pem").write_bytes(DUE.pem)
    for path, other, expected in (("due.pem", "*", "ok"), ("*", "due.pem", "warning"), ("d*", "*m", "warning")):
        for files in permutations([{"path": f"{tmp_path}/{path}", **LENIENT}, f"{tmp_path}/{other}"]):
            assert verdicts(expiry.look(files=list(files))) == [expected]


def test_no_entry_relaxes_the_thresholds_of_another(zoo):
    plain = {"host": "127.0.0.1", "port": zoo.ports["due"], "verify": False}
    assert verdicts(expiry.look(endpoints=[plain | LENIENT])) == ["ok"]
    for entries in permutations([plain, plain | LENIENT]):
        assert verdicts(expiry.look(endpoints=list(entries))) == ["warning"]
