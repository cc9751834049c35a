import os

from confluent_kafka import Consumer, KafkaException, Producer

cluster = {"bootstrap.servers": os.environ.get("KAFKA_BOOTSTRAP", "127.0.0.1:19092")}

producer = Producer({**cluster, "enable.idempotence": True})
producer.produce("orders", key="ada", value="2 coffees")
producer.flush()

consumer = Consumer({**cluster, "group.id": "billing-python", "auto.offset.reset": "earliest"})
consumer.subscribe(["orders"])
for message in consumer.consume(1):
    if message.error():
        raise KafkaException(message.error())
    print(message.key(), message.value())
consumer.close()  # commits the offset
