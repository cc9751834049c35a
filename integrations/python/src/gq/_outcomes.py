"""Turns what a handler returned or raised into a settlement."""

from __future__ import annotations

import contextlib
import itertools
import os
import traceback
from collections.abc import Iterable, Sequence
from concurrent.futures import BrokenExecutor
from subprocess import CalledProcessError
from types import FrameType, TracebackType
from typing import NamedTuple

from ._codec import RESULT_BYTES_MAX, Json, millis, shorten
from ._errors import GqError, PermanentError, RetryError, Snooze, Waiting
from ._hooks import EventName
from ._job import Job
from ._log import LOG
from ._signals import SIGNALS
from ._values import Values

_CAUSE_MAX = 4_000
_SUMMARY_MAX = 500
_CHAIN_MAX = 8
_PACKAGE = os.path.dirname(__file__) + os.sep


class Outcome(NamedTuple):
    settlement: Json
    event: EventName
    details: Iterable[object] = ()
    """What the event's listeners receive after the job."""
    signalled: bool = False
    """Whether it is a failure that a signal to the worker's process group would cause."""


def completion(job: Job, result: object, values: Values) -> Outcome:
    LOG.debug("job completed type=%r id=%r attempt=%d", job.type, job.id, job.attempt)
    fields = _result_fields(result, values)
    if reason := fields.get("result_dropped"):
        LOG.warning("result dropped type=%r id=%r cause=%s", job.type, job.id, reason)
    return Outcome({"complete": fields}, "completed", (result,))


def _result_fields(result: object, values: Values) -> Json:
    if result is None:
        return {}
    try:
        encoded = values.encode(result)
    except BaseException as error:
        return {"result_dropped": f"it cannot be encoded as JSON ({summary(error)})"}
    if len(encoded) > RESULT_BYTES_MAX:
        return {"result_dropped": "it is larger than 64 KB"}
    return {"result": encoded.decode()}


def release(delay: float = 0) -> Outcome:
    return Outcome({"release": {"delay_ms": int(delay * 1000)}}, "released")


def waiting(job: Job, halt: Waiting) -> Outcome:
    """The broker knows from the saved step what the released job waits for."""
    LOG.debug("job waiting type=%r id=%r %s=%r", job.type, job.id, halt.step.kind, halt.step.name)
    return Outcome(release().settlement, "waiting", (halt.step,))


def lost() -> Outcome:
    """Only for listeners, because the worker no longer holds the lease."""
    return Outcome({}, "failed", (GqError("The job was cancelled, or its lease expired."),))


def raised(job: Job, error: BaseException) -> Outcome:
    """Never raises, whatever the error's own methods do."""
    fields: Json = {"cause": type(error).__name__[:_SUMMARY_MAX]}
    signalled = False
    with contextlib.suppress(BaseException):
        if isinstance(error, Snooze):
            LOG.debug("job snoozed type=%r id=%r delay=%s", job.type, job.id, error.delay)
            return Outcome({"release": {"delay_ms": millis("delay", error.delay)}}, "snoozed", (error.delay,))
        if isinstance(error, PermanentError):
            fields["retry"] = False
        elif isinstance(error, RetryError):
            fields["delay_ms"] = millis("delay", error.delay)
        signalled = _caused_by_signal(error)
    with contextlib.suppress(BaseException):
        frames = _handler_frames(error.__traceback__)
        LOG.warning(
            "job failed type=%r id=%r attempt=%d", job.type, job.id, job.attempt, exc_info=(type(error), error, frames)
        )
        fields["cause"] = _cause(error, [])
        fields["cause"] = _cause(error, traceback.format_exception(type(error), error, frames))
    return Outcome({"fail": fields}, "failed", (error,), signalled)


def _caused_by_signal(error: BaseException | None) -> bool:
    """Whether a child process may have ended because its whole process group received SIGTERM or SIGINT."""
    for _ in range(_CHAIN_MAX):
        if error is None or isinstance(error, PermanentError):
            break
        if isinstance(error, BrokenExecutor | KeyboardInterrupt):
            return True
        if isinstance(error, CalledProcessError):
            return any(getattr(error, "returncode", 0) in (-number, 128 + number) for number in SIGNALS)
        error = error.__cause__ or error.__context__
    return False


def timeout(job: Job, seconds: float, trace: Sequence[str]) -> Outcome:
    LOG.warning("job timed out type=%r id=%r attempt=%d timeout=%gs", job.type, job.id, job.attempt, seconds)
    error = TimeoutError(f"not done within {seconds:g} s")
    return Outcome({"fail": {"cause": _cause(error, trace)}}, "failed", (error,))


def trace(stack: Sequence[tuple[FrameType, int]]) -> list[str]:
    """Formats the frames that the package has called. The stack has the outermost frame first."""
    called = itertools.dropwhile(lambda each: not _is_ours(each[0]), stack)
    lines = traceback.StackSummary.extract(each for each in called if not _is_ours(each[0])).format()
    return ["Traceback (most recent call last):\n", *lines] if lines else []


def summary(error: BaseException) -> str:
    """Returns the error's type and message in one line."""
    line = " ".join(f"{type(error).__name__}: {_message(error)}".splitlines()).rstrip(": ")
    return shorten(line, _SUMMARY_MAX, head=_SUMMARY_MAX - 1)


def _is_ours(frame: FrameType) -> bool:
    return frame.f_code.co_filename.startswith(_PACKAGE)


def _handler_frames(frames: TracebackType | None) -> TracebackType | None:
    """Omits the package's frames, of which there are several between each middleware and the next."""
    entries = []
    while frames is not None:
        entries.append(frames)
        frames = frames.tb_next
    for entry in reversed(entries):
        if not _is_ours(entry.tb_frame):
            frames = TracebackType(frames, entry.tb_frame, entry.tb_lasti, entry.tb_lineno)
    return frames


def _message(error: BaseException) -> str:
    try:
        return str(error)
    except BaseException:
        return "<the message cannot be printed>"


def _cause(error: BaseException, trace: Sequence[str]) -> str:
    """Keeps the outermost frames, which name the handler's line, and more of the innermost ones."""
    line = summary(error)
    # A long message would otherwise displace all frames.
    parts = (shorten(part, 1_000, head=800) for part in trace)
    return shorten(f"{line}\n{''.join(parts)}".rstrip(), _CAUSE_MAX, head=len(line) + 800)
