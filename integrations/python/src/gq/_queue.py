"""Sends the requests of one job queue, and creates the queue when it is first needed."""

from __future__ import annotations

import asyncio
import time

from ._codec import Json, to_json
from ._errors import BrokerError, NotFoundError
from ._log import LOG
from ._transport import Request, Transport, path

_PARTITIONS = 6
MISSING = ("UNKNOWN_QUEUE", "UNKNOWN_TOPIC")
# Other brokers learn of a new queue slightly later than the one that created it.
_METADATA_PAUSES = (0, 0.1, 0.4, 1.5)


class Queue:
    """Must be used on the I/O thread."""

    def __init__(self, name: str, transport: Transport) -> None:
        self.name = name
        self.path = path("queues", name)
        self.transport = transport

    async def send_creating(self, request: Request) -> Json:
        for pause in _METADATA_PAUSES:
            try:
                return await self.transport.send(request)
            except NotFoundError as error:
                if error.name not in MISSING or not self.transport.settings.create_queue:
                    raise
                await self._create(error, request.deadline)
            await asyncio.sleep(min(pause, request.deadline - time.monotonic()))
        return await self.transport.send(request)

    async def _create(self, missing: NotFoundError, deadline: float) -> None:
        try:
            await self._put({"jobs": True, "partitions": _PARTITIONS}, deadline)
        except BrokerError as error:
            if error.name == "TOPIC_EXISTS":
                await self._put({"jobs": True}, deadline)
                LOG.warning("the new queue skips the jobs that its topic already holds queue=%s", self.name)
            elif error.name == "UNAUTHORIZED":
                detail = f"Queue {self.name} does not exist, and this user may not create it: {error.detail}"
                raise NotFoundError(missing.code, missing.name, detail) from None
            else:
                raise

    async def _put(self, definition: Json, deadline: float) -> None:
        try:
            created = await self.transport.send(Request("PUT", self.path, to_json(definition), deadline=deadline))
            LOG.info("created job queue queue=%s partitions=%d", self.name, created["partitions"])
        except BrokerError as error:
            if error.name != "QUEUE_EXISTS":
                raise
