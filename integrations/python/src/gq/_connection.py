"""A blocking HTTP connection whose exchanges have a deadline."""

from __future__ import annotations

import http.client
import io
import re
import socket
import ssl
import time
import weakref
from collections.abc import Mapping
from typing import Any, cast
from urllib.parse import urlsplit

from ._transport import CONNECT_TIMEOUT, Response

_OTHER_HEADERS = rb"(?:(?!connection: close|content-length:|transfer-encoding:)[^\r\n]+\r\n)*"
_USUAL = re.compile(
    rb"HTTP/1\.1 (20[01]) [^\r\n]*\r\n%bcontent-length: (\d{1,9})\r\n%b\r\n" % (_OTHER_HEADERS, _OTHER_HEADERS),
    re.IGNORECASE,
)
"""The head of a success that keeps the connection. http.client would need a third of the call's CPU time for it."""


class Connection:
    """Used by one thread at a time. HTTPConnection would limit each read, and send the body in a second packet."""

    def __init__(self, url: str, tls: ssl.SSLContext | None) -> None:
        self.url = url
        parts = urlsplit(url)
        self._prefix, self._host = parts.path, parts.netloc
        secure = parts.scheme == "https"
        self._socket = socket.create_connection(
            (parts.hostname, parts.port or (443 if secure else 80)), CONNECT_TIMEOUT
        )
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if secure:
            assert tls
            self._socket = tls.wrap_socket(self._socket, server_hostname=parts.hostname)
        self.close = weakref.finalize(self, self._socket.close)
        self.used_at = time.monotonic()
        self.reusable = True

    def exchange(self, method: str, path: str, headers: Mapping[str, str], body: bytes, timeout: float) -> Response:
        """Raises TimeoutError, another OSError, or HTTPException."""
        deadline = time.monotonic() + timeout
        lines = "".join([f"{name}: {value}\r\n" for name, value in headers.items()])
        start = f"{method} {self._prefix}{path} HTTP/1.1\r\nHost: {self._host}\r\n"
        head = f"{start}{lines}Content-Length: {len(body)}\r\n\r\n"
        self._socket.settimeout(timeout)
        self._socket.sendall(head.encode() + body)
        source = _Source(self._socket, deadline)
        received = source.peek()
        self.used_at = time.monotonic()
        if (usual := _USUAL.match(received)) and int(usual[2]) == len(received) - usual.end():
            return Response(int(usual[1]), "application/json", "", received[usual.end() :])
        with http.client.HTTPResponse(cast(socket.socket, source)) as response:
            response.begin()
            content = response.read()
        self.reusable = not response.will_close
        return Response(response.status, response.msg.get_content_type(), response.msg.get("Retry-After", ""), content)


class _Source(io.RawIOBase):
    """What HTTPResponse needs of a socket."""

    def __init__(self, connection: socket.socket, deadline: float) -> None:
        self._socket = connection
        self._deadline = deadline
        self._peeked = b""

    def peek(self) -> bytes:
        """Returns the first bytes that arrive, without consuming them."""
        self._peeked = self._receive(io.DEFAULT_BUFFER_SIZE)
        return self._peeked

    def makefile(self, _: str) -> io.BufferedReader:
        return io.BufferedReader(self)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        data = self._peeked or self._receive(len(buffer))
        data, self._peeked = data[: len(buffer)], data[len(buffer) :]
        buffer[: len(data)] = data
        return len(data)

    def _receive(self, size: int) -> bytes:
        if (left := self._deadline - time.monotonic()) <= 0:
            raise TimeoutError
        self._socket.settimeout(left)
        return self._socket.recv(size)
