package io.gq.client.admin;

import io.gq.client.GqException;
import io.gq.client.internal.AnyBroker.CallFailed;
import io.gq.client.internal.ExchangeMessages;
import io.gq.client.internal.NamedObject;
import io.gq.core.ErrorCode;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import io.gq.core.amqp.TemporaryQueue;
import io.gq.core.service.Identity;
import io.gq.proto.v1.DeleteExchangeRequest;
import io.gq.proto.v1.DeleteTemporaryQueueRequest;
import io.gq.proto.v1.ExchangesGrpc;
import io.gq.proto.v1.ListBindingsRequest;
import io.gq.proto.v1.ListExchangesRequest;
import io.gq.proto.v1.ListTemporaryQueuesRequest;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Manages the exchanges and bindings of AMQP's clients; obtained from {@link Admin#exchanges()}. This class is thread-safe, and its calls block.
 *
 * <p>A change returns once every running broker routes by it. Calls fail with UNSUPPORTED_VERSION before gq 0.5.0, and changes also below
 * feature level 5. A list omits what the caller may not describe.
 */
public final class Exchanges {

    private final Admin admin;

    Exchanges(Admin admin) {
        this.admin = admin;
    }

    /** Returns the exchanges by name, without the predeclared ones such as {@code amq.topic}. */
    public List<Exchange> list() {
        return all(last -> admin
                .plain(
                        ExchangesGrpc.getListMethod(),
                        ListExchangesRequest.newBuilder()
                                .setAfter(last.map(Exchange::name).orElse(""))
                                .build())
                .getExchangesList()
                .stream()
                .map(ExchangeMessages::fromProto)
                .toList());
    }

    /**
     * Creates an exchange, unless an equal one exists.
     *
     * @throws GqException CONFLICT if another exchange has the name
     */
    public void create(Exchange exchange) {
        var unused = admin.plain(ExchangesGrpc.getCreateMethod(), ExchangeMessages.toProto(exchange));
    }

    /**
     * Deletes an exchange and its bindings.
     *
     * @throws GqException UNKNOWN_RESOURCE
     */
    public void delete(String name) {
        remove(
                admin.pinned(ExchangesGrpc.getDeleteMethod(), named(name)),
                DeleteExchangeRequest.newBuilder().setName(name).build());
    }

    /**
     * Returns the bindings by source and routing key.
     *
     * @param withTemporary whether to include those of exclusive and auto-delete queues
     */
    public List<Binding> bindings(boolean withTemporary) {
        return all(last -> {
            ListBindingsRequest.Builder request =
                    ListBindingsRequest.newBuilder().setWithTemporary(withTemporary);
            last.ifPresent(binding -> request.setAfter(ExchangeMessages.toProto(binding)));
            return admin.plain(ExchangesGrpc.getListBindingsMethod(), request.build()).getBindingsList().stream()
                    .map(ExchangeMessages::fromProto)
                    .toList();
        });
    }

    /**
     * Creates a binding, unless it exists.
     *
     * @throws GqException UNKNOWN_RESOURCE for a missing exchange, or UNKNOWN_QUEUE
     */
    public void bind(Binding binding) {
        var unused = admin.plain(ExchangesGrpc.getBindMethod(), ExchangeMessages.toProto(binding));
    }

    /**
     * Deletes a binding, and with the last binding of an auto-delete exchange also that exchange.
     *
     * @throws GqException UNKNOWN_RESOURCE
     */
    public void unbind(Binding binding) {
        remove(ExchangesGrpc.getUnbindMethod(), ExchangeMessages.toProto(binding));
    }

    /** Returns the exclusive and auto-delete queues by name. Needs Describe on the cluster. */
    public List<TemporaryQueue> temporaryQueues() {
        return all(last -> admin
                .plain(
                        ExchangesGrpc.getListTemporaryQueuesMethod(),
                        ListTemporaryQueuesRequest.newBuilder()
                                .setAfter(last.map(TemporaryQueue::name).orElse(""))
                                .build())
                .getQueuesList()
                .stream()
                .map(queue -> new TemporaryQueue(
                        queue.getName(),
                        queue.getId(),
                        queue.getNodeId(),
                        queue.getExclusive(),
                        queue.getAutoDelete(),
                        queue.getMessages(),
                        queue.getConsumers()))
                .toList());
    }

    /**
     * Deletes an exclusive or auto-delete queue with its messages and bindings, and cancels its consumers. Needs Alter on the cluster.
     *
     * @throws GqException UNKNOWN_QUEUE
     */
    public void deleteTemporaryQueue(String name) {
        admin.delete(
                ExchangesGrpc.getDeleteTemporaryQueueMethod(),
                DeleteTemporaryQueueRequest.newBuilder().setName(name).build(),
                temporaryQueue(name),
                ErrorCode.UNKNOWN_QUEUE);
    }

    static NamedObject temporaryQueue(String name) {
        return new NamedObject(
                Identity.Kind.QUEUE,
                name,
                (runtime, timeout) -> new Admin(runtime)
                        .within(timeout).exchanges().temporaryQueues().stream()
                                .filter(queue -> queue.name().equals(name))
                                .map(TemporaryQueue::id)
                                .findAny());
    }

    static NamedObject named(String name) {
        return new NamedObject(
                Identity.Kind.EXCHANGE,
                name,
                (runtime, timeout) -> Optional.of(Identity.ofExchange(
                                name,
                                new Admin(runtime).within(timeout).exchanges().bindings(false))
                        .id()));
    }

    private <Q> void remove(MethodDescriptor<Q, ?> method, Q request) {
        try {
            admin.call(method, request);
        } catch (CallFailed e) {
            if (!e.deletedEarlier(ErrorCode.UNKNOWN_RESOURCE)) {
                throw e.reason();
            }
        }
    }

    private static <T> List<T> all(Function<Optional<T>, List<T>> pageAfter) {
        List<T> items = new ArrayList<>();
        for (List<T> page = pageAfter.apply(Optional.empty());
                !page.isEmpty();
                page = pageAfter.apply(Optional.of(page.get(page.size() - 1)))) {
            items.addAll(page);
        }
        return List.copyOf(items);
    }
}
