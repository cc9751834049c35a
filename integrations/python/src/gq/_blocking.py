"""The blocking client, which runs the asyncio client's coroutines on the calling thread.

They never suspend there, so they need no event loop, and the caller's generators and payloads stay on its thread.
"""

from __future__ import annotations

import functools
from collections.abc import AsyncIterator, Callable, Coroutine, Iterable, Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Concatenate, Generic, ParamSpec, TypeVar, cast
from uuid import UUID

from ._client import AsyncClient, AsyncJobHandle
from ._codec import Duration, Json
from ._errors import JobTypeConflictError
from ._io import io_thread
from ._models import JobOptions, NewJob
from ._settings import ClientOptions
from ._shortcut import Shortcut
from ._transport import Request

if TYPE_CHECKING:
    from typing_extensions import Unpack

P = ParamSpec("P")
R = TypeVar("R")


class _NeverSuspending(AsyncClient):
    def __init__(self, client: AsyncClient) -> None:
        self._queue = client._queue
        self._calls = client._calls
        self._shared = client._shared
        self._shortcut = Shortcut(self._queue.transport, self._calls)

    async def _send_to_broker(self, request: Request) -> Json:
        return self._shortcut.send(request)

    async def _run_handlers(self, function: Callable[[None], None]) -> None:
        function(None)

    async def _on_io_thread(self, exchange: Coroutine[Any, Any, Json]) -> Json:
        return io_thread().call(exchange)


def run_to_end(coroutine: Coroutine[Any, Any, R]) -> R:
    try:
        coroutine.send(None)
    except StopIteration as returned:
        return cast(R, returned.value)
    raise AssertionError("A coroutine of the blocking client was suspended.")


def _blocking(method: Callable[Concatenate[Any, P], Coroutine[Any, Any, R]]) -> Callable[Concatenate[Any, P], R]:
    @functools.wraps(method)
    def call(self: Any, /, *args: P.args, **kwargs: P.kwargs) -> R:
        return run_to_end(method(self._delegate, *args, **kwargs))

    return call


def _iterating(method: Callable[Concatenate[Any, P], AsyncIterator[R]]) -> Callable[Concatenate[Any, P], Iterator[R]]:
    @functools.wraps(method)
    def call(self: Any, /, *args: P.args, **kwargs: P.kwargs) -> Iterator[R]:
        items = method(self._delegate, *args, **kwargs)
        while True:
            try:
                yield run_to_end(cast(Coroutine[Any, Any, R], anext(items)))
            except StopAsyncIteration:
                return

    return call


@dataclass(frozen=True, slots=True, repr=False)
class JobHandle(Generic[R]):
    """Refers to a job. Its calls raise NotFoundError if the queue does not know the job."""

    _delegate: AsyncJobHandle[R]

    @property
    def id(self) -> str:
        return self._delegate.id

    @property
    def key(self) -> str | None:
        return self._delegate.key

    @property
    def created(self) -> bool:
        """Whether the request that returned this handle stored the job. False if a retry found it stored."""
        return self._delegate.created

    def result(self, timeout: Duration | None = None) -> R:
        """Waits for the result. Raises JobFailedError, JobCancelledError, ResultDroppedError or ResultTimeoutError."""
        return run_to_end(self._delegate.result(timeout))

    status = _blocking(AsyncJobHandle.status)
    wait = _blocking(AsyncJobHandle.wait)
    cancel = _blocking(AsyncJobHandle.cancel)
    retry = _blocking(AsyncJobHandle.retry)
    signal = _blocking(AsyncJobHandle.signal)
    run_now = _blocking(AsyncJobHandle.run_now)

    def __repr__(self) -> str:
        return f"JobHandle(id={self.id!r}, key={self.key!r})"


class Client:
    """Enqueues and manages the jobs of one queue. Safe to share between threads and across fork; needs no closing.

    Every call raises BrokerError if it is rejected, and UnavailableError if no broker serves it within retry_timeout.
    """

    def __init__(self, queue: str = "jobs", **options: Unpack[ClientOptions]) -> None:
        self.aio = AsyncClient(queue, **options)
        """The same client for asyncio."""
        self._delegate = _NeverSuspending(self.aio)

    @property
    def queue(self) -> str:
        return self.aio.queue

    def enqueue(self, type: str, payload: object = None, **options: Unpack[JobOptions]) -> JobHandle[Any]:
        """Returns once the job is stored. It has no effect if the queue knows a job with this key and id.

        Raises JobTypeConflictError if that job has another type.
        """
        return JobHandle(run_to_end(self._delegate.enqueue(type, payload, **options)))

    def enqueue_many(self, jobs: Iterable[NewJob]) -> list[JobHandle[Any]]:
        """Enqueues any number of jobs, up to 1,000 per request. After an error, some of them may be stored.

        JobTypeConflictError is raised only after all other jobs are stored, and has their handles.
        """
        try:
            return [JobHandle(handle) for handle in run_to_end(self._delegate.enqueue_many(jobs))]
        except JobTypeConflictError as error:
            error.handles = [JobHandle(each) if isinstance(each, AsyncJobHandle) else each for each in error.handles]
            raise

    def job(self, id: str | UUID, *, key: str | UUID | None = None) -> JobHandle[Any]:
        """Returns a handle without sending a request. The key is needed only if several jobs have the id."""
        return JobHandle(self._delegate.job(id, key=key))

    def seal_batch(self, name: str | UUID, completion: NewJob) -> JobHandle[Any]:
        """Enqueues the job that runs once all jobs with `batch=name` have ended. Call it after enqueueing them."""
        return JobHandle(run_to_end(self._delegate.seal_batch(name, completion)))

    signal = _blocking(AsyncClient.signal)
    list_jobs = _iterating(AsyncClient.list_jobs)
    get_batch = _blocking(AsyncClient.get_batch)
    put_schedule = _blocking(AsyncClient.put_schedule)
    get_schedule = _blocking(AsyncClient.get_schedule)
    list_schedules = _iterating(AsyncClient.list_schedules)
    pause_schedule = _blocking(AsyncClient.pause_schedule)
    resume_schedule = _blocking(AsyncClient.resume_schedule)
    fire_schedule = _blocking(AsyncClient.fire_schedule)
    delete_schedule = _blocking(AsyncClient.delete_schedule)
    counts = _blocking(AsyncClient.counts)
    settings = _blocking(AsyncClient.settings)
    configure = _blocking(AsyncClient.configure)
    pause = _blocking(AsyncClient.pause)
    resume = _blocking(AsyncClient.resume)
