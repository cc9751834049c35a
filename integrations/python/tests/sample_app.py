"""The handlers of the tests that run the worker command."""

import asyncio
import os
import signal
import time

import gq

app = gq.App(os.environ["SAMPLE_QUEUE"], request_timeout=3)


@app.handler("square")
async def square(number: int) -> int:
    await asyncio.sleep(0.02)
    return number * number


@app.handler("summary")
def summary(_: None, job: gq.Job) -> list[int]:
    assert job.batch_result
    return [job.batch_result.completed, job.batch_result.dead, job.batch_result.cancelled]


@app.handler("await-file")
def await_file(path: str, job: gq.Job) -> int:
    """Ignores its cancellation."""
    job.progress("waiting")
    while not os.path.exists(path):
        time.sleep(0.02)
    return job.attempt


@app.handler("crash")
def crash() -> None:
    os.kill(os.getpid(), signal.SIGKILL)
