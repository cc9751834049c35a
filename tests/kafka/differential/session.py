"""One run of a scenario against one broker."""

import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from random import Random
from typing import Any
from uuid import UUID

from protocol.connection import Connection
from protocol.schema import Struct

# Both brokers apply some changes after they respond. A wrong result is recorded when this time is up.
SETTLE_S = 5
# COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE and NOT_COORDINATOR, which every client retries.
LOADING = {14, 15, 16}
NOW_MS = int(time.time() * 1000)
TIMEOUT_MS = 30_000

Condition = Callable[[Struct], object]


def find(message: Any, name: str) -> list[Any]:
    """The values of all fields with this name, at any depth."""
    if isinstance(message, dict):
        return ([message[name]] if name in message else []) + find(list(message.values()), name)
    return [value for item in message for value in find(item, name)] if isinstance(message, list) else []


def succeeded(response: Struct) -> bool:
    return not any(find(response, "ErrorCode"))


def reference(name: str, topic_id: UUID) -> Struct:
    """Identifies a topic in any version of any request."""
    return {"Name": name, "Topic": name, "TopicName": name, "TopicId": topic_id}


MISSING = reference("missing", UUID(int=0xDEAD_BEEF))


@dataclass(frozen=True)
class Plan:
    """What the two sessions of a comparison share."""

    seed: int
    scenario: str
    round: int
    schemas: dict[str, Struct]
    versions: dict[str, range]


class Session:
    def __init__(self, plan: Plan, address: str) -> None:
        self.plan = plan
        self.name = f"{plan.scenario.replace('_', '-')}-{plan.round}"
        self.random = Random(f"{plan.seed} {self.name}")
        self.observed: list[tuple[str, str, Struct]] = []
        # Stable names for values that differ between brokers or rounds.
        self.aliases: dict[object, str] = {self.name: "NAME"}
        self.address = address
        self.connection = Connection(address, plan.schemas)

    def version(self, api: str) -> int:
        versions = self.plan.versions[api]
        return versions[(Random(f"{self.plan.seed} {api}").randrange(100) + self.plan.round) % len(versions)]

    def check(self, case: str, api: str, since: int = 0, until: Condition | None = None, **request: Any) -> Struct:
        """Sends a request in this round's version, unless that is below `since`, and records the response."""
        if self.version(api) < since:
            return {}
        response = self._exchange(api, self.version(api), request, until)
        self.observed.append((api, case, response))
        return response

    def prepare(self, api: str, until: Condition | None = None, **request: Any) -> Struct:
        """Sends a request in the newest version without recording the response."""
        return self._exchange(api, self.plan.versions[api][-1], request, until)

    @contextmanager
    def pending(self, case: str, api: str, **request: Any) -> Iterator[None]:
        """Sends a request that blocks on a second connection, and records its response after the body has run."""
        with closing(Connection(self.address, self.plan.schemas)) as other:
            other.send(api, self.version(api), request)
            yield
            self.observed.append((api, case, other.receive(api, self.version(api))))

    @contextmanager
    def at(self, address: str) -> Iterator[None]:
        """Sends the body's requests to another broker of the cluster."""
        home = self.address, self.connection
        self.address, self.connection = address, Connection(address, self.plan.schemas)
        try:
            yield
        finally:
            self.connection.close()
            self.address, self.connection = home

    def together(self, api: str, requests: list[Struct]) -> list[Struct]:
        """Sends each request on a connection of its own before it reads any response, and records nothing."""
        with ExitStack() as stack:
            others = [stack.enter_context(closing(Connection(self.address, self.plan.schemas))) for _ in requests]
            for other, request in zip(others, requests, strict=True):
                other.send(api, self.version(api), request)
            return [other.receive(api, self.version(api)) for other in others]

    def record(self, case: str, api: str, summary: Struct) -> None:
        self.observed.append((api, case, summary))

    def _exchange(self, api: str, version: int, request: Struct, until: Condition | None) -> Struct:
        deadline = time.monotonic() + SETTLE_S
        while True:
            try:
                response = self.connection.call(api, version, request)
            except (ConnectionError, TimeoutError) as failure:
                self.connection.close()
                self.connection = Connection(self.address, self.plan.schemas)
                return {"ErrorCode": "no response" if isinstance(failure, TimeoutError) else "disconnect"}
            settled = LOADING.isdisjoint(find(response, "ErrorCode")) and (until is None or until(response))
            if settled or time.monotonic() > deadline:
                return response
            time.sleep(0.02)

    def create_topic(self, partitions: int = 1, config: dict[str, str] | None = None) -> Struct:
        configs = [{"Name": name, "Value": value} for name, value in (config or {}).items()]
        wanted = {"Name": self.name, "NumPartitions": partitions, "ReplicationFactor": 1, "Configs": configs}
        if not succeeded(response := self.prepare("CreateTopics", Topics=[wanted])):
            raise AssertionError(f"The topic was not created: {response}")
        return self.await_topic(partitions)

    def await_topic(self, partitions: int) -> Struct:
        ends = [{"PartitionIndex": partition, "Timestamp": -1} for partition in range(partitions)]
        self.prepare("ListOffsets", succeeded, ReplicaId=-1, Topics=[{"Name": self.name, "Partitions": ends}])
        topic_id = self.prepare("Metadata", succeeded, Topics=[{"Name": self.name}])["Topics"][0]["TopicId"]
        self.aliases[topic_id] = "NAME"
        return reference(self.name, topic_id)

    def close(self) -> None:
        self.prepare("DeleteTopics", Topics=[{"Name": self.name}], TimeoutMs=TIMEOUT_MS)
        self.connection.close()
