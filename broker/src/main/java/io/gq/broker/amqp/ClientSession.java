package io.gq.broker.amqp;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.Message;
import io.gq.amqp.model.ReplyCode;
import io.gq.amqp.service.Delivery;
import io.gq.amqp.service.Strand;
import io.gq.amqp.service.Subscription;
import io.gq.amqp.service.VirtualHost;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.amqp.AmqpNames;
import io.gq.core.security.AuditSink;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;
import io.gq.proto.v1.AmqpExchange;
import io.gq.proto.v1.AmqpMessage;
import io.gq.proto.v1.AmqpRequest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves one connection on its own broker. */
final class ClientSession implements VirtualHost {

    /** What all sessions of a broker use. */
    record Shared(
            AmqpContext context,
            QueueClient client,
            Publisher publisher,
            TopologyChanges changes,
            QueueHost host,
            ControllerContact contact,
            Authorizer authorizer,
            AuditSink audit) {}

    /** The headers that a record has beside the properties, and its batch. */
    private static final int RECORD_OVERHEAD_BYTES = 256;

    /** What dead-lettering may add to a message. */
    private static final int DEATH_BYTES = 4 << 10;

    private final Shared shared;
    private final AmqpContext context;
    private final long id;
    private final Strand strand;
    private final VirtualHost.Listener listener;
    private final Runnable onClosed;
    private final AmqpNames names;
    private final Access access;
    private final Exchanges exchanges;
    private final QueueDeclarations queues;
    private final Scheduler.Cancellable watch;
    private final BiConsumer<String, CompletableFuture<Void>> onBlocked;
    private final Map<Long, HeldMessages> held = new HashMap<>();
    private final Set<QueueSubscription> subscriptions = new LinkedHashSet<>();
    private boolean declaredExclusive;
    private boolean blocked;

    ClientSession(
            Shared shared,
            long id,
            String virtualHost,
            Supplier<Principal> caller,
            Strand strand,
            VirtualHost.Listener listener,
            Runnable onClosed) {
        this.shared = shared;
        this.context = shared.context();
        this.id = id;
        this.strand = strand;
        this.listener = listener;
        this.onClosed = onClosed;
        this.names = AmqpNames.of(virtualHost);
        this.access = new Access(shared.authorizer(), shared.audit(), caller);
        this.exchanges = new Exchanges(context, shared.changes(), names, access);
        this.queues = new QueueDeclarations(context, shared.changes(), shared.client(), strand, names, access, id);
        this.onBlocked = (reason, until) -> strand.execute(() -> block(reason, until));
        this.watch = shared.authorizer().onChange(() -> strand.execute(this::reviewPermissions));
    }

    @Override
    public CompletableFuture<Void> declareExchange(VirtualHost.Exchange exchange) {
        return exchanges.declare(exchange);
    }

    @Override
    public void requireExchange(String name) {
        Exchanges.rejectDefault(name);
        var unused = exchanges.require(name, Operation.DESCRIBE);
    }

    @Override
    public CompletableFuture<Void> deleteExchange(String name, boolean ifUnused) {
        return exchanges.delete(name, ifUnused);
    }

    @Override
    public CompletableFuture<Void> bind(VirtualHost.Binding binding) {
        Exchanges.rejectDefault(binding.source());
        if (binding.toQueue()) {
            var unused = queues.require(binding.destination(), Operation.WRITE);
        }
        return exchanges.bind(binding);
    }

    @Override
    public CompletableFuture<Void> unbind(VirtualHost.Binding binding) {
        if (binding.toQueue()) {
            var unused = queues.find(binding.destination(), Operation.WRITE);
        }
        return exchanges.unbind(binding);
    }

    @Override
    public CompletableFuture<VirtualHost.QueueStatus> declareQueue(VirtualHost.Queue queue) {
        declaredExclusive |= queue.exclusive();
        return queues.declare(queue);
    }

    @Override
    public CompletableFuture<VirtualHost.QueueStatus> inspectQueue(String name) {
        return queues.inspect(name);
    }

    @Override
    public CompletableFuture<Long> deleteQueue(String name, boolean ifUnused, boolean ifEmpty) {
        return queues.delete(name, ifUnused, ifEmpty);
    }

    @Override
    public CompletableFuture<Long> purge(String name) {
        return queues.purge(name);
    }

    private record Route(List<QueueRef> queues, long delayMs) {}

    @Override
    public void checkPublish(Message message) {
        var unused = route(message);
    }

    @Override
    public @Nullable CompletableFuture<Void> publish(Message message) {
        Route route = route(message);
        return route.queues().isEmpty()
                ? null
                : shared.publisher().store(route.queues(), message, route.delayMs(), onBlocked);
    }

    private Route route(Message message) {
        shared.contact().require();
        AmqpExchange exchange =
                message.exchange().isEmpty() ? null : exchanges.require(message.exchange(), Operation.WRITE);
        if (exchange != null && exchange.getInternal()) {
            throw ReplyCode.ACCESS_REFUSED.because(
                    "cannot publish to internal " + names.describe("exchange", message.exchange()));
        }
        long bytes = (long) message.bytes()
                + message.exchange().length()
                + message.routingKey().length()
                + RECORD_OVERHEAD_BYTES;
        if (bytes > context.batchBytesMax()) {
            throw ReplyCode.PRECONDITION_FAILED.because("message size " + bytes
                    + " with its properties is larger than configured max size " + context.batchBytesMax());
        }
        List<QueueRef> targets = shared.publisher().route(names, exchange, message);
        if (bytes + DEATH_BYTES > context.batchBytesMax()
                && targets.stream().anyMatch(target -> target.rules().deadLetterExchange() != null)) {
            throw ReplyCode.PRECONDITION_FAILED.because(
                    "message size " + bytes + " leaves no room for the header x-death within the configured max size "
                            + context.batchBytesMax());
        }
        if (exchange == null) {
            for (QueueRef target : targets) {
                access.check(Operation.WRITE, target);
                QueueDeclarations.checkServed(target);
            }
            if (targets.size() < message.routingKeys().size()) {
                message.routingKeys().stream()
                        .filter(key -> !key.isEmpty()
                                && context.queue(names.qualify(key)).isEmpty())
                        .forEach(key -> queues.checkMissing(key, Operation.WRITE));
            }
        }
        return new Route(targets, Publisher.delayMs(exchange, message));
    }

    private void block(String reason, CompletableFuture<Void> until) {
        if (!blocked) {
            blocked = true;
            listener.blocked(reason);
            strand.whenDone(until, (done, failure) -> {
                blocked = false;
                listener.blocked(null);
            });
        }
    }

    @Override
    public CompletableFuture<Subscription> consume(String name, boolean exclusive, Subscription.Receiver receiver) {
        QueueRef queue = name.equals(VirtualHost.REPLY_TO)
                ? shared.host()
                        .host(new QueueRef.Replies(context.self(), context.newId(), access.owner()))
                        .queue()
                : queues.require(name, Operation.READ);
        AmqpRequest.Subscribe subscribe = AmqpRequest.Subscribe.newBuilder()
                .setWorker(worker(context.newId()))
                .setExclusive(exclusive)
                .build();
        QueueSubscription subscription = new QueueSubscription(
                context, shared.client(), strand, queue, subscribe, receiver, message -> hold(queue, message));
        subscriptions.add(subscription);
        strand.whenDone(subscription.ended(), (done, failure) -> subscriptions.remove(subscription));
        return subscription.start().exceptionally(failure -> {
            throw ErrorMapping.toBrokerException(failure).code() == ErrorCode.CONFLICT
                    ? ReplyCode.ACCESS_REFUSED.because(names.describe("queue", name) + " in exclusive use")
                    : AmqpException.of(failure);
        });
    }

    /** The name under which operators see a consumer among the queue's workers. */
    private String worker(long number) {
        return "amqp-" + access.principal().origin().address() + "-"
                + HexFormat.of().toHexDigits((int) number);
    }

    @Override
    public CompletableFuture<Optional<VirtualHost.Got>> get(String name) {
        QueueRef queue = queues.require(name, Operation.READ);
        return shared.client()
                .call(queue, QueueClient.request(queue).setGet(worker(id)))
                .thenApplyAsync(
                        response -> response.getDeliveriesList().stream()
                                .findFirst()
                                .map(message -> new VirtualHost.Got(hold(queue, message), response.getMessages())),
                        strand);
    }

    private Delivery hold(QueueRef queue, AmqpMessage message) {
        return held.computeIfAbsent(queue.id(), same -> new HeldMessages(context, shared.client(), strand, queue))
                .hold(message);
    }

    @Override
    public void expedite() {
        held.values().forEach(HeldMessages::expedite);
    }

    private void reviewPermissions() {
        for (QueueSubscription subscription : List.copyOf(subscriptions)) {
            try {
                access.check(Operation.READ, subscription.queue());
            } catch (BrokerException e) {
                subscription.revoke();
            }
        }
    }

    /** Thread-safe. */
    void tick() {
        strand.execute(() -> {
            long nowNs = context.nowNs();
            held.values().removeIf(HeldMessages::isEmpty);
            held.values().forEach(messages -> messages.renew(nowNs));
            try {
                shared.contact().require();
            } catch (AmqpException e) {
                listener.failed(e);
            }
        });
    }

    @Override
    public CompletableFuture<Void> close() {
        watch.cancel();
        onClosed.run();
        if (!declaredExclusive) {
            return completedFuture(null);
        }
        return CompletableFuture.allOf(context.topology().queues().stream()
                .filter(queue -> queue.getConnection() == id)
                .map(queue -> shared.host().host(new QueueRef.InMemory(queue)).delete())
                .toArray(CompletableFuture[]::new));
    }
}
