"""Drains a worker on SIGTERM or SIGINT, and ensures that its process then exits."""

from __future__ import annotations

import atexit
import contextlib
import os
import signal
import sys
import threading
import time
from collections.abc import Callable, Iterator
from types import FrameType

from ._log import LOG
from ._threads import start_daemon

SIGNALS = (signal.SIGTERM, signal.SIGINT)
_COPY = 1.0
"""A signal that follows the first within this time is a copy: wrappers forward what their process group received."""
_HURRIED_EXIT = 2.0
_PATIENT_EXIT = 30.0
_CLEANUP = 5.0


@contextlib.contextmanager
def stopping_on_signals(stop: Callable[[], None]) -> Iterator[None]:
    """Also calls the handlers that it replaces, and raises their errors at the end. Works only on the main thread."""
    if threading.current_thread() is not threading.main_thread():
        yield
        return
    pid = os.getpid()
    first: float | None = None
    previous = {number: signal.getsignal(number) for number in SIGNALS}
    raised: list[BaseException] = []

    def on_signal(number: int, frame: FrameType | None) -> None:
        nonlocal first
        # A child that a handler has forked inherits this function.
        if os.getpid() != pid or (first is not None and time.monotonic() - first >= _COPY):
            os._exit(128 + number)
        if first is None:
            first = time.monotonic()
            stop()
            of_host = previous[signal.Signals(number)]
            if callable(of_host) and of_host is not signal.default_int_handler:
                try:
                    of_host(number, frame)
                except BaseException as error:  # A call of sys.exit would otherwise end the drain.
                    raised.append(error)

    for number in SIGNALS:
        signal.signal(number, on_signal)
    try:
        yield
    finally:
        if first is not None:  # A copy may still arrive.
            time.sleep(max(0, first + _COPY / 2 - time.monotonic()))
        for number, handler in previous.items():
            if signal.getsignal(number) is on_signal:
                signal.signal(number, signal.SIG_DFL if handler is None else handler)  # None: not set from Python
    if raised:
        raise raised[0]


def limit_exit(code: int, *, hurry: bool) -> None:
    """Limits how long Python waits for threads. `hurry` means that some may work on jobs that the worker has lost."""
    limit = _HURRIED_EXIT if hurry else _PATIENT_EXIT
    joined = threading.Event()
    atexit.register(joined.set)  # It runs after the last thread has ended, and before the application's functions.

    def exit_without_threads() -> None:
        if joined.wait(limit):
            return
        LOG.warning("exiting although threads are still running")
        try:
            if multiprocessing := sys.modules.get("multiprocessing"):
                for child in multiprocessing.active_children():
                    child.kill()
            atexit._run_exitfuncs()
            sys.stdout.flush()
        finally:
            os._exit(code)

    def exit_without_cleanup() -> None:
        time.sleep(limit + _CLEANUP)
        os._exit(code)

    start_daemon("gq-exit", exit_without_threads)
    start_daemon("gq-exit", exit_without_cleanup)
