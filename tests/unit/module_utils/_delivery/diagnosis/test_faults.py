# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The faults that a start shows. Each printed fix, merged into score.yaml, must give a valid service."""

import json
import random
import re
import subprocess
import textwrap
import time
from dataclasses import replace
from ipaddress import ip_address
from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import shortened
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis import image, report, serving
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis.sight import Folder, HostReplies, Sight
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import listeners
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.judge import Answer
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.listeners import Listener, Sockets
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import validate
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import merged
from support import score
from support.shop import SCORE

PROBED = SCORE.replace("{image: .}", "{image: ., readinessProbe: {httpGet: {path: /up, port: 8000}}}")
IMAGES = {"shop": {"reference": f"localhost:5001/shop@sha256:{0:064}", "tag": "a"}}
PASSWORD = "planted-password"


@pytest.fixture(scope="module")
def sight(tmp_path_factory):
    item = score.write(tmp_path_factory.mktemp("trial") / "shop", PROBED)
    manifests = score.render([item], images=IMAGES, bindings=[], gateway=score.GATEWAY).definitions
    (template,) = (manifest["spec"]["template"] for manifest in manifests if manifest["kind"] == "Deployment")
    return Sight(template, "web", "web", manifests, resources={"db": "postgres"}, ports=[8000])


def said(sight, log="", cause="", **facts):
    return "\n".join(report.lines("shop", report.faults(replace(sight, log=log.splitlines(), **facts), cause)))


def blocks(text):
    return [yaml.safe_load(textwrap.dedent(block)) for block in re.findall(r"score.yaml:\n((?: {6}.*\n?)+)", text)]


def sockets(*listening, connecting=()):
    def ends(addresses):
        return [Listener(ip_address(host), int(port)) for host, port in (text.split(":") for text in addresses)]

    return Sockets(ends(listening), ends(connecting))


@pytest.mark.parametrize(
    ("log", "folder"),
    [
        ("OSError: [Errno 30] Read-only file system: '/app/logs/app.log'", "/app/logs"),
        ("    os.mkdir('logs')\nPermissionError: [Errno 13] Permission denied: 'logs'", "<WORKDIR>/logs"),
        ("    open(path, 'w')\nOSError: [Errno 30] Read-only file system: '/var/lib/app/pid'", "/var/lib/app"),
        ('2026/12/26 10:00:00 [emerg] 1#1: mkdir() "/var/cache/nginx/client_temp" failed (30: Read-only file system)', "/var/cache/nginx/client_temp"),
        ('nginx: [emerg] open() "/run/nginx.pid" failed (13: Permission denied)', "/run"),
        ("Error: EROFS: read-only file system, mkdir '/app/.next/cache'", "/app/.next/cache"),
        ("2026/12/26 10:00:00 open /data/db: read-only file system", "/data"),
        ("mkdir uploads: permission denied", "<WORKDIR>/uploads"),
        ("mkdir: cannot create directory \u2018/srv/a.d\u2019: Read-only file system", "/srv/a.d"),
        ("/entry.sh: line 3: /etc/app/app.conf: Read-only file system", "/etc/app"),
        ("/usr/lib/ruby/fileutils.rb:406:in `mkdir': Read-only file system @ dir_s_mkdir - /rails/tmp/pids (Errno::EROFS)", "/rails/tmp/pids"),
        ("java.io.FileNotFoundException: /opt/app/logs/out (Permission denied)", "/opt/app/logs"),
        ("Warning: file_put_contents(/var/www/cache/a.php): Failed to open stream: Permission denied in /var/www/index.php on line 3", "/var/www/cache"),
    ],
)
def test_a_refused_write_gets_both_ways_to_keep_its_folder(sight, log, folder):
    lasting, temporary = blocks(said(sight, f"starting\n{log}\nexit"))
    assert list(lasting["containers"]["web"]["volumes"]) == [folder]
    assert temporary == {"metadata": {"slipway": {"writable": {folder: "100Mi"}}}}


@pytest.mark.parametrize(
    "line",
    [
        "psycopg.errors.InsufficientPrivilege: permission denied for table post",
        "exec /app/start: permission denied",
        "/bin/sh: 1: /app/start: Permission denied",
        "listen tcp :80: bind: permission denied",
        "OSError: [Errno 30] Read-only file system: '/tmp/a/b'",
        "GET /admin 403",
        "Listening on http://localhost:8000, timeout 30",
        "dial tcp 127.0.0.1:8000: connect: connection refused",
    ],
)
def test_other_lines_show_no_fault(sight, line):
    assert said(sight, line) == ""


@pytest.mark.parametrize(
    ("owner", "mode", "settings", "handover"),
    [(65532, 0o755, {}, False), (0, 0o777, {}, False), (1000, 0o755, {"user": 1000}, False), (0, 0o755, {}, True)],
)
def test_no_mount_hides_the_files_of_the_image(sight, owner, mode, settings, handover):
    folders = {".": Folder("/srv/app", owner, mode, True)}
    text = said(sight, "open app.pid: read-only file system", folders=folders)
    lasting, writable = blocks(text)
    assert list(lasting["containers"]["web"]["volumes"]) == ["/data"]
    assert writable["metadata"]["slipway"] == {"readOnlyRootFilesystem": False, **settings}
    assert ("RUN chown -R 65532 /srv/app" in text) == handover


def test_the_script_describes_the_folders_of_an_image(sight, tmp_path):
    (tmp_path / "kept").mkdir()
    (tmp_path / "kept").chmod(0o750)
    (tmp_path / "kept/.gitkeep").touch()
    (tmp_path / "code here").mkdir()
    (tmp_path / "code here/main.py").touch()
    paths = ["kept", f"{tmp_path}/code here", "kept/a/$(b)"]
    pod = sight.pod | {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a", "namespace": "b", "uid": "c"}}
    _, _, script, *words = image.manifest(pod, sight.spec, paths, "busybox")["spec"]["containers"][0]["command"]
    run = subprocess.run(["sh", "-c", script.partition("\n")[2], *words], cwd=tmp_path, capture_output=True, check=True)
    kept, code, missing = image.parse(run.stdout.decode(), paths).values()
    assert (kept.path, kept.mode, kept.has_files, code.has_files) == (f"{tmp_path}/kept", 0o750, False, True)
    assert (missing.path, missing.mode, missing.has_files) == (f"{tmp_path}/kept/a/$(b)", 0o750, False)


def test_a_full_folder_gets_a_larger_size(sight):
    pod = sight.pod | {"status": {"message": 'Usage of EmptyDir volume "tmp" exceeds the limit "64Mi". '}}
    assert blocks(said(sight, pod=pod)) == [{"metadata": {"slipway": {"writable": {"/tmp": "256Mi"}}}}]


NO_TLS = 'FATAL: no pg_hba.conf entry for host "10.1.0.9", user "shop", database "shop", no encryption'
URL = f"postgres://shop:{PASSWORD}@database:5432/shop"
FAULTS = [
    ({"sockets": sockets("0.0.0.0:3000")}, "listens on port 3000, not on 8000", "targetPort: 3000"),
    ({"sockets": sockets("127.0.0.1:3000")}, "listens only on 127.0.0.1, port 3000", "port: 3000"),
    ({"sockets": sockets("127.0.0.1:8000"), "variables": {"BIND": "localhost:8000"}}, "only on", "BIND: 0.0.0.0:8000"),
    ({"sockets": sockets()}, "nothing listens", "startupProbe"),
    ({"sockets": sockets("0.0.0.0:8000", connecting=["192.0.2.7:443"])}, "blocks the call", "address: 192.0.2.7"),
    ({"log": "HTTPSConnectionPool(host='api.example.com', port=443): timed out"}, "blocks", "address: api.example.com"),
    ({"log": "dial tcp 192.0.2.7:587: i/o timeout"}, "blocks the call to 192.0.2.7, port 587", "port: 587"),
    ({"log": "Error: getaddrinfo EAI_AGAIN api.example.com"}, "can't resolve api.example.com", "port: 443"),
    ({"log": "dial tcp: lookup redis on 10.96.0.10:53: no such host"}, "no host redis", "type: redis"),
    ({"log": "java.net.UnknownHostException: mysqldb"}, "no host mysqldb", "${resources.mysql.uri}"),
    ({"log": 'could not translate host name "db" to address'}, "no host db", "DATABASE_URL: ${resources.db.uri}"),
    ({"variables": {"DSN": URL}}, "no host database (from DSN)", "DSN: ${resources.db.uri}"),
    ({"variables": {"REDIS_HOST": "cache"}}, "no host cache", "REDIS_HOST: ${resources.redis.host}"),
    ({"log": "Error: connect ECONNREFUSED 127.0.0.1:6379"}, "port 6379 of its own pod", "REDIS_URL"),
    ({"log": 'connection to server at "localhost" (::1), port 5432 failed: Connection refused'}, "5432", "db.uri"),
    ({"log": "Connection to localhost:5432 refused. Check the hostname"}, "port 5432 of its own pod", "db.uri"),
    ({"log": NO_TLS}, "accepts only TLS", "PGSSLMODE: verify-full"),
    ({"sent_plain_text": True, "variables": {"DB_SSL": "false"}}, "accepts only TLS", "DB_SSL: 'true'"),
    ({"log": NO_TLS, "variables": {"PGSSLMODE": "verify-full"}}, "accepts only TLS", "remove `sslmode=disable`"),
    ({"log": "Error: self-signed certificate in certificate chain"}, "does not trust", "/bindings/db/ca.crt"),
    ({"log": 'error: relation "posts" does not exist'}, "lacks a table", "migrate:"),
    ({"log": "error: failed to load the env file", "folders": {".": Folder("/app", 0, 0, True)}}, "a file .env", "/app/.env"),
    ({"cause": "OOMKilled"}, "more memory than its limit of 256Mi", "memory: 1024Mi"),
    ({"log": "java.lang.OutOfMemoryError: Java heap space"}, "more memory", "memory: 1024Mi"),
    ({"log": "PermissionError: [Errno 13] Permission denied: '//.cache'"}, "write to /.cache", "HOME: /tmp"),
    ({"log": "sqlite3.OperationalError: unable to open database file"}, "SQLite", "type: volume"),
    ({"log": "chown: changing ownership of '/data': Operation not permitted"}, "needs root", "command:"),
    ({"log": "open /app.pid: read-only file system"}, "write to /.", "let it write to /tmp"),
    ({"replies": HostReplies("shop.localhost", 400, 200)}, "refuses its host name", "${resources.dns.host}"),
    ({"replies": HostReplies("a.b", 400, 400), "variables": {"MY_HOSTS": "x"}}, "most likely", "MY_HOSTS: ${"),
]


@pytest.mark.parametrize(("facts", "cause", "line"), FAULTS)
def test_each_fix_gives_a_valid_service(sight, tmp_path, facts, cause, line):
    text = said(sight, **facts)
    assert cause in text
    assert line in text
    assert PASSWORD not in text
    with_database = merged(yaml.safe_load(PROBED), {"resources": {"db": {"type": "postgres"}}})
    for block in blocks(text):
        item = score.write(tmp_path / "shop", yaml.safe_dump(merged(with_database, block)))
        assert validate.load([validate.Source(Path(item["source"], "score.yaml"))])


def test_faults_in_one_log_are_reported_together(sight):
    dice = random.Random(95)
    logged = [row for row in FAULTS if list(row[0]) == ["log"] and "does not trust" not in row[1]]
    for _ in range(30):
        chosen = dice.sample(logged, 3)
        lines = [*(facts["log"] for facts, _, _ in chosen), *["at main (index.js:3)"] * dice.randrange(30)]
        dice.shuffle(lines)
        text = said(sight, "\n".join(lines))
        assert [cause for _, cause, _ in chosen if cause not in text] == []


WRITES = [
    "mkdir {0}: read-only file system",
    "cannot start: open {0}/a.db: read-only file system",
    "    os.makedirs(folder)\nPermissionError: [Errno 13] Permission denied: '{0}'",
    "    with open(name, 'wb') as file:\nPermissionError: [Errno 13] Permission denied: '{0}/a'",
    "OSError: [Errno 30] Read-only file system: '/srv/a.txt' -> '{0}/a.txt'",
    "Error: EACCES: permission denied, mkdir '{0}'",
    "mkdir: can't create directory '{0}': Read-only file system",
    "touch: cannot touch '{0}/a': Permission denied",
    "/entry.sh: 4: cannot create {0}/a: Read-only file system",
    "    return open_func(self.baseFilename, self.mode,\nOSError: [Errno 30] Read-only file system: '{0}/out'",
    "[Error: EROFS: read-only file system, open '{0}/a'] {{\n  errno: -30,\n  code: 'EROFS',",
    "bash: line 1: {0}/pid: Read-only file system",
    "Errno::EROFS (Read-only file system @ rb_sysopen - {0}/a):",
    "java.nio.file.AccessDeniedException: {0}\n\tat java.base/java.nio.file.Files.createDirectory(Files.java:700)",
    "System.IO.IOException: Read-only file system : '{0}'\n   at System.IO.FileSystem.CreateDirectory(String path)",
]


def wrappings(message):
    """Return a message as the usual formats of logs have it, beside the path of a request."""
    fields = {"level": "error", "url": "/page/a", "err": {"message": message}, "path": "/page/b"}
    with_stack = shortened(json.dumps(fields | {"stack": "x" * 9000}), 2000)
    pairs = f"level=error path=/page/a err={json.dumps(message)} referer=/page/b"
    return [message, json.dumps(fields), with_stack, pairs]


def test_advice_has_the_whole_path_of_the_error_or_else_the_line_is_quoted(sight):
    dice = random.Random(105)
    plain, odd = ["uploads", "bind", "a-b_c", "directory", "bücher"], ["user uploads", "it's", "a:b", "a (1)", "${x}"]
    for form in WRITES:
        for name in (*dice.sample(plain, 2), *odd):
            folder = f"/app/{name}"
            for log in wrappings(form.format(folder)):
                text = said(sight, log)
                advised = re.findall(r"may not write to (.*)\.", text)
                assert ("leave a doubt" in text) != bool(advised), (log, text)
                assert advised == [folder] or (name in odd and not advised and folder in text), (log, text)


def test_a_folder_with_a_space_gives_a_valid_service(sight, tmp_path):
    fixes = blocks(said(sight, "OSError: [Errno 30] Read-only file system: '/app/user uploads'"))
    assert fixes[1] == {"metadata": {"slipway": {"writable": {"/app/user uploads": "100Mi"}}}}
    for block in fixes:
        item = score.write(tmp_path / "shop", yaml.safe_dump(merged(yaml.safe_load(PROBED), block)))
        assert validate.load([validate.Source(Path(item["source"], "score.yaml"))])


@pytest.mark.parametrize(
    "line",
    [
        "PermissionError: [Errno 13] Permission denied: '/etc/ssl/private/site.key'",
        "Error: EACCES: permission denied, open '/app/settings.json'",
        "cannot open database: read-only file system",
        "mkdir failed: permission denied",
        "Error: EROFS: read-only file system, unlink '/app/state'",
        "saving /api/orders: Read-only file system (os error 30)",
        "POST /upload failed: Read-only file system (os error 30)",
        'open() "/srv/.env" failed (2: No such file or directory), request: "GET /.env HTTP/1.1"',
    ],
)
def test_a_line_that_leaves_a_doubt_is_quoted(sight, line):
    assert said(sight, line).splitlines()[1:] == [f"    | {line}"]


def test_no_text_of_a_visitor_becomes_advice(sight):
    texts = [facts["log"] for facts, _, _ in FAULTS if list(facts) == ["log"]] + [WRITES[0].format("/admin")]
    for text in texts:
        records = [
            f'192.0.2.1 - - [04/Jan/2027:10:00:00 +0000] "GET / HTTP/1.1" 200 5 "-" "{text}"',
            f"Not Found: /a {text}",
            f"Forbidden (Permission denied): /a {text}",
            json.dumps({"msg": "request", "agent": text}),
            f'msg="request" agent={json.dumps(text)}',
        ]
        for record in records:
            assert not [fault for fault in report.faults(replace(sight, log=[record])) if fault.fixes], record
    assert said(sight, "Forbidden (Permission denied): /admin/orders/") == ""


def test_a_missing_env_file_is_no_fault_once_the_program_serves(sight):
    assert said(sight, "failed to load .env\n" + "GET / 500\n" * 3) == ""


def test_a_hostile_log_is_data(sight):
    dice = random.Random(95)
    words = ["permission denied", "/a\x1b[2J", "'", "lookup ", "no such host", "::1", "refused", " ", "chown", "9" * 30]
    log = "\n".join("".join(dice.choices(words, k=120))[:1000] for _ in range(100))
    began = time.process_time()
    assert all(line.isprintable() for line in said(sight, log).splitlines())
    assert time.process_time() - began < 5


def test_connections_that_wait_are_read_from_the_table():
    table = " 0: 00000000:1F40 00000000:0000 0A\n 1: 0A00010A:A001 070200C0:01BB 02\n 2: 0A00010A:A002 070200C0:0050 01"
    assert listeners.parse(table) == sockets("0.0.0.0:8000", connecting=["192.0.2.7:443"])


@pytest.mark.parametrize(
    ("location", "cause"),
    [
        ("http://shop.example.com/login", "takes HTTPS requests for HTTP"),
        ("https://shop.example.com/", "takes HTTPS requests for HTTP"),
        ("http://localhost:3000/login", "sends its users to localhost"),
        ("/login", ""),
        ("https://shop.example.com/login", ""),
        ("http://[", ""),
    ],
)
def test_a_redirect_that_leads_astray(location, cause):
    answer = Answer(Request("shop.example.com", "/", "/", 8000), None, "", 302, location=location)
    causes = [fault.cause for fault in serving.misleading_redirect(answer, "web")]
    assert [cause in own for own in causes] == ([True] if cause else [])


def test_a_writable_root_is_set_for_the_service_and_its_migration(tmp_path):
    text = SCORE.replace("drainSeconds: 1", "readOnlyRootFilesystem: false, migrate: {command: [a]}")
    rendered = score.render([score.write(tmp_path / "shop", text)], images=IMAGES, bindings=[], gateway=score.GATEWAY)
    pods = [item["spec"]["template"]["spec"] for item in rendered.definitions if item["kind"] in ("Deployment", "Job")]
    assert [pod["containers"][0]["securityContext"]["readOnlyRootFilesystem"] for pod in pods] == [False, False]
