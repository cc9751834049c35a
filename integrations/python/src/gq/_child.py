"""The program of a child process, which runs one attempt at a time.

worker: Recipe            run                                 saved...           interrupt
child:         ready          started   progress...   save...          ended               trace
               unusable
"""

from __future__ import annotations

import contextlib
import contextvars
import itertools
import os
import pickle
import queue
import signal
import socket
import struct
import sys
import threading
import time
import traceback
from concurrent.futures import Future
from functools import partial
from types import FunctionType
from typing import Any, BinaryIO, NamedTuple

from ._app import Handler
from ._codec import Json
from ._errors import GqError
from ._execution import Execution
from ._job import Job
from ._outcomes import Outcome, summary
from ._signals import SIGNALS
from ._steps import LOST, resolve
from ._threads import loop_on_daemon, start_daemon

LENGTH = struct.Struct("!I")
_PROGRESS_INTERVAL = 0.1


def frame(*message: object) -> bytes:
    content = pickle.dumps(message)
    return LENGTH.pack(len(content)) + content


def main(descriptor: int) -> None:
    os.set_inheritable(descriptor, False)
    _leave_signals_to_the_worker()
    try:
        with open(descriptor, "rb", closefd=False) as stream:
            (recipe,) = _read(stream)
        handlers = recipe.load()
    except BaseException as error:
        if not isinstance(error, GqError):
            traceback.print_exc()
        os.write(descriptor, frame("unusable", str(error) if isinstance(error, GqError) else summary(error)))
        sys.exit(1)
    _leave_signals_to_the_worker()  # The application's modules may have installed handlers.
    # The socket is created only now, because those modules may have applied gevent's patches.
    with socket.socket(fileno=descriptor) as connection:
        connection.setblocking(True)
        _Server(connection, handlers).serve()


def _leave_signals_to_the_worker() -> None:
    """systemd signals every process of a service. A handler's own children would inherit SIG_IGN."""
    pid = os.getpid()

    def on_signal(number: int, _: object) -> None:
        if os.getpid() != pid:
            os._exit(128 + number)

    for number in SIGNALS:
        signal.signal(number, on_signal)


def _read(stream: BinaryIO) -> Any:
    """Raises EOFError or OSError once the worker has closed the connection."""
    header = stream.read(LENGTH.size)
    if len(header) < LENGTH.size:
        raise EOFError
    return pickle.loads(stream.read(*LENGTH.unpack(header)))


def _rebuild(kind: type[BaseException], arguments: tuple[object, ...], state: dict[str, object]) -> BaseException:
    error = kind.__new__(kind)
    error.args = arguments
    vars(error).update(state)
    return error


class _PortableError(NamedTuple):
    """Unpickling would pass an error's args to its constructor, which often takes something else."""

    error: BaseException

    def __reduce__(self) -> tuple[Any, ...]:
        return _rebuild, (type(self.error), self.error.args, vars(self.error))


def _portable(detail: object) -> object:
    if not isinstance(detail, BaseException) or type(detail).__reduce__ is not BaseException.__reduce__:
        return detail
    # The constructors of built-in errors also set fields that are not in their dictionary.
    return _PortableError(detail) if isinstance(type(detail).__init__, FunctionType) else detail


class _Server:
    def __init__(self, connection: socket.socket, handlers: list[Handler[Any, Any]]) -> None:
        self._connection = connection
        self._handlers = handlers
        self._work: queue.SimpleQueue[tuple[Execution, list[str]] | None] = queue.SimpleQueue()
        self._lock = threading.Lock()
        self._current: Execution | None = None
        self._progress_sent = ""
        self._saves: dict[int, Future[Json]] = {}
        self._numbers = itertools.count()

    def serve(self) -> None:
        """Blocking handlers run on the main thread, which some libraries require."""
        pid = os.getpid()
        with loop_on_daemon() as self._loop:
            start_daemon("gq-control", self._listen)
            start_daemon("gq-progress", self._report_progress)
            self._send("ready")
            while work := self._work.get():
                execution, observed = work
                self._send("started")
                outcome = execution.context(contextvars.copy_context()).run(execution.run)
                if os.getpid() != pid:  # The handler has forked, and this copy has returned too.
                    os._exit(0 if outcome.event == "completed" else 1)
                self._finish(outcome, observed)
                del work, execution, outcome

    def _finish(self, outcome: Outcome, observed: list[str]) -> None:
        details = b""
        with contextlib.suppress(BaseException):
            details = pickle.dumps([*map(_portable, outcome.details)]) if outcome.event in observed else b""
        for stream in (sys.stdout, sys.stderr):  # A kill would discard their buffers.
            with contextlib.suppress(Exception):
                stream.flush()
        with self._lock:
            self._current, self._progress_sent = None, ""
        self._send("ended", outcome._replace(details=()), details)

    def _listen(self) -> None:
        try:
            with self._connection.makefile("rb") as stream, contextlib.suppress(EOFError, OSError):
                while True:
                    self._obey(*_read(stream))
        finally:
            if self._current:
                os.killpg(0, signal.SIGKILL)
            self._work.put(None)

    def _obey(self, command: str, *arguments: Any) -> None:
        if command == "run":
            index, fields, observed = arguments
            handler = self._handlers[index]
            job = Job(fields, handler._client.queue)
            self._current = Execution(handler, job, self._loop, handler._hooks.scopes, partial(self._save, job))
            self._work.put((self._current, observed))
        elif command == "saved":
            number, response = arguments
            resolve(self._saves.pop(number), response)
        elif execution := self._current:
            self._send("trace", execution.trace())
            execution.interrupt()

    def _save(self, job: Job, step: Json) -> Future[Json]:
        """The worker sends the step, so that it shares requests with those of other children."""
        saved: Future[Json] = Future()
        with self._lock, contextlib.suppress(OSError):
            if self._current and self._current.job is job:  # A thread can outlive its attempt.
                self._saves[number := next(self._numbers)] = saved
                self._connection.sendall(frame("save", number, step))
                return saved
        saved.set_result(LOST)
        return saved

    def _report_progress(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                time.sleep(_PROGRESS_INTERVAL)
                with self._lock:
                    if self._current and (text := self._current.job._progress) != self._progress_sent:
                        self._progress_sent = text
                        self._connection.sendall(frame("progress", text))

    def _send(self, *message: object) -> None:
        with self._lock, contextlib.suppress(OSError):  # The listener notices that the worker is gone.
            self._connection.sendall(frame(*message))
