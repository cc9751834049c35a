package io.gq.client.admin.internal;

import com.google.protobuf.ByteString;
import io.gq.client.admin.PartitionDescription;
import io.gq.client.admin.TopicDescription;
import io.gq.proto.v1.PartitionInfo;
import io.gq.proto.v1.TopicInfo;
import java.nio.ByteBuffer;
import java.util.UUID;

/** Converts a topic on the wire into its description. */
public final class TopicDescriptions {

    private TopicDescriptions() {}

    public static TopicDescription of(TopicInfo info) {
        return new TopicDescription(
                info.getName(),
                uuid(info.getId()),
                info.getPartitionsList().stream()
                        .map(TopicDescriptions::partition)
                        .toList(),
                info.getConfigMap(),
                info.getLoading(),
                info.getSource(),
                info.getAnnotationsMap());
    }

    private static PartitionDescription partition(PartitionInfo info) {
        return new PartitionDescription(
                info.getPartition(),
                info.getLeader(),
                info.getLeaderTerm(),
                info.getReplicasList(),
                info.getGroupId(),
                info.getStarting());
    }

    private static UUID uuid(ByteString bytes) {
        if (bytes.size() != 16) {
            return new UUID(0, 0);
        }
        ByteBuffer id = bytes.asReadOnlyByteBuffer();
        return new UUID(id.getLong(), id.getLong());
    }
}
