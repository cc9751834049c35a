"""Runs Kafka Streams, Flink and Kafka Connect, and kills them halfway. These checks need the cluster for themselves."""

import json
import threading
from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from contextlib import ExitStack, closing
from pathlib import Path
from typing import Any
from urllib.request import ProxyHandler, Request, build_opener

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Producer, TopicPartition

from clients.cluster import TIMEOUT_S, Cluster, expect
from clients.processes import Program, broker_killed

PARTITIONS = 3
WORDS = [f"word{n}" for n in range(7)]
# The number of new results that shows that an engine is working.
PROGRESS = 50


def _brokers(cluster: Cluster) -> dict[int, str]:
    return {each["NodeId"]: f"{each['Host']}:{each['Port']}" for each in cluster.call("Metadata", 4)["Brokers"]}


class Feed:
    """Writes words at a steady rate until it is closed."""

    def __init__(self, bootstrap: str, topic: str) -> None:
        self.acknowledged: Counter[str] = Counter()
        self._producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True, "log_level": 0})
        self._topic = topic
        self._sent = 0
        self._closed = threading.Event()
        self._thread = threading.Thread(target=self._run)
        self._thread.start()

    def _run(self) -> None:
        while not self._closed.wait(0.02):
            self._send()

    def _send(self) -> None:
        word, partition = WORDS[self._sent % len(WORDS)], self._sent % PARTITIONS
        self._producer.produce(self._topic, word, partition=partition, on_delivery=self._delivered)
        self._producer.poll(0)
        self._sent += 1

    def _delivered(self, error: object, message: Any) -> None:
        if not error:
            self.acknowledged[message.value().decode()] += 1

    def send_last_round(self) -> None:
        """Writes every word to every partition. Any duplicate of an earlier word is counted before these."""
        for _ in range(len(WORDS) * PARTITIONS):
            self._send()
        self._producer.flush(TIMEOUT_S)
        expect("acknowledged words", self.acknowledged.total(), self._sent)

    def close(self) -> None:
        self._closed.set()
        self._thread.join()
        self._producer.flush(TIMEOUT_S)


class Results:
    """The committed values of a topic, by key."""

    def __init__(self, bootstrap: str, topic: str, partitions: int = PARTITIONS) -> None:
        self._values: dict[str, list[str]] = defaultdict(list)
        config = {"bootstrap.servers": bootstrap, "group.id": topic, "isolation.level": "read_committed"}
        self._consumer = Consumer({**config, "enable.auto.commit": False, "log_level": 0})
        self._consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in range(partitions)])

    def read(self) -> dict[str, list[str]]:
        for message in self._consumer.consume(100_000, 0.1):
            if message.error():
                raise KafkaException(message.error())
            self._values[(message.key() or b"").decode()].append((message.value() or b"").decode())
        return self._values

    def total(self) -> int:
        return sum(map(len, self.read().values()))

    def close(self) -> None:
        self._consumer.close()


def _await_progress(program: Program, when: str, outputs: Sequence[Results]) -> None:
    goals = [(output, output.total() + PROGRESS) for output in outputs]
    program.wait_for(f"results {when}", lambda: all(output.total() >= goal for output, goal in goals))


def _await_counts(program: Program, outputs: Sequence[Results], words: Counter[str]) -> None:
    """Each word's running count must be exactly 1, 2, ... up to the number of times that it was written."""

    def complete(output: Results) -> bool:
        values = output.read()
        for word, counts in values.items():
            wrong = [(n, count) for n, count in enumerate(counts, 1) if count != str(n) or n > words[word]]
            expect(f"positions and values of wrong counts of {word}", wrong, [])
        return all(len(values[word]) == words[word] for word in WORDS)

    program.wait_for("the final counts", lambda: all(map(complete, outputs)))


def _coordinator_of_open(cluster: Cluster, brokers: dict[int, str], prefix: str) -> int | None:
    for node, address in brokers.items():
        listed = cluster.call("ListTransactions", 0, address, StateFilters=["Ongoing"])["TransactionStates"]
        if any(each["TransactionalId"].startswith(prefix) for each in listed):
            return node
    return None


def _count_exactly_once(
    cluster: Cluster, source: str, sinks: Sequence[str], id_prefix: str, start: Callable[[], Program]
) -> None:
    """Kills the coordinator of an open transaction, and then the application while it has a transaction open."""
    for topic in (source, *sinks):
        cluster.create(topic, PARTITIONS)
    brokers = _brokers(cluster)
    bootstrap = ",".join(brokers.values())
    with ExitStack() as stack:
        outputs = [stack.enter_context(closing(Results(bootstrap, sink))) for sink in sinks]
        feed = stack.enter_context(closing(Feed(bootstrap, source)))
        program = stack.enter_context(closing(start()))
        _await_progress(program, "after the start", outputs)

        found: list[int | None] = []

        def is_open() -> object:
            found.append(_coordinator_of_open(cluster, brokers, id_prefix))
            return found[-1]

        program.wait_for("an open transaction", is_open)
        with broker_killed(cluster, found[-1] or 0):
            _await_progress(program, "after a broker was killed", outputs)
        program.kill_when("an open transaction", is_open)

        program = stack.enter_context(closing(start()))
        _await_progress(program, "after the application was killed", outputs)
        feed.close()
        _await_counts(program, outputs, feed.acknowledged)
        feed.send_last_round()
        _await_counts(program, outputs, feed.acknowledged)


def _properties(file: Path, settings: dict[str, object]) -> str:
    file.write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
    return str(file)


def streams(cluster: Cluster) -> None:
    settings: dict[str, object] = {
        "bootstrap.servers": ",".join(_brokers(cluster).values()),
        "state.dir": cluster.work / "streams-state",
        "statestore.cache.max.bytes": 0,  # emits every update, so that each can be checked
        "repartition.purge.interval.ms": 2000,
        "session.timeout.ms": 9000,
    }
    file = _properties(cluster.work / "streams.properties", settings)
    _count_exactly_once(
        cluster, "sentences", ["word-counts"], "word-count", lambda: Program(cluster, "streams", "WordCount", file)
    )


def flink(cluster: Cluster) -> None:
    checkpoints = cluster.work / "flink-checkpoints"
    bootstrap = ",".join(_brokers(cluster).values())

    def start() -> Program:
        settings = [
            "execution.checkpointing.interval=1s",
            f"execution.checkpointing.dir={checkpoints.as_uri()}",
            "execution.checkpointing.externalized-checkpoint-retention=RETAIN_ON_CANCELLATION",
            *(f"{part}=127.0.0.1" for part in ("rest.bind-address", "jobmanager.bind-host", "taskmanager.bind-host")),
        ]
        if complete := [file.parent for file in checkpoints.glob("*/chk-*/_metadata")]:
            latest = max(complete, key=lambda folder: int(folder.name.removeprefix("chk-")))
            settings.append(f"execution.state-recovery.path={latest.as_uri()}")
        return Program(cluster, "flink", "FlinkCounts", bootstrap, *settings)

    _count_exactly_once(cluster, "flink-words", ["flink-incrementing", "flink-pooling"], "flink-", start)


def _rest(worker: str, path: str, body: object = None) -> Any:
    """Returns None while the worker is starting or rebalancing."""
    data, method = (json.dumps(body).encode(), "PUT") if body else (None, "GET")
    request = Request(f"http://{worker}/{path}", data, {"Content-Type": "application/json"}, method=method)
    try:
        with build_opener(ProxyHandler({})).open(request, timeout=TIMEOUT_S) as response:
            return json.load(response)
    except OSError:
        return None


def _start_worker(cluster: Cluster, address: str) -> Program:
    settings: dict[str, object] = {
        "bootstrap.servers": cluster.bootstrap,
        "listeners": f"http://{address}",
        "group.id": "connect",
        "exactly.once.source.support": "enabled",
        "plugin.discovery": "service_load",
        "scheduled.rebalance.max.delay.ms": 0,
        "offset.flush.interval.ms": 500,
        "offset.storage.partitions": 2,
        "status.storage.partitions": 2,
        "consumer.isolation.level": "read_committed",
        "consumer.session.timeout.ms": 9000,
    }
    settings |= {f"{store}.storage.topic": f"connect-{store}" for store in ("config", "offset", "status")}
    settings |= {f"{part}.converter": "org.apache.kafka.connect.storage.StringConverter" for part in ("key", "value")}
    file = _properties(cluster.work / f"connect-{address}.properties", settings)
    return Program(cluster, "connect", "org.apache.kafka.connect.cli.ConnectDistributed", file)


def connect(cluster: Cluster) -> None:
    """Two workers copy a file to a topic exactly once, and from there to a file. The one with the source is killed."""
    cluster.create("connect-lines")
    source, sink = cluster.work / "connect-source.txt", cluster.work / "connect-sink.txt"
    source.touch()
    sink.touch()
    connectors = {
        "source": {"connector.class": "FileStreamSource", "topic": "connect-lines", "file": str(source)}
        | {"exactly.once.support": "required"},
        "sink": {"connector.class": "FileStreamSink", "topics": "connect-lines", "file": str(sink)},
    }
    port = int(cluster.bootstrap.rpartition(":")[2])
    addresses = [f"127.0.0.1:{port + 100 + n}" for n in range(2)]
    lines: list[str] = []
    with ExitStack() as stack:
        workers = {address: stack.enter_context(closing(_start_worker(cluster, address))) for address in addresses}
        topic = stack.enter_context(closing(Results(cluster.bootstrap, "connect-lines", 1)))

        def copy(worker: Program) -> None:
            added = [f"line {len(lines) + n}" for n in range(500)]
            lines.extend(added)
            with source.open("a") as file:
                file.writelines(line + "\n" for line in added)
            worker.wait_for("the last line in the topic", lambda: lines[-1] in topic.read()[""])
            expect("lines in the topic", topic.read()[""], lines)
            # Sinks are at-least-once.
            worker.wait_for("all lines in the sink's file", lambda: set(sink.read_text().splitlines()) >= set(lines))

        def succeed(address: str, path: str, body: object = None) -> None:
            workers[address].wait_for(f"{path} at {address}", lambda: _rest(address, path, body))

        for address, (name, config) in zip(addresses, connectors.items(), strict=True):
            succeed(address, f"connectors/{name}/config", config)
        copy(workers[addresses[0]])
        succeed(addresses[0], "connectors/source/tasks/0/status")
        workers.pop(_rest(addresses[0], "connectors/source/tasks/0/status")["worker_id"]).close()
        copy(*workers.values())


CHECKS = {
    "streams": ("Kafka Streams, exactly_once_v2", streams),
    "connect": ("Kafka Connect, distributed", connect),
    "flink": ("Flink, exactly-once sink", flink),
}
