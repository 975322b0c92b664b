# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The WSGI application: identify a request, check it against the model, pass it to a backend, and check the answer too."""

from __future__ import annotations

import io
import threading
import time
import traceback
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from moto.backends import list_of_moto_modules
from moto.core.model_instances import reset_model_data
from moto.core.models import DEFAULT_ACCOUNT_ID
from moto.iam.models import iam_backends
from moto.moto_server.werkzeug_app import BackendRequest, DomainDispatcherApplication, create_backend_app
from werkzeug.wrappers import Response

from simulator import actions, buckets, control, error_responses, faults, messages, models, quick, record
from simulator.backend import Backend, World
from simulator.backends import BACKENDS
from simulator.clock import Clock, ScaledClock
from simulator.corrections import region, s3
from simulator.corrections.sts import USER
from simulator.deviations import Deviation, known
from simulator.eks import backend as eks
from simulator.error_responses import Answer
from simulator.faults import Fault
from simulator.permissions import Permissions
from simulator.repeats import Repeats
from simulator.routing import Route, route
from simulator.shapes import Finding

ACCOUNT_ID = DEFAULT_ACCOUNT_ID


@dataclass(frozen=True)
class Violation:
    """A violation of the service model. ``side``: request, answer, or unimplemented; ``member`` may be empty."""

    side: str
    service: str
    operation: str
    member: str
    problem: str

    def __str__(self) -> str:
        return f"{self.side}: {self.service} {self.operation} {self.member} {self.problem}".replace("  ", " ")


class _Moto(DomainDispatcherApplication):
    def get_backend_for_host(self, host: str | None) -> Any:
        """Raise NotImplementedError for an unknown service. moto would print a message and fail."""
        if host is not None and host not in list_of_moto_modules() and not any(pattern.match(f"http://{host}") for _, pattern in self.backend_url_patterns):
            raise NotImplementedError(host)
        return super().get_backend_for_host(host)


class Simulator:
    """A simulated AWS. It refuses regions outside ``regions``. ``faults`` fire in their order; ``tolerated`` counts moto's known deviations."""

    def __init__(
        self,
        clock: Clock | None = None,
        account_id: str = ACCOUNT_ID,
        regions: Iterable[str] = (),
        log: Path | None = None,
    ) -> None:
        self.world = World(clock or ScaledClock(), account_id, frozenset(regions) or models.regions())
        self.backends = dict(BACKENDS)
        self.record = record.Record(log)
        self.faults: list[Fault] = []
        self.permissions: Permissions | None = None  # None: every call is allowed
        self.pods: dict[str, tuple[str, Permissions]] = {}  # the role and the permissions of each access key that a pod got
        self.violations: list[Violation] = []
        self.tolerated: Counter[Deviation] = Counter()
        self.repeats = Repeats()
        region.install()
        buckets.install()
        self._moto = _Moto(create_backend_app)
        self.lock = threading.RLock()  # one request at a time; also hold it to read a backend's state

    def reset(self) -> None:
        """Clear all state, including the faults."""
        with self.lock:
            quick.forget()
            reset_model_data()
            self.world.reset()
            self.record.calls.clear()
            self.faults.clear()
            self.permissions = None
            self.pods.clear()
            self.violations.clear()
            self.tolerated.clear()
            self.repeats.clear()

    # -- a request

    def __call__(self, environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
        read_body(environ)
        request = BackendRequest(environ)
        request.get_data()  # cache the body: parsing the form first would consume it
        if request.path.startswith(control.PREFIX):
            with self.lock:
                return control.answer(self, request)(environ, start_response)
        begun = time.monotonic()
        with self.lock:
            found = route(request)
            parameters, findings = messages.parameters_of(found, request) if found.operation else ({}, [])
            answer, code, source = self._answered(found, request, parameters, findings)
            self._note(found, request, parameters, answer, code, source, time.monotonic() - begun)
        if answer is None:
            raise ConnectionAbortedError("a fault on demand")
        # Pass the body in a list; otherwise the answer to HEAD would report the length of an empty body.
        return Response([answer.body], answer.status, answer.headers)(environ, start_response)

    def _answered(self, found: Route, request: BackendRequest, parameters: dict[str, Any], findings: list[Finding]) -> tuple[Answer | None, str, str]:
        """Return the answer (None: drop the connection), its error code and its source. Check in AWS's order: caller, rate, parameters."""
        refusal = self._refused(found) or self._denied(found, parameters)
        fault = None if refusal else faults.due(self.faults, found, parameters)
        if findings:
            self._violate("request", found, findings)
        if fault and not fault.is_served:
            refusal = fault.answer(found)
            if refusal is None:
                return None, "", "fault"
        elif refusal is None and findings:
            refusal = error_responses.invalid(found, "; ".join(f"{member} {problem}".strip() for member, problem in findings))
        if refusal is not None:
            return refusal, refusal.headers["x-amzn-ErrorType"], "fault" if fault else "simulator"
        if fault and fault.kind == "fails_later":
            eks.state_of(self.world, self._account(found), found.region).faults.fail_next(found.name, parameters, fault.code, fault.message or "On demand")
        answer, code, source = self._served(found, request, parameters)
        return (None if fault and fault.kind == "lost" else answer), code, source

    def _refused(self, found: Route) -> Answer | None:
        if not found.service:
            return error_responses.unsigned(found)
        if "EXPIRED" in found.access_key:
            return error_responses.expired(found)
        if "UNKNOWN" in found.access_key:
            return error_responses.unrecognized(found)
        if found.region not in self.world.regions | {models.GLOBAL}:
            return error_responses.elsewhere(found)
        if found.operation is None:
            self._violate("unimplemented", found, [("", "is no operation that botocore's models know")])
            return error_responses.not_implemented(found, f"The models of {found.service} have no such operation")
        return None

    def _denied(self, found: Route, parameters: dict[str, Any]) -> Answer | None:
        account = self._account(found)
        limit = self.permissions if account == self.world.account_id else None
        principal, limit = self.pods.get(found.access_key) or (f"arn:aws:iam::{account}:user/{USER}", limit)
        if limit is None and found.service != "s3":
            return None
        needed = actions.needs(found.service, found.name, parameters, found.region, account)
        reason = limit.refusal(needed) if limit else ""
        if found.service == "s3" and found.name != "CreateBucket":
            reason = reason or buckets.refusal(parameters, needed, account, principal)
        return error_responses.denied(found, reason) if reason else None

    def _served(self, found: Route, request: BackendRequest, parameters: dict[str, Any]) -> tuple[Answer, str, str]:
        own = self.backends.get(found.service)
        account = self._account(found)
        if not (own and own.knows_repeats) and (first := self.repeats.answer(found, account, parameters)):
            return first, "", "simulator"
        try:
            environ = self._for_backends(account, request)
            answer = self._by_own(own, environ) if own else self._by_moto(environ)
            answer = s3.corrected(found.name, answer) if found.service == "s3" else answer
        except NotImplementedError:
            answer = None
        except Exception as error:
            return (*self._wrong(found, [("", _raised(error))]), "own" if own else "moto")
        source = "own" if own else "moto"
        if answer is None or (answer.status in (404, 405, 500) and answer.body.lstrip()[:9].lower() == b"<!doctype"):
            self._violate("unimplemented", found, [("", f"is not implemented by {'our backend' if own else 'moto'}")])
            answer = error_responses.not_implemented(found, f"The simulator does not implement {found.service} {found.name}")
            return answer, "NotImplemented", source
        code, findings = messages.answer_findings(found, answer.status, answer.headers, answer.body)
        wrong = [finding for finding in findings if not self._tolerates(found, finding, code)]
        if wrong:
            return (*self._wrong(found, wrong), source)
        if answer.status < 300:
            faults.succeeded(self.faults, found)
            self.repeats.keep(found, account, parameters, answer)
        return answer, code, source

    def _by_own(self, own: type[Backend], environ: dict[str, Any]) -> Answer:
        backend = own()
        backend.world = self.world
        status, headers, body = backend._dispatch(BackendRequest(environ))
        kept = {str(key): str(value) for key, value in headers.items() if key != "status"}
        return Answer(int(status), kept, body.encode() if isinstance(body, str) else body)

    def _by_moto(self, environ: dict[str, Any]) -> Answer:
        response = Response.from_app(self._moto, environ, buffered=True)
        return Answer(response.status_code, dict(response.headers), response.get_data())

    def _for_backends(self, account: str, request: BackendRequest) -> dict[str, Any]:
        """Return the request's WSGI environment with a rewound body and the caller's account."""
        return {**request.environ, "wsgi.input": io.BytesIO(request.get_data()), "HTTP_X_MOTO_ACCOUNT_ID": account}

    def _account(self, found: Route) -> str:
        """Return the caller's account: the account that created the access key (such as an assumed role's), else the simulator's own."""
        accounts = ((account_id, backend) for account_id, account in iam_backends.items() for backend in account.values())
        return next((account_id for account_id, backend in accounts if found.access_key in backend.access_keys), self.world.account_id)

    # -- recording

    def _wrong(self, found: Route, findings: list[Finding]) -> tuple[Answer, str]:
        self._violate("answer", found, findings)
        text = "; ".join(f"{member} {problem}".strip() for member, problem in findings)
        return error_responses.error(found, 501, "SimulatorViolation", f"The simulator's answer is not as the model has it: {text}"), "SimulatorViolation"

    def _tolerates(self, found: Route, finding: Finding, code: str) -> bool:
        deviation = known(found.service, found.name, finding[0] if finding[0] != "Error.Code" else code)
        if deviation:
            self.tolerated[deviation] += 1
        return deviation is not None

    def _violate(self, side: str, found: Route, findings: list[Finding]) -> None:
        self.violations += [Violation(side, found.service, found.name, member, problem) for member, problem in findings]

    def _note(self, found: Route, request: BackendRequest, parameters: dict[str, Any], answer: Answer | None, code: str, source: str, seconds: float) -> None:
        operation = found.operation
        shape = operation.input_shape if operation else None
        shown = record.masked({key: value for key, value in parameters.items() if value is not None}, shape)
        self.record.add(
            record.Call(
                at=self.world.clock.now().isoformat(),
                service=found.service,
                region=found.region,
                account=self._account(found),
                operation=found.name,
                write=bool(operation) and record.is_write(found.name, parameters),
                resource=record.resource_of(operation, shown) if operation else "",
                status=answer.status if answer else 0,
                error=code,
                source=source,
                parameters=shown,
                milliseconds=round(seconds * 1000, 1),
                agent=request.headers.get("User-Agent", ""),
            )
        )


def _raised(error: Exception) -> str:
    """Name the error and its place, without its text, which may have a secret in it."""
    last = traceback.extract_tb(error.__traceback__)[-1]
    return f"raised {type(error).__name__} ({'/'.join(Path(last.filename).parts[-3:])}:{last.lineno})"


def read_body(environ: dict[str, Any]) -> None:
    """Buffer the whole body, so that every handler can read it from the start."""
    stream = environ["wsgi.input"]
    length = environ.get("CONTENT_LENGTH")
    body = stream.read(int(length)) if length else stream.read() if environ.get("wsgi.input_terminated") else b""
    environ["wsgi.input"] = io.BytesIO(body)
    environ["CONTENT_LENGTH"] = str(len(body))
    environ.pop("HTTP_TRANSFER_ENCODING", None)
