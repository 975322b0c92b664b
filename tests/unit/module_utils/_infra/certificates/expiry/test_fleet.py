# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates from variables, from the vault and from other hosts' results, and the warnings of a run."""

from __future__ import annotations

import base64
import json
import random
import sys
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import packages
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.inventory import problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import Place
from support import expiry, pki
from support.pki import DAY, NOW

GOOD, ENDED = pki.issue("good"), pki.issue("ended", begins=NOW - 90 * DAY, ends=NOW - DAY)
VAULT = b"$ANSIBLE_VAULT;1.1;AES256\n"


def verdicts(result: Any) -> dict[str, str]:
    return {row["name"]: row["verdict"] for row in result.certificates}


def of_fleet(results: dict[str, Any], **options: Any) -> Any:
    place = Place(play_hosts=list(results), registered=lambda host, _: results[host])
    return expiry.look(place, registered={"variable": "checked"}, **options)


def test_content_is_a_text_or_a_list_and_shows_no_key() -> None:
    assert verdicts(expiry.look(content=f"subject=C=DE, CN=a\n{ENDED.pem.decode()}")) == {"content": "expired"}
    bundle = {"name": "shop", "text": (GOOD.key_pem + GOOD.pem).decode()}
    result = expiry.look(Place(host="web1"), content=[bundle, base64.b64encode(ENDED.der).decode(), ""])
    assert verdicts(result) == {"web1:shop": "ok", "web1:content[1]": "expired", "web1:content[2]": "unknown"}
    assert GOOD.key_pem.decode().splitlines()[1] not in str(result)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"content": {"shop": "SECRET"}}, "content: write the text"),
        ({"content": [None]}, r"content\[0\]: write the text"),
        ({"content": [{"text": "SECRET", "password": "SECRET"}]}, "use password_file"),
        ({"content": [{"text": "SECRET", "nme": "a"}]}, "name"),
        ({"registered": {"variable": "{'a': 'SECRET'}"}}, "without braces"),
        ({"files": [{"path": "/a", "key_file": 1}]}, r"files\[0\].key_file: write a path"),
    ],
)
def test_mistakes_are_named_without_their_values(options: dict[str, Any], message: str) -> None:
    with pytest.raises(InvalidInput, match=message) as raised:
        expiry.look(**options)
    assert "SECRET" not in str(raised.value)


def test_an_encrypted_file_under_a_pattern_is_opened_or_unknown(tmp_path: Path) -> None:
    (tmp_path / "shop.enc").write_bytes(VAULT + ENDED.pem.hex().encode())
    opening = Place(decrypt=lambda data: bytes.fromhex(data.removeprefix(VAULT).decode()))
    assert expiry.look(opening, files=[f"{tmp_path}/*"]).verdict == "expired"
    (row,) = expiry.look(files=[f"{tmp_path}/*"]).certificates
    assert (row["verdict"], row["codes"]) == ("unknown", ["password_needed"])
    assert "ansible-vault" in row["reasons"][0]


def test_a_relative_path_starts_here_and_else_at_the_playbook(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "play").mkdir()
    for name, made in (("a.pem", GOOD), ("play/a.pem", ENDED), ("play/b.pem", ENDED)):
        (tmp_path / name).write_bytes(made.pem)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("TLS", "play")
    result = expiry.look(Place(folders=[f"{tmp_path}/play"]), files=["a.pem", "b*", "c.pem", "$TLS/a.pem"])
    expected = {"a.pem": "ok", f"{tmp_path}/play/b.pem": "expired", "c.pem": "unknown", "play/a.pem": "expired"}
    assert verdicts(result) == expected


def test_registered_results_give_the_reports_of_a_single_task(tmp_path: Path) -> None:
    chance, texts = random.Random(92), []
    for number in range(12):
        made = pki.issue(f"h{number}", begins=NOW - 100 * DAY, ends=NOW + chance.randint(-20, 90) * DAY)
        texts.append({"name": f"h{number}", "text": made.pem.decode() if number else "nothing"})
    reports = {name: f"{tmp_path}/{name}.prom" for name in ("textfile", "junit", "calendar", "report")}
    whole = expiry.look(content=texts, **reports)
    shares = {f"web{number}": [*texts[number::3], texts[1]] for number in range(3)}
    results = {host: json.loads(json.dumps(asdict(expiry.look(content=share)))) for host, share in shares.items()}
    together = of_fleet(results, **reports)
    assert (together.certificates, together.changed) == (whole.certificates, False)


def test_no_host_vanishes() -> None:
    good = asdict(expiry.look(content=GOOD.pem.decode()))
    results = {
        "absent": None,
        "failed": {"failed": True, "msg": "no"},
        "dark": {"unreachable": True},
        "text": "ok",
        "foreign": {"certificates": [{"a": 1}]},
        "empty": asdict(expiry.look()),
        "skipped": {"skipped": True},
        "loop": {"results": [good, {"failed": True}]},
        "retired": None,
    }
    result = of_fleet(results, exclude=["retired"])
    unknown = dict.fromkeys(["absent", "failed", "dark", "text", "foreign", "empty", "loop"], "unknown")
    assert (verdicts(result), result.excluded) == ({**unknown, "content": "ok"}, ["retired", "skipped"])


def test_hosts_that_share_a_report_keep_the_rows_of_each_other(tmp_path: Path) -> None:
    place, metrics = Place(host="web1", run_folder=tmp_path), tmp_path / "c.prom"
    for made in (GOOD, ENDED):  # a later task of a host replaces its rows
        assert not expiry.look(place, content=made.pem.decode(), textfile=str(metrics)).warnings
    second = expiry.look(replace(place, host="web2"), content=GOOD.pem.decode(), textfile=str(metrics))
    lines = [line for line in metrics.read_text().splitlines() if line.startswith("slipway_certificate_verdict")]
    assert [(line.split('"')[1], line[-1]) for line in lines] == [("web1", "4"), ("web2", "0")]
    assert (second.verdict, "several hosts write" in second.warnings[0]) == ("ok", True)


def test_written_days_count_unless_a_fraction_is_written_too() -> None:
    chance = random.Random(45)
    for _ in range(40):
        days, lifetime = chance.randint(14, 70), chance.choice([6, 47, 90, 200, 398])
        text = pki.issue("a", begins=NOW, ends=NOW + lifetime * DAY).pem.decode()
        fraction = chance.choice([{}, {}, {"fraction": 0.5}])
        entry = {"text": text, "thresholds": {"warning": {"days": days}}}
        result = expiry.look(content=[entry], thresholds={"warning": fraction})
        left = min(days, lifetime * fraction.get("fraction", 1))
        assert result.certificates[0]["renew_at"] == f"{NOW + (lifetime - left) * DAY:%Y-%m-%dT%H:%M:%SZ}"
        assert not result.warnings


def test_days_for_critical_alone_count_too() -> None:
    text = pki.issue("a", begins=NOW - 38 * DAY, ends=NOW + 9 * DAY).pem.decode()
    assert expiry.look(content=text).verdict == "warning"
    assert expiry.look(content=text, thresholds={"critical": {"days": 10}}).verdict == "critical"


def test_a_missing_package_is_named_with_its_command(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "urllib3", None)
    with pytest.raises(ImportError) as raised:
        __import__("urllib3")
    assert problem(raised.value, "kubernetes").text.endswith("pip install kubernetes")
    assert problem(raised.value, "revocation").text.endswith("pip install urllib3")
    assert packages.advice(ImportError(name="cryptography.x509")).endswith("pip install --upgrade cryptography")
    assert "a bug" in problem(ImportError(name="ansible_collections.slipway"), "files").text
