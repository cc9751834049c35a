"""The Python side of the driver protocol, which clients/driver.py describes."""

import json
import sys
import threading
from collections.abc import Callable, Iterable
from typing import Any

Json = dict[str, Any]


def to_bytes(text: str | None) -> bytes | None:
    return None if text is None else text.encode("latin-1")


def to_text(data: bytes | None) -> str | None:
    return None if data is None else data.decode("latin-1")


def contents(record: Json) -> Json:
    """The arguments that all three libraries name alike."""
    return {
        "partition": record["partition"],
        "key": to_bytes(record["key"]),
        "value": to_bytes(record["value"]),
        "headers": [(name, to_bytes(value)) for name, value in record["headers"]],
    }


def emit(key: bytes | None, value: bytes | None, headers: Iterable[Any], **fields: Any) -> None:
    pairs = [(name, to_text(data)) for name, data in headers]
    print(json.dumps(fields | {"key": to_text(key), "value": to_text(value), "headers": pairs}), flush=True)


def emit_record(record: Any) -> None:
    """Prints a record of kafka-python or aiokafka."""
    position = {"topic": record.topic, "partition": record.partition, "offset": record.offset}
    emit(record.key, record.value, record.headers, timestamp=record.timestamp, **position)


def watch_input() -> Callable[[], bool]:
    """Returns a function that tells whether standard input is still open."""
    reader = threading.Thread(target=sys.stdin.read, daemon=True)
    reader.start()
    return reader.is_alive


def dispatch(version: str, **actions: Callable[[Json], Any]) -> None:
    command = json.loads(sys.stdin.readline())
    if command["action"] == "version":
        print(version)
    else:
        actions[command["action"]](command)
