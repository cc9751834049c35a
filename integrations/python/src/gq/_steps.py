"""The steps of one attempt: what is replayed, what is saved, and when the handler has to stop."""

from __future__ import annotations

import asyncio
import contextlib
import inspect
import re
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Future, InvalidStateError
from dataclasses import replace
from typing import TYPE_CHECKING, Any, TypeAlias, TypeVar

from ._blocking import Client
from ._codec import STEP_BYTES_MAX, Duration, Json, millis_up_to_a_year, present
from ._errors import BrokerError, GqError, PermanentError, Waiting
from ._models import ChildrenResult, NewJob, StepKind, step

if TYPE_CHECKING:
    from ._job import Job

T = TypeVar("T")
Save: TypeAlias = Callable[[Json], "Future[Json]"]
"""Takes a NewStep of the REST API without its lease, from any thread. The future's result is a SavedStep."""

LOST: Json = {"error": {"name": "LEASE_LOST", "detail": "The attempt has ended."}}
_NAME_MAX = 255
_PRINTABLE = re.compile(r"[^\x00-\x1f\x7f-\x9f\ud800-\udfff]+")
_UNSUPPORTED = "Steps require a job queue, and brokers of version 0.5.0 or newer at feature level 5."
_PERMANENT = ("STEP_LIMIT_EXCEEDED", "INVALID_REQUEST", "MESSAGE_TOO_LARGE")


def resolve(future: Future[Json], response: Json) -> None:
    """An interrupt and a response can race, and the first one counts."""
    with contextlib.suppress(InvalidStateError):
        future.set_result(response)


def is_name(name: object) -> bool:
    """A broker counts UTF-16 code units."""
    return isinstance(name, str) and bool(_PRINTABLE.fullmatch(name)) and len(name.encode("utf-16-le")) <= 2 * _NAME_MAX


def invalid_name(name: object) -> str:
    return f"name: {name!r:.60} (expected: 1 to {_NAME_MAX} printable characters)"


class Steps:
    """Thread-safe without a lock, because every attempt has one, and most never use it.

    With `blocking`, its coroutines block instead of suspending, so that they need no event loop.
    """

    def __init__(self, job: Job, client: Client, save: Save) -> None:
        self._job = job
        self._client = client
        self._send = save
        self._used: dict[tuple[str, str], object] = {}
        self._calls: set[Future[None]] = set()
        self._saves: set[Future[Json]] = set()
        self.stored: dict[tuple[str, str], Json] = {}
        for each in job._fields.get("steps", ()):
            self.stored[each["kind"], each["name"]] = each
        self.halt: BaseException | None = None
        """Once it is set, it is the outcome of the attempt, whatever the handler catches."""

    async def step(self, name: str, function: Callable[[], object], *, blocking: bool) -> Any:
        with self._call("step", name) as stored:
            if stored is None:
                started_at = time.monotonic()
                value = await self._run(name, function, blocking)
                duration_ms = round((time.monotonic() - started_at) * 1000)
                encoded = self._encode("step", name, value)
                stored = await self._save("step", name, blocking, value=encoded, duration_ms=duration_ms)
            return step(stored).value

    def checkpoint(self, name: str, default: object) -> Any:
        with self._call("checkpoint", name) as stored:
            return default if stored is None else step(stored).value

    async def set_checkpoint(self, name: str, value: object, *, blocking: bool) -> None:
        with self._call("checkpoint", name):
            await self._save("checkpoint", name, blocking, value=self._encode("checkpoint", name, value))

    async def wait(self, kind: StepKind, name: str, timeout: Duration, default: object, *, blocking: bool) -> Any:
        with self._call(kind, name) as stored:
            try:
                # A stored wait has its deadline, and a time that is derived from a date may be negative by now.
                timeout_ms = 0 if stored else millis_up_to_a_year("seconds" if kind == "sleep" else "timeout", timeout)
            except (TypeError, ValueError) as error:
                raise self._fail(f"The {kind} {name!r} has an invalid time. {error}") from None
            if stored is None or stored["state"] == "waiting":
                stored = await self._save(kind, name, blocking, timeout_ms=timeout_ms)
            return default if stored["state"] == "timed_out" else step(stored).value

    async def children(self, name: str, jobs: Iterable[NewJob], *, blocking: bool) -> ChildrenResult[Any]:
        with self._call("children", name) as stored:
            jobs = list(jobs)
            if not all(isinstance(job, NewJob) and job.batch is None for job in jobs):
                raise self._fail(f"The children {name!r} must be NewJob values without a batch of their own.")
            stored = stored or await self._save("children", name, blocking)
            batch = stored["batch"]
            if stored["state"] == "starting":
                await self._enqueue(name, batch, jobs, blocking)
            if stored["state"] != "completed":
                stored = await self._save("children", name, blocking, enqueued=True)
            client, counts = self._client if blocking else self._client.aio, stored["batch_result"]
            handles = [client.job(f"{batch}-{index}", key=job.key) for index, job in enumerate(jobs)]
            return ChildrenResult(batch, counts["completed"], counts["dead"], counts["cancelled"], handles)

    def start_run(self) -> None:
        """Middleware may call the handler again, which then replays its steps."""
        self._used.clear()

    def raise_if_halted(self) -> None:
        if self.halt:
            raise self.halt

    def handler_failed(self, error: Exception) -> None:
        """Keeps its other tasks and threads from starting further steps."""
        if self._calls and not self.halt:
            self.halt = error

    async def finish_calls(self, *, blocking: bool) -> None:
        """Lets the steps in other tasks and threads finish before the attempt ends, or they would have to run again."""
        while not self._job.cancelled and (calls := self._calls.copy()):
            await _result(calls.pop(), blocking)

    def interrupt(self) -> None:
        """Ends the calls that wait for a broker."""
        for save in self._saves.copy():
            resolve(save, LOST)

    @contextlib.contextmanager
    def _call(self, kind: StepKind, name: str) -> Iterator[Json | None]:
        """Yields the stored step. The call is registered first, so that it either sees a halt or is waited for."""
        call: Future[None] = Future()
        call.set_running_or_notify_cancel()
        self._calls.add(call)
        try:
            self.raise_if_halted()
            self._raise_if_cancelled()
            if not is_name(name):
                raise self._fail(f"A {kind} has an invalid name. {invalid_name(name)}")
            if "steps" not in self._job._fields:
                raise self._halt_with(GqError(f"The {kind} {name!r} cannot be stored. {_UNSUPPORTED}"))
            if kind != "checkpoint" and self._used.setdefault((kind, name), call) is not call:
                raise self._fail(f"The handler has used the {kind} {name!r} twice. Give each one its own name.")
            yield self.stored.get((kind, name))
        finally:
            self._calls.remove(call)
            call.set_result(None)

    async def _run(self, name: str, function: Callable[[], object], blocking: bool) -> object:
        try:
            value = function()
            if inspect.isawaitable(value) and not blocking:
                value = await value
        except BaseException:
            self._used.pop(("step", name), None)  # Nothing is stored, so the handler may try again.
            raise
        if inspect.iscoroutine(value):
            value.close()
            raise self._fail(f"The step {name!r} returned a coroutine. Await job.step_async for an async function.")
        return value

    def _encode(self, kind: StepKind, name: str, value: object) -> str | None:
        if value is None:
            return None
        try:
            encoded = self._client.aio._values.encode(value)
        except Exception as error:
            raise self._fail(f"The value of the {kind} {name!r} cannot be encoded as JSON: {error}") from None
        if len(encoded) > STEP_BYTES_MAX:
            raise self._fail(f"value of {kind} {name!r}: {len(encoded)} bytes (expected: <= {STEP_BYTES_MAX})")
        return encoded.decode()

    async def _save(self, kind: StepKind, name: str, blocking: bool, **fields: object) -> Json:
        """Returns the step as it is stored, unless the job has to wait for it."""
        self._raise_if_cancelled()
        save = self._send(present({"kind": kind, "name": name, **fields}))
        self._saves.add(save)
        try:
            self._raise_if_cancelled()  # An interrupt may have missed this save.
            response = await _result(save, blocking)
        finally:
            self._saves.discard(save)
        if problem := response.get("error"):
            raise self._rejection(kind, name, problem)
        self._job.attempt = response["attempt"]
        stored = self.stored[kind, name] = response["step"]
        if stored["state"] == "waiting":
            raise self._halt_with(Waiting(step(stored)))
        return self.stored[kind, name]

    def _rejection(self, kind: StepKind, name: str, problem: Json) -> BaseException:
        if problem["name"] == "LEASE_LOST":
            return asyncio.CancelledError()
        if problem["name"] in _PERMANENT:
            return self._fail(problem["detail"])
        return self._halt_with(GqError(f"The {kind} {name!r} was not stored. {problem['detail']}"))

    async def _enqueue(self, name: str, batch: str, jobs: list[NewJob], blocking: bool) -> None:
        def members() -> Iterator[NewJob]:
            for index, job in enumerate(jobs):
                self._raise_if_cancelled()
                yield replace(job, id=f"{batch}-{index}", batch=batch)

        try:
            await (self._client._delegate if blocking else self._client.aio).enqueue_many(members())
        except (TypeError, ValueError, GqError) as error:
            if isinstance(error, GqError) and not (isinstance(error, BrokerError) and error.name in _PERMANENT):
                self._halt_with(error)
                raise
            raise self._fail(f"The children {name!r} cannot be enqueued: {error}") from None

    def _raise_if_cancelled(self) -> None:
        if self._job.cancelled or self._job._steps is not self:
            raise asyncio.CancelledError

    def _halt_with(self, reason: BaseException) -> BaseException:
        """Returns the reason that counts, which is the first failure, or else the latest wait."""
        if not self.halt or isinstance(self.halt, Waiting):
            self.halt = reason
        return self.halt

    def _fail(self, cause: str) -> BaseException:
        if not isinstance(self.halt, PermanentError):
            self.halt = PermanentError(cause)
        return self.halt


async def _result(future: Future[T], blocking: bool) -> T:
    return future.result() if blocking else await asyncio.wrap_future(future)
