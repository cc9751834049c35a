"""The module gq.testing."""

from __future__ import annotations

import asyncio
import dataclasses
import threading
from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from datetime import date, timedelta
from functools import partial
from typing import Any, get_args

import pytest

import gq
from gq.testing import FakeJob, InMemoryQueue
from harness import OFFSET, PATIENCE, Broker, eventually, working


@pytest.fixture
def offline() -> gq.App:
    """A request to its URL fails."""
    return gq.App(url=Broker(OFFSET + 49).url, retry_timeout=0)


def test_fake_job_has_what_a_handler_uses() -> None:
    counts = gq.BatchResult("b", completed=1, dead=2, cancelled=3)
    job = FakeJob("t", {"on": date(2027, 1, 2)}, id="i", attempt=3, headers={"a": "b"}, batch_result=counts)
    job.progress("half")

    assert (job.type, job.id, job.key, job.attempt, job.headers) == ("t", "i", "i", 3, {"a": "b"})
    assert (job.payload, job.batch_result, job.progress_reports) == ({"on": "2027-01-02"}, counts, ["half"])
    assert (FakeJob().payload, FakeJob(payload=b"1").payload, job.cancelled) == (None, b"1", False)
    job.cancel()
    assert job.wait_cancelled(PATIENCE)


def test_jobs_of_every_client_are_recorded_and_reach_no_broker(app: gq.App, broker: Broker) -> None:
    @app.handler("charge")
    def charge(order: int) -> None:
        app.enqueue("ship", (order,), id="ship-7", delay=5, backoff=1)
        asyncio.run(gq.AsyncClient("mail", url=broker.url).enqueue("receipt"))

    with InMemoryQueue() as queue:
        charge(7)
        with pytest.raises(gq.ResultTimeoutError, match="handler for the type 'ship'"):
            app.job("ship-7").result()

    expected = gq.NewJob("ship", [7], id="ship-7", delay=timedelta(seconds=5), backoff=[timedelta(seconds=1)])
    assert queue.enqueued("ship") == [expected]
    assert [job.type for job in queue.enqueued(queue="mail")] == ["receipt"]
    assert list(app.list_jobs()) == []


def test_jobs_run_by_due_time_and_priority_without_waiting(offline: gq.App) -> None:
    ran: list[str] = []

    @offline.handler("t", backoff=timedelta(days=2))
    def note(name: str, job: gq.Job) -> None:
        assert threading.current_thread() is threading.main_thread()
        ran.append(name)
        if name == "flaky" and job.attempt == 1:
            note.enqueue("next")
            raise ValueError

    with InMemoryQueue(offline) as queue:
        note.enqueue("tomorrow", delay=timedelta(days=1))
        note.enqueue("flaky")
        note.enqueue("urgent", priority=9)
        offline.pause()
        queue.run()
        assert ran == []
        offline.resume()
        queue.run()
        assert offline.counts().completed == 4
    assert ran == ["urgent", "flaky", "next", "tomorrow", "flaky"]


def test_async_handlers_run_on_the_loop_of_the_test_and_can_await_results(offline: gq.App) -> None:
    loops = set()

    @offline.handler("factorial")
    async def factorial(number: int) -> int:
        loops.add(asyncio.get_running_loop())
        return number * await (await factorial.enqueue_async(number - 1)).result() if number else 1

    async def scenario() -> list[int]:
        with InMemoryQueue(offline) as queue:
            first, second = await factorial.enqueue_async(2), await factorial.enqueue_async(3)
            results = await asyncio.gather(first.result(), first.result())
            await queue.run_async()
            assert loops == {asyncio.get_running_loop()}
            return [*results, (await second.status()).result]

    assert asyncio.run(scenario()) == [2, 2, 6]


def test_run_raises_if_it_cannot_end_or_the_test_has_failed(offline: gq.App) -> None:
    @offline.handler("snooze")
    def snooze() -> None:
        raise gq.Snooze(60)

    fail: gq.Handler[Any, Any] = offline.handler("fail")(lambda: pytest.fail("from the handler"))

    with InMemoryQueue(offline) as queue, pytest.raises(RuntimeError, match="always snooze"):
        snooze.enqueue()
        queue.run()
    with InMemoryQueue(offline), pytest.raises(pytest.fail.Exception, match="from the handler"):
        fail.enqueue().wait()


def exercise(app: gq.App, worker: Callable[[], AbstractContextManager[object]]) -> list[object]:
    """Returns what an application can observe, without times."""
    seen: list[object] = []
    events: list[tuple[str, str]] = []
    snoozes = [gq.Snooze(0)]
    app.use(lambda job, next: next() if job.type != "shout" else next().upper())
    app.handler("shout")(lambda payload, job: f"{payload!r} {job.key} {job.headers}")
    app.handler("summary")(lambda _, job: repr(job.batch_result))
    for name in get_args(gq.EventName):
        app.on(name, lambda job, *_, name=name: events.append((job.id, name)))

    @app.handler("act", backoff=0, max_attempts=3)
    async def act(how: str, job: gq.Job) -> object:
        if how == "snooze" and snoozes:
            raise snoozes.pop()
        if how == "fail" or (how == "flaky" and job.attempt == 1):
            raise ValueError(how)
        if how == "permanent":
            raise gq.PermanentError(how)
        return {1} if how == "drop" else job.attempt

    def note(call: Callable[[], object]) -> None:
        try:
            seen.append(call())
        except gq.GqError as error:
            seen.append((type(error), getattr(error, "name", None)))

    def summary(job: gq.JobHandle[Any]) -> object:
        status = job.status()
        return status.id, status.key, status.state, status.attempts, len(status.history), status.payload, status.backoff

    note(lambda: dataclasses.replace(app.configure(retry_first=1), lease=timedelta(0)))
    jobs = app.enqueue_many(
        act.new_job(how, id=how, batch="b") for how in ["snooze", "fail", "flaky", "permanent", "drop"]
    )
    jobs.append(app.enqueue("shout", b"1", id="shout", key="k", headers={"a": "b"}))
    late = act.enqueue("late", id="late", delay=3600, batch="b")
    jobs.append(app.seal_batch("b", gq.NewJob("summary")))
    for call in [late.retry, lambda: summary(late), lambda: summary(jobs[-1]), late.cancel, late.cancel, late.result]:
        note(call)
    note(lambda: app.enqueue("shout", id="late"))
    note(lambda: act.enqueue(id="late").created)
    note(lambda: app.enqueue("shout", id=""))
    note(lambda: app.enqueue("shout", "x" * (3 << 19)))
    note(lambda: app.seal_batch("other", gq.NewJob("summary", key="k")))
    note(app.job("unknown").status)
    note(lambda: app.get_batch("unknown"))
    note(lambda: app.get_schedule("unknown"))
    with worker():
        for job in jobs:
            note(partial(job.result, PATIENCE))
            seen.append((summary(job), job.status().result_dropped_reason))
    note(lambda: dataclasses.replace(app.get_batch("b"), completion=None))
    note(lambda: [(job.id, job.payload, job.backoff, job.batch) for job in app.list_jobs(state="dead")])
    note(lambda: eventually(lambda: (counts := app.counts()).completed == 5 and counts.dead == 2 and counts))
    seen.append(sorted(events, key=lambda event: event[0]))

    app.put_schedule("s", gq.NewJob("unhandled"), every=3600, skip_if_open=True)
    note(lambda: app.pause_schedule("s").paused)
    note(lambda: app.fire_schedule("s").last_job_id == app.fire_schedule("s").last_job_id)
    note(lambda: [(each.name, each.type, each.every, each.paused) for each in app.list_schedules()])
    note(lambda: (app.delete_schedule("s"), app.delete_schedule("s")))
    return seen


def test_in_memory_queue_behaves_like_a_broker(app: gq.App, offline: gq.App) -> None:
    with InMemoryQueue(offline):
        in_memory = exercise(offline, nullcontext)
    for simulated, real in zip(in_memory, exercise(app, lambda: working(app)), strict=True):
        assert simulated == real
