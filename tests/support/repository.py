# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A git repository with a clone, and git's own HTTP server for it."""

from __future__ import annotations

import base64
import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler
from pathlib import Path

from support.serving import serving

_ALONE = {"PATH": os.environ["PATH"], "GIT_CONFIG_GLOBAL": os.devnull, "GIT_CONFIG_NOSYSTEM": "1"}


class Repository:
    def __init__(self, folder: Path) -> None:
        self.origin, self.clone = folder / "config.git", folder / "cluster-config"
        self.clone.mkdir()
        self.git("init", "--quiet", "--bare", "--initial-branch=main", str(self.origin))
        self.git("init", "--quiet", "--initial-branch=main")
        self.git("remote", "add", "origin", str(self.origin))

    def git(self, *arguments: str) -> str:
        who = ("-c", "user.name=ada", "-c", "user.email=ada@localhost")
        return subprocess.run(["git", "-C", self.clone, *who, *arguments], env=_ALONE, capture_output=True, text=True, check=True).stdout.strip()

    def commit(self, message: str = "state") -> str:
        """Commit all changes, if there are any. Return the newest commit."""
        self.git("add", "--all")
        if self.git("status", "--porcelain"):
            self.git("commit", "--quiet", "--message", message)
        return self.git("rev-parse", "HEAD")

    def push(self, message: str = "state") -> str:
        commit = self.commit(message)
        self.git("push", "--quiet", "--set-upstream", "origin", "main")
        return commit

    @contextmanager
    def served(self, login: str) -> Iterator[str]:
        """Give the URL from which git http-backend answers those who have the login, ``name:password``."""
        root = self.origin.parent

        class Handler(BaseHTTPRequestHandler):
            def _serve(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
                if self.headers.get("Authorization") != f"Basic {base64.b64encode(login.encode()).decode()}":
                    self.send_error(401)
                    return
                path, _, query = self.path.partition("?")
                cgi = {"GIT_PROJECT_ROOT": str(root), "GIT_HTTP_EXPORT_ALL": "1", "PATH_INFO": path, "QUERY_STRING": query, "REQUEST_METHOD": self.command}
                cgi["CONTENT_TYPE"] = self.headers.get("Content-Type", "")
                answer = subprocess.run(["git", "http-backend"], input=body, env=_ALONE | cgi, capture_output=True, check=False).stdout
                status = answer[len(b"Status: ") :].partition(b"\r")[0] if answer.startswith(b"Status: ") else b"200 OK"
                self.wfile.write(b"HTTP/1.0 " + status + b"\r\n" + answer)

            do_GET = do_POST = _serve  # noqa: N815  names of the standard library

            def log_message(self, format: str, *args: object) -> None:
                pass

        with serving(Handler) as url:
            yield f"{url}/{self.origin.name}"
