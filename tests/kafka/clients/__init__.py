"""The checks of scripts/kafka-clients.sh."""
