"""A blocking connection to one broker."""

import socket
import struct
from io import BytesIO

from protocol.schema import Codec, Struct

CLIENT_ID = b"gq-tests"
TIMEOUT_S = 20


class Connection:
    def __init__(self, address: str, schemas: dict[str, Struct]) -> None:
        host, port = address.rsplit(":", 1)
        self._socket = socket.create_connection((host, int(port)), TIMEOUT_S)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._input = self._socket.makefile("rb")
        self._schemas = schemas
        self._correlation_id = 0

    def call(self, api: str, version: int, request: Struct) -> Struct:
        self.send(api, version, request)
        return self.receive(api, version)

    def send(self, api: str, version: int, request: Struct) -> None:
        codec = Codec(self._schemas[api + "Request"], version)
        self._correlation_id += 1
        header = struct.pack(">hhih", codec.schema["apiKey"], version, self._correlation_id, len(CLIENT_ID))
        frame = header + CLIENT_ID + (b"\0" if codec.flexible else b"") + codec.encode(request)
        self._socket.sendall(struct.pack(">i", len(frame)) + frame)

    def receive(self, api: str, version: int) -> Struct:
        """Reads the response to the last request. Raises ConnectionError if the broker disconnects instead."""
        codec = Codec(self._schemas[api + "Response"], version)
        frame = BytesIO(self._read(int.from_bytes(self._read(4), "big")))
        if (found := int.from_bytes(frame.read(4), "big")) != self._correlation_id:
            raise ValueError(f"correlation id: {found} (expected: {self._correlation_id})")
        if api != "ApiVersions":  # Its header has no tags, so that a client can read it before it knows the versions.
            codec.skip_tags(frame)
        return codec.decode(frame)

    def _read(self, size: int) -> bytes:
        data = self._input.read(size)
        if len(data) < size:
            raise ConnectionError("The broker closed the connection.")
        return data

    def close(self) -> None:
        self._input.close()
        self._socket.close()
