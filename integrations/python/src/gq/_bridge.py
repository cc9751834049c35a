"""Lets the blocking and async functions of one attempt call each other."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import queue
import sys
import threading
import traceback
from collections.abc import Awaitable, Callable
from types import CoroutineType, FrameType
from typing import Any, TypeAlias

from ._hooks import Scopes

_Ending: TypeAlias = tuple[Any, BaseException | None]


class Bridge:
    """Runs all blocking functions on the thread that calls `run`, and all async ones on the event loop.

    They share that thread because libraries such as Django keep their connections by thread. Context variables pass
    inwards.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop, scopes: Scopes) -> None:
        self._loop = loop
        self._scopes = scopes
        self._for_thread: queue.SimpleQueue[Callable[[], object]] = queue.SimpleQueue()
        self._places: list[int | asyncio.Task[Any] | None] = []
        """The thread and the tasks that have a call in progress, outermost first."""
        self._cancelled = False

    @property
    def in_task(self) -> bool:
        """Whether the innermost function is an async one."""
        return isinstance(next(reversed(self._places), None), asyncio.Task)

    def run(self, function: Callable[[], Any]) -> Any:
        """Calls the outermost function, if it is a blocking one."""
        if not self._scopes.of_threads:
            return self._call(function)
        with contextlib.ExitStack() as stack:
            for scope in self._scopes.of_threads:
                stack.enter_context(scope())
            return self._call(function)

    async def run_async(self, function: Callable[[], Awaitable[Any]]) -> Any:
        """Calls the first async function of the current task."""
        if self._cancelled:
            raise asyncio.CancelledError
        task = asyncio.current_task()
        self._places.append(task)
        try:
            if not self._scopes.of_tasks:
                return await function()
            async with contextlib.AsyncExitStack() as stack:
                for scope in self._scopes.of_tasks:
                    await stack.enter_async_context(scope())
                return await function()
        finally:
            self._places.remove(task)

    def resolve(self, value: object) -> Any:
        """Awaits a coroutine from the thread. A plain decorator can hide that a function is async."""
        return self.on_loop(lambda: value) if isinstance(value, CoroutineType) else value

    def on_loop(self, function: Callable[[], Awaitable[Any]]) -> Any:
        """Calls an async function from the thread, which runs the calls of `on_thread` meanwhile."""
        endings: list[_Ending] = []

        async def capture() -> _Ending:
            try:
                return await self.run_async(function), None
            except BaseException as error:  # SystemExit would stop the event loop.
                return None, error

        def finish(task: asyncio.Task[_Ending]) -> None:
            ending = (None, asyncio.CancelledError()) if task.cancelled() else task.result()
            self._for_thread.put(lambda: endings.append(ending))

        self._loop.call_soon_threadsafe(lambda: self._loop.create_task(capture()).add_done_callback(finish))
        while not endings:
            self._for_thread.get()()
        return _unwrap(endings.pop())

    async def on_thread(self, function: Callable[[], Any]) -> Any:
        """Calls a blocking function from a task. A cancellation takes effect when that function has returned."""
        ended: asyncio.Future[_Ending] = self._loop.create_future()
        context = contextvars.copy_context()

        def work() -> None:
            ending: _Ending
            try:
                ending = context.run(self._call, function), None
            except BaseException as error:
                ending = None, error
            self._loop.call_soon_threadsafe(ended.set_result, ending)

        self._for_thread.put(work)
        try:
            return _unwrap(await asyncio.shield(ended))
        except asyncio.CancelledError:
            await asyncio.wait([ended])
            raise

    def cancel(self) -> None:
        """Cancels the tasks, and prevents further ones. It may be called from any thread."""
        self._cancelled = True
        with contextlib.suppress(RuntimeError):  # The loop may be closed by now.
            self._loop.call_soon_threadsafe(self._cancel_tasks)

    def stack(self) -> list[tuple[FrameType, int]]:
        """Returns where the innermost function is, outermost frame first. It may be called from any thread."""
        place = next(reversed(self._places[-1:]), None)
        if isinstance(place, int):
            current = sys._current_frames().get(place)
            return list(traceback.walk_stack(current))[::-1] if current else []
        frames = []
        awaited: Any = place and place.get_coro()
        while frame := getattr(awaited, "cr_frame", None):
            frames.append((frame, frame.f_lineno))
            awaited = awaited.cr_await
        return frames

    def _call(self, function: Callable[[], Any]) -> Any:
        thread = threading.get_ident()
        self._places.append(thread)
        try:
            return function()
        finally:
            self._places.remove(thread)

    def _cancel_tasks(self) -> None:
        for place in self._places.copy():
            if isinstance(place, asyncio.Task):
                place.cancel()


def _unwrap(ending: _Ending) -> Any:
    value, error = ending
    if error is not None:
        raise error
    return value
