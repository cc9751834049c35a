"""Middleware, events and snoozing."""

from __future__ import annotations

import asyncio
import contextvars
import itertools
import re
import sys
import threading
from collections.abc import Awaitable, Callable
from datetime import datetime, timedelta, timezone
from typing import Any, get_args

import pytest

import gq
from harness import PATIENCE, eventually, working

PATH = contextvars.ContextVar("path", default="")


def blocking_layer(job: gq.Job, next: Callable[[], str]) -> str:
    PATH.set(PATH.get() + "b")
    try:
        return f"b({next()})"
    except LookupError:
        return "b caught"


async def async_layer(job: gq.Job, next: Callable[[], Awaitable[str]]) -> str:
    PATH.set(PATH.get() + "a")
    try:
        return f"a({await next()})"
    except LookupError:
        return "a caught"


def record_events(app: gq.App) -> list[tuple[Any, ...]]:
    events: list[tuple[Any, ...]] = []
    for name in get_args(gq.EventName):
        app.on(name, lambda job, *details, name=name: events.append((job.id, name, *details)))
    return events


def hidden_layer(job: gq.Job, next: Callable[[], Awaitable[str]]) -> Awaitable[str]:
    """What a plain decorator makes of async middleware."""
    return async_layer(job, next)


@pytest.mark.parametrize("layers", ["a", "b", "aba", "bab", "h", "hbh"])
def test_middleware_of_either_kind_wraps_handlers_of_either_kind(layers: str, app: gq.App) -> None:
    functions: dict[str, Callable[..., object]] = {"a": async_layer, "b": blocking_layer, "h": hidden_layer}
    kinds = layers.replace("h", "a")
    for kind in layers:
        app.use(functions[kind])

    @app.handler("blocking")
    def blocking(key: str) -> str:
        return {"path": PATH.get()}[key]

    @app.handler("async")
    async def awaiting(key: str) -> str:
        return blocking(key)  # type: ignore[no-any-return]

    app.handler("hidden")(lambda key: awaiting(key))

    with working(app, concurrency=1):
        for type in ["blocking", "async", "hidden"]:
            opened = "".join(f"{kind}(" for kind in kinds)
            assert app.enqueue(type, "path").result(PATIENCE) == opened + kinds + ")" * len(kinds)
            assert app.enqueue(type, "other").result(PATIENCE) == opened[:-1] + " caught" + ")" * (len(kinds) - 1)


def test_cause_has_only_the_frames_of_the_application(app: gq.App) -> None:
    app.use(async_layer)
    app.use(blocking_layer)
    divide = app.handler("t")(lambda: 1 / 0)
    with working(app):
        cause = app.enqueue(divide.type, max_attempts=1).wait(PATIENCE).history[-1].text
    assert re.findall(r", in (\S+)", cause) == ["async_layer", "blocking_layer", "<lambda>"]


def test_blocking_parts_share_a_thread_and_async_handlers_use_their_own_form(app: gq.App) -> None:
    async def unawaited(job: gq.Job, next: Callable[[], Any]) -> Any:
        return next()

    async def for_async(job: gq.Job, next: Callable[[], Any]) -> Any:
        return ["async form", await next()]

    @app.handler("async")
    async def awaiting() -> object:
        return "ran"

    app.use(lambda job, next: next() == threading.get_ident(), for_async)
    app.use(unawaited)
    blocking = app.handler("blocking")(lambda: threading.get_ident())

    with working(app):
        assert blocking.enqueue().result(PATIENCE) is True
        assert awaiting.enqueue().result(PATIENCE) == ["async form", "ran"]


def test_no_attempt_sees_the_context_of_another(app: gq.App) -> None:
    def swap() -> str:
        previous = PATH.get()
        PATH.set("leaked")
        return previous

    @app.handler("async")
    async def awaiting() -> str:
        return swap()

    async def serve() -> set[tuple[str, str]]:
        PATH.set("worker")
        worker = gq.Worker(app, concurrency=1)
        serving = asyncio.create_task(worker.serve())
        results = {(type, await app.aio.job(job.id).result(PATIENCE)) for type, job in zip(types, jobs, strict=True)}
        worker.stop()
        await serving
        return results

    app.handler("blocking")(swap)
    types = ["blocking", "async", "async"] * 30
    jobs = app.enqueue_many(map(gq.NewJob, types))

    assert asyncio.run(serve()) == {("blocking", ""), ("async", "worker")}


def test_async_middleware_outlasts_the_blocking_handler_that_timed_out(app: gq.App) -> None:
    order: list[str] = []
    unblock = threading.Event()

    @app.use
    async def lock(job: gq.Job, next: Callable[[], Any]) -> Any:
        try:
            return await next()
        finally:
            order.append("unlocked")

    @app.handler("t", timeout=0.3, max_attempts=1)
    def hang() -> None:
        unblock.wait(PATIENCE)
        order.append("returned")

    with working(app):
        assert hang.enqueue().wait(PATIENCE).state == "dead"
        unblock.set()
        eventually(lambda: len(order) == 2)
    assert order == ["returned", "unlocked"]


def test_each_start_is_followed_by_one_event(app: gq.App) -> None:
    events = record_events(app)
    error = ValueError("first")
    script = iter([error, gq.Snooze(0), None])

    @app.handler("t")
    def scripted(_: None, job: gq.Job) -> int:
        if raised := next(script):
            raise raised
        return job.attempt

    @app.handler("hang")
    async def hang(_: None, job: gq.Job) -> None:
        for step in itertools.count():
            job.progress(str(step))
            await asyncio.sleep(0.02)

    with working(app, drain_timeout=0):
        assert scripted.enqueue(id="a").result(PATIENCE) == 2
        hang.enqueue(id="late", timeout=0.3, max_attempts=1).wait(PATIENCE)
        cancelled = hang.enqueue(id="cancelled")
        eventually(lambda: ("cancelled", "started") in events)
        cancelled.cancel()
        eventually(lambda: any(event[:2] == ("cancelled", "failed") for event in events))
        hang.enqueue(id="drained")
        eventually(lambda: ("drained", "started") in events)

    assert events[::2] == [(id, "started") for id in ["a", "a", "a", "late", "cancelled", "drained"]]
    endings = events[1::2]
    assert isinstance(endings.pop(3)[2], TimeoutError)
    assert "cancelled" in str(endings.pop(3)[2])
    assert endings == [
        ("a", "failed", error),
        ("a", "snoozed", timedelta(0)),
        ("a", "completed", 2),
        ("drained", "released"),
    ]


def test_listeners_that_fail_or_hang_do_not_affect_jobs(app: gq.App, caplog: pytest.LogCaptureFixture) -> None:
    unblock = threading.Event()
    results: list[int] = []

    async def collect(job: gq.Job, result: int) -> None:
        results.append(result)
        sys.exit()

    app.on("started", lambda job: unblock.wait(PATIENCE) / 0)
    app.on("completed", collect)
    answer = app.handler("t")(lambda: 42)

    with working(app):
        assert [answer.enqueue().result(PATIENCE) for _ in range(2)] == [42, 42]
        unblock.set()
    assert results == [42, 42]
    assert caplog.text.count("listener failed") == 4


def test_snoozing_delays_the_job_and_uses_no_attempt(app: gq.App) -> None:
    delays = [timedelta(days=365), timedelta(0), timedelta(0)]

    @app.handler("t", max_attempts=1)
    def poll(_: None, job: gq.Job) -> int:
        if delays:
            raise gq.Snooze(delays.pop())
        return job.attempt

    with working(app):
        job = poll.enqueue()
        later = datetime.now(timezone.utc) + timedelta(days=364)
        eventually(lambda: (due := job.status().due_at) and due > later)
        job.run_now()
        assert job.result(PATIENCE) == 1


def test_invalid_hooks_are_rejected() -> None:
    app: Any = gq.App()
    with pytest.raises(TypeError, match=r"takes \(job, next\)"):
        app.use(lambda job: None)
    with pytest.raises(TypeError, match="generator"):
        app.use(lambda job, next: (yield))
    with pytest.raises(ValueError, match="event: 'done'"):
        app.on("done", print)
    with pytest.raises(TypeError, match=r"takes \(job, error\)"):
        app.on("failed", lambda job: None)
