package io.gq.coordinator;

import com.google.protobuf.ByteString;
import io.gq.core.Features;
import io.gq.core.GroupSettings;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The topics that groups may subscribe to, as the cluster's metadata of one version tell. Immutable. */
public interface TopicCatalog {

    long version();

    Features features();

    Collection<Topic> topics();

    GroupSettings settings(String group);

    /** The topics on which each share group has a queue. */
    Map<String, List<Topic>> shareGroups();

    /** @param racks of the brokers with a replica, for each partition */
    record Topic(ByteString id, String name, List<Set<String>> racks) {}
}
