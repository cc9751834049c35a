"""Serves the requests of clients from a queue in memory."""

from __future__ import annotations

import json
import uuid
from collections.abc import Mapping
from urllib.parse import unquote

from ._codec import Json, present, stored_bytes
from ._errors import BrokerError
from ._memory import MemoryQueue, not_found, stored_payload
from ._steps import invalid_name, is_name
from ._transport import Request

_JOB_BYTES_MAX = 1 << 20


def respond(queue: MemoryQueue, request: Request) -> Json:
    body: Json = json.loads(request.body or "{}")
    _, _, _, *resource = map(unquote, request.path.split("/"))
    match request.method, *resource:
        case "POST", "jobs":
            return queue.add(_checked(body))
        case "POST", "enqueue":
            return {"items": [queue.add(item) for item in [*map(_checked, body["items"])]]}
        case "GET", "jobs":
            return {"items": _list_jobs(queue, request.query)}
        case "GET", "jobs", id:
            return queue.status(queue.find(id, request.query["key"]))
        case "POST", "jobs", id, "signal":
            if not is_name(body["name"]):
                raise _invalid(invalid_name(body["name"]))
            queue.signal(queue.find(id, request.query["key"]), body["name"], body["value"])
            return {}
        case "POST", "jobs", id, action:
            queue.change(queue.find(id, request.query["key"]), action)
            return {}
        case "POST", "batches", name, "seal":
            if body.keys() & {"id", "key", "delay_ms", "run_at_ms"}:
                raise _invalid("A completion job can have no id, key, delay_ms or run_at_ms.")
            return queue.add(_checked(body) | {"id": _completion_id(name)}, name)
        case "GET", "batches", name:
            return _batch(queue, name)
        case "GET", "named-schedules":
            return {"items": [_schedule_status(queue.schedules[name]) for name in sorted(queue.schedules)]}
        case "PUT", "schedules", name:
            queue.schedules[name] = body | {"name": name, "paused": queue.schedules.get(name, {}).get("paused", False)}
            return {}
        case method, "schedules", name, *actions:
            return _change_schedule(queue, name, actions[0] if actions else method)
    if "retry_ms" not in body and ("retry_first_ms" in body or "retry_max_ms" in body):
        body["retry_ms"] = []
    queue.settings |= body
    return {"settings": dict(queue.settings), "depth": queue.depth(), "unavailable_partitions": []}


def _invalid(detail: str) -> BrokerError:
    return BrokerError("GQ-1200", "INVALID_REQUEST", detail)


def _checked(job: Json) -> Json:
    """Rejects the most common mistakes that a broker with the default settings would."""
    if job.get("id") == "":
        raise _invalid("id: '' (expected: 1 to 255 characters)")
    if job.get("delay_ms") and "run_at_ms" in job:
        raise _invalid("A job can have either delay_ms or run_at_ms.")
    if (size := len(stored_bytes(stored_payload(job)[0]))) > _JOB_BYTES_MAX:
        raise BrokerError("GQ-1206", "MESSAGE_TOO_LARGE", f"payload: {size} bytes (expected: <= {_JOB_BYTES_MAX})")
    return job


def _list_jobs(queue: MemoryQueue, query: Mapping[str, object]) -> list[Json]:
    wanted = present({name: query[name] for name in ("state", "type", "key", "batch")})
    jobs = [job for job in map(queue.summary, queue.jobs.values()) if wanted.items() <= job.items()]
    return jobs[::-1] if query["order"] == "newest" else jobs


def _completion_id(batch: str) -> str:
    return f"{batch}@completion"


def _batch(queue: MemoryQueue, name: str) -> Json:
    completion = next((queue.status(job) for job in queue.jobs.values() if job.awaited_batch == name), None)
    if not completion and not queue.members(name):
        raise not_found("Batch", name)
    return present(queue.batch_counts(name) | {"name": name, "completion": completion})


def _change_schedule(queue: MemoryQueue, name: str, action: str) -> Json:
    if (schedule := queue.schedules.get(name)) is None:
        raise not_found("Schedule", name)
    if action == "DELETE":
        del queue.schedules[name]
    elif action in ("pause", "resume"):
        schedule["paused"] = action == "pause"
    elif action == "fire":
        last = schedule.get("last_job_id")
        if schedule["skip_if_open"] and last and not queue.find(last, None).ended:
            schedule["last_skipped_ms"] = queue.now_ms
        else:
            fired = queue.add(schedule["job"] | {"id": f"{name}@{uuid.uuid4().hex}"})
            schedule |= {"last_job_id": fired["id"], "last_fired_ms": queue.now_ms}
    return _schedule_status(schedule)


def _schedule_status(schedule: Json) -> Json:
    return schedule | {"job_type": schedule["job"]["type"], "due_ms": None}
