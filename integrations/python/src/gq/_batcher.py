"""Lets the items that a worker sends for its leases share requests."""

from __future__ import annotations

import asyncio
from abc import ABC, abstractmethod
from collections import deque
from http import HTTPStatus
from typing import Generic, Protocol, TypeVar

from ._codec import BODY_BYTES, ITEMS_MAX, Json, items_body
from ._lease import Lease
from ._queue import Queue
from ._transport import Request

ABOUT_THE_BODY = (HTTPStatus.BAD_REQUEST, HTTPStatus.FORBIDDEN, HTTPStatus.REQUEST_ENTITY_TOO_LARGE)
"""With these, a proxy or firewall may reject one item or their sum. It returns others while its routes change."""
_OVERTAKE_AFTER = 0.2
"""A request that waits for an election must not hold up the items of other partitions for longer."""
_RETRY_PAUSE = 0.2
_OUTAGE_RETRY = 10.0


class _Entry(Protocol):
    @property
    def lease(self) -> Lease: ...
    @property
    def item(self) -> bytes: ...


E = TypeVar("E", bound=_Entry)


class Batcher(ABC, Generic[E]):
    """Sends immediately when idle, and otherwise gathers what arrives during a request. Used on the I/O thread."""

    def __init__(self, queue: Queue, resource: str) -> None:
        self._transport = queue.transport
        self._path = f"{queue.path}/{resource}"
        self._waiting: deque[E] = deque()
        self._wake = asyncio.Event()

    async def run(self) -> None:
        """Runs until it is cancelled, or raises the error of a request that was rejected as a whole."""
        requests: set[asyncio.Task[None]] = set()
        try:
            while True:
                await self._wake.wait()
                self._wake.clear()
                for finished in [request for request in requests if request.done()]:
                    requests.remove(finished)
                    finished.result()
                while self._waiting:
                    request = asyncio.create_task(self._send(self._take()))
                    request.add_done_callback(lambda _: self._wake.set())
                    requests.add(request)
                    await asyncio.wait([request], timeout=_OVERTAKE_AFTER)
        finally:
            for request in requests:
                request.cancel()
            await asyncio.gather(*requests, return_exceptions=True)

    @abstractmethod
    async def _send(self, batch: list[E]) -> None: ...

    def _take(self) -> list[E]:
        batch: list[E] = []
        size = 0
        while self._waiting and len(batch) < ITEMS_MAX and size < BODY_BYTES:
            batch.append(self._waiting.popleft())
            size += len(batch[-1].item)
        return batch

    async def _post(self, batch: list[E]) -> list[Json]:
        # Leaves time to reach another broker before a lease expires.
        third_of_lease = min(entry.lease.duration_ms for entry in batch) / 3000
        request = Request(
            "POST",
            self._path,
            items_body(entry.item for entry in batch),
            request_timeout=min(self._transport.settings.request_timeout, max(1, third_of_lease)),
            retry_timeout=_OUTAGE_RETRY,
        )
        responses: list[Json] = (await self._transport.send(request))["items"]
        return responses

    async def _send_again(self, entries: list[E]) -> None:
        if entries:
            await asyncio.sleep(_RETRY_PAUSE)
            self._waiting.extendleft(reversed(entries))
