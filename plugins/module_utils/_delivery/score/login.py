# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Guard the routes of a service with the company's login (``metadata.slipway.login``).

A proxy in each pod, oauth2-proxy, stands between the gateway and the service. It sends people without a session to the login, and tells the service who they
are in the headers X-Forwarded-User, -Email, -Preferred-Username and -Groups, which it removes from all requests. This is the same behind every gateway.
roles/ingress/files/login adds the rules for claims, mail addresses and many groups to it.
"""

from __future__ import annotations

import json
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import configuration, outside
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Manifest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.inputs import Login
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import LOGIN, LOGIN_PORT

AMOUNTS = {"limits": {"cpu": "1", "memory": "128Mi"}, "requests": {"cpu": "10m", "memory": "32Mi"}}
_FOLDER = "/etc/login"
_SESSION = "12h"  # a person who leaves a group loses access with the session
_TABS = 25  # each unfinished login has a cookie of some 300 bytes; an Application Load Balancer takes 16 KiB of cookies


def guard(context: Context) -> Login | None:
    """Return the login that guards the service; None if anybody may use it. Raise ``InvalidInput`` if the gateway has none."""
    if context.workload.login is None or context.gateway is None:
        return None
    if context.gateway.login is None:
        cause = f"service {context.name} is guarded by a login, for which the gateway has no current proxy"
        raise InvalidInput(f"{cause}; run the ingress role first (`site.yml --tags ingress`)")
    return context.gateway.login


def config_maps(context: Context) -> list[Manifest]:
    """Create the proxy's configuration, in TOML: its texts, lists and truth values are written as in JSON."""
    login = guard(context)
    if login is None:
        return []
    lines = "".join(f"{name} = {json.dumps(value, ensure_ascii=False)}\n" for name, value in _settings(context, login).items())
    files = {"login.cfg": lines, "required-claims.json": json.dumps(login.required_claims, sort_keys=True)}
    contents = {"data": files | ({"ca.crt": login.ca} if login.ca else {})}
    return [configuration.config_map(context, f"{context.name}-{LOGIN}", contents)]


def _settings(context: Context, login: Login) -> dict[str, Any]:
    """Return the options of oauth2-proxy. Its own pages are below the path of the routes, since the gateway sends nothing else here."""
    route = context.routes[0]  # validation has ensured that all have the same port and path
    path = route.path.rstrip("/")
    return {
        "provider": "oidc",
        "oidc_issuer_url": login.issuer_url,
        "client_id": login.client_id,
        "client_secret_file": f"{_FOLDER}/client",
        "cookie_secret_file": f"{_FOLDER}/cookie",
        "provider_ca_files": [f"{_FOLDER}/ca.crt"] if login.ca else [],
        "scope": " ".join(("openid", *login.scopes)),
        "oidc_groups_claim": login.groups_claim,
        "oidc_email_claim": "sub",  # oauth2-proxy refuses people without this claim; our additions put the address back
        "allowed_groups": list(context.workload.login or ()),
        "email_domains": ["*"],
        "code_challenge_method": "S256",
        "insecure_oidc_skip_nonce": False,
        "skip_provider_button": True,
        "http_address": f"0.0.0.0:{LOGIN_PORT}",
        "reverse_proxy": True,  # network policies admit only the gateway
        "upstreams": [f"http://127.0.0.1:{route.port.target}/"],
        "upstream_timeout": f"{route.seconds}s",
        "proxy_prefix": f"{path}/oauth2",
        "ping_path": f"{path}/oauth2/ping",
        "ready_path": f"{path}/oauth2/ready",
        "cookie_name": "__Secure-login",
        "cookie_path": path or "/",
        "cookie_samesite": "lax",
        "cookie_csrf_per_request": True,
        "cookie_csrf_per_request_limit": _TABS,
        "cookie_expire": _SESSION,
        "session_cookie_minimal": True,
        "pass_basic_auth": False,
        "pass_user_headers": True,
        "request_logging": False,  # the gateway has a log of its own, without the codes in the addresses of a login
        "banner": "-",
        "footer": "-",
    }


def volumes(context: Context) -> list[Manifest]:
    """Join the configuration and the secrets in a folder."""
    if guard(context) is None:
        return []
    secrets = {output: context.provided_secret(LOGIN, output).secret for output in configuration.LOGIN_SECRETS}
    sources = [
        *({"configMap": {"name": each["metadata"]["name"]}} for each in config_maps(context)),
        *({"secret": {"name": secret, "items": [{"key": "value", "path": output}]}} for output, secret in secrets.items()),
    ]
    return [{"name": LOGIN, "projected": {"defaultMode": configuration.BINDING_MODE, "sources": sources}}]


def containers(context: Context) -> list[Manifest]:
    """Create the proxy's container, without its probes and its security context."""
    login = guard(context)
    if login is None:
        return []
    return [
        {
            "name": LOGIN,
            "image": login.image,
            "args": [f"--config={_FOLDER}/login.cfg"],
            "ports": [{"name": LOGIN, "containerPort": LOGIN_PORT, "protocol": "TCP"}],
            "resources": AMOUNTS,
            "volumeMounts": [{"name": LOGIN, "mountPath": _FOLDER, "readOnly": True}],
        }
    ]


def probe(context: Context) -> Manifest:
    return {"httpGet": {"path": _settings(context, login)["ping_path"], "port": LOGIN_PORT}} if (login := guard(context)) else {}


def egress(context: Context) -> list[Manifest]:
    """Permit connections to the provider. Its name may belong to a private network."""
    login = guard(context)
    if login is None:
        return []
    url = urlsplit(login.issuer_url)
    return [{"ports": [{"port": url.port or 443, "protocol": "TCP"}], "to": [{"ipBlock": outside.private_block(url.hostname or "")}]}]
