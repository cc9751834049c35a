package io.gq.broker.amqp;

import io.gq.broker.grpc.Answers;
import io.gq.core.service.ExchangeService;
import io.gq.core.service.Principal;
import io.gq.proto.v1.AmqpBinding;
import io.gq.proto.v1.AmqpExchange;
import io.gq.proto.v1.ChangeExchangesResponse;
import io.gq.proto.v1.DeleteExchangeRequest;
import io.gq.proto.v1.DeleteTemporaryQueueRequest;
import io.gq.proto.v1.ExchangesGrpc;
import io.gq.proto.v1.ListBindingsRequest;
import io.gq.proto.v1.ListBindingsResponse;
import io.gq.proto.v1.ListExchangesRequest;
import io.gq.proto.v1.ListExchangesResponse;
import io.gq.proto.v1.ListTemporaryQueuesRequest;
import io.gq.proto.v1.ListTemporaryQueuesResponse;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Translates the gRPC service {@code Exchanges} into calls of {@link ExchangeService}. */
final class ExchangesEndpoint extends ExchangesGrpc.ExchangesImplBase {

    /** A page of the largest bindings stays below gRPC's default limit of 4 MB. */
    private static final int PAGE_MAX = 500;

    private final ExchangeService service;

    ExchangesEndpoint(ExchangeService service) {
        this.service = service;
    }

    private static void change(
            StreamObserver<ChangeExchangesResponse> out, Function<Principal, CompletableFuture<Void>> call) {
        Answers.respond(out, call, done -> ChangeExchangesResponse.getDefaultInstance());
    }

    @Override
    public void create(AmqpExchange request, StreamObserver<ChangeExchangesResponse> out) {
        change(out, caller -> service.create(caller, TopologyMessages.fromProto(request)));
    }

    @Override
    public void delete(DeleteExchangeRequest request, StreamObserver<ChangeExchangesResponse> out) {
        change(out, caller -> service.delete(caller, request.getName()));
    }

    @Override
    public void list(ListExchangesRequest request, StreamObserver<ListExchangesResponse> out) {
        Answers.read(
                out,
                caller -> ListExchangesResponse.newBuilder()
                        .addAllExchanges(service.list(caller).stream()
                                .filter(exchange -> exchange.name().compareTo(request.getAfter()) > 0)
                                .limit(PAGE_MAX)
                                .map(TopologyMessages::toProto)
                                .toList())
                        .build());
    }

    @Override
    public void bind(AmqpBinding request, StreamObserver<ChangeExchangesResponse> out) {
        change(out, caller -> service.bind(caller, TopologyMessages.fromProto(request)));
    }

    @Override
    public void unbind(AmqpBinding request, StreamObserver<ChangeExchangesResponse> out) {
        change(out, caller -> service.unbind(caller, TopologyMessages.fromProto(request)));
    }

    @Override
    public void listBindings(ListBindingsRequest request, StreamObserver<ListBindingsResponse> out) {
        Answers.read(
                out,
                caller -> ListBindingsResponse.newBuilder()
                        .addAllBindings(service
                                .bindings(
                                        caller,
                                        request.getWithTemporary(),
                                        TopologyMessages.fromProto(request.getAfter()),
                                        PAGE_MAX)
                                .stream()
                                .map(TopologyMessages::toProto)
                                .toList())
                        .build());
    }

    @Override
    public void listTemporaryQueues(
            ListTemporaryQueuesRequest request, StreamObserver<ListTemporaryQueuesResponse> out) {
        Answers.respond(out, caller -> service.temporaryQueues(caller, request.getAfter(), PAGE_MAX), queues -> {
            ListTemporaryQueuesResponse.Builder response = ListTemporaryQueuesResponse.newBuilder();
            queues.forEach(queue -> response.addQueuesBuilder()
                    .setName(queue.name())
                    .setId(queue.id())
                    .setNodeId(queue.broker())
                    .setExclusive(queue.exclusive())
                    .setAutoDelete(queue.autoDelete())
                    .setMessages(queue.messages())
                    .setConsumers(queue.consumers()));
            return response.build();
        });
    }

    @Override
    public void deleteTemporaryQueue(DeleteTemporaryQueueRequest request, StreamObserver<ChangeExchangesResponse> out) {
        change(out, caller -> service.deleteTemporaryQueue(caller, request.getName()));
    }
}
