"""Translates the driver's actions into kcat command lines."""

import json
import re
import subprocess
from collections.abc import Sequence
from itertools import groupby
from typing import IO

from clients.cluster import run
from clients.driver import Batch, Config, Driver, Message, Process, Received, Start

KEY_END = "<key>"
RECORD_END = "<end>"
CONSUMER = {"auto.offset.reset": "earliest", "auto.commit.interval.ms": "200"}


class Kcat(Driver):
    def version(self) -> str:
        return str(re.findall(r"Version (\S+)", run([*self.command, "-V"]))[0])

    def produce(self, batches: Sequence[Batch], create: dict[str, int]) -> None:
        for topic, partitions in create.items():
            self.cluster.create(topic, partitions)  # kcat has no admin commands
        for batch in batches:
            for options, messages in groupby(batch.messages, self._options):
                text = "".join(
                    ("" if message.key is None else message.key + KEY_END) + (message.value or "") + RECORD_END
                    for message in messages
                )
                run([*self.command, "-P", "-t", batch.topic, "-z", batch.codec, *options], text.encode("latin-1"))

    @staticmethod
    def _options(message: Message) -> list[str]:
        headers = [f"-H{name}={value}" for name, value in message.headers]
        empty_as_null = ["-Z"] if message.value is None else []
        return ["-p", str(message.partition), "-K", KEY_END, "-D", RECORD_END, *headers, *empty_as_null]

    def _start(self, group: str, topics: list[str], config: Config, start: Start | None, log: IO[bytes]) -> Process:
        settings = [f"-X{name}={value}" for name, value in (CONSUMER | config).items()]
        source = ["-C", "-t", *topics, "-p", "0", "-o", self._position(start)] if start else ["-G", group, *topics]
        return subprocess.Popen([*self.command, *settings, "-J", "-u", *source], stdout=subprocess.PIPE, stderr=log)

    @staticmethod
    def _position(start: Start) -> str:
        if "timestamp" in start:
            return f"s@{start['timestamp']}"
        return "beginning" if start["offset"] < 0 else str(start["offset"])

    def _stop(self, process: Process) -> None:
        process.terminate()

    def _parse(self, line: bytes) -> Received:
        fields = json.loads(line.decode("latin-1"))
        flat = fields.get("headers", [])
        headers = tuple(zip(flat[::2], flat[1::2], strict=True))
        message = Message(fields["partition"], fields["key"], fields["payload"], fields["ts"], headers)
        return Received(fields["topic"], fields["offset"], message)
