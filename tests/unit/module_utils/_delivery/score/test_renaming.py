# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A renamed service keeps the names of its data, whatever follows."""

from __future__ import annotations

import json
import random
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.resources import Resource, shared
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from support import score

RESOURCES = {"files": {"type": "volume"}, "key": {"type": "secret"}, "db": {"type": "postgres"}, "jobs": {"type": "amqp"}}


def service(folder, name, renamed_from=None, resources=("files",)):
    metadata = {"name": name, "slipway": {"secrets": ["TOKEN"]} if "key" in resources else {}}
    data = {"apiVersion": "score.dev/v1b1", "metadata": metadata, "containers": {"web": {"image": "."}}}
    return score.write(folder / name, json.dumps(data | {"resources": {each: RESOURCES[each] for each in resources}})) | {"renamed_from": renamed_from}


def info(*services, released):
    return gather(services, "shop", "example.org", Path(), [], released=released)


def stored(found):
    used = [shared([Resource(**each) for each in found.resources[kind]], {}, kind)[0] for kind in ("postgres", "amqp")]
    return {each["name"] for each in found.resources["secret"]} | {each.secret for one in used for each in one.values()}


@pytest.mark.parametrize("seed", range(5))
def test_data_keeps_its_names_through_any_renames(tmp_path, seed):
    choose, names = random.Random(seed), ["shop", "store", "till", "market"]
    name, released = "shop", {}
    for step in range(8):
        old, name = name, choose.choice(names) if step else name
        line = old if old != name else None
        found = info(service(tmp_path, name, line, RESOURCES), released=released)
        assert stored(found) == {"shop-key", "shop-token.own", "shop-db", "shop-jobs"}
        assert [each["service"] for each in found.resources["postgres"]] == [name], "the server admits the new name"
        assert not [text for text in found.warnings if "renamed_from" in text]
        rendered = score.render([service(tmp_path, name, line)], images=score.images(*names), released=released)
        assert score.only(rendered, "PersistentVolumeClaim")["metadata"]["name"] == "shop-files"
        released = rendered.services


def test_a_late_line_takes_no_data_away(tmp_path):
    found = info(service(tmp_path, "store", "shop", ["db"]), released={"store": {}})
    assert stored(found) == {"store-db"}
    assert any("call the service shop for one run" in text for text in found.warnings)


def test_a_misspelt_earlier_name_gets_a_warning(tmp_path):
    assert any("did you mean `shop`" in text for text in info(service(tmp_path, "store", "shpo"), released={"shop": {}}).warnings)


@pytest.mark.parametrize(
    ("listed", "released", "message"),
    [
        ({"store": "shop", "shop": None}, {"shop": {}}, "still listed"),
        ({"store": "store"}, {}, "still listed"),
        ({"store": "shop", "till": "shop"}, {"shop": {}}, "till would get the data of store"),
        ({"store": None, "shop": None}, {"store": {"origin": "shop"}}, "shop would get the data of store.*choose another name"),
        ({"store": "Shop_1"}, {}, "not the name of a service"),
    ],
)
def test_no_service_gets_the_data_of_another(tmp_path, listed, released, message):
    with pytest.raises(InvalidInput, match=message):
        info(*(service(tmp_path, name, old) for name, old in listed.items()), released=released)
