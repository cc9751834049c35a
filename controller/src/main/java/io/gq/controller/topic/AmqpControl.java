package io.gq.controller.topic;

import io.gq.controller.image.AmqpImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.proto.v1.AmqpBinding;
import io.gq.proto.v1.AmqpExchange;
import io.gq.proto.v1.AmqpMemoryQueue;
import io.gq.proto.v1.ChangeAmqp;
import java.util.List;

/** Changes AMQP's exchanges, bindings and in-memory queues. In-memory and replicated queues share their names. */
public final class AmqpControl {

    static final int EXCHANGES_MAX = 10_000;
    static final int BINDINGS_MAX = 100_000;
    static final int QUEUES_PER_BROKER_MAX = 10_000;
    static final int ARGUMENT_BYTES_MAX = 4 << 10;
    private static final int BINDING_BYTES_MAX = 32 << 20;

    /** A tenant may use this fraction of the exchanges and bindings, so that it cannot exhaust them for the others. */
    static final int TENANT_SHARE = 10;

    private AmqpControl() {}

    @SuppressWarnings("ReferenceEquality") // an image returns itself if nothing changes
    public static Decision decide(ClusterImage image, ChangeAmqp change, long timestampMs) {
        if (image.featureLevel() < Feature.AMQP.level()) {
            return Decision.refused(
                    image, ErrorCode.UNSUPPORTED_VERSION, "AMQP needs feature level " + Feature.AMQP.level() + ".");
        }
        return Decision.of(image, () -> {
            AmqpImage next = changed(image, image.amqp(), change);
            return next == image.amqp() ? image : image.withAmqp(next, timestampMs);
        });
    }

    private static AmqpImage changed(ClusterImage image, AmqpImage amqp, ChangeAmqp change) {
        return switch (change.getChangeCase()) {
            case DECLARE_EXCHANGE -> declare(image, amqp, change.getDeclareExchange());
            case DELETE_EXCHANGE -> delete(amqp, change.getDeleteExchange());
            case BIND -> bind(image, amqp, change.getBind());
            case UNBIND -> amqp.without(List.of(change.getUnbind()));
            case DECLARE_QUEUE -> declare(image, amqp, change.getDeclareQueue());
            case DELETE_QUEUE ->
                amqp.queue(change.getDeleteQueue().getName())
                        .filter(queue ->
                                queue.getId() == change.getDeleteQueue().getId())
                        .map(queue -> amqp.withoutQueue(queue.getName()))
                        .orElse(amqp);
            case CHANGE_NOT_SET -> throw new BrokerException(ErrorCode.INVALID_REQUEST, "The change is empty.");
        };
    }

    private static AmqpImage declare(ClusterImage image, AmqpImage amqp, AmqpExchange exchange) {
        if (amqp.exchange(exchange.getName()).isPresent()) {
            return amqp;
        }
        checkLimit("number of exchanges in the cluster", amqp.exchangeCount() + 1L, EXCHANGES_MAX);
        image.security()
                .tenantOf(exchange.getName())
                .ifPresent(tenant -> checkLimit(
                        "number of exchanges of tenant " + tenant.name(),
                        amqp.exchanges().stream()
                                        .filter(other -> tenant.owns(other.getName()))
                                        .count()
                                + 1,
                        EXCHANGES_MAX / TENANT_SHARE));
        return amqp.with(exchange);
    }

    private static AmqpImage delete(AmqpImage amqp, ChangeAmqp.DeleteExchange delete) {
        if (delete.getIfUnused() && amqp.hasBindingFrom(delete.getName(), "")) {
            throw new BrokerException(ErrorCode.CONFLICT, "exchange '" + delete.getName() + "' in use");
        }
        return amqp.withoutExchange(delete.getName());
    }

    private static AmqpImage bind(ClusterImage image, AmqpImage amqp, AmqpBinding binding) {
        if (amqp.has(binding)) {
            return amqp;
        }
        String destination = binding.getDestination();
        require(amqp.exchange(binding.getSource()).isPresent(), "exchange", binding.getSource());
        if (binding.getToQueue()) {
            require(hasQueue(image, destination), "queue", destination);
        } else {
            require(amqp.exchange(destination).isPresent(), "exchange", destination);
        }
        checkLimit(
                "bytes of a binding's arguments",
                binding.getArgumentsList().stream()
                        .mapToLong(argument -> argument.getSerializedSize() + 2L)
                        .sum(),
                ARGUMENT_BYTES_MAX);
        checkLimit("number of bindings in the cluster", amqp.bindingCount() + 1L, BINDINGS_MAX);
        checkLimit("bytes of all bindings", amqp.bindingBytes() + binding.getSerializedSize(), BINDING_BYTES_MAX);
        image.security()
                .tenantOf(binding.getSource())
                .ifPresent(tenant -> checkLimit(
                        "number of bindings of tenant " + tenant.name(),
                        amqp.bindingCount(tenant.name() + ".") + 1L,
                        BINDINGS_MAX / TENANT_SHARE));
        return amqp.with(binding);
    }

    private static AmqpImage declare(ClusterImage image, AmqpImage amqp, AmqpMemoryQueue queue) {
        if (hasQueue(image, queue.getName())) {
            return amqp;
        }
        if (image.brokers().stream().noneMatch(broker -> broker.hosts(queue))) {
            throw new BrokerException(
                    ErrorCode.CONFLICT,
                    "The controller considers broker " + queue.getNodeId() + " failed, so it cannot hold a queue.");
        }
        if (amqp.queueCount() >= QUEUES_PER_BROKER_MAX) {
            long held = amqp.queues().stream()
                    .filter(other -> other.getNodeId() == queue.getNodeId())
                    .count();
            checkLimit(
                    "number of exclusive and auto-delete queues on broker " + queue.getNodeId(),
                    held + 1,
                    QUEUES_PER_BROKER_MAX);
        }
        if (!queue.getOwner().isEmpty() && amqp.queueCount() >= QUEUES_PER_BROKER_MAX / 2) {
            checkLimit(
                    "number of exclusive and auto-delete queues of " + queue.getOwner() + " on broker "
                            + queue.getNodeId(),
                    amqp.queues().stream()
                                    .filter(other -> other.getNodeId() == queue.getNodeId()
                                            && other.getOwner().equals(queue.getOwner()))
                                    .count()
                            + 1,
                    QUEUES_PER_BROKER_MAX / 2);
        }
        return amqp.with(queue);
    }

    private static boolean hasQueue(ClusterImage image, String name) {
        return image.amqp().queue(name).isPresent() || image.queue(name).isPresent();
    }

    private static void require(boolean exists, String kind, String name) {
        if (!exists) {
            throw new BrokerException(ErrorCode.UNKNOWN_RESOURCE, "no " + kind + " '" + name + "'");
        }
    }

    private static void checkLimit(String what, long value, int max) {
        if (value > max) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, what + ": " + value + " (expected: <= " + max + ")");
        }
    }
}
