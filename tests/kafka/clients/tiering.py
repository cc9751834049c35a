"""Checks that a client reads the records that tiered storage has evicted from the brokers' disks."""

from itertools import count
from random import Random

from confluent_kafka import KafkaError, Producer
from confluent_kafka import Message as Report
from confluent_kafka.admin import AdminClient
from confluent_kafka.admin._config import AlterConfigOpType, ConfigEntry, ConfigResource
from confluent_kafka.cimpl import NewTopic

from clients.cluster import TIMEOUT_S, Cluster, expect, wait_for
from clients.driver import Driver, Message, Received, Start
from clients.libraries import PAST_MS
from protocol import batches

LATEST, EARLIEST, EARLIEST_LOCAL = -1, -2, -4
DAY_MS = "86400000"
SETTINGS = {"remote.storage.enable": "true", "local.retention.ms": DAY_MS, "segment.bytes": "65536"}
READ_COMMITTED = {"isolation.level": "read_committed"}
BATCH_RECORDS = 20


class History:
    """Writes a partition, and remembers the records that a consumer of committed records must receive."""

    def __init__(self, cluster: Cluster, topic: str) -> None:
        self.cluster, self.topic = cluster, topic
        self.visible: list[Received] = []
        self._numbers = count()
        self._producer = Producer({"bootstrap.servers": cluster.bootstrap, "transactional.id": topic})
        self._producer.init_transactions(TIMEOUT_S)

    def _next(self, *headers: tuple[str, str]) -> Message:
        number = next(self._numbers)
        value = Random(number).randbytes(1000).hex()
        return Message(0, f"key {number}", value, PAST_MS + 10 * number, (("number", str(number)), *headers))

    def _append(self, messages: list[Message], codec: str = "none") -> int:
        return self.cluster.append(self.topic, 0, batches.build(list(map(_encode, messages)), codec))

    def append(self, codec: str = "none") -> None:
        messages = [self._next() for _ in range(BATCH_RECORDS)]
        first = self._append(messages, codec)
        self.visible += [Received(self.topic, first + i, message) for i, message in enumerate(messages)]

    def delay_until_tomorrow(self) -> None:
        self._append([self._next(("gq-deliver-after", DAY_MS))])

    def delay_briefly(self) -> None:
        message = self._next(("gq-deliver-after", "200"))
        due = self._append([message]) + 1
        wait_for("the delayed record", lambda: self.cluster.offset(self.topic, LATEST) > due)
        # The record arrives with the time of its delivery, and without the header that delayed it.
        timestamp = self.cluster.batch_headers(self.topic, due)[0].max_timestamp
        delivered = message._replace(timestamp=timestamp, headers=message.headers[:-1])
        self.visible.append(Received(self.topic, due, delivered))

    def transaction(self, commit: bool) -> list[Received]:
        """Surrounds other records, so that it spans several objects. Returns its own records."""
        self._producer.begin_transaction()
        records = self._send()
        self.append()
        records += self._send()
        (self._producer.commit_transaction if commit else self._producer.abort_transaction)(TIMEOUT_S)
        if commit:
            self.visible = sorted(self.visible + records, key=lambda record: record.offset)
        return records

    def _send(self) -> list[Received]:
        messages = [self._next() for _ in range(BATCH_RECORDS)]
        reports: list[tuple[KafkaError | None, Report]] = []
        for key, value, timestamp, headers in map(_encode, messages):
            self._producer.produce(
                self.topic,
                value,
                key,
                0,
                lambda *report: reports.append(report),
                timestamp=timestamp,
                headers=[*headers],
            )
        self._producer.flush(TIMEOUT_S)
        expect("delivery errors", [error for error, _ in reports], [None] * len(messages))
        return [Received(self.topic, r.offset() or 0, m) for (_, r), m in zip(reports, messages, strict=True)]


def _encode(message: Message) -> batches.Record:
    headers = tuple((name, value.encode()) for name, value in message.headers)
    return batches.Record(str(message.key).encode(), str(message.value).encode(), message.timestamp, headers)


def _evict(admin: AdminClient, history: History) -> None:
    """Evicts all records so far. Later ones stay on the disks, so that a consumer also crosses the boundary."""
    cluster, topic = history.cluster, history.topic
    end = cluster.offset(topic, LATEST)
    expect("local start within the local retention", cluster.offset(topic, EARLIEST_LOCAL), 0)
    for _ in range(4):
        history.append()

    limit = ConfigEntry("local.retention.bytes", "1", incremental_operation=AlterConfigOpType.SET)
    resource = ConfigResource(ConfigResource.Type.TOPIC, topic, incremental_configs=[limit])
    admin.incremental_alter_configs([resource])[resource].result(TIMEOUT_S)
    wait_for(f"the eviction of {end} offsets", lambda: cluster.offset(topic, EARLIEST_LOCAL) >= end)
    history.append()

    expect("log start", cluster.offset(topic, EARLIEST), 0)
    described = admin.describe_configs([resource])[resource].result(TIMEOUT_S)
    wanted = SETTINGS | {"local.retention.bytes": "1"}
    expect("described settings", {name: described[name].value for name in wanted}, wanted)


def evicted(name: str, driver: Driver) -> None:
    """Each client has a topic of its own, so that the brokers have not cached its records."""
    topic = f"{name}-tiered"
    admin = AdminClient({"bootstrap.servers": driver.cluster.bootstrap})
    admin.create_topics([NewTopic(topic, 1, 3, config=SETTINGS)])[topic].result(TIMEOUT_S)
    history = History(driver.cluster, topic)
    for codec in driver.codecs:
        history.append(codec)
    in_a_batch = history.visible[-BATCH_RECORDS // 2]
    history.delay_until_tomorrow()
    history.delay_briefly()
    aborted = history.transaction(commit=False)
    history.transaction(commit=True)
    _evict(admin, history)

    def expect_from(offset: int, start: Start | None) -> None:
        wanted = [record for record in history.visible if record.offset >= offset]
        with driver.consume(f"{topic}-{offset}-{bool(start)}", [topic], READ_COMMITTED, start) as member:
            wait_for("the last record", lambda: wanted[-1].message.value in member.values())
        reader = f"from {start or 'the start of a group'}"
        expect(f"offsets read {reader}", [r.offset for r in member.received], [r.offset for r in wanted])
        for found, record in zip(member.received, wanted, strict=True):
            expect(f"record read {reader}", found, record)

    # The latest start comes first, so that each of these reads begins with a load from the store.
    if driver.seeks:
        expect_from(aborted[1].offset, {"offset": aborted[1].offset})
        expect_from(in_a_batch.offset, {"timestamp": in_a_batch.message.timestamp - 1})
        expect_from(0, {"offset": EARLIEST})
    expect_from(0, None)
