"""Runs an app's handlers."""

from __future__ import annotations

import asyncio
import contextlib
import os
import socket
import uuid
from collections.abc import Sequence

from ._app import App
from ._codec import ITEMS_MAX, Duration, seconds
from ._dispatcher import Dispatcher
from ._events import Events
from ._io import io_thread
from ._session import Session
from ._signals import stopping_on_signals
from ._threads import Loop, threads_are_greenlets

CONCURRENCY = 8
DRAIN_TIMEOUT = 25.0
_CONCURRENCY_MAX = 10_000


class Worker:
    """Leases the jobs of an app's queue and runs their handlers. It runs once.

    `concurrency` limits blocking and async handlers together. `prefetch` is the most jobs to lease ahead of time; the
    worker takes fewer unless its jobs are short. `types` selects some of the app's handlers. `tags` are the worker's
    capabilities. `name` starts the name under which the brokers list the worker.
    """

    def __init__(
        self,
        app: App,
        *,
        concurrency: int = CONCURRENCY,
        prefetch: int = ITEMS_MAX,
        drain_timeout: Duration = DRAIN_TIMEOUT,
        types: Sequence[str] | None = None,
        tags: Sequence[str] = (),
        name: str | None = None,
    ) -> None:
        if not 1 <= concurrency <= _CONCURRENCY_MAX:
            raise ValueError(f"concurrency: {concurrency} (expected: 1 to {_CONCURRENCY_MAX})")
        if not 0 <= prefetch <= ITEMS_MAX:
            raise ValueError(f"prefetch: {prefetch} (expected: 0 to {ITEMS_MAX})")
        if isinstance(types, str) or isinstance(tags, str):
            raise TypeError("The options types and tags take a list of strings.")
        for type in types or ():
            if type not in app._handlers:
                raise ValueError(f"type: {type!r} (expected: one of {sorted(app._handlers)})")
        self._handlers = {type: handler for type, handler in app._handlers.items() if types is None or type in types}
        if not self._handlers:
            raise ValueError("The worker has no handlers. Register one with @app.handler, or import its module.")
        self._hooks = app._hooks
        self._queue = app.aio._queue
        self._concurrency = concurrency
        self._prefetch = prefetch
        self._drain_timeout = seconds("drain_timeout", drain_timeout)
        self._tags = list(tags)
        self._name = name or socket.gethostname()[:200]
        self._session: Session | None = None
        self._dispatcher: Dispatcher | None = None
        self._stopped = False

    def run(self) -> None:
        """Works until stop() is called. On the main thread, SIGTERM and SIGINT stop it, and a second signal exits.

        Outages are waited out. An error that no retry can fix, such as a revoked token, is raised after the drain.
        """
        io_thread()  # Its creation takes a lock, which a signal handler must not wait for.
        loop = Loop() if threads_are_greenlets() else asyncio.new_event_loop()
        # asyncio.run would wait forever for a handler that ignores its cancellation.
        with contextlib.closing(loop), stopping_on_signals(self.stop):
            loop.run_until_complete(self.serve())
            loop.run_until_complete(loop.shutdown_asyncgens())

    async def serve(self) -> None:
        """Works like run(), but runs async handlers on the current event loop and handles no signals.

        Cancelling it stops the worker without waiting for running jobs.
        """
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
        return self._dispatcher is not None and self._dispatcher.has_interrupted

    def _stop(self, drain_timeout: float) -> None:
        self._stopped = True
        if self._session:
            self._session.stop(drain_timeout)

    async def _work(self, handler_loop: asyncio.AbstractEventLoop) -> None:
        if self._session:
            raise RuntimeError("A worker runs only once. Create another one.")
        name = f"{self._name}-{os.getpid()}-{uuid.uuid4().hex[:6]}"
        events = Events(self._hooks, handler_loop)
        dispatcher = Dispatcher(self._queue, self._handlers, events, handler_loop, self._concurrency, self._prefetch)
        identity = {"worker": name, "types": sorted(self._handlers), "tags": self._tags}
        self._dispatcher = dispatcher
        self._session = Session(self._queue, dispatcher, identity)
        if not self._stopped:
            await self._session.run(self._drain_timeout)
