"""Runs the faults and prints how long each consumer stalled. Started by tests/kafka/check-zones.sh."""

import argparse
import os
import signal
import sys
import time
from contextlib import ExitStack
from itertools import product
from pathlib import Path

from clients.cluster import Cluster, Command, wait_for
from clients.driver import Config, Driver
from protocol.schema import load_schemas
from zones import faults
from zones.brokers import Broker
from zones.network import Network
from zones.readers import Readers

RACKS = {1: "a", 2: "b", 3: "c", 4: "c"}
JVM = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dorg.slf4j.simpleLogger.defaultLogLevel=info")


def clients(cluster: Cluster) -> dict[str, tuple[Command, Config]]:
    java: Command = [*cluster.java, "-cp", f"{cluster.work / 'java'}:{cluster.kafka_jars}/*", "ClientDriver"]
    confluent: Command = [sys.executable, cluster.root / "tests/kafka/python/confluent_driver.py"]
    return {
        "java": (java, {}),
        "java-kip848": (java, {"group.protocol": "consumer"}),
        "librdkafka": (confluent, {}),
        "librdkafka-no-rack": (confluent, {"client.rack": ""}),
        "kafkajs": (["node", cluster.root / "tests/kafka/node/driver.mjs"], {}),
    }


def start_readers(cluster: Cluster, brokers: list[Broker], names: list[str], running: ExitStack) -> Readers:
    readers = Readers(cluster, brokers, running)
    for name in names:
        command, config = clients(cluster)[name]
        readers.add(name, Driver(cluster, command, {}), config)
    readers.expect_senders(faults.FOLLOWER)
    readers.take_stalls()
    print(f"passed: {', '.join(readers.in_rack)} read from the follower")
    return readers


def main() -> None:
    parser = argparse.ArgumentParser()
    for option in ("--root", "--work", "--java", "--kafka-jars"):
        parser.add_argument(option, type=Path, required=True)
    for option in ("--gq", "--clients", "--faults"):
        parser.add_argument(option, required=True)
    parser.add_argument("--port-offset", type=int, required=True)
    args = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    cluster = Cluster(args.gq, args.root, args.work, [args.java, *JVM], args.kafka_jars, load_schemas(args.kafka_jars))
    brokers = [Broker(args.root, args.work, args.port_offset, node, rack) for node, rack in RACKS.items()]
    os.environ["GQ_BOOTSTRAP"] = brokers[0].address("grpc")
    network = Network()
    for source, target in product(brokers, brokers):
        source.connect(network, target)

    with ExitStack() as running:
        for broker in brokers:
            running.callback(broker.stop)
            broker.start()
        wait_for("the brokers to be ready", lambda: all(broker.ready() for broker in brokers))

        names = args.clients.split(",")
        # kafkajs keeps a preferred replica until its metadata expire, whatever that broker responds.
        if "kafkajs" in names:
            names.remove("kafkajs")
            with ExitStack() as alone:
                start_readers(cluster, brokers, ["kafkajs"], alone).expect_every_record_once()
        if not names:
            return

        readers = start_readers(cluster, brokers, names, running)
        zones = faults.Zones(cluster, network, brokers[faults.FOLLOWER - 1], readers)
        for fault in args.faults.split(","):
            began = time.monotonic()
            faults.BY_NAME[fault](zones)
            stalls = ", ".join(f"{name} {seconds:.1f} s" for name, seconds in readers.take_stalls().items())
            print(f"passed: {fault} ({time.monotonic() - began:.0f} s); longest stall: {stalls}")
        readers.expect_every_record_once()
        print("passed: no record was skipped or repeated")


main()
