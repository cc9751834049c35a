"""The thread on which all clients and workers of a process talk to the brokers.

Because connections belong to this thread's event loop, a client needs no closing, can be shared between threads and
event loops, and renews leases even while a handler blocks the application's loop.
"""

from __future__ import annotations

import asyncio
import os
import selectors
import threading
from collections.abc import Coroutine
from concurrent.futures import Future
from typing import Any, TypeVar

import aiohttp

T = TypeVar("T")


class IoThread:
    def __init__(self) -> None:
        # A forked child would share an epoll instance with its parent, and could unregister the parent's sockets.
        selector = getattr(selectors, "PollSelector", selectors.SelectSelector)()
        self.loop = asyncio.SelectorEventLoop(selector)
        self._session: aiohttp.ClientSession | None = None
        threading.Thread(target=self._run, name="gq-io", daemon=True).start()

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
        return asyncio.run_coroutine_threadsafe(coroutine, self.loop)


# Both are keyed by process id, because a forked child inherits neither the thread nor a usable lock.
_threads: dict[int, IoThread] = {}
_locks: dict[int, threading.Lock] = {}


def io_thread() -> IoThread:
    pid = os.getpid()
    if pid not in _threads:
        with _locks.setdefault(pid, threading.Lock()):
            if pid not in _threads:
                _threads.clear()
                _threads[pid] = IoThread()
    return _threads[pid]
