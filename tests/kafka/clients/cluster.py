"""The cluster under test, as seen without the client under test: through gq's CLI and through raw requests."""

import json
import os
import subprocess
import time
from collections.abc import Callable, Sequence
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from protocol import batches
from protocol.connection import Connection
from protocol.schema import Struct

TIMEOUT_S = 90
NOT_LEADER_YET = {3, 5, 6}

Command = Sequence[str | Path]


def expect(what: str, found: object, expected: object) -> None:
    if found != expected:
        raise AssertionError(f"{what}: {found!r:.3000} (expected: {expected!r:.3000})")


def wait_for(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT_S
    while not condition():
        if time.monotonic() > deadline:
            raise AssertionError(f"Timed out after {TIMEOUT_S} s waiting for {what}.")
        time.sleep(0.2)


def run(command: Command, stdin: bytes = b"", **environment: str) -> str:
    done = subprocess.run(command, input=stdin, capture_output=True, timeout=TIMEOUT_S, env=os.environ | environment)
    if done.returncode != 0:
        output = (done.stdout + done.stderr).decode(errors="replace")[-3000:]
        raise AssertionError(f"{' '.join(map(str, command))} exited with {done.returncode}:\n{output}")
    return done.stdout.decode()


@dataclass(frozen=True)
class Cluster:
    bootstrap: str
    root: Path
    work: Path
    java: Command
    kafka_jars: Path
    schemas: dict[str, Struct]

    def gq(self, *arguments: str, stdin: bytes = b"") -> str:
        return run([self.root / "bin/gq", *arguments], stdin)

    def admin(self, *arguments: str) -> Any:
        return json.loads(run([self.root / "bin/gq-admin", *arguments, "-o", "json"]))

    def call(self, api: str, version: int, address: str = "", **request: Any) -> Struct:
        with closing(Connection(address or self.bootstrap, self.schemas)) as connection:
            return connection.call(api, version, request)

    def create(self, topic: str, partitions: int = 1, config: dict[str, str] | None = None, replicas: int = 3) -> None:
        configs = [{"Name": name, "Value": value} for name, value in (config or {}).items()]
        wanted = {"Name": topic, "NumPartitions": partitions, "ReplicationFactor": replicas, "Configs": configs}
        result = self.call("CreateTopics", 4, Topics=[wanted])["Topics"][0]
        expect(f"error code of {result}", result["ErrorCode"], 0)

    def append(self, topic: str, partition: int, batch: bytes) -> int:
        data = [{"Name": topic, "PartitionData": [{"Index": partition, "Records": batch}]}]
        result = self._at_leader(
            "Produce", "Responses", "PartitionResponses", Acks=-1, TimeoutMs=30_000, TopicData=data
        )
        return int(result["BaseOffset"])

    def stored_codecs(self, topic: str) -> set[str]:
        """The codecs of partition 0. Some clients silently stop compressing if they dislike the API versions."""
        codecs: set[str] = set()
        offset, end = 0, self.offset(topic, -1)
        while offset < end:
            headers = self.batch_headers(topic, offset)
            codecs.update(header.codec for header in headers)
            offset = headers[-1].base_offset + headers[-1].last_offset_delta + 1
        return codecs

    def batch_headers(self, topic: str, offset: int) -> list[batches.Header]:
        """Fetches up to 1 MB of partition 0."""
        topics = [{"Topic": topic, "Partitions": [{"FetchOffset": offset, "PartitionMaxBytes": 1 << 20}]}]
        result = self._at_leader("Fetch", "Responses", "Partitions", Topics=topics, MinBytes=1, MaxWaitMs=5000)
        return [header for header, _ in batches.split(result["Records"])]

    def offset(self, topic: str, timestamp: int) -> int:
        """Looks up an offset of partition 0. A negative timestamp has its meaning in ListOffsets."""
        topics = [{"Name": topic, "Partitions": [{"Timestamp": timestamp}]}]
        return int(self._at_leader("ListOffsets", "Topics", "Partitions", ReplicaId=-1, Topics=topics)["Offset"])

    def _at_leader(self, api: str, topics_field: str, partitions_field: str, **request: Any) -> Struct:
        result: Struct = {}

        def served_by(broker: Struct) -> bool:
            response = self.call(api, 10, f"{broker['Host']}:{broker['Port']}", **request)
            result.update(response[topics_field][0][partitions_field][0])
            return result["ErrorCode"] not in NOT_LEADER_YET

        wait_for("a leader", lambda: any(map(served_by, self.call("Metadata", 4)["Brokers"])))
        expect(f"error code of {api}", result["ErrorCode"], 0)
        return result
