"""Runs a client in a process of its own, so that every client passes the same checks.

A driver reads one line of JSON with `bootstrap` and an `action`. Bytes are written as Latin-1 strings.

- `version` prints the library's version.
- `produce` creates the topics in `create`, sends the `batches` in order and fails unless all are acknowledged.
- `consume` joins `group` with `topics` and `config`, and prints a line of JSON per record. When its standard input
  closes, it commits and leaves. If the driver `seeks`, `start` may name the `offset` (-2 for the earliest) or the
  `timestamp` from which it reads partition 0 of the only topic.
"""

import json
import subprocess
import tempfile
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import IO, Any, NamedTuple, cast

from clients.cluster import TIMEOUT_S, Cluster, Command, expect, run, wait_for
from protocol.batches import CODECS

Config = dict[str, str]
Start = dict[str, int]
Process = subprocess.Popen[bytes]


class Message(NamedTuple):
    partition: int
    key: str | None
    value: str | None
    timestamp: int
    headers: tuple[tuple[str, str], ...] = ()


class Received(NamedTuple):
    topic: str
    offset: int
    message: Message


class Batch(NamedTuple):
    topic: str
    codec: str
    messages: Sequence[Message]


@dataclass
class Member:
    """A running consumer."""

    process: Process
    received: list[Received] = field(default_factory=list)

    def values(self) -> list[str | None]:
        expect("exit code of the consumer", self.process.poll() or 0, 0)
        return [record.message.value for record in self.received]

    def wait_for_records(self, count: int) -> None:
        wait_for(f"{count} records", lambda: len(self.values()) >= count)


@dataclass
class Driver:
    cluster: Cluster
    command: Command
    # The consumer settings of each rebalance protocol that the client has.
    protocols: dict[str, Config]
    codecs: Sequence[str] = CODECS
    sets_timestamps: bool = True
    seeks: bool = False

    def version(self) -> str:
        return run(self.command, self._line("version")).strip()

    def produce(self, batches: Sequence[Batch], create: dict[str, int]) -> None:
        encoded = [{"topic": b.topic, "codec": b.codec, "records": [m._asdict() for m in b.messages]} for b in batches]
        run(self.command, self._line("produce", create=create, batches=encoded))

    @contextmanager
    def consume(self, group: str, topics: list[str], config: Config, start: Start | None = None) -> Iterator[Member]:
        with tempfile.TemporaryFile() as log, self._start(group, topics, config, start, log) as process:
            member = Member(process)
            reader = threading.Thread(target=self._collect, args=[member])
            reader.start()
            try:
                yield member
                self._stop(process)
                expect("exit code of the consumer", process.wait(TIMEOUT_S), 0)
            except Exception as failure:
                log.seek(0)
                logged = log.read().decode(errors="replace")[-2000:]
                raise AssertionError(
                    f"{failure}\nA consumer got {len(member.received)} records.\n{logged}"
                ) from failure
            finally:
                process.kill()
                reader.join()

    def _line(self, action: str, **fields: Any) -> bytes:
        return json.dumps({"action": action, "bootstrap": self.cluster.bootstrap, **fields}).encode() + b"\n"

    def _start(self, group: str, topics: list[str], config: Config, start: Start | None, log: IO[bytes]) -> Process:
        process = subprocess.Popen(self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log)
        stdin = cast(IO[bytes], process.stdin)
        stdin.write(self._line("consume", group=group, topics=topics, config=config, start=start))
        stdin.flush()
        return process

    def _stop(self, process: Process) -> None:
        cast(IO[bytes], process.stdin).close()

    def _collect(self, member: Member) -> None:
        for line in cast(IO[bytes], member.process.stdout):
            member.received.append(self._parse(line))

    def _parse(self, line: bytes) -> Received:
        fields = json.loads(line)
        fields["headers"] = tuple(map(tuple, fields["headers"]))
        return Received(fields.pop("topic"), fields.pop("offset"), Message(**fields))
