"""Registers handlers by job type."""

from __future__ import annotations

import functools
import inspect
import weakref
from collections.abc import Callable, Coroutine
from typing import TYPE_CHECKING, Any, Generic, Protocol, TypeVar, overload

from ._blocking import Client, JobHandle
from ._client import AsyncJobHandle
from ._codec import seconds
from ._errors import PermanentError
from ._hooks import EventName, Hooks, Layer, Middleware, layer, require_parameters
from ._job import Job
from ._models import JobOptions, NewJob, job_fields
from ._settings import ClientOptions

if TYPE_CHECKING:
    from typing_extensions import Unpack

P = TypeVar("P")
R = TypeVar("R")
M = TypeVar("M", bound=Middleware)

_HANDLER_DEFAULTS = ("timeout", "max_attempts", "backoff", "ttl", "priority", "tags", "debounce", "debounce_max")
_EVENT_DETAILS = {
    "started": (),
    "completed": ("result",),
    "failed": ("error",),
    "snoozed": ("delay",),
    "waiting": ("step",),
    "released": (),
}

APPS: weakref.WeakKeyDictionary[App, None] = weakref.WeakKeyDictionary()
"""All apps of this process in the order of their creation, among which a child process finds its handlers."""


class Handler(Generic[P, R]):
    """A function that runs the jobs of one type, with payloads of type P and results of type R.

    Calling it calls the function directly, without a broker.
    """

    def __init__(self, client: Client, type: str, function: Callable[..., Any], defaults: JobOptions) -> None:
        functools.update_wrapper(self, function, updated=())
        self.type = type
        self._client = client
        self._hooks: Hooks = client._hooks if isinstance(client, App) else Hooks()
        self._values = client.aio._values
        self._function = function
        self._defaults = defaults
        self._timeout = seconds("timeout", defaults.get("timeout") or 0)
        self._is_async = inspect.iscoroutinefunction(function)
        self._arity = _arity(type, function)
        self._process: bool | None = None

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        return self._function(*args, **kwargs)

    def new_job(self, payload: P | None = None, **options: Unpack[JobOptions]) -> NewJob:
        """Describes a job for enqueue_many, put_schedule or seal_batch."""
        return NewJob(self.type, payload, **(self._defaults | options))

    def enqueue(self, payload: P | None = None, **options: Unpack[JobOptions]) -> JobHandle[R]:
        """Enqueues a job of this type, and returns once it is stored."""
        return self._client.enqueue(self.type, payload, **(self._defaults | options))

    async def enqueue_async(self, payload: P | None = None, **options: Unpack[JobOptions]) -> AsyncJobHandle[R]:
        """Works like enqueue, for asyncio."""
        return await self._client.aio.enqueue(self.type, payload, **(self._defaults | options))

    @property
    def _layers(self) -> list[Layer]:
        return self._hooks.around_async if self._is_async else self._hooks.around_blocking

    def _invoke(self, job: Job) -> Any:
        if not self._arity:
            return self._function()
        try:
            payload = job.payload
        except ValueError as error:
            raise PermanentError(str(error)) from None
        return self._function(payload) if self._arity == 1 else self._function(payload, job)


def _arity(type: str, function: Callable[..., Any]) -> int:
    """A second parameter with a default is left alone, because it is not meant to receive the job."""
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise TypeError(f"The handler for {type!r} cannot be a generator.")
    signature = inspect.signature(function)
    for arity in (1, 2, 0):
        try:
            signature.bind(*[None] * arity)
        except TypeError:
            continue
        return arity
    raise TypeError(f"The handler for {type!r} must take (), (payload) or (payload, job), not {signature}.")


class _Decorator(Protocol):
    @overload
    def __call__(self, function: Callable[[P], Coroutine[Any, Any, R]], /) -> Handler[P, R]: ...
    @overload
    def __call__(self, function: Callable[[P, Job], Coroutine[Any, Any, R]], /) -> Handler[P, R]: ...
    @overload
    def __call__(self, function: Callable[[], Coroutine[Any, Any, R]], /) -> Handler[None, R]: ...
    @overload
    def __call__(self, function: Callable[[P], R], /) -> Handler[P, R]: ...
    @overload
    def __call__(self, function: Callable[[P, Job], R], /) -> Handler[P, R]: ...
    @overload
    def __call__(self, function: Callable[[], R], /) -> Handler[None, R]: ...


class App(Client):
    """A client with the handlers of its queue. Creating it opens no connection."""

    def __init__(self, queue: str = "jobs", **options: Unpack[ClientOptions]) -> None:
        super().__init__(queue, **options)
        self._handlers: dict[str, Handler[Any, Any]] = {}
        self._hooks = Hooks()
        APPS[self] = None

    def use(self, middleware: M, for_async: Middleware | None = None) -> M:
        """Wraps every attempt in a blocking or async function of (job, next). The first one added is outermost.

        It returns the job's result, usually that of `next()`, which an async function awaits. Either kind can wrap
        either kind of handler. Async handlers use `for_async` instead if it is given, and then need no thread.
        """
        around_blocking, around_async = layer(middleware), layer(for_async or middleware)
        self._hooks.around_blocking.append(around_blocking)
        self._hooks.around_async.append(around_async)
        return middleware

    def on(self, name: EventName, listener: Callable[..., object]) -> None:
        """Calls a blocking or async function when an attempt starts or ends in a worker of this process.

        It receives the job, and then the result of `completed`, the error of `failed`, the delay of `snoozed` or the
        step of `waiting`. Its errors are logged, and do not affect the job.
        """
        if name not in _EVENT_DETAILS:
            raise ValueError(f"event: {name!r} (expected: one of {', '.join(_EVENT_DETAILS)})")
        require_parameters(f"A listener of {name}", listener, "job", *_EVENT_DETAILS[name])
        self._hooks.listeners.setdefault(name, []).append(listener)

    def handler(self, type: str, *, process: bool | None = None, **defaults: Unpack[JobOptions]) -> _Decorator:
        """Registers a blocking or async function that takes (), (payload) or (payload, job) for a job type.

        `timeout`, `max_attempts`, `backoff`, `ttl`, `priority`, `tags`, `debounce` and `debounce_max` are defaults for
        the jobs that are created through the handler. The worker also applies `timeout` to any other job of this type
        that has none. `process` sets whether it runs the function in a child process, and overrides the worker's
        `processes`.
        """
        if not isinstance(type, str):
            raise TypeError('The decorator needs a job type, as in @app.handler("send-mail").')
        if unsupported := [name for name in defaults if name not in _HANDLER_DEFAULTS]:
            raise TypeError(f"handler option: {unsupported[0]} (expected: one of {', '.join(_HANDLER_DEFAULTS)})")
        job_fields(NewJob(type, **(defaults | {"key": "of each job"})), self.aio._values)

        def register(function: Callable[..., Any], /) -> Handler[Any, Any]:
            if type in self._handlers:
                raise ValueError(f"The job type {type!r} already has a handler.")
            self._handlers[type] = Handler(self, type, function, defaults)
            self._handlers[type]._process = process
            return self._handlers[type]

        return register
