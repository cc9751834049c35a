"""The steps of one job in memory, with a broker's rules and limits."""

from __future__ import annotations

import uuid
from collections.abc import Iterator

from ._codec import STEP_BYTES_MAX, Json
from ._errors import BrokerError

_STEPS_MAX = 1_000
_JOB_BYTES_MAX = 1 << 20


class StepTable:
    """Its steps have the REST API's fields. A change that is rejected raises BrokerError."""

    def __init__(self) -> None:
        self._steps: dict[tuple[str, str], Json] = {}
        self._bytes = 0

    def __len__(self) -> int:
        return len(self._steps)

    def copies(self) -> list[Json]:
        return [*map(dict, self._steps.values())]

    def find(self, kind: str, name: str) -> Json | None:
        return self._steps.get((kind, name))

    def waiting(self, kind: str) -> Iterator[Json]:
        return (step for step in self._steps.values() if step["kind"] == kind and step["state"] == "waiting")

    def save(self, fields: Json, now_ms: int) -> Json:
        """Returns the step as it is stored."""
        kind, name = fields["kind"], fields["name"]
        step = self.find(kind, name)
        if kind == "checkpoint" or (kind == "step" and not step):
            return self.complete(kind, name, fields.get("value", ""), now_ms, fields.get("duration_ms", 0))
        if not step and kind == "children":
            step = self._add(kind, name, now_ms, state="starting", batch=uuid.uuid4().hex)
        elif not step:
            step = self._add(kind, name, now_ms, state="waiting", until_ms=now_ms + fields["timeout_ms"])
            if not fields["timeout_ms"]:
                end_wait(step, now_ms)
        if step["state"] == "starting" and fields.get("enqueued"):
            step["state"] = "waiting"
        return step

    def complete(self, kind: str, name: str, value: str, now_ms: int, duration_ms: int = 0) -> Json:
        if (size := len(value.encode())) > STEP_BYTES_MAX:
            raise _exceeded(f"value of {kind} {name!r}: {size} bytes (expected: <= {STEP_BYTES_MAX})")
        step = self.find(kind, name)
        total = self._bytes + size - len((step or {}).get("value", "").encode())
        if total > _JOB_BYTES_MAX:
            raise _full(kind, name)
        step = step or self._add(kind, name, now_ms - duration_ms)
        step.pop("until_ms", None)
        step |= {"state": "completed", "value": value, "ended_ms": now_ms}
        self._bytes = total
        return step

    def _add(self, kind: str, name: str, started_ms: int, **fields: object) -> Json:
        if len(self._steps) == _STEPS_MAX:
            raise _full(kind, name)
        return self._steps.setdefault((kind, name), {"kind": kind, "name": name, "started_ms": started_ms, **fields})


def end_wait(step: Json, now_ms: int) -> None:
    """Completes a sleep or a wait for children, or lets the wait for a signal time out."""
    step.pop("until_ms", None)
    step |= {"state": "timed_out" if step["kind"] == "signal" else "completed", "ended_ms": now_ms}


def _full(kind: str, name: str) -> BrokerError:
    limits = f"a job has at most {_STEPS_MAX} steps, with {_JOB_BYTES_MAX} bytes of values in total"
    return _exceeded(f"The job cannot store {kind} {name!r}: {limits}.")


def _exceeded(detail: str) -> BrokerError:
    return BrokerError("GQ-1703", "STEP_LIMIT_EXCEEDED", detail)
