# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A small web site with a front page, assets and links, and the changes that a next version may bring."""

from __future__ import annotations

import json
import random
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler
from socket import create_connection
from types import SimpleNamespace
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import asking, visiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import Survey
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from support.serving import serving

HTML = {"Content-Type": "text/html; charset=utf-8"}
NOT_FOUND = (404, b"<h1>No such page</h1>", HTML)
REQUEST = Request("shop.localhost", "/", "/", 8000)
_TYPES = {"css": "text/css", "js": "text/javascript", "png": "image/png"}
_TAGS = {
    "css": '<link rel="stylesheet" href="{}">',
    "js": '<script src="{}"></script>',
    "png": '<img src="{}" alt="">',
}


def html(text, status=200):
    return status, text.encode(), HTML


def redirect(location, status=302, **headers):
    return status, b"", {"Location": location, **headers}


def flaky(response, share, seed, failure=(500, b"oops", HTML)):
    chance = random.Random(seed)
    return lambda: failure if chance.random() < share else response


class Site:
    """``pages``: by path, a response or a function that returns one. ``other``: the response for any other path."""

    def __init__(self, pages, other=NOT_FOUND):
        self.pages, self.other, self.asked = pages, other, []

    @classmethod
    def of(cls, *paths, text="Shop"):
        """Return a site whose front page refers to these paths, which all work."""
        pages, tags = {}, []
        for path in paths:
            suffix = path.partition("?")[0].rpartition(".")[2]
            tags.append(_TAGS.get(suffix, '<a href="{}">more</a>').format(path))
            pages[path] = (200, b"content", {"Content-Type": _TYPES[suffix]}) if suffix in _TYPES else html(path)
        return cls({"/": html(f"<h1>{text}</h1>{''.join(tags)}"), **pages})

    def having(self, pages, other=None):
        return Site(self.pages | pages, other or self.other)

    def take(self, path, headers, body):
        return html("only GET", 405)

    def answer(self, path, headers=None):
        self.asked.append(path)
        response = self.pages.get(path, self.other)
        return response() if callable(response) else response


@contextmanager
def in_a_pod(monkeypatch):
    """Yield an asker whose only pod serves ``server.site``, and that server."""
    server = SimpleNamespace(site=None, headers=None)

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            self.respond(server.site.take(self.path, self.headers, self.rfile.read(int(self.headers["Content-Length"]))))

        def do_GET(self):
            server.headers = self.headers
            self.respond(server.site.answer(self.path, self.headers))

        def respond(self, response):
            status, body, headers = response
            if status:
                self.send_response(status)
                for name, value in {"Content-Length": len(body), **headers}.items():
                    self.send_header(name, str(value))
                self.end_headers()
                self.wfile.write(body)

        def log_message(self, *_):
            pass

    pod = {"metadata": {"name": "shop"}, "status": {"conditions": [{"type": "Ready", "status": "True"}]}}
    subject = SimpleNamespace(deployment={"metadata": {"name": "shop"}}, pods=[pod])
    with serving(Handler) as url:
        monkeypatch.setattr(asking.forward, "to_pod", lambda *_: create_connection(("127.0.0.1", urlsplit(url).port)))
        cluster = SimpleNamespace(client=SimpleNamespace(find=lambda *_, **__: []))
        yield asking.Asker(cluster, "shop", None, subject_of=lambda *_: subject), server


@contextmanager
def visitor(monkeypatch, sample):
    """Yield a function that visits a site, and returns the survey. It has the ``server`` and the ``asker``."""
    monkeypatch.setattr(visiting, "SAMPLE", sample)
    with in_a_pod(monkeypatch) as (asker, server):

        def visit(site, earlier=None, links=True, request=REQUEST):
            server.site = site
            survey = visiting.visit(visit.asker, "shop", [request], links, earlier)
            assert Survey.from_json(json.loads(json.dumps(survey.to_json()))) == survey
            return survey

        visit.server, visit.asker = server, asker
        yield visit
