"""Drives kafka-python."""

import kafka
from command import Json, contents, dispatch, emit_record, watch_input
from kafka.admin import NewTopic


def produce(command: Json) -> None:
    admin = kafka.KafkaAdminClient(bootstrap_servers=command["bootstrap"])
    for topic, partitions in command["create"].items():
        admin.create_topics([NewTopic(topic, partitions, 3)])
    admin.close()
    for batch in command["batches"]:
        codec = None if batch["codec"] == "none" else batch["codec"]
        producer = kafka.KafkaProducer(
            bootstrap_servers=command["bootstrap"], compression_type=codec, enable_idempotence=True
        )
        sent = [producer.send(batch["topic"], timestamp_ms=r["timestamp"], **contents(r)) for r in batch["records"]]
        for future in sent:
            future.get()
        producer.close()


def consume(command: Json) -> None:
    consumer = kafka.KafkaConsumer(
        *command["topics"],
        bootstrap_servers=command["bootstrap"],
        group_id=command["group"],
        auto_offset_reset="earliest",
        auto_commit_interval_ms=200,
        isolation_level="read_committed",
    )
    running = watch_input()
    while running():
        for records in consumer.poll(500).values():
            for record in records:
                emit_record(record)
    consumer.close()


dispatch(kafka.__version__, produce=produce, consume=consume)
