"""Drives confluent-kafka."""

import confluent_kafka
from command import Json, contents, dispatch, emit, watch_input
from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer, TopicPartition
from confluent_kafka.admin import AdminClient
from confluent_kafka.cimpl import NewTopic


def delivered(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


def produce(command: Json) -> None:
    config = {"bootstrap.servers": command["bootstrap"]}
    admin = AdminClient(config)
    for topic, partitions in command["create"].items():
        admin.create_topics([NewTopic(topic, partitions, 3)])[topic].result()
    for batch in command["batches"]:
        producer = Producer(config | {"compression.type": batch["codec"], "enable.idempotence": True})
        for record in batch["records"]:
            producer.produce(batch["topic"], timestamp=record["timestamp"], on_delivery=delivered, **contents(record))
        producer.flush()


def locate(consumer: Consumer, topic: str, start: Json) -> list[TopicPartition]:
    if "timestamp" in start:
        return consumer.offsets_for_times([TopicPartition(topic, 0, start["timestamp"])])
    return [TopicPartition(topic, 0, start["offset"])]


def consume(command: Json) -> None:
    config = {"bootstrap.servers": command["bootstrap"], "group.id": command["group"], "auto.offset.reset": "earliest"}
    consumer = Consumer(config | {"check.crcs": True, "auto.commit.interval.ms": 200} | command["config"])
    if command["start"]:
        consumer.assign(locate(consumer, command["topics"][0], command["start"]))
    else:
        consumer.subscribe(command["topics"])
    running = watch_input()
    while running():
        for message in consumer.consume(100, 0.1):
            if message.error():
                raise KafkaException(message.error())
            position = {"topic": message.topic(), "partition": message.partition(), "offset": message.offset()}
            emit(message.key(), message.value(), message.headers() or [], timestamp=message.timestamp()[1], **position)
    consumer.close()


dispatch(str(confluent_kafka.__version__), produce=produce, consume=consume)
