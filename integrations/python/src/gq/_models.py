"""The values that clients send and return."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field
from datetime import datetime, timedelta
from typing import Any, Generic, Literal, TypeAlias, TypedDict, TypeVar
from uuid import UUID

from ._codec import (
    Duration,
    Json,
    delays_millis,
    epoch_millis,
    instant,
    millis,
    millis_up_to_a_year,
    present,
    span,
    stored_bytes,
)
from ._values import Values, decode

JobState: TypeAlias = Literal["scheduled", "pending", "in_flight", "completed", "dead", "cancelled", "ended"]
StepKind: TypeAlias = Literal["step", "checkpoint", "sleep", "signal", "children"]
StepState: TypeAlias = Literal["starting", "waiting", "completed", "timed_out"]

H = TypeVar("H")


class JobOptions(TypedDict, total=False):
    """The keyword arguments of NewJob, which every way to enqueue a job accepts."""

    id: str | UUID | None
    key: str | UUID | None
    delay: Duration | None
    run_at: datetime | None
    timeout: Duration | None
    max_attempts: int | None
    priority: int | None
    tags: Sequence[str] | None
    headers: Mapping[str, str] | None
    batch: str | UUID | None
    replace: bool | None
    backoff: Duration | Sequence[Duration] | None
    ttl: Duration | None
    debounce: Duration | None
    debounce_max: Duration | None


@dataclass(frozen=True, slots=True)
class NewJob:
    """A job to enqueue or schedule. The payload is a JSON value or bytes; durations are seconds or timedeltas."""

    type: str
    payload: object = None
    _: KW_ONLY
    id: str | UUID | None = None
    key: str | UUID | None = None
    delay: Duration | None = None
    run_at: datetime | None = None
    timeout: Duration | None = None
    max_attempts: int | None = None
    priority: int | None = None
    tags: Sequence[str] | None = None
    headers: Mapping[str, str] | None = None
    batch: str | UUID | None = None
    replace: bool | None = None
    backoff: Duration | Sequence[Duration] | None = None
    ttl: Duration | None = None
    debounce: Duration | None = None
    debounce_max: Duration | None = None


def name_of(name: str | UUID | None) -> str | None:
    return str(name) if isinstance(name, UUID) else name


def job_fields(job: NewJob, values: Values) -> Json:
    if isinstance(job.tags, str):
        raise TypeError(f"tags: {job.tags!r} (expected: a list of strings)")
    fields = {
        "type": job.type,
        "id": name_of(job.id),
        "key": name_of(job.key),
        "delay_ms": millis("delay", job.delay),
        "run_at_ms": epoch_millis("run_at", job.run_at),
        "timeout_ms": millis("timeout", job.timeout),
        "max_attempts": job.max_attempts,
        "priority": job.priority,
        "tags": list(job.tags) if job.tags else None,
        "headers": dict(job.headers) if job.headers else None,
        "batch": name_of(job.batch),
        "replace": job.replace,
        "backoff_ms": delays_millis("backoff", job.backoff),
        "ttl_ms": millis("ttl", job.ttl),
    }
    if fields["ttl_ms"] == 0:  # A broker would take it for no limit.
        raise ValueError(f"ttl: {job.ttl} (expected: a positive duration, or None for no limit)")
    if job.debounce is not None or job.debounce_max is not None:
        fields |= _debounce_fields(job)
    return present(fields) | values.payload_fields(job.payload)


def _debounce_fields(job: NewJob) -> Json:
    if job.debounce is None:
        raise ValueError("The option debounce_max needs debounce.")
    if not job.key:
        raise ValueError("A debounced job needs a key, which names its series.")
    if job.delay or job.run_at:
        raise ValueError("A debounced job can have no delay or run_at.")
    wait_ms = millis_up_to_a_year("debounce", job.debounce)
    max_ms = None if job.debounce_max is None else millis_up_to_a_year("debounce_max", job.debounce_max)
    if max_ms is not None and max_ms < wait_ms:
        raise ValueError(f"debounce_max: {job.debounce_max} (expected: >= debounce, which is {job.debounce})")
    return {"debounce_ms": wait_ms, "debounce_max_ms": max_ms}


@dataclass(frozen=True, slots=True)
class Attempt:
    """An attempt that has ended. `text` is the cause of its failure, or the result."""

    ended_at: datetime | None
    worker: str
    text: str


@dataclass(frozen=True, slots=True)
class Step:
    """Something that a job's handler has done or waits for. Its kind and name identify it within the job."""

    kind: StepKind
    name: str
    state: StepState
    started_at: datetime | None = field(repr=False)
    ended_at: datetime | None = field(repr=False)
    until: datetime | None = field(repr=False)
    """Approximately when a sleep or the wait for a signal ends, while it is waiting."""
    batch: str | None = field(repr=False)
    """The batch of children."""
    batch_result: BatchResult | None = field(repr=False)
    """How the children ended, once the step has completed."""
    raw_value: bytes = field(repr=False)
    value_format: str | None = field(repr=False)

    @property
    def value(self) -> Any:
        return decode(self.raw_value, self.value_format)


def step(fields: Json) -> Step:
    return Step(
        kind=fields["kind"],
        name=fields["name"],
        state=fields["state"],
        started_at=instant(fields["started_ms"]),
        ended_at=instant(fields.get("ended_ms")),
        until=instant(fields.get("until_ms")),
        batch=fields.get("batch"),
        batch_result=batch_result(fields["batch_result"]) if "batch_result" in fields else None,
        raw_value=fields.get("value", "").encode(),
        value_format=fields.get("value_format"),
    )


@dataclass(frozen=True, slots=True)
class JobStatus:
    """What the queue knows about a job. Lists omit the payload, the steps, and the options from `tags` on."""

    id: str
    key: str
    type: str
    state: JobState
    priority: int
    attempts: int
    worker: str | None
    progress: str | None
    batch: str | None
    enqueued_at: datetime | None
    started_at: datetime | None
    ended_at: datetime | None
    due_at: datetime | None
    """The end of its delay, backoff, debouncing or wait. None for a job that waits for a batch."""
    result_dropped: bool
    history: Sequence[Attempt] = field(repr=False)
    raw_payload: bytes = field(repr=False)
    raw_result: bytes = field(repr=False)
    result_dropped_reason: str | None = None
    payload_format: str | None = field(default=None, repr=False)
    """text, json or bytes. None if it was not recorded."""
    result_format: str | None = field(default=None, repr=False)
    tags: Sequence[str] = field(default=(), repr=False)
    headers: Mapping[str, str] = field(default_factory=dict, repr=False)
    timeout: timedelta | None = field(default=None, repr=False)
    max_attempts: int | None = field(default=None, repr=False)
    backoff: Sequence[timedelta] = field(default=(), repr=False)
    ttl: timedelta | None = field(default=None, repr=False)
    debounce: timedelta | None = field(default=None, repr=False)
    debounce_max: timedelta | None = field(default=None, repr=False)
    steps: Sequence[Step] = field(default=(), repr=False)
    """In the order in which they were first stored."""
    waiting_for: Step | None = None
    """The step that a scheduled job waits for."""
    superseded_by: str | None = None
    """For a debounced job that was cancelled, the id of the later job with the same key that runs in its place."""

    @property
    def ended(self) -> bool:
        return self.state not in ("scheduled", "pending", "in_flight")

    @property
    def payload(self) -> Any:
        return decode(self.raw_payload, self.payload_format)

    @property
    def result(self) -> Any:
        return decode(self.raw_result, self.result_format)


def job_status(fields: Json) -> JobStatus:
    return JobStatus(
        id=fields["id"],
        key=fields["key"],
        type=fields["type"],
        state=fields["state"],
        priority=fields["priority"],
        attempts=fields["attempts"],
        worker=fields.get("worker"),
        progress=fields.get("progress"),
        batch=fields.get("batch"),
        enqueued_at=instant(fields.get("enqueued_ms")),
        started_at=instant(fields.get("started_ms")),
        ended_at=instant(fields.get("ended_ms")),
        due_at=instant(fields.get("retry_at_ms", fields.get("due_ms"))),
        result_dropped=fields.get("result_dropped", False),
        history=[Attempt(instant(each["ended_ms"]), each["worker"], each["text"]) for each in fields["history"]],
        raw_payload=stored_bytes(fields.get("payload")),
        raw_result=fields.get("result", "").encode(),
        result_dropped_reason=fields.get("result_dropped_reason"),
        payload_format=fields.get("payload_format"),
        result_format=fields.get("result_format"),
        tags=fields.get("tags", []),
        headers=fields.get("headers", {}),
        timeout=span(fields.get("timeout_ms")),
        max_attempts=fields.get("max_attempts"),
        backoff=[timedelta(milliseconds=each) for each in fields.get("backoff_ms", ())],
        ttl=span(fields.get("ttl_ms")),
        debounce=span(fields.get("debounce_ms")),
        debounce_max=span(fields.get("debounce_max_ms")),
        steps=[*map(step, fields.get("steps", ()))],
        waiting_for=step(fields["waiting_for"]) if "waiting_for" in fields else None,
        superseded_by=fields.get("superseded_by"),
    )


@dataclass(frozen=True, slots=True)
class BatchResult:
    """How the jobs of a batch ended."""

    batch: str
    completed: int
    dead: int
    cancelled: int


def batch_result(fields: Json) -> BatchResult:
    return BatchResult(fields["batch"], fields["completed"], fields["dead"], fields["cancelled"])


@dataclass(frozen=True, slots=True)
class ChildrenResult(BatchResult, Generic[H]):
    """How the children of a job ended. `jobs` has their handles, in the order in which they were passed."""

    jobs: Sequence[H] = field(repr=False)


@dataclass(frozen=True, slots=True)
class BatchStatus:
    """The current counts of a batch. `completion` is None until the batch is sealed."""

    name: str
    open: int
    completed: int
    dead: int
    cancelled: int
    completion: JobStatus | None


def batch_status(fields: Json) -> BatchStatus:
    completion = job_status(fields["completion"]) if "completion" in fields else None
    return BatchStatus(
        fields["name"], fields["open"], fields["completed"], fields["dead"], fields["cancelled"], completion
    )


@dataclass(frozen=True, slots=True)
class Schedule:
    """A named schedule. `next_at` is None while it is paused."""

    name: str
    type: str
    cron: str | None
    zone: str | None
    every: timedelta | None
    paused: bool
    skip_if_open: bool
    next_at: datetime | None
    last_fired_at: datetime | None
    last_skipped_at: datetime | None
    last_job_id: str | None


def schedule(fields: Json) -> Schedule:
    return Schedule(
        name=fields["name"],
        type=fields.get("job_type", ""),
        cron=fields.get("cron"),
        zone=fields.get("zone"),
        every=span(fields.get("every_ms")),
        paused=fields.get("paused", False),
        skip_if_open=fields.get("skip_if_open", False),
        next_at=instant(fields["due_ms"]),
        last_fired_at=instant(fields.get("last_fired_ms")),
        last_skipped_at=instant(fields.get("last_skipped_ms")),
        last_job_id=fields.get("last_job_id"),
    )
