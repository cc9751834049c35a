package io.gq.coordinator;

import com.google.protobuf.ByteString;
import io.gq.core.Features;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** The topics that groups may subscribe to, as the cluster's metadata of one version tell. Immutable. */
public interface TopicCatalog {

    long version();

    Features features();

    Collection<Topic> topics();

    /** @param racks of the brokers with a replica, for each partition */
    record Topic(ByteString id, String name, List<Set<String>> racks) {}
}
