"""Runs the handlers of apps."""

from __future__ import annotations

import asyncio
import contextlib
import os
import socket
import uuid
from collections.abc import Callable, Sequence
from typing import Any

from ._app import App, Handler
from ._children import Children
from ._codec import ITEMS_MAX, Duration, seconds
from ._dispatcher import Dispatcher
from ._events import Events
from ._io import io_thread
from ._recipe import reject_worker_in_import
from ._session import Session
from ._signals import stopping_on_signals
from ._threads import new_handler_loop

CONCURRENCY = 8
DRAIN_TIMEOUT = 25.0
_CONCURRENCY_MAX = 10_000


class Worker:
    """Leases the jobs of one or more apps and runs their handlers. It runs once.

    `concurrency` limits the running jobs of each app, and is 8 by default. With `processes`, handlers run in child
    processes, and the default is the number of cores. `prefetch` is the most jobs to lease ahead of time; the worker
    takes fewer unless its jobs are short. `types` selects some of the handlers. `tags` are the worker's capabilities.
    `name` starts the name under which the brokers list the worker.
    """

    def __init__(
        self,
        app: App | Sequence[App],
        *,
        concurrency: int | None = None,
        processes: bool = False,
        prefetch: int = ITEMS_MAX,
        drain_timeout: Duration = DRAIN_TIMEOUT,
        types: Sequence[str] | None = None,
        tags: Sequence[str] = (),
        name: str | None = None,
    ) -> None:
        if not isinstance(processes, bool):
            raise TypeError(f"processes: {processes!r} (expected: True or False; concurrency sets their number)")
        if concurrency is None:
            concurrency = _cores() if processes else CONCURRENCY
        if not 1 <= concurrency <= _CONCURRENCY_MAX:
            raise ValueError(f"concurrency: {concurrency} (expected: 1 to {_CONCURRENCY_MAX})")
        if not 0 <= prefetch <= ITEMS_MAX:
            raise ValueError(f"prefetch: {prefetch} (expected: 0 to {ITEMS_MAX})")
        if isinstance(types, str) or isinstance(tags, str):
            raise TypeError("The options types and tags take a list of strings.")
        self._handlers = _select(app if isinstance(app, Sequence) else [app], types)
        handlers = [handler for of_app in self._handlers.values() for handler in of_app.values()]
        self._in_children = [each for each in handlers if (processes if each._process is None else each._process)]
        if self._in_children and os.name != "posix":
            raise ValueError("Handlers in child processes need a POSIX system, such as Linux or macOS.")
        self._child_setup: list[Callable[[], object]] = []
        self._concurrency = concurrency
        self._prefetch = prefetch
        self._drain_timeout = seconds("drain_timeout", drain_timeout)
        self._tags = list(tags)
        self._name = name or socket.gethostname()[:200]
        self._opening: asyncio.Task[None] | None = None
        self._sessions: list[Session] = []
        self._stopped = False

    def run(self) -> None:
        """Works until stop() is called. On the main thread, SIGTERM and SIGINT stop it, and a second signal exits.

        Outages are waited out. An error that no retry can fix, such as a revoked token, is raised after the drain.
        """
        io_thread()  # Its creation takes a lock, which a signal handler must not wait for.
        loop = new_handler_loop()
        # asyncio.run would wait forever for a handler that ignores its cancellation.
        with contextlib.closing(loop), stopping_on_signals(self.stop):
            loop.run_until_complete(self.serve())
            loop.run_until_complete(loop.shutdown_asyncgens())

    async def serve(self) -> None:
        """Works like run(), but runs async handlers on the current event loop and handles no signals.

        Cancelling it stops the worker without waiting for running jobs.
        """
        reject_worker_in_import()
        work = asyncio.wrap_future(io_thread().submit(self._work(asyncio.get_running_loop())))
        try:
            await asyncio.shield(work)
        except asyncio.CancelledError:
            io_thread().loop.call_soon_threadsafe(self._stop, 0)
            await work
            raise

    def stop(self) -> None:
        """Starts the drain, and returns immediately. It may be called from any thread, also before the worker runs."""
        io_thread().loop.call_soon_threadsafe(self._stop, self._drain_timeout)

    @property
    def _has_interrupted(self) -> bool:
        return any(session.has_interrupted for session in self._sessions)

    def _stop(self, drain_timeout: float) -> None:
        self._stopped = True
        if self._opening:
            self._opening.cancel()
        for session in self._sessions:
            session.stop(drain_timeout)

    async def _work(self, handler_loop: asyncio.AbstractEventLoop) -> None:
        if self._opening:
            raise RuntimeError("A worker runs only once. Create another one.")
        children = Children(self._in_children, self._child_setup)
        self._opening = asyncio.create_task(children.open())
        if self._stopped:
            self._opening.cancel()
        try:
            with contextlib.suppress(asyncio.CancelledError):
                await self._opening
            if not self._stopped:
                self._sessions = [self._session(app, children, handler_loop) for app in self._handlers]
                await self._run_sessions()
        finally:
            await children.close()

    def _session(self, app: App, children: Children, handler_loop: asyncio.AbstractEventLoop) -> Session:
        queue, handlers, events = app.aio._queue, self._handlers[app], Events(app._hooks, handler_loop)
        dispatcher = Dispatcher(queue, handlers, events, children, handler_loop, self._concurrency, self._prefetch)
        name = f"{self._name}-{os.getpid()}-{uuid.uuid4().hex[:6]}"
        return Session(queue, dispatcher, {"worker": name, "types": sorted(handlers), "tags": self._tags})

    async def _run_sessions(self) -> None:
        """An error in one queue drains all, so that a process manager notices it."""
        runs = (session.run(lambda: self._stop(self._drain_timeout)) for session in self._sessions)
        for error in await asyncio.gather(*runs, return_exceptions=True):
            if error is not None:
                raise error


def _select(apps: Sequence[App], types: Sequence[str] | None) -> dict[App, dict[str, Handler[Any, Any]]]:
    known = sorted({type for app in apps for type in app._handlers})
    for type in types or ():
        if type not in known:
            raise ValueError(f"type: {type!r} (expected: one of {known})")
    if types is not None:
        apps = [app for app in apps if not app._handlers.keys().isdisjoint(types)]
    if not apps or not all(app._handlers for app in apps):
        queue = next((f" for the queue {app.queue}" for app in apps if not app._handlers), "")
        raise ValueError(f"The worker has no handlers{queue}. Register one with @app.handler, or import its module.")
    return {app: {type: each for type, each in app._handlers.items() if types is None or type in types} for app in apps}


def _cores() -> int:
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
