"""The Celery application. Celery reads the brokers' URLs from CELERY_BROKER_URL."""

import time
from pathlib import Path

from celery import Celery

app = Celery("shop", backend="rpc://")
# Without confirms, a publisher cannot know which tasks a broker has stored.
app.conf.broker_transport_options = {"confirm_publish": True}
app.conf.beat_schedule = {"tick": {"task": "tick", "schedule": 1.0}}

# The tasks record their runs here, because rpc:// keeps results in a temporary queue, which ends with its broker.
RUNS = Path("runs.txt")


def record(name: str) -> None:
    with RUNS.open("a") as runs:
        runs.write(f"{name} {time.time()}\n")


@app.task(name="square")  # type: ignore[untyped-decorator]
def square(number: int) -> int:
    return number * number


@app.task(name="decline")  # type: ignore[untyped-decorator]
def decline(order: str) -> None:
    raise ValueError(order)


@app.task(name="ship", ignore_result=True)  # type: ignore[untyped-decorator]
def ship(order: str) -> None:
    record(order)


@app.task(name="tick", ignore_result=True)  # type: ignore[untyped-decorator]
def tick() -> None:
    record("tick")
