"""Runs the scenarios of tests/kafka/check-migration.sh."""

import argparse
import signal
import sys
import time
import traceback
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from functools import partial
from pathlib import Path

from migration import scenarios
from migration.records import Client
from migration.servers import Gq, Kafka

STANDBY_OFFSET = 40


def passes(world: scenarios.World, scenario: Callable[[scenarios.World], None]) -> bool:
    began, passed = time.monotonic(), True
    try:
        scenario(world)
    except Exception:
        traceback.print_exc()
        passed = False
    print(f"{'passed' if passed else 'FAILED'}: {scenario.__name__} ({time.monotonic() - began:.0f} s)")
    return passed


def main() -> int:
    parser = argparse.ArgumentParser()
    for option in ("--root", "--work", "--java", "--kafka-jars"):
        parser.add_argument(option, type=Path, required=True)
    for option in ("--port-offset", "--nodes", "--megabytes"):
        parser.add_argument(option, type=int, required=True)
    parser.add_argument("selection")
    args = parser.parse_args()
    known = {scenario.__name__: [scenario] for scenario in scenarios.ALL}
    known |= {"all": scenarios.ALL, "short": scenarios.SHORT, "rate": []}
    names = args.selection.split(",")
    if unknown := set(names) - set(known):
        parser.error(f"scenario: {', '.join(unknown)} (expected: one of {', '.join(known)})")

    signal.signal(signal.SIGTERM, lambda *_: sys.exit(130))
    kafka = Kafka(args.root, args.work, args.java, args.kafka_jars, args.port_offset)
    gq = Gq(args.root, args.work / "gq", args.nodes, args.port_offset)
    standby = Gq(args.root, args.work / "standby", 1, args.port_offset + STANDBY_OFFSET)
    with ExitStack() as cleanup:
        for stop in (kafka.kill, gq.stop, standby.stop):
            cleanup.callback(stop)
        print(f"starting Kafka and gq in {args.work} ...", file=sys.stderr)
        with ThreadPoolExecutor() as pool:
            for started in [pool.submit(kafka.start), pool.submit(gq.start)]:
                started.result()
        world = scenarios.World(kafka, gq, standby, Client(kafka.plain), Client(gq.kafka))
        if "rate" in names:
            scenarios.rate(world, args.megabytes)
        selected = [scenario for name in names for scenario in known[name]]
        # The short scenarios kill no broker, so they can share the clusters.
        with ThreadPoolExecutor() as pool:
            results = list(pool.map(partial(passes, world), [s for s in selected if s in scenarios.SHORT]))
        results += [passes(world, scenario) for scenario in selected if scenario not in scenarios.SHORT]
    return 0 if all(results) else 1


sys.exit(main())
