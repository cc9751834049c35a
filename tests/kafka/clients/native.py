"""Writes and reads messages with gq's own CLI."""

import json
from base64 import b64decode, b64encode
from typing import Any

from clients.cluster import Cluster
from clients.driver import Batch, Message, Received
from protocol.schema import Struct


def _encode(name: str, text: str | None) -> Struct:
    return {} if text is None else {name + "_base64": b64encode(text.encode("latin-1")).decode()}


def _decode(fields: Struct, name: str) -> Any:
    if name + "_base64" in fields:
        return b64decode(fields[name + "_base64"]).decode("latin-1")
    return fields[name].encode().decode("latin-1") if name in fields else None


def produce(cluster: Cluster, batch: Batch) -> None:
    lines = ""
    for message in batch.messages:
        headers = [{"name": name, **_encode("value", value)} for name, value in message.headers]
        contents = _encode("key", message.key) | _encode("value", message.value)
        lines += json.dumps({"timestamp_ms": message.timestamp, "headers": headers, **contents}) + "\n"
    cluster.gq("produce", batch.topic, "--input", "json", "--compression", batch.codec, stdin=lines.encode())


def consume(cluster: Cluster, topic: str) -> list[Received]:
    received = []
    for line in cluster.gq("consume", topic, "--from-beginning", "--exit-at-end", "-o", "json").encode().splitlines():
        fields = json.loads(line)
        headers = tuple((header["name"], _decode(header, "value")) for header in fields.get("headers", []))
        key, value = _decode(fields, "key"), _decode(fields, "value")
        message = Message(fields["partition"], key, value, fields["timestamp_ms"], headers)
        received.append(Received(topic, fields["offset"], message))
    return received
