package io.gq.client.admin;

import java.util.List;

/**
 * The result of verifying one replica's data on disk.
 *
 * @param role see {@link ReplicaDescription}
 * @param startOffset the first offset read
 * @param endOffset the end of the range read, exclusive
 * @param digest a digest of the range common to all replicas; identical replicas have equal digests
 * @param damage a description of each corruption found
 * @param error why the replica could not be verified, or empty
 * @param tableDigest a digest of the partition's tables; empty from brokers before 0.3.0
 * @param tableIndex the log index of {@code tableDigest}; only digests of the same index are comparable
 */
public record ReplicaVerification(
        int node,
        String role,
        long startOffset,
        long endOffset,
        long bytes,
        String digest,
        List<String> damage,
        String error,
        String tableDigest,
        long tableIndex) {

    public ReplicaVerification {
        damage = List.copyOf(damage);
    }

    /** Creates a result without a table digest. */
    public ReplicaVerification(
            int node,
            String role,
            long startOffset,
            long endOffset,
            long bytes,
            String digest,
            List<String> damage,
            String error) {
        this(node, role, startOffset, endOffset, bytes, digest, damage, error, "", 0);
    }

    /** Returns true if the replica was read completely and no corruption was found. */
    public boolean clean() {
        return error.isEmpty() && damage.isEmpty();
    }
}
