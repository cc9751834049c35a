"""Encodes and decodes messages by the JSON schemas in the kafka-clients jar.

gq uses the classes that Kafka generates from these schemas, so this is an independent check of its framing.
"""

import json
import re
import struct
from dataclasses import dataclass
from io import BytesIO
from pathlib import Path
from typing import Any
from uuid import UUID
from zipfile import ZipFile

Struct = dict[str, Any]

NO_ID = UUID(int=0)
NUMBERS = {"bool": ">?", "int8": ">b", "int16": ">h", "uint16": ">H", "int32": ">i", "int64": ">q", "float64": ">d"}
# The APIs name a topic in these ways. A caller may supply all of them; any other unknown field is a mistake.
TOPIC_FIELDS = {"Name", "Topic", "TopicName", "TopicId"}


def load_schemas(kafka_jars: Path) -> dict[str, Struct]:
    with ZipFile(next(kafka_jars.glob("kafka-clients-*.jar"))) as jar:
        return {
            Path(name).stem: json.loads(re.sub(rb"(?m)^\s*//.*$", b"", jar.read(name)))
            for name in jar.namelist()
            if re.fullmatch(r"common/message/\w+(Request|Response)\.json", name)
        }


def varint(number: int) -> bytes:
    return bytes([number]) if number < 0x80 else bytes([number & 0x7F | 0x80]) + varint(number >> 7)


def read_varint(source: BytesIO) -> int:
    byte = source.read(1)[0]
    return byte if byte < 0x80 else byte & 0x7F | read_varint(source) << 7


def _read_number(source: BytesIO, kind: str) -> Any:
    return struct.unpack(NUMBERS[kind], source.read(struct.calcsize(NUMBERS[kind])))[0]


def _default(field: Struct) -> Any:
    kind, text = field["type"], str(field.get("default", ""))
    if text == "null":
        return None
    if kind == "bool":
        return text.lower() == "true"
    if kind in NUMBERS:
        return int(text or "0", 0)
    return {"string": text, "uuid": NO_ID, "bytes": b"", "records": None}.get(kind, [])


@dataclass(frozen=True)
class Codec:
    """One version of a message. Fields that the version lacks are not sent; tagged fields are skipped."""

    schema: Struct
    version: int

    @property
    def flexible(self) -> bool:
        return self._includes(self.schema["flexibleVersions"])

    def encode(self, message: Struct) -> bytes:
        return self._encode_struct(self.schema, message)

    def decode(self, source: BytesIO) -> Struct:
        message = self._decode_struct(self.schema, source)
        if rest := source.read():
            raise ValueError(f"{self.schema['name']} v{self.version} has {len(rest)} trailing bytes")
        return message

    def skip_tags(self, source: BytesIO) -> None:
        for _ in range(read_varint(source) if self.flexible else 0):
            read_varint(source)
            source.read(read_varint(source))

    def _includes(self, versions: str) -> bool:
        bounds = [int(number) for number in re.findall(r"\d+", versions)]
        return bool(bounds) and bounds[0] <= self.version and (versions.endswith("+") or self.version <= bounds[-1])

    def _nullable(self, field: Struct) -> bool:
        return self._includes(field.get("nullableVersions", "none"))

    def _fields(self, owner: Struct) -> list[Struct]:
        if "fields" not in owner:
            owner = next(common for common in self.schema["commonStructs"] if common["name"] == owner["type"])
        return list(owner["fields"])

    def _present(self, owner: Struct) -> list[Struct]:
        return [field for field in self._fields(owner) if "tag" not in field and self._includes(field["versions"])]

    @staticmethod
    def _element(array: Struct) -> Struct:
        return array | {"type": array["type"].removeprefix("[]"), "nullableVersions": "none"}

    def _encode_struct(self, owner: Struct, value: Struct) -> bytes:
        if unknown := value.keys() - {field["name"] for field in self._fields(owner)} - TOPIC_FIELDS:
            raise ValueError(f"{owner['name']} has no fields {unknown}")
        parts = [self._encode(field, value.get(field["name"], _default(field))) for field in self._present(owner)]
        return b"".join(parts) + (b"\0" if self.flexible else b"")

    def _encode(self, field: Struct, value: Any) -> bytes:
        kind = field["type"]
        if kind in NUMBERS:
            return struct.pack(NUMBERS[kind], value)
        if kind == "uuid":
            return bytes(value.bytes)
        if kind[0].isupper():
            if value is None:
                return b"\xff"
            return (b"\1" if self._nullable(field) else b"") + self._encode_struct(field, value)
        if isinstance(value, str):
            value = value.encode()
        length = -1 if value is None else len(value)
        prefix = varint(length + 1) if self.flexible else struct.pack(">h" if kind == "string" else ">i", length)
        if kind.startswith("[]"):
            return prefix + b"".join(self._encode(self._element(field), item) for item in value or [])
        return prefix + bytes(value or b"")

    def _decode_struct(self, owner: Struct, source: BytesIO) -> Struct:
        value = {field["name"]: self._decode(field, source) for field in self._present(owner)}
        self.skip_tags(source)
        return value

    def _decode(self, field: Struct, source: BytesIO) -> Any:
        kind = field["type"]
        if kind in NUMBERS:
            return _read_number(source, kind)
        if kind == "uuid":
            return UUID(bytes=source.read(16))
        if kind[0].isupper():
            absent = self._nullable(field) and _read_number(source, "int8") < 0
            return None if absent else self._decode_struct(field, source)
        fixed = "int16" if kind == "string" else "int32"
        length = read_varint(source) - 1 if self.flexible else _read_number(source, fixed)
        if length < 0:
            return None
        if kind.startswith("[]"):
            return [self._decode(self._element(field), source) for _ in range(length)]
        return source.read(length).decode() if kind == "string" else source.read(length)
