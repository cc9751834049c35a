"""The checks that every client library passes."""

import time
from collections import Counter
from collections.abc import Sequence
from contextlib import ExitStack

from clients import native
from clients.cluster import Cluster, expect, wait_for
from clients.driver import Batch, Driver, Member, Message, Received
from protocol import batches

STARTED_MS = int(time.time() * 1000)
PAST_MS = STARTED_MS - 3_600_000
PARTITIONS = 2
DELAY_MS = 1500


def _samples(partition: int, label: str) -> list[Message]:
    return [
        Message(partition, "compressible", f"{label} " * 20_000, PAST_MS + 5),
        Message(partition, "binary", bytes(range(256)).decode("latin-1"), PAST_MS),
        Message(partition, None, "Zürich 東京".encode().decode("latin-1"), PAST_MS + 9),
        Message(partition, "empty", "", PAST_MS + 1),
        Message(partition, "tombstone", None, PAST_MS + 2),
        Message(partition, "headers", label, PAST_MS + 3, (("trace", "a"), ("trace", "b"), ("empty", ""))),
    ]


def _native_batch(codec: str) -> Batch:
    return Batch(f"native-{codec}", codec, _samples(0, codec))


def write_native_topic(cluster: Cluster, codec: str) -> None:
    batch = _native_batch(codec)
    cluster.create(batch.topic)
    native.produce(cluster, batch)


def _expect_records(reader: str, received: Sequence[Received], sent: Sequence[Batch]) -> None:
    """Each partition must have arrived in order, with consecutive offsets."""
    ends: Counter[tuple[str, int]] = Counter()
    expected = []
    for batch in sent:
        for message in batch.messages:
            expected.append(Received(batch.topic, ends[batch.topic, message.partition], message))
            ends[batch.topic, message.partition] += 1
    expect(f"records read by {reader}", len(received), len(expected))
    both = (sorted(records, key=lambda r: (r.topic, r.message.partition)) for records in (received, expected))
    for found, wanted in zip(*both, strict=True):
        expect(f"record read by {reader}", found, wanted)


def records(name: str, driver: Driver) -> None:
    """The client and gq's CLI each read what the other wrote, in every codec."""
    topic = f"{name}-records"
    own = [Batch(topic, codec, _samples(0, codec)) for codec in driver.codecs]
    own.append(Batch(topic, "none", _samples(1, "second partition")))
    driver.produce(own, create={topic: PARTITIONS})
    expect("stored codecs", driver.cluster.stored_codecs(topic), set(driver.codecs))

    stored = native.consume(driver.cluster, topic)
    if not driver.sets_timestamps:
        stored.sort(key=lambda record: record.message.partition)
        times = [record.message.timestamp for record in stored]
        expect("implausible timestamps", [t for t in times if not STARTED_MS <= t <= time.time() * 1000], [])
        own = [b._replace(messages=[m._replace(timestamp=times.pop(0)) for m in b.messages]) for b in own]
    _expect_records("gq consume", stored, own)

    sent = own + [_native_batch(codec) for codec in driver.codecs]
    with driver.consume(topic, sorted({batch.topic for batch in sent}), {}) as member:
        member.wait_for_records(sum(len(batch.messages) for batch in sent))
    _expect_records(name, member.received, sent)


def gaps(name: str, driver: Driver) -> None:
    """The client reads past deduplicated and delayed batches, and delays a record itself."""
    cluster, topic = driver.cluster, f"{name}-gaps"
    cluster.create(topic, config={"gq.deduplication.enabled": "true"})
    producer_id = cluster.call("InitProducerId", 1, TransactionalId=None)["ProducerId"]
    repeated = batches.build([batches.Record(b"key", b"once", PAST_MS)])
    for sequence in range(3):
        cluster.append(
            topic, 0, batches.alter(repeated, producer_id=producer_id, producer_epoch=0, base_sequence=sequence)
        )
    # Together these exceed the clients' fetch size, so that at least one response contains no visible record.
    for filler in (b"a", b"b"):
        tomorrow = batches.Record(None, filler * 600_000, PAST_MS, (("gq-deliver-after", b"86400000"),))
        cluster.append(topic, 0, batches.build([tomorrow]))

    with driver.consume(topic, [topic], {"isolation.level": "read_committed"}) as member:
        member.wait_for_records(1)
        delayed = Message(0, "key", "due", PAST_MS, (("gq-deliver-after", str(DELAY_MS)),))
        driver.produce([Batch(topic, "gzip", [delayed])], create={})
        member.wait_for_records(2)
    # Offsets 1 and 2 are the duplicates, and 3 to 5 hold the delayed records while they wait.
    expect("offsets and values", [(r.offset, r.message.value) for r in member.received], [(0, "once"), (6, "due")])


def groups(name: str, driver: Driver, protocol: str) -> None:
    """Two members share the partitions and commit; a third resumes exactly where they stopped."""
    cluster, topic = driver.cluster, f"{name}-{protocol}"
    config = driver.protocols[protocol]
    cluster.create(topic, PARTITIONS)
    rounds: list[set[str]] = []

    def send_round() -> None:
        values = [f"{partition}/{len(rounds)}" for partition in range(PARTITIONS)]
        for partition, value in enumerate(values):
            cluster.append(topic, partition, batches.build([batches.Record(None, value.encode(), PAST_MS)]))
        rounds.append(set(values))

    def share_a_round(*members: Member) -> bool:
        send_round()
        wait_for("a round of records", lambda: rounds[-1] <= {value for m in members for value in m.values()})
        return all(len(rounds[-1].intersection(member.values())) == PARTITIONS // len(members) for member in members)

    def committed() -> bool:
        described = cluster.admin("describe-group", topic)
        expect("members in gq-admin describe-group", len(described["members"]), 2)
        return [partition["committed"] for partition in described["partitions"]] == [len(rounds)] * PARTITIONS

    with ExitStack() as running:
        first = running.enter_context(driver.consume(topic, [topic], config))
        wait_for("one member to own all partitions", lambda: share_a_round(first))
        second = running.enter_context(driver.consume(topic, [topic], config))
        wait_for("two members to own one partition each", lambda: share_a_round(first, second))
        wait_for("gq-admin describe-group to show the commits", committed)

    send_round()
    with driver.consume(topic, [topic], config) as third:
        third.wait_for_records(PARTITIONS)
    expect("records after the committed offsets", Counter(third.values()), Counter(rounds[-1]))
