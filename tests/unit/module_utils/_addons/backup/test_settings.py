# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variable slipway_backups."""

from __future__ import annotations

import random
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import settings
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

PROJECT = Path("/project")
AWS = {"bucket": "shop-backups", "region": "eu-west-1"}
OTHER = {"bucket": "shop-backups", "endpoint": "https://s3.example.com:9000", "credentials": "backup-store"}


def test_the_default_is_a_folder_with_its_key_beside_it(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_DATA_HOME", "/data")
    found = settings.read({"keep": "2w"}, "local", PROJECT)
    assert isinstance(found.store, settings.Folder)
    place = "/data/slipway-backups/project-ea0135bca5e3/local"
    assert (found.store.location, str(found.store.key_file)) == (place, f"{place}.key")
    assert settings.read({}, "local", Path("/other/project")).store != found.store
    assert (found.keep, found.objectives.rpo) == (timedelta(days=14), timedelta(minutes=1))


@pytest.mark.parametrize(
    ("value", "told"),
    [
        ({"recipient": []}, "did you mean `recipients`"),
        ({"recipients": "ada.pub"}, "recipients has the wrong type: write a list"),
        ({"keep": 35}, "with s, m, h, d or w"),
        ({"keep": "36h"}, "whole days"),
        ({"objectives": {"rpo": "0s"}}, "objectives.rpo"),
        ({"store": {"path": "s3://shop"}}, "is an address"),
        ({"store": {"region": "eu-west-1"}}, "belongs to a bucket"),
        ({"store": {**AWS, "path": "x"}}, "both path and bucket"),
        ({"store": {"bucket": "shop"}}, "store.region"),
        ({"store": {**AWS, "bucket": "s3://shop"}}, "without s3://"),
        ({"store": {**AWS, "prefix": "a/../b"}}, "store.prefix"),
        ({"store": {**AWS, "account": 1234}}, "12 digits"),
        ({"store": {**OTHER, "endpoint": "http://s3.example.com"}}, "no plain HTTP"),
        ({"store": {**OTHER, "endpoint": "https://ada:planted@s3.example.com"}}, "without login"),
        ({"store": {**OTHER, "credentials": "AKIA:planted"}}, "never its value"),
        ({"store": {**OTHER, "credentials": None}}, "needs credentials"),
        ({"store": {**OTHER, "lock": "14d"}}, "applies only to AWS"),
    ],
)
def test_a_mistake_is_named(value: dict[str, Any], told: str) -> None:
    with pytest.raises(InvalidInput, match=told) as refused:
        settings.read(value, "shop", PROJECT)
    assert "planted" not in refused.value.message


def test_any_value_is_read_or_refused() -> None:
    chance = random.Random(36)
    odd: list[Any] = [None, True, 0, -1, 1.5, "", " ", "\n", "a\0b", "~nobody-here/x", "x" * 5000, "ü", "14d\n", "999999w", "https://[", [], [None], {}, {1: 2}]
    for _ in range(1500):
        store = dict(chance.choice([{}, AWS, OTHER]))
        value: dict[str, Any] = {"store": store, "recipients": ["ada.pub"]}
        holder, option = chance.choice([(value, settings.VARIABLE), (store, settings.VARIABLE["options"]["store"])])
        holder[chance.choice(list(option["options"]))] = chance.choice([chance.choice(odd), [chance.choice(odd)]])
        try:
            settings.read(value, "shop", PROJECT)
        except InvalidInput as error:
            assert settings.NAME in error.message  # noqa: PT017  most values are refused, and some are not
