# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replay a run's AWS calls against the simulator, and report the answers that differ.

The comparison covers errors, the members of an answer, enum values and booleans. It skips ids and times, which always differ. It also skips the resources of
AWS's own controllers, because no recorded call creates them.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError
from moto.core.model import ListShape, MapShape, Shape, StringShape, StructureShape

from simulator import models, record
from simulator.application import ACCOUNT_ID, Simulator
from simulator.clock import ManualClock
from simulator.proof import before
from simulator.proof.exchanges import Difference, Exchange, Recording
from simulator.server import serving

# Names that AWS invents: ids of resources, UUIDs, ids of IAM and Route 53.
_ID = re.compile(r"[a-z]+-(?=[a-z]*\d)[0-9a-z]{8,17}|rds:[\w-]+|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|\b(?=[A-Z]*\d)[0-9A-Z]{13,}\b")
_KEYS = {"aws_access_key_id": "AKIASIMULATOR0000001", "aws_secret_access_key": "simulated/simulated/simulated/simulated0"}
# EKS Auto Mode creates the load balancers itself: the simulator has none, so that no certificate is in use there.
_BY_CONTROLLERS, _OF_BALANCERS = {"elbv2"}, {"InUse", "InUseBy", "RenewalEligibility"}
_WAITS = (20, 60, 300, 1200, 3600)  # seconds to advance the clock, in turn, until the simulator catches up with AWS


def differences(recording: Recording) -> list[Difference]:
    """Replay the recording and return each difference once, in the order of the calls."""
    calls = [each for each in _final(recording.exchanges) if each.service not in _BY_CONTROLLERS]
    clock = ManualClock()
    clock.advance((recording.began - clock.now()).total_seconds())
    simulator = Simulator(clock=clock, account_id=next((each.answer["Account"] for each in calls if each.operation == "GetCallerIdentity"), ACCOUNT_ID))
    simulator.reset()
    found: dict[Difference, None] = {}
    with serving(simulator) as url:
        player = _Player(url, clock)
        before.prepare(player.client, recording.exchanges)
        for each in calls:
            found |= dict.fromkeys(player.compared(each, found.keys()))
    return list(found)


def _final(exchanges: Iterable[Exchange]) -> list[Exchange]:
    """Drop each read that is repeated before the next write: the client was polling, and only the last answer mattered."""
    found: list[Exchange] = []
    later: list[tuple[str, str, dict[str, Any]]] = []
    for each in reversed(list(exchanges)):
        key = (each.service, each.operation, each.parameters)
        if record.is_write(each.operation, each.parameters):
            later.clear()
        elif key in later:
            continue
        else:
            later.append(key)
        found.append(each)
    return found[::-1]


class _Player:
    def __init__(self, url: str, clock: ManualClock) -> None:
        self._url, self._clock, self._session = url, clock, boto3.session.Session()
        self._clients: dict[tuple[str, str], Any] = {}
        self._names: dict[str, str] = {}  # AWS's name -> the simulator's name

    def client(self, service: str, region: str) -> Any:
        """Return boto3's client of the simulator."""
        if (service, region) not in self._clients:
            config = Config(retries={"total_max_attempts": 1}, parameter_validation=False)
            self._clients[service, region] = self._session.client(service, region_name=region, endpoint_url=self._url, config=config, **_KEYS)
        return self._clients[service, region]

    def compared(self, real: Exchange, known: Iterable[Difference]) -> list[Difference]:
        """Return the differences. Time passes in the simulator only while it is behind AWS."""
        error, answer = self._asked(real)
        found = self._differences(real, error, answer)
        for seconds in _WAITS:
            if set(found) <= set(known) or not (error or not record.is_write(real.operation, real.parameters)):
                break
            self._clock.advance(seconds)
            error, answer = self._asked(real)
            found = self._differences(real, error, answer)
        if not error:
            self._learn(real.answer, answer)
        return found

    def _differences(self, real: Exchange, error: str, answer: dict[str, Any]) -> list[Difference]:
        name = f"{real.service} {real.operation}"
        if error != real.error:
            return [Difference(name, "", f"ends with {real.error or 'success'} at AWS, and with {error or 'success'} in the simulator")]
        shape = models.service_model(real.service).operation_model(real.operation).output_shape
        if shape is None or error:
            return []
        found = _differ(_present(self._translated(real.answer)), _present(answer), shape, "")
        return [Difference(name, where, problem) for where, problem in found if where.rpartition(".")[2] not in _OF_BALANCERS]

    def _asked(self, real: Exchange) -> tuple[str, dict[str, Any]]:
        try:
            answer = self.client(real.service, real.region)._make_api_call(real.operation, self._translated(real.parameters))
        except ClientError as error:
            return str(error.response.get("Error", {}).get("Code", "")), {}
        answer.pop("ResponseMetadata", None)
        return "", record.masked(answer, models.service_model(real.service).operation_model(real.operation).output_shape)

    def _translated(self, value: Any) -> Any:
        if isinstance(value, dict):
            return {key: self._translated(each) for key, each in value.items()}
        if isinstance(value, list):
            return [self._translated(each) for each in value]
        if isinstance(value, str):
            return self._names.get(value) or _ID.sub(lambda found: self._names.get(found[0], found[0]), value)
        return value

    def _learn(self, real: Any, simulated: Any) -> None:
        """Remember the simulator's name for each name that AWS invented."""
        if isinstance(real, dict) and isinstance(simulated, dict):
            for key in real.keys() & simulated.keys():
                self._learn(real[key], simulated[key])
        elif isinstance(real, list) and isinstance(simulated, list):
            for one, other in _pairs(self._translated(real), simulated):
                self._learn(real[one], simulated[other])
        elif isinstance(real, str) and isinstance(simulated, str):
            ids = _ID.findall(real), _ID.findall(simulated)
            if len(ids[0]) == len(ids[1]):
                for one, other in zip(*ids, strict=True):
                    self._names.setdefault(one, other)
            if real.startswith("arn:"):
                self._names.setdefault(real, simulated)


def _present(value: Any) -> Any:
    """Drop deleted resources. EC2 still shows them for an hour, including those of an earlier environment."""
    if isinstance(value, dict):
        return {key: _present(each) for key, each in value.items()}
    if isinstance(value, list):
        return [_present(each) for each in value if not (isinstance(each, dict) and each.get("State") == "deleted")]
    return value


def _pairs(real: Sequence[Any], simulated: Sequence[Any]) -> Iterator[tuple[int, int]]:
    """Pair the indexes of the most similar list items whose names do not differ. An account may have more items, in another order."""
    both = ((one, other) for one in range(len(real)) for other in range(len(simulated)) if not _is_another(real[one], simulated[other]))
    taken: tuple[set[int], set[int]] = (set(), set())
    for one, other in sorted(both, key=lambda pair: -_common(real[pair[0]], simulated[pair[1]])):
        if one not in taken[0] and other not in taken[1]:
            taken[0].add(one)
            taken[1].add(other)
            yield one, other


def _common(one: Any, other: Any) -> int:
    if isinstance(one, dict) and isinstance(other, dict):
        return sum(one[key] == other[key] for key in one.keys() & other.keys())
    return int(one == other)


def _is_another(one: Any, other: Any) -> bool:
    both = one.keys() & other.keys() if isinstance(one, dict) and isinstance(other, dict) else set()
    return any(one[key] != other[key] for key in both if key.endswith("Name"))


def _differ(real: Any, simulated: Any, shape: Shape, where: str) -> Iterator[tuple[str, str]]:
    if record.MASK in (real, simulated):
        return
    if isinstance(shape, StructureShape):
        dot = f"{where}." if where else ""
        for name, member in shape.members.items():
            one, other = real.get(name), simulated.get(name)
            if _is_empty(one) and _is_empty(other):
                continue
            if _is_empty(one) or _is_empty(other):
                yield dot + name, "is only in the simulator" if _is_empty(one) else "is only at AWS"
            else:
                yield from _differ(one, other, member, dot + name)
    elif isinstance(shape, ListShape):
        for one, other in _pairs(real, simulated):
            yield from _differ(real[one], simulated[other], shape.member, f"{where}[]")
    elif isinstance(shape, MapShape):
        for key in real.keys() & simulated.keys():
            yield from _differ(real[key], simulated[key], shape.value, f"{where}{{}}")
    elif real != simulated and (shape.type_name == "boolean" or (isinstance(shape, StringShape) and shape.enum)):
        yield where, f"is {real} at AWS, and {simulated} in the simulator"


def _is_empty(value: Any) -> bool:
    return value is None or value in ("", [], {})
