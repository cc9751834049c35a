package io.gq.client.group;

import io.gq.core.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The members and committed offsets of a consumer group.
 *
 * @param epoch increases with every change of membership or assignment
 * @param rebalancing the number of partitions currently moving between members
 * @param offsets the committed offsets; each is the offset of the next record to read
 */
public record GroupDescription(
        String group, int epoch, int rebalancing, List<Member> members, Map<TopicPartition, Long> offsets) {

    public GroupDescription {
        members = List.copyOf(members);
        offsets = Map.copyOf(offsets);
    }

    /**
     * A member of the group.
     *
     * @param instanceId the id of a static member, otherwise empty
     * @param pattern the subscription pattern, or empty if the member subscribed to topics by name
     */
    public record Member(
            String id,
            String instanceId,
            String clientId,
            String host,
            String rack,
            List<String> topics,
            String pattern,
            List<Reading> partitions) {
        public Member {
            topics = List.copyOf(topics);
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * A partition assigned to a member.
     *
     * @param since how long the member has owned it
     * @param reason a human-readable reason for the assignment
     */
    public record Reading(TopicPartition partition, Duration since, String reason) {}
}
