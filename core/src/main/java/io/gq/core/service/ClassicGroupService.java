package io.gq.core.service;

import io.gq.core.BrokerException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Consumer groups that assign by themselves, as Kafka's classic protocol has it: all members join together, which begins a generation of the
 * group, and one of them, its leader, says who gets what. What they tell each other is opaque here.
 *
 * <pre>
 *   join ---> sync ---> heartbeat, commit ---> (REBALANCE_IN_PROGRESS) ---> join
 * </pre>
 *
 * Members commit offsets through {@link KafkaGroupService}. Methods throw or fail with a
 * {@link BrokerException}: UNKNOWN_MEMBER, STALE_GENERATION and REBALANCE_IN_PROGRESS say that the member has to join again, MEMBER_FENCED that
 * another one has its instance id, PROTOCOL_MISMATCH that the group's members are of another kind. Every call may be repeated. Safe for use by
 * many threads.
 */
public interface ClassicGroupService {

    /** A way to assign that a member knows, and what it tells the leader if that one is chosen. */
    record Protocol(String name, ByteBuffer metadata) {}

    /**
     * @param member its current or reserved id; if empty, the coordinator generates one
     * @param instance id of a static member, which keeps its assignment while it restarts; else empty
     * @param session after so long a silence the member is removed
     * @param rebalance so long the others wait for it to join again
     * @param type what the group is for, such as "consumer"
     * @param protocols the one it likes best comes first
     */
    record Join(
            String group,
            String member,
            String instance,
            GroupService.Consumer consumer,
            Duration session,
            Duration rebalance,
            String type,
            List<Protocol> protocols) {
        public Join {
            protocols = List.copyOf(protocols);
        }
    }

    /** @param metadata that it brought for the protocol chosen */
    record Joiner(String member, String instance, ByteBuffer metadata) {}

    /**
     * @param member id of the one that joined
     * @param formerId the id that a restarted static member had before; otherwise empty
     * @param protocol that all members know
     * @param leader id of the member that is to assign
     * @param assigned the generation has its assignment already; what the leader brings is not taken any more
     * @param members all of them for the leader, none for the others
     */
    record Joined(
            String member,
            String formerId,
            int generation,
            String type,
            String protocol,
            String leader,
            boolean assigned,
            List<Joiner> members) {
        public Joined {
            members = List.copyOf(members);
        }

        /** Describes a member that has no former id. */
        public Joined(
                String member,
                int generation,
                String type,
                String protocol,
                String leader,
                boolean assigned,
                List<Joiner> members) {
            this(member, "", generation, type, protocol, leader, assigned, members);
        }
    }

    /** A member as it names itself once it has joined. */
    record Membership(String group, String member, String instance, int generation) {}

    /** Returns an id for a new member to join with, so that retrying a join that timed out does not add a second member. */
    String reserveMemberId(Principal principal, Join join);

    /** Waits until all members have joined, or those that have not are removed. Cancelling the answer says that the connection broke. */
    CompletableFuture<Joined> join(Principal principal, Join join);

    /**
     * Waits until the leader has assigned. Cancelling the answer says that the connection broke.
     *
     * @param type must match the generation unless it is empty, as must {@code protocol}
     * @param assignments of all members, if this is the leader
     * @return what the member is assigned; empty: nothing
     */
    CompletableFuture<ByteBuffer> sync(
            Principal principal, Membership member, String type, String protocol, Map<String, ByteBuffer> assignments);

    /** Synchronizes without a check of the type and the protocol. */
    default CompletableFuture<ByteBuffer> sync(
            Principal principal, Membership member, Map<String, ByteBuffer> assignments) {
        return sync(principal, member, "", "", assignments);
    }

    CompletableFuture<Void> heartbeat(Principal principal, Membership member);

    /** Removes a member. A static one may be named by its instance id alone. */
    CompletableFuture<Void> leave(Principal principal, String group, String member, String instance);
}
