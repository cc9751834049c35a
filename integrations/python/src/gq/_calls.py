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
        self._served_at = -math.inf

    async def send(self, request: Request, *, creating: bool = False) -> Json:
        """The wait for a slot counts towards retry_timeout only while the brokers serve no call."""
        called_at = time.monotonic()
        async with self._slots_for(polls=False):
            deadline = min(request.deadline, max(called_at, self._served_at) + self.patience)
            if time.monotonic() > deadline + LAST_RESPONSE / 2:
                raise _not_sent()
            send = self._queue.send_creating if creating else self._queue.transport.send
            response = await send(replace(request, deadline=deadline))
            self._served_at = time.monotonic()
            return response

    async def resume(self, request: Request) -> Json:
        """Continues after an attempt on a connection that is now closed. It takes that one's place, without a slot."""
        return await self._queue.send_creating(request)

    async def poll(self, request: Request, until: float, *, first: bool) -> Json:
        """Lets the broker hold the request for a while, but not beyond the monotonic time `until`.

        The first and the last request of a wait do not queue behind other long polls.
        """
        slots = self._slots_for(polls=True)
        try:
            if first and slots.locked():
                return await self._check(request, until)
            await asyncio.wait_for(slots.acquire(), _left(until) if slots.locked() else None)
        except asyncio.TimeoutError:
            return await self._check(request, until)
        try:
            wait = max(0, min(_CONTENDED_WAIT if slots.locked() else _WAIT, until - time.monotonic()))
            query = {**request.query, "wait_ms": millis("wait", wait)}
            deadline = min(time.monotonic() + wait + self.patience, until)
            return await self._queue.transport.send(replace(request, query=query, wait=wait, deadline=deadline))
        finally:
            slots.release()

    async def _check(self, request: Request, until: float) -> Json:
        try:
            return await asyncio.wait_for(self.send(replace(request, deadline=until)), _left(until + LAST_RESPONSE))
        except asyncio.TimeoutError:
            raise _not_sent() from None

    @property
    def patience(self) -> float:
        """A retry_timeout of zero tries each broker once."""
        return self._queue.transport.settings.retry_timeout or math.inf

    def _slots_for(self, *, polls: bool) -> asyncio.Semaphore:
        if self._loop is not asyncio.get_running_loop():  # A forked child inherits no requests.
            self._loop = asyncio.get_running_loop()
            self._slots = {kind: asyncio.Semaphore(_SLOTS) for kind in (False, True)}
        return self._slots[polls]


def _left(deadline: float) -> float | None:
    return deadline - time.monotonic() if deadline < math.inf else None


def _not_sent() -> UnavailableError:
    return UnavailableError(f"No broker served the request in time. It waited behind {_SLOTS} others.")
