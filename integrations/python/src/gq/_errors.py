"""The exceptions that the package raises, and those that handlers raise."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from ._models import JobStatus, Step

_DELAY_MAX = timedelta(days=365)


class GqError(Exception):
    """The base class of the errors that clients and workers raise."""


class BrokerError(GqError):
    """A broker rejected the request. `name` and `code` identify the error, such as UNAUTHORIZED and GQ-1501."""

    def __init__(self, code: str, name: str, detail: str) -> None:
        super().__init__(code, name, detail)
        self.code = code
        self.name = name
        self.detail = detail

    def __str__(self) -> str:
        return f"{self.code} {self.name}: {self.detail}"


class NotFoundError(BrokerError):
    """The queue, job, batch or schedule does not exist."""


class UnavailableError(GqError):
    """No broker served the request in time. It may have taken effect."""

    retry_after: float = 0
    """The seconds that the brokers asked the client to wait."""


class ProxyError(UnavailableError):
    """A proxy, or a server that is no broker, rejected the request with a status that a retry does not change."""

    status: int = 0


class TlsError(GqError):
    """The TLS handshake failed with every broker."""


class TokenError(GqError):
    """The identity provider rejected the request for a token. Raise it in a token function if no retry can help."""


class JobTypeConflictError(GqError):
    """A job was not enqueued, because the queue knows its key and id as a job of `known_type`."""

    def __init__(self, id: str, type: str, known_type: str) -> None:
        super().__init__(id, type, known_type)
        self.id = id
        self.type = type
        self.known_type = known_type
        self.handles: list[Any] = []
        """After enqueue_many, the handle of each job in order, or its JobTypeConflictError."""

    def __str__(self) -> str:
        return (
            f"The job of type {self.type!r} was not enqueued, because its id {self.id!r} belongs to a job of type "
            f"{self.known_type!r}. Give each type its own ids, such as {f'{self.type}-{self.id}'!r}."
        )


class JobError(GqError):
    """A job has no result to return. `status` is its last known status."""

    def __init__(self, message: str, status: JobStatus) -> None:
        super().__init__(message, status)
        self.status = status

    def __str__(self) -> str:
        return str(self.args[0])


class JobFailedError(JobError):
    """The job is dead. The message contains the cause of its last failure."""


class JobCancelledError(JobError):
    """The job was cancelled."""


class ResultDroppedError(JobError):
    """The job has ended, but its result was not stored."""


class ResultTimeoutError(GqError, TimeoutError):
    """The job did not end in time. It is not cancelled."""


class UnavailableUntilTimeoutError(ResultTimeoutError, UnavailableError):
    """The wait for a job reached its timeout, and no broker responded to the last request."""


class PermanentError(Exception):
    """Raise it in a handler to make the job dead without further attempts."""


class RetryError(Exception):
    """Raise it in a handler to fail the attempt, and to retry after `delay` seconds instead of the queue's backoff."""

    def __init__(self, message: str, delay: float | timedelta) -> None:
        super().__init__(message, delay)
        self.delay = _checked(delay)

    def __str__(self) -> str:
        return str(self.args[0])


class Snooze(Exception):
    """Raise it in a handler to run the job again after `delay` seconds, without using an attempt."""

    def __init__(self, delay: float | timedelta) -> None:
        super().__init__(delay)
        self.delay = _checked(delay)


class Waiting(BaseException):
    """Unwinds a handler whose job waits for `step`. It is no error, and the job waits even if it is caught."""

    def __init__(self, step: Step) -> None:
        super().__init__(step)
        self.step = step

    def __str__(self) -> str:
        return f"The job waits for the {self.step.kind} {self.step.name!r}."


def _checked(delay: float | timedelta) -> timedelta:
    duration = delay if isinstance(delay, timedelta) else timedelta(seconds=delay)
    if not timedelta(0) <= duration <= _DELAY_MAX:
        raise ValueError(f"delay: {delay} (expected: 0 to {_DELAY_MAX.days} days)")
    return duration
