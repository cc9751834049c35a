"""Threads and event loops that work under gevent, and after the main thread has returned."""

from __future__ import annotations

import _thread
import asyncio
import contextlib
import importlib
import select
import selectors
import socket
import sys
import threading
from collections.abc import Callable
from types import ModuleType
from typing import Any, TypeVar

T = TypeVar("T")


def _gevent_monkey() -> Any:
    monkey = sys.modules.get("gevent.monkey")
    return monkey if monkey and monkey.is_module_patched("threading") else None


def native(module: ModuleType, name: str) -> Any:
    """Returns a member of the standard library as it was before gevent replaced it with one for greenlets."""
    monkey = _gevent_monkey()
    return monkey.get_original(module.__name__, name) if monkey else getattr(module, name)


def start_daemon(name: str, target: Callable[[], object]) -> None:
    """Starts a thread of the operating system. Raises RuntimeError if there is none, as in atexit on Python 3.12."""
    if _gevent_monkey():
        # A greenlet's event loop would count as running in all others, which makes Django reject their queries.
        native(_thread, "start_new_thread")(_run_beside_gevent, (target,))
    else:
        threading.Thread(target=target, name=name, daemon=True).start()


def _run_beside_gevent(target: Callable[[], object]) -> None:
    try:
        target()
    finally:
        sys.modules["gevent"].get_hub().destroy(destroy_loop=True)  # It would outlive its thread.


def latch() -> tuple[Callable[[], object], Callable[[], object]]:
    """Returns a function that blocks the caller, and one with which another thread releases it."""
    if not _gevent_monkey():
        lock = threading.Lock()
        lock.acquire()
        return lock.acquire, lock.release
    # gevent's locks can lose a wake-up from another thread.
    event = importlib.import_module("gevent.event").Event()
    loop = sys.modules["gevent"].get_hub().loop

    def wait() -> None:
        while not event.wait(3600):  # Without a timer, gevent would report a deadlock.
            pass

    return wait, lambda: loop.run_callback_threadsafe(event.set)


def _selector() -> selectors.BaseSelector:
    """A forked child would share an epoll instance with its parent, and could unregister the parent's sockets."""
    if not hasattr(selectors, "PollSelector"):
        return selectors.SelectSelector()

    class NativeSelector(selectors.PollSelector):
        # gevent's poll works only on the thread that created it.
        _selector_cls = staticmethod(native(select, "poll"))

    return NativeSelector()


class Loop(asyncio.SelectorEventLoop):
    """Resolves names without the default executor, which Python shuts down when the main thread returns."""

    def __init__(self) -> None:
        super().__init__(_selector())

    async def getaddrinfo(self, host: Any, port: Any, **options: int) -> Any:
        return await call_on_daemon("gq-resolver", lambda: native(socket, "getaddrinfo")(host, port, **options))

    async def getnameinfo(self, sockaddr: Any, flags: int = 0) -> Any:
        return await call_on_daemon("gq-resolver", lambda: native(socket, "getnameinfo")(sockaddr, flags))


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
