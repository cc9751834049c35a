"""Relays the connections between brokers, so that they can be cut while clients still reach every broker."""

import asyncio
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import NamedTuple


class Link(NamedTuple):
    source: int
    target: int
    listener: str


def relay_host(source: int) -> str:
    """The loopback address at which one broker finds the ports of the others."""
    return f"127.0.0.{10 + source}"


class Network:
    def __init__(self) -> None:
        self._is_cut: Callable[[Link], bool] = lambda _: False
        self._loop = asyncio.new_event_loop()
        threading.Thread(target=self._loop.run_forever, daemon=True).start()

    def add(self, link: Link, port: int) -> None:
        listening = asyncio.start_server(partial(self._relay, link, port), relay_host(link.source), port)
        asyncio.run_coroutine_threadsafe(listening, self._loop).result()

    @contextmanager
    def cut(self, links: Callable[[Link], bool]) -> Iterator[None]:
        """Holds back all data, as a network that drops packets does. No connection is closed."""
        self._is_cut = links
        try:
            yield
        finally:
            self._is_cut = lambda _: False

    async def _relay(self, link: Link, port: int, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with suppress(OSError):
            await self._passable(link)
            target_reader, target_writer = await asyncio.open_connection("127.0.0.1", port)
            await asyncio.gather(self._copy(link, reader, target_writer), self._copy(link, target_reader, writer))
        writer.close()

    async def _copy(self, link: Link, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with suppress(OSError):
            while data := await reader.read(1 << 16):
                await self._passable(link)
                writer.write(data)
                await writer.drain()
        await self._passable(link)
        writer.close()

    async def _passable(self, link: Link) -> None:
        while self._is_cut(link):
            await asyncio.sleep(0.05)
