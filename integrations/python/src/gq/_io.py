"""The thread on which all clients and workers of a process talk to the brokers.

Because connections belong to this thread's event loop, a client needs no closing, can be shared between threads and
event loops, and renews leases even while a handler blocks the application's loop.
"""

from __future__ import annotations

import asyncio
import os
import sys
import threading
from collections.abc import Coroutine
from concurrent.futures import Future
from typing import Any, TypeVar

import aiohttp

from ._threads import Loop, start_daemon, threads_are_greenlets

T = TypeVar("T")


class IoThread:
    def __init__(self) -> None:
        self.loop = Loop()
        self._session: aiohttp.ClientSession | None = None
        self._started = False
        self._lock = threading.Lock()

    def _run(self) -> None:
        # This frame keeps `self` alive, so a forked child never finalizes the connections of its parent.
        self.loop.run_forever()

    @property
    def session(self) -> aiohttp.ClientSession:
        """Must be used on this thread. Long polls would starve other requests if the pool had a limit."""
        if self._session is None:
            connector = aiohttp.TCPConnector(limit=0)
            self._session = aiohttp.ClientSession(connector=connector, cookie_jar=aiohttp.DummyCookieJar())
        return self._session

    def submit(self, coroutine: Coroutine[Any, Any, T]) -> Future[T]:
        try:
            self._start()
        except RuntimeError:
            coroutine.close()
            raise
        return asyncio.run_coroutine_threadsafe(coroutine, self.loop)

    def call(self, coroutine: Coroutine[Any, Any, T]) -> T:
        """Blocks until the coroutine has ended. If no thread can start, the caller runs the event loop meanwhile."""
        try:
            self._start()
        except RuntimeError:
            with self._lock:
                return self.loop.run_until_complete(coroutine)
        done = threading.Lock()
        done.acquire()
        tasks: list[asyncio.Task[T]] = []

        def start() -> None:
            tasks.append(self.loop.create_task(coroutine))
            tasks[0].add_done_callback(lambda _: done.release())

        self.loop.call_soon_threadsafe(start)
        try:
            done.acquire()
        except BaseException:
            # An interrupted caller must not leave its request retrying.
            self.loop.call_soon_threadsafe(_abandon, tasks)
            raise
        return tasks[0].result()

    def _start(self) -> None:
        if not self._started:
            with self._lock:
                if not self._started:
                    if threads_are_greenlets() and not sys.modules["gevent"].get_hub().main_hub:
                        raise RuntimeError("A greenlet of gevent's thread pool would run only during its tasks.")
                    start_daemon("gq-io", self._run)
                    self._started = True


def _abandon(tasks: list[asyncio.Task[T]]) -> None:
    if not tasks[0].cancel():
        tasks[0].exception()  # Otherwise asyncio logs that it was never retrieved.


# Both are keyed by process id, because a forked child inherits neither the thread nor a usable lock.
# A thread from before gevent's patches could not wake a greenlet, so it is replaced too.
_threads: dict[tuple[int, bool], IoThread] = {}
_locks: dict[int, threading.Lock] = {}


def io_thread() -> IoThread:
    key = os.getpid(), threads_are_greenlets()
    if key not in _threads:
        with _locks.setdefault(key[0], threading.Lock()):
            if key not in _threads:
                _threads.clear()
                _threads[key] = IoThread()
    return _threads[key]
