"""Runs a worker, beat, a monitor and a client of celery_shop across the kill of a broker. See ../check.sh."""

import itertools
import subprocess
import sys
import threading
import time
import traceback
from collections.abc import Callable
from pathlib import Path
from typing import Any

from celery_shop import RUNS, app, decline, ship, square

WORKER = "worker@shop"
TIMEOUT_S = 90
COUNTDOWN_S = 2
KILLED = Path("killed")


def wait_until(what: str, condition: Callable[[], object], timeout_s: float = TIMEOUT_S) -> None:
    deadline = time.monotonic() + timeout_s
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"Waited {timeout_s} s for {what}.")
        time.sleep(0.1)


def expect(what: str, actual: object, expected: object) -> None:
    if actual != expected:
        raise AssertionError(f"{what}: {actual!r} (expected: {expected!r})")


def runs() -> list[tuple[str, float]]:
    complete_lines = RUNS.read_text().split("\n")[:-1]
    return [(name, float(at)) for name, at in map(str.split, complete_lines)]


def start(command: str, *options: str) -> subprocess.Popen[bytes]:
    with open(f"{command}.log", "w") as log:
        celery = [sys.executable, "-m", "celery", "--app", "celery_shop"]
        return subprocess.Popen([*celery, command, "--loglevel", "INFO", *options], stdout=log, stderr=log)


class Monitor(threading.Thread):
    """Receives events, and reconnects after an error as Flower does."""

    def __init__(self) -> None:
        super().__init__(daemon=True)
        self.events: list[dict[str, Any]] = []

    def run(self) -> None:
        with app.connection() as connection:
            while True:
                try:
                    connection.ensure_connection()
                    app.events.Receiver(connection, handlers={"*": self.events.append}).capture()
                except connection.connection_errors:
                    traceback.print_exc()
                    connection.collect()

    def await_heartbeat(self) -> None:
        now = time.time()
        wait_until(
            "a heartbeat of the worker",
            lambda: any(event["type"] == "worker-heartbeat" and event["timestamp"] > now for event in self.events),
        )

    def await_events(self, kind: str, task_ids: set[str]) -> None:
        wait_until(kind, lambda: task_ids <= {event["uuid"] for event in self.events if event["type"] == kind})


class Orders:
    """Sends tasks, every second one with a countdown, and remembers when those that the broker confirmed are due."""

    def __init__(self, prefix: str) -> None:
        self.prefix = prefix
        self.numbers = itertools.count()
        self.due: dict[str, float] = {}

    def send(self) -> None:
        number = next(self.numbers)
        order, countdown = f"{self.prefix}-{number}", number % 2 * COUNTDOWN_S
        due = time.time() + countdown
        ship.apply_async([order], countdown=countdown or None)
        self.due[order] = due

    def verify(self) -> None:
        def missing() -> set[str]:
            return self.due.keys() - {name for name, _ in runs()}

        try:
            wait_until("the confirmed tasks", lambda: not missing())
        finally:
            expect("confirmed tasks that never ran", missing(), set())
        expect("tasks that ran early", [name for name, at in runs() if at < self.due.get(name, 0)], [])


def is_redelivered(task_id: str) -> bool | None:
    """Returns None unless the worker holds the task for its countdown."""
    replies = app.control.inspect([WORKER], timeout=5).scheduled() or {}
    for entry in replies.get(WORKER, []):
        if entry["request"]["id"] == task_id:
            return bool(entry["request"]["delivery_info"]["redelivered"])
    return None


def test_features(phase: str, monitor: Monitor) -> None:
    """Tolerates no error, and retries nothing."""
    monitor.await_heartbeat()

    results = [square.delay(number) for number in range(20)]
    expect("results", [result.get(TIMEOUT_S) for result in results], [number * number for number in range(20)])
    declined = decline.delay(phase)
    expect("exception", repr(declined.get(TIMEOUT_S, propagate=False)), repr(ValueError(phase)))

    monitor.await_events("task-succeeded", {result.id for result in results})
    monitor.await_events("task-failed", {declined.id})

    expect("ping", app.control.ping([WORKER], timeout=TIMEOUT_S), [{WORKER: {"ok": "pong"}}])
    registered = app.control.inspect([WORKER], timeout=TIMEOUT_S).registered()
    expect("registered tasks", registered, {WORKER: ["decline", "ship", "square", "tick"]})

    orders = Orders(phase)
    for _ in range(10):
        orders.send()
    orders.verify()

    # A backlog of old ticks would run even if beat had stopped, so this comes after tasks that were queued behind them.
    started = time.time()
    wait_until("two ticks of beat", lambda: sum(name == "tick" and at > started for name, at in runs()) >= 2)
    print(f"passed {phase} the kill: results, events, remote control, countdowns and beat")


def test_failover() -> None:
    held = ship.apply_async(["held"], countdown=3600).id
    wait_until("the worker to hold a task", lambda: is_redelivered(held) is False)

    orders, errors, confirmed_since_kill = Orders("during"), 0, 0
    deadline = time.monotonic() + 180 + TIMEOUT_S
    while confirmed_since_kill < 50:
        if time.monotonic() > deadline:
            raise TimeoutError(f"Only {confirmed_since_kill} tasks were confirmed after the kill.")
        killed = KILLED.exists()
        try:
            orders.send()
            confirmed_since_kill += killed
        except Exception:
            if not Path("loaded").exists():
                raise
            traceback.print_exc()
            errors += 1
        if len(orders.due) == 20:
            Path("loaded").touch()
        time.sleep(0.05)  # limits the rate

    orders.verify()
    wait_until("the redelivery of the held task", lambda: is_redelivered(held))
    print(f"passed during the kill: all {len(orders.due)} confirmed tasks ran, and {errors} sends failed")


def main() -> None:
    RUNS.touch()
    processes = [start("worker", "--hostname", WORKER, "--concurrency", "2", "--task-events"), start("beat")]
    monitor = Monitor()
    monitor.start()
    test_features("before", monitor)
    test_failover()
    test_features("after", monitor)
    expect("exit codes of the worker and beat", [process.poll() for process in processes], [None, None])


if __name__ == "__main__":
    main()
