from __future__ import annotations

import asyncio
import contextvars
import functools
import sys
import threading
import time
from collections.abc import Callable
from datetime import datetime, timedelta, timezone
from typing import Any

import pytest

import gq
from harness import PATIENCE, Broker, eventually, working


def test_payloads_and_results_keep_their_values(app: gq.App) -> None:
    echo: gq.Handler[Any, Any] = app.handler("echo")(
        lambda payload: payload.hex() if isinstance(payload, bytes) else payload
    )
    values: list[object] = [
        None,
        "",
        "ada",
        "123",
        "null",
        0,
        False,
        1.5,
        10**30,
        [],
        {"a": [None]},
        "🙂\0\n",
        "\ud800",
    ]

    with working(app):
        assert [job.result(PATIENCE) for job in app.enqueue_many(map(echo.new_job, values))] == values
        assert echo.enqueue(b"\xff\x00").result(PATIENCE) == "ff00"


def test_handler_sees_its_job(app: gq.App) -> None:
    @app.handler("t")
    def describe(_: str, job: gq.Job) -> list[object]:
        return [job.id, job.key, job.type, job.attempt, job.headers, job.raw_payload.decode()]

    with working(app, name="mine"):
        job = describe.enqueue("p", id="i", key="k", headers={"traceparent": "00-ab-cd-01"})
        assert job.result(PATIENCE) == ["i", "k", "t", 1, {"traceparent": "00-ab-cd-01"}, '"p"']

    status = job.status()
    assert status.enqueued_at and status.started_at and status.ended_at
    assert status.history[-1].worker.startswith("mine-")
    assert not job.cancel()


def test_worker_leases_only_its_types_and_tags(app: gq.App) -> None:
    app.handler("a")(lambda: "a")
    app.handler("b")(lambda: "b")
    others = [app.enqueue("b"), app.enqueue("unknown"), app.enqueue(""), app.enqueue("a", tags=["eu"])]

    with working(app, types=["a"], tags=["gpu"]):
        assert app.enqueue("a", tags=["gpu"]).result(PATIENCE) == "a"

    assert [(job.status().state, job.status().started_at) for job in others] == [("pending", None)] * 4


def test_failure_is_retried_with_its_stack_trace_until_the_job_is_dead(app: gq.App) -> None:
    settings: dict[str, str] = {}

    @app.handler("t", max_attempts=2)
    def look_up() -> str:
        return settings["missing"]

    with working(app):
        job = look_up.enqueue()
        with pytest.raises(gq.JobFailedError, match="KeyError: 'missing'") as raised:
            job.result(PATIENCE)
        settings["missing"] = "found"
        job.retry()
        assert job.result(PATIENCE) == "found"

    assert raised.value.status.attempts == 2
    lines = raised.value.status.history[-1].text.splitlines()
    assert lines[:2] == ["KeyError: 'missing'", "Traceback (most recent call last):"]
    assert lines[2].endswith("in look_up")


def test_long_cause_keeps_the_outermost_and_innermost_frames(app: gq.App) -> None:
    def innermost() -> None:
        raise gq.PermanentError("two\nlines \udc80" + "🙂" * 50_000)

    def ping(depth: int) -> None:
        return pong(depth) if depth else innermost()

    def pong(depth: int) -> None:
        ping(depth - 1)

    @app.handler("t")
    def outermost() -> None:
        ping(100)

    with working(app):
        status = outermost.enqueue().wait(PATIENCE)

    cause = status.history[-1].text
    assert (status.state, status.attempts) == ("dead", 1)
    assert cause.startswith("PermanentError: two lines \\udc80🙂")
    assert "in outermost" in cause and "in innermost" in cause
    assert len(cause.encode("utf-16-le")) <= 8_000


def test_handler_chooses_the_retry_delay(app: gq.App) -> None:
    @app.handler("t")
    def throttled(_: None, job: gq.Job) -> int:
        if job.attempt == 1:
            raise gq.RetryError("later", delay=timedelta(days=2))
        return job.attempt

    with working(app):
        job = throttled.enqueue()
        assert eventually(lambda: job.status().due_at) > datetime.now(timezone.utc) + timedelta(days=1)
        job.run_now()
        assert job.result(PATIENCE) == 2
    assert job.status().history[0].text.startswith("RetryError: later\n")


def test_exit_or_cancellation_inside_a_handler_only_fails_its_job(app: gq.App) -> None:
    app.handler("exit")(lambda: sys.exit(3))

    @app.handler("async-exit")
    async def async_exit() -> None:
        sys.exit(3)

    @app.handler("cancelled")
    async def cancelled() -> None:
        raise asyncio.CancelledError

    with working(app):
        ended = [app.enqueue(type, max_attempts=1).wait(PATIENCE) for type in ["exit", "async-exit", "cancelled"]]

    assert [job.history[-1].text.splitlines()[0] for job in ended] == ["SystemExit: 3"] * 2 + ["CancelledError"]


def test_unstorable_result_completes_the_job(app: gq.App, caplog: pytest.LogCaptureFixture) -> None:
    sized: gq.Handler[Any, Any] = app.handler("sized")(lambda size: "x" * (size - 2))
    app.handler("object")(lambda: object())

    with working(app):
        assert len(sized.enqueue(65_536).result(PATIENCE)) == 65_534
        reasons = ["larger than 64 KB", "larger than 64 KB", "type object is not JSON"]
        for job, reason in zip(
            [sized.enqueue(65_537), sized.enqueue(50 << 20), app.enqueue("object")], reasons, strict=True
        ):
            with pytest.raises(gq.ResultDroppedError, match=reason) as raised:
                job.result(PATIENCE)
            assert (raised.value.status.state, len(raised.value.status.history)) == ("completed", 1)

    assert caplog.text.count("result dropped") == 3


@pytest.mark.slow
def test_many_large_results_are_split_over_requests(app: gq.App, broker: Broker) -> None:
    large = app.handler("t")(lambda: '"' * 32_000)
    jobs = app.enqueue_many([large.new_job()] * 300)

    with working(app, concurrency=100):
        eventually(lambda: broker.depth(app.queue)["acknowledged"] == 300)
    assert jobs[-1].result() == '"' * 32_000


def test_concurrency_is_reached_and_not_exceeded(app: gq.App, broker: Broker) -> None:
    barrier = threading.Barrier(5)
    slots = threading.BoundedSemaphore(5)

    @app.handler("t", max_attempts=1)
    def meet() -> None:
        assert slots.acquire(blocking=False)
        barrier.wait(PATIENCE)
        slots.release()

    jobs = app.enqueue_many([meet.new_job()] * 50)
    with working(app, concurrency=5):
        assert [job.wait(PATIENCE).state for job in jobs] == ["completed"] * 50


@pytest.mark.slow
def test_backlog_runs_each_job_once(broker: Broker, queue: str) -> None:
    app = gq.App(queue, url=broker.url)
    seen: list[int] = []
    record: gq.Handler[Any, Any] = app.handler("t")(lambda number: seen.append(number))
    app.enqueue_many(map(record.new_job, range(20_000)))

    with working(app), working(app):
        eventually(lambda: broker.depth(queue)["acknowledged"] == 20_000)
    assert sorted(seen) == list(range(20_000))


@pytest.mark.timing
def test_lease_is_renewed_while_a_handler_blocks_the_event_loop(broker: Broker, queue: str) -> None:
    broker.create_queue(queue, lease_ms=2_000)
    app = gq.App(queue, url=broker.url)

    @app.handler("t")
    async def block(_: None, job: gq.Job) -> int:
        job.progress("half " * 1_000)
        time.sleep(3)
        return job.attempt

    with working(app):
        job = block.enqueue()
        assert eventually(lambda: job.status().progress) == ("half " * 100)[:499] + "…"
        assert job.result(PATIENCE) == 1
    assert len(job.status().history) == 1


@pytest.mark.timing
def test_timeout_ends_the_attempt_and_frees_the_slot(app: gq.App) -> None:
    unblock = threading.Event()

    @app.handler("hang", timeout=0.2)
    def hang() -> None:
        unblock.wait()

    @app.handler("async-hang")
    async def async_hang() -> None:
        await asyncio.Event().wait()

    app.handler("next")(lambda: "ran")
    with working(app, concurrency=1):
        blocking = app.enqueue("hang", max_attempts=1).wait(PATIENCE)
        awaiting = async_hang.enqueue(timeout=0.2, max_attempts=1).wait(PATIENCE)
        assert app.enqueue("next").result(PATIENCE) == "ran"
    unblock.set()

    for status, function in [(blocking, "hang"), (awaiting, "async_hang")]:
        lines = status.history[-1].text.splitlines()
        assert (status.state, lines[0]) == ("dead", "TimeoutError: not done within 0.2 s")
        assert lines[2].endswith(f"in {function}")


def test_retry_does_not_start_beside_its_hung_attempt(app: gq.App) -> None:
    unblock = threading.Event()
    attempts: list[int] = []

    @app.handler("t")
    def charge(_: None, job: gq.Job) -> None:
        attempts.append(job.attempt)
        unblock.wait(PATIENCE)

    with working(app):
        job = charge.enqueue(timeout=0.5, max_attempts=3)
        eventually(lambda: attempts and job.status().attempts)
        time.sleep(2)  # Long enough for both retries.
        assert attempts == [1]
        unblock.set()
        assert job.wait(PATIENCE).state == "completed"


def test_job_that_has_not_started_at_its_timeout_uses_no_attempt(app: gq.App) -> None:
    entered, unblock = threading.Event(), threading.Event()
    attempts: list[int] = []

    @app.handler("blocking")
    async def block_the_loop() -> None:
        entered.set()
        unblock.wait(PATIENCE)

    @app.handler("quick")
    async def quick(_: None, job: gq.Job) -> None:
        attempts.append(job.attempt)

    with working(app):
        block_the_loop.enqueue()
        assert entered.wait(PATIENCE)
        job = quick.enqueue(timeout=0.5, max_attempts=1)
        eventually(lambda: job.status().started_at)
        time.sleep(1)
        unblock.set()
        assert job.wait(PATIENCE).state == "completed"
    assert attempts == [1]


def test_timeout_cancels_an_async_handler_behind_a_plain_decorator(app: gq.App) -> None:
    cancelled = threading.Event()

    async def hang() -> None:
        try:
            await asyncio.Event().wait()
        finally:
            cancelled.set()

    app.handler("t")(lambda: hang())
    with working(app):
        app.enqueue("t", timeout=0.5, max_attempts=1)
        assert cancelled.wait(PATIENCE)


def test_cancellation_reaches_running_handlers(broker: Broker, queue: str) -> None:
    broker.create_queue(queue, lease_ms=6_000)  # The worker notices a cancellation when it renews the lease.
    app = gq.App(queue, url=broker.url)
    started, noticed = [], []

    @app.handler("blocking")
    def blocking(_: None, job: gq.Job) -> None:
        started.append(job)
        noticed.append(job.wait_cancelled(PATIENCE))

    @app.handler("async")
    async def awaiting(_: None, job: gq.Job) -> None:
        started.append(job)
        try:
            await asyncio.Event().wait()
        finally:
            noticed.append(job.cancelled)

    with working(app):
        jobs = [blocking.enqueue(), awaiting.enqueue()]
        eventually(lambda: len(started) == 2)
        assert all(job.cancel() for job in jobs)
        eventually(lambda: noticed == [True, True])
    assert [job.status().state for job in jobs] == ["cancelled"] * 2


class Gate:
    """Handlers with which a worker builds up prefetch on short jobs, and is then blocked by a slow one."""

    def __init__(self, app: gq.App) -> None:
        self.entered, self.opened = threading.Event(), threading.Event()
        self.ran: list[int] = []
        short: gq.Handler[Any, Any] = app.handler("short")(lambda number: self.ran.append(number))
        slow = app.handler("slow")(self._block)
        jobs = app.enqueue_many([*[short.new_job(0)] * 100, slow.new_job(), short.new_job(1), short.new_job(2)])
        self.behind = jobs[-2:]

    def _block(self) -> None:
        self.entered.set()
        self.opened.wait(PATIENCE)

    def await_prefetch(self) -> None:
        assert self.entered.wait(PATIENCE)
        eventually(lambda: self.behind[-1].status().started_at)


@pytest.mark.timing
def test_prefetched_job_does_not_start_after_its_cancellation(app: gq.App) -> None:
    gate = Gate(app)
    with working(app, concurrency=1):
        gate.await_prefetch()
        gate.behind[0].cancel()
        time.sleep(0.3)  # A worker may miss a cancellation of the last 250 ms.
        gate.opened.set()
        gate.behind[1].result(PATIENCE)
    assert gate.ran == [0] * 100 + [2]


@pytest.mark.timing
def test_blocked_worker_releases_what_it_prefetched(app: gq.App) -> None:
    gate = Gate(app)
    with working(app, concurrency=1):
        gate.await_prefetch()
        eventually(lambda: [job.status().state for job in gate.behind] == ["pending"] * 2)
        assert [job.status().attempts for job in gate.behind] == [0, 0]
        gate.opened.set()


@pytest.mark.timing
def test_slow_jobs_are_not_prefetched(app: gq.App, broker: Broker) -> None:
    @app.handler("t")
    def count_leases() -> int:
        time.sleep(0.3)
        return broker.depth(app.queue)["leased"]

    jobs = app.enqueue_many([count_leases.new_job()] * 4)
    with working(app, concurrency=1):
        assert [job.result(PATIENCE) for job in jobs] == [1] * 4


@pytest.mark.timing
def test_suspects_run_one_at_a_time_and_alone_on_their_last_attempt(broker: Broker, queue: str) -> None:
    broker.create_queue(queue, partitions=3, lease_ms=2_000)
    app = gq.App(queue, url=broker.url)
    running: set[str] = set()
    company: dict[str, set[str]] = {}

    @app.handler("t")
    async def observe(_: None, job: gq.Job) -> None:
        running.add(job.id)
        for each in running:
            company.setdefault(each, set()).update(running - {each})
        await asyncio.sleep(0.03)
        running.remove(job.id)

    suspects = app.enqueue_many(observe.new_job(id=f"s{n}", max_attempts=1 if n < 4 else 5) for n in range(12))
    leased: list[object] = []
    while len(leased) < 12:
        leased += broker.api("POST", f"/queues/{queue}/leases", {"worker": "crashed", "max": 12})["items"]
    eventually(lambda: broker.depth(queue)["ready"] == 12)
    ordinary = app.enqueue_many(observe.new_job(id=f"o{n}") for n in range(30))

    with working(app):
        assert {job.wait(PATIENCE).state for job in suspects + ordinary} == {"completed"}

    assert [company[f"s{n}"] for n in range(4)] == [set()] * 4
    assert not [other for job in suspects for other in company[job.id] if other.startswith("s")]


def test_decorated_async_handler_is_awaited_and_context_does_not_leak(app: gq.App) -> None:
    user = contextvars.ContextVar("user", default="nobody")

    def decorated(function: Callable[[int], Any]) -> Callable[[int], Any]:
        return functools.wraps(function)(lambda payload: function(payload))

    @app.handler("wrapped")
    @decorated
    async def wrapped(number: int) -> int:
        return number + 1

    @app.handler("context")
    def swap_user() -> str:
        previous = user.get()
        user.set("ada")
        return previous

    with working(app, concurrency=1):
        assert wrapped.enqueue(1).result(PATIENCE) == 2
        assert [swap_user.enqueue().result(PATIENCE) for _ in range(2)] == ["nobody"] * 2


def test_cancelling_serve_releases_running_jobs(app: gq.App) -> None:
    async def scenario() -> gq.JobStatus:
        started = asyncio.Event()

        @app.handler("t")
        async def hang() -> None:
            started.set()
            await asyncio.Event().wait()

        serving = asyncio.create_task(gq.Worker(app).serve())
        job = await hang.enqueue_async()
        await asyncio.wait_for(started.wait(), PATIENCE)
        serving.cancel()
        with pytest.raises(asyncio.CancelledError):
            await serving
        return await job.status()

    status = asyncio.run(scenario())
    assert (status.state, status.attempts) == ("pending", 0)


def test_worker_waits_for_its_queue_and_survives_its_deletion(
    broker: Broker, queue: str, caplog: pytest.LogCaptureFixture
) -> None:
    app = gq.App(queue, url=broker.url, create_queue=False)
    answer = app.handler("t")(lambda: 42)

    with working(app):
        eventually(lambda: "UNKNOWN_QUEUE" in caplog.text)
        broker.create_queue(queue)
        assert answer.enqueue().result(PATIENCE) == 42
        broker.api("DELETE", f"/queues/{queue}")
        assert gq.Client(queue, url=broker.url).enqueue("t").result(PATIENCE) == 42


def test_worker_rejects_a_queue_without_jobs(broker: Broker, queue: str) -> None:
    broker.api("PUT", f"/queues/{queue}", {"partitions": 1})
    app = gq.App(queue, url=broker.url)
    app.handler("")(lambda: None)

    with pytest.raises(gq.GqError, match="not a job queue"):
        gq.Worker(app).run()


def test_error_in_one_queue_stops_the_worker_of_several(app: gq.App, broker: Broker) -> None:
    broker.api("PUT", f"/queues/{app.queue}-plain", {"partitions": 1})
    plain = gq.App(f"{app.queue}-plain", url=broker.url)
    app.handler("t")(lambda: None)
    with pytest.raises(ValueError, match=f"no handlers for the queue {plain.queue}"):
        gq.Worker([app, plain])
    plain.handler("u")(lambda: None)

    with pytest.raises(gq.GqError, match="not a job queue"):
        gq.Worker([app, plain]).run()
