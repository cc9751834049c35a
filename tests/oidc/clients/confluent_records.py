"""Produces and consumes with confluent-kafka's own OIDC login. README.md describes the output."""

import itertools
import os
import sys
import time
from typing import Any

from confluent_kafka import Consumer, KafkaError, Message, Producer

NAME = sys.argv[1]
CONTROL = NAME.endswith("-control")
SETTINGS: dict[str, Any] = {
    "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP"],
    "security.protocol": "SASL_SSL",
    "ssl.ca.location": os.environ["GQ_TLS_CA"],
    "sasl.mechanism": "OAUTHBEARER",
    "sasl.oauthbearer.method": "oidc",
    "sasl.oauthbearer.token.endpoint.url": os.environ["TOKEN_URL"],
    "sasl.oauthbearer.client.id": NAME,
    "sasl.oauthbearer.client.secret": os.environ["CLIENT_SECRET"],
    "sasl.oauthbearer.scope": "gq",
}


def delivered(error: KafkaError | None, message: Message) -> None:
    print(f"failed {error}" if error else f"sent {int(message.value() or b'')}")


def join() -> Consumer:
    consumer = Consumer({**SETTINGS, "group.id": NAME, "auto.offset.reset": "earliest"})
    consumer.subscribe([NAME])
    return consumer


def receive(consumer: Consumer) -> None:
    time.sleep(0.1)
    for message in consumer.consume(1000, 0):
        print(f"failed {message.error()}" if message.error() else f"received {int(message.value() or b'')}")


def make_mistakes(producer: Producer, consumer: Consumer) -> Consumer:
    producer.produce(NAME, value="1")
    print("sent 0")
    producer.produce("forbidden", value="1", on_delivery=delivered)
    consumer.close()
    return join()


producer = Producer({**SETTINGS, "enable.idempotence": not CONTROL})
consumer = join()
for number in itertools.count(1):
    if os.path.exists("stop"):
        break
    producer.produce(NAME, key=str(number), value=str(number), on_delivery=delivered)
    producer.poll(0)
    receive(consumer)
    if CONTROL and os.path.exists("rotated"):
        consumer, CONTROL = make_mistakes(producer, consumer), False
producer.flush()
print("stopped")
while True:
    receive(consumer)
