package io.gq.broker.amqp;

import io.gq.amqp.service.VirtualHost;
import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.core.NodeId;
import io.gq.core.amqp.QueueRules;
import io.gq.proto.v1.AmqpMemoryQueue;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A queue as the metadata describes it. */
sealed interface QueueRef {

    /** Its name in gq. */
    String name();

    /** Tells it from other queues that had or will have its name. */
    long id();

    QueueRules rules();

    /** The user towards whose share of the broker's memory its messages count; empty for none. */
    default String owner() {
        return "";
    }

    /** The topic whose ACLs apply to its messages. */
    default String topic() {
        return name();
    }

    /** A queue of gq. */
    record Replicated(PlacedQueue placed) implements QueueRef {

        @Override
        public String name() {
            return placed.queue().name();
        }

        @Override
        public long id() {
            return placed.queue().id().value().getLeastSignificantBits();
        }

        @Override
        public QueueRules rules() {
            return new QueueRules(placed.queue().policy().config());
        }

        @Override
        public String topic() {
            return placed.topic().name();
        }

        /** Whether AMQP can serve it. Order needs one partition, and jobs and share groups have rules of their own. */
        boolean isUsable() {
            return placed.topic().partitions().size() == 1
                    && !placed.queue().policy().jobs()
                    && placed.queue().shareGroup().isEmpty();
        }
    }

    /** An exclusive or auto-delete queue. */
    record InMemory(AmqpMemoryQueue stored) implements QueueRef {

        @Override
        public String name() {
            return stored.getName();
        }

        @Override
        public long id() {
            return stored.getId();
        }

        @Override
        public QueueRules rules() {
            return new QueueRules(stored.getConfigMap());
        }

        @Override
        public String owner() {
            return stored.getOwner();
        }
    }

    /**
     * The address of a consumer of direct replies. It names its broker and a secret, so the metadata need not know it.
     *
     * @param owner known only to that broker
     */
    record Replies(NodeId node, long id, String owner) implements QueueRef {

        private static final Pattern ADDRESS =
                Pattern.compile(Pattern.quote(VirtualHost.REPLY_TO) + "\\.([1-9]\\d{0,8})\\.(\\p{XDigit}{16})");

        static Optional<QueueRef> parse(String address) {
            Matcher parts = address.startsWith(VirtualHost.REPLY_TO) ? ADDRESS.matcher(address) : null;
            return parts != null && parts.matches()
                    ? Optional.of(new Replies(
                            new NodeId(Integer.parseInt(parts.group(1))),
                            HexFormat.fromHexDigitsToLong(parts.group(2)),
                            ""))
                    : Optional.empty();
        }

        @Override
        public String name() {
            return VirtualHost.REPLY_TO + "." + node.value() + "."
                    + HexFormat.of().toHexDigits(id);
        }

        @Override
        public QueueRules rules() {
            return QueueRules.NONE;
        }
    }
}
