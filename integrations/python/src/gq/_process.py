"""The worker's end of one child process."""

from __future__ import annotations

import asyncio
import contextlib
import os
import pickle
import signal
import socket
import subprocess
import sys
from collections.abc import Sequence
from typing import Any

from ._child import LENGTH, frame
from ._threads import call_on_daemon, letting_greenlets_run

_BOOTSTRAP = "import sys; sys.path[:] = sys.argv[2:]; from gq._child import main; main(int(sys.argv[1]))"


async def start_python(arguments: Sequence[str], **options: Any) -> subprocess.Popen[bytes]:
    """The process gets a session of its own, so Ctrl-C does not reach it, and its group includes its descendants."""
    command = [sys.executable, *arguments]
    return await call_on_daemon("gq-starter", lambda: subprocess.Popen(command, start_new_session=True, **options))


def poll(process: subprocess.Popen[bytes]) -> int | None:
    with letting_greenlets_run():
        return process.poll()


async def exit_code(process: subprocess.Popen[bytes]) -> int:
    while (code := poll(process)) is None:
        await asyncio.sleep(0.01)
    return code


class ChildProcess:
    """Used on the I/O thread."""

    def __init__(
        self, process: subprocess.Popen[bytes], reader: asyncio.StreamReader, writer: asyncio.StreamWriter
    ) -> None:
        self.process = process
        self._reader = reader
        self._writer = writer
        self._killed = False

    @classmethod
    async def start(cls) -> ChildProcess:
        """The child exits if this is cancelled, because its connection is closed."""
        ours, theirs = socket.socketpair()
        with theirs, contextlib.ExitStack() as on_error:
            on_error.callback(ours.close)
            flags = subprocess._args_from_interpreter_flags()  # type: ignore[attr-defined]
            arguments = [*flags, "-c", _BOOTSTRAP, str(theirs.fileno()), *map(str, sys.path)]
            process = await start_python(arguments, stdin=subprocess.DEVNULL, pass_fds=[theirs.fileno()])
            child = cls(process, *await asyncio.open_connection(sock=ours))
            on_error.pop_all()
            return child

    def send(self, *message: object) -> None:
        if not self._writer.is_closing():
            self._writer.write(frame(*message))

    async def receive(self) -> Any:
        """Returns ("exited", description) once the child is gone."""
        try:
            (length,) = LENGTH.unpack(await self._reader.readexactly(LENGTH.size))
            return pickle.loads(await self._reader.readexactly(length))
        except (EOFError, OSError):
            self.kill()
            code = await exit_code(self.process)
        names = {each.value: each.name for each in signal.Signals}
        return "exited", f"exited with code {code}" if code >= 0 else f"was killed by {names.get(-code, -code)}"

    def disconnect(self) -> None:
        """Makes an idle child exit normally. A fork of the worker may hold a copy of the socket."""
        with contextlib.suppress(OSError):
            self._writer.write_eof()

    def kill(self) -> None:
        """Also kills the processes that the child has started."""
        if not self._killed:
            self._killed = True
            with contextlib.suppress(OSError):
                os.killpg(self.process.pid, signal.SIGKILL)
            self._writer.close()
