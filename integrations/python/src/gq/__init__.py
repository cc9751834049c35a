"""Background jobs on the gq message broker. Start with App."""

__version__ = "0.5.0"

from ._app import App, Handler
from ._blocking import Client, JobHandle
from ._client import AsyncClient, AsyncJobHandle
from ._errors import (
    BrokerError,
    GqError,
    JobCancelledError,
    JobError,
    JobFailedError,
    JobTypeConflictError,
    NotFoundError,
    PermanentError,
    ResultDroppedError,
    ResultTimeoutError,
    RetryError,
    Snooze,
    TlsError,
    TokenError,
    UnavailableError,
    Waiting,
)
from ._grant import ClientCredentialsGrant
from ._hooks import EventName, Middleware
from ._job import Job
from ._models import (
    Attempt,
    BatchResult,
    BatchStatus,
    ChildrenResult,
    JobOptions,
    JobState,
    JobStatus,
    NewJob,
    Schedule,
    Step,
    StepKind,
    StepState,
)
from ._queue_models import JobCounts, QueueOptions, QueueSettings
from ._settings import ClientOptions
from ._worker import Worker

__all__ = [
    "App",
    "AsyncClient",
    "AsyncJobHandle",
    "Attempt",
    "BatchResult",
    "BatchStatus",
    "BrokerError",
    "ChildrenResult",
    "Client",
    "ClientCredentialsGrant",
    "ClientOptions",
    "EventName",
    "GqError",
    "Handler",
    "Job",
    "JobCancelledError",
    "JobCounts",
    "JobError",
    "JobFailedError",
    "JobHandle",
    "JobOptions",
    "JobState",
    "JobStatus",
    "JobTypeConflictError",
    "Middleware",
    "NewJob",
    "NotFoundError",
    "PermanentError",
    "QueueOptions",
    "QueueSettings",
    "ResultDroppedError",
    "ResultTimeoutError",
    "RetryError",
    "Schedule",
    "Snooze",
    "Step",
    "StepKind",
    "StepState",
    "TlsError",
    "TokenError",
    "UnavailableError",
    "Waiting",
    "Worker",
]
