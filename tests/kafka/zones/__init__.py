"""Consumers that read from a follower in their rack, while that follower fails."""
