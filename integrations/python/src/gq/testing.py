"""Tests handlers without a broker."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import dataclasses
import threading
import time
from collections import defaultdict
from collections.abc import Callable, Mapping
from datetime import timedelta
from typing import Any
from uuid import UUID

from . import _client, _memory_api
from ._app import App, Handler
from ._codec import Json, instant, span, stored_bytes
from ._errors import ResultTimeoutError
from ._events import notify
from ._execution import Execution
from ._hooks import Scopes
from ._job import Job
from ._memory import MemoryQueue, StoredJob, lease, stored_payload
from ._models import BatchResult, NewJob, job_fields
from ._outcomes import lost
from ._threads import loop_on_daemon
from ._transport import Request
from ._values import Encoder, Values, decode

__all__ = ["FakeJob", "InMemoryQueue"]

_ATTEMPTS_MAX = 10_000


class FakeJob(Job):
    """A job to pass to a handler or to middleware. Its payload is encoded and decoded like a real one."""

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
    ) -> None:
        fields = job_fields(NewJob(type, payload, id=id, key=key, headers=headers, batch=batch), Values(encoder))
        super().__init__(lease(fields, attempt, dataclasses.asdict(batch_result) if batch_result else None), queue)
        self.progress_reports: list[str] = []

    def progress(self, text: str) -> None:
        super().progress(text)
        self.progress_reports.append(self._progress)

    def cancel(self) -> None:
        """Sets `cancelled`, as a cancellation or timeout does."""
        self._cancelled.set()


class InMemoryQueue:
    """Replaces the brokers for every client of this process, on all threads, until its `with` block ends.

    It records jobs, and runs those that the given apps have handlers for when `run` is called or a result is awaited.
    """

    def __init__(self, *apps: App) -> None:
        self._apps = apps
        self._queues: defaultdict[str, MemoryQueue] = defaultdict(MemoryQueue)
        self._running: dict[StoredJob, Execution] = {}
        self._changed = threading.Condition()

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
        """Runs jobs one at a time until none is left, including retries and further jobs. Delays take no time.

        Blocking handlers run on the calling thread. A handler's error is not raised, but stored in its job's status.
        """
        with loop_on_daemon() as loop:
            self._run(loop, lambda _: True)

    async def run_async(self) -> None:
        """Works like run(), but runs async handlers on the current event loop, and blocking ones on another thread."""
        await asyncio.to_thread(self._run, asyncio.get_running_loop(), lambda _: True)

    def _respond(self, queue: str, request: Request) -> Json:
        with self._changed:
            response = _memory_api.respond(self._queues[queue], request)
            for job, execution in self._running.items():
                if job.state == "cancelled" and not execution.job.cancelled:
                    execution.interrupt()
            return response

    def _finish(
        self, queue: str, id: str, key: str | None, until: float, loop: asyncio.AbstractEventLoop | None
    ) -> None:
        """Runs only this job and the batch that it awaits, so that a handler can wait for a result too."""
        with self._changed:
            memory = self._queues[queue]
            job = memory.find(id, key)

        def is_needed(other: StoredJob) -> bool:
            return other is job or (
                job.awaited_batch is not None
                and other.fields.get("batch") == job.awaited_batch
                and memory.jobs.get((other.id, other.key)) is other
            )

        with contextlib.nullcontext(loop) if loop else loop_on_daemon() as handler_loop:
            while not job.ended:
                self._run(handler_loop, is_needed)
                with self._changed:
                    if job.ended or self._next(is_needed):
                        continue
                    left = min(until - time.monotonic(), threading.TIMEOUT_MAX)
                    if not any(map(is_needed, self._running)) or not self._changed.wait(left):
                        raise ResultTimeoutError(
                            f"Job {id!r} is still {memory.state(job)}. Does an app of the InMemoryQueue have a "
                            f"handler for the type {job.type!r}?"
                        )

    def _run(self, loop: asyncio.AbstractEventLoop, selects: Callable[[StoredJob], bool]) -> None:
        for _ in range(_ATTEMPTS_MAX + sum(len(queue.jobs) for queue in [*self._queues.values()])):
            with self._changed:
                if (found := self._next(selects)) is None:
                    return
                name, stored, handler = found
                # The scopes are omitted because Django's would close the connection of the test's transaction.
                execution = Execution(handler, Job(self._queues[name].start(stored), name), loop, Scopes())
                self._running[stored] = execution
            self._attempt(handler, stored, execution, loop)
        raise RuntimeError(f"Jobs are left after {_ATTEMPTS_MAX} further attempts. Does one always snooze or enqueue?")

    def _next(self, selects: Callable[[StoredJob], bool]) -> tuple[str, StoredJob, Handler[Any, Any]] | None:
        candidates = [
            (app.queue, job, handler)
            for app in self._apps
            for job in self._queues[app.queue].startable()
            if (handler := app._handlers.get(job.type)) and selects(job)
        ]
        now_ms = int(time.time() * 1000)
        return min(candidates, key=lambda each: self._queues[each[0]].order(each[1], now_ms), default=None)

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


def _new_job(fields: Json) -> NewJob:
    payload, format = stored_payload(fields)
    options: Json = {
        name: fields.get(name)
        for name in ("id", "key", "max_attempts", "priority", "tags", "headers", "batch", "replace")
    }
    options |= {name: span(fields.get(f"{name}_ms")) for name in ("delay", "timeout", "ttl")}
    options["run_at"] = instant(fields.get("run_at_ms"))
    options["backoff"] = [timedelta(milliseconds=each) for each in fields.get("backoff_ms", ())] or None
    return NewJob(fields["type"], decode(stored_bytes(payload), format), **options)
