"""Scenarios for writing and reading a partition."""

from typing import Any

from differential.session import MISSING, NOW_MS, TIMEOUT_MS, Session, find
from protocol.batches import CODECS, Record, alter, build
from protocol.schema import Struct

PAST_MS = NOW_MS - 60_000
THREE_RECORDS = [Record(b"key", b"value" * 50, PAST_MS + 10 * n, (("header", b"x"),)) for n in range(3)]
THREE = build(THREE_RECORDS)
ZSTD = build(THREE_RECORDS, "zstd")
GZIP = build(THREE_RECORDS, "gzip")
TOO_LARGE = build([Record(None, bytes(20_000), PAST_MS)])


def producing(topic: Struct, batch: bytes, partition: int = 0, acks: int = -1) -> Struct:
    data = [topic | {"PartitionData": [{"Index": partition, "Records": batch}]}]
    return {"Acks": acks, "TimeoutMs": TIMEOUT_MS, "TopicData": data}


def fetching(topic: Struct, offset: int, **partition: int) -> Struct:
    return {"Topics": [topic | {"Partitions": [{"FetchOffset": offset, "PartitionMaxBytes": 1 << 20, **partition}]}]}


def listing(topic: Struct, timestamp: int, **partition: int) -> Struct:
    topics = [topic | {"Partitions": [{"Timestamp": timestamp, **partition}]}]
    return {"ReplicaId": -1, "TimeoutMs": TIMEOUT_MS, "Topics": topics}


def produce(s: Session) -> None:
    topic = s.create_topic(config={"max.message.bytes": "10000"})
    s.check("acks=all", "Produce", **producing(topic, THREE))
    s.connection.send("Produce", s.version("Produce"), producing(topic, THREE, acks=0))
    s.check("acks=1 after acks=0", "Produce", **producing(topic, THREE, acks=1))
    s.check("acks=2", "Produce", **producing(topic, THREE, acks=2))
    s.check("unknown topic", "Produce", **producing(MISSING, THREE))
    s.check("unknown partition", "Produce", **producing(topic, THREE, 7))
    s.check("negative partition", "Produce", **producing(topic, THREE, -1))
    for case, batch in {
        "zstd": ZSTD,
        "too large": TOO_LARGE,
        "no batch": b"",
        "truncated batch": THREE[:-5],
        "two batches": THREE + THREE,
        "wrong CRC": alter(THREE, crc=1),
        "old magic": alter(THREE, magic=1),
        "unknown codec": alter(THREE, attributes=7),
        "control batch": alter(THREE, attributes=0x20),
        "nonzero base offset": alter(THREE, base_offset=5),
        "zero records": alter(THREE, records=0),
        "wrong last offset": alter(THREE, last_offset_delta=9),
        "no maximum timestamp": alter(THREE, max_timestamp=-1),
        "fewer records than declared": alter(THREE, records=4, last_offset_delta=3),
        "invalid compressed data": alter(THREE, attributes=1),
        "timestamp next year": build([Record(None, b"x", NOW_MS + 365 * 86_400_000)]),
    }.items():
        # One accepted difference must not shift the offsets of the later cases.
        end = find(s.prepare("ListOffsets", **listing(topic, -1)), "Offset")[0]
        for results in find(s.check(case, "Produce", **producing(topic, batch)), "PartitionResponses"):
            results[0]["BaseOffset"] -= end


def idempotence(s: Session) -> None:
    topic = s.create_topic()
    producer = s.check("new producer", "InitProducerId", TransactionalId=None)["ProducerId"]
    s.check("existing producer", "InitProducerId", 3, TransactionalId=None, ProducerId=producer, ProducerEpoch=0)
    s.check("id without epoch", "InitProducerId", 3, TransactionalId=None, ProducerId=producer)
    s.check("empty transactional id", "InitProducerId", TransactionalId="")

    def send(case: str, epoch: int, sequence: int) -> None:
        batch = alter(THREE, producer_id=producer, producer_epoch=epoch, base_sequence=sequence)
        s.check(case, "Produce", **producing(topic, batch))

    for sequence in range(0, 21, 3):
        send("next sequence", 0, sequence)
    send("retry of the last batch", 0, 18)
    send("retry of the fifth-last batch", 0, 6)
    send("retry of an older batch", 0, 0)
    send("overlapping sequence", 0, 19)
    send("sequence gap", 0, 30)
    send("negative sequence", 0, -1)
    send("new epoch with an old sequence", 1, 21)
    send("new epoch", 1, 0)
    send("old epoch", 0, 21)
    producer = s.prepare("InitProducerId", TransactionalId=None)["ProducerId"]
    send("unknown producer with a later sequence", 0, 9)


def fetch(s: Session) -> None:
    topic = s.create_topic()
    s.check("empty partition", "Fetch", **fetching(topic, 0))
    with s.pending("long poll", "Fetch", MinBytes=1, MaxWaitMs=TIMEOUT_MS, **fetching(topic, 0)):
        s.prepare("Produce", **producing(topic, THREE))
    s.prepare("Produce", **producing(topic, GZIP))
    for case, offset in {"start": 0, "inside a batch": 4, "end": 6, "past the end": 7, "negative offset": -1}.items():
        s.check(case, "Fetch", **fetching(topic, offset))
    s.check("read committed", "Fetch", IsolationLevel=1, **fetching(topic, 0))
    s.check("tiny partition limit", "Fetch", **fetching(topic, 0, PartitionMaxBytes=1))
    s.check("tiny response limit", "Fetch", MaxBytes=1, **fetching(topic, 0))
    s.check("minimum not reached", "Fetch", MinBytes=1 << 19, MaxWaitMs=20, **fetching(topic, 0))
    s.check("unknown topic", "Fetch", **fetching(MISSING, 0))
    s.check("unknown partition", "Fetch", **fetching(topic, 0, Partition=7))
    s.check("negative partition", "Fetch", **fetching(topic, 0, Partition=-1))
    s.check("no topics", "Fetch")
    s.check("future leader epoch", "Fetch", 9, **fetching(topic, 0, CurrentLeaderEpoch=1000))
    s.check("unknown session", "Fetch", 7, SessionId=77, SessionEpoch=3, **fetching(topic, 0))
    if session_id := s.check("new session", "Fetch", 7, SessionEpoch=0, **fetching(topic, 0)).get("SessionId"):
        s.aliases[session_id] = "set"
    s.prepare("Produce", **producing(topic, ZSTD))
    s.check("zstd", "Fetch", **fetching(topic, 6))


def append_time(s: Session) -> None:
    topic = s.create_topic(config={"message.timestamp.type": "LogAppendTime"})
    s.check("append time", "Produce", **producing(topic, THREE))
    s.check("append time", "Fetch", **fetching(topic, 0))


def offsets(s: Session) -> None:
    topic = s.create_topic()
    times = {"latest": -1, "earliest": -2, "newest timestamp": -3, "earliest local": -4, "latest tiered": -5}
    times |= {"earliest pending upload": -6}
    times |= {"time zero": 0, "time inside a batch": PAST_MS + 5, "time after the end": NOW_MS, "unknown marker": -99}
    for state in ("empty", "filled"):
        for case, timestamp in times.items():
            s.check(f"{case}, {state}", "ListOffsets", **listing(topic, timestamp))
        s.prepare("Produce", **producing(topic, THREE))
    s.check("unknown topic", "ListOffsets", **listing(MISSING, -1))
    s.check("unknown partition", "ListOffsets", **listing(topic, -1, PartitionIndex=7))
    s.check("future leader epoch", "ListOffsets", 4, **listing(topic, -1, CurrentLeaderEpoch=1000))
    s.check("partition twice", "ListOffsets", ReplicaId=-1, Topics=[topic | {"Partitions": [{"Timestamp": -1}] * 2}])

    def epoch_end(case: str, of: Struct, **partition: Any) -> None:
        s.check(case, "OffsetForLeaderEpoch", ReplicaId=-1, Topics=[of | {"Partitions": [partition]}])

    epoch = find(s.prepare("Metadata", Topics=[topic]), "LeaderEpoch")[0]
    epoch_end("current epoch", topic, LeaderEpoch=epoch, CurrentLeaderEpoch=epoch)
    epoch_end("future epoch", topic, LeaderEpoch=1000)
    epoch_end("future leader epoch", topic, LeaderEpoch=epoch, CurrentLeaderEpoch=1000)
    epoch_end("unknown topic", MISSING)


def delete_records(s: Session) -> None:
    topic = s.create_topic()
    for _ in range(3):
        s.prepare("Produce", **producing(topic, THREE))

    def delete(case: str, of: Struct = topic, **partition: int) -> None:
        s.check(case, "DeleteRecords", TimeoutMs=TIMEOUT_MS, Topics=[of | {"Partitions": [partition]}])

    delete("unknown topic", MISSING)
    delete("unknown partition", PartitionIndex=7)
    cases = {"past the end": 10, "negative": -2, "one batch": 3, "backwards": 1, "inside a batch": 4, "everything": -1}
    for case, offset in cases.items():
        delete(case, Offset=offset)
        start = s.prepare("ListOffsets", **listing(topic, -2))
        first = s.prepare("Fetch", **fetching(topic, 0))
        s.observed.append(("DeleteRecords", f"reading after {case}", {"ListOffsets": start, "Fetch": first}))


def random_log(s: Session) -> None:
    topic, random, ends = s.create_topic(2), s.random, [0, 0]

    def data() -> bytes | None:
        return random.choice([None, b"", random.randbytes(random.randrange(1, 30)) * random.randrange(1, 30)])

    def record() -> Record:
        headers = tuple((random.choice("abü"), data() or b"") for _ in range(random.randrange(3)))
        return Record(data(), data(), PAST_MS + random.randrange(1000), headers)

    # gzip output contains the time, and zstd needs newer versions; other scenarios cover both.
    codecs = [codec for codec in CODECS if codec not in ("gzip", "zstd")]
    for _ in range(12):
        partition = random.randrange(2)
        records = [record() for _ in range(random.randrange(1, 8))]
        ends[partition] += len(records)
        s.check("random batch", "Produce", **producing(topic, build(records, random.choice(codecs)), partition))
        offset, limit = random.randint(0, ends[partition]), random.randrange(1, 5000)
        s.check("random range", "Fetch", **fetching(topic, offset, Partition=partition, PartitionMaxBytes=limit))
        timestamp = PAST_MS + random.randrange(1100)
        s.check("random time", "ListOffsets", **listing(topic, timestamp, PartitionIndex=partition))


SCENARIOS = (produce, idempotence, fetch, append_time, offsets, delete_records, random_log)
