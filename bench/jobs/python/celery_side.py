"""The task for Celery's workers and, as a program, one turn."""

from __future__ import annotations

import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import celery
import redis

import turn

_REDIS = os.environ["BENCH_REDIS_URL"]
_WORKERS = int(os.environ["BENCH_CELERY_WORKERS"])
_PRODUCERS = 4

app = celery.Celery("celery_side", broker=f"{_REDIS}/0", backend=f"{_REDIS}/1")
# As with gq, a job survives its worker's crash, and its result is stored.
app.conf.update(task_acks_late=True, task_reject_on_worker_lost=True, worker_disable_rate_limits=True)
# Without a backend, a producer does not subscribe to each result, which gq's does not either.
_producer = celery.Celery(broker=f"{_REDIS}/0", set_as_current=False)


def _nothing(payload: object) -> bool:
    return True


nothing = app.task(name="nothing")(_nothing)


def _enqueue_one() -> None:
    _producer.send_task("nothing", [turn.PAYLOAD])


def _enqueue_bulk(count: int) -> None:
    """Celery sends one message per call, so threads are the way to share Redis's syncs."""
    with ThreadPoolExecutor(_PRODUCERS) as pool:
        list(pool.map(lambda _: _enqueue_one(), range(count)))


def _set_working(working: bool) -> None:
    if working:
        app.control.add_consumer("celery")
        return
    deadline = time.monotonic() + 60
    while len(app.control.cancel_consumer("celery", reply=True, limit=_WORKERS)) < _WORKERS:
        if time.monotonic() > deadline:
            raise RuntimeError("Celery's workers do not respond.")
    time.sleep(1.2)  # A worker's last blocking read of the queue lasts up to a second.


def _main() -> None:
    broker, results = redis.Redis.from_url(f"{_REDIS}/0"), redis.Redis.from_url(f"{_REDIS}/1")
    results.flushdb()
    turn.run(
        enqueue_one=_enqueue_one,
        enqueue_bulk=_enqueue_bulk,
        set_working=_set_working,
        unfinished=lambda: sum(broker.pipeline().llen("celery").hlen("unacked").execute()),
    )
    if results.dbsize() < int(sys.argv[1]):
        sys.exit("Celery has not stored the results.")


if __name__ == "__main__":
    _main()
