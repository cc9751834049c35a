"""What a handler sees of its job."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property
from typing import Any

from ._codec import Duration, Json, seconds, shorten, stored_bytes
from ._models import BatchResult, batch_result
from ._threads import Latch
from ._values import FORMAT_HEADER, decode

_PROGRESS_MAX = 500


class Job:
    """One attempt at a job. The worker passes it to a handler that has a second parameter. Thread-safe."""

    def __init__(self, lease: Json, queue: str = "") -> None:
        self.queue = queue
        self.id: str = lease.get("job_id", "")
        self.type: str = lease.get("type", "")
        self.attempt: int = lease["attempt"]
        """Starts at 1."""
        self.batch: str | None = lease.get("batch")
        """The batch that counts this job."""
        self.batch_result: BatchResult | None = batch_result(lease["batch_result"]) if "batch_result" in lease else None
        """For a completion job, how the jobs of its batch ended."""
        self._fields = lease
        self._record: Json = lease["record"]
        self._progress = ""
        self._cancelled = Latch()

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

    def __repr__(self) -> str:
        return f"Job(type={self.type!r}, id={self.id!r}, attempt={self.attempt})"
