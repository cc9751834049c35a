"""Finds the differences between two responses, apart from the values that each broker chooses freely."""

import zlib
from collections.abc import Iterator
from typing import Any
from uuid import UUID

from kafka import errors

from differential.session import Session
from protocol import batches

# Text for people, the settings' provenance, timing, and a hint that has no meaning without an error.
IGNORED = {"ErrorMessage", "AcknowledgeErrorMessage", "Documentation", "Synonyms", "ThrottleTimeMs", "CurrentLeader"}
# Only their sign or presence matters.
OPAQUE = {
    *("ClusterId", "ProducerId", "LogAppendTimeMs", "HeartbeatIntervalMs", "ClientHost"),
    *("TransactionStartTimeMs", "LastTimestamp", "CoordinatorEpoch"),
    *("LogDir", "TotalBytes", "UsableBytes", "PartitionSize"),
    *("LeaderEpoch", "GenerationId", "MemberEpoch", "GroupEpoch", "AssignmentEpoch"),
}
# Lists are sorted by these fields, because the protocol does not define their order.
IDENTITY = ("Name", "Topic", "TopicName", "ResourceName", "GroupId", "MemberId", "Key", "Index", "PartitionIndex")


def normalize(session: Session, value: Any, field: str = "") -> Any:
    if isinstance(value, dict):
        return {name: normalize(session, item, name) for name, item in value.items() if name not in IGNORED}
    if field == "Records":
        return " ".join(_describe(header, data) for header, data in batches.split(value or b"")) or "none"
    if field == "AbortedTransactions":
        return value or []
    if isinstance(value, list):
        return sorted((normalize(session, item, field) for item in value), key=_identity)
    if field.endswith("ErrorCode") and isinstance(value, int):
        return getattr(errors.kafka_errors.get(value), "message", value) if value else "NONE"
    if field in OPAQUE and value not in (None, "") and not str(value).startswith("-"):
        return "set"
    if field == "Port" and session.address.endswith(f":{value}"):
        return "own"
    return session.aliases.get(value, "an id" if isinstance(value, UUID) and value.int else value)


def _identity(item: Any) -> str:
    return str([item.get(name) for name in IDENTITY] if isinstance(item, dict) else item)


def _describe(header: batches.Header, data: bytes) -> str:
    newest = "append-time" if header.attributes & 8 else header.max_timestamp - header.base_timestamp
    crc = "" if batches.alter(data) == data else "/corrupt"
    contents = zlib.crc32(data[batches.HEADER.size :], header.base_timestamp & 0xFFFF_FFFF)
    return f"{header.base_offset}+{header.records}/{header.attributes}/{newest}/{contents:x}{crc}"


def differences(kafka: Any, gq: Any, field: str = "") -> Iterator[str]:
    if isinstance(kafka, dict) and isinstance(gq, dict):
        codes = kafka.get("ErrorCode", "NONE"), gq.get("ErrorCode", "NONE")
        if codes != ("NONE", "NONE"):  # The other fields have no meaning beside an error.
            yield from differences(*codes, "ErrorCode")
        else:
            for name in kafka:
                yield from differences(kafka[name], gq[name], name)
    elif isinstance(kafka, list) and isinstance(gq, list):
        if len(kafka) != len(gq):
            yield f"{field}: Kafka {len(kafka)} items, gq {len(gq)} items"
        else:
            for pair in zip(kafka, gq, strict=True):
                yield from differences(*pair, field)
    elif kafka != gq:
        yield f"{field}: Kafka {str(kafka) or 'empty':.100}, gq {str(gq) or 'empty':.100}"
