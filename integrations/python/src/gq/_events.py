"""Calls an app's listeners."""

from __future__ import annotations

import asyncio
import contextvars
from collections.abc import Callable, Iterable

from ._bridge import Bridge
from ._hooks import EventName, Hooks, Scopes
from ._job import Job
from ._log import LOG
from ._pool import Pool


class Events:
    """Used on the I/O thread. The listeners run in order on a thread of their own, so they cannot delay a renewal."""

    def __init__(self, hooks: Hooks, loop: asyncio.AbstractEventLoop) -> None:
        self._hooks = hooks
        self._loop = loop
        self._pool = Pool("gq-events")
        self._emitted = 0
        self._delivered = 0

    @property
    def observed(self) -> bool:
        return bool(self._hooks.listeners)

    @property
    def backlog(self) -> int:
        return self._emitted - self._delivered

    def emit(self, name: EventName, job: Job, details: Iterable[object] = ()) -> None:
        def deliver() -> None:
            notify(self._hooks, name, job, details, self._loop, self._hooks.scopes)
            self._delivered += 1

        if name in self._hooks.listeners:
            self._emitted += 1
            self._pool.submit(deliver, 1)

    def close(self) -> None:
        self._pool.close()


def notify(
    hooks: Hooks, name: EventName, job: Job, details: Iterable[object], loop: asyncio.AbstractEventLoop, scopes: Scopes
) -> None:
    """Blocks until the listeners have returned, and never raises."""

    def call(listener: Callable[..., object]) -> None:
        bridge = Bridge(loop, scopes)
        bridge.run(lambda: bridge.resolve(listener(job, *details)))

    for listener in hooks.listeners.get(name, ()):
        try:
            contextvars.Context().run(call, listener)
        except BaseException as error:
            LOG.warning("listener failed event=%s type=%r id=%r", name, job.type, job.id, exc_info=error)
