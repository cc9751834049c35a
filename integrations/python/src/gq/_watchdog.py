"""A program that kills a worker's child processes once the worker is gone, even after SIGKILL.

A child cannot do that itself while native code holds its GIL. Each line of the input is a process group to watch, or
the negative of one that has ended.
"""

import contextlib
import os
import select
import signal
import sys


def main(worker: int) -> None:
    for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
        signal.signal(number, signal.SIG_IGN)
    groups: set[int] = set()
    unread = b""
    while True:
        if select.select([0], [], [], 0.5)[0]:
            if not (data := os.read(0, 4096)):
                break
            *lines, unread = (unread + data).split(b"\n")
            for group in map(int, lines):
                groups.add(group) if group > 0 else groups.discard(-group)
        elif os.getppid() != worker:  # A fork of the worker can keep the input open.
            break
    for group in groups:
        with contextlib.suppress(OSError):
            os.killpg(group, signal.SIGKILL)


if __name__ == "__main__":
    main(int(sys.argv[1]))
