package io.gq.broker.amqp;

import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.service.MetadataChanges;
import io.gq.controller.ControllerProposals;
import io.gq.controller.Proposal;
import io.gq.controller.image.AmqpImage;
import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import io.gq.core.amqp.TemporaryQueue;
import io.gq.core.security.AuditEvent;
import io.gq.core.security.AuditSink;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.ExchangeService;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.proto.v1.AmqpBinding;
import io.gq.proto.v1.AmqpExchange;
import io.gq.proto.v1.AmqpMemoryQueue;
import io.gq.proto.v1.AmqpResponse;
import io.gq.proto.v1.ChangeAmqp;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves operators with the permissions that AMQP's clients need. The owner of either end of a binding may also see and delete it.
 *
 * @param everywhere completes once every running broker has this one's metadata
 * @param counts asks a queue's broker for its messages and consumers
 */
record ExchangeAdmin(
        Authorizer authorizer,
        AuditSink audit,
        ImageHolder images,
        ControllerProposals proposals,
        MetadataChanges changes,
        Supplier<CompletableFuture<Void>> everywhere,
        Function<QueueRef, CompletableFuture<AmqpResponse>> counts)
        implements ExchangeService {

    @Override
    public List<Exchange> list(Principal principal) {
        authorizer.admit(principal);
        return images.current().amqp().exchanges().stream()
                .filter(exchange -> describes(principal, exchange.getName()))
                .map(TopologyMessages::fromProto)
                .toList();
    }

    @Override
    public CompletableFuture<Void> create(Principal principal, Exchange exchange) {
        check(principal, Operation.CREATE, exchange.name());
        if (!exchange.alternate().isEmpty()) {
            check(principal, Operation.READ, exchange.name());
            check(principal, Operation.WRITE, exchange.alternate());
        }
        AmqpExchange wanted = TopologyMessages.toProto(exchange.validated());
        requireSame(wanted);
        return apply(
                        principal,
                        "create-exchange",
                        exchange.name(),
                        exchange.type(),
                        ChangeAmqp.newBuilder().setDeclareExchange(wanted))
                .thenRun(() -> requireSame(wanted));
    }

    private void requireSame(AmqpExchange wanted) {
        if (!images.current().amqp().exchange(wanted.getName()).orElse(wanted).equals(wanted)) {
            throw new BrokerException(
                    ErrorCode.CONFLICT,
                    "Exchange '" + wanted.getName()
                            + "' exists with other properties, which cannot be changed. Delete it first.");
        }
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, String name) {
        check(principal, Operation.DELETE, name);
        if (Exchange.predeclaredType(name).isPresent()) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "Exchange '" + name + "' is predeclared, and cannot be deleted.");
        }
        var unused = find(name);
        if (principal.expects(Identity.Kind.EXCHANGE)) {
            principal.requireExpected(Identity.ofExchange(name, bindings(principal, false, null, Integer.MAX_VALUE)));
        }
        return apply(
                principal,
                "delete-exchange",
                name,
                "",
                ChangeAmqp.newBuilder()
                        .setDeleteExchange(
                                ChangeAmqp.DeleteExchange.newBuilder().setName(name)));
    }

    private AmqpExchange find(String name) {
        return images.current()
                .amqp()
                .exchange(name)
                .orElseThrow(() ->
                        new BrokerException(ErrorCode.UNKNOWN_RESOURCE, "Exchange '" + name + "' does not exist."));
    }

    @Override
    public List<Binding> bindings(Principal principal, boolean withTemporary, @Nullable Binding after, int max) {
        authorizer.admit(principal);
        AmqpImage topology = images.current().amqp();
        Map<String, Optional<String>> topics = new HashMap<>();
        Predicate<AmqpBinding> selected = binding -> {
            if (!withTemporary
                    && binding.getToQueue()
                    && topology.queue(binding.getDestination()).isPresent()) {
                return false;
            }
            String target = binding.getToQueue()
                    ? topics.computeIfAbsent(binding.getDestination(), this::topicOfQueue)
                            .orElse(binding.getDestination())
                    : binding.getDestination();
            return (describes(principal, binding.getSource()) && describes(principal, target))
                    || ownsEither(principal, binding.getSource(), target);
        };
        return topology
                .bindingsAfter(
                        after == null ? AmqpBinding.getDefaultInstance() : TopologyMessages.toProto(after),
                        selected,
                        max)
                .stream()
                .map(TopologyMessages::fromProto)
                .toList();
    }

    @Override
    public CompletableFuture<Void> bind(Principal principal, Binding binding) {
        checkFlow(principal, binding);
        if (!Routing.canMatch(find(binding.source()), binding.validated())) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "x-match: '" + binding.arguments().get(Binding.MATCH) + "' (expected: one of "
                            + String.join(", ", Binding.MATCHES) + ")");
        }
        if (!binding.toQueue()) {
            var unused = find(binding.destination());
        } else if (images.current().amqp().queue(binding.destination()).isEmpty()) {
            PlacedQueue queue = images.current()
                    .queue(binding.destination())
                    .orElseThrow(() -> new BrokerException(
                            ErrorCode.UNKNOWN_QUEUE, "Queue '" + binding.destination() + "' does not exist."));
            if (!new QueueRef.Replicated(queue).isUsable()) {
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST,
                        "Queue '" + binding.destination()
                                + "' has several partitions, holds jobs or belongs to a share group, so AMQP cannot use it.");
            }
        }
        return apply(
                principal,
                "create-binding",
                binding.source(),
                binding.toString(),
                ChangeAmqp.newBuilder().setBind(TopologyMessages.toProto(binding)));
    }

    @Override
    public CompletableFuture<Void> unbind(Principal principal, Binding binding) {
        if (!ownsEither(principal, binding.source(), target(binding))) {
            checkFlow(principal, binding);
        }
        AmqpBinding stored = TopologyMessages.toProto(binding);
        if (!images.current().amqp().has(stored)) {
            throw new BrokerException(ErrorCode.UNKNOWN_RESOURCE, "There is no binding " + binding + ".");
        }
        return apply(
                principal,
                "delete-binding",
                binding.source(),
                binding.toString(),
                ChangeAmqp.newBuilder().setUnbind(stored));
    }

    @Override
    public CompletableFuture<List<TemporaryQueue>> temporaryQueues(Principal principal, String after, int max) {
        authorizer.check(principal, Operation.DESCRIBE, Resource.CLUSTER);
        List<CompletableFuture<TemporaryQueue>> queues = images.current().amqp().queues().stream()
                .filter(queue -> queue.getName().compareTo(after) > 0)
                .limit(max)
                .map(this::describe)
                .toList();
        return CompletableFuture.allOf(queues.toArray(CompletableFuture[]::new))
                .thenApply(done -> queues.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<TemporaryQueue> describe(AmqpMemoryQueue queue) {
        return counts.apply(new QueueRef.InMemory(queue))
                .handle((counted, failure) -> new TemporaryQueue(
                        queue.getName(),
                        idOf(queue),
                        queue.getNodeId(),
                        queue.getConnection() != 0,
                        queue.getAutoDelete(),
                        failure == null ? counted.getMessages() : -1,
                        failure == null ? counted.getConsumers() : -1));
    }

    private static String idOf(AmqpMemoryQueue queue) {
        return HexFormat.of().toHexDigits(queue.getId());
    }

    @Override
    public CompletableFuture<Void> deleteTemporaryQueue(Principal principal, String name) {
        authorizer.check(principal, Operation.ALTER, Resource.CLUSTER);
        AmqpMemoryQueue queue = images.current()
                .amqp()
                .queue(name)
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.UNKNOWN_QUEUE,
                        images.current().queue(name).isPresent()
                                ? "Queue '" + name + "' is replicated, not temporary. Use gq-admin delete-queue."
                                : "Temporary queue '" + name
                                        + "' does not exist. gq-admin list-temporary-queues shows their names."));
        principal.requireExpected(Identity.Kind.QUEUE.of(name, idOf(queue)));
        return apply(
                principal,
                "delete-temporary-queue",
                name,
                "",
                ChangeAmqp.newBuilder()
                        .setDeleteQueue(ChangeAmqp.DeleteQueue.newBuilder()
                                .setName(name)
                                .setId(queue.getId())));
    }

    private CompletableFuture<Void> apply(
            Principal principal, String operation, String name, String detail, ChangeAmqp.Builder change) {
        Proposal proposal = proposals.changeAmqp(images.current(), change.build());
        audit.record(new AuditEvent(
                AuditEvent.Kind.ADMIN,
                AuditEvent.Outcome.SUCCESS,
                principal,
                operation,
                Resource.topic(name).toString(),
                detail));
        return changes.propose(proposal).thenCompose(image -> everywhere.get());
    }

    private void checkFlow(Principal principal, Binding binding) {
        check(principal, Operation.READ, binding.source());
        check(principal, Operation.WRITE, target(binding));
    }

    /** Returns the topic whose ACLs apply to the destination. */
    private String target(Binding binding) {
        return binding.toQueue()
                ? topicOfQueue(binding.destination()).orElse(binding.destination())
                : binding.destination();
    }

    private Optional<String> topicOfQueue(String name) {
        return images.current().queue(name).map(queue -> queue.topic().name());
    }

    private boolean ownsEither(Principal principal, String source, String target) {
        return authorizer.owns(principal, source) || authorizer.owns(principal, target);
    }

    private boolean describes(Principal principal, String name) {
        return authorizer.allows(principal, Operation.DESCRIBE, Resource.topic(name));
    }

    private void check(Principal principal, Operation operation, String name) {
        authorizer.check(principal, operation, Resource.topic(name));
    }
}
