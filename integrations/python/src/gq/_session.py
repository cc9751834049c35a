"""A worker's run on one queue, from its first lease request until it has drained."""

from __future__ import annotations

import asyncio
from collections.abc import Callable

from ._codec import Json, to_json
from ._dispatcher import Dispatcher
from ._errors import GqError, NotFoundError, ProxyError, TlsError, TokenError, UnavailableError
from ._job import Job
from ._lease import Lease
from ._log import LOG
from ._queue import MISSING, Queue
from ._transport import Request

_POLL = 2.0
"""Short, because a stopping worker awaits its last poll: cancelling it could strand the leases on their way."""
_TICK = 0.2
_OUTAGE_PAUSE = 1.0
_FLUSH = 5.0
"""How long a stopping worker waits for the brokers to confirm its last settlements, and for its listeners."""


class Session:
    """Used on the I/O thread. `identity` has the fields that every lease request repeats."""

    def __init__(self, queue: Queue, dispatcher: Dispatcher, identity: Json) -> None:
        self._loop = asyncio.get_running_loop()
        self._queue = queue
        self._dispatcher = dispatcher
        self._identity = identity
        self._lease: float | None = None
        self._connected_once = False
        self._drain_deadline: float | None = None

    @property
    def has_interrupted(self) -> bool:
        return self._dispatcher.has_interrupted

    def stop(self, drain_timeout: float) -> None:
        deadline = self._loop.time() + drain_timeout
        if self._drain_deadline is None:
            running = len(self._dispatcher.running)
            LOG.info("stopping queue=%s running=%d drain_timeout=%gs", self._queue.name, running, drain_timeout)
        self._drain_deadline = min(deadline, self._drain_deadline or deadline)
        self._dispatcher.stop_accepting()
        self._dispatcher.changed.set()

    async def run(self, stop_worker: Callable[[], None]) -> None:
        """Returns after stop() and the drain. After an error that no retry can fix, it drains and raises the error."""
        dispatcher = self._dispatcher
        leasing = asyncio.create_task(self._lease_jobs())
        sending = asyncio.create_task(dispatcher.outbox.run())
        tasks = [leasing, sending, asyncio.create_task(dispatcher.saver.run()), asyncio.create_task(self._tick())]
        try:
            await self._until(lambda: self._drain_deadline is not None or any(task.done() for task in tasks))
            stop_worker()
            poll_deadline = self._loop.time() + _POLL + 1
            await self._until(lambda: not dispatcher.running or sending.done() or self._passed(self._drain_deadline))
            dispatcher.abort()
            await self._until(lambda: not dispatcher.running)
            await self._until(lambda: leasing.done() or self._lease is None or self._passed(poll_deadline))
            leasing.cancel()
            flush_deadline = self._loop.time() + _FLUSH
            await self._until(
                lambda: not dispatcher.outbox.unconfirmed or sending.done() or self._passed(flush_deadline)
            )
            await self._until(lambda: not dispatcher.events.backlog or self._passed(flush_deadline))
        finally:
            for task in tasks:
                task.cancel()
            ended = await asyncio.gather(*tasks, return_exceptions=True)
            dispatcher.close()
        if dispatcher.outbox.unconfirmed:
            LOG.warning("some jobs may run again, because no broker confirmed their outcome")
        for error in ended:
            if isinstance(error, Exception):
                raise error
        LOG.info("stopped queue=%s", self._queue.name)

    def _passed(self, deadline: float | None) -> bool:
        return deadline is not None and self._loop.time() >= deadline

    async def _until(self, condition: Callable[[], bool]) -> None:
        while not condition():
            await asyncio.sleep(_TICK / 4)

    async def _tick(self) -> None:
        while True:
            await asyncio.sleep(min(_TICK, (self._lease or _POLL) / 12))
            self._dispatcher.tick()

    async def _lease_jobs(self) -> None:
        obstacle: type[GqError] | None = None
        while self._drain_deadline is None:
            try:
                await self._poll(self._lease or await self._connect())
            except (NotFoundError, TlsError, TokenError, UnavailableError) as error:
                if self._is_fatal(error):
                    raise
                if obstacle is not type(error):
                    LOG.warning("waiting until jobs can be leased queue=%s cause=%s", self._queue.name, error)
                obstacle = type(error)
                self._lease = None
                await asyncio.sleep(max(_OUTAGE_PAUSE, error.retry_after if isinstance(error, UnavailableError) else 0))
            else:
                if obstacle:
                    LOG.info("leasing jobs again queue=%s", self._queue.name)
                obstacle = None

    def _is_fatal(self, error: GqError) -> bool:
        if isinstance(error, NotFoundError):
            return error.name not in MISSING
        return isinstance(error, ProxyError | TlsError | TokenError) and not self._connected_once

    async def _connect(self) -> float:
        """Returns the queue's lease duration."""
        queue = await self._queue.send_creating(Request("GET", self._queue.path, retry_timeout=_POLL))
        if not queue["jobs"]:
            name = self._queue.name
            raise GqError(f"Queue {name} is not a job queue. Convert it with: gq-admin alter-queue {name} --jobs")
        if not self._connected_once:
            identity = self._identity
            LOG.info("ready queue=%s worker=%s types=%s", self._queue.name, identity["worker"], identity["types"])
        self._connected_once = True
        lease: float = queue["settings"]["lease_ms"] / 1000
        self._lease = lease
        return lease

    async def _poll(self, lease: float) -> None:
        dispatcher = self._dispatcher
        while not (wanted := dispatcher.wanted()) and self._drain_deadline is None:
            dispatcher.changed.clear()
            await dispatcher.changed.wait()
        if self._drain_deadline is not None:
            return
        wait = min(_POLL, lease / 3)
        body = to_json({**self._identity, "max": wanted, "wait_ms": int(wait * 1000)})
        requested_at = self._loop.time()
        response = await self._queue.transport.send(
            Request("POST", f"{self._queue.path}/leases", body, wait=wait, retry_timeout=_POLL)
        )
        received_at = self._loop.time()
        leases = [Lease(Job(item, self._queue.name), item, requested_at, received_at) for item in response["items"]]
        if leases:
            self._lease = leases[-1].duration_ms / 1000
        dispatcher.receive(leases)
