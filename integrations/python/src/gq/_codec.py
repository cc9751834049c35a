"""Converts between Python values and the fields of the REST API."""

from __future__ import annotations

import base64
import json
import math
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime, timedelta, timezone
from typing import Any, TypeAlias

Json: TypeAlias = dict[str, Any]
Duration: TypeAlias = float | timedelta

ITEMS_MAX = 1_000
"""The most jobs, leases or settlements in one request."""
BODY_BYTES = 2 << 20
"""The size at which bulk requests are split: half of what every broker accepts."""
RESULT_BYTES_MAX = 64 << 10
STEP_BYTES_MAX = 64 << 10
_YEAR = timedelta(days=366)

# Brokers mark what waits indefinitely with a time in the year 9999.
_NEVER_MS = datetime(9999, 1, 1, tzinfo=timezone.utc).timestamp() * 1000


_ENCODER = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"))


def to_json(value: object) -> bytes:
    # A lone surrogate has no UTF-8 form, and its backslash escape is also its JSON escape.
    return _ENCODER.encode(value).encode(errors="backslashreplace")


def items_body(items: Iterable[bytes]) -> bytes:
    return b'{"items":[%b]}' % b",".join(items)


def stored_bytes(field: Json | None) -> bytes:
    if field is None:
        return b""
    data: str = field["data"]
    return base64.b64decode(data) if field["encoding"] == "base64" else data.encode()


def seconds(name: str, duration: Duration) -> float:
    value = duration.total_seconds() if isinstance(duration, timedelta) else duration
    if not 0 <= value < math.inf:
        raise ValueError(f"{name}: {duration} (expected: a finite duration that is not negative)")
    return value


def millis(name: str, duration: Duration | None) -> int | None:
    return None if duration is None else math.ceil(round(seconds(name, duration) * 1000, 3))


def millis_up_to_a_year(name: str, duration: Duration) -> int:
    if not isinstance(duration, int | float | timedelta):
        raise TypeError(f"{name}: {duration!r} (expected: seconds or a timedelta)")
    if seconds(name, duration) > _YEAR.total_seconds():
        raise ValueError(f"{name}: {duration} (expected: at most {_YEAR.days} days)")
    return millis(name, duration) or 0


def delays_millis(name: str, delays: Duration | Sequence[Duration] | None) -> list[int | None] | None:
    if isinstance(delays, str):
        raise TypeError(f"{name}: {delays!r} (expected: a duration or a list of durations)")
    if delays is None:
        return None
    return [millis(name, delay) for delay in (delays if isinstance(delays, Sequence) else [delays])] or None


def span(milliseconds: int | None) -> timedelta | None:
    return None if milliseconds is None else timedelta(milliseconds=milliseconds)


def epoch_millis(name: str, time: datetime | None) -> int | None:
    if time is None:
        return None
    if time.utcoffset() is None:
        raise ValueError(f"{name}: {time} (expected: a datetime with a time zone)")
    return math.ceil(time.timestamp() * 1000)


def instant(epoch_ms: int | None) -> datetime | None:
    return None if epoch_ms is None or epoch_ms >= _NEVER_MS else datetime.fromtimestamp(epoch_ms / 1000, timezone.utc)


def present(fields: Mapping[str, object]) -> Json:
    return {name: value for name, value in fields.items() if value is not None}


def shorten(text: str, length_max: int, *, head: int) -> str:
    """Cuts text after its first `head` characters to fit a broker's limit, which counts UTF-16 code units."""
    units = text.encode(errors="backslashreplace").decode().encode("utf-16-le")
    if len(units) <= 2 * length_max:
        return units.decode("utf-16-le")
    tail = units[len(units) - 2 * (length_max - head - 1) :]
    return units[: 2 * head].decode("utf-16-le", "ignore") + "…" + tail.decode("utf-16-le", "ignore")
