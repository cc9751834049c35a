package io.gq.client.consumer;

/** The ordering that {@link Consumer#run} preserves between concurrent handlers. */
public enum HandlerOrder {
    /** Records of the same partition are processed sequentially. */
    PARTITION,
    /** Records with the same key are processed sequentially. Records without a key are unordered. */
    KEY
}
