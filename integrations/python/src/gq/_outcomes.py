"""Turns what a handler returned or raised into a settlement."""

from __future__ import annotations

import contextlib
import os
import traceback
from collections.abc import Sequence
from concurrent.futures import BrokenExecutor
from subprocess import CalledProcessError
from types import FrameType, TracebackType

from ._codec import Json, millis, shorten, to_json
from ._errors import PermanentError, RetryError
from ._job import Job
from ._log import LOG
from ._signals import SIGNALS

_RESULT_BYTES_MAX = 64 << 10
_CAUSE_MAX = 4_000
_SUMMARY_MAX = 500
_CHAIN_MAX = 8
_PACKAGE = os.path.dirname(__file__) + os.sep

# The broker records a result as dropped only if it is too large, so this is the shortest that has that effect.
_DROPPED: Json = {"complete": {"result": " " * (_RESULT_BYTES_MAX + 1)}}


def completion(job: Job, result: object) -> Json:
    LOG.debug("job completed type=%r id=%r attempt=%d", job.type, job.id, job.attempt)
    if result is None:
        return {"complete": {}}
    try:
        encoded = to_json(result)
    except BaseException as error:
        LOG.warning("result dropped because it is not JSON type=%r id=%r cause=%s", job.type, job.id, error)
        return _DROPPED
    if len(encoded) > _RESULT_BYTES_MAX:
        LOG.warning("result dropped because it exceeds 64 KB type=%r id=%r bytes=%d", job.type, job.id, len(encoded))
        return _DROPPED
    return {"complete": {"result": encoded.decode()}}


def failure(job: Job, error: BaseException) -> Json:
    """Never raises, whatever the error's own methods do."""
    fields: Json = {"cause": type(error).__name__[:_SUMMARY_MAX]}
    with contextlib.suppress(BaseException):
        if isinstance(error, PermanentError):
            fields["retry"] = False
        elif isinstance(error, RetryError):
            fields["delay_ms"] = millis("delay", error.delay)
    with contextlib.suppress(BaseException):
        frames = _handler_frames(error.__traceback__)
        LOG.warning(
            "job failed type=%r id=%r attempt=%d", job.type, job.id, job.attempt, exc_info=(type(error), error, frames)
        )
        summary = f"{type(error).__name__}: {_message(error)}"
        fields["cause"] = _cause(summary, [])
        fields["cause"] = _cause(summary, traceback.format_exception(type(error), error, frames))
    return {"fail": fields}


def caused_by_signal(error: BaseException | None) -> bool:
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


def timeout(job: Job, seconds: float, stack: Sequence[tuple[FrameType, int]]) -> Json:
    """Takes the handler's stack, outermost frame first, to show where it was."""
    LOG.warning("job timed out type=%r id=%r attempt=%d timeout=%gs", job.type, job.id, job.attempt, seconds)
    first = max((index + 1 for index, (frame, _) in enumerate(stack) if frame.f_code.co_name == "_invoke"), default=0)
    trace = ["Traceback (most recent call last):\n", *traceback.StackSummary.extract(iter(stack[first:])).format()]
    return {"fail": {"cause": _cause(f"TimeoutError: not done within {seconds:g} s", trace if stack else [])}}


def _handler_frames(frames: TracebackType | None) -> TracebackType | None:
    while frames is not None and frames.tb_frame.f_code.co_filename.startswith(_PACKAGE):
        frames = frames.tb_next
    return frames


def _message(error: BaseException) -> str:
    try:
        return str(error)
    except Exception:
        return "<the message cannot be printed>"


def _cause(summary: str, trace: Sequence[str]) -> str:
    """Keeps the outermost frames, which name the handler's line, and more of the innermost ones."""
    line = shorten(" ".join(summary.splitlines()).rstrip(": "), _SUMMARY_MAX, head=_SUMMARY_MAX - 1)
    # A long message would otherwise displace all frames.
    parts = (shorten(part, 1_000, head=800) for part in trace)
    return shorten(f"{line}\n{''.join(parts)}".rstrip(), _CAUSE_MAX, head=len(line) + 800)
