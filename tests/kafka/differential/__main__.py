"""Runs the scenarios against both brokers and reports the differences. Started by tests/kafka/check-differential.sh."""

import argparse
import sys
import time
import traceback
from collections import Counter, defaultdict
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import replace
from functools import partial
from pathlib import Path

from differential import admin, groups, log, races, racks, share, transactions
from differential.accepted import Accepted
from differential.comparison import differences, normalize
from differential.session import Plan, Session
from protocol.connection import Connection
from protocol.schema import Struct, load_schemas

SCENARIOS: dict[str, Callable[[Session], None]] = {
    scenario.__name__: scenario
    for module in (admin, log, groups, share, transactions, races, racks)
    for scenario in module.SCENARIOS
}
# The compared Kafka has neither SASL nor an authorizer. ApiVersionsRoundTripTest covers every version of these.
NEED_SECURITY = {
    *("SaslHandshake", "SaslAuthenticate"),
    *("DescribeClientQuotas", "AlterClientQuotas", "DescribeUserScramCredentials", "AlterUserScramCredentials"),
}


def advertised(address: str, schemas: dict[str, Struct]) -> dict[str, range]:
    names = {schema["apiKey"]: name.removesuffix("Request") for name, schema in schemas.items() if "Request" in name}
    with closing(Connection(address, schemas)) as connection:
        keys = connection.call("ApiVersions", 0, {})["ApiKeys"]
    versions = {names[key["ApiKey"]]: range(key["MinVersion"], key["MaxVersion"] + 1) for key in keys}
    versions = {api: each for api, each in versions.items() if api not in NEED_SECURITY}
    # Both brokers advertise Produce 0 to 2 only because librdkafka does not compress otherwise.
    return versions | {"Produce": range(3, versions["Produce"].stop)}


class Run:
    def __init__(self, kafka: str, gq: str, kafka_in_racks: str, gq_in_racks: str) -> None:
        self.addresses = {"Kafka": kafka, "gq": gq}
        self.addresses_in_racks = {"Kafka": kafka_in_racks, "gq": gq_in_racks}
        self.found: dict[str, set[int]] = defaultdict(set)
        self.compared: Counter[tuple[str, int]] = Counter()
        self.failures: set[str] = set()

    def play(self, plan: Plan, broker: str) -> Session:
        addresses = self.addresses_in_racks if SCENARIOS[plan.scenario] in racks.SCENARIOS else self.addresses
        with closing(Session(plan, addresses[broker])) as session:
            try:
                SCENARIOS[plan.scenario](session)
            except Exception:
                self.failures.add(f"{plan.scenario} failed on {broker}: {traceback.format_exc(-3)}")
            return session

    def compare(self, plan: Plan) -> set[str]:
        """Runs one round and returns the APIs that it used."""
        with ThreadPoolExecutor() as pool:
            kafka, gq = pool.map(partial(self.play, plan), self.addresses)
        if [step[:2] for step in kafka.observed] != [step[:2] for step in gq.observed]:
            self.failures.add(f"{plan.scenario} took different steps on the two brokers")
        for (api, case, expected), step in zip(kafka.observed, gq.observed, strict=False):
            if (api, case) != step[:2]:
                break
            self.compared[api, gq.version(api)] += 1
            for difference in differences(normalize(kafka, expected), normalize(gq, step[2])):
                self.found[f"{api}, {case}: {difference}"].add(gq.version(api))
        return {api for api, _, _ in kafka.observed}

    def scenario(self, plan: Plan) -> None:
        """Repeats a scenario until each of its requests has been sent in every version."""
        began, rounds = time.monotonic(), 1
        while plan.round < rounds:
            rounds = max([rounds, *(len(plan.versions[api]) for api in self.compare(plan))])
            plan = replace(plan, round=plan.round + 1)
        print(f"{plan.scenario}: {rounds} rounds ({time.monotonic() - began:.0f} s)", file=sys.stderr)


def main() -> int:
    parser = argparse.ArgumentParser(prog="tests/kafka/check-differential.sh", usage=argparse.SUPPRESS)
    for option in (
        "--root",
        "--kafka-jars",
        "--gq",
        "--kafka",
        "--gq-in-racks",
        "--kafka-in-racks",
        "--seed",
        "--only",
    ):
        parser.add_argument(option, required=True)
    args = parser.parse_args()
    names = args.only.split(",") if args.only else list(SCENARIOS)
    if not SCENARIOS.keys() >= set(names):
        parser.error(f"--only: {args.only} (expected: some of {', '.join(SCENARIOS)})")
    schemas = load_schemas(Path(args.kafka_jars))
    plan = Plan(int(args.seed), "start", 0, schemas, advertised(args.gq, schemas))
    accepted = Accepted(Path(args.root))

    run = Run(args.kafka, args.gq, args.kafka_in_racks, args.gq_in_racks)
    for address in run.addresses.values():
        with closing(Session(plan, address)) as session:
            session.prepare("FindCoordinator", CoordinatorKeys=["start"])  # creates the internal topics
            session.prepare("FindCoordinator", KeyType=1, CoordinatorKeys=["start"])
    for name in names:
        run.scenario(replace(plan, scenario=name))

    new = {text: sorted(versions) for text, versions in run.found.items() if not accepted.covers(text)}
    problems = [f"new: {text} (v{','.join(map(str, new[text]))})" for text in sorted(new)] + sorted(run.failures)
    if not args.only:
        problems += accepted.problems(run.found)
        for api, versions in plan.versions.items():
            problems += [f"not tested: {api} v{version}" for version in versions if not run.compared[api, version]]
    for problem in problems:
        print(problem)
    print(
        f"seed {plan.seed}: compared {run.compared.total()} responses in {len(run.compared)} versions of "
        f"{len({api for api, _ in run.compared})} APIs; problems: {len(problems)}"
    )
    return 1 if problems else 0


sys.exit(main())
