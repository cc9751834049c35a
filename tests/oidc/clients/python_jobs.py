"""Enqueues and runs jobs with gq's Python package. README.md describes the output."""

import itertools
import logging
import os
import sys
import threading
import time

import gq

NAME = sys.argv[1]
HOLD = int(os.environ["HOLD_MS"]) / 1000

app = gq.App(
    NAME, token=gq.ClientCredentialsGrant(os.environ["TOKEN_URL"], NAME, os.environ["CLIENT_SECRET"], scope="gq")
)


def report(line: str) -> None:
    sys.stdout.write(f"{line}\n")  # print writes the line break separately, so threads could interleave.


@app.handler("count")
def count(number: int, job: gq.Job) -> None:
    report(f"received {number}")
    if job.attempt > 1:
        report(f"retried {number}")
    elif NAME.endswith("-control") and number == 1:
        raise gq.RetryError("The control fails its first job once.", 0)
    deadline = time.monotonic() + (HOLD if number % 25 == 0 else 0)
    while time.monotonic() < deadline and not os.path.exists("stop"):
        time.sleep(0.1)


def enqueue() -> None:
    for number in itertools.count(1):
        if os.path.exists("stop"):
            break
        try:
            count.enqueue(number)
            report(f"sent {number}")
        except gq.GqError as error:
            report(f"failed {error}")
        time.sleep(0.2)
    report("stopped")


logging.basicConfig(level=logging.INFO)
threading.Thread(target=enqueue, daemon=True).start()
gq.Worker(app, concurrency=16).run()
