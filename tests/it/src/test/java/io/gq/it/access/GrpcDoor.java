package io.gq.it.access;

import static io.gq.it.access.Vault.VAULT;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.ErrorCode;
import io.gq.core.service.DryRunNames;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Every method of every service that the broker lists through server reflection. */
final class GrpcDoor implements Door {

    private static final int DEPTH_MAX = 6;

    /** Values that validation requires before a request reaches the authorizer, by the full or short name of their field. */
    private final Map<String, Object> values = new HashMap<>();

    private final Vault vault;
    private final Channel channel;
    private final Map<String, FileDescriptor> files = new HashMap<>();

    GrpcDoor(Vault vault, Channel channel) {
        this.vault = vault;
        this.channel = channel;
        Stream.of("rate", "key_rate", "ip", "expected_cluster_id", "after", "event")
                .forEach(name -> values.put(name, ""));
        values.putAll(Map.of("partition", 0, "partitions", 0, "offset", 0L, "id", ByteString.EMPTY, "mode", "open"));
        values.putAll(Map.of("shards", 0, "ListTransactionsRequest.transactional_id", ""));
        values.putAll(Map.of(
                "resource_type",
                2,
                "pattern",
                3,
                "principal",
                "User:vault",
                "host",
                "*",
                "operation",
                3,
                "permission",
                3));
        values.put("RevokeTokenRequest.id", vault.adminToken().split("_", 3)[1]);
        values.put("AlterQuotaRequest.unset", "request_rate");
        values.put("check_after_ms", 60_000L);
        values.put("to_time_ms", 2L);
        Stream.of("roles_claim", "keys_url", "IssuerInfo.keys").forEach(name -> values.put(name, ""));
        values.putAll(Map.of(
                "IssuerInfo.url",
                "http://127.0.0.1:" + vault.broker(1).ports().http(),
                "user_claim",
                "/sub",
                "lifetime_max_ms",
                60_000L,
                "RequiredClaimsEntry.key",
                "/tid"));
        values.put("RouteSpec.dead_letter_topic", "unrouted");
        values.put("RouteRecord.route_id", "7d3c2a10-5b1e-4c6f-9a42-0e8f6b1d2c34");
        values.put("check_interval_ms", 60_000L);
        values.put("batch", ByteString.copyFrom(Vault.batch()));
        Stream.of("TopicIdChange.from", "TopicIdChange.to")
                .forEach(name -> values.put(name, ByteString.copyFrom(vault.topicIdBytes())));
        values.put("topic_id", ByteString.copyFrom(vault.topicIdBytes()));
    }

    @Override
    public List<Call> calls() throws Exception {
        List<Call> calls = new ArrayList<>();
        for (ServiceResponse listed : reflect(
                        ServerReflectionRequest.newBuilder().setListServices(""))
                .getListServicesResponse()
                .getServiceList()) {
            String name = listed.getName();
            file(ServerReflectionRequest.newBuilder().setFileContainingSymbol(name))
                    .findServiceByName(name.substring(name.lastIndexOf('.') + 1))
                    .getMethods()
                    .forEach(method -> {
                        String path = name + "/" + method.getName();
                        calls.add(new Call(path, "", token -> send(path, method, token)));
                        if (path.startsWith("gq.")) {
                            calls.add(new Call(path, "dry run", token -> sendDryRun(path, method, token)));
                        }
                    });
        }
        return calls;
    }

    private ServerReflectionResponse reflect(ServerReflectionRequest.Builder request) {
        return ClientCalls.blockingUnaryCall(
                as(vault.adminToken()),
                ServerReflectionGrpc.getServerReflectionInfoMethod(),
                options(),
                request.build());
    }

    private FileDescriptor file(ServerReflectionRequest.Builder request) throws Exception {
        FileDescriptorProto file = FileDescriptorProto.parseFrom(
                reflect(request).getFileDescriptorResponse().getFileDescriptorProto(0));
        List<FileDescriptor> imports = new ArrayList<>();
        for (String name : file.getDependencyList()) {
            if (!files.containsKey(name)) {
                files.put(name, file(ServerReflectionRequest.newBuilder().setFileByFilename(name)));
            }
            imports.add(files.get(name));
        }
        return FileDescriptor.buildFrom(file, imports.toArray(FileDescriptor[]::new));
    }

    private Channel as(String token) {
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        }
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static CallOptions options() {
        return CallOptions.DEFAULT.withDeadlineAfter(Vault.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** Reflection does not list dry runs, so each method is tried. */
    private Reply sendDryRun(String path, Descriptors.MethodDescriptor method, String token) {
        Reply reply = send(DryRunNames.dry(path), method, token);
        return reply.text().contains("Method not found") ? new Reply(Verdict.DENIED, "") : reply;
    }

    /** Judges a stream by its first response. */
    private Reply send(String path, Descriptors.MethodDescriptor method, String token) {
        ClientCall<DynamicMessage, DynamicMessage> call = as(token)
                .newCall(
                        MethodDescriptor.newBuilder(
                                        marshaller(method.getInputType()), marshaller(method.getOutputType()))
                                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                .setFullMethodName(path)
                                .build(),
                        options());
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(DynamicMessage response) {
                        String text = response.toString();
                        reply.complete(new Reply(
                                text.contains("name: \"UNAUTHORIZED\"") ? Verdict.DENIED : Verdict.NOT_DENIED, text));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        reply.complete(new Reply(verdict(status, trailers), status.toString()));
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(sample(method.getInputType(), 0));
        call.halfClose();
        Reply first = reply.join();
        call.cancel("done", null);
        return first;
    }

    private static Verdict verdict(Status status, Metadata trailers) {
        ErrorCode code =
                status.isOk() ? null : ErrorMapping.fromStatus(status, trailers).code();
        if (code == ErrorCode.UNAUTHENTICATED) {
            return Verdict.UNAUTHENTICATED;
        }
        // The broker does not reveal whether another user's token exists.
        return code == ErrorCode.UNAUTHORIZED || code == ErrorCode.UNKNOWN_TOKEN ? Verdict.DENIED : Verdict.NOT_DENIED;
    }

    private static MethodDescriptor.Marshaller<DynamicMessage> marshaller(Descriptors.Descriptor type) {
        return ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(type));
    }

    /** Gives each list one element, so that no request is allowed merely because it asks for nothing. */
    private DynamicMessage sample(Descriptors.Descriptor type, int depth) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            if (depth < DEPTH_MAX && !field.isMapField()) {
                Object value = value(field, depth);
                message.setField(field, field.isRepeated() ? List.of(value) : value);
            }
        }
        return message.build();
    }

    private Object value(FieldDescriptor field, int depth) {
        Object usual = switch (field.getJavaType()) {
            case STRING -> VAULT;
            case BYTE_STRING -> ByteString.copyFromUtf8(VAULT);
            case INT -> 1;
            case LONG -> 1L;
            case FLOAT -> 1f;
            case DOUBLE -> 1d;
            case BOOLEAN -> false;
            case ENUM ->
                field.getEnumType()
                        .getValues()
                        .get(Math.min(1, field.getEnumType().getValues().size() - 1));
            case MESSAGE -> sample(field.getMessageType(), depth + 1);
        };
        Object special = values.getOrDefault(
                field.getContainingType().getName() + "." + field.getName(), values.get(field.getName()));
        return usual.getClass().isInstance(special) || (usual instanceof ByteString && special instanceof ByteString)
                ? special
                : usual;
    }
}
