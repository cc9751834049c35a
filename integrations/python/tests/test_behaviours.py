"""The rows of integrations/behaviours.json, which all libraries share."""

from __future__ import annotations

import base64
import itertools
import json
import re
from collections.abc import Callable, Iterator
from contextlib import nullcontext
from pathlib import Path
from typing import Any

import pytest

import gq
import workflow_app
from gq.testing import InMemoryQueue
from harness import HOME, PATIENCE, Backend, Broker, WorkerProcess, eventually, working
from workflow_app import noted

TABLE = json.loads((HOME / "integrations/behaviours.json").read_text(encoding="utf-8"))
FAILURES: dict[str, Callable[[], Exception]] = {
    "fail": lambda: ValueError("out of stock"),
    "permanent": lambda: gq.PermanentError("out of stock"),
    "retry": lambda: gq.RetryError("out of stock", 0.001),
    "snooze": lambda: gq.Snooze(0.001),
}
RESULTS = {"return": "10115", "large": "x" * 70_000, "unencodable": object()}


def _options(fields: dict[str, Any]) -> Any:
    def seconds(value: Any) -> Any:
        return [each / 1000 for each in value] if isinstance(value, list) else value / 1000

    return {name.removesuffix("_ms"): seconds(value) if "_ms" in name else value for name, value in fields.items()}


@pytest.mark.parametrize("row", TABLE["attempts"], ids=lambda row: row["name"])
def test_attempts(broker: Broker, queue: str, row: dict[str, Any]) -> None:
    broker.create_queue(queue, retry_first_ms=3_600_000, retry_max_ms=3_600_000, lease_ms=600_000)
    app = gq.App(queue, url=broker.url)
    steps, events, returned = iter(row["steps"]), list[str](), list[str]()

    @app.handler("t")
    def handle(_: None, job: gq.Job) -> object:
        step = next(steps)
        if step in FAILURES:
            raise FAILURES[step]()
        if step == "cancel":
            app.job(job.id).cancel()
        reports = itertools.count()
        while step not in RESULTS and not job.wait_cancelled(0.05):
            job.progress(str(next(reports)))
        return RESULTS.get(step)

    @app.use
    def count(job: gq.Job, proceed: Callable[[], object]) -> object:
        try:
            return proceed()
        finally:
            returned.append(job.id)

    app.on("started", lambda _: events.append("started"))
    app.on("released", lambda _: events.append("released"))
    app.on("completed", lambda *_: events.append("completed"))
    app.on("failed", lambda *_: events.append("failed"))
    app.on("snoozed", lambda *_: events.append("snoozed"))
    expected = [event for ending in row["events"] for event in ("started", ending)]
    job = handle.enqueue(**_options(row.get("options", {})))

    with working(app) if row["steps"] else nullcontext():
        status = job.wait(PATIENCE)
        eventually(lambda: len(returned) == len(row["steps"]) and len(events) >= len(expected))

    assert (status.state, events, status.result) == (row["state"], expected, row.get("result"))
    assert status.attempts == row.get("attempts", status.attempts)
    assert "cause" not in row or row["cause"] in status.history[-1].text
    assert re.search(row.get("dropped", "^$"), status.result_dropped_reason or "")
    with pytest.raises(gq.JobTypeConflictError):
        app.enqueue("other", id=job.id)


@pytest.fixture(scope="module", params=["threads", "processes", "gevent", "memory"])
def workflows(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Backend | None]:
    """A client of a queue on which the module workflow_app runs, or None for the in-memory queue."""
    if request.param == "memory":
        yield None
        return
    broker, queue = request.getfixturevalue("broker"), f"workflows-{request.param}"
    broker.create_queue(queue, retry_first_ms=3_600_000, retry_max_ms=3_600_000, lease_ms=600_000)
    options = ["--processes"] if request.param == "processes" else []
    module = "gevent_app" if request.param == "gevent" else "workflow_app"
    with WorkerProcess(broker.url, queue, tmp_path_factory.mktemp("worker") / "log", *options, module=module):
        yield Backend(gq.App(queue, url=broker.url))


@pytest.mark.parametrize("handler", ["program", "program-async"])
@pytest.mark.parametrize("row", TABLE["workflows"], ids=lambda row: row["name"])
def test_workflows(workflows: Backend | None, handler: str, row: dict[str, Any], tmp_path: Path) -> None:
    expected = [event for ending in row["events"] for event in ("started", ending)]
    with nullcontext() if workflows else InMemoryQueue(workflow_app.app) as memory:
        backend = workflows or Backend(workflow_app.app, memory)
        options = _options(row.get("options", {}))
        job = backend.app.enqueue(handler, row["program"], headers={"journal": str(tmp_path)}, **options)
        if signal := row.get("signal"):
            backend.waiting(job, signal["name"])
            job.signal(signal["name"], signal["value"])
        if memory and row.get("result") == "timeout":
            memory.run()
            memory.time_out(job)
        if row.get("retry"):
            assert job.wait(PATIENCE).state == "dead"
            job.retry()
        status = job.wait(PATIENCE)
    eventually(lambda: len(noted(tmp_path, "events")) >= len(expected))

    assert (status.state, status.result) == (row["state"], row.get("result"))
    assert (noted(tmp_path, "ran"), noted(tmp_path, "events")) == (row["ran"], expected)
    assert "cause" not in row or row["cause"] in status.history[-1].text.splitlines()[0]


def _describe(payload: object) -> str:
    if isinstance(payload, bytes):
        return f"bytes {payload.decode()}"
    if isinstance(payload, str):
        return f"text {payload}"
    return f"json {json.dumps(payload, ensure_ascii=False, separators=(',', ':'))}"


def test_payloads(app: gq.App, broker: Broker) -> None:
    describe = app.handler("describe")(_describe)
    app.handler("forward")(lambda payload: [_describe(payload), describe.enqueue(payload).id])

    with working(app):
        for row in TABLE["payloads"]:
            fields = {"type": "forward", "payload": row["data"]}
            if row["format"] == "bytes":
                fields = {"type": "forward", "payload_base64": base64.b64encode(row["data"].encode()).decode()}
            headers = {"Gq-Job-Format": "json" if row["format"] == "json" else "text"}
            sent = broker.api("POST", f"/queues/{app.queue}/jobs", fields, headers)
            received, copy = app.job(sent["id"]).result(PATIENCE)
            assert [received, app.job(copy).result(PATIENCE)] == [f"{row['format']} {row['data']}"] * 2
