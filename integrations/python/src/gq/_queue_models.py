"""The settings and counts of a queue."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, TypedDict, cast

from ._codec import Duration, Json, delays_millis, millis


class QueueOptions(TypedDict, total=False):
    """The keyword arguments of configure. None removes a limit."""

    lease: Duration
    max_attempts: int
    retry_first: Duration
    retry_max: Duration
    backoff: Duration | Sequence[Duration] | None
    hold: Duration | None
    running_max: int | None
    rate: str | None
    key_running_max: int | None
    key_rate: str | None


@dataclass(frozen=True, slots=True)
class QueueSettings:
    """How a queue delivers its jobs. A limit that is not set is None."""

    lease: timedelta
    max_attempts: int
    retry_first: timedelta
    retry_max: timedelta
    backoff: Sequence[timedelta]
    """The delay after each failure, of which the last repeats. If empty, it doubles from retry_first to retry_max."""
    hold: timedelta | None
    running_max: int | None
    rate: str | None
    key_running_max: int | None
    key_rate: str | None
    paused: bool


@dataclass(frozen=True, slots=True)
class JobCounts:
    """The number of jobs in each state. `completed` counts since the queue was created."""

    scheduled: int
    pending: int
    in_flight: int
    completed: int
    dead: int
    cancelled: int


def settings_fields(options: QueueOptions) -> Json:
    fields: Json = {}
    for name, value in cast(dict[str, Any], options).items():
        if name not in QueueOptions.__annotations__:
            raise TypeError(f"queue setting: {name} (expected: one of {', '.join(QueueOptions.__annotations__)})")
        if value is None and name in ("lease", "max_attempts", "retry_first", "retry_max"):
            raise TypeError(f"{name}: None (expected: a value, because this setting cannot be removed)")
        if name == "backoff":
            fields["retry_ms"] = delays_millis(name, value) or []
        elif name in ("lease", "retry_first", "retry_max", "hold"):
            fields[f"{name}_ms"] = millis(name, value) or 0
        else:
            fields[name] = value or ("" if name.endswith("rate") else 0)
    return fields


def queue_settings(fields: Json) -> QueueSettings:
    return QueueSettings(
        lease=timedelta(milliseconds=fields["lease_ms"]),
        max_attempts=fields["max_attempts"],
        retry_first=timedelta(milliseconds=fields["retry_first_ms"]),
        retry_max=timedelta(milliseconds=fields["retry_max_ms"]),
        backoff=[timedelta(milliseconds=each) for each in fields["retry_ms"]],
        hold=timedelta(milliseconds=fields["hold_ms"]) or None,
        running_max=fields["running_max"] or None,
        rate=fields["rate"] or None,
        key_running_max=fields["key_running_max"] or None,
        key_rate=fields["key_rate"] or None,
        paused=fields["paused"],
    )


def job_counts(depth: Json) -> JobCounts:
    return JobCounts(
        scheduled=depth["delayed"] + depth["retrying"],
        pending=depth["ready"],
        in_flight=depth["leased"],
        completed=depth["acknowledged"],
        dead=depth["dead"],
        cancelled=depth["cancelled"],
    )
