package io.gq.coordinator;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.Claim;
import io.gq.proto.v1.CommitOffsets;
import io.gq.proto.v1.PartitionList;
import io.gq.proto.v1.PartitionOffset;
import io.gq.proto.v1.TopicOffsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Takes what a consumer has read into the group, partition by partition. It counts only for a partition that the consumer still has, so who was
 * thrown out, or lost the partition and has not heard of it, moves nothing. A change elsewhere in the group fences nobody. In a classic group
 * nobody here knows who has which partition; a commit of the present generation counts.
 */
final class OffsetCommit {

    /** @param group as it is afterwards */
    record Result(Group group, List<Applied.Refused> refused) {}

    private OffsetCommit() {}

    /** Returns a commit that deletes the offsets of these partitions. */
    static CommitOffsets deleting(String group, List<PartitionList> topics) {
        CommitOffsets.Builder commit = CommitOffsets.newBuilder().setGroup(group);
        for (PartitionList topic : topics) {
            TopicOffsets.Builder offsets = commit.addTopicsBuilder().setTopicId(topic.getTopicId());
            topic.getPartitionsList()
                    .forEach(partition -> offsets.addPartitionsBuilder()
                            .setPartition(partition)
                            .setOffset(-1));
        }
        return commit.build();
    }

    static Result apply(Group group, CommitOffsets command, long timeMs) {
        List<Applied.Refused> refused = new ArrayList<>();
        Map<ByteString, TopicOffsets> offsets = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
        offsets.putAll(group.offsets());
        for (TopicOffsets committed : command.getTopicsList()) {
            ByteString topic = committed.getTopicId();
            TopicOffsets known = offsets.get(topic);
            TopicOffsets.Builder changed = known == null
                    ? TopicOffsets.newBuilder().setTopicId(topic).setName(committed.getName())
                    : known.toBuilder();
            for (PartitionOffset offset : committed.getPartitionsList()) {
                Applied.Refused refusal = command.getMemberId().isEmpty() || group.classic()
                        ? null
                        : fenced(group, command, topic, offset);
                if (refusal == null) {
                    put(changed, offset, timeMs);
                } else {
                    refused.add(refusal);
                }
            }
            if (changed.getPartitionsCount() > 0) {
                offsets.put(topic, changed.build());
            } else {
                offsets.remove(topic);
            }
        }
        return new Result(group.withOffsets(offsets), refused);
    }

    private static Applied.@Nullable Refused fenced(
            Group group, CommitOffsets command, ByteString topic, PartitionOffset offset) {
        Claim claim = group.claim(topic, offset.getPartition());
        if (claim != null && claim.getOwner().equals(command.getMemberId()) && claim.getSince() <= command.getEpoch()) {
            return null;
        }
        String owner = claim == null || claim.getOwner().isEmpty()
                ? "unassigned"
                : "assigned to member " + claim.getOwner() + " as of epoch " + claim.getSince();
        return new Applied.Refused(
                topic,
                offset.getPartition(),
                ErrorCode.MEMBER_FENCED,
                "Member " + command.getMemberId() + " (epoch " + command.getEpoch() + ") of group '" + group.name()
                        + "' cannot commit an offset for partition " + offset.getPartition() + ", which is " + owner
                        + ".");
    }

    private static void put(TopicOffsets.Builder offsets, PartitionOffset offset, long timeMs) {
        int low = 0;
        int high = offsets.getPartitionsCount();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (offsets.getPartitions(middle).getPartition() < offset.getPartition()) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        boolean known = low < offsets.getPartitionsCount()
                && offsets.getPartitions(low).getPartition() == offset.getPartition();
        if (offset.getOffset() < 0) {
            if (known) {
                offsets.removePartitions(low);
            }
            return;
        }
        PartitionOffset stamped = offset.toBuilder().setTimeMs(timeMs).build();
        if (known) {
            offsets.setPartitions(low, stamped);
        } else {
            offsets.addPartitions(low, stamped);
        }
    }
}
