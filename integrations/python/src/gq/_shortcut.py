"""Sends the first attempt of a blocking call from the caller's thread.

The way through the I/O thread and aiohttp takes longer than the broker needs to store a job. Everything but the first
attempt still takes that way: connecting, retries, failover and new tokens.
"""

from __future__ import annotations

import contextlib
import http.client
import math
import os
import sys
import time
import weakref
from dataclasses import replace

from ._calls import Calls
from ._codec import Json
from ._connection import Connection
from ._errors import BrokerError
from ._io import io_thread
from ._queue import MISSING
from ._threads import start_daemon
from ._transport import API, TOKEN_REJECTED, AttemptError, Request, Transport, headers, no_response, parse

_CONNECTIONS_MAX = 8
_BODY_BYTES_MAX = 64 << 10
_IDLE = 15.0
"""After this time, a firewall may have dropped a connection without notice."""


class Shortcut:
    """Thread-safe. It only takes requests that may be repeated, and that create a missing queue."""

    def __init__(self, transport: Transport, calls: Calls) -> None:
        self._transport = transport
        self._calls = calls
        self._reset()

    def send(self, request: Request) -> Json:
        if self._pid != os.getpid():
            self._reset()
        token = self._transport.ready_token()
        if token is None or request.body is None or len(request.body) > _BODY_BYTES_MAX:
            return io_thread().call(self._calls.send(request, creating=True))
        if connection := self._take():
            return self._send_on(connection, request, token)
        response = io_thread().call(self._calls.send(request, creating=True))
        self._connect_if_busy()
        return response

    def _reset(self) -> None:
        """A forked child must not use the connections of its parent."""
        self._idle: list[Connection] = []
        self._open: weakref.WeakSet[Connection] = weakref.WeakSet()
        self._connecting = False
        self._missed_at = -math.inf
        self._pid = os.getpid()

    def _take(self) -> Connection | None:
        with contextlib.suppress(IndexError):
            while connection := self._idle.pop():
                if connection.url == self._transport.url and time.monotonic() - connection.used_at < _IDLE:
                    return connection
                self._close(connection)
        return None

    def _send_on(self, connection: Connection, request: Request, token: str) -> Json:
        deadline = time.monotonic() + self._calls.patience
        timeout = self._transport.timeout(request, deadline)
        failed: dict[str, AttemptError] = {}
        keep = False
        try:
            body = request.body or b""
            response = parse(connection.exchange(request.method, API + request.path, headers(token), body, timeout))
            keep = connection.reusable
            return response
        except BrokerError as error:
            if error.name not in (*MISSING, *TOKEN_REJECTED):
                raise
        except AttemptError as failure:
            failed[connection.url] = failure
        except TimeoutError:
            failed[connection.url] = no_response(timeout)
        except (OSError, http.client.HTTPException):
            pass  # The broker may merely have closed an idle connection.
        finally:
            self._idle.append(connection) if keep else self._close(connection)
        return io_thread().call(self._calls.resume(replace(request, deadline=deadline, failed=failed)))

    def _close(self, connection: Connection) -> None:
        connection.close()
        self._open.discard(connection)

    def _connect_if_busy(self) -> None:
        """Connects in the background, because resolving a name has no timeout."""
        previous, self._missed_at = self._missed_at, time.monotonic()
        if self._missed_at - previous > _IDLE or self._connecting or len(self._open) >= _CONNECTIONS_MAX:
            return
        if "gevent.monkey" in sys.modules or "eventlet" in sys.modules:  # Their sockets belong to one thread.
            return
        self._connecting = True
        try:
            start_daemon("gq-connect", self._connect)
        except RuntimeError:
            self._connecting = False

    def _connect(self) -> None:
        try:
            with contextlib.suppress(OSError):  # The I/O thread's attempts report why a broker is unreachable.
                connection = Connection(self._transport.url, self._transport.settings.tls)
                self._open.add(connection)
                self._idle.append(connection)
        finally:
            self._connecting = False
