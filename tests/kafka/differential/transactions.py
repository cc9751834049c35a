"""Scenarios for transactions. A request's version decides whether it uses KIP-890's protocol or the original one."""

from typing import Any

from differential.log import THREE, fetching, listing, producing
from differential.session import MISSING, Session, find
from protocol.batches import alter, split
from protocol.schema import Struct

TRANSACTIONAL, CONTROL = 0x10, 0x20
CONCURRENT_TRANSACTIONS = 51
TIMEOUT_MS = 600_000


def _not_concurrent(response: Struct) -> bool:
    return CONCURRENT_TRANSACTIONS not in find(response, "ErrorCode") + find(response, "PartitionErrorCode")


class Producer:
    """Follows the protocol, unless a caller overrides a field."""

    def __init__(self, s: Session, topic: Struct, case: str = "new id", timeout_ms: int = TIMEOUT_MS) -> None:
        self.s, self.topic = s, topic
        self.id = self.epoch = self.sequence = 0
        self.init(case, TransactionTimeoutMs=timeout_ms)

    def identity(self) -> Struct:
        return {"TransactionalId": self.s.name, "ProducerId": self.id, "ProducerEpoch": self.epoch}

    def _adopt(self, response: Struct) -> None:
        if not response.get("ErrorCode") and response.get("ProducerId", -1) >= 0:
            self.id, self.epoch, self.sequence = response["ProducerId"], response["ProducerEpoch"], 0

    def init(self, case: str, since: int = 0, **fields: Any) -> None:
        request: Struct = {"TransactionalId": self.s.name, "TransactionTimeoutMs": TIMEOUT_MS, **fields}
        self._adopt(self.s.check(case, "InitProducerId", since, _not_concurrent, **request))

    def add(self, case: str, *others: Struct, partitions: tuple[int, ...] = (0,), **fields: Any) -> None:
        topics = [topic | {"Partitions": list(partitions)} for topic in (self.topic, *others)]
        request: Struct = self.identity() | {"Topics": topics, **fields}
        prefixed = {f"V3AndBelow{name}": value for name, value in request.items()}
        self.s.check(case, "AddPartitionsToTxn", 0, _not_concurrent, **prefixed)

    def send(self, case: str, **fields: Any) -> None:
        header = {"producer_id": self.id, "producer_epoch": self.epoch, "base_sequence": self.sequence}
        request = producing(self.topic, alter(THREE, attributes=TRANSACTIONAL, **header))
        request |= {"TransactionalId": self.s.name, **fields}
        if not any(find(self.s.check(case, "Produce", **request), "ErrorCode")):
            self.sequence += 3

    def write(self, case: str) -> None:
        self.add(case)
        self.send(case)

    def stage(self, case: str, since: int = 0, topic: Struct | None = None, **fields: Any) -> None:
        partition = {"CommittedOffset": fields.pop("offset", 5), "CommittedMetadata": fields.pop("metadata", "")}
        topics = [(topic or self.topic) | {"Partitions": [partition]}]
        request: Struct = self.identity() | {"GroupId": self.s.name, "Topics": topics, **fields}
        self.s.check(case, "TxnOffsetCommit", since, **request)

    def add_group(self, case: str, **fields: Any) -> None:
        request: Struct = self.identity() | {"GroupId": self.s.name, **fields}
        self.s.check(case, "AddOffsetsToTxn", 0, _not_concurrent, **request)

    def end(self, case: str, commit: bool, **fields: Any) -> None:
        request: Struct = self.identity() | {"Committed": commit, **fields}
        self._adopt(self.s.check(case, "EndTxn", 0, _not_concurrent, **request))
        self.await_state("Empty", "Ongoing", "CompleteCommit", "CompleteAbort")

    def await_state(self, *states: str) -> None:
        """Kafka completes a transaction after it has responded."""
        ids = [self.s.name]
        self.s.prepare("DescribeTransactions", lambda r: find(r, "TransactionState")[0] in states, TransactionalIds=ids)


def _read(s: Session, case: str, topic: Struct) -> None:
    """Records what a consumer would deliver, because Kafka leaves the filtering to it."""
    for isolation, name in enumerate(("uncommitted", "committed")):
        s.check(f"{case}, {name}", "ListOffsets", 2, IsolationLevel=isolation, **listing(topic, -1))
        response = s.check(f"{case}, {name}", "Fetch", IsolationLevel=isolation, **fetching(topic, 0))
        partition = response["Responses"][0]["Partitions"][0]
        aborts = {(each["ProducerId"], each["FirstOffset"]) for each in partition["AbortedTransactions"] or []}
        aborting, delivered, position = set(), b"", 0
        for header, data in split(partition["Records"] or b""):
            position = header.base_offset + header.last_offset_delta + 1
            if (header.producer_id, header.base_offset) in aborts:
                aborting.add(header.producer_id)
            if header.attributes & CONTROL:
                aborting.discard(header.producer_id)
            elif header.producer_id not in aborting:
                delivered += data
        partition |= {"Records": delivered, "AbortedTransactions": [], "Position": position}


def _inspect(s: Session, case: str, topic: Struct) -> None:
    s.check(case, "DescribeTransactions", TransactionalIds=[s.name])
    s.check(case, "DescribeProducers", Topics=[topic | {"PartitionIndexes": [0]}])
    filters: dict[str, tuple[int, Struct]] = {
        "": (0, {}),
        ", if ongoing": (0, {"StateFilters": ["Ongoing", "Bogus"]}),
        ", of another producer": (0, {"ProducerIdFilters": [1 << 60]}),
        ", if old": (1, {"DurationFilter": TIMEOUT_MS, "StateFilters": ["Ongoing"]}),
        ", if matching": (2, {"TransactionalIdPattern": "trans.*-[0-9]+"}),
        ", if matching a prefix": (2, {"TransactionalIdPattern": "trans"}),
    }
    for suffix, (since, request) in filters.items():
        if listed := s.check(case + suffix, "ListTransactions", since, **request):
            listed["TransactionStates"] = [t for t in listed["TransactionStates"] if t["TransactionalId"] == s.name]


def transaction_records(s: Session) -> None:
    topic = s.create_topic()
    _inspect(s, "unknown id", topic)
    producer = Producer(s, topic)
    _inspect(s, "no transaction", topic)
    for outcome in ("commit", "abort", "commit"):
        producer.write(f"first batch before {outcome}")
        s.prepare("Produce", **producing(topic, THREE))
        producer.send("second batch")
        _inspect(s, "open transaction", topic)
        _read(s, "open transaction", topic)
        ended = producer.identity()
        producer.end(outcome, outcome == "commit")
        producer.end(f"repeated {outcome}", outcome == "commit", **ended)
        producer.end(f"opposite of {outcome}", outcome != "commit", **ended)
        _inspect(s, f"after {outcome}", topic)
        _read(s, f"after {outcome}", topic)
    _read(s, "at the end", topic)


def transaction_errors(s: Session) -> None:
    topic = s.create_topic()
    producer = Producer(s, topic)
    for case, timeout in {"no timeout": 0, "timeout of two days": 2 * 86_400_000}.items():
        producer.init(case, TransactionTimeoutMs=timeout)
    s.check("timeout of an hour", "InitProducerId", TransactionalId=s.name + "-slow", TransactionTimeoutMs=3_600_000)
    s.check("long id", "InitProducerId", TransactionalId=s.name + "x" * 2000, TransactionTimeoutMs=TIMEOUT_MS)
    producer.add("unknown topic", MISSING)
    producer.add("unknown partition", partitions=(0, 7))
    producer.write("valid")
    strangers: dict[str, Struct] = {
        "unknown id": {"TransactionalId": "nobody"},
        "empty id": {"TransactionalId": ""},
        "other producer": {"ProducerId": producer.id + 1},
        "future epoch": {"ProducerEpoch": 99},
    }
    for case, wrong in strangers.items():
        producer.add(case, **wrong)
        producer.add_group(case, **wrong)
        producer.end(case, True, **wrong)
    producer.send("no transactional id", TransactionalId=None)
    s.check("invalid pattern", "ListTransactions", 2, TransactionalIdPattern="(")
    s.check("unknown topic", "DescribeProducers", Topics=[MISSING | {"PartitionIndexes": [0]}])
    s.check("unknown partition", "DescribeProducers", Topics=[topic | {"PartitionIndexes": [7]}])
    producer.end("valid", True)
    if s.version("Produce") < 12:
        producer.send("partition not added")
    producer.init("restart")
    producer.end("commit without a transaction", True)
    producer.init("restart")
    producer.end("abort without a transaction", False)


def transaction_fencing(s: Session) -> None:
    topic = s.create_topic()
    zombie = Producer(s, topic)
    zombie.write("before fencing")
    successor = Producer(s, topic, "id with an open transaction")
    zombie.add("fenced")
    zombie.add_group("fenced")
    zombie.send("fenced")
    zombie.end("fenced", True)
    zombie.init("fenced", 3, **zombie.identity())
    _read(s, "after fencing", topic)
    current = successor.identity()
    successor.init("new epoch", 3, **current)
    successor.init("repeated request for a new epoch", 3, **current)
    successor.write("after fencing")

    def abort(case: str, epoch: int) -> None:
        marker = {"ProducerId": successor.id, "ProducerEpoch": epoch, "Topics": [topic | {"PartitionIndexes": [0]}]}
        s.check(case, "WriteTxnMarkers", Markers=[marker | {"CoordinatorEpoch": 1000}])

    abort("old epoch", 0)
    abort("operator's abort", successor.epoch)
    _read(s, "after an operator's abort", topic)


def transaction_timeout(s: Session) -> None:
    topic = s.create_topic()
    producer = Producer(s, topic, timeout_ms=1000)
    producer.add("before the timeout")
    producer.await_state("CompleteAbort")
    s.check("timed out", "DescribeTransactions", TransactionalIds=[s.name])
    producer.add("timed out")
    producer.end("commit after the timeout", True)


def transaction_offsets(s: Session) -> None:
    topic = s.create_topic()
    producer = Producer(s, topic)

    def committed(case: str) -> None:
        group: Struct = {"GroupId": s.name, "Topics": [topic | {"PartitionIndexes": [0]}]}
        s.check(case, "OffsetFetch", Groups=[group], **group)
        s.check(f"{case}, stable", "OffsetFetch", 7, RequireStable=True, Groups=[group], **group)

    if s.version("TxnOffsetCommit") < 5:
        producer.stage("group not added")
    for offset, outcome in enumerate(("commit", "abort")):
        producer.add_group("valid")
        producer.stage("valid", offset=offset + 5, metadata="Zürich")
        producer.stage("unknown topic", topic=MISSING)
        producer.stage("large metadata", metadata="x" * 5000)
        producer.stage("unknown member", 3, MemberId="stranger", GenerationIdOrMemberEpoch=3)
        committed("staged offset")
        producer.end(outcome, outcome == "commit")
        committed(f"after {outcome}")
    producer.add_group("valid")
    producer.stage("before a plain commit", offset=7)
    s.prepare("OffsetCommit", GroupId=s.name, Topics=[topic | {"Partitions": [{"CommittedOffset": 9}]}])
    producer.end("after a plain commit", True)
    committed("plain commit after the staged one")
    producer.add_group("valid")
    producer.stage("before fencing")
    Producer(s, topic, "id with staged offsets")
    producer.stage("fenced")
    committed("after fencing")


SCENARIOS = (transaction_records, transaction_errors, transaction_fencing, transaction_timeout, transaction_offsets)
