"""Runs blocking handlers on threads, and async handlers on the application's event loop."""

from __future__ import annotations

import asyncio
import contextvars
import inspect
import sys
import threading
import traceback
from collections import deque
from collections.abc import Callable
from queue import SimpleQueue
from types import FrameType
from typing import Any, Generic, TypeVar

from . import _outcomes
from ._app import Handler
from ._codec import Json
from ._job import Job
from ._lease import Lease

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


class Runner:
    """Used on the I/O thread, where it also calls `on_return` with the settlement of each handler that returns.

    The threads are daemons, unlike those of ThreadPoolExecutor, so that a hung handler cannot prevent the exit.
    """

    def __init__(self, handler_loop: asyncio.AbstractEventLoop, on_return: Callable[[Lease, Json], None]) -> None:
        self._handler_loop = handler_loop
        self._on_return = on_return
        self._returns = _Mailbox(asyncio.get_running_loop(), self._returned)
        self._for_loop = _Mailbox(handler_loop, self._start_task)
        self._for_threads: SimpleQueue[tuple[Handler[Any, Any], Lease] | None] = SimpleQueue()
        self._thread_count = 0
        self._blocking: set[Lease] = set()
        self._thread_ids: dict[Lease, int] = {}
        self._tasks: dict[Lease, asyncio.Task[Json]] = {}

    def start(self, handler: Handler[Any, Any], lease: Lease) -> None:
        if handler._is_async:
            self._for_loop.put((handler, lease))
            return
        self._blocking.add(lease)
        self._for_threads.put((handler, lease))
        if len(self._blocking) > self._thread_count:
            threading.Thread(target=self._serve, name=f"gq-handler-{self._thread_count}", daemon=True).start()
            self._thread_count += 1

    def interrupt(self, lease: Lease) -> None:
        lease.job._cancelled.set()
        if lease not in self._blocking:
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
        for _ in range(self._thread_count):
            self._for_threads.put(None)

    def _returned(self, returned: tuple[Lease, Json]) -> None:
        self._blocking.discard(returned[0])
        self._on_return(*returned)

    def _serve(self) -> None:
        for handler, lease in iter(self._for_threads.get, None):
            self._thread_ids[lease] = threading.get_ident()
            # Context variables that one job sets must not leak into the next.
            settlement = contextvars.Context().run(self._call, handler, lease.job)
            del self._thread_ids[lease]
            self._returns.put((lease, settlement))

    def _call(self, handler: Handler[Any, Any], job: Job) -> Json:
        try:
            result = handler._invoke(job)
            if inspect.iscoroutine(result):  # A plain decorator can hide that a handler is async.
                result = asyncio.run_coroutine_threadsafe(result, self._handler_loop).result()
        except BaseException as error:
            return _outcomes.failure(job, error)
        return _outcomes.completion(job, result)

    def _start_task(self, work: tuple[Handler[Any, Any], Lease]) -> None:
        handler, lease = work
        task = self._tasks[lease] = asyncio.create_task(_await(handler, lease.job))
        task.add_done_callback(lambda _: self._task_done(lease))

    def _task_done(self, lease: Lease) -> None:
        task = self._tasks.pop(lease)
        self._returns.put((lease, {"release": {}} if task.cancelled() else task.result()))

    def _cancel_task(self, lease: Lease) -> None:
        if task := self._tasks.get(lease):
            task.cancel()


async def _await(handler: Handler[Any, Any], job: Job) -> Json:
    try:
        result = await handler._invoke(job)
    except GeneratorExit:
        raise
    except BaseException as error:
        if job.cancelled and isinstance(error, asyncio.CancelledError):
            raise
        return _outcomes.failure(job, error)
    return _outcomes.completion(job, result)
