"""Sends the steps of a worker's jobs in batches."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from ._batcher import ABOUT_THE_BODY, Batcher
from ._codec import Json, to_json
from ._errors import BrokerError, ProxyError, TlsError, TokenError, UnavailableError
from ._lease import Lease
from ._log import LOG
from ._queue import MISSING, Queue
from ._steps import LOST
from ._transport import is_transient


class _Save(NamedTuple):
    lease: Lease
    item: bytes
    respond: Callable[[Json], None]


class Saver(Batcher[_Save]):
    """Repeats a save until a broker has decided it, or its attempt has ended. No error stops the worker.

    `on_lost` receives a lease that the broker no longer knows, and the reason, before the handler does.
    """

    def __init__(self, queue: Queue, on_lost: Callable[[Lease, str], None]) -> None:
        super().__init__(queue, "steps")
        self._on_lost = on_lost

    def add(self, lease: Lease, step: Json, respond: Callable[[Json], None]) -> None:
        self._waiting.append(_Save(lease, to_json({"lease": lease.id, **step}), respond))
        self._wake.set()

    async def _send(self, batch: list[_Save]) -> None:
        held: list[_Save] = []
        for save in batch:
            held.append(save) if save.lease.open and not save.lease.job.cancelled else save.respond(LOST)
        again: list[_Save] = []
        for save, response in zip(held, await self._exchange(held) if held else [], strict=True):
            problem = response.get("error")
            if problem is None:
                save.lease.job.attempt = response["attempt"]  # The handler has a copy if it is in a child process.
            elif is_transient(problem):
                again.append(save)
                continue
            elif problem["name"] == "LEASE_LOST":
                self._on_lost(save.lease, problem["detail"])
            save.respond(response)
        await self._send_again(again)

    async def _exchange(self, batch: list[_Save]) -> list[Json]:
        try:
            return await self._post(batch)
        except BrokerError as error:
            if error.name == "INVALID_REQUEST" and len(batch) > 1:
                return await self._exchange_halves(batch)
            if error.name in MISSING:
                return [_rejected("LEASE_LOST", error.detail)] * len(batch)
            return [_rejected(error.name, error.detail)] * len(batch)
        except (UnavailableError, TlsError, TokenError) as error:
            if isinstance(error, ProxyError) and error.status in ABOUT_THE_BODY:
                return await self._exchange_halves(batch) if len(batch) > 1 else [_rejected("", str(error))]
            LOG.debug("steps will be sent again cause=%s", error)
            return [{"error": {"retriable": True}}] * len(batch)

    async def _exchange_halves(self, batch: list[_Save]) -> list[Json]:
        """One job's step must not fail the others of its request."""
        middle = len(batch) // 2
        return await self._exchange(batch[:middle]) + await self._exchange(batch[middle:])


def _rejected(name: str, detail: str) -> Json:
    return {"error": {"name": name, "detail": detail, "retriable": False, "outcome_unknown": False}}
