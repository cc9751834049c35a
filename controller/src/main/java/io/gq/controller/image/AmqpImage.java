package io.gq.controller.image;

import com.google.protobuf.ByteString;
import io.gq.core.amqp.Exchange;
import io.gq.proto.v1.AmqpBinding;
import io.gq.proto.v1.AmqpExchange;
import io.gq.proto.v1.AmqpMemoryQueue;
import io.gq.proto.v1.AmqpTopology;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** AMQP's exchanges, bindings and in-memory queues. Immutable. Removing something also removes what depends on it. */
public final class AmqpImage {

    private static final Comparator<AmqpBinding> BY_DESTINATION_FIELDS =
            Comparator.comparing(AmqpBinding::getToQueue).thenComparing(AmqpBinding::getDestination);
    private static final Comparator<AmqpBinding> BY_SOURCE = Comparator.comparing(AmqpBinding::getSource)
            .thenComparing(AmqpBinding::getRoutingKey)
            .thenComparing(BY_DESTINATION_FIELDS)
            .thenComparing(AmqpImage::argumentBytes, ByteString.unsignedLexicographicalComparator());

    public static final AmqpImage EMPTY = new AmqpImage(
            PersistentMap.empty(Comparator.naturalOrder()),
            PersistentMap.empty(Comparator.naturalOrder()),
            PersistentMap.empty(BY_SOURCE),
            PersistentMap.empty(BY_DESTINATION_FIELDS.thenComparing(BY_SOURCE)),
            0);

    private final PersistentMap<String, AmqpExchange> exchanges;
    private final PersistentMap<String, AmqpMemoryQueue> queues;
    private final PersistentMap<AmqpBinding, AmqpBinding> bySource;
    private final PersistentMap<AmqpBinding, AmqpBinding> byDestination;
    private final long bindingBytes;

    private AmqpImage(
            PersistentMap<String, AmqpExchange> exchanges,
            PersistentMap<String, AmqpMemoryQueue> queues,
            PersistentMap<AmqpBinding, AmqpBinding> bySource,
            PersistentMap<AmqpBinding, AmqpBinding> byDestination,
            long bindingBytes) {
        this.exchanges = exchanges;
        this.queues = queues;
        this.bySource = bySource;
        this.byDestination = byDestination;
        this.bindingBytes = bindingBytes;
    }

    private static ByteString argumentBytes(AmqpBinding binding) {
        return binding.getArgumentsCount() == 0
                ? ByteString.EMPTY
                : AmqpBinding.newBuilder()
                        .addAllArguments(binding.getArgumentsList())
                        .build()
                        .toByteString();
    }

    public boolean isEmpty() {
        return exchangeCount() + queueCount() + bindingCount() == 0;
    }

    public int exchangeCount() {
        return exchanges.size();
    }

    public int queueCount() {
        return queues.size();
    }

    public int bindingCount() {
        return bySource.size();
    }

    public long bindingBytes() {
        return bindingBytes;
    }

    /** Also finds the predeclared exchanges of any virtual host. */
    public Optional<AmqpExchange> exchange(String name) {
        AmqpExchange declared = exchanges.get(name);
        if (declared != null) {
            return Optional.of(declared);
        }
        return Exchange.predeclaredType(name)
                .map(type -> AmqpExchange.newBuilder()
                        .setName(name)
                        .setType(type)
                        .setDurable(true)
                        .build());
    }

    /** The declared ones, by name. */
    public List<AmqpExchange> exchanges() {
        return exchanges.values();
    }

    public Optional<AmqpMemoryQueue> queue(String name) {
        return Optional.ofNullable(queues.get(name));
    }

    /** By name. */
    public List<AmqpMemoryQueue> queues() {
        return queues.values();
    }

    public boolean has(AmqpBinding binding) {
        return bySource.contains(binding);
    }

    /** By source and routing key. */
    public List<AmqpBinding> bindings() {
        return bySource.values();
    }

    /** Returns the first of the selected bindings that follow one, which need not exist. */
    public List<AmqpBinding> bindingsAfter(AmqpBinding after, Predicate<AmqpBinding> selected, int max) {
        List<AmqpBinding> found = new ArrayList<>();
        bySource.visitFrom(after, binding -> {
            if (!binding.equals(after) && selected.test(binding)) {
                found.add(binding);
            }
            return found.size() < max;
        });
        return found;
    }

    public List<AmqpBinding> bindingsFrom(String source) {
        return range(bySource, first(source, ""), binding -> binding.getSource().equals(source));
    }

    public List<AmqpBinding> bindingsFrom(String source, String routingKey) {
        return range(
                bySource,
                first(source, routingKey),
                binding -> binding.getSource().equals(source)
                        && binding.getRoutingKey().equals(routingKey));
    }

    /** Whether the routing key of one of the exchange's bindings starts with the prefix. */
    public boolean hasBindingFrom(String source, String keyPrefix) {
        boolean[] found = {false};
        bySource.visitFrom(first(source, keyPrefix), binding -> {
            found[0] = binding.getSource().equals(source)
                    && binding.getRoutingKey().startsWith(keyPrefix);
            return false;
        });
        return found[0];
    }

    public boolean isBound(String queue) {
        return !bindingsTo(queue, true).isEmpty();
    }

    /** Counts the bindings whose source starts with the prefix. */
    public int bindingCount(String prefix) {
        return range(bySource, first(prefix, ""), binding -> binding.getSource().startsWith(prefix))
                .size();
    }

    private List<AmqpBinding> bindingsTo(String destination, boolean queue) {
        AmqpBinding first = AmqpBinding.newBuilder()
                .setToQueue(queue)
                .setDestination(destination)
                .build();
        return range(byDestination, first, binding -> BY_DESTINATION_FIELDS.compare(binding, first) == 0);
    }

    private static AmqpBinding first(String source, String routingKey) {
        return AmqpBinding.newBuilder()
                .setSource(source)
                .setRoutingKey(routingKey)
                .build();
    }

    private static List<AmqpBinding> range(
            PersistentMap<AmqpBinding, AmqpBinding> index, AmqpBinding from, Predicate<AmqpBinding> within) {
        List<AmqpBinding> found = new ArrayList<>();
        index.visitFrom(from, binding -> within.test(binding) && found.add(binding));
        return found;
    }

    public AmqpImage with(AmqpExchange exchange) {
        return new AmqpImage(
                exchanges.with(exchange.getName(), exchange), queues, bySource, byDestination, bindingBytes);
    }

    public AmqpImage with(AmqpMemoryQueue queue) {
        return new AmqpImage(exchanges, queues.with(queue.getName(), queue), bySource, byDestination, bindingBytes);
    }

    public AmqpImage with(AmqpBinding binding) {
        return has(binding)
                ? this
                : new AmqpImage(
                        exchanges,
                        queues,
                        bySource.with(binding, binding),
                        byDestination.with(binding, binding),
                        bindingBytes + binding.getSerializedSize());
    }

    public AmqpImage withoutExchange(String name) {
        return exchanges.contains(name) ? dropExchange(name).without(attached(name)) : this;
    }

    /** Removes an in-memory queue, or the bindings of a replicated one. */
    public AmqpImage withoutQueue(String name) {
        AmqpImage unbound = without(bindingsTo(name, true));
        return queues.contains(name)
                ? new AmqpImage(
                        unbound.exchanges,
                        queues.without(name),
                        unbound.bySource,
                        unbound.byDestination,
                        unbound.bindingBytes)
                : unbound;
    }

    public AmqpImage withoutQueues(Predicate<AmqpMemoryQueue> removed) {
        AmqpImage image = this;
        for (AmqpMemoryQueue queue : queues()) {
            image = removed.test(queue) ? image.withoutQueue(queue.getName()) : image;
        }
        return image;
    }

    /** It loops instead of recursing, because a client can chain thousands of auto-delete exchanges. */
    public AmqpImage without(List<AmqpBinding> bindings) {
        AmqpImage image = this;
        Deque<AmqpBinding> left = new ArrayDeque<>(bindings);
        while (!left.isEmpty()) {
            AmqpBinding binding = left.remove();
            if (image.has(binding)) {
                image = image.dropBinding(binding);
                AmqpExchange source = image.exchanges.get(binding.getSource());
                if (source != null && source.getAutoDelete() && !image.hasBindingFrom(source.getName(), "")) {
                    left.addAll(image.attached(source.getName()));
                    image = image.dropExchange(source.getName());
                }
            }
        }
        return image;
    }

    private List<AmqpBinding> attached(String exchange) {
        return Stream.concat(bindingsFrom(exchange).stream(), bindingsTo(exchange, false).stream())
                .toList();
    }

    private AmqpImage dropExchange(String name) {
        return new AmqpImage(exchanges.without(name), queues, bySource, byDestination, bindingBytes);
    }

    private AmqpImage dropBinding(AmqpBinding binding) {
        int bytes = Objects.requireNonNull(bySource.get(binding)).getSerializedSize();
        return new AmqpImage(
                exchanges, queues, bySource.without(binding), byDestination.without(binding), bindingBytes - bytes);
    }

    public AmqpTopology toRecord() {
        return AmqpTopology.newBuilder()
                .addAllExchanges(exchanges())
                .addAllBindings(bindings())
                .addAllQueues(queues())
                .build();
    }

    static AmqpImage fromRecord(AmqpTopology stored) {
        AmqpImage image = EMPTY;
        for (AmqpExchange exchange : stored.getExchangesList()) {
            image = image.with(exchange);
        }
        for (AmqpMemoryQueue queue : stored.getQueuesList()) {
            image = image.with(queue);
        }
        for (AmqpBinding binding : stored.getBindingsList()) {
            image = image.with(binding);
        }
        return image;
    }
}
