"""Obtains tokens ahead of their use, so that a lease extension or an acknowledgement never waits for the provider."""

from __future__ import annotations

import asyncio
import base64
import contextlib
import inspect
import json
import random
import time
import weakref
from collections.abc import Awaitable, Callable
from typing import TypeAlias

from ._errors import TokenError
from ._log import LOG
from ._threads import Loop, call_on_daemon

TokenFunction: TypeAlias = Callable[[], str | Awaitable[str]]

_INTERVAL_MIN = 0.5
_BACKOFF_MAX = 5.0
_CALL_TIMEOUT = 30.0
_LIFETIME_ASSUMED = 60.0
"""For a token that does not state its expiry."""


class NoTokenError(Exception):
    """The source has no token at present. The message is a clause without secrets."""


class TokenRefresher:
    """Calls a token source, one call at a time, for as long as its client is referenced. Used on the I/O thread."""

    def __init__(self, source: TokenFunction, interval_max: float = 3600) -> None:
        self._source = source
        self._interval_max = interval_max
        self._loop: asyncio.AbstractEventLoop | None = None
        self._token = ""
        self._expires_at = 0.0
        self._usable = False
        self._failure: NoTokenError | TokenError | None = None
        self._backoff = _INTERVAL_MIN
        self._called_at = 0.0
        self._call: asyncio.Task[None] | None = None
        self._timer: asyncio.TimerHandle | None = None
        self._decided = asyncio.Event()
        """Set while there is a usable token, or a failure that explains why there is none."""

    async def get(self, timeout: float) -> str:
        """Waits only at first use, and after a broker has rejected the token. Raises NoTokenError or TokenError."""
        if self._loop is not asyncio.get_running_loop():
            self._start()
        with contextlib.suppress(asyncio.TimeoutError):
            deadline = time.monotonic() + timeout
            while not self._decided.is_set():  # A late response can reject the token before this task resumes.
                await asyncio.wait_for(self._decided.wait(), deadline - time.monotonic())
        if self._usable:
            return self._token
        if self._failure is None:
            raise NoTokenError(f"the source has not returned one within {timeout:g} s")
        raise type(self._failure)(*self._failure.args)

    def ready(self, loop: asyncio.AbstractEventLoop) -> str | None:
        """Returns the token if it is usable and that loop refreshes it. It may be called from any thread."""
        return self._token if self._usable and self._loop is loop else None

    def reject(self, token: str) -> None:
        """Requests another token soon, unless this one has already been replaced."""
        if self._usable and token == self._token:
            self._usable = False
            self._decided.clear()
            if self._call is None:
                self._schedule(self._called_at + _INTERVAL_MIN - time.monotonic())

    def _start(self) -> None:
        # A forked child inherits the token, but neither the timer nor a call in flight.
        self._loop = asyncio.get_running_loop()
        self._timer = None
        self._decided = asyncio.Event()
        if self._usable:
            self._decided.set()
        self._begin_call()

    def _schedule(self, delay: float) -> None:
        if self._timer:
            self._timer.cancel()
        # Clients need no closing, so the timer must not keep one alive.
        begin_call = weakref.WeakMethod(self._begin_call)
        self._timer = asyncio.get_running_loop().call_later(delay, _call_if_alive, begin_call)

    def _begin_call(self) -> None:
        self._call = asyncio.create_task(self._refresh())

    async def _refresh(self) -> None:
        try:
            delay = self._obtained(await _call(self._source))
        except (NoTokenError, TokenError) as failure:
            delay = self._failed(type(failure)(*failure.args))  # Its traceback would keep this object alive.
        self._call = None
        self._called_at = time.monotonic()
        self._decided.set()
        self._schedule(delay)

    def _obtained(self, token: str) -> float:
        if self._failure:
            LOG.info("obtained a token again")
        lifetime = remaining_lifetime(token, time.time(), fresh=self._token not in ("", token))
        self._token, self._usable, self._failure, self._backoff = token, True, None, _INTERVAL_MIN
        self._expires_at = time.monotonic() + lifetime
        return max(_INTERVAL_MIN, min(self._interval_max, lifetime * random.uniform(0.70, 0.85)))

    def _failed(self, failure: NoTokenError | TokenError) -> float:
        if str(failure) != str(self._failure):
            LOG.warning("cannot obtain a token cause=%s", failure)
        self._failure = failure
        # Another broker, or the same one later, may accept a rejected token that has not expired.
        self._usable = self._usable or time.monotonic() < self._expires_at
        delay = self._backoff * random.uniform(0.5, 1)
        self._backoff = min(_BACKOFF_MAX, 2 * self._backoff)
        return delay


def _call_if_alive(method: weakref.WeakMethod[Callable[[], None]]) -> None:
    if alive := method():
        alive()


async def _call(source: TokenFunction) -> str:
    def obtain() -> str:
        try:
            value = source()
            if inspect.isawaitable(value):
                with contextlib.closing(Loop()) as loop:
                    value = loop.run_until_complete(value)
                    loop.run_until_complete(loop.shutdown_asyncgens())
            return _checked(value)
        except (NoTokenError, TokenError):
            raise
        except BaseException as error:
            raise NoTokenError(f"the token function raised {type(error).__name__}: {error}") from None

    try:
        return await asyncio.wait_for(call_on_daemon("gq-token", obtain), _CALL_TIMEOUT)
    except asyncio.TimeoutError:
        raise NoTokenError(f"the source has not returned one within {_CALL_TIMEOUT:g} s") from None


def _checked(value: object) -> str:
    if not isinstance(value, str):
        raise NoTokenError(f"the token function returned a value of type {type(value).__name__} instead of str")
    token = value.strip()
    if not (token and token.isascii() and token.isprintable()):
        raise NoTokenError("the token is empty, or contains characters that no token has")
    return token


def remaining_lifetime(token: str, now: float, fresh: bool) -> float:
    """Estimates the seconds for which a token remains valid, although this clock may differ from the provider's.

    `fresh` is whether the source has just replaced its previous token with this one.
    """
    try:
        claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
        left = float(claims["exp"] - now)
        entire = float(claims["exp"] - claims["iat"]) if "iat" in claims else left
    except (ArithmeticError, LookupError, RecursionError, TypeError, ValueError):
        return _LIFETIME_ASSUMED
    # A new token that has already expired shows that this clock is ahead.
    return max(0, entire if left > entire or (fresh and left <= 0) else left)
