# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The line of score.yaml that a failed pod gets as its hint, for the messages of common programs."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.writable import next_step


def pod(component: str = "service", **folders: str) -> dict[str, Any]:
    paths = {"tmp": "/tmp", **{f"writable-{name}": f"/{name}" for name in folders}}
    sizes = {"tmp": "64Mi", **{f"writable-{name}": size for name, size in folders.items()}}
    mounts = [{"name": name, "mountPath": path} for name, path in {**paths, "binding-db": "/bindings/db"}.items()]
    volumes = [{"name": name, "emptyDir": {"sizeLimit": size}} for name, size in sizes.items()]
    labels = {"app.kubernetes.io/managed-by": "slipway", "app.kubernetes.io/component": component}
    return {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "web", "volumeMounts": mounts}], "volumes": volumes}}


@pytest.mark.parametrize(
    ("log", "folder"),
    [
        ("OSError: [Errno 30] Read-only file system: '/app/logs/app.log'", "/app/logs"),
        ("    os.mkdir('logs')\nPermissionError: [Errno 13] Permission denied: 'logs'", "<WORKDIR>/logs"),
        ("    open(path, 'w')\nOSError: [Errno 30] Read-only file system: '/var/lib/app/pid'", "/var/lib/app"),
        ("PermissionError: [Errno 13] Permission denied: '//.cache'", "/.cache"),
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
        ("sqlite3.OperationalError: unable to open database file", "<folder>"),
        ("chown: changing ownership of '/data': Operation not permitted", "<folder>"),
    ],
)
def test_the_hint_has_the_folder(log: str, folder: str) -> None:
    assert f"`writable: {{/old: 1Gi, {folder}: 100Mi}}`" in next_step(pod(old="1Gi"), "web", "", ["starting", *log.splitlines(), "exit"])


@pytest.mark.parametrize(
    "line",
    [
        "psycopg.errors.InsufficientPrivilege: permission denied for table post",
        "exec /app/start: permission denied",
        "/bin/sh: 1: /app/start: Permission denied",
        "listen tcp :80: bind: permission denied",
        "OSError: [Errno 30] Read-only file system: '/bindings/db/a'",
        "GET /admin 403",
    ],
)
def test_other_refusals_get_no_such_hint(line: str) -> None:
    assert next_step(pod(), "web", "", [line]) == ""


def test_only_services_have_a_score_yaml() -> None:
    assert next_step(pod("database"), "web", "", ["mkdir /data: read-only file system"]) == ""


def test_a_full_folder_gets_a_larger_size() -> None:
    assert "`writable: {/tmp: 256Mi}`" in next_step(pod(), "", 'Usage of EmptyDir volume "tmp" exceeds the limit "64Mi". ', [])


def test_the_root_is_never_proposed() -> None:
    assert "/ can't be made writable" in next_step(pod(), "web", "", ["open /app.pid: read-only file system"])
