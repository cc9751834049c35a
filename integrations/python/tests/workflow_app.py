"""The workflows of the tests. They keep a journal in a file, so that they can run in any process."""

from __future__ import annotations

import asyncio
import os
import time
from functools import partial
from pathlib import Path
from typing import Any, get_args

import gq

app = gq.App(os.environ.get("SAMPLE_QUEUE", "jobs"), request_timeout=3)


def note(job: gq.Job, subject: str, entry: object) -> None:
    with open(Path(job.headers["journal"], subject), "a") as file:
        print(entry, file=file)


def noted(folder: str | Path, subject: str) -> list[str]:
    file = Path(folder, subject)
    return file.read_text().split() if file.exists() else []


def note_event(name: str, job: gq.Job, *_: object) -> None:
    if job.type.startswith("program"):
        note(job, "events", name)


for event in get_args(gq.EventName):
    app.on(event, partial(note_event, event))


@app.handler("part")
def part(how: str) -> str:
    if how == "permanent":
        raise gq.PermanentError("out of stock")
    return "10115"


def run_step(job: gq.Job, operation: dict[str, Any]) -> str:
    note(job, "ran", operation["step"])
    if operation.get("flaky"):
        fail_once(job, operation["step"])
    return "x" * int(operation["bytes"]) if "bytes" in operation else "10115"


def is_first(job: gq.Job, operation: object) -> bool:
    first = str(operation) not in noted(job.headers["journal"], "reached")
    note(job, "reached", operation)
    return first


def fail_once(job: gq.Job, operation: object) -> None:
    if is_first(job, operation):
        raise ValueError("out of stock")


def sleep_seconds(job: gq.Job, operation: dict[str, Any]) -> float:
    later = "later_ms" in operation and not is_first(job, operation["sleep"])
    return float(operation["later_ms" if later else "ms"]) / 1000


@app.handler("program")
def program(operations: list[dict[str, Any]], job: gq.Job) -> str:
    """Runs a program of integrations/behaviours.json."""
    outputs = []
    for operation in operations:
        match operation:
            case {"step": name}:
                function = partial(run_step, job, operation)
                try:
                    outputs.append(job.step(name, function))
                except ValueError:
                    outputs.append(job.step(name, function))
            case {"fail": number}:
                fail_once(job, number)
            case {"count": name}:
                job.set_checkpoint(name, job.checkpoint(name, 0) + 1)
                outputs.append(str(job.checkpoint(name)))
            case {"sleep": name}:
                job.sleep(name, sleep_seconds(job, operation))
            case {"wait": name, "ms": ms}:
                try:
                    outputs.append(job.wait_for(name, timeout=ms / 1000, default="timeout"))
                except BaseException:
                    if not operation.get("catch"):
                        raise
                    return "caught"
            case {"send": name, "value": value}:
                app.signal(job.id, name, value)
            case {"children": name, "jobs": jobs}:
                ended = job.children(name, map(part.new_job, jobs))
                outputs.append(f"{ended.completed}/{ended.dead}/{ended.cancelled}")
            case _:
                raise gq.PermanentError(f"unknown operation {operation}")
    return ",".join(outputs)


@app.handler("program-async")
async def program_async(operations: list[dict[str, Any]], job: gq.Job) -> str:
    outputs = []
    for operation in operations:
        match operation:
            case {"step": name}:
                function = partial(asyncio.to_thread, run_step, job, operation)
                try:
                    outputs.append(await job.step_async(name, function))
                except ValueError:
                    outputs.append(await job.step_async(name, function))
            case {"fail": number}:
                fail_once(job, number)
            case {"count": name}:
                await job.set_checkpoint_async(name, job.checkpoint(name, 0) + 1)
                outputs.append(str(job.checkpoint(name)))
            case {"sleep": name}:
                await job.sleep_async(name, sleep_seconds(job, operation))
            case {"wait": name, "ms": ms}:
                try:
                    outputs.append(await job.wait_for_async(name, timeout=ms / 1000, default="timeout"))
                except BaseException:
                    if not operation.get("catch"):
                        raise
                    return "caught"
            case {"send": name, "value": value}:
                await app.aio.signal(job.id, name, value)
            case {"children": name, "jobs": jobs}:
                ended = await job.children_async(name, map(part.new_job, jobs))
                outputs.append(f"{ended.completed}/{ended.dead}/{ended.cancelled}")
            case _:
                raise gq.PermanentError(f"unknown operation {operation}")
    return ",".join(outputs)


@app.handler("order")
def order(parcels: int, job: gq.Job) -> list[object]:
    def effect(name: str) -> int:
        note(job, "ran", name)
        return os.getpid()

    def hang_once() -> None:
        if "pack" not in noted(job.headers["journal"], "ran"):
            effect("pack")
            time.sleep(300)

    charged_by = job.step("charge", partial(effect, "charge"))
    job.step("pack", hang_once)
    job.sleep("pause", 0.2)
    approver = job.wait_for("approval", timeout=3600)
    labels = job.children("parcels", [part.new_job("return")] * parcels)
    return [charged_by, approver, labels.completed, job.step("ship", partial(effect, "ship"))]
