"""Sends a worker's settlements and renewals in batches."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Callable
from http import HTTPStatus
from typing import NamedTuple

from ._codec import BODY_BYTES, ITEMS_MAX, RESULT_BYTES_MAX, Json, items_body, to_json
from ._errors import BrokerError, ProxyError, TlsError, TokenError, UnavailableError
from ._lease import Lease
from ._log import LOG
from ._queue import MISSING, Queue
from ._transport import Request, is_transient

_OVERTAKE_AFTER = 0.2
"""A request that waits for an election must not hold up the renewals of other partitions for longer."""
_RETRY_PAUSE = 0.2
_OUTAGE_RETRY = 10.0
_ABOUT_THE_BODY = (HTTPStatus.BAD_REQUEST, HTTPStatus.FORBIDDEN, HTTPStatus.REQUEST_ENTITY_TOO_LARGE)
"""With these, a proxy or firewall may reject one item or their sum. It returns others while its routes change."""
_BACKLOG_ITEMS = 2 * ITEMS_MAX
_BACKLOG_BYTES = 16 << 20
_PADDED: Json = {"complete": {"result": " " * (RESULT_BYTES_MAX + 1)}}
"""A broker that rejects the field result_dropped records a result as dropped only if it is too large."""


class Report(NamedTuple):
    lease: Lease
    renews: bool
    item: bytes
    drops_result: bool


def _item(lease: Lease, settlement: Json) -> bytes:
    """Writes the usual completion directly, because the general encoder has a setup cost for each object."""
    completion = settlement.get("complete")
    if completion is None or "result_dropped" in completion:
        return to_json({"lease": lease.id, **settlement})
    result = b'"result":%b' % to_json(completion["result"]) if completion else b""
    return b'{"lease":%b,"complete":{%b}}' % (to_json(lease.id), result)


class Outbox:
    """Sends immediately when idle, and otherwise gathers what arrives during a request. Used on the I/O thread.

    `on_outcome` receives each report, the time of its last request, and the problem if the broker rejected it.
    """

    def __init__(self, queue: Queue, on_outcome: Callable[[Report, float, Json | None], None]) -> None:
        self._queue = queue
        self._on_outcome = on_outcome
        self._waiting: deque[Report] = deque()
        self._wake = asyncio.Event()
        self._bytes = 0
        self.unconfirmed = 0

    @property
    def full(self) -> bool:
        return self.unconfirmed > _BACKLOG_ITEMS or self._bytes > _BACKLOG_BYTES

    def add(self, lease: Lease, settlement: Json) -> None:
        item = _item(lease, settlement)
        report = Report(lease, "extend" in settlement, item, "result_dropped" in settlement.get("complete", ()))
        self.unconfirmed += 1
        self._bytes += len(report.item)
        self._waiting.append(report)
        self._wake.set()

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

    def _take(self) -> list[Report]:
        batch: list[Report] = []
        size = 0
        while self._waiting and len(batch) < ITEMS_MAX and size < BODY_BYTES:
            batch.append(self._waiting.popleft())
            size += len(batch[-1].item)
        return batch

    async def _send(self, batch: list[Report]) -> None:
        requested_at = asyncio.get_running_loop().time()
        again: list[Report] = []
        try:
            problems = await self._exchange(batch)
        except BrokerError as error:
            if error.name != "INVALID_REQUEST" or not any(report.drops_result for report in batch):
                raise
            self._add_again_with_padding(batch)
            return
        for report, problem in zip(batch, problems, strict=True):
            if problem is not None and is_transient(problem):
                again.append(report)
            else:
                self.unconfirmed -= 1
                self._bytes -= len(report.item)
                self._on_outcome(report, requested_at, problem)
        if again:
            await asyncio.sleep(_RETRY_PAUSE)
            self._waiting.extendleft(reversed(again))

    def _add_again_with_padding(self, batch: list[Report]) -> None:
        self._waiting.extendleft(report for report in reversed(batch) if not report.drops_result)
        for report in batch:
            if report.drops_result:
                self.unconfirmed -= 1
                self._bytes -= len(report.item)
                self.add(report.lease, _PADDED)

    async def _exchange(self, batch: list[Report]) -> list[Json | None]:
        transport = self._queue.transport
        # Leaves time to reach another broker before a lease expires.
        third_of_lease = min(report.lease.duration_ms for report in batch) / 3000
        request = Request(
            "POST",
            f"{self._queue.path}/settlements",
            items_body(report.item for report in batch),
            request_timeout=min(transport.settings.request_timeout, max(1, third_of_lease)),
            retry_timeout=_OUTAGE_RETRY,
        )
        try:
            return [outcome.get("error") for outcome in (await transport.send(request))["items"]]
        except (UnavailableError, TlsError, TokenError) as error:
            if isinstance(error, ProxyError) and error.status in _ABOUT_THE_BODY:
                if middle := len(batch) // 2:
                    return await self._exchange(batch[:middle]) + await self._exchange(batch[middle:])
                if batch[0].lease.expired(asyncio.get_running_loop().time()):
                    LOG.warning("job may run again id=%r cause=%s", batch[0].lease.job.id, error)
                    return [{"detail": str(error), "retriable": False, "outcome_unknown": False}]
            LOG.debug("settlements will be sent again cause=%s", error)
            return [{"retriable": True}] * len(batch)
        except BrokerError as error:
            if error.name not in MISSING:
                raise
            lost = {"name": "LEASE_LOST", "detail": error.detail, "retriable": False, "outcome_unknown": False}
            return [lost] * len(batch)
