package io.gq.gateway;

import io.gq.gateway.cluster.Backend;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.queues.Leases;
import io.gq.gateway.records.BulkWriter;
import io.gq.gateway.records.RecordWriter;

/** The routing that a broker's protocols share. Each part defines calls, so a {@link Cluster} has only one of each. Thread-safe. */
public record Gateway(Cluster cluster, RecordWriter writer, BulkWriter bulk, Leases leases) {

    public static Gateway of(Backend backend) {
        return over(new Cluster(backend));
    }

    /** @param backend has services that cannot change anything */
    public static Gateway forDryRuns(Backend backend) {
        return over(Cluster.forDryRuns(backend));
    }

    private static Gateway over(Cluster cluster) {
        return new Gateway(cluster, new RecordWriter(cluster), new BulkWriter(cluster), new Leases(cluster));
    }
}
