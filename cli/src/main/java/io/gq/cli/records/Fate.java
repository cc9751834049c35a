package io.gq.cli.records;

/** What became of a record. */
enum Fate {
    ACKNOWLEDGED,
    /** It is not in the topic, and will not be. */
    FAILED,
    /** It was sent and not answered: it may be in the topic. */
    UNKNOWN
}
