"""Builds, alters and splits record batches."""

import struct
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from kafka.record.default_records import DefaultRecordBatchBuilder
from kafka.record.util import calc_crc32c

CODECS = ("none", "gzip", "snappy", "lz4", "zstd")
HEADER = struct.Struct(">qiibIhiqqqhii")
LENGTH_END = 12
CRC_END = 21


class Record(NamedTuple):
    key: bytes | None
    value: bytes | None
    timestamp: int
    headers: tuple[tuple[str, bytes], ...] = ()


class Header(NamedTuple):
    base_offset: int
    length: int
    leader_epoch: int
    magic: int
    crc: int
    attributes: int
    last_offset_delta: int
    base_timestamp: int
    max_timestamp: int
    producer_id: int
    producer_epoch: int
    base_sequence: int
    records: int

    @property
    def codec(self) -> str:
        return CODECS[self.attributes & 7]


def build(records: Sequence[Record], codec: str = "none") -> bytes:
    builder = DefaultRecordBatchBuilder(2, CODECS.index(codec), False, -1, -1, -1, 1 << 30)
    for offset, record in enumerate(records):
        builder.append(offset, record.timestamp, record.key, record.value, list(record.headers))
    return bytes(builder.build())


def alter(batch: bytes, **fields: int) -> bytes:
    """Replaces header fields and recomputes the CRC, unless it is one of them."""
    header = Header(*HEADER.unpack_from(batch))._replace(**fields)
    body = batch[HEADER.size :]
    crc = fields.get("crc", calc_crc32c(HEADER.pack(*header)[CRC_END:] + body))
    return HEADER.pack(*header._replace(crc=crc)) + body


def split(data: bytes) -> Iterator[tuple[Header, bytes]]:
    """Yields each complete batch. Kafka may end a response with a partial one, which clients discard."""
    while len(data) >= HEADER.size:
        header = Header(*HEADER.unpack_from(data))
        end = LENGTH_END + header.length
        if end > len(data):
            return
        yield header, data[:end]
        data = data[end:]
