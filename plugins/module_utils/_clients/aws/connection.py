# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connection to one region of one account: calls by name, with deadlines, adaptive retries and paging. errors.py translates errors."""

from __future__ import annotations

import importlib
import re
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import cache
from typing import Any, TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._base import fence, variables
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Missing, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import errors

T = TypeVar("T")
_AT_ONCE = 8  # AWS throttles per account and operation, so more threads would only wait
_MAKES = re.compile(r"(Allocate|Associate|Attach|Authorize|Create(?!Tags)|Import)[A-Z]\w*")
_PREFIXES = {"monitoring": "cloudwatch"}
"""Prefixes of permissions that differ from the name in signatures."""
_TOKEN = re.compile(r"\w*Token", re.IGNORECASE)


@dataclass(frozen=True)
class Access:
    """Access to AWS without the credentials, which boto3 finds by itself (environment, profile, SSO, instance or pod identity).

    ``region``: "" for the region of the AWS configuration. ``endpoint_urls``: URLs by service, under boto3's names ("eks"). ``endpoint_url`` applies to
    all other services, "" for AWS's own endpoints. ``attempts``: for each call. ``connect``, ``read``: deadlines of each attempt in seconds.
    """

    region: str
    profile: str = ""
    endpoint_url: str = ""
    endpoint_urls: Mapping[str, str] = field(default_factory=dict)
    attempts: int = 8
    connect: float = 10
    read: float = 60

    def endpoint(self, service: str) -> str | None:
        """Return the URL for a service; None for AWS's own or the one in the environment (AWS_ENDPOINT_URL)."""
        return self.endpoint_urls.get(service) or self.endpoint_url or None


@cache
def _models(data_path: str | None) -> Any:
    """Return the loader of AWS's models for all sessions, so that each model is parsed once."""
    return importlib.import_module("botocore.loaders").create_loader(data_path)


@cache
def preload() -> None:
    """Load boto3 and the models that most tasks need. Reads no credentials and connects to nothing."""
    importlib.import_module("boto3")
    models = _models(None)
    models.load_data_with_path("endpoints")
    for service in ("sts", "iam", "ec2", "eks"):
        models.load_service_model(service, "service-2", api_version=None)
        models.load_service_model(service, "endpoint-rule-set-1", api_version=None)


def _silent(line: str) -> None:
    pass


class Aws:
    """Client for all services of a region. ``progress`` receives lines for people about anything that takes long."""

    def __init__(self, access: Access, progress: Callable[[str], None] = _silent, clock: Clock | None = None) -> None:
        self.access, self.progress, self.clock = access, progress, clock or Clock()
        self._session: Any = None
        self._clients: dict[str, Any] = {}
        self._making = threading.Lock()

    @property
    def region(self) -> str:
        """Region of the options, else of the AWS configuration; "" if neither sets one."""
        return self.access.region or str(self._made_session().region_name or "")

    @property
    def known_regions(self) -> list[str]:
        """Regions of all partitions that botocore knows; AWS may have newer ones."""
        session = self._made_session()
        return sorted(name for partition in session.get_available_partitions() for name in session.get_available_regions("ec2", partition))

    @property
    def partition(self) -> str:
        """Partition, the second part of every ARN: "aws", "aws-cn", "aws-us-gov", ..."""
        found: str = self._made_session().get_partition_for_region(self.region)
        return found

    def call(self, service: str, operation: str, /, **parameters: Any) -> dict[str, Any]:
        """Call boto3's method ``operation`` (describe_cluster) and return its answer. Raises the errors of errors.py."""
        fence.RUN.check(writes=not operation.startswith(("describe_", "get_", "list_")))
        client = self.client(service)
        try:
            answer: dict[str, Any] = getattr(client, operation)(**parameters)
        except Exception as error:
            raise self._meaning(error, client, service, operation) from None
        return answer

    def find(self, service: str, operation: str, /, **parameters: Any) -> dict[str, Any] | None:
        """Like ``call``, but return None if AWS says that the resource does not exist. A refusal is an error, not an absence."""
        try:
            return self.call(service, operation, **parameters)
        except NotFound:
            return None

    def listed(self, service: str, operation: str, key: str, /, **parameters: Any) -> list[Any]:
        """Return the items under ``key`` of all pages."""
        return list(self.each(service, operation, key, **parameters))

    def each(self, service: str, operation: str, key: str, /, **parameters: Any) -> Iterator[Any]:
        """Yield the same items one by one, so that those before an error are not lost."""
        client = self.client(service)
        try:
            if not client.can_paginate(operation):
                yield from self.call(service, operation, **parameters).get(key) or ()
            else:
                for page in client.get_paginator(operation).paginate(**parameters):
                    yield from page.get(key) or ()
        except SlipwayError:
            raise
        except Exception as error:
            raise self._meaning(error, client, service, operation) from None

    def together(self, work: Callable[[Any], T], items: Iterable[Any]) -> list[T]:
        """Apply ``work`` to all items, several at a time, and return the results in the order of the items. Raises the first error."""
        everything = list(items)
        if len(everything) < 2:
            return [work(item) for item in everything]
        with ThreadPoolExecutor(_AT_ONCE) as pool:
            return list(pool.map(work, everything))

    def client(self, service: str) -> Any:
        """Return boto3's client, for calls that the methods above do not cover."""
        with self._making:
            if service not in self._clients:
                self._clients[service] = self._connect(service)
            return self._clients[service]

    def require(self, service: str, shape: str, member: str) -> None:
        """Raise ``Missing`` unless botocore knows a field. It would refuse to send it, and drop it from answers."""
        if member not in self.client(service).meta.service_model.shape_for(shape).members:
            raise Missing(f"AWS {service} needs the field {member}, which botocore does not know; {errors.OUTDATED}")

    def signed(self, service: str, path: str) -> tuple[str, dict[str, str]]:
        """Return the URL and the headers of a GET for which boto3 has no call. The headers are credentials."""
        meta = self.client(service).meta
        request = importlib.import_module("botocore.awsrequest").AWSRequest("GET", meta.endpoint_url.rstrip("/") + path)
        try:
            found = self._made_session().get_credentials()
            signer = importlib.import_module("botocore.auth").SigV4Auth(found and found.get_frozen_credentials(), meta.service_model.signing_name, self.region)
            signer.add_auth(request)
        except Exception as error:
            raise errors.meaning(error, f"AWS {service} in {self.region}", service) from None
        return request.url, dict(request.headers)

    def _connect(self, service: str) -> Any:
        session = self._made_session()
        config = importlib.import_module("botocore.config").Config(
            connect_timeout=self.access.connect,
            read_timeout=self.access.read,
            retries={"mode": "adaptive", "total_max_attempts": self.access.attempts},
            max_pool_connections=_AT_ONCE,
            user_agent_extra="slipway",
        )
        try:
            client = session.client(service, endpoint_url=self.access.endpoint(service), config=config)
        except Exception as error:
            raise errors.meaning(error, f"AWS {service} in {self.region}", service) from None
        client.meta.events.register_first(f"needs-retry.{client.meta.service_model.service_id.hyphenize()}", _not_twice)
        return client

    def _made_session(self) -> Any:
        if self._session is None:
            try:
                boto3 = importlib.import_module("boto3")
            except ImportError:
                raise Missing("AWS needs the Python package boto3 on the controller: pip install boto3") from None
            variables.avoid_system_proxies()
            inner = importlib.import_module("botocore.session").Session()
            inner.lazy_register_component("data_loader", lambda: _models(inner.get_config_variable("data_path")))
            try:
                self._session = boto3.Session(botocore_session=inner, profile_name=self.access.profile or None, region_name=self.access.region or None)
            except Exception as error:
                raise errors.meaning(error, f"AWS in {self.access.region or 'any region'}", "") from None
        return self._session

    def _meaning(self, error: Exception, client: Any, service: str, operation: str) -> Exception:
        name = client.meta.method_to_api_mapping.get(operation, operation)
        signed = client.meta.service_model.signing_name
        return errors.meaning(error, f"AWS {service} {name} in {self.region}", f"{_PREFIXES.get(signed, signed)}:{name}")


def _not_twice(operation: Any, caught_exception: Exception | None, **_: Any) -> None:
    """Keep botocore from repeating a request that AWS may have carried out. Without a client token, a second resource would be created.

    Registered for botocore's event needs-retry.
    """
    if caught_exception is None or type(caught_exception).__name__ in errors.NEVER_SENT or not _MAKES.fullmatch(operation.name):
        return
    if not any(_TOKEN.fullmatch(member) for member in operation.input_shape.members):
        raise errors.AnswerLost(type(caught_exception).__name__)
