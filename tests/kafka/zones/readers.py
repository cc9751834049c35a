"""A steady stream of numbered records, with one topic and one consumer for each client under test."""

import threading
import time
from collections import Counter
from collections.abc import Sequence
from contextlib import ExitStack

from confluent_kafka import Producer

from clients.cluster import Cluster, expect, wait_for
from clients.driver import Driver, Member
from zones.brokers import Broker

RACK = "c"
INTERVAL_S = 0.05
# An assertion about the sending broker covers at least this many records of each consumer.
WINDOW_RECORDS = 20


class Readers:
    def __init__(self, cluster: Cluster, brokers: Sequence[Broker], running: ExitStack) -> None:
        self._cluster = cluster
        self._brokers = brokers
        self._running = running
        self.in_rack: list[str] = []
        self._members: dict[str, Member] = {}
        self._sent: Counter[str] = Counter()
        self._progress: dict[str, tuple[int, float]] = {}
        self._stalls: dict[str, float] = {}
        self._lock = threading.Lock()
        self._stopped = threading.Event()
        self._producer = Producer({"bootstrap.servers": cluster.bootstrap, "enable.idempotence": True, "log_level": 2})
        self._writer = threading.Thread(target=self._write)
        self._writer.start()
        running.callback(self._stop_writing)

    def add(self, name: str, driver: Driver, config: dict[str, str]) -> None:
        assignment = [{"PartitionIndex": 0, "BrokerIds": [1, 2, 3]}]
        topic = {"Name": name, "NumPartitions": -1, "ReplicationFactor": -1, "Assignments": assignment}
        created = self._cluster.call("CreateTopics", 4, Topics=[topic])["Topics"][0]
        expect(f"error code of {created}", created["ErrorCode"], 0)
        config = {"client.rack": RACK} | config
        if config["client.rack"]:
            self.in_rack.append(name)
        member = self._running.enter_context(driver.consume(name, [name], config))
        with self._lock:
            self._members[name] = member

    def expect_senders(self, *nodes: int) -> None:
        """Waits until all consumers get new records, in the rack only from these brokers, while broker 1 leads."""

        def holds() -> bool:
            led = self._leaders() == {1}
            before = self._fetched_bytes()
            self.await_records(WINDOW_RECORDS)
            senders = self._fetched_bytes() - before
            return (
                led
                and {topic for _, topic in senders} == set(self.in_rack)
                and all(node in nodes for node, _ in senders)
                and self._leaders() == {1}
            )

        wait_for(f"records from brokers {nodes} alone", holds)

    def expect_every_record_once(self) -> None:
        self._stop_writing()
        expect("unacknowledged records", self._producer.flush(60), 0)
        self.await_records(0)
        for name, member in self._members.items():
            expect(f"records of {name}", member.values(), [str(number) for number in range(self._sent[name])])

    def take_stalls(self) -> dict[str, float]:
        """Each consumer's longest time without a record since the last call, in seconds."""
        with self._lock:
            stalls, self._stalls = self._stalls, {}
        return stalls

    def await_records(self, more: int) -> None:
        for name, count in {name: self._sent[name] + more for name in self._members}.items():
            self._members[name].wait_for_records(count)

    def _fetched_bytes(self) -> Counter[tuple[int, str]]:
        return Counter(
            {
                (broker.node, topic): int(count)
                for broker in self._brokers
                for topic, count in broker.fetched_bytes().items()
                if topic in self.in_rack
            }
        )

    def _leaders(self) -> set[int]:
        topics = self._cluster.call("Metadata", 4, Topics=[{"Name": name} for name in self._members])["Topics"]
        return {partition["LeaderId"] for topic in topics for partition in topic["Partitions"]}

    def _write(self) -> None:
        while not self._stopped.wait(INTERVAL_S):
            now = time.monotonic()
            with self._lock:
                for name, member in self._members.items():
                    self._producer.produce(name, str(self._sent[name]).encode(), partition=0)
                    self._sent[name] += 1
                    count, since = self._progress.get(name, (0, now))
                    self._stalls[name] = max(self._stalls.get(name, 0), now - since)
                    if len(member.received) > count:
                        self._progress[name] = len(member.received), now
            self._producer.poll(0)

    def _stop_writing(self) -> None:
        self._stopped.set()
        self._writer.join()
