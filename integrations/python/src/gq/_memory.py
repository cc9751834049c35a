"""One job queue in memory, with the REST API's fields."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field

from ._codec import Json, present
from ._errors import BrokerError, NotFoundError
from ._values import FORMAT_HEADER

WORKER = "in-memory"
_OPTIONS = ("tags", "headers", "timeout_ms", "max_attempts", "backoff_ms", "ttl_ms")
_DEFAULT_SETTINGS: Json = {
    "lease_ms": 30_000,
    "max_attempts": 5,
    "retry_first_ms": 1_000,
    "retry_max_ms": 600_000,
    "retry_ms": [],
    "hold_ms": 0,
    "running_max": 0,
    "rate": "",
    "key_running_max": 0,
    "key_rate": "",
    "paused": False,
}


@dataclass(eq=False)
class StoredJob:
    fields: Json
    """As they were sent."""
    due_ms: int
    awaited_batch: str | None = None
    state: str = "pending"
    attempts: int = 0
    report: Json = field(default_factory=dict)
    """The fields of its status that attempts set."""
    history: list[Json] = field(default_factory=list)

    @property
    def id(self) -> str:
        return str(self.fields["id"])

    @property
    def key(self) -> str:
        return str(self.fields.get("key", self.id))

    @property
    def type(self) -> str:
        return str(self.fields.get("type", ""))

    @property
    def ended(self) -> bool:
        return self.state not in ("pending", "in_flight")


class MemoryQueue:
    """Not thread-safe. Its clock jumps to the due time of each job that starts."""

    def __init__(self) -> None:
        self.settings = dict(_DEFAULT_SETTINGS)
        self.jobs: dict[tuple[str, str], StoredJob] = {}
        self.schedules: dict[str, Json] = {}
        self._skipped_ms = 0

    @property
    def now_ms(self) -> int:
        return int(time.time() * 1000) + self._skipped_ms

    def add(self, fields: Json, awaited_batch: str | None = None) -> Json:
        job = StoredJob(fields, fields.get("run_at_ms", self.now_ms + fields.get("delay_ms", 0)), awaited_batch)
        known = self.jobs.get((job.id, job.key))
        if known and not (known.state == "cancelled" and fields.get("replace")):
            return {"id": job.id, "created": False} | ({} if known.type == job.type else {"known_type": known.type})
        job.report["enqueued_ms"] = self.now_ms
        self.jobs[job.id, job.key] = job
        return {"id": job.id, "created": True}

    def find(self, id: str, key: object) -> StoredJob:
        if exact := self.jobs.get((id, str(key or id))):
            return exact
        found = [] if key else [job for job in self.jobs.values() if job.id == id]
        if len(found) > 1:
            raise BrokerError("GQ-1200", "INVALID_REQUEST", f"Several jobs have the id {id!r}. Select one by its key.")
        if not found:
            raise not_found("Job", id)
        return found[0]

    def members(self, batch: str | None) -> list[StoredJob]:
        return [job for job in self.jobs.values() if job.fields.get("batch") == batch] if batch else []

    def startable(self) -> Iterator[StoredJob]:
        """Includes the jobs that are not due yet."""
        if not self.settings["paused"]:
            yield from (job for job in self.jobs.values() if job.state == "pending" and not self._awaits_batch(job))

    def order(self, job: StoredJob, now_ms: int) -> tuple[int, int]:
        return max(0, job.due_ms - now_ms - self._skipped_ms), -job.fields.get("priority", 0)

    def change(self, job: StoredJob, action: str) -> None:
        state = self.state(job)
        if action == "cancel" and not job.ended:
            job.state, job.report["ended_ms"] = "cancelled", self.now_ms
        elif action == "retry" and state == "dead":
            job.state, job.attempts, job.due_ms, job.report = "pending", 0, self.now_ms, {}
            job.report["enqueued_ms"] = self.now_ms
            job.history.clear()
        elif action == "run-now" and state == "scheduled" and not self._awaits_batch(job):
            job.due_ms = self.now_ms
        else:
            raise BrokerError("GQ-2102", "CONFLICT", f"Job {job.id!r} is {state}.")

    def start(self, job: StoredJob) -> Json:
        """Returns the lease."""
        self._skipped_ms += max(0, job.due_ms - self.now_ms)
        job.state, job.report["started_ms"] = "in_flight", self.now_ms
        counts = self.batch_counts(job.awaited_batch) | {"batch": job.awaited_batch} if job.awaited_batch else None
        return lease(job.fields, job.attempts + 1, counts)

    def settle(self, job: StoredJob, settlement: Json) -> None:
        if job.state != "in_flight":
            return
        ((kind, details),) = settlement.items()
        if kind == "release":
            job.state, job.due_ms = "pending", self.now_ms + details["delay_ms"]
            return
        job.attempts += 1
        if details or job.history:
            job.history.append({"ended_ms": self.now_ms, "worker": WORKER, "text": next(iter(details.values()), "")})
        if kind == "complete":
            job.state, reason = "completed", details.get("result_dropped")
            job.report |= {"result_dropped": True, "result_dropped_reason": reason} if reason else details
        else:
            limit = job.fields.get("max_attempts", self.settings["max_attempts"])
            job.state = "pending" if details.get("retry", True) and job.attempts < limit else "dead"
            job.due_ms = self.now_ms + details.get("delay_ms", self._backoff_ms(job))
        if job.ended:
            job.report["ended_ms"] = self.now_ms

    def state(self, job: StoredJob) -> str:
        waits = job.state == "pending" and (job.due_ms > self.now_ms or self._awaits_batch(job))
        return "scheduled" if waits else job.state

    def status(self, job: StoredJob) -> Json:
        payload, format = stored_payload(job.fields)
        options = {name: job.fields.get(name) for name in _OPTIONS}
        return self.summary(job) | present(options | {"payload": payload, "payload_format": format})

    def summary(self, job: StoredJob) -> Json:
        """Returns the status as a list shows it."""
        state = self.state(job)
        fields = {
            "id": job.id,
            "key": job.key,
            "type": job.type,
            "state": state,
            "priority": job.fields.get("priority", 0),
            "attempts": job.attempts,
            "history": job.history.copy(),
            "batch": job.fields.get("batch"),
            "due_ms": job.due_ms if state == "scheduled" and not self._awaits_batch(job) else None,
        }
        return present(fields | job.report)

    def depth(self) -> Json:
        states = Counter(map(self.state, self.jobs.values()))
        names = {"delayed": "scheduled", "ready": "pending", "leased": "in_flight", "acknowledged": "completed"}
        return {name: states[names.get(name, name)] for name in (*names, "retrying", "dead", "cancelled")}

    def batch_counts(self, name: str) -> Json:
        states = Counter(job.state if job.ended else "open" for job in self.members(name))
        return {state: states[state] for state in ("open", "completed", "dead", "cancelled")}

    def _awaits_batch(self, job: StoredJob) -> bool:
        return not all(member.ended for member in self.members(job.awaited_batch))

    def _backoff_ms(self, job: StoredJob) -> int:
        if delays := job.fields.get("backoff_ms") or self.settings["retry_ms"]:
            return int(delays[min(job.attempts, len(delays)) - 1])
        return int(min(self.settings["retry_first_ms"] << (job.attempts - 1), self.settings["retry_max_ms"]))


def not_found(kind: str, name: str) -> NotFoundError:
    code, error = ("GQ-1800", "UNKNOWN_SCHEDULE") if kind == "Schedule" else ("GQ-2101", "UNKNOWN_RESOURCE")
    return NotFoundError(code, error, f"{kind} {name!r} does not exist.")


def stored_payload(fields: Json) -> tuple[Json | None, str | None]:
    """Returns the payload as a broker shows it, and its format."""
    if "payload_base64" in fields:
        return {"encoding": "base64", "data": fields["payload_base64"]}, "bytes"
    return (_text(fields["payload"]), "json") if "payload" in fields else (None, None)


def lease(fields: Json, attempt: int, batch_result: Json | None) -> Json:
    payload, format = stored_payload(fields)
    headers = present({**fields.get("headers", {}), FORMAT_HEADER: format})
    record = {
        "partition": 0,
        "offset": 0,
        "key": _text(fields.get("key", str(fields["id"]))),
        "value": payload,
        "headers": [{"name": name, "value": _text(value)} for name, value in headers.items()],
    }
    identity = {"job_id": str(fields["id"]), "type": fields.get("type"), "batch": fields.get("batch")}
    return present(identity | {"attempt": attempt, "batch_result": batch_result, "record": record})


def _text(value: object) -> Json:
    """A broker takes a number for its text."""
    return {"encoding": "utf8", "data": str(value)}
