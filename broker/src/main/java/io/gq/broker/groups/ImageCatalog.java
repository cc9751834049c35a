package io.gq.broker.groups;

import com.google.protobuf.ByteString;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.coordinator.Ids;
import io.gq.coordinator.TopicCatalog;
import io.gq.core.Features;
import io.gq.core.GroupSettings;
import io.gq.core.TopicName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The topics of one version of the cluster's metadata, as consumer groups see them. Immutable. */
final class ImageCatalog implements TopicCatalog {

    private final ClusterImage image;
    private final List<Topic> topics;
    private final Map<String, List<Topic>> shareGroups = new HashMap<>();

    ImageCatalog(ClusterImage image) {
        this.image = image;
        this.topics = image.topics().stream()
                .filter(topic -> !TopicName.isInternal(topic.name()))
                .map(this::topic)
                .toList();
        for (TopicImage topic : image.topics()) {
            topic.queues().stream()
                    .map(QueueImage::shareGroup)
                    .filter(group -> !group.isEmpty())
                    .forEach(group -> shareGroups
                            .computeIfAbsent(group, name -> new ArrayList<>())
                            .add(topic(topic)));
        }
    }

    private Topic topic(TopicImage topic) {
        ByteString id = Ids.of(topic.id());
        return new Topic(
                id, topic.name(), topic.partitions().stream().map(this::racks).toList());
    }

    private Set<String> racks(PartitionImage partition) {
        Set<String> racks = new HashSet<>();
        partition
                .replicas()
                .forEach(node -> image.broker(node).map(BrokerImage::rack).ifPresent(racks::add));
        racks.remove("");
        return racks;
    }

    @Override
    public long version() {
        return image.version();
    }

    @Override
    public Features features() {
        return image::featureLevel;
    }

    @Override
    public Collection<Topic> topics() {
        return topics;
    }

    @Override
    public GroupSettings settings(String group) {
        return image.groupSettings(group);
    }

    @Override
    public Map<String, List<Topic>> shareGroups() {
        return Collections.unmodifiableMap(shareGroups);
    }
}
