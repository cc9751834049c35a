"""A TCP proxy that can choose the target by the server name of a TLS handshake, which it passes through."""

import contextlib
import random
import socket
import ssl
import threading

Address = tuple[str, int]


class Proxy:
    def __init__(self) -> None:
        self._table: dict[tuple[Address, str], list[Address]] = {}
        self._listening: set[Address] = set()

    def route(self, table: dict[tuple[Address, str], list[Address]]) -> None:
        """Sets the targets of each address and server name. An empty name matches every connection."""
        self._table = table
        for address in {address for address, _ in table} - self._listening:
            self._listening.add(address)
            threading.Thread(target=self._accept, args=(socket.create_server(address), address), daemon=True).start()

    def _accept(self, server: socket.socket, address: Address) -> None:
        while True:
            threading.Thread(target=self._serve, args=(server.accept()[0], address), daemon=True).start()

    def _serve(self, client: socket.socket, address: Address) -> None:
        with client, contextlib.suppress(OSError):
            hello = client.recv(5, socket.MSG_WAITALL)
            hello += client.recv(int.from_bytes(hello[3:], "big"), socket.MSG_WAITALL)
            if targets := self._table.get((address, "")) or self._table.get((address, server_name(hello))):
                with socket.create_connection(random.choice(targets)) as target:
                    target.sendall(hello)
                    threading.Thread(target=copy, args=(target, client), daemon=True).start()
                    copy(client, target)


def server_name(hello: bytes) -> str:
    names: list[str] = []
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.sni_callback = lambda _connection, name, _context: names.append(name or "")
    incoming = ssl.MemoryBIO()
    incoming.write(hello)
    with contextlib.suppress(ssl.SSLError):  # without a certificate, the handshake ends after the name
        context.wrap_bio(incoming, ssl.MemoryBIO(), server_side=True).do_handshake()
    return "".join(names)


def copy(source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(65536):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)
