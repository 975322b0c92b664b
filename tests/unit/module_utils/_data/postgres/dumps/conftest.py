# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A server of version 17, with a service's database: as its superuser, and as the master user of the simulated RDS."""

from __future__ import annotations

import os
import socket
import threading
from collections.abc import Iterator

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import catalog, plan, scram
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.programs import Programs
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import Binding, Credential, Policy
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import Login
from support import postgres
from support.dumps import Machine, Shop

from simulator.world.ca import CertificateAuthority
from simulator.world.postgres import configuration
from simulator.world.postgres.server import Server

LEGACY = """\
CREATE ROLE old; CREATE ROLE reader; CREATE DATABASE legacy OWNER old;
\\connect legacy
CREATE EXTENSION pg_stat_statements;
CREATE FUNCTION watch() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END';
CREATE EVENT TRIGGER watch ON sql_drop EXECUTE FUNCTION watch();
SET ROLE old;
CREATE SCHEMA ext; CREATE EXTENSION citext SCHEMA ext; CREATE EXTENSION pg_trgm;
CREATE TYPE ext.mood AS ENUM ('fine');
CREATE TABLE post (id serial PRIMARY KEY, body text, mail ext.citext);
INSERT INTO post (body) VALUES (E'Grüße;\\nGRANT ALL ON post TO x;\\n\\\\.\\n'), (NULL);
CREATE INDEX ON post USING gin (body gin_trgm_ops);
CREATE FUNCTION ext.two() RETURNS int LANGUAGE sql BEGIN ATOMIC SELECT 1; SELECT 2; END;
CREATE MATERIALIZED VIEW posts AS SELECT count(*) FROM post;
SELECT lo_from_bytea(4711, 'large');
CREATE PUBLICATION feed FOR TABLE post;
GRANT SELECT ON post TO reader; ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO reader;
"""


@pytest.fixture(scope="session")
def machine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    folder = tmp_path_factory.mktemp("dumps")
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    with postgres.unpacked(17) as programs:
        server, authority = Server(programs, folder / "server", "127.0.0.1", port), CertificateAuthority(folder / "ca")
        server.make()
        for name, file in zip(("server.crt", "server.key"), authority.files("127.0.0.1"), strict=True):
            server.put(name, file.read_bytes())
        server.put("postgresql.conf", configuration.server(configuration.Applied({"fsync": "off"}, True), "127.0.0.1", port, server.sockets).encode())
        server.put("pg_hba.conf", configuration.access(force_ssl=True).encode())
        try:
            server.start(threading.Event())
            server.run(configuration.roles(17, "master", scram.verifier("secret", os.urandom(16)), "") + LEGACY)
            inside = Programs(["env", f"PATH={programs.folder}:/usr/bin:/bin", f"PGHOST={server.sockets}", f"PGPORT={port}", "LC_ALL=C.UTF-8"])
            yield Machine(inside, Login(configuration.ADMIN, port=port), Login("master", "secret", "127.0.0.1", port, str(authority.ca_file)))
        finally:
            server.stop()


@pytest.fixture(params=["superuser", "master"])
def shop(machine: Machine, request: pytest.FixtureRequest) -> Shop:
    admin, binding = machine.psql(getattr(machine, request.param)), Binding(f"shop{os.urandom(4).hex()}", "db", "shop")
    login = Credential(binding.logins[0], "password")
    admin(plan.plan(catalog.look(admin, {}), [binding], {binding.secret: login}, Policy(), os.urandom).script())
    service = machine.psql(admin.login.of(login.username, login.password, binding.database))
    service("CREATE EXTENSION citext; CREATE TABLE before AS SELECT 'whole' AS data;\n")
    return Shop(machine, admin, service)
