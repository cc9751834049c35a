package io.gq.broker.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.gq.core.service.DryRunNames;
import io.grpc.BindableService;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Sends gRPC's dry runs to the endpoints that cannot change anything, so that no real endpoint sees one. */
public final class DryRunMethods {

    /** The methods that are also served under their {@link DryRunNames}, by service. */
    private static final Map<String, String> RENAMED = Map.ofEntries(
            Map.entry("Broker", "Produce AllocateProducerId"),
            Map.entry("Admin", "CreateTopic AlterTopic AddPartitions DeleteTopic TransferLeader BalanceLeaders"),
            Map.entry("Groups", "Commit Delete"),
            Map.entry("Transactions", "Abort AbortInPartition"),
            Map.entry("Queues", "Create Alter Delete Purge Settle Signal Redrive Discard"),
            Map.entry("Routes", "Create Alter SetPaused Delete"),
            Map.entry("Exchanges", "Create Delete Bind Unbind DeleteTemporaryQueue"),
            Map.entry("Schedules", "Put Control Delete Cancel CancelByKey DeliverNow"),
            Map.entry("HalfMessages", "Commit Rollback Recheck"),
            Map.entry("Moves", "Reassign MoveReplica SetReplicaCount Cancel"),
            Map.entry("Scaling", "Undrain CancelRebalance"),
            Map.entry(
                    "Security",
                    "SetMode CreateUser AlterUser SetPassword DeleteUser CreateToken RevokeToken CreateAcls DeleteAcls"
                            + " AlterQuota PutTenant DeleteTenant"));

    private static final Set<String> FIELDS = Set.of("validate_only", "dry_run");
    private static final String ALWAYS_DRY = "gq.v1.Loads/Validate";

    /** Its endpoint passes a dry run to the REST API's own second instance. */
    private static final String FORWARD = "gq.v1.Forwarding/Forward";

    private final Map<String, ServerMethodDefinition<?, ?>> dry = new HashMap<>();

    public DryRunMethods(List<BindableService> dryEndpoints) {
        dryEndpoints.stream()
                .flatMap(endpoint -> endpoint.bindService().getMethods().stream())
                .forEach(method -> dry.put(method.getMethodDescriptor().getFullMethodName(), method));
    }

    /**
     * Returns the real endpoints, which now pass on each request that sets {@code validate_only} or {@code dry_run}, and the renamed ones.
     *
     * @throws IllegalStateException if a method has such a field but no dry endpoint
     */
    public List<BindableService> serveWith(List<BindableService> real) {
        List<BindableService> all = new ArrayList<>();
        for (BindableService endpoint : real) {
            ServerServiceDefinition service = endpoint.bindService();
            ServerServiceDefinition.Builder diverting = ServerServiceDefinition.builder(service.getServiceDescriptor());
            service.getMethods().forEach(method -> diverting.addMethod(diverting(method)));
            all.add(diverting::build);
        }
        RENAMED.forEach((service, methods) -> {
            ServerServiceDefinition.Builder renamed =
                    ServerServiceDefinition.builder(DryRunNames.dry("gq.v1." + service));
            for (String method : methods.split(" ", -1)) {
                Optional.ofNullable(dry.get("gq.v1." + service + "/" + method))
                        .ifPresent(found -> renamed.addMethod(renamed(found)));
            }
            all.add(renamed::build);
        });
        return all;
    }

    private static <Q, R> ServerMethodDefinition<Q, R> renamed(ServerMethodDefinition<Q, R> method) {
        MethodDescriptor<Q, R> real = method.getMethodDescriptor();
        return ServerMethodDefinition.create(
                real.toBuilder()
                        .setFullMethodName(DryRunNames.dry(real.getFullMethodName()))
                        .build(),
                method.getServerCallHandler());
    }

    private <Q, R> ServerMethodDefinition<Q, R> diverting(ServerMethodDefinition<Q, R> real) {
        MethodDescriptor<Q, R> method = real.getMethodDescriptor();
        if (method.getFullMethodName().equals(ALWAYS_DRY)) {
            return real.withServerCallHandler(dryHandler(method));
        }
        if (method.getFullMethodName().equals(FORWARD)
                || !(method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema)) {
            return real;
        }
        return dryField(schema.getMethodDescriptor().getInputType())
                .map(isDry -> real.withServerCallHandler(
                        new Diverting<>(isDry, real.getServerCallHandler(), dryHandler(method))))
                .orElse(real);
    }

    @SuppressWarnings("unchecked") // methods with the same name have the same messages
    private <Q, R> ServerCallHandler<Q, R> dryHandler(MethodDescriptor<Q, R> method) {
        ServerMethodDefinition<?, ?> found = dry.get(method.getFullMethodName());
        if (found == null || method.getType() != MethodDescriptor.MethodType.UNARY) {
            throw new IllegalStateException(
                    method.getFullMethodName() + " has dry runs, but no unary endpoint for them.");
        }
        return (ServerCallHandler<Q, R>) found.getServerCallHandler();
    }

    static boolean isDry(Message request) {
        return dryField(request.getDescriptorForType())
                .filter(isDry -> isDry.test(request))
                .isPresent();
    }

    /** Also looks in nested messages. */
    private static Optional<Predicate<Message>> dryField(Descriptor type) {
        for (FieldDescriptor field : type.getFields()) {
            if (FIELDS.contains(field.getName())) {
                return Optional.of(message -> (Boolean) message.getField(field));
            }
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isRepeated()) {
                Predicate<Message> nested = dryField(field.getMessageType()).orElse(null);
                if (nested != null) {
                    return Optional.of(message -> nested.test((Message) message.getField(field)));
                }
            }
        }
        return Optional.empty();
    }

    /** Chooses the handler of a unary call once its request has arrived. */
    private record Diverting<Q, R>(Predicate<Message> isDry, ServerCallHandler<Q, R> real, ServerCallHandler<Q, R> dry)
            implements ServerCallHandler<Q, R> {

        @Override
        public ServerCall.Listener<Q> startCall(ServerCall<Q, R> call, Metadata headers) {
            call.request(1);
            return new ForwardingServerCallListener<>() {
                private ServerCall.Listener<Q> chosen = new ServerCall.Listener<>() {};
                private boolean started;

                @Override
                protected ServerCall.Listener<Q> delegate() {
                    return chosen;
                }

                @Override
                public void onMessage(Q request) {
                    start(isDry.test((Message) request) ? dry : real);
                    super.onMessage(request);
                }

                @Override
                public void onHalfClose() {
                    start(dry); // rejects a call without a request
                    super.onHalfClose();
                }

                private void start(ServerCallHandler<Q, R> handler) {
                    if (!started) {
                        started = true;
                        chosen = handler.startCall(call, headers);
                    }
                }
            };
        }
    }
}
