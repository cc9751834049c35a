"""Sends a worker's settlements and renewals in batches."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import NamedTuple

from ._batcher import ABOUT_THE_BODY, Batcher
from ._codec import ITEMS_MAX, RESULT_BYTES_MAX, Json, to_json
from ._errors import BrokerError, ProxyError, TlsError, TokenError, UnavailableError
from ._lease import Lease
from ._log import LOG
from ._queue import MISSING, Queue
from ._transport import is_transient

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


class Outbox(Batcher[Report]):
    """`on_outcome` receives each report, the time of its last request, and the problem if the broker rejected it."""

    def __init__(self, queue: Queue, on_outcome: Callable[[Report, float, Json | None], None]) -> None:
        super().__init__(queue, "settlements")
        self._on_outcome = on_outcome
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
        await self._send_again(again)

    def _add_again_with_padding(self, batch: list[Report]) -> None:
        self._waiting.extendleft(report for report in reversed(batch) if not report.drops_result)
        for report in batch:
            if report.drops_result:
                self.unconfirmed -= 1
                self._bytes -= len(report.item)
                self.add(report.lease, _PADDED)

    async def _exchange(self, batch: list[Report]) -> list[Json | None]:
        try:
            return [outcome.get("error") for outcome in await self._post(batch)]
        except (UnavailableError, TlsError, TokenError) as error:
            if isinstance(error, ProxyError) and error.status in ABOUT_THE_BODY:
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
