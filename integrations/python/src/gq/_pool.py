"""The threads of blocking handlers."""

from __future__ import annotations

import queue
import time
from collections.abc import Callable

from ._log import LOG
from ._threads import start_daemon

_RETRY_PAUSE = 1.0


class Pool:
    """Used on the I/O thread, but starts its threads on another: each start waits for the GIL behind all handlers."""

    def __init__(self, name: str) -> None:
        self._name = name
        self._work: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()
        self._starts: queue.SimpleQueue[int | None] = queue.SimpleQueue()
        self._size = 0
        self._closed = False
        start_daemon("gq-starter", self._start_threads)

    def submit(self, work: Callable[[], None], size: int) -> None:
        """`size` is the number of threads that all unfinished work needs."""
        self._work.put(work)
        if size > self._size:
            self._starts.put(self._size)
            self._size += 1

    def close(self) -> None:
        self._closed = True
        self._starts.put(None)
        for _ in range(self._size):
            self._work.put(None)

    def _start_threads(self) -> None:
        for number in iter(self._starts.get, None):
            while not self._closed:
                try:
                    start_daemon(f"{self._name}-{number}", self._serve)
                    break
                except RuntimeError as error:
                    LOG.warning("jobs are waiting for a thread cause=%s", error)
                    time.sleep(_RETRY_PAUSE)

    def _serve(self) -> None:
        while work := self._work.get():
            work()
            del work  # It holds the job's payload.
