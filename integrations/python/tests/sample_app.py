"""The handlers of the tests that run the worker command."""

import asyncio
import atexit
import json
import logging.config
import os
import signal
import subprocess
import time
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

import gq

if configuration := os.environ.get("SAMPLE_LOGGING"):
    logging.config.dictConfig(json.loads(configuration))
atexit.register(print, "atexit ran")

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


@app.handler("interrupt-twice")
async def interrupt_twice() -> None:
    """Runs on the main thread, so each signal is handled before the next is sent."""
    signal.raise_signal(signal.SIGINT)
    signal.raise_signal(signal.SIGINT)


def hang(marker: str) -> None:
    Path(marker).write_text(str(os.getpid()))
    time.sleep(300)


@app.handler("executor")
async def executor(marker: str) -> None:
    await asyncio.to_thread(hang, marker)


@app.handler("pool")
def pool(marker: str) -> None:
    with ProcessPoolExecutor(1) as processes:
        processes.submit(hang, marker).result()


@app.handler("command")
def command(marker: str) -> None:
    subprocess.run(["sh", "-c", ': > "$0"; exec sleep 300', marker], check=True)


@app.handler("fail-in-drain")
def fail_in_drain(marker: str) -> None:
    Path(marker).touch()
    while os.path.exists(marker):
        time.sleep(0.02)
    raise ValueError("This failure is not caused by the signal.")
