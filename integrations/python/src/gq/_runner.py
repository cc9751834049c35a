"""Runs blocking handlers on threads, and async handlers on the application's event loop."""

from __future__ import annotations

import asyncio
import contextvars
import inspect
import sys
import threading
import time
import traceback
from collections import deque
from collections.abc import Awaitable, Callable
from types import FrameType
from typing import Any, Generic, NamedTuple, TypeAlias, TypeVar

from . import _outcomes
from ._app import Handler
from ._codec import Json
from ._job import Job
from ._lease import Lease
from ._pool import Pool

T = TypeVar("T")


class _Mailbox(Generic[T]):
    """Hands items from any thread to an event loop, which is woken once for all that have arrived."""

    def __init__(self, loop: asyncio.AbstractEventLoop, receive: Callable[[T], None]) -> None:
        self._loop = loop
        self._receive = receive
        self._items: deque[T] = deque()
        self._woken = False

    def put(self, item: T) -> None:
        self._items.append(item)
        if not self._woken:
            self._woken = True
            self._loop.call_soon_threadsafe(self._deliver)

    def _deliver(self) -> None:
        self._woken = False
        for _ in range(len(self._items)):
            self._receive(self._items.popleft())


class Outcome(NamedTuple):
    settlement: Json
    signalled: bool = False
    """Whether it is a failure that a signal to the worker's process group would cause."""


_Call: TypeAlias = Callable[[], Awaitable[object]]
_RELEASED = Outcome({"release": {}})


class Runner:
    """Used on the I/O thread, where it also calls `on_return` exactly once for each lease that it is given.

    The threads are daemons, unlike those of ThreadPoolExecutor, so that a hung handler cannot prevent the exit.
    """

    def __init__(self, handler_loop: asyncio.AbstractEventLoop, on_return: Callable[[Lease, Outcome], None]) -> None:
        self._handler_loop = handler_loop
        self._on_return = on_return
        self._returns = _Mailbox(asyncio.get_running_loop(), self._returned)
        self._for_loop = _Mailbox(handler_loop, self._start_task)
        self._pool = Pool("gq-handler")
        self._blocking: set[Lease] = set()
        self._thread_ids: dict[Lease, int] = {}
        self._tasks: dict[Lease, asyncio.Task[Outcome]] = {}

    def start(self, handler: Handler[Any, Any], lease: Lease) -> None:
        if handler._is_async:
            self._for_loop.put((lease, handler))
        else:
            self._blocking.add(lease)
            # Context variables that one job sets must not leak into the next.
            self._pool.submit(lambda: contextvars.Context().run(self._call, handler, lease), len(self._blocking))

    def interrupt(self, lease: Lease) -> None:
        lease.job._cancelled.set()
        self._handler_loop.call_soon_threadsafe(self._cancel_task, lease)

    def stack(self, lease: Lease) -> list[tuple[FrameType, int]]:
        """Returns where a handler is, outermost frame first."""
        if frame := sys._current_frames().get(self._thread_ids.get(lease, 0)):
            return list(traceback.walk_stack(frame))[::-1]
        frames = []
        awaited: Any = task.get_coro() if (task := self._tasks.get(lease)) else None
        while frame := getattr(awaited, "cr_frame", None):
            frames.append((frame, frame.f_lineno))
            awaited = awaited.cr_await
        return frames[1:]

    def close(self) -> None:
        self._pool.close()

    def _returned(self, returned: tuple[Lease, Outcome]) -> None:
        self._blocking.discard(returned[0])
        self._on_return(*returned)

    def _call(self, handler: Handler[Any, Any], lease: Lease) -> None:
        if not _may_call(lease):
            self._returns.put((lease, _RELEASED))
            return
        self._thread_ids[lease] = threading.get_ident()
        try:
            result = handler._invoke(lease.job)
            if inspect.iscoroutine(result):  # A plain decorator can hide that a handler is async.
                self._handler_loop.call_soon_threadsafe(self._create_task, lease, lambda: result)
                return
            outcome = Outcome(_outcomes.completion(lease.job, result))
        except BaseException as error:
            outcome = _failure(lease.job, error)
        finally:
            del self._thread_ids[lease]
        self._returns.put((lease, outcome))

    def _start_task(self, work: tuple[Lease, Handler[Any, Any]]) -> None:
        lease, handler = work
        self._create_task(lease, lambda: handler._invoke(lease.job))

    def _create_task(self, lease: Lease, call: _Call) -> None:
        task = self._tasks[lease] = asyncio.create_task(_await(lease, call))
        task.add_done_callback(lambda _: self._task_done(lease))

    def _task_done(self, lease: Lease) -> None:
        task = self._tasks.pop(lease)
        self._returns.put((lease, _RELEASED if task.cancelled() else task.result()))

    def _cancel_task(self, lease: Lease) -> None:
        if task := self._tasks.get(lease):
            task.cancel()


def _may_call(lease: Lease) -> bool:
    if lease.job.cancelled or (lease.called_at is None and not lease.claim()):
        return False
    lease.called_at = lease.called_at or time.monotonic()
    return True


def _failure(job: Job, error: BaseException) -> Outcome:
    return Outcome(_outcomes.failure(job, error), _outcomes.caused_by_signal(error))


async def _await(lease: Lease, call: _Call) -> Outcome:
    if not _may_call(lease):
        return _RELEASED
    try:
        result = await call()
    except BaseException as error:
        if lease.job.cancelled and isinstance(error, asyncio.CancelledError | GeneratorExit):
            return _RELEASED
        return _failure(lease.job, error)
    return Outcome(_outcomes.completion(lease.job, result))
