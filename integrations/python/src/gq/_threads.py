"""Threads and event loops that work under gevent, and after the main thread has returned."""

from __future__ import annotations

import asyncio
import contextlib
import os
import selectors
import socket
import sys
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any, TypeVar

T = TypeVar("T")


def threads_are_greenlets() -> bool:
    monkey = sys.modules.get("gevent.monkey")
    return bool(monkey and monkey.is_module_patched("threading"))


class Latch:
    """An Event that is never cleared, and far cheaper to create. Only one thread may set it."""

    __slots__ = ("_closed", "is_set")

    def __init__(self) -> None:
        self.is_set = False
        self._closed = threading.Lock()
        self._closed.acquire()

    def set(self) -> None:
        if not self.is_set:
            self.is_set = True
            self._closed.release()

    def wait(self, timeout: float) -> bool:
        if not self.is_set and self._closed.acquire(timeout=min(timeout, threading.TIMEOUT_MAX)):
            self._closed.release()
        return self.is_set


def start_daemon(name: str, target: Callable[[], object]) -> None:
    """Raises RuntimeError if no thread is available, as in atexit on Python 3.12."""
    if threads_are_greenlets():
        sys.modules["gevent"].spawn(target)  # Thread.start would switch to other greenlets.
    else:
        threading.Thread(target=target, name=name, daemon=True).start()


@contextlib.contextmanager
def letting_greenlets_run() -> Iterator[None]:
    """Surrounds what can block on one of our event loops.

    Greenlets share asyncio's record of the running loop, and Django rejects their queries if it finds one there.
    """
    loop = asyncio._get_running_loop()
    if not isinstance(loop, Loop) or not threads_are_greenlets():
        yield
        return
    asyncio._set_running_loop(loop.displaced)
    try:
        yield
    finally:
        loop.displaced = asyncio._get_running_loop()
        asyncio._set_running_loop(loop)


# A forked child would share an epoll instance with its parent, and could unregister the parent's sockets.
_Selector: Any = getattr(selectors, "PollSelector", selectors.SelectSelector)


def _thread_selector() -> Any:
    """gevent can patch poll without patching threads. Its poll fails on a thread that has no other greenlet."""
    selector = _Selector()
    if (monkey := sys.modules.get("gevent.monkey")) and hasattr(selector, "_selector"):
        vars(selector)["_selector"] = monkey.get_original("select", "poll")()
    return selector


class _GreenletSelector(_Selector):  # type: ignore[misc]
    def select(self, timeout: float | None = None) -> Any:
        pid = os.getpid()
        if hasattr(poll := getattr(self, "_selector", None), "loop"):  # gevent's pool may have used it with its own.
            vars(poll)["loop"] = sys.modules["gevent"].get_hub().loop
        with letting_greenlets_run():
            ready = super().select(timeout)
            while os.getpid() != pid:  # Unlike a thread, a greenlet survives a fork, and would read the parent's data.
                time.sleep(3600)
        return ready


class Loop(asyncio.SelectorEventLoop):
    """Resolves names without the default executor, which Python shuts down when the main thread returns."""

    def __init__(self) -> None:
        super().__init__(_GreenletSelector() if threads_are_greenlets() else _thread_selector())
        self.displaced: asyncio.AbstractEventLoop | None = None
        """The loop that another greenlet was running when this one resumed."""

    def run_forever(self) -> None:
        if not threads_are_greenlets():
            return super().run_forever()
        self.displaced = asyncio._get_running_loop()
        asyncio._set_running_loop(None)
        try:
            super().run_forever()
        finally:
            asyncio._set_running_loop(self.displaced)

    async def getaddrinfo(self, host: Any, port: Any, **options: int) -> Any:
        return await call_on_daemon("gq-resolver", lambda: socket.getaddrinfo(host, port, **options))

    async def getnameinfo(self, sockaddr: Any, flags: int = 0) -> Any:
        return await call_on_daemon("gq-resolver", lambda: socket.getnameinfo(sockaddr, flags))


def new_handler_loop() -> asyncio.AbstractEventLoop:
    return Loop() if threads_are_greenlets() else asyncio.new_event_loop()


@contextlib.contextmanager
def loop_on_daemon() -> Iterator[asyncio.AbstractEventLoop]:
    """Provides an event loop for async handlers to a thread that runs blocking ones."""
    loop = new_handler_loop()

    def run() -> None:
        with contextlib.closing(loop):
            loop.run_forever()

    start_daemon("gq-loop", run)
    try:
        yield loop
    finally:
        loop.call_soon_threadsafe(loop.stop)


async def call_on_daemon(name: str, function: Callable[[], T]) -> T:
    """A function that hangs delays neither the running event loop nor the exit, unless no thread is available."""
    loop = asyncio.get_running_loop()
    result: asyncio.Future[T] = loop.create_future()

    def deliver(setter: Callable[[Any], None], value: object) -> None:
        with contextlib.suppress(RuntimeError):  # The loop may be closed by now.
            loop.call_soon_threadsafe(lambda: None if result.done() else setter(value))

    def run() -> None:
        try:
            deliver(result.set_result, function())
        except Exception as error:
            deliver(result.set_exception, error)

    try:
        start_daemon(name, run)
    except RuntimeError:
        return function()
    return await result
