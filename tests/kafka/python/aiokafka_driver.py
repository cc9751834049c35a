"""Drives aiokafka."""

import asyncio

import aiokafka
from aiokafka.admin import AIOKafkaAdminClient, NewTopic
from command import Json, contents, dispatch, emit_record, watch_input


async def produce(command: Json) -> None:
    admin = AIOKafkaAdminClient(bootstrap_servers=command["bootstrap"])
    await admin.start()
    for topic, partitions in command["create"].items():
        await admin.create_topics([NewTopic(topic, partitions, 3)])
    await admin.close()
    for batch in command["batches"]:
        codec = None if batch["codec"] == "none" else batch["codec"]
        async with aiokafka.AIOKafkaProducer(
            bootstrap_servers=command["bootstrap"], compression_type=codec, enable_idempotence=True
        ) as producer:
            sent = [
                await producer.send(batch["topic"], timestamp_ms=record["timestamp"], **contents(record))
                for record in batch["records"]
            ]
            await asyncio.gather(*sent)


async def consume(command: Json) -> None:
    async with aiokafka.AIOKafkaConsumer(
        *command["topics"],
        bootstrap_servers=command["bootstrap"],
        group_id=command["group"],
        auto_offset_reset="earliest",
        auto_commit_interval_ms=200,
        isolation_level="read_committed",
    ) as consumer:
        running = watch_input()
        while running():
            for records in (await consumer.getmany(timeout_ms=100)).values():
                for record in records:
                    emit_record(record)


dispatch(
    aiokafka.__version__,
    produce=lambda command: asyncio.run(produce(command)),
    consume=lambda command: asyncio.run(consume(command)),
)
