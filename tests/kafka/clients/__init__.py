"""The checks of tests/kafka/check-clients.sh."""
