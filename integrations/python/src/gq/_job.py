"""What a handler sees of its job."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable, Mapping
from functools import cached_property
from typing import Any, TypeVar, cast, overload

from ._blocking import JobHandle, run_to_end
from ._client import AsyncJobHandle
from ._codec import Duration, Json, seconds, shorten, stored_bytes
from ._errors import GqError
from ._models import BatchResult, ChildrenResult, NewJob, batch_result
from ._steps import Steps
from ._threads import Latch
from ._values import FORMAT_HEADER, decode

T = TypeVar("T")

_PROGRESS_MAX = 500


class Job:
    """One attempt at a job. The worker passes it to a handler that has a second parameter. Thread-safe.

    After a failure, a crash or a wait, the handler runs again from its start, and the steps that have ended return what
    they stored. A method that has to wait raises Waiting, and once the job is `cancelled`, asyncio.CancelledError.
    """

    def __init__(self, lease: Json, queue: str = "") -> None:
        self.queue = queue
        self.id: str = lease.get("job_id", "")
        self.type: str = lease.get("type", "")
        self.attempt: int = lease["attempt"]
        """Starts at 1, and again with every new step."""
        self.batch: str | None = lease.get("batch")
        """The batch that counts this job."""
        self.batch_result: BatchResult | None = batch_result(lease["batch_result"]) if "batch_result" in lease else None
        """For a completion job, how the jobs of its batch ended."""
        self._fields = lease
        self._record: Json = lease["record"]
        self._progress = ""
        self._cancelled = Latch()
        self._steps: Steps | None = None

    @property
    def key(self) -> str:
        return stored_bytes(self._record.get("key")).decode(errors="replace")

    @property
    def raw_payload(self) -> bytes:
        return stored_bytes(self._record.get("value"))

    @property
    def payload(self) -> Any:
        """Raises ValueError if the payload does not have the format that was recorded for it."""
        format = None
        for header in self._record["headers"]:
            if header["name"] == FORMAT_HEADER and "value" in header:
                format = header["value"]["data"]
        return decode(stored_bytes(self._record.get("value")), format)

    @cached_property
    def headers(self) -> Mapping[str, str]:
        """The headers that were set at enqueue, such as traceparent."""
        return {
            header["name"]: stored_bytes(header.get("value")).decode(errors="replace")
            for header in self._record["headers"]
            if not header["name"].startswith("gq-")
        }

    def progress(self, text: str) -> None:
        """Shows up to 500 characters in the job's status. It does not block: the worker sends the latest text."""
        self._progress = shorten(str(text), _PROGRESS_MAX, head=_PROGRESS_MAX - 1)

    @property
    def cancelled(self) -> bool:
        """Whether the handler should return: after a cancellation, a lost lease, its timeout or the drain timeout."""
        return self._cancelled.is_set

    def wait_cancelled(self, timeout: Duration) -> bool:
        """Sleeps until the job is cancelled or the timeout expires, and returns `cancelled`. For blocking handlers."""
        return self._cancelled.wait(seconds("timeout", timeout))

    def step(self, name: str, function: Callable[[], T]) -> T:
        """Returns the stored value of the step, or else calls the function and stores what it returns.

        The value is always decoded from JSON, so a tuple is returned as a list. If the attempt ends before the value is
        stored, the function runs again.
        """
        return cast(T, run_to_end(self._open_steps().step(name, function, blocking=True)))

    @overload
    async def step_async(self, name: str, function: Callable[[], Awaitable[T]]) -> T: ...
    @overload
    async def step_async(self, name: str, function: Callable[[], T]) -> T: ...
    async def step_async(self, name: str, function: Callable[[], object]) -> Any:
        """Works like step, for asyncio. It awaits what the function returns, if that is awaitable."""
        return await self._open_steps().step(name, function, blocking=False)

    def sleep(self, name: str, seconds: Duration) -> None:
        """Continues after this time, for which the job holds no worker."""
        run_to_end(self._open_steps().wait("sleep", name, seconds, None, blocking=True))

    async def sleep_async(self, name: str, seconds: Duration) -> None:
        """Works like sleep, for asyncio."""
        await self._open_steps().wait("sleep", name, seconds, None, blocking=False)

    def wait_for(self, name: str, timeout: Duration, default: object = None) -> Any:
        """Returns the value of the signal, or `default` after the timeout. Meanwhile the job holds no worker."""
        return run_to_end(self._open_steps().wait("signal", name, timeout, default, blocking=True))

    async def wait_for_async(self, name: str, timeout: Duration, default: object = None) -> Any:
        """Works like wait_for, for asyncio."""
        return await self._open_steps().wait("signal", name, timeout, default, blocking=False)

    def children(self, name: str, jobs: Iterable[NewJob]) -> ChildrenResult[JobHandle[Any]]:
        """Enqueues the jobs into this queue with new ids, and returns once all have ended in any state.

        Meanwhile the job holds no worker. Every run of the handler must pass the same jobs in the same order.
        """
        return run_to_end(self._open_steps().children(name, jobs, blocking=True))

    async def children_async(self, name: str, jobs: Iterable[NewJob]) -> ChildrenResult[AsyncJobHandle[Any]]:
        """Works like children, for asyncio."""
        return await self._open_steps().children(name, jobs, blocking=False)

    def checkpoint(self, name: str, default: object = None) -> Any:
        """Returns the last value that any attempt has set, or `default`. It does not block."""
        return self._open_steps().checkpoint(name, default)

    def set_checkpoint(self, name: str, value: object) -> None:
        """Replaces the value of a checkpoint, such as the cursor of a long loop, and returns once it is stored."""
        run_to_end(self._open_steps().set_checkpoint(name, value, blocking=True))

    async def set_checkpoint_async(self, name: str, value: object) -> None:
        """Works like set_checkpoint, for asyncio."""
        await self._open_steps().set_checkpoint(name, value, blocking=False)

    def _open_steps(self) -> Steps:
        if (steps := self._steps) is None:
            raise GqError("A job's steps can be used only while its handler or middleware runs.")
        return steps

    def __repr__(self) -> str:
        return f"Job(type={self.type!r}, id={self.id!r}, attempt={self.attempt})"
