"""Logs in to one broker's Kafka listener with the token in a file, and prints the topics that its user may see."""

import os
import sys
import time
from pathlib import Path

from confluent_kafka import Producer

address, token = sys.argv[1], Path(sys.argv[2]).read_text().strip()
client = Producer(
    {
        "bootstrap.servers": address,
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": os.environ["GQ_TLS_CA"],
        "sasl.mechanism": "OAUTHBEARER",
        "oauth_cb": lambda _: (token, time.time() + 600),
    }
)
print(*client.list_topics(timeout=30).topics, sep="\n")
