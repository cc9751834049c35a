"""Tests handlers without a broker."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import dataclasses
import threading
import time
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import Future
from datetime import timedelta
from functools import partial
from typing import Any
from uuid import UUID

from . import _client, _memory_api
from ._app import App, Handler
from ._blocking import Client, JobHandle
from ._client import AsyncJobHandle
from ._codec import Json, instant, span, stored_bytes
from ._errors import BrokerError, ResultTimeoutError
from ._events import notify
from ._execution import Execution
from ._hooks import Scopes
from ._job import Job
from ._memory import MemoryQueue, StoredJob, lease, stored_payload
from ._memory_steps import StepTable, end_wait
from ._models import BatchResult, ChildrenResult, NewJob, Step, job_fields, step
from ._outcomes import lost
from ._settings import DEFAULT_URLS
from ._steps import Steps
from ._threads import loop_on_daemon
from ._transport import Request
from ._values import Encoder, Values, decode

__all__ = ["FakeJob", "InMemoryQueue"]

_ATTEMPTS_MAX = 10_000


class FakeJob(Job):
    """A job to pass to a handler or to middleware. Its payload is encoded and decoded like a real one.

    `steps`, `checkpoints`, `signals` and `children` preset by name what earlier runs have stored, and `timed_out` names
    signals that never arrived. A sleep takes no time, and a wait for anything that is not preset raises Waiting.
    """

    def __init__(
        self,
        type: str = "",
        payload: object = None,
        *,
        id: str | UUID = "test",
        key: str | UUID | None = None,
        queue: str = "jobs",
        attempt: int = 1,
        headers: Mapping[str, str] | None = None,
        batch: str | UUID | None = None,
        batch_result: BatchResult | None = None,
        encoder: Encoder | None = None,
        steps: Mapping[str, object] | None = None,
        checkpoints: Mapping[str, object] | None = None,
        signals: Mapping[str, object] | None = None,
        timed_out: Iterable[str] = (),
        children: Mapping[str, BatchResult] | None = None,
    ) -> None:
        values = Values(encoder)
        fields = job_fields(NewJob(type, payload, id=id, key=key, headers=headers, batch=batch), values)
        self._table = StepTable()
        for kind, presets in {"step": steps, "checkpoint": checkpoints, "signal": signals}.items():
            for name, value in (presets or {}).items():
                self._table.complete(kind, name, values.encode(value).decode(), _now_ms())
        for name in [timed_out] if isinstance(timed_out, str) else timed_out:
            self._table.save({"kind": "signal", "name": name, "timeout_ms": 0}, _now_ms())
        for name, counts in (children or {}).items():
            preset = self._table.complete("children", name, "", _now_ms())
            preset |= {"batch": counts.batch, "batch_result": dataclasses.asdict(counts)}
        of_batch = dataclasses.asdict(batch_result) if batch_result else None
        super().__init__(lease(fields, attempt, of_batch, self._table.copies()), queue)
        # The client only encodes values and creates handles, so the environment's settings must not affect it.
        client = Client(queue or "jobs", url=DEFAULT_URLS, token="", encoder=encoder)
        self._steps = Steps(self, client, partial(_saved, threading.Lock(), self._save))
        self.progress_reports: list[str] = []
        self.child_jobs: dict[str, list[NewJob]] = {}
        """The jobs that were passed to `children`, by name. They are not enqueued."""

    @property
    def steps(self) -> list[Step]:
        """The steps that were preset or stored, in that order."""
        return [*map(step, self._table.copies())]

    def children(self, name: str, jobs: Iterable[NewJob]) -> ChildrenResult[JobHandle[Any]]:
        self.child_jobs[name] = list(jobs)
        return super().children(name, self.child_jobs[name])

    async def children_async(self, name: str, jobs: Iterable[NewJob]) -> ChildrenResult[AsyncJobHandle[Any]]:
        self.child_jobs[name] = list(jobs)
        return await super().children_async(name, self.child_jobs[name])

    def progress(self, text: str) -> None:
        super().progress(text)
        self.progress_reports.append(self._progress)

    def cancel(self) -> None:
        """Sets `cancelled`, as a cancellation or timeout does."""
        self._cancelled.set()

    def _save(self, fields: Json) -> Json:
        known = len(self._table)
        stored = self._table.save(fields | {"enqueued": True}, _now_ms())
        if stored["kind"] == "sleep":
            end_wait(stored, _now_ms())
        return {"step": dict(stored), "attempt": 1 if len(self._table) > known else self.attempt}


class InMemoryQueue:
    """Replaces the brokers for every client of this process, on all threads, until its `with` block ends.

    It records jobs, and runs those that the given apps have handlers for when `run` is called or a result is awaited.
    """

    def __init__(self, *apps: App) -> None:
        self._apps = apps
        self._queues: defaultdict[str, MemoryQueue] = defaultdict(MemoryQueue)
        self._running: dict[StoredJob, Execution] = {}
        self._changed = threading.Condition()
        self._requests = 0
        """Counts those that may have changed a queue."""

    def __enter__(self) -> InMemoryQueue:
        _client.SUBSTITUTES.append(self)
        return self

    def __exit__(self, *_: object) -> None:
        _client.SUBSTITUTES.remove(self)

    def enqueued(self, type: str | None = None, *, queue: str | None = None) -> list[NewJob]:
        """Returns the jobs in any state, in their order within each queue. Durations are timedeltas."""
        with self._changed:
            stored = [job for name, each in self._queues.items() if queue in (None, name) for job in each.jobs.values()]
        return [_new_job(job.fields) for job in stored if type in (None, job.type)]

    def run(self) -> None:
        """Runs jobs one at a time until none is left, including retries, children and further jobs.

        Delays, sleeps and debouncing take no time. A job that waits for a signal stays until it gets one or `time_out`.
        Blocking handlers run on the calling thread. A handler's error is not raised, but stored in its job's status.
        """
        with loop_on_daemon() as loop:
            self._run(loop, None)

    async def run_async(self) -> None:
        """Works like run(), but runs async handlers on the current event loop, and blocking ones on another thread."""
        await asyncio.to_thread(self._run, asyncio.get_running_loop(), None)

    def time_out(self, job: JobHandle[Any] | AsyncJobHandle[Any]) -> None:
        """Ends the job's wait for a signal as its timeout would. The job continues when it is next run."""
        queue = (job._delegate if isinstance(job, JobHandle) else job)._client.queue
        with self._changed:
            memory = self._queues[queue]
            awaited = memory.waiting_for(memory.find(job.id, job.key))
            if not awaited or awaited["kind"] != "signal":
                raise ValueError(f"Job {job.id!r} does not wait for a signal. Call run() to let it reach its wait.")
            end_wait(awaited, memory.now_ms)
            self._requests += 1

    def _respond(self, queue: str, request: Request) -> Json:
        with self._changed:
            self._requests += request.method != "GET"
            response = _memory_api.respond(self._queues[queue], request)
            for job, execution in self._running.items():
                if job.state == "cancelled" and not execution.job.cancelled:
                    execution.interrupt()
            return response

    def _finish(
        self, queue: str, id: str, key: str | None, until: float, loop: asyncio.AbstractEventLoop | None
    ) -> None:
        """Runs only this job and those that it waits for, so that a handler can wait for a result too."""
        with self._changed:
            memory = self._queues[queue]
            job = memory.find(id, key)
        needed = partial(memory.needed_by, job)
        with contextlib.nullcontext(loop) if loop else loop_on_daemon() as handler_loop:
            while not job.ended:
                self._run(handler_loop, needed)
                with self._changed:
                    if job.ended or self._plan(needed):
                        continue
                    left = min(until - time.monotonic(), threading.TIMEOUT_MAX)
                    if needed().isdisjoint(self._running) or not self._changed.wait(left):
                        raise ResultTimeoutError(f"Job {id!r} is still {memory.state(job)}. {_obstacle(memory, job)}")

    def _run(self, loop: asyncio.AbstractEventLoop, needed: Callable[[], set[StoredJob]] | None) -> None:
        """Keeps its plan while attempts only end their own jobs, so that a large fan-out takes linear time."""
        attempts_left = _ATTEMPTS_MAX + sum(len(queue.jobs) for queue in [*self._queues.values()])
        plan, planned_at = [], -1
        while attempts_left:
            with self._changed:
                revision = self._requests + sum(queue.revision for queue in self._queues.values())
                if revision != planned_at:
                    plan, planned_at = self._plan(needed), revision
                if not plan:
                    return
                name, stored, handler = plan.pop()
                if stored.state != "pending":  # Another thread, or a handler that awaited its result, has run it.
                    continue
                memory = self._queues[name]
                job, save = (
                    Job(memory.start(stored), name),
                    partial(_saved, self._changed, partial(memory.save, stored)),
                )
                # The scopes are omitted because Django's would close the connection of the test's transaction.
                execution = self._running[stored] = Execution(handler, job, loop, Scopes(), save)
            self._attempt(handler, stored, execution, loop)
            attempts_left -= not (stored.ended and memory.is_child(stored))
        raise RuntimeError(f"Jobs are left after {_ATTEMPTS_MAX} further attempts. Does one always snooze or enqueue?")

    def _plan(self, needed: Callable[[], set[StoredJob]] | None) -> list[tuple[str, StoredJob, Handler[Any, Any]]]:
        """Returns the jobs that can start, with the first one last."""
        selected = needed() if needed else None
        candidates = [
            (app.queue, job, handler)
            for app in self._apps
            for job in self._queues[app.queue].startable()
            if (handler := app._handlers.get(job.type)) and (selected is None or job in selected)
        ]
        now_ms = _now_ms()
        return sorted(candidates, key=lambda each: self._queues[each[0]].order(each[1], now_ms))[::-1]

    def _attempt(
        self, handler: Handler[Any, Any], stored: StoredJob, execution: Execution, loop: asyncio.AbstractEventLoop
    ) -> None:
        job = execution.job
        notify(handler._hooks, "started", job, (), loop, Scopes())
        outcome = execution.context(contextvars.copy_context()).run(execution.run)
        with self._changed:
            del self._running[stored]
            self._queues[job.queue].settle(stored, outcome.settlement)
            self._changed.notify_all()
        ending = lost() if job.cancelled else outcome
        notify(handler._hooks, ending.event, job, ending.details, loop, Scopes())
        for detail in outcome.details:
            # Ctrl-C and pytest's own outcomes, such as pytest.fail, are meant for the test.
            if outcome.event == "failed" and not isinstance(detail, Exception | SystemExit | asyncio.CancelledError):
                assert isinstance(detail, BaseException)
                raise detail


def _now_ms() -> int:
    return int(time.time() * 1000)


def _saved(lock: contextlib.AbstractContextManager[object], save: Callable[[Json], Json], step: Json) -> Future[Json]:
    saved: Future[Json] = Future()
    try:
        with lock:
            saved.set_result(save(step))
    except BrokerError as error:
        saved.set_result({"error": {"name": error.name, "detail": error.detail}})
    return saved


def _obstacle(memory: MemoryQueue, job: StoredJob) -> str:
    needed = memory.needed_by(job)
    for each in needed:
        if (awaited := memory.waiting_for(each)) and awaited["kind"] == "signal":
            return f"Job {each.id!r} waits for the signal {awaited['name']!r}. Send it, or call time_out."
    type = min((each.type for each in memory.startable() if each in needed), default=job.type)
    return f"Does an app of the InMemoryQueue have a handler for the type {type!r}?"


def _new_job(fields: Json) -> NewJob:
    payload, format = stored_payload(fields)
    options: Json = {
        name: fields.get(name)
        for name in ("id", "key", "max_attempts", "priority", "tags", "headers", "batch", "replace")
    }
    options |= {
        name: span(fields.get(f"{name}_ms")) for name in ("delay", "timeout", "ttl", "debounce", "debounce_max")
    }
    options["run_at"] = instant(fields.get("run_at_ms"))
    options["backoff"] = [timedelta(milliseconds=each) for each in fields.get("backoff_ms", ())] or None
    return NewJob(fields["type"], decode(stored_bytes(payload), format), **options)
