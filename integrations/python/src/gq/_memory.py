"""One job queue in memory, with the REST API's fields."""

from __future__ import annotations

import time
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field

from ._codec import Json, present
from ._errors import BrokerError, NotFoundError
from ._memory_steps import StepTable, end_wait
from ._values import FORMAT_HEADER

WORKER = "in-memory"
_OPTIONS = ("tags", "headers", "timeout_ms", "max_attempts", "backoff_ms", "ttl_ms", "debounce_ms", "debounce_max_ms")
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
    started: bool = False
    steps: StepTable = field(default_factory=StepTable)
    awaited: Json | None = None
    """The last step that was waiting when it was saved. It holds the job once the attempt is released."""
    series_ms: int = 0
    """When the first job of its debounced series was enqueued."""
    predecessor: StoredJob | None = None
    """The last job with its key and type that started, and has to end first."""
    successor: StoredJob | None = None
    """The job that superseded it."""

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

    @property
    def superseded_by(self) -> str | None:
        """Like a broker, it names the newest successor."""
        newest = self
        while newest.successor:
            newest = newest.successor
        return None if newest is self else newest.id


class MemoryQueue:
    """Not thread-safe. Its clock jumps to the due time of each job that starts, but ends no wait for a signal."""

    def __init__(self) -> None:
        self.settings = dict(_DEFAULT_SETTINGS)
        self.jobs: dict[tuple[str, str], StoredJob] = {}
        self.schedules: dict[str, Json] = {}
        self.revision = 0
        """Increases whenever an attempt changes which other jobs can start, or its own job has to run again."""
        self._batches: defaultdict[str | None, list[StoredJob]] = defaultdict(list)
        self._parents: dict[str, StoredJob] = {}
        self._last_debounced: dict[tuple[str, str], StoredJob] = {}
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
        if known and "batch" in known.fields:
            self._batches[known.fields["batch"]].remove(known)
        if "batch" in fields:
            self._batches[fields["batch"]].append(job)
        if "debounce_ms" in fields:
            self._debounce(job)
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
        return self._batches.get(batch, [])

    def is_child(self, job: StoredJob) -> bool:
        return job.fields.get("batch") in self._parents

    def needed_by(self, job: StoredJob) -> set[StoredJob]:
        """Returns the job and those that have to end before it can."""
        needed, unvisited = set(), [job]
        while unvisited:
            if (each := unvisited.pop()) not in needed and not each.ended:
                needed.add(each)
                batches = [each.awaited_batch, *(step["batch"] for step in each.steps.waiting("children"))]
                unvisited += [member for batch in batches for member in self.members(batch)]
                unvisited += filter(None, [each.predecessor])
        return needed

    def startable(self) -> Iterator[StoredJob]:
        """Includes the jobs that are not due yet."""
        if not self.settings["paused"]:
            yield from (job for job in self.jobs.values() if job.state == "pending" and not self._is_blocked(job))

    def order(self, job: StoredJob, now_ms: int) -> tuple[int, int]:
        return max(0, job.due_ms - now_ms - self._skipped_ms), -job.fields.get("priority", 0)

    def change(self, job: StoredJob, action: str) -> None:
        state = self.state(job)
        if action == "cancel" and not job.ended:
            self._end(job, "cancelled")
        elif action == "retry" and state == "dead":
            job.state, job.attempts, job.due_ms, job.report = "pending", 0, self.now_ms, {}
            job.report["enqueued_ms"] = self.now_ms
            job.history.clear()
            job.fields = {name: value for name, value in job.fields.items() if not name.startswith("debounce")}
        elif action == "run-now" and state == "scheduled" and not self._is_blocked(job):
            job.due_ms = self.now_ms
            if step := self.waiting_for(job):
                end_wait(step, self.now_ms)
        else:
            raise _conflict(f"Job {job.id!r} is {state}.")

    def signal(self, job: StoredJob, name: str, value: str) -> None:
        step = job.steps.find("signal", name)
        if step and step["state"] == "completed":
            if step["value"] != value:
                raise _conflict(f"Job {job.id!r} already has the signal {name!r} with another value.")
        elif step and step["state"] == "timed_out":
            raise _conflict(f"The wait of job {job.id!r} for the signal {name!r} has timed out.")
        elif job.ended or (self.state(job) == "scheduled" and not job.started and "debounce_ms" not in job.fields):
            raise _conflict(f"Job {job.id!r} is {self.state(job)}.")
        else:
            job.steps.complete("signal", name, value, self.now_ms)

    def save(self, job: StoredJob, fields: Json) -> Json:
        """Returns a SavedStep, or raises BrokerError."""
        if job.state != "in_flight":
            raise BrokerError("GQ-1702", "LEASE_LOST", f"Job {job.id!r} is {job.state}.")
        known = len(job.steps)
        step = job.steps.save(fields, self.now_ms)
        if len(job.steps) > known:
            job.attempts = 0
        if step["kind"] == "children":
            self._parents[step["batch"]] = job
        if step["state"] == "waiting":
            job.awaited = step
        return {"step": dict(step), "attempt": job.attempts + 1}

    def start(self, job: StoredJob) -> Json:
        """Returns the lease."""
        self._skipped_ms += max(0, job.due_ms - self.now_ms)
        job.state, job.started, job.awaited, job.report["started_ms"] = "in_flight", True, None, self.now_ms
        for step in job.steps.waiting("sleep"):
            if step["until_ms"] <= self.now_ms:
                end_wait(step, self.now_ms)
        counts = self.batch_counts(job.awaited_batch) | {"batch": job.awaited_batch} if job.awaited_batch else None
        return lease(job.fields, job.attempts + 1, counts, job.steps.copies())

    def settle(self, job: StoredJob, settlement: Json) -> None:
        if job.state != "in_flight":
            return
        ((kind, details),) = settlement.items()
        if kind == "release":
            job.state, job.due_ms = "pending", self.now_ms + details["delay_ms"]
            self._end_wait_for_children(job)
            if (step := self.waiting_for(job)) and step["kind"] == "sleep":
                job.due_ms = step["until_ms"]
            self.revision += 1
            return
        job.attempts, job.awaited = job.attempts + 1, None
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
            self._end(job, job.state)
        else:
            self.revision += 1

    def state(self, job: StoredJob) -> str:
        waits = job.state == "pending" and (job.due_ms > self.now_ms or self._is_blocked(job))
        return "scheduled" if waits else job.state

    def waiting_for(self, job: StoredJob) -> Json | None:
        step = job.awaited
        return step if step and step["state"] == "waiting" and job.state == "pending" else None

    def status(self, job: StoredJob) -> Json:
        payload, format = stored_payload(job.fields)
        options = {name: job.fields.get(name) for name in _OPTIONS}
        details = {"payload": payload, "payload_format": format, "steps": job.steps.copies()}
        return self.summary(job) | present(options | details)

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
            "due_ms": job.due_ms if state == "scheduled" and not self._is_blocked(job) else None,
            "superseded_by": job.superseded_by,
            "waiting_for": dict(step) if state == "scheduled" and (step := self.waiting_for(job)) else None,
        }
        return present(fields | job.report)

    def depth(self) -> Json:
        states = Counter(map(self.state, self.jobs.values()))
        names = {"delayed": "scheduled", "ready": "pending", "leased": "in_flight", "acknowledged": "completed"}
        return {name: states[names.get(name, name)] for name in (*names, "retrying", "dead", "cancelled")}

    def batch_counts(self, name: str) -> Json:
        states = Counter(job.state if job.ended else "open" for job in self.members(name))
        return {state: states[state] for state in ("open", "completed", "dead", "cancelled")}

    def _debounce(self, job: StoredJob) -> None:
        job.series_ms = self.now_ms
        if last := self._last_debounced.get((job.key, job.type)):
            job.predecessor = last if last.started else last.predecessor
            if not last.started and not last.ended:
                job.series_ms = last.series_ms
                last.successor = job
                last.history.append({"ended_ms": self.now_ms, "worker": "", "text": f"superseded by {job.id}"})
                self._end(last, "cancelled")
        job.due_ms = self.now_ms + job.fields["debounce_ms"]
        if "debounce_max_ms" in job.fields:
            job.due_ms = min(job.due_ms, job.series_ms + job.fields["debounce_max_ms"])
        self._last_debounced[job.key, job.type] = job

    def _end(self, job: StoredJob, state: str) -> None:
        job.state, job.awaited, job.report["ended_ms"] = state, None, self.now_ms
        batch = job.fields.get("batch")
        if "debounce_ms" in job.fields or (batch and not self._is_open(batch)):
            self.revision += 1
            if batch in self._parents:
                self._end_wait_for_children(self._parents[batch])

    def _end_wait_for_children(self, parent: StoredJob) -> None:
        for step in parent.steps.waiting("children"):
            if not self._is_open(step["batch"]):
                step["batch_result"] = self.batch_counts(step["batch"]) | {"batch": step["batch"]}
                end_wait(step, self.now_ms)

    def _is_blocked(self, job: StoredJob) -> bool:
        """Whether it waits for something other than time."""
        if step := self.waiting_for(job):
            return bool(step["kind"] != "sleep")
        follows = not job.started and job.predecessor is not None and not job.predecessor.ended
        return follows or self._is_open(job.awaited_batch)

    def _is_open(self, batch: str | None) -> bool:
        # The last members usually end last.
        return not all(member.ended for member in reversed(self.members(batch)))

    def _backoff_ms(self, job: StoredJob) -> int:
        if delays := job.fields.get("backoff_ms") or self.settings["retry_ms"]:
            return int(delays[min(job.attempts, len(delays)) - 1])
        return int(min(self.settings["retry_first_ms"] << (job.attempts - 1), self.settings["retry_max_ms"]))


def _conflict(detail: str) -> BrokerError:
    return BrokerError("GQ-2102", "CONFLICT", detail)


def not_found(kind: str, name: str) -> NotFoundError:
    code, error = ("GQ-1800", "UNKNOWN_SCHEDULE") if kind == "Schedule" else ("GQ-2101", "UNKNOWN_RESOURCE")
    return NotFoundError(code, error, f"{kind} {name!r} does not exist.")


def stored_payload(fields: Json) -> tuple[Json | None, str | None]:
    """Returns the payload as a broker shows it, and its format."""
    if "payload_base64" in fields:
        return {"encoding": "base64", "data": fields["payload_base64"]}, "bytes"
    return (_text(fields["payload"]), "json") if "payload" in fields else (None, None)


def lease(fields: Json, attempt: int, batch_result: Json | None, steps: list[Json]) -> Json:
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
    return present(identity | {"attempt": attempt, "batch_result": batch_result, "record": record, "steps": steps})


def _text(value: object) -> Json:
    """A broker takes a number for its text."""
    return {"encoding": "utf8", "data": str(value)}
