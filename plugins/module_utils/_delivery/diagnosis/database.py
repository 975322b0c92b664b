# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out why a program can't use its database, although it reaches it. Pure functions."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis.sight import Fault, Fix, Sight, of_slipway
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.semantics import BINDING_ROOT

# PostgreSQL says "SSL off" up to version 13 (src/backend/libpq/auth.c).
_PLAIN_TEXT = re.compile(r"no pg_hba\.conf entry for host.{0,300}(?:no encryption|SSL off)")
_UNKNOWN_CA = re.compile(
    r"self.signed certificate|unable to verify the first certificate|unable to get local issuer"
    r"|signed by unknown authority|root certificate file .{0,200} does not exist|PKIX path building failed",
    re.IGNORECASE,
)
_NO_TABLE = re.compile(r"relation \S+ does not exist|no such table|[Tt]able \S+ (?:doesn't|does not) exist")
_SWITCH = re.compile(r"(?i)(?:\A|_|PG)(?:SSL|TLS)")
_OFF = ("0", "false", "off", "no", "none", "disable", "disabled")


def has_refused(server_log: Sequence[str], address: str) -> bool:
    """Tell whether the log of PostgreSQL has a connection without TLS from this address."""
    return any(f'"{address}"' in line and _PLAIN_TEXT.search(line) for line in server_log)


def faults(sight: Sight) -> Iterator[Fault]:
    database = sight.resource_of("postgres")
    if database and (sight.sent_plain_text or any(map(_PLAIN_TEXT.search, sight.messages))):
        yield Fault("PostgreSQL accepts only TLS, but the program connects without it", [_with_tls(sight, database)])
    elif database and any(map(_UNKNOWN_CA.search, sight.messages)):
        yield Fault("the program does not trust a certificate", [_with_ca(sight, database)])
    service = parts.service_of(sight.pod)
    migrates = any(item["kind"] == "Job" and parts.service_of(item) == service for item in sight.manifests)
    if not migrates and any(map(_NO_TABLE.search, sight.messages)):
        migration = of_slipway(migrate={"command": ["PROGRAM", "ARGUMENT"]})
        fixes = [Fix("With the command that creates the tables", migration)]
        own_file = [Fix("Let its start command create them: a migration can't reach a file of the pod")]
        has_server = database or sight.resource_of("mysql")
        yield Fault("the database lacks a table, and the service has no migration", fixes if has_server else own_file)


def _with_tls(sight: Sight, database: str) -> Fix:
    """A value may hold a password, so no fix repeats one."""
    variables = sight.variables
    addresses = [name for name, value in variables.items() if re.search(r"(?i)ssl(?:mode)?=(?:disable|false)", value)]
    if addresses:
        outputs = {name: "jdbc" if variables[name].startswith("jdbc:") else "uri" for name in addresses}
        lines = {name: f"${{resources.{database}.{output}}}" for name, output in outputs.items()}
        return Fix("", sight.in_container(variables=lines))
    switches = [name for name, value in variables.items() if _SWITCH.search(name) and value.lower() in _OFF]
    turned_on = {name: "require" if variables[name].lower().startswith("disable") else "true" for name in switches}
    of_drivers = {"PGSSLMODE": "verify-full", **_trust(database)}
    missing = {name: value for name, value in of_drivers.items() if name not in variables}
    in_source = "remove `sslmode=disable` or `ssl: false` from its source or its settings"
    if not turned_on and "PGSSLMODE" not in missing:
        return Fix(f"PGSSLMODE asks for TLS, so the program itself switches it off: {in_source}")
    return Fix(f"First {in_source}, if they have it. Then", sight.in_container(variables=missing | turned_on))


def _with_ca(sight: Sight, database: str) -> Fix:
    missing = {name: path for name, path in _trust(database).items() if name not in sight.variables}
    if missing:
        return Fix("If it is that of PostgreSQL", sight.in_container(variables=missing))
    return Fix(f"If it is that of PostgreSQL, let its driver read {_trust(database)['PGSSLROOTCERT']}")


def _trust(database: str) -> dict[str, str]:
    return dict.fromkeys(("PGSSLROOTCERT", "NODE_EXTRA_CA_CERTS"), f"{BINDING_ROOT}/{database}/ca.crt")
