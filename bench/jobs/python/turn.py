"""One turn of the benchmark, measured in the same way for both systems. Prints its rates as JSON."""

from __future__ import annotations

import json
import sys
import time
from collections.abc import Callable

SINGLE_JOBS = 500
PAYLOAD = {"user": 4711, "template": "welcome"}
_PATIENCE = 300


def run(
    *,
    enqueue_one: Callable[[], object],
    enqueue_bulk: Callable[[int], object],
    set_working: Callable[[bool], object],
    unfinished: Callable[[], int],
) -> None:
    """Fills a backlog of sys.argv[1] jobs while the workers are paused, and then lets them work it off."""
    backlog = int(sys.argv[1])
    set_working(False)
    enqueue_one()  # Opens the connection.
    single = _rate(SINGLE_JOBS, lambda: [enqueue_one() for _ in range(SINGLE_JOBS)])
    bulk = _rate(backlog, lambda: enqueue_bulk(backlog))
    total = 1 + SINGLE_JOBS + backlog
    if (stored := unfinished()) != total:
        sys.exit(f"The backlog has {stored} jobs instead of {total}.")

    set_working(True)
    # The clock starts at the first acknowledgement, so that the time to resume the workers does not count.
    remaining = _await_below(unfinished, total)
    work = _rate(remaining, lambda: _await_below(unfinished, 1))
    print(json.dumps({"work": work, "single": single, "bulk": bulk}))


def _rate(jobs: int, action: Callable[[], object]) -> float:
    start = time.perf_counter()
    action()
    return jobs / (time.perf_counter() - start)


def _await_below(count: Callable[[], int], limit: int) -> int:
    deadline = time.monotonic() + _PATIENCE
    while (current := count()) >= limit:
        if time.monotonic() > deadline:
            sys.exit(f"{current} jobs were not finished after {_PATIENCE} s.")
        time.sleep(0.02)
    return current
