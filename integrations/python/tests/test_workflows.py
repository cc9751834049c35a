"""Steps, waits, signals and children. A test that takes `backend` runs against a broker and the in-memory queue."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from datetime import date, datetime, timedelta, timezone
from functools import partial
from typing import Any

import pytest

import gq
from gq.testing import FakeJob, InMemoryQueue
from harness import PATIENCE, Backend, working


def conflicts(call: Callable[[], object]) -> bool:
    with pytest.raises(gq.BrokerError) as raised:
        call()
    return raised.value.name == "CONFLICT"


def test_workflow_shows_its_steps_and_continues_after_children_and_a_signal(backend: Backend) -> None:
    app, ran, awaited = backend.app, list[str](), list[str]()
    resize: gq.Handler[str, str] = app.handler("resize")(lambda file: f"small {file}")
    app.on("waiting", lambda _, step: awaited.append(step.name))

    def list_files(album: str) -> list[str]:
        ran.append("list")
        return [f"{album}/1", f"{album}/2"]

    @app.handler("publish")
    def publish(album: str, job: gq.Job) -> str:
        files = job.step("list", lambda: list_files(album))
        counts = job.children("resize", [resize.new_job(file) for file in files])
        if counts.dead == 0 and job.wait_for("approval", timeout=86_400):
            return job.step("release", lambda: f"released {album}")
        return "withheld"

    job = publish.enqueue("trip")
    with backend.working():
        status = backend.waiting(job, "approval")
        listed, children, approval = status.steps
        assert (status.state, status.waiting_for and status.waiting_for.kind) == ("scheduled", "signal")
        assert (listed.kind, listed.state, listed.value) == ("step", "completed", ["trip/1", "trip/2"])
        assert children.batch_result == gq.BatchResult(children.batch or "", 2, 0, 0)
        assert approval.until and approval.until > datetime.now(timezone.utc) + timedelta(hours=23)
        (in_list,) = app.list_jobs(type="publish")
        assert (in_list.waiting_for and in_list.waiting_for.name, in_list.steps) == ("approval", [])
        assert conflicts(job.run_now)
        with pytest.raises(gq.ResultTimeoutError, match="waits for the signal 'approval'"):
            job.result(0)

        job.signal("approval")
        assert job.result(PATIENCE) == "released trip"
    assert (ran, awaited, job.status().waiting_for) == (["list"], ["resize", "approval"], None)


def test_first_run_sees_the_same_values_as_a_replay(backend: Backend) -> None:
    values = [None, "10115", "", 1.5, (1, "é"), {"on": date(2027, 1, 2)}, "x" * 65_534]
    seen = []

    @backend.app.handler("t")
    def handle(_: None, job: gq.Job) -> None:
        seen.append([job.step(f"é {number}", partial(values.__getitem__, number)) for number in range(len(values))])
        job.sleep("none", 0)
        job.sleep("short", 0.2)

    with backend.working():
        handle.enqueue().result(PATIENCE)
    assert seen[0] == seen[-1] == [None, "10115", "", 1.5, [1, "é"], {"on": "2027-01-02"}, "x" * 65_534]


def test_signal_can_be_repeated_but_not_changed(backend: Backend) -> None:
    app = backend.app
    app.handler("t")(lambda _, job: [job.wait_for("early", 60), job.wait_for("missed", 0, default="none")])
    app.handler("hold")(lambda _, job: [job.wait_for("missed", 0), job.wait_for("never", 3600)])
    job, delayed, held = app.enqueue("t", id="a", key="k"), app.enqueue("t", delay=3600), app.enqueue("hold")

    app.signal("a", "early", {"by": "ada"}, key="k")
    asyncio.run(app.aio.signal("a", "early", {"by": "ada"}))
    assert conflicts(lambda: job.signal("early", "other"))
    assert conflicts(lambda: delayed.signal("early"))
    with pytest.raises(gq.NotFoundError):
        app.signal("unknown", "early")
    with pytest.raises(gq.BrokerError, match="printable"):
        job.signal("two\nlines")
    with pytest.raises(gq.BrokerError, match="65536"):
        job.signal("large", "x" * 65_536)
    with backend.working():
        assert job.result(PATIENCE) == [{"by": "ada"}, "none"]
        backend.waiting(held, "never")
    assert conflicts(lambda: job.signal("late"))
    assert conflicts(lambda: held.signal("missed"))
    assert held.cancel() and held.status().waiting_for is None


def test_run_now_ends_a_sleep(app: gq.App) -> None:
    @app.handler("t")
    def handle(_: None, job: gq.Job) -> str:
        job.sleep("week", timedelta(days=7))
        return "awake"

    job = handle.enqueue()
    with working(app):
        assert Backend(app).waiting(job, "week").due_at
        job.run_now()
        assert job.result(PATIENCE) == "awake"


def test_children_keep_their_options_and_have_handles_in_order(backend: Backend) -> None:
    app = backend.app
    square: gq.Handler[int, Any] = app.handler("square")(lambda number, job: [number * number, job.key == "k"])

    @app.handler("parent")
    async def parent(depth: int, job: gq.Job) -> list[object]:
        nothing = await job.children_async("none", [])
        jobs = [square.new_job(2, id="replaced", key="k"), square.new_job(3), *[gq.NewJob("parent", 0)] * depth]
        ended = await job.children_async("some", jobs)
        assert [child.id for child in ended.jobs] == [f"{ended.batch}-{index}" for index in range(len(jobs))]
        return [nothing.completed, *[await child.result() for child in ended.jobs]]

    with backend.working():
        leaf = [0, [4, True], [9, False]]
        assert parent.enqueue(1, max_attempts=1).result(PATIENCE) == [*leaf, leaf]


@pytest.mark.slow
def test_ten_thousand_children(backend: Backend) -> None:
    @backend.app.handler("child")
    async def child(number: int) -> int:
        return number

    @backend.app.handler("parent")
    def parent(_: None, job: gq.Job) -> list[int]:
        ended = job.children("all", map(child.new_job, range(10_000)))
        return [ended.completed, ended.jobs[-1].result()]

    with backend.working():
        assert parent.enqueue().result(PATIENCE) == [10_000, 9_999]


async def _coroutine() -> None: ...


MISTAKES: dict[str, Callable[[gq.Job], object]] = {
    "step 'a' cannot be encoded": lambda job: job.step("a", object),
    "checkpoint 'a': 70002 bytes": lambda job: job.set_checkpoint("a", "x" * 70_000),
    "step_async": lambda job: job.step("a", _coroutine),
    "name: '' (expected: 1 to 255": lambda job: job.step("", int),
    "printable": lambda job: job.sleep("\U0001f600" * 128, 1),
    "366 days": lambda job: job.sleep("a", timedelta(days=367)),
    "timeout: -1": lambda job: job.wait_for("a", -1),
    "timeout: None": lambda job: job.wait_for("a", None),  # type: ignore[arg-type]
    "sleep 'a' twice": lambda job: [job.sleep("a", 0), job.sleep("a", 0)],  # type: ignore[func-returns-value]
    "batch of their own": lambda job: job.children("a", [gq.NewJob("t", batch="b")]),
    "children 'a' cannot be enqueued": lambda job: job.children("a", [gq.NewJob("t", object())]),
    "cannot store step '16'": lambda job: [job.step(str(number), lambda: "x" * 65_534) for number in range(17)],
    "cannot store step '1000'": lambda job: [
        *ThreadPoolExecutor(50).map(job.step, map(str, range(1_000)), [int] * 1_000),
        job.step("1000", int),
    ],
}


def test_mistakes_fail_the_job_permanently_even_if_they_are_caught(backend: Backend) -> None:
    calls = []

    @backend.app.handler("t")
    def handle(cause: str, job: gq.Job) -> None:
        calls.append(cause)
        with pytest.raises(gq.PermanentError):
            MISTAKES[cause](job)

    with backend.working():
        for cause in MISTAKES:
            status = handle.enqueue(cause).wait(PATIENCE)
            assert status.state == "dead" and cause in status.history[-1].text.splitlines()[0]
    assert calls == [*MISTAKES]


def test_step_that_raises_stores_nothing_and_a_new_one_resets_the_attempt(backend: Backend) -> None:
    script = [ValueError(), ValueError(), ValueError(), "done"]

    def flaky() -> object:
        if isinstance(outcome := script.pop(0), Exception):
            raise outcome
        return outcome

    @backend.app.handler("t", backoff=0)
    def handle(_: None, job: gq.Job) -> list[object]:
        before = job.attempt
        try:
            return [job.step("a", flaky)]
        except ValueError:
            return [before, job.step("a", flaky), job.attempt]

    with backend.working():
        assert handle.enqueue().result(PATIENCE) == [2, "done", 1]


def test_middleware_sees_the_wait_although_the_handler_replaces_it(backend: Backend) -> None:
    app, seen, ran = backend.app, list[type](), list[str]()

    @app.use
    def observe(job: gq.Job, next: Callable[[], object]) -> object:
        try:
            return next()
        except BaseException as error:
            seen.append(type(error))
            return "swallowed"

    @app.handler("t", max_attempts=1)
    def handle(_: None, job: gq.Job) -> str:
        try:
            return str(job.wait_for("go", 3600))
        except BaseException:
            with pytest.raises(gq.Waiting):
                job.step("compensate", lambda: ran.append("compensate"))
            raise ValueError from None

    job = handle.enqueue()
    with backend.working():
        backend.waiting(job, "go")
        job.signal("go", "now")
        assert job.result(PATIENCE) == "now"
    assert (seen, ran) == ([gq.Waiting], [])


def test_middleware_can_call_the_handler_again(backend: Backend) -> None:
    numbers = iter(range(2))
    backend.app.use(lambda _, next: [next(), next()])
    backend.app.handler("t")(lambda _, job: job.step("a", lambda: next(numbers)))
    with backend.working():
        assert backend.app.enqueue("t").result(PATIENCE) == [0, 0]


def test_running_steps_finish_before_the_job_waits(backend: Backend) -> None:
    ran = []

    @backend.app.handler("t")
    async def handle(_: None, job: gq.Job) -> list[object]:
        unwound = asyncio.Event()

        async def charge() -> str:
            ran.append("charge")
            await asyncio.wait_for(unwound.wait(), PATIENCE)
            return "charged"

        try:
            waits = job.wait_for_async("a", 3600), job.wait_for_async("b", 3600)
            return [*await asyncio.gather(job.step_async("charge", charge), *waits)]
        finally:
            unwound.set()

    job = handle.enqueue()
    with backend.working():
        backend.waiting(job, "b")
        job.signal("b", 2)
        backend.waiting(job, "a")
        job.signal("a", 1)
        assert job.result(PATIENCE) == ["charged", 1, 2]
    assert ran == ["charge"]


def test_running_steps_finish_before_the_attempt_fails(backend: Backend) -> None:
    ran = []

    @backend.app.handler("t", max_attempts=1)
    async def handle(_: None, job: gq.Job) -> None:
        unwound = asyncio.Event()

        async def charge_and_ship() -> None:
            await job.step_async("charge", unwound.wait)
            await job.step_async("ship", lambda: ran.append("ship"))

        try:
            await asyncio.gather(charge_and_ship(), job.step_async("reserve", lambda: 1 / 0))
        finally:
            unwound.set()

    with backend.working():
        status = handle.enqueue().wait(PATIENCE)
    assert (status.state, [step.name for step in status.steps], ran) == ("dead", ["charge"], [])
    assert "ZeroDivisionError" in status.history[-1].text


def test_stored_wait_keeps_its_deadline_whatever_time_a_later_run_passes(backend: Backend) -> None:
    timeouts = [3600, -1, -1]

    @backend.app.handler("t")
    async def handle(_: None, job: gq.Job) -> list[object]:
        return [*await asyncio.gather(job.wait_for_async("a", timeouts.pop(0)), job.wait_for_async("b", 3600))]

    job = handle.enqueue()
    with backend.working():
        backend.waiting(job, "b")
        job.signal("b", 2)
        assert backend.waiting(job, "a").steps[0].state == "waiting"
        job.signal("a", 1)
        assert job.result(PATIENCE) == [1, 2]


@pytest.mark.parametrize("ending", ["cancelled", "timeout"])
def test_attempt_that_has_ended_runs_and_stores_no_further_step(app: gq.App, ending: str) -> None:
    ran, returned = list[str](), threading.Event()

    @app.handler("t", max_attempts=1)
    def handle(_: None, job: gq.Job) -> None:
        first: Callable[[], bool] = app.job(job.id).cancel
        if ending == "timeout":
            first = partial(job.wait_cancelled, PATIENCE)
        for name, function in [("first", first), ("second", lambda: ran.append("second"))]:
            try:
                job.step(name, function)
            except asyncio.CancelledError:
                ran.append(f"{name} stopped")
        returned.set()

    job = handle.enqueue(timeout=0.2 if ending == "timeout" else None)
    with working(app):
        assert returned.wait(PATIENCE)
    status = job.status()
    assert (ran, status.steps) == (["first stopped", "second stopped"], [])
    assert status.state == ("dead" if ending == "timeout" else "cancelled")


def test_in_memory_wait_lasts_until_the_test_ends_it() -> None:
    app = gq.App()

    @app.handler("t")
    def handle(_: None, job: gq.Job) -> object:
        job.sleep("year", timedelta(days=365))
        return job.wait_for("go", 1, "late")

    with InMemoryQueue(app) as queue:
        job = handle.enqueue()
        with pytest.raises(ValueError, match="does not wait for a signal"):
            queue.time_out(job)
        queue.run()
        handle.enqueue(delay=3600)
        queue.run()
        assert job.status().state == "scheduled"
        queue.time_out(job)
        assert job.result() == "late"
        assert [step.state for step in job.status().steps] == ["completed", "timed_out"]


def test_fake_job_replays_its_presets_and_records_the_rest() -> None:
    def handle(job: gq.Job) -> list[Any]:
        job.set_checkpoint("cursor", job.checkpoint("cursor", 0) + 1)
        charge = job.step("charge", lambda: "new")
        job.sleep("day", 86_400)
        approval = job.wait_for("approval", 60, default="late")
        return [charge, approval, job.children("parts", [gq.NewJob("part", 1)]).dead]

    parts = {"parts": gq.BatchResult("b", 0, 1, 0)}
    job = FakeJob(steps={"charge": "old"}, checkpoints={"cursor": 4}, signals={"approval": "ada"}, children=parts)
    assert handle(job) == ["old", "ada", 1]
    assert job.checkpoint("cursor") == 5
    assert handle(FakeJob(timed_out=["approval"], children=parts)) == ["new", "late", 1]

    with pytest.raises(gq.Waiting, match="signal 'approval'"):
        handle(job := FakeJob())
    assert [(step.name, step.value) for step in job.steps][:2] == [("cursor", 1), ("charge", "new")]
    with pytest.raises(gq.Waiting, match="children 'parts'"):
        handle(job := FakeJob(signals={"approval": True}))
    assert job.child_jobs == {"parts": [gq.NewJob("part", 1)]}
    assert asyncio.run(FakeJob().step_async("a", lambda: (1, 2))) == [1, 2]  # type: ignore[comparison-overlap]
