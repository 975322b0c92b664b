# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Extensions, from score.yaml to a real server of version 17."""

from __future__ import annotations

import random
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.ensure import Request, Result, ensure
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import Binding, Policy, Server
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import Info, gather
from support import kube_api, postgres, score

SCORE = "apiVersion: score.dev/v1b1\nmetadata: {name: shop}\ncontainers: {web: {image: .}}\nresources:\n  db: {type: postgres, params: %s}\n"
TRUSTED = ["pg_trgm", "citext", "uuid-ossp", "hstore", "unaccent"]


def read(folder: Path, params: str, *provided: dict[str, object]) -> Info:
    return gather([score.write(folder, SCORE % params)], "shop", "example.org", folder, provided)


def test_the_role_gets_the_list(tmp_path: Path) -> None:
    assert read(tmp_path, "{extensions: [pg_trgm, uuid-ossp]}").resources["postgres"][0]["extensions"] == ["pg_trgm", "uuid-ossp"]
    assert "extensions" not in read(tmp_path, "{extensions: []}").resources["postgres"][0]


def test_a_database_of_the_inventory_gets_none_and_says_so(tmp_path: Path) -> None:
    found = read(tmp_path, "{extensions: [citext]}", {"type": "postgres", "outputs": {"host": "db.example.org"}})
    assert [text for text in found.warnings if "citext" in text]


@pytest.mark.parametrize(
    "params", ["{extensions: pg_trgm}", "{extension: [a]}", "{extensions: ['a; DROP']}", "{extensions: [PostGIS]}", "{extensions: [{a: b}]}"]
)
def test_a_mistake_is_refused_with_its_line(tmp_path: Path, params: str) -> None:
    with pytest.raises(InvalidInput, match=r"score.yaml:5:\d+"):
        read(tmp_path, params)


@dataclass
class Platform:
    server: postgres.Server
    client: Client
    user: str

    def __call__(self, script: str) -> str:
        return self.server.sql(script, self.user)

    def accepts(self, username: str, password: str, database: str) -> bool:
        return True

    def ensure(self, wanted: dict[Binding, list[str]], dry_run: bool = False) -> Result:
        policy = Policy(admin_extensions=("vector", "earthdistance"))
        return ensure(Request(tuple(wanted), Server("host", 5432, "pem"), policy, extensions=wanted), self.client, self, dry_run)

    def owners(self, database: str) -> dict[str, str]:
        found = self.server.sql("SELECT extname, extowner::regrole FROM pg_extension WHERE extname <> 'plpgsql'", database=database)
        return dict(line.split("|") for line in found.splitlines())


@pytest.fixture(scope="module")
def server() -> Iterator[postgres.Server]:
    with postgres.unpacked(17) as programs, postgres.home() as home, postgres.serving(programs, home) as running:
        running.sql("CREATE ROLE master LOGIN CREATEROLE CREATEDB; GRANT CONNECT ON DATABASE postgres TO master")
        yield running


@pytest.fixture
def platform(server: postgres.Server, tmp_path: Path) -> Iterator[Platform]:
    with kube_api.running() as api:
        yield Platform(server, Client(connect(api.kubeconfig(tmp_path))), "postgres")


@pytest.mark.parametrize("user", ["postgres", "master"])
def test_a_shared_database_gets_the_extensions_of_all_its_services_and_loses_none(platform: Platform, user: str) -> None:
    platform.user, dice, wished = user, random.Random(user), set()
    services = [Binding(f"{user}-{name}", "db", "shop", id="one") for name in "ab"]
    for _ in range(3):
        wanted = {binding: dice.choices(TRUSTED, k=2) for binding in services}
        planned = platform.ensure(wanted, dry_run=True)
        assert platform.ensure(wanted).statements == planned.statements
        wished |= {name for names in wanted.values() for name in names}
        assert platform.owners(f"{user}_a_db") == dict.fromkeys(wished, f"{user}_a_db_owner")
        assert not platform.ensure(wanted).changed


def test_the_administrator_creates_an_allowed_extension_and_the_service_uses_it(platform: Platform) -> None:
    platform.ensure({Binding("near", "db", "shop"): ["vector", "earthdistance"]})
    assert platform.owners("near_db") == {"vector": "postgres", "earthdistance": "postgres", "cube": "near_db_owner"}
    assert platform.server.sql("SELECT '[0,3]'::vector <-> '[4,0]'", "near_db_a", "near_db") == "5"


def test_all_lacking_extensions_are_named_before_any_change(platform: Platform) -> None:
    with pytest.raises(InvalidInput, match=r"(?s)lack.db needs .*pg_trgn.*17 lacks; did you mean .pg_trgm.*postgis.*file_fdw.*postgres_admin_extensions"):
        platform.ensure({Binding("lack", "db", "shop"): ["citext", "pg_trgn", "postgis", "file_fdw"]})
    assert platform("SELECT count(*) FROM pg_roles WHERE rolname LIKE 'lack%'") == "0"
