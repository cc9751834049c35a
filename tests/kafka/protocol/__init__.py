"""A minimal Kafka protocol client that can send any version of any request, valid or not."""
