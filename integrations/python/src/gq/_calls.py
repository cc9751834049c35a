"""Limits the calls of one client in time and in number."""

from __future__ import annotations

import asyncio
import math
import time
from dataclasses import replace

from ._codec import Json, millis
from ._errors import UnavailableError
from ._queue import Queue
from ._transport import LAST_RESPONSE, Request

_SLOTS = 64
"""Each request in flight needs a connection, of which a broker has a limited number."""
_WAIT = 2.0
_CONTENDED_WAIT = 0.2


class Calls:
    """Must be used on the I/O thread. Long polls have their own slots, so that they cannot starve other calls."""

    def __init__(self, queue: Queue) -> None:
        self._queue = queue
        self._loop: asyncio.AbstractEventLoop | None = None
        self._slots: dict[bool, asyncio.Semaphore] = {}

    async def send(self, request: Request, *, creating: bool = False) -> Json:
        deadline = self._deadline(0)
        slots = await self._acquire(deadline, polls=False)
        try:
            send = self._queue.send_creating if creating else self._queue.transport.send
            return await send(replace(request, deadline=deadline))
        finally:
            slots.release()

    async def poll(self, request: Request, until: float) -> Json:
        """Lets the broker hold the request for a while, but not beyond the monotonic time `until`."""
        slots = await self._acquire(until + LAST_RESPONSE / 2, polls=True)
        try:
            wait = max(0, min(_CONTENDED_WAIT if slots.locked() else _WAIT, until - time.monotonic()))
            query = {**request.query, "wait_ms": millis("wait", wait)}
            deadline = min(self._deadline(wait), until)
            return await self._queue.transport.send(replace(request, query=query, wait=wait, deadline=deadline))
        finally:
            slots.release()

    def _deadline(self, wait: float) -> float:
        """A retry_timeout of zero tries each broker once."""
        return time.monotonic() + wait + (self._queue.transport.settings.retry_timeout or math.inf)

    async def _acquire(self, deadline: float, *, polls: bool) -> asyncio.Semaphore:
        if self._loop is not asyncio.get_running_loop():  # A forked child inherits no requests.
            self._loop = asyncio.get_running_loop()
            self._slots = {kind: asyncio.Semaphore(_SLOTS) for kind in (False, True)}
        slots = self._slots[polls]
        timeout = deadline - time.monotonic() if slots.locked() and deadline < math.inf else None
        try:
            await asyncio.wait_for(slots.acquire(), timeout)
        except asyncio.TimeoutError:
            raise UnavailableError(f"The request was not sent, because {_SLOTS} others were in flight.") from None
        return slots
