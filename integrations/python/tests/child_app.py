"""The handlers of the tests with child processes, which import this module."""

import asyncio
import atexit
import contextvars
import os
import re
import signal
import subprocess
import threading
import time
from collections.abc import Callable
from pathlib import Path

import gq

if os.path.exists(os.environ.get("SAMPLE_BREAK", "")):
    raise ImportError("The deployment is broken.")
atexit.register(lambda: print("atexit ran in", os.getpid()))

app = gq.App(os.environ["SAMPLE_QUEUE"])
other = gq.App(app.queue + "-other")
tenant = contextvars.ContextVar("tenant", default="nobody")


@app.use
def as_tenant(job: gq.Job, next: Callable[[], object]) -> object:
    if "tenant" in job.headers:
        tenant.set(job.headers["tenant"])
    return next()


@app.handler("describe")
@other.handler("describe")
def describe(_: None, job: gq.Job) -> dict[str, object]:
    return {"pid": os.getpid(), "tenant": tenant.get(), "queue": job.queue}


app.handler("describe-in-worker", process=False)(lambda payload, job: describe(payload, job))
app.handler("describe-in-child", process=True)(lambda payload, job: describe(payload, job))


@app.handler("chain")
async def chain() -> str:
    return (await describe.enqueue_async(headers={"tenant": tenant.get()})).id


@app.handler("await-file")
def await_file(path: str, job: gq.Job) -> int:
    job.progress(str(os.getpid()))
    while not os.path.exists(path):
        time.sleep(0.02)
    return os.getpid()


def note_processes(path: str) -> None:
    grandchild = subprocess.Popen(["sleep", "300"])
    with open(path, "a") as file:
        print(os.getpid(), grandchild.pid, file=file)


@app.handler("hold-gil")
def hold_gil(path: str) -> None:
    note_processes(path)
    re.match("(a+)+b", "a" * 100)


@app.handler("sleep")
def sleep(path: str) -> None:
    note_processes(path)
    time.sleep(300)


@app.handler("leave-thread")
async def leave_thread(path: str) -> None:
    try:
        await asyncio.to_thread(sleep, path)
    finally:
        Path(path + ".cleaned").touch()


@app.handler("crash")
def crash(_: None, job: gq.Job) -> int:
    if job.attempt == 1:
        os.kill(os.getpid(), signal.SIGKILL)
    if job.attempt == 2:
        if os.fork() == 0:
            time.sleep(300)
        os._exit(3)
    return job.attempt


@app.handler("raise")
def raise_error(picklable: bool) -> None:
    raise KeyError("missing" if picklable else threading.Lock())


def regional(region: str) -> gq.App:
    built = gq.App(app.queue + "-regional")
    built.handler("region", process=True)(lambda: region)
    return built


first, second, third = map(regional, ["first", "second", "third"])


class OrderMissingError(Exception):
    def __init__(self, shop: str, order: int) -> None:
        super().__init__(f"order {order} is missing in {shop}")


@app.handler("raise-own")
def raise_own() -> None:
    raise OrderMissingError("Bath", 3)


app.on("failed", lambda job, error: print("listener got", repr(error), flush=True))
app.on(
    "failed",
    lambda job, error: print(
        "listener saw", type(error).__name__, "in raise_error" in str(error.__cause__), flush=True
    ),
)
