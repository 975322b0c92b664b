# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognise the programs that keep data. More replicas of one are separate copies, or damage its files."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.common import is_watched, program
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

DATABASE, BROKER, CACHE = "a database", "a message broker", "a cache"


@dataclass(frozen=True)
class Store:
    """``names``: an expression for the images' names. ``folders``: the usual places of the data.

    ``sure``: False if only a port or a setting shows the program, which a proxy or a client may have, too.
    ``declared``: the image's own VOLUME, if that is known.
    """

    kind: str
    names: str
    ports: tuple[int, ...]
    folders: tuple[str, ...] = ()
    sure: bool = True
    declared: str = ""


_STORES = (
    Store(
        DATABASE,
        r"postgres(?:ql)?|postgis|pgvector|pgvecto-rs|timescaledb|spilo|citus|paradedb|patroni",
        (5432,),
        ("/var/lib/postgresql/data", "/bitnami/postgresql", "/var/lib/pgsql/data", "/pgdata", "/home/postgres/pgdata"),
    ),
    Store(DATABASE, r"mongo(?:db)?", (27017,), ("/data/db", "/bitnami/mongodb")),
    Store(DATABASE, r"mysql|mariadb|percona", (3306,), ("/var/lib/mysql", "/bitnami/mysql", "/bitnami/mariadb")),
    Store(DATABASE, r"mssql|azure-sql-edge", (1433,), ("/var/opt/mssql",)),
    Store(DATABASE, r"clickhouse", (8123,), ("/var/lib/clickhouse", "/bitnami/clickhouse")),
    Store(
        DATABASE,
        r"elasticsearch|opensearch",
        (9200,),
        ("/usr/share/elasticsearch/data", "/usr/share/opensearch/data"),
    ),
    Store(
        DATABASE,
        r"cassandra|scylla(?:db)?",
        (9042,),
        ("/var/lib/cassandra", "/var/lib/scylla", "/bitnami/cassandra"),
    ),
    Store(DATABASE, r"cockroach(?:db)?|yugabyte|tikv|oracle-(?:xe|free)|db2", (26257, 1521)),
    Store(DATABASE, r"couchdb|couchbase|rethinkdb|arangodb|neo4j|surrealdb|documentdb|dynamodb-local", (5984, 7687)),
    Store(DATABASE, r"influxdb|questdb|qdrant|weaviate|milvus|chroma|meilisearch|typesense|solr", (6333, 8983)),
    Store(DATABASE, r"minio|seaweedfs|etcd|zookeeper", (2379, 2181)),
    Store(BROKER, r"rabbitmq|kafka|redpanda|nats|activemq|artemis|pulsar|mosquitto|emqx", (5672, 9092, 4222, 61616)),
    Store(CACHE, r"redis|valkey|keydb|dragonfly|memcached", (6379, 11211), ("/data", "/bitnami/redis/data")),
)
_BESIDE = re.compile(
    r"exporter|operator|client|cli\b|proxy|bouncer|pool|pgcat|admin|backup|dump|express|dashboards?|\bui\b|console"
    r"|router|connect|commander|insight|migrat|sentinel|controller|manager|consumer|producer|worker|\bapi\b|\bapp\b",
)
"""The name of a program that only talks to a store."""
_IDLE = re.compile(
    r"(?:\S*sh -c )?(?:\S*/)?(?:sleep \w+\Z|(?:tail|psql|pg_dump|pg_isready|mysql|mongosh|mongos|redis-cli)(?: |\Z))",
)
_OF_A_SERVER = {
    5432: re.compile(r"PGDATA\Z|POSTGRES_(?:INITDB_|HOST_AUTH_METHOD)|postgres(?: |\Z)"),
    3306: re.compile(r"(?:MYSQL|MARIADB)_(?:RANDOM_)?ROOT_PASSWORD|(?:mysqld|mariadbd)(?: |\Z)"),
    27017: re.compile(r"MONGO_INITDB_|mongod(?: |\Z)"),
    6379: re.compile(r"(?:redis|valkey)-server\b"),
}
"""The variables and commands that show as much as a declared port."""
_WITH_OWN_DATA = re.compile(
    r"prometheus|victoria-(?:metrics|logs)|pushgateway|alertmanager|loki|tempo|all-in-one|grafana(?:-oss)?|jenkins"
    r"|gitea|forgejo|gitlab-[ce]e|nexus3|sonarqube|n8n|node-red|uptime-kuma|vault|openbao|mailhog|mailpit",
)
"""Programs that keep their data in the pod unless they are set up otherwise."""
_SCHEDULER = re.compile(r"(?<![a-z])(?:(?:celery)?beat|(?:rq)?scheduler|schedule:work|crond?|supercronic|clockwork)\b")
_EMBEDDED = re.compile(r"(?i)sqlite|jdbc:(?:h2|hsqldb|derby):")


def command_of(container: Object) -> str:
    return " ".join([*(container.get("command") or []), *(container.get("args") or [])])


def store_of(container: Object) -> Store | None:
    """Return the store that a container runs: by its image, or under any name by its port and its folder."""
    image = container.get("image", "")
    name = program(image)
    if name in ("server", "community-server"):  # mssql/server
        name = image.partition("@")[0].rpartition("/")[0].rpartition("/")[2]
    if _BESIDE.search(name) or _IDLE.match(command_of(container)):
        return None
    named = (each for each in _STORES if re.search(rf"\b(?:{each.names})(?![a-z])", name.replace("_", "-")))
    found = next(named, None) or _by_signs(container, name)
    if found and found.kind == CACHE and re.search(r"appendonly[ =]yes", command_of(container)):
        return replace(found, kind=DATABASE)
    return found and _by_version(found, image)


def _by_version(store: Store, image: str) -> Store:
    """Docker's image of PostgreSQL, and those that build on it, have moved their data with version 18."""
    names = r"(?:^|library/|docker\.io/)postgres|postgis/postgis|pgvector/pgvector"
    found = re.search(rf"(?:{names}):(?:pg)?(\d\d?)\b", image)
    if not found:
        return store
    if int(found[1]) < 18:
        return replace(store, folders=("/var/lib/postgresql/data",), declared="/var/lib/postgresql/data")
    return replace(store, folders=(f"/var/lib/postgresql/{found[1]}/docker",), declared="/var/lib/postgresql")


def _by_signs(container: Object, name: str) -> Store | None:
    mounts = {one["mountPath"].rstrip("/") for one in container.get("volumeMounts") or [] if not one.get("readOnly")}
    if found := next((each for each in _STORES if mounts & {*each.folders} - {"/data"}), None):
        return found
    ports = {port["containerPort"] for port in container.get("ports") or [] if not is_watched(port)}
    said = [command_of(container), *(each["name"] for each in container.get("env") or [])]
    ports |= {port for port, sign in _OF_A_SERVER.items() if any(map(sign.match, said))}
    found = next((each for each in _STORES if ports & {*each.ports}), None)
    return found and replace(found, sure=bool(re.search(r"db\b|database", f"{container['name']} {name}")))


def stores(workload: Workload) -> list[tuple[Object, Store]]:
    """Return the containers of a lasting workload that run a store."""
    containers = workload.spec["containers"] if workload.lasting else []
    return [(one, store) for one in containers if (store := store_of(one))]


def state_of(workload: Workload) -> str:
    """Say why further replicas may harm, or return "" for a workload without state."""
    if found := stores(workload):
        return f"runs {found[0][1].kind}"
    mounts = [each for one in workload.containers for each in one.get("volumeMounts") or []]
    written = {each["name"] for each in mounts if not each.get("readOnly")}
    own = [one for one in workload.volumes if one["name"] in written and {"persistentVolumeClaim", "hostPath"} & {*one}]
    if workload.replicas <= 1 and own:
        return "keeps data on a volume"
    if workload.kind == "StatefulSet":
        return "is a StatefulSet"
    return _alone(workload) if workload.replicas <= 1 else ""


def _alone(workload: Workload) -> str:
    """Say why a workload with a single pod may have to stay so."""
    if (workload.object["spec"].get("strategy") or {}).get("type") == "Recreate":
        return "is set never to run twice"
    for one in workload.spec["containers"]:
        started = f"{command_of(one)} {program(one.get('image', ''))}"
        values = " ".join(str(each.get("value")) for each in one.get("env") or [])
        if _WITH_OWN_DATA.fullmatch(program(one.get("image", ""))) or _EMBEDDED.search(f"{started} {values}"):
            return "may keep data in its pod"
        if _SCHEDULER.search(f"{workload.name} {started}"):
            return "may start each scheduled job once in each pod"
    return ""
