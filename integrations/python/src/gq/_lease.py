"""The worker's view of one lease."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Sequence

from ._codec import Json
from ._job import Job
from ._outcomes import Outcome

_TRUST = 0.25
"""How long a job may wait in the worker before the broker has to confirm that it was not cancelled."""


class Lease:
    """Times are those of the event loop. Expiry counts from the request, because the grant cannot be earlier."""

    def __init__(self, job: Job, fields: Json, requested_at: float, received_at: float) -> None:
        self.id: str = fields["lease"]
        self.job = job
        record = fields["record"]
        self.identity = (
            (job.id, record.get("key", {}).get("data")) if job.id else (record["partition"], record["offset"])
        )
        """The same for all attempts of a job."""
        self.duration_ms: int = fields["lease_ms"]
        self.timeout: float = fields.get("timeout_ms", 0) / 1000
        self.suspect: bool = fields["isolation"] != "none"
        self.exclusive: bool = fields["isolation"] == "exclusive"
        self.size: int = record.get("value", {}).get("size", 0)
        for step in fields.get("steps", ()):
            self.size += len(step.get("value", ""))
        self.received_at = received_at
        self.started_at: float | None = None
        """When the job was given a slot."""
        self.called_at: float | None = None
        """When its handler was called, which waits for a thread, a child process or the application's event loop."""
        self.in_child = False
        self.trace: Sequence[str] = ()
        """Where its handler was in the child process when it was interrupted."""
        self.verdict: Callable[[], Outcome] | None = None
        """The outcome to report once its child process is dead."""
        self.timer: asyncio.TimerHandle | None = None
        self.open = True
        """False once the attempt has an outcome, or the lease is lost."""
        self.announced = False
        """Whether the listeners were notified of the start."""
        self.renewing = False
        self.settling = False
        self._renewed_at = requested_at
        self._confirmed_at = received_at
        self._progress_sent = ""
        self._unclaimed = [True]

    def claim(self) -> bool:
        """Returns True once: to the thread that calls the handler, or to the one that prevents this."""
        try:
            return self._unclaimed.pop()
        except IndexError:
            return False

    def may_start(self, now: float) -> bool:
        return now - self._confirmed_at <= _TRUST and self._used(now) < 0.9

    def expired(self, now: float) -> bool:
        return self._used(now) >= 1

    def renewal_due(self, now: float) -> bool:
        return self._used(now) >= 1 / 3 or self.job._progress != self._progress_sent

    def extension(self) -> Json:
        """Names the duration, because the queue's may have been shortened since the grant."""
        self._progress_sent = self.job._progress
        return {"extend": {"lease_ms": self.duration_ms, "progress": self._progress_sent}}

    def renewed(self, requested_at: float, now: float) -> None:
        self._renewed_at = requested_at
        self._confirmed_at = now

    def _used(self, now: float) -> float:
        return (now - self._renewed_at) * 1000 / self.duration_ms
