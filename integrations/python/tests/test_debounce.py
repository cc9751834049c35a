"""Debounced jobs, against a broker and the in-memory queue."""

from __future__ import annotations

import asyncio
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from typing import Any

import pytest

import gq
from gq.testing import InMemoryQueue
from harness import PATIENCE, Backend, eventually, working


def test_only_the_last_job_of_a_series_runs_and_the_others_return_its_result(backend: Backend) -> None:
    app, ran = backend.app, list[int]()

    @app.handler("index", debounce=3600, debounce_max=7200)
    def index(version: int) -> int:
        ran.append(version)
        return version

    first, second, last = (index.enqueue(version, key="a") for version in (1, 2, 3))
    others = [index.enqueue(9, key="b"), app.enqueue("other", key="a", debounce=3600)]
    eventually(lambda: second.status().superseded_by == last.id)

    status = first.status()
    assert (status.state, status.superseded_by) == ("cancelled", last.id)
    assert f"superseded by {second.id}" in status.history[-1].text
    status = last.status()
    assert (status.state, status.debounce, status.debounce_max) == ("scheduled", timedelta(hours=1), timedelta(hours=2))
    last.run_now()
    with backend.working():
        assert first.result(PATIENCE) == asyncio.run(app.aio.job(second.id).result(PATIENCE)) == 3
    assert (ran, first.wait(0).id) == ([3], last.id)
    assert [job.status().state for job in others] == ["scheduled", "scheduled"]


def test_series_waits_no_longer_than_its_maximum(backend: Backend) -> None:
    def due_at(job: gq.JobHandle[Any]) -> datetime:
        return eventually(lambda: job.status().due_at)

    first = due_at(backend.app.enqueue("t", key="a", debounce=60, debounce_max=3600))
    last = due_at(backend.app.enqueue("t", key="a", debounce=3600, debounce_max=3600))
    assert abs(last - first - timedelta(seconds=3540)) < timedelta(seconds=5)


def test_started_job_is_not_superseded_and_its_successor_waits_for_it(backend: Backend) -> None:
    ran = []

    @backend.app.handler("t", debounce=0)
    def handle(name: str, job: gq.Job) -> str:
        if name == "started":
            job.wait_for("go", 3600)
        ran.append(name)
        return name

    started = handle.enqueue("started", key="a")
    with backend.working():
        backend.waiting(started, "go")
        superseded, last = handle.enqueue("superseded", key="a"), handle.enqueue("last", key="a")
        assert handle.enqueue("other", key="b").result(PATIENCE) == "other"
        with pytest.raises(gq.ResultTimeoutError, match=last.id):
            superseded.result(0.2)
        started.signal("go")
        assert [superseded.result(PATIENCE), started.result(PATIENCE)] == ["last", "started"]
    assert ran == ["other", "started", "last"]


def test_wait_follows_a_job_that_is_superseded_meanwhile(app: gq.App) -> None:
    handle = app.handler("t")(lambda name: name)
    with working(app), ThreadPoolExecutor(1) as pool:
        result = pool.submit(handle.enqueue("first", key="a", debounce=3600).result, PATIENCE)
        handle.enqueue("second", key="a", debounce=3600)
        handle.enqueue("last", key="a", debounce=0.05)
        assert result.result() == "last"


def test_cancelled_successor_ends_the_wait(backend: Backend) -> None:
    first, last = (backend.app.enqueue("t", key="a", debounce=3600) for _ in range(2))
    eventually(lambda: first.status().superseded_by)
    last.cancel()
    with pytest.raises(gq.JobCancelledError, match=last.id):
        first.result(PATIENCE)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"debounce": 1}, "needs a key"),
        ({"key": "a", "debounce_max": 1}, "needs debounce"),
        ({"key": "a", "debounce": 2, "debounce_max": 1}, "debounce_max: 1"),
        ({"key": "a", "debounce": -1}, "debounce: -1"),
        ({"key": "a", "debounce": timedelta(days=367)}, "366 days"),
        ({"key": "a", "debounce": 1, "delay": 1}, "no delay"),
        ({"key": "a", "debounce": 1, "run_at": datetime(2100, 1, 1, tzinfo=timezone.utc)}, "run_at"),
    ],
)
def test_invalid_options_are_rejected(options: dict[str, Any], message: str) -> None:
    with InMemoryQueue(), pytest.raises(ValueError, match=message):
        gq.Client().enqueue("t", **options)


def test_schedule_cannot_be_debounced() -> None:
    with InMemoryQueue(), pytest.raises(ValueError, match="cannot be debounced"):
        gq.Client().put_schedule("s", gq.NewJob("t", key="a", debounce=1), every=60)
