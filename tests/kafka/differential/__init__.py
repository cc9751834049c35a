"""The scenarios and the comparison of scripts/kafka-differential.sh."""
