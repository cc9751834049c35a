package io.gq.kafka.api;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** The items that a request names more than once, which Kafka rejects instead of choosing one. */
public final class Duplicates<K> {
    private final Set<K> repeated = new HashSet<>();

    public Duplicates(Stream<K> keys) {
        Set<K> seen = new HashSet<>();
        keys.filter(key -> !seen.add(key)).forEach(repeated::add);
    }

    /** Throws INVALID_REQUEST if the key is repeated. */
    public void reject(K key) {
        if (repeated.contains(key)) {
            throw Errors.INVALID_REQUEST.exception("The request contains " + key + " more than once.");
        }
    }
}
