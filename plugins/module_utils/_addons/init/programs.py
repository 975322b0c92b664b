# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that ``init`` knows to keep all data. Each expression must fit the whole command."""

from __future__ import annotations

import re
from collections.abc import Sequence
from enum import Enum


class Kind(Enum):
    """``OWN``: a program of the application, whose purpose only its place in a command tells."""

    HARMLESS = "harmless"
    MIGRATION = "migration"
    SERVER = "server"
    OWN = "own"
    UNKNOWN = "unknown"


def _options(switches: str, with_value: str = "(?!)") -> str:
    return rf"(?: (?:--?(?:{switches})|--?(?:{with_value})[= ]\S+))*"


_ANY = r"(?: .*)?"
_DJANGO = r"(?:manage\.py|django(?:-admin)?)"
_OF_DJANGO = _options("no-?input|run-syncdb|fake-initial|skip-checks|v[0-3]", "database|settings|v|verbosity")
_FLASK = rf"flask{_options('(?!)', 'app|A|e|env-file')}"
_OF_PHP = _options("force|isolated|n|q|no-(?:interaction|ansi)|allow-no-migration|all-or-nothing|v+", "env|database")
_OF_NODE = _options("force", "schema|config|knexfile|env|d|dataSource|url|migrations-path|m")
_OF_FLYWAY = _options("(?!)", "url|user|password|locations|schemas|configFiles|connectRetries|baselineOnMigrate")
_OF_A_TOOL = _options("wait|no-dump-schema|verbose", "path|source|database|dir|url|u|d|env|database-url|changelog-file")
_OF_A_CLIENT = r"(?: -[hpuaP] \S+| -\S+)*+"
_MIGRATIONS = (
    rf"{_DJANGO} migrate(?:_schemas)?{_OF_DJANGO}(?: \w+)?{_OF_DJANGO}",
    rf"(?:{_FLASK}|manage\.py) db upgrade(?: heads?)?|aerich upgrade",
    rf"alembic{_options('(?!)', 'c|config|n|name')} upgrade heads?",
    r"(?:rails|rake)(?: db:(?:migrate|prepare|create))+(?: RAILS_ENV=\w+)?",
    rf"(?:artisan migrate|console doctrine:migrations:migrate){_OF_PHP}",
    rf"(?:prisma migrate deploy|sequelize(?:-cli)? db:migrate|drizzle-kit migrate|payload migrate){_OF_NODE}",
    rf"(?:knex{_OF_NODE} migrate:(?:latest|up)|(?:typeorm[\w-]*|ace){_OF_NODE} migration:run){_OF_NODE}",
    rf"(?:(?:node-pg|db)-migrate up|mikro-orm migration:up){_OF_NODE}",
    rf"flyway{_OF_FLYWAY} migrate{_OF_FLYWAY}",
    rf"(?:(?:migrate|dbmate){_OF_A_TOOL} up|dbmate{_OF_A_TOOL} migrate|liquibase{_OF_A_TOOL} update){_OF_A_TOOL}",
    rf"goose{_OF_A_TOOL}(?: (?:postgres|mysql|pgx) \S+)? up",
    rf"(?:atlas migrate apply|sqlx migrate run|diesel migration run|tern migrate){_OF_A_TOOL}",
    r"mix ecto\.(?:migrate|create)|\S+ eval \w+\.Release\.migrate(?:\(\))?|dotnet ef database update",
)
_SERVERS = (
    r"gunicorn|uvicorn|hypercorn|daphne|granian|uwsgi|waitress(?:-serve)?|streamlit run|fastapi (?:run|dev)|sanic",
    rf"http\.server|{_FLASK}(?: --debug)? run|{_DJANGO} (?:run|runserver\w*|runworker|rq(?:worker|scheduler)|qcluster)",
    rf"{_DJANGO} (?:run_huey|process_tasks|db_worker|rundramatiq|procrastinate worker)",
    rf"celery{_options('q', 'A|app|b|broker|workdir|config')} (?:worker|beat|flower)",
    r"rq worker(?:-pool)?|rqworker|rqscheduler|dramatiq|huey_consumer(?:\.py)?|arq|taskiq (?:worker|scheduler)",
    r"puma|unicorn|rackup|passenger start|falcon|rails s(?:erver)?|sidekiq|good_job start|clockwork|shoryuken",
    r"(?:rake|rails) (?:jobs:work|resque:(?:work|scheduler)|solid_queue:start)(?! [^A-Z-])",
    r"artisan (?:serve|octane:\w+|horizon|queue:(?:work|listen)|schedule:(?:work|run)|reverb:start)",
    r"console messenger:consume|php-fpm[\d.]*|php -S|frankenphp (?:run|php-server)|heroku-php-\w+",
    r"nginx|apache2-foreground|httpd(?:-foreground)?|apache2?ctl|caddy (?:run|file-server)|serve|http-server",
    r"(?:next|nuxt|nuxi|nest|astro|strapi|react-scripts|remix|gatsby|docusaurus) (?:start|dev|develop|preview|serve)",
    r"vite(?: (?:dev|preview|serve))?(?! [^-])|remix-serve|react-router-serve|(?:ng|vue-cli-service|webpack) serve",
    r"webpack-dev-server|pm2-runtime|mix phx\.server|catalina\.sh run",
    r"(?:mvnw? spring-boot:run|gradlew? bootRun)(?! [^-])",
)
_HARMLESS = (
    rf"(?:sed|ln){_ANY}",  # the file that they replace is judged like that of a redirection
    r"(?:echo|printf|true|false|:|test|\[\[?|set|unset|export|local|readonly|declare|shift|exit|return|break|continue"
    r"|read|cd|pwd|sleep|wait|umask|ulimit|shopt|getopts|mkdir|touch|chown|chmod|chgrp|cat|ls|grep|head|tail|cut|tr"
    r"|wc|date|id|whoami|hostname|uname|dirname|basename|readlink|realpath|which|type|command -v|nproc|seq|expr"
    rf"|printenv|envsubst|getent|pg_isready|wait-port|wait-on){_ANY}",
    rf"nc(?: \S+)* -\w*z\w*{_ANY}|(?:mysqladmin|redis-cli){_OF_A_CLIENT} ping{_OF_A_CLIENT}",
    r"rm(?: -[rf]+)?(?: (?:\S+\.(?:pid|sock)|\S*tmp/pids/\S*))+|find \S+(?: -(?:name|type) \S+| -print| -quit)*",
    rf"{_DJANGO} (?:collectstatic|compilemessages|compress|check|createcachetable|wait_for_db|showmigrations){_ANY}",
    r"(?:rails|rake) assets:precompile|artisan (?:(?:config|route|view|event):(?:cache|clear)|optimize|storage:link)",
    rf"console (?:cache:(?:clear|warmup)|assets:install){_OF_PHP}|{_FLASK} translate compile",
    rf"(?:prisma generate|(?:next|nest|nuxt|vite|astro|remix) build|tsc){_ANY}",
    r"(?:npm|pnpm|yarn|bundle|composer) (?:ci|install|check)(?: -\S+)*",
)
_TABLE = {
    Kind.MIGRATION: re.compile("|".join(_MIGRATIONS)),
    Kind.SERVER: re.compile(rf"(?:{'|'.join(_SERVERS)}){_ANY}"),
    Kind.HARMLESS: re.compile("|".join(_HARMLESS)),
}
_WRAPPER = re.compile(
    r"(?:exec|command|env|time|nohup|thrust|cross-env|ddtrace-run|opentelemetry-instrument|newrelic-admin run-program"
    r"|bundle exec|(?:poetry|pipenv|pdm|rye|hatch) run|(?:npm|pnpm|yarn) (?:exec|dlx)(?: --)?|docker-php-entrypoint"
    r"|jemalloc\.sh"
    r"|(?:gosu|su-exec|timeout) [^-\s]\S*|uv run(?: --(?:no-[\w-]+|frozen|locked))*"
    r"|(?:npx|bunx|tini(?:-static)?|dumb-init|setpriv|catatonit)(?: -\S+)*"
    r"|(?:dotenv|dotenvx run|doppler run|wait-for(?:-it)?(?:\.sh)?)(?: (?!-- )\S+)* --"
    r"|dockerize(?: -(?:wait|timeout|template) \S+)+) ",
)
_WAITS = re.compile(r"wait-for(?:-it)?(?:\.sh)?(?: (?!--(?: |\Z))\S+)*|dockerize(?: -(?:wait|timeout|template) \S+)+")
_REPLACES = re.compile(r"sed(?: \S+)* (?:-\w*i|--in-place).*|ln(?: \S+)* (?:-\w*f|--force).*")
LAUNCHERS = re.compile(rf"{_DJANGO}|artisan|console|rails|rake|ace|mvnw|gradlew|wait-for(?:-it)?(?:\.sh)?")
"""These files lie in the application, but are a framework's: their arguments say what they do."""
_LONGEST = 2000


def _line(words: Sequence[str]) -> str:
    """A program counts by its name, without folder and version. A space in a word must not look like a further one."""
    name = re.sub(r"(?<=\w)@[\w.^~-]+\Z", "", words[0].rpartition("/")[2])
    return " ".join(re.sub(r"\s", "_", word) or "_" for word in (name, *words[1:]))


def kind(words: Sequence[str]) -> Kind:
    line = _line(words)
    if len(line) > _LONGEST:
        return Kind.UNKNOWN
    if _WAITS.fullmatch(line):
        return Kind.HARMLESS
    return next((known for known, pattern in _TABLE.items() if pattern.fullmatch(line)), Kind.UNKNOWN)


def replaced(words: Sequence[str]) -> Sequence[str]:
    """Return the file that a command of the kind ``HARMLESS`` replaces, if any."""
    return words[-1:] if _REPLACES.fullmatch(_line(words)) else ()


def wrapped(words: Sequence[str]) -> Sequence[str]:
    """Return the command that a program such as `bundle exec` starts; nothing if it is no such program."""
    wrapper = _WRAPPER.match(_line(words)[:_LONGEST])
    rest = words[wrapper[0].count(" ") :] if wrapper else ()
    return () if rest and rest[0].startswith("-") else rest
