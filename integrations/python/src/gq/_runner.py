"""Runs blocking handlers on threads, async handlers on the application's event loop, or either in a child process."""

from __future__ import annotations

import asyncio
import contextvars
import time
from collections import deque
from collections.abc import Callable, Sequence
from concurrent.futures import Future
from functools import partial
from typing import Any, Generic, TypeVar

from . import _outcomes
from ._app import Handler
from ._children import Children, Work
from ._codec import Json
from ._execution import Execution
from ._lease import Lease
from ._outcomes import Outcome
from ._pool import Pool
from ._saver import Saver
from ._steps import resolve

T = TypeVar("T")


class _Mailbox(Generic[T]):
    """Hands items from any thread to an event loop, which is woken once for all that have arrived."""

    def __init__(self, loop: asyncio.AbstractEventLoop, receive: Callable[[T], None]) -> None:
        self._loop = loop
        self._receive = receive
        self._items: deque[T] = deque()
        self._woken = False
        self._context = contextvars.Context()  # The sender's would reach whatever the receiver starts.

    def put(self, item: T) -> None:
        self._items.append(item)
        if not self._woken:
            self._woken = True
            self._loop.call_soon_threadsafe(self._deliver, context=self._context)

    def _deliver(self) -> None:
        self._woken = False
        for _ in range(len(self._items)):
            self._receive(self._items.popleft())


class Runner:
    """Used on the I/O thread, where it calls `on_return` exactly once for each lease that it is given.

    It first calls `on_call` there if the handler was called and the app has listeners. The threads are daemons, unlike
    those of ThreadPoolExecutor, so that a hung handler cannot prevent the exit.
    """

    def __init__(
        self,
        handler_loop: asyncio.AbstractEventLoop,
        children: Children,
        saver: Saver,
        on_call: Callable[[Lease], None],
        on_return: Callable[[Lease, Outcome], None],
    ) -> None:
        self._handler_loop = handler_loop
        self._children = children
        self._saver = saver
        self._context = contextvars.copy_context()
        self._on_return = on_return
        self._calls = _Mailbox(asyncio.get_running_loop(), on_call)
        self._returns = _Mailbox(asyncio.get_running_loop(), self._returned)
        self._saves = _Mailbox(asyncio.get_running_loop(), self._add_save)
        self._for_loop = _Mailbox(handler_loop, self._start_task)
        self._pool = Pool("gq-handler")
        self._executions: dict[Lease, Execution] = {}
        self._on_threads: set[Lease] = set()

    def start(self, handler: Handler[Any, Any], lease: Lease) -> None:
        if self._children.runs(handler):
            lease.in_child = True
            on_call, on_step = partial(self._calls.put, lease), partial(self._saver.add, lease)
            work = Work(handler, lease, on_call, on_step, lambda outcome: self._returns.put((lease, outcome)))
            self._children.start(work)
            return
        execution = Execution(handler, lease.job, self._handler_loop, handler._hooks.scopes, partial(self._save, lease))
        self._executions[lease] = execution
        context = execution.context(self._context)
        observed = bool(handler._hooks.listeners)
        if execution.needs_thread:
            self._on_threads.add(lease)
            self._pool.submit(partial(context.run, self._call, lease, execution, observed), len(self._on_threads))
        else:
            self._for_loop.put((lease, execution, observed, context))

    def interrupt(self, lease: Lease) -> None:
        if execution := self._executions.get(lease):
            execution.interrupt()
        elif not lease.job.cancelled:
            lease.job._cancelled.set()
            self._children.interrupt(lease)

    def trace(self, lease: Lease) -> Sequence[str]:
        return execution.trace() if (execution := self._executions.get(lease)) else lease.trace

    def close(self) -> None:
        self._pool.close()

    def _save(self, lease: Lease, step: Json) -> Future[Json]:
        saved: Future[Json] = Future()
        self._saves.put((lease, step, saved))
        return saved

    def _add_save(self, save: tuple[Lease, Json, Future[Json]]) -> None:
        lease, step, saved = save
        self._saver.add(lease, step, partial(resolve, saved))

    def _returned(self, returned: tuple[Lease, Outcome]) -> None:
        self._on_threads.discard(returned[0])
        self._executions.pop(returned[0], None)
        self._on_return(*returned)

    def _call(self, lease: Lease, execution: Execution, observed: bool) -> None:
        self._returns.put((lease, execution.run() if self._may_call(lease, observed) else _outcomes.release()))

    def _start_task(self, work: tuple[Lease, Execution, bool, contextvars.Context]) -> None:
        lease, execution, observed, context = work

        async def call() -> Outcome:
            return await execution.run_async() if self._may_call(lease, observed) else _outcomes.release()

        def finish(task: asyncio.Task[Outcome]) -> None:
            self._returns.put((lease, _outcomes.release() if task.cancelled() else task.result()))

        context.run(self._handler_loop.create_task, call()).add_done_callback(finish)

    def _may_call(self, lease: Lease, observed: bool) -> bool:
        if lease.job.cancelled or not lease.claim():
            return False
        lease.called_at = time.monotonic()
        if observed:
            self._calls.put(lease)
        return True
