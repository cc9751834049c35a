"""The asyncio client, which holds the logic of the blocking client too."""

from __future__ import annotations

import asyncio
import math
import os
import time
from collections.abc import AsyncIterator, Callable, Coroutine, Iterable, Iterator, Mapping
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass, field
from functools import partial
from http import HTTPStatus
from typing import TYPE_CHECKING, Any, Generic, TypeVar, cast
from uuid import UUID

from ._calls import Calls
from ._codec import BODY_BYTES, ITEMS_MAX, Duration, Json, items_body, millis, present, seconds, to_json
from ._errors import (
    BrokerError,
    JobCancelledError,
    JobFailedError,
    JobTypeConflictError,
    NotFoundError,
    ProxyError,
    ResultDroppedError,
    ResultTimeoutError,
    UnavailableError,
    UnavailableUntilTimeoutError,
)
from ._io import io_thread
from ._models import (
    BatchStatus,
    JobOptions,
    JobState,
    JobStatus,
    NewJob,
    Schedule,
    batch_status,
    job_fields,
    job_status,
    name_of,
    schedule,
)
from ._queue import Queue
from ._queue_models import JobCounts, QueueOptions, QueueSettings, job_counts, queue_settings, settings_fields
from ._settings import ClientOptions, resolve
from ._transport import Request, Transport, path
from ._values import Values

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from .testing import InMemoryQueue

R = TypeVar("R")

_PAGE = 500
_UNTRACED: AbstractContextManager[Mapping[str, str]] = nullcontext({})

SUBSTITUTES: list[InMemoryQueue] = []
"""The last one replaces the brokers."""


@dataclass
class _Shared:
    """What can change after a blocking client and its asyncio client are created."""

    sending: Callable[[Json], AbstractContextManager[Mapping[str, str]]] | None = None
    """Surrounds each call that enqueues, and provides trace headers. It gets the job's fields if there is one job."""


class AsyncClient:
    """Enqueues and manages the jobs of one queue. Safe to share between event loops and across fork; needs no closing.

    Every call raises BrokerError if it is rejected, and UnavailableError if no broker serves it within retry_timeout.
    """

    def __init__(self, queue: str = "jobs", **options: Unpack[ClientOptions]) -> None:
        self._queue = Queue(queue, Transport(resolve(**options)))
        self._calls = Calls(self._queue)
        self._shared = _Shared()

    @property
    def queue(self) -> str:
        return self._queue.name

    @property
    def _values(self) -> Values:
        return self._queue.transport.settings.values

    async def enqueue(self, type: str, payload: object = None, **options: Unpack[JobOptions]) -> AsyncJobHandle[Any]:
        """Returns once the job is stored. It has no effect if the queue knows a job with this key and id.

        Raises JobTypeConflictError if that job has another type.
        """
        return await self._enqueue(self._identified(NewJob(type, payload, **options)))

    async def _enqueue(self, fields: Json) -> AsyncJobHandle[Any]:
        with self._sending(fields) as trace:
            request = Request("POST", f"{self._queue.path}/jobs", to_json(_traced(fields, trace)))
            return self._handle(fields, await self._send_creating(request))

    async def enqueue_many(self, jobs: Iterable[NewJob]) -> list[AsyncJobHandle[Any]]:
        """Enqueues any number of jobs, up to 1,000 per request. After an error, some of them may be stored.

        JobTypeConflictError is raised only after all other jobs are stored, and has their handles.
        """
        handles: list[Any] = []
        try:
            with self._sending({}) as trace:
                for chunk in _chunks(_traced(self._identified(job), trace) for job in jobs):
                    await self._enqueue_chunk(chunk, handles)
        except (BrokerError, ProxyError) as error:
            if not handles:
                raise
            stored = f"After {len(handles)} jobs were enqueued, the next request failed:"
            if isinstance(error, ProxyError):
                raise ProxyError(f"{stored} {error}") from None
            raise error.__class__(error.code, error.name, f"{stored} {error.detail}") from None
        if conflict := next((each for each in handles if isinstance(each, JobTypeConflictError)), None):
            first = JobTypeConflictError(*conflict.args)
            first.handles = handles
            raise first
        return handles

    async def _enqueue_chunk(self, chunk: list[tuple[Json, bytes]], handles: list[Any]) -> None:
        body = items_body(item for _, item in chunk)
        try:
            response = await self._send_creating(Request("POST", f"{self._queue.path}/enqueue", body))
        except ProxyError as error:
            if error.status != HTTPStatus.REQUEST_ENTITY_TOO_LARGE or len(chunk) == 1:
                raise
            await self._enqueue_chunk(chunk[: len(chunk) // 2], handles)
            await self._enqueue_chunk(chunk[len(chunk) // 2 :], handles)
        else:
            handles += map(self._outcome, (fields for fields, _ in chunk), response["items"])

    def job(self, id: str | UUID, *, key: str | UUID | None = None) -> AsyncJobHandle[Any]:
        """Returns a handle without sending a request. The key is needed only if several jobs have the id."""
        return AsyncJobHandle(self, str(id), name_of(key))

    async def signal(self, id: str | UUID, name: str, value: object = True, *, key: str | UUID | None = None) -> None:
        """Sends a signal to a job, as its handle does."""
        await self.job(id, key=key).signal(name, value)

    async def list_jobs(
        self,
        *,
        state: JobState | None = None,
        type: str | None = None,
        key: str | None = None,
        batch: str | None = None,
        newest_first: bool = False,
    ) -> AsyncIterator[JobStatus]:
        """Yields the matching jobs, and fetches them a page at a time."""
        if "" in (type, key, batch):
            raise ValueError("The filters type, key and batch cannot be empty.")
        order = "newest" if newest_first else "oldest"
        query = {"state": state, "type": type, "key": key, "batch": batch, "order": order}
        async for item in self._items(f"{self._queue.path}/jobs", query):
            yield job_status(item)

    async def seal_batch(self, name: str | UUID, completion: NewJob) -> AsyncJobHandle[Any]:
        """Enqueues the job that runs once all jobs with `batch=name` have ended. Call it after enqueueing them."""
        fields = job_fields(completion, self._values)
        with self._sending(fields) as trace:
            request = Request(
                "POST", self._queue.path + path("batches", str(name), "seal"), to_json(_traced(fields, trace))
            )
            return self._handle({"type": completion.type}, await self._send_creating(request))

    async def get_batch(self, name: str | UUID) -> BatchStatus:
        """Counts the jobs of a batch."""
        return batch_status(await self._send(Request("GET", self._queue.path + path("batches", str(name)))))

    async def put_schedule(
        self,
        name: str,
        job: NewJob,
        *,
        cron: str | None = None,
        zone: str | None = None,
        every: Duration | None = None,
        skip_if_open: bool = False,
    ) -> None:
        """Creates or replaces a schedule, with either `cron` (in `zone`, by default UTC) or `every`.

        With `skip_if_open`, a firing is skipped while the job of the previous one has not ended.
        """
        if (cron is None) == (every is None):
            raise ValueError("A schedule needs either cron or every.")
        if job.debounce is not None:
            raise ValueError("The job of a schedule cannot be debounced.")
        rule = present({"cron": cron, "zone": zone, "every_ms": millis("every", every), "skip_if_open": skip_if_open})
        body = to_json(rule | {"job": job_fields(job, self._values)})
        await self._send_creating(Request("PUT", self._schedule_path(name), body))

    async def get_schedule(self, name: str) -> Schedule:
        """Returns a schedule with its next and last firing."""
        return schedule(await self._send(Request("GET", self._schedule_path(name))))

    async def list_schedules(self) -> AsyncIterator[Schedule]:
        """Yields the queue's schedules by name."""
        async for item in self._items(path("topics", self.queue, "named-schedules"), {}):
            yield schedule(item)

    async def pause_schedule(self, name: str) -> Schedule:
        """Suspends a schedule. It stays paused if it is replaced."""
        return schedule(await self._send(Request("POST", self._schedule_path(name) + "/pause")))

    async def resume_schedule(self, name: str) -> Schedule:
        """Resumes a schedule, without making up for the firings that it missed."""
        return schedule(await self._send(Request("POST", self._schedule_path(name) + "/resume")))

    async def fire_schedule(self, name: str) -> Schedule:
        """Enqueues the schedule's job now, even while it is paused. An attempt that may have fired is not repeated."""
        return schedule(await self._send(Request("POST", self._schedule_path(name) + "/fire", repeatable=False)))

    async def delete_schedule(self, name: str) -> bool:
        """Deletes a schedule. Returns False if there was none."""
        try:
            await self._send(Request("DELETE", self._schedule_path(name)))
        except NotFoundError:
            return False
        return True

    async def counts(self) -> JobCounts:
        """Counts the queue's jobs by state."""
        queue = await self._send(Request("GET", self._queue.path))
        if missing := queue["unavailable_partitions"]:
            raise UnavailableError(f"The counts are incomplete, because the partitions {missing} are unavailable.")
        return job_counts(queue["depth"])

    async def settings(self) -> QueueSettings:
        """Returns the queue's settings."""
        return queue_settings((await self._send(Request("GET", self._queue.path)))["settings"])

    async def configure(self, **changes: Unpack[QueueOptions]) -> QueueSettings:
        """Changes these settings for all workers and keeps the others. It creates a missing queue."""
        return await self._alter(settings_fields(changes))

    async def pause(self) -> None:
        """Suspends delivery. Enqueueing continues, and workers finish the jobs that they hold."""
        await self._alter({"paused": True})

    async def resume(self) -> None:
        """Resumes delivery."""
        await self._alter({"paused": False})

    async def _alter(self, fields: Json) -> QueueSettings:
        queue = await self._send_creating(Request("PATCH", self._queue.path, to_json(fields)))
        return queue_settings(queue["settings"])

    def _schedule_path(self, name: str) -> str:
        return path("topics", self.queue, "schedules", name)

    def _identified(self, job: NewJob) -> Json:
        """The id is chosen before the first attempt, so that a retry cannot store a second job."""
        fields = job_fields(job, self._values)
        if "id" not in fields:
            fields["id"] = os.urandom(16).hex()
        return fields

    def _sending(self, fields: Json) -> AbstractContextManager[Mapping[str, str]]:
        return self._shared.sending(fields) if self._shared.sending else _UNTRACED

    def _handle(self, fields: Json, enqueued: Json) -> AsyncJobHandle[Any]:
        outcome = self._outcome(fields, enqueued)
        if isinstance(outcome, JobTypeConflictError):
            raise outcome
        return outcome

    def _outcome(self, fields: Json, enqueued: Json) -> AsyncJobHandle[Any] | JobTypeConflictError:
        if "known_type" in enqueued:
            return JobTypeConflictError(enqueued["id"], fields.get("type", ""), enqueued["known_type"])
        return AsyncJobHandle(self, enqueued["id"], fields.get("key"), enqueued["created"])

    async def _items(self, resource: str, query: Mapping[str, object]) -> AsyncIterator[Json]:
        after = None
        while True:
            page = await self._send(Request("GET", resource, query={**query, "limit": _PAGE, "after": after}))
            if missing := page.get("unavailable_partitions"):
                raise UnavailableError(f"The list is incomplete, because the partitions {missing} are unavailable.")
            for item in page["items"]:
                yield item
            if (after := page.get("next")) is None:
                return

    async def _send(self, request: Request) -> Json:
        if SUBSTITUTES:
            return SUBSTITUTES[-1]._respond(self.queue, request)
        return await self._on_io_thread(self._calls.send(request))

    async def _send_creating(self, request: Request) -> Json:
        return await (self._send(request) if SUBSTITUTES else self._send_to_broker(request))

    async def _send_to_broker(self, request: Request) -> Json:
        return await self._on_io_thread(self._calls.send(request, creating=True))

    async def _run_handlers(self, function: Callable[[asyncio.AbstractEventLoop | None], None]) -> None:
        """Calls a blocking function with the event loop for async handlers."""
        await asyncio.to_thread(function, asyncio.get_running_loop())

    async def _on_io_thread(self, exchange: Coroutine[Any, Any, Json]) -> Json:
        """The blocking client replaces this and _run_handlers, which are the only places that suspend."""
        return await asyncio.wrap_future(io_thread().submit(exchange))


@dataclass(frozen=True, slots=True)
class AsyncJobHandle(Generic[R]):
    """Refers to a job. Its calls raise NotFoundError if the queue does not know the job."""

    _client: AsyncClient = field(repr=False, compare=False)
    id: str
    key: str | None = None
    created: bool = field(default=False, compare=False)
    """Whether the request that returned this handle stored the job. False if a retry found it stored."""

    async def status(self) -> JobStatus:
        """Returns the job's current status."""
        return job_status(await self._client._send(self._status_request()))

    async def wait(self, timeout: Duration | None = None) -> JobStatus:
        """Returns the job's status once it has ended in any state, or raises ResultTimeoutError.

        If a debounced job is superseded, it waits for the job that runs in its place, and returns that one's status.
        """
        limit = math.inf if timeout is None else seconds("timeout", timeout)
        deadline = time.monotonic() + limit
        job, status, late = self, None, False
        while True:
            try:
                status = await job._poll(deadline, first=status is None)
            except ProxyError:
                raise
            except UnavailableError as error:
                if time.monotonic() < deadline:
                    raise
                message = f"Job {self.id!r} was not seen to end within {limit:g} s. {error}"
                raise UnavailableUntilTimeoutError(message) from None
            if status.superseded_by:
                if late:
                    raise ResultTimeoutError(f"The series of job {self.id!r} has not ended after {limit:g} s.")
                late = time.monotonic() >= deadline  # One successor is read even then, since it may have ended.
                job, status = AsyncJobHandle(self._client, status.superseded_by, status.key), None
            elif status.ended:
                return status
            elif time.monotonic() >= deadline:
                raise ResultTimeoutError(f"Job {job.id!r} is still {status.state} after {limit:g} s.{_advice(status)}")

    async def result(self, timeout: Duration | None = None) -> R:
        """Waits for the result. Raises JobFailedError, JobCancelledError, ResultDroppedError or ResultTimeoutError."""
        status = await self.wait(timeout)
        if status.state == "dead":
            cause = status.history[-1].text if status.history else "The cause was not stored."
            raise JobFailedError(f"Job {status.id!r} is dead: {cause}", status)
        if status.state == "cancelled":
            raise JobCancelledError(f"Job {status.id!r} was cancelled.", status)
        if status.result_dropped or status.state == "ended":
            reason = status.result_dropped_reason or "a result must be JSON of at most 64 KB"
            raise ResultDroppedError(f"Job {status.id!r} has ended, but its result was not stored: {reason}.", status)
        return cast(R, status.result)

    async def cancel(self) -> bool:
        """Cancels the job. Returns False if it has already completed or died."""
        try:
            await self._change("cancel", repeatable=True)
        except BrokerError as error:
            if error.name != "CONFLICT":
                raise
            return (await self.status()).state == "cancelled"
        return True

    async def retry(self) -> None:
        """Returns a dead job to the queue, with its attempts reset."""
        await self._change("retry", repeatable=False)

    async def run_now(self) -> None:
        """Ends the job's delay, backoff, sleep or debouncing."""
        await self._change("run-now", repeatable=False)

    async def signal(self, name: str, value: object = True) -> None:
        """Sends a signal, which the job keeps until its handler waits for it. It is safe to repeat.

        Raises BrokerError with the name CONFLICT if the job is delayed or has ended, has the signal with another value,
        or has given up waiting for it.
        """
        body = to_json({"name": name, "value": self._client._values.encode(value).decode()})
        try:
            await self._change("signal", body, repeatable=True)
        except NotFoundError as error:
            if error.detail.startswith("Path "):  # The broker does not know signals, and the job may well exist.
                raise BrokerError(
                    "GQ-1209", "UNSUPPORTED_VERSION", "Signals require brokers of version 0.5.0 or newer."
                ) from None
            raise

    def _path(self, *action: str) -> str:
        return self._client._queue.path + path("jobs", self.id, *action)

    def _status_request(self) -> Request:
        return Request("GET", self._path(), query={"key": self.key or None})

    async def _poll(self, until: float, *, first: bool) -> JobStatus:
        if SUBSTITUTES:
            await self._client._run_handlers(
                partial(SUBSTITUTES[-1]._finish, self._client.queue, self.id, self.key, until)
            )
            return await self.status()
        poll = self._client._calls.poll(self._status_request(), until, first=first)
        return job_status(await self._client._on_io_thread(poll))

    async def _change(self, action: str, body: bytes | None = None, *, repeatable: bool) -> None:
        query = {"key": self.key or None}
        await self._client._send(Request("POST", self._path(action), body, query=query, repeatable=repeatable))


def _advice(status: JobStatus) -> str:
    if step := status.waiting_for:
        return f" It waits for the {step.kind} {step.name!r}."
    return f" Is a worker for the type {status.type!r} running?" if status.state == "pending" else ""


def _traced(fields: Json, trace: Mapping[str, str]) -> Json:
    """A trace context that the caller has set takes precedence."""
    if not trace or "traceparent" in fields.get("headers", ()):
        return fields
    return fields | {"headers": {**fields.get("headers", {}), **trace}}


def _chunks(jobs: Iterable[Json]) -> Iterator[list[tuple[Json, bytes]]]:
    chunk: list[tuple[Json, bytes]] = []
    size = 0
    for fields in jobs:
        item = to_json(fields)
        if chunk and (len(chunk) == ITEMS_MAX or size + len(item) > BODY_BYTES):
            yield chunk
            chunk, size = [], 0
        chunk.append((fields, item))
        size += len(item)
    if chunk:
        yield chunk
