# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""envFile, the audit and GitOps files find generated passwords of every alphabet, and let the same settings pass."""

from __future__ import annotations

import base64
import json
import random
import re
import string
from pathlib import Path
from urllib.parse import quote
from xml.sax.saxutils import escape

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import plain_text
from ansible_collections.slipway.platform.plugins.module_utils._base import detector
from ansible_collections.slipway.platform.plugins.module_utils._base.detector import Level
from ansible_collections.slipway.platform.plugins.module_utils._base.document import dotenv
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Waivers
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import credentials
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import SECRET_VERSIONS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import env_file
from support.audit import judged, listed, thing, workload

LETTERS = string.ascii_letters + string.digits
ALPHABETS = (
    string.digits,
    string.ascii_lowercase,
    string.ascii_uppercase,
    "0123456789abcdef",
    LETTERS,
    LETTERS + "+/",
    LETTERS + "-_",
    LETTERS + "./",
    LETTERS + "!@#$%^&*()",
    LETTERS + string.punctuation,
    string.punctuation,
    "äöüßéñабвгд密码あ" + string.digits,
)
NAMES = re.findall(
    r"\S+",
    """
    DB_PASSWORD MYSQL_PWD DB_PASSWORD_PROD PGPASSWORD SMTP_PASS SECRET_KEY_BASE APP_KEY N8N_ENCRYPTION_KEY apiKey
    JWT_SECRET GITHUB_TOKEN spring.datasource.password AWS_SECRET_ACCESS_KEY GPG_PASSPHRASE API_KEY_2 DBPASS
    SITE_PASSWORD RECAPTCHA_SITE_SECRET RECORD_ENCRYPTION_PRIMARY_KEY DB_PASSWORT DB_PSW
    """,
)
FILES = (
    lambda value: f"db:\n  password: {json.dumps(value, ensure_ascii=False)}\n",
    lambda value: json.dumps({"db": {"user": "a", "password": value}}, separators=(",", ":")),
    lambda value: f"[db]\nuser=a\ndb.password={value}\n",
    lambda value: f"<db><password>{escape(value)}</password></db>",
    lambda value: f'<property name="db.password" value="{escape(value, {chr(34): "&quot;"})}"/>',
    lambda value: f"<name>fs.secret.key</name>\n<value>{escape(value)}</value>",
    lambda value: f"port 6379\nrequirepass {json.dumps(value, ensure_ascii=False)}\n",
    lambda value: f"CREATE ROLE a LOGIN PASSWORD '{value.replace(chr(39), '')}';",
    lambda value: f"postgres://a:{quote(value, safe='')}@db/a",
    lambda value: f"-Xmx1g -Ddb.password={value}",
)
SETTINGS = re.findall(
    r"\S+",
    """
    ALLOW_EMPTY_PASSWORD=yes MAX_TOKEN=4096 DB_PASSWORD=vault:secret/data/db#password PASSWORD_FILE=/run/Db1
    DB_PASSWORD=/run/secrets/db TOKEN_URL=https://login/token TOKEN_TTL=15m PASSWORD_MIN_LENGTH=12 BYPASS=cache
    PWD=/app SECRET_NAME=shop-db TLS_SECRET=web-tls PUBLIC_KEY=MFkwEwYHKoZIzj0CAQ SORT_KEY=created_at
    TOKENIZER=cl100k_base AUTH=oidc API_KEY=op://shop/api/key PASSWORD_ENCRYPTION=scram-sha-256
    AWS_ACCESS_KEY_ID=abc123 KEYCLOAK_REALM=shop TLS_KEY=tls.key
    DB_PASSWORD=arn:aws:secretsmanager:eu-west-1:1:secret:db API_TOKEN= MAX_TOKENS=100000 AUTH_PASSWORD_RESET=mail
    AUTH_PASSWORD_BROKER=users PASSWORD_HASH_ALGO=pbkdf2 CHUNK_TOKEN=512 EOS_TOKEN=<|end|> TOKEN_MODEL=gpt-4o-2024-08
    PRIMARY_KEY=id_v2_a1 ROUTING_KEY=orders.eu.v1 CORS_HEADERS=X-Requested-With,X-B3-TraceId JWT_ALGORITHM=HS256
    SENTRY_DSN=https://0f1e2d3c4b5a69788796a5b4c3d2e1f0@sentry.example.org/45 LEADER_ELECTION_KEY=shop
    DB_PASSWORD=%%env_PG_PASSWORD%% API_TOKEN=SECRET[vault.token] TIKTOKEN_CACHE=a1b2c3d4e5 CSRF_TOKEN=fetch
    SERVICE_AUTH=login:8080 S3_KEY=exports/2024/01/a.csv GPG_KEY=0123456789ABCDEF0123456789ABCDEF01234567
    """,
)


def passwords(seed: int, count: int) -> list[str]:
    chance = random.Random(seed)
    return ["".join(chance.choices(each, k=chance.randint(10, 44))) for each in ALPHABETS for _ in range(count)]


def verdicts(folder: Path, name: str, value: str) -> list[bool]:
    """Tell for each user of the detector whether it objects. None may show the value."""
    (folder / ".env").write_bytes(dotenv.written({name: value}))
    score = {"metadata": {"slipway": {"envFile": ".env"}}, "containers": {"web": {"image": "."}}}
    one = workload(env=[{"name": name, "value": value}])
    said = [env_file.read(score, folder).problems, judged(listed(one), "secrets-outside").facts[0].fix]
    chart = {"name": "mail", "values": {"auth": {name: value}}}
    for leaks in (plain_text.in_manifests([one], []), plain_text.in_charts([chart], [])):
        said.append([str(problem) for leak in leaks for problem in leak.problems(Waivers())])
    assert len(value) < 10 or value not in repr(said)
    return list(map(bool, said))


def test_all_find_passwords_of_every_alphabet(tmp_path: Path) -> None:
    chance = random.Random(1)
    tried = [(chance.choice(NAMES), value) for value in [*passwords(1, 12), "k7Qv(2mXz9Lp", "{x7[Lp", "/Zk3v8Qm2+L"]]
    tried += [("JWT_SECRET", "123456"), ("SSH_KEY", "k7Qv2mXz9Lp4"), ("DB_PASSWORD_USER", "k7Qv2mXz9Lp4")]
    assert [pair for pair in tried if not all(verdicts(tmp_path, *pair))] == []


def test_all_let_settings_pass(tmp_path: Path) -> None:
    assert [line for line in SETTINGS if any(verdicts(tmp_path, *line.split("=", 1)))] == []


def test_passwords_are_found_in_files_and_arguments() -> None:
    missed = []
    for value in passwords(2, 10):
        objects = [thing("v1", "ConfigMap", "c", data={"file": write(value)}) for write in FILES]
        objects += [workload(args=args) for args in (["--requirepass", value], [f"--db-password={value}"])]
        header = {"name": "Authorization", "value": f"Bearer {value}"}
        objects.append(workload(livenessProbe={"httpGet": {"httpHeaders": [header]}}))
        missed += [one for one in objects if not any(each.shape or each.level for each in credentials.find(one))]
    assert missed == []


@pytest.mark.parametrize(
    ("text", "level"),
    [
        ("password: ${DB_PASSWORD:hunter2}", Level.NAMED),
        ("mysqladmin ping -uroot -phunter2", Level.NAMED),
        ("redis-cli -h a -a hunter2 ping", Level.NAMED),
        ("curl -u ada:hunter2 http://a", Level.NAMED),
        ("define('DB_PASSWORD', 'hunter2');", Level.NAMED),
        ("- name: DB_PASSWORD\n  value: hunter2", Level.NAMED),
        ("password: |\n  hunter2", Level.NAMED),
        ("password: >2+\n  hunter2", Level.NAMED),
        ("pass: |2-\n  $(DB_PASS)", Level.NO),
        ("{password: hunter2}", Level.NAMED),
        ('mysqladmin ping -uroot -p"${MYSQL_ROOT_PASSWORD}"', Level.NO),
        ('redis-cli -a "$password" ping; export TOKEN=$(cat /run/token)', Level.NO),
        ('[[ -n "${PASSWORD:-}" ]] && PASSWORD="$(< "${PASSWORD_FILE}")"', Level.NO),
        ("password: {{ .Values.password | quote }}\ntoken: !secret token", Level.NO),
        ('{"token":null,"password":{"type":"string"},"secret":""}', Level.NO),
        ('{"password": "Enter your password"}', Level.NO),
        ("# the token: ask Ada\nsecret: {name: db}\nproxy_pass http://a;", Level.NO),
        ('up{secret=~"a.*"} and token == other', Level.NO),
        ("password: ${DB_PASSWORD}\ntoken: ${env:TOKEN}\na: {secret: ${SECRET}}", Level.NO),
        ('password="${!name}"; token=${LINE#token:}; password=$(cat "$FILE")', Level.NO),
        ("proxy_cache_path /a keys_zone=cache:10m;", Level.NO),
        ('{"password": "Passwort", "newPassword": "Wähle ein neues Passwort"}', Level.NO),
        ('{"password": "hunter2", "newPassword": "Choose a new password"}', Level.NAMED),
        ('proxy_set_header Authorization "Basic YWRhOmh1bnRlcjI=";', Level.NAMED),
        ('''password "#{ENV['PASSWORD']}"''', Level.NO),
        ("CREATE USER a PASSWORD :'pw'; UPDATE a SET password = crypt(password, salt);", Level.NO),
        ('echo "Waiting for secret: login"\nAPI_KEY="<replace with API key>"\nsecret: web-tls', Level.NO),
        ('echo "password: hunter2" > settings.yml', Level.NAMED),
        ('jwt_key: "-----BEGIN PUBLIC KEY-----\\nMFkwEwYH\\n-----END PUBLIC KEY-----"', Level.NO),
        ("psql --no-password shop; docker login --password-stdin a", Level.NO),
    ],
)
def test_a_script_or_file_counts_by_its_literal_values(text: str, level: Level) -> None:
    assert detector.in_text("file", text) is level


PLACES_OF_KEYS = (
    ("COSMOS_PRIMARY_KEY", "{}"),
    ("DEVOPS_PAT", "{}"),
    ("PINATA_JWT", "eyJhbGci.{}.a"),
    ("OTLP_HEADERS", "x-team={},x-dataset=shop"),
    ("SOURCE", "https://{}@git.example.org/shop.git"),
    ("MAILER", "sendgrid://SG.a.{}@default"),
    ("MAPS", "https://maps.example.org/js?v=3&key={}"),
    ("CHAT", "https://discord.com/api/webhooks/1122/{}"),
    ("CHAT", "https://api.telegram.org/bot1122:{}/sendMessage"),
    ("HTTP_PROXY", "ada:{}@proxy.example.org:3128"),
    ("MODEL", "sk-{}"),
    ("DATABASE", "jdbc:oracle:thin:shop/{}@db:1521/XE"),
)
LINES_OF_PROGRAMS = (
    ("userlist.txt", '"shop" "{}"'),
    (".pgpass", "db:5432:*:shop:{}"),
    (".netrc", "machine example.org\n login shop\n password {}"),
    ("fluent-bit.conf", "[OUTPUT]\n  HTTP_Passwd {}\n"),
    ("haproxy.cfg", "stats auth admin:{}"),
    ("users.acl", "user shop on >{} ~* +@all"),
    ("sentinel.conf", "sentinel auth-pass main {}"),
    ("Caddyfile", "dns route53 {{\n  secret_access_key {}\n}}"),
    ("init.sql", "ALTER ROLE shop\n  WITH LOGIN\n  PASSWORD '{}';"),
    ("run", "mc alias set s3 http://minio:9000 admin {}"),
    ("run", "rabbitmqctl add_user shop {}"),
    ("run", "sqlcmd -S db -U sa -P {}"),
)


def test_a_key_is_found_under_a_name_that_does_not_tell(tmp_path: Path) -> None:
    chance = random.Random(3)
    keys = ["7" + "".join(chance.choices(each, k=chance.randint(32, 60))) for each in (LETTERS, "0123456789abcdef") * 3]
    tried = [(name, form.format(key)) for key in keys for name, form in PLACES_OF_KEYS]
    pem = b"-----BEGIN PRIVATE KEY-----\nMIIE"
    tried += [("ACCOUNT", base64.b64encode(b" " * shift + pem).decode()) for shift in range(3)]
    assert [pair for pair in tried if not all(verdicts(tmp_path, *pair))] == []


def test_the_lines_of_programs_count_unless_they_have_a_variable() -> None:
    plain = [value for value in passwords(4, 3) if value.isalnum()]
    for value, level in (*((each, Level.NAMED) for each in ("hunter2", *plain)), ("${PASSWORD}", Level.NO)):
        texts = [(file, line.format(value)) for file, line in LINES_OF_PROGRAMS]
        assert [pair for pair in texts if detector.in_text(*pair) is not level] == []


def test_a_reader_that_copies_values_suspects_weak_and_unknown_ones() -> None:
    assert all(detector.suspected(name, value) for name in (*NAMES, "REDIS_AUTH") for value in (None, "shop", "$A"))
    harmless = [("USE_TOKEN", "true"), ("TOKEN_URL", None), ("TOKEN_HOST", "login"), ("CORS_HEADERS", None)]
    assert [pair for pair in harmless if detector.suspected(*pair)] == []


def test_the_versions_of_secrets_are_no_credentials() -> None:
    one = workload()
    one["spec"]["template"]["metadata"]["annotations"] = {SECRET_VERSIONS: "shop-api-key=33cc9a,shop-jwt-secret=11aa"}
    assert (list(plain_text.in_manifests([one], [])), judged(listed(one), "secrets-outside").facts[0].good) == ([], True)


def test_a_vague_name_leaves_a_doubt_unless_the_value_is_generated() -> None:
    assert [detector.named("STRIPE_KEY", value) for value in ("shop", "k7Qv2mXz9Lp4")] == [Level.PERHAPS, Level.NAMED]
