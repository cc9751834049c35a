package io.gq.core.service;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A group of any type, in the terms of Kafka's admin APIs.
 *
 * @param protocolType such as "consumer" or "connect"; empty for a group that only stores offsets
 * @param assignor the server-side assignor, or the protocol that a classic group selected
 * @param members omitted in a list of groups
 */
public record GroupView(
        String name, Type type, State state, String protocolType, String assignor, int epoch, List<Member> members) {

    /** The protocol type of consumers, whose subscriptions and assignments have a standard format. */
    public static final String CONSUMER_PROTOCOL = "consumer";

    public enum Type {
        CLASSIC,
        /** Server-side assignment, for gq's consumers and Kafka's alike. */
        CONSUMER,
        SHARE
    }

    public enum State {
        EMPTY,
        PREPARING_REBALANCE,
        COMPLETING_REBALANCE,
        ASSIGNING,
        RECONCILING,
        STABLE
    }

    /**
     * @param instance empty unless the member is static
     * @param owned empty in a classic group, as is {@code target}
     * @param metadata opaque; empty except in a stable classic group, as is {@code assignment}
     */
    public record Member(
            String id,
            String instance,
            GroupService.Consumer consumer,
            int epoch,
            GroupService.Subscription subscription,
            List<GroupService.Assigned> owned,
            List<GroupService.Assigned> target,
            ByteBuffer metadata,
            ByteBuffer assignment) {}
}
