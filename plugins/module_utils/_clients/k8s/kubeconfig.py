# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a kubeconfig: the address, TLS settings and credentials of an API server."""

from __future__ import annotations

import ssl
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, cast
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, Missing
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KUBECONFIG, read_file
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import verifying
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.proxies import proxy_of

try:
    import yaml
    from kubernetes.client import Configuration
    from kubernetes.config import kube_config
    from kubernetes.config.config_exception import ConfigException
except ImportError as error:  # reported only when a cluster is needed: documentation and check mode work without the package
    _MISSING: ImportError | None = error
else:
    _MISSING = None

_LOCK = threading.Lock()  # all threads share the package's temporary files


@dataclass(frozen=True)
class Access:
    """Access to an API server: its URL without a trailing slash, TLS settings (None for http), the URL of its proxy, and the ``Authorization`` header."""

    host: str
    tls: ssl.SSLContext | None
    server_name: str | None
    proxy: str | None = field(repr=False)  # may contain a password
    authorization: Callable[[], str | None] = field(repr=False)  # called for each request, because tokens of plug-ins expire

    def headers(self) -> dict[str, str]:
        value = self.authorization()
        return {"Authorization": value} if value else {}


def read(kubeconfig: Path, context: str = "") -> Access:
    """Read a context, by default the current one, with credentials from files, tokens or exec plug-ins. Raise ``InvalidInput`` if it is missing or unusable."""
    if _MISSING is not None:
        raise Missing(f"the Python package {_MISSING.name} is missing; install it with: pip install kubernetes", package="kubernetes")
    if not kubeconfig.is_file():
        raise InvalidInput(f"kubeconfig {kubeconfig} does not exist: create the cluster first, or name another file", kubeconfig=str(kubeconfig))
    configuration, package = Configuration(), cast(Any, kube_config)
    configuration.proxy = None  # the package would use the machine's proxy and ignore no_proxy
    with _LOCK:
        try:
            _yaml.read_one(read_file(kubeconfig, KUBECONFIG), "it", KUBECONFIG)  # the package itself has no limits
            # The package removes its temporary files with keys at exit, which Ansible's workers never reach.
            # The TLS context loads everything here, so the files can be removed immediately.
            package.load_kube_config(config_file=str(kubeconfig), context=context or None, client_configuration=configuration, persist_config=False)
            tls = _tls(configuration)
        except (ConfigException, OSError, ValueError, TypeError, KeyError, AttributeError, yaml.YAMLError) as error:  # the package does not validate
            raise InvalidInput(f"kubeconfig {kubeconfig} cannot be used: {error}", kubeconfig=str(kubeconfig)) from None
        finally:
            package._cleanup_temp_files()

    def authorization() -> str | None:
        return configuration.get_api_key_with_prefix("BearerToken", alias="authorization") or None

    return Access(configuration.host.rstrip("/"), tls, configuration.tls_server_name or None, configuration.proxy or _proxy(configuration.host), authorization)


def namespace(kubeconfig: Path, context: str = "") -> str:
    """Return the namespace of a context of a kubeconfig that ``read`` has accepted."""
    content = _yaml.read_one(read_file(kubeconfig, KUBECONFIG), "it", KUBECONFIG)
    found = [one["context"] for one in content["contexts"] if one["name"] == (context or content["current-context"])]
    return str(found[0].get("namespace") or "default")


def _proxy(server: str) -> str | None:
    """Return the machine's proxy for an API server. It is used if the kubeconfig sets none."""
    url = urlsplit(server)
    found = proxy_of(url.netloc) if url.scheme == "https" else None
    return found.geturl() if found else None


def _tls(configuration: Any) -> ssl.SSLContext | None:
    if urlsplit(configuration.host).scheme != "https":
        return None
    context = verifying.context(configuration.ssl_ca_cert)
    if not configuration.verify_ssl:
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    if configuration.cert_file:
        context.load_cert_chain(configuration.cert_file, configuration.key_file)
    return context
