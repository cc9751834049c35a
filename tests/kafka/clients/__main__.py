"""Runs the selected checks and prints the tables. Started by tests/kafka/check-clients.sh."""

import argparse
import sys
import time
import traceback
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from functools import partial
from pathlib import Path

from clients import engines, examples, libraries, mirrormaker, tiering, tools
from clients.cluster import Cluster, Command
from clients.driver import Config, Driver
from clients.kcat import Kcat
from protocol.batches import CODECS
from protocol.schema import load_schemas

# The checks mostly wait for heartbeats.
CONCURRENCY = 5
PROTOCOLS = ("Eager", "Cooperative", "KIP-848")
JVM = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn")
FAILED = "FAILED"

Row = list[str | Future[str]]


def drivers(cluster: Cluster) -> dict[str, Driver]:
    def java(name: str, main: str) -> Command:
        return [*cluster.java, "-cp", f"{cluster.work / name}:{cluster.work / name}/lib/*", main]

    def python(name: str, interpreter: str | Path = sys.executable) -> Command:
        return [interpreter, cluster.root / f"tests/kafka/python/{name}_driver.py"]

    def classic(cooperative_assignor: str) -> dict[str, Config]:
        return eager | {"Cooperative": {"partition.assignment.strategy": cooperative_assignor}}

    eager: dict[str, Config] = {"Eager": {}}
    kip848 = {"KIP-848": {"group.protocol": "consumer"}}
    modern_java = classic("org.apache.kafka.clients.consumer.CooperativeStickyAssignor") | kip848
    librdkafka = classic("cooperative-sticky")
    return {
        "java": Driver(cluster, java("java", "ClientDriver"), modern_java),
        "java-2.1": Driver(cluster, java("java-2.1", "ClientDriver"), eager),
        "spring": Driver(cluster, java("spring", "SpringDriver"), modern_java),
        "kcat": Kcat(cluster, ["kcat", "-b", cluster.bootstrap], librdkafka, sets_timestamps=False, seeks=True),
        "confluent-kafka": Driver(cluster, python("confluent"), librdkafka | kip848, seeks=True),
        "kafka-python": Driver(cluster, python("kafka_python"), eager),
        "aiokafka": Driver(cluster, python("aiokafka", cluster.work / "aiokafka/bin/python"), eager),
        "kafkajs": Driver(
            cluster, ["node", cluster.root / "tests/kafka/node/driver.mjs"], eager, codecs=("none", "gzip"), seeks=True
        ),
    }


def attempt(title: str, check: Callable[[], None]) -> str:
    began, result, details = time.monotonic(), "passed", ""
    try:
        check()
    except Exception as failure:
        result, details = FAILED, "".join(traceback.format_exception_only(failure))
    sys.stderr.write(f"{result}: {title} ({time.monotonic() - began:.0f} s)\n{details}")
    return result


def library_row(pool: ThreadPoolExecutor, name: str, driver: Driver) -> Row:
    row: Row = [name, pool.submit(driver.version), ", ".join(driver.codecs[1:])]
    for check in (libraries.records, libraries.gaps, tiering.evicted):
        row.append(pool.submit(attempt, f"{name}, {check.__name__}", partial(check, name, driver)))
    for protocol in PROTOCOLS:
        groups = partial(libraries.groups, name, driver, protocol)
        row.append(pool.submit(attempt, f"{name}, {protocol}", groups) if protocol in driver.protocols else "n/a")
    return row


def table(head: list[str], rows: list[Row]) -> str:
    cells = [[cell if isinstance(cell, str) else cell.result() for cell in row] for row in rows]
    widths = [max(map(len, column)) for column in zip(head, *cells, strict=True)]
    lines = [head, ["-" * width for width in widths], *cells]
    return "\n" + "".join(f"| {' | '.join(map(str.ljust, line, widths))} |\n" for line in lines) if rows else ""


def main() -> int:
    parser = argparse.ArgumentParser()
    for option in ("--root", "--work", "--java", "--kafka-jars"):
        parser.add_argument(option, type=Path, required=True)
    parser.add_argument("--gq", required=True)
    parser.add_argument("names", nargs="+")
    args = parser.parse_args()
    cluster = Cluster(args.gq, args.root, args.work, [args.java, *JVM], args.kafka_jars, load_schemas(args.kafka_jars))
    selected = {name: driver for name, driver in drivers(cluster).items() if name in args.names}
    others = (tools.CHECKS if "tools" in args.names else {}) | (examples.CHECKS if "examples" in args.names else {})

    pool = ThreadPoolExecutor(CONCURRENCY)
    try:
        if selected:
            list(pool.map(partial(libraries.write_native_topic, cluster), CODECS))
        library_rows = [library_row(pool, name, driver) for name, driver in selected.items()]
        rows: list[Row] = [[title, pool.submit(attempt, title, partial(run, cluster))] for title, run in others.items()]
        report = table(["Client", "Version", "Codecs", "Records", "Gaps", "Evicted", *PROTOCOLS], library_rows)
        report += table(["Program", "Result"], rows)
        # The other checks have finished, so these can kill brokers.
        checks = engines.CHECKS | {"mirrormaker": ("MirrorMaker 2, both directions", mirrormaker.both_directions)}
        chosen = [checks[name] for name in args.names if name in checks]
        report += table(["Engine", "Result"], [[title, attempt(title, partial(run, cluster))] for title, run in chosen])
    finally:
        pool.shutdown(cancel_futures=True)
    print(report, end="")
    return 1 if FAILED in report else 0


sys.exit(main())
