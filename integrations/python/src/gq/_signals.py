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

from ._log import LOG
from ._threads import start_daemon

SIGNALS = (signal.SIGTERM, signal.SIGINT)
_COPY = 1.0
"""A signal that follows the first within this time is a copy: wrappers forward what their process group received."""
_EXIT = 2.0
"""How long the exit waits for the application's threads."""


@contextlib.contextmanager
def stopping_on_signals(stop: Callable[[], None]) -> Iterator[None]:
    """Has no effect outside the main thread."""
    if threading.current_thread() is not threading.main_thread():
        yield
        return
    pid = os.getpid()
    first: float | None = None

    def on_signal(number: int, _: object) -> None:
        nonlocal first
        # A child that a handler has forked inherits this function.
        if os.getpid() != pid or (first is not None and time.monotonic() - first >= _COPY):
            os._exit(128 + number)
        if first is None:
            first = time.monotonic()
            stop()

    previous = {number: signal.signal(number, on_signal) for number in SIGNALS}
    try:
        yield
    finally:
        for number, handler in previous.items():
            signal.signal(number, handler)


def limit_exit(code: int) -> None:
    """Keeps the threads and child processes of released jobs from working on while Python waits for them to exit."""
    joined = threading.Event()
    # It runs first, and only after the last thread has ended. The application's own functions may take their time.
    atexit.register(joined.set)

    def watch() -> None:
        if joined.wait(_EXIT):
            return
        names = [each.name for each in threading.enumerate() if not each.daemon and each is not threading.main_thread()]
        LOG.warning("exiting although threads are still running threads=%s", names)
        try:
            if multiprocessing := sys.modules.get("multiprocessing"):
                for child in multiprocessing.active_children():
                    child.kill()
            atexit._run_exitfuncs()
            sys.stdout.flush()
        finally:
            os._exit(code)

    start_daemon("gq-exit", watch)
