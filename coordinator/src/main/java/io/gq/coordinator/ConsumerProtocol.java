package io.gq.coordinator;

import com.google.protobuf.ByteString;
import io.gq.core.service.GroupView;
import io.gq.proto.v1.ClassicMember;
import io.gq.proto.v1.ClassicProtocol;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decodes the subscriptions and assignments that Kafka's classic consumers exchange. Every version of these formats starts with a version
 * number and the topics, which is all that the coordinator reads. Clients may send any bytes, so decoding never throws.
 */
final class ConsumerProtocol {

    private ConsumerProtocol() {}

    /** Returns empty if the member is not a consumer or its metadata is malformed. */
    static Optional<Set<String>> subscription(ClassicMember member) {
        if (!isConsumer(member)) {
            return Optional.empty();
        }
        Set<String> topics = new TreeSet<>();
        try {
            for (ClassicProtocol protocol : member.getProtocolsList()) {
                ByteBuffer in = afterVersion(protocol.getMetadata());
                for (int left = in.getInt(); left > 0; left--) {
                    topics.add(string(in));
                }
            }
        } catch (BufferUnderflowException e) {
            return Optional.empty();
        }
        return Optional.of(topics);
    }

    /** Returns the partitions by topic name; none if the member is not a consumer or its assignment is missing or malformed. */
    static Map<String, Set<Integer>> assignment(ClassicMember member) {
        if (!isConsumer(member)) {
            return Map.of();
        }
        Map<String, Set<Integer>> assigned = new HashMap<>();
        try {
            ByteBuffer in = afterVersion(member.getAssignment());
            for (int topics = in.getInt(); topics > 0; topics--) {
                Set<Integer> partitions = assigned.computeIfAbsent(string(in), topic -> new TreeSet<>());
                for (int left = in.getInt(); left > 0; left--) {
                    partitions.add(in.getInt());
                }
            }
        } catch (BufferUnderflowException e) {
            return Map.of();
        }
        return assigned;
    }

    /** Compares topics and assignors, but not the generation and owned partitions, which a consumer loses when it restarts. */
    static boolean sameSubscription(ClassicMember one, ClassicMember other) {
        Optional<Set<String>> topics = subscription(one);
        return topics.isPresent()
                && topics.equals(subscription(other))
                && assignors(one).equals(assignors(other));
    }

    static boolean isConsumer(ClassicMember member) {
        return member.getProtocolType().equals(GroupView.CONSUMER_PROTOCOL);
    }

    private static List<String> assignors(ClassicMember member) {
        return member.getProtocolsList().stream().map(ClassicProtocol::getName).toList();
    }

    private static ByteBuffer afterVersion(ByteString bytes) {
        return bytes.substring(Math.min(Short.BYTES, bytes.size())).asReadOnlyByteBuffer();
    }

    private static String string(ByteBuffer in) {
        byte[] bytes = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
