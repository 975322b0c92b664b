# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The images that ``init`` knows, and what each becomes."""

from __future__ import annotations

import re
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.slugs import slug

RESOURCE, PROXY, TOOL, SERVER, BASE = "resource", "proxy", "tool", "server", "base"


@dataclass(frozen=True)
class Known:
    """``names``: an expression for the name without its registry and owner.

    ``type``: of the resource. ``port``, ``user``, ``writable``: those of a program that runs from this image.
    """

    kind: str
    names: str
    type: str = ""
    port: int = 0
    extension: str = ""
    user: int = 0
    writable: tuple[str, ...] = ()


TABLE = (
    Known(RESOURCE, "postgres(ql)?(-.*-c\\d+s)?|pgautoupgrade", "postgres", 5432),
    Known(RESOURCE, "pgvector", "postgres", 5432, "vector"),
    Known(RESOURCE, "postgis", "postgres", 5432, "postgis"),
    Known(RESOURCE, "mysql(-server)?|mariadb|percona(-server)?", "mysql", 3306),
    Known(RESOURCE, "redis(mod|-stack(-server)?)?|valkey|keydb|dragonfly", "redis", 6379),
    Known(RESOURCE, "rabbitmq", "amqp", 5672),
    Known(RESOURCE, "minio", "s3", 9000),
    Known(PROXY, "nginx-unprivileged", port=8080, user=101),
    Known(PROXY, "nginx|openresty", port=80, user=101, writable=("/var/cache/nginx", "/var/run")),
    Known(PROXY, "httpd", port=80, writable=("/usr/local/apache2/logs",)),
    Known(PROXY, "caddy", port=80, writable=("/data", "/config")),
    Known(PROXY, "traefik|haproxy|envoy|nginx-proxy|acme-companion|certbot|cloudflared"),
    Known(
        TOOL,
        "adminer|pgadmin4?|pgweb|phpmyadmin|redis-commander|redisinsight|mongo-express|mailhog|mailpit|maildev"
        "|mailcatcher|smtp4dev|mc|watchtower|portainer(-ce)?|dozzle|pgbouncer|ngrok|wait|wait-for-it",
    ),
    Known(
        SERVER,
        "mongo(db)?(-community-server)?|elasticsearch|opensearch|kibana|logstash|memcached|(cp-)?kafka|(cp-)?zookeeper"
        "|redpanda|nats|cassandra|couchdb|neo4j|clickhouse(-server)?|influxdb|timescaledb(-ha)?|cockroach|solr"
        "|meilisearch|typesense|qdrant|keycloak|localstack|azure-sql-edge|(eclipse-)?mosquitto|etcd|consul|vault"
        "|prometheus|grafana|loki|jaeger|zipkin",
    ),
    Known(BASE, "php", writable=("/var/run/apache2", "/var/lock/apache2")),
    Known(BASE, "node|python|golang|ruby|openjdk|eclipse-temurin|amazoncorretto|maven|gradle|bun|deno"),
    Known(BASE, "alpine|busybox|debian|ubuntu"),
)
UNKNOWN = Known("", "")
USERS = {"node": 1000, "bun": 1000, "nobody": 65534, "nonroot": 65532, "www-data": 33, "nginx": 101}
"""The users that base images bring."""


def name_of(image: str) -> str:
    return image.partition("@")[0].rpartition("/")[2].partition(":")[0].lower()


def ends_with(image: str, name: str) -> bool:
    """Tell whether the image's name ends with these whole words: `shop_api` ends with `api`, and `rapi` does not."""
    return _words(name_of(image)).endswith(_words(name))


def contains(image: str, name: str) -> bool:
    """Tell whether the image's name has these whole words anywhere."""
    return _words(name) in _words(name_of(image))


def is_named_in(image: str, text: str) -> bool:
    """Tell whether a text has the image's name as the end of a repository, and not as a folder or a part of a word."""
    return bool(re.search(rf"(?i)(?<![\w.-]){re.escape(name_of(image))}(?![\w./-])", text))


def _words(name: str) -> str:
    return f"-{slug(name)}-"


def known(image: str) -> Known:
    return next((each for each in TABLE if re.fullmatch(each.names, name_of(image))), UNKNOWN)


def is_helper(image: str) -> bool:
    """Tell whether an image is a server or a tool, and so no application."""
    return known(image).kind in (SERVER, TOOL)
