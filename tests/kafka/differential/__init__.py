"""The scenarios and the comparison of tests/kafka/check-differential.sh."""
