package io.gq.it.access;

import static io.gq.it.access.Vault.VAULT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.security.JwtText;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ResponseHeader;

/** Every version of every API that the broker advertises. Requests are filled in from Kafka's schemas. */
final class KafkaDoor implements Door {

    private static final Set<Errors> DENIALS = Set.of(
            Errors.TOPIC_AUTHORIZATION_FAILED,
            Errors.GROUP_AUTHORIZATION_FAILED,
            Errors.CLUSTER_AUTHORIZATION_FAILED,
            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);

    private final Vault vault;
    private final int node;

    KafkaDoor(Vault vault, int node) {
        this.node = node;
        this.vault = vault;
    }

    /** What validation requires before a request reaches the authorizer, by field name. A null is sent as null. */
    private static Map<String, Object> values(ApiKeys api, short version) {
        Map<String, Object> values = new HashMap<>();
        Stream.of(
                        "partition",
                        "partitions",
                        "partition_index",
                        "partition_indexes",
                        "index",
                        "session_id",
                        "fetch_offset")
                .forEach(name -> values.put(name, 0));
        Stream.of("replica_id", "current_leader_epoch", "last_fetched_epoch", "session_epoch", "acks")
                .forEach(name -> values.put(name, -1));
        values.put("forgotten_topics_data", List.of());
        Stream.of("timeout_ms", "session_timeout_ms", "rebalance_timeout_ms", "transaction_timeout_ms")
                .forEach(name -> values.put(name, 30_000));
        values.put("resource_type", 2);
        switch (api) {
            case METADATA -> values.put(version < 12 ? "topic_id" : "name", version < 12 ? Uuid.ZERO_UUID : null);
            case LIST_GROUPS -> values.putAll(Map.of("states_filter", List.of(), "types_filter", List.of()));
            case LIST_TRANSACTIONS ->
                values.putAll(
                        Map.of("state_filters", List.of(), "producer_id_filters", List.of(), "duration_filter", -1));
            case DELETE_TOPICS -> values.put("name", null);
            case CREATE_TOPICS ->
                values.putAll(Map.of("name", "new-topic", "configs", List.of(), "assignments", List.of()));
            case ALTER_CONFIGS, INCREMENTAL_ALTER_CONFIGS ->
                values.putAll(Map.of("name", "retention.ms", "value", "60000", "config_operation", 0));
            case CREATE_ACLS ->
                values.putAll(Map.of(
                        "resource_pattern_type",
                        3,
                        "principal",
                        "User:vault",
                        "host",
                        "*",
                        "operation",
                        3,
                        "permission_type",
                        3));
            case ALTER_CLIENT_QUOTAS -> values.putAll(Map.of("entity_type", "user", "key", "producer_byte_rate"));
            case ALTER_USER_SCRAM_CREDENTIALS -> values.put("upsertions", List.of());
            default -> {}
        }
        return values;
    }

    @Override
    public List<Call> calls() throws IOException {
        List<Call> calls = new ArrayList<>();
        try (Socket socket = connect("")) {
            Struct versions =
                    read(ApiKeys.API_VERSIONS, (short) 0, exchange(socket, ApiKeys.API_VERSIONS, (short) 0, Map.of()));
            for (Object entry : versions.getArray("api_keys")) {
                Struct range = (Struct) entry;
                ApiKeys api = ApiKeys.forId(range.getShort("api_key"));
                for (short version : api.allVersions()) {
                    if (version >= range.getShort("min_version") && version <= range.getShort("max_version")) {
                        calls.add(new Call(api.name, "v" + version, token -> send(api, version, token)));
                    }
                }
            }
        }
        return calls;
    }

    private Socket connect(String token) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), vault.kafkaPort(node));
        socket.setSoTimeout((int) Vault.PATIENCE.toMillis());
        if (!token.isEmpty()) {
            boolean jwt = JwtText.matches(token);
            exchange(socket, ApiKeys.SASL_HANDSHAKE, (short) 1, Map.of("mechanism", jwt ? "OAUTHBEARER" : "PLAIN"));
            ByteBuffer login = UTF_8.encode(
                    jwt ? "n,,\1auth=Bearer " + token + "\1\1" : "\0" + token.split("_", 3)[1] + "\0" + token);
            ByteBuffer response = exchange(socket, ApiKeys.SASL_AUTHENTICATE, (short) 1, Map.of("auth_bytes", login));
            assertThat(read(ApiKeys.SASL_AUTHENTICATE, (short) 1, response).getShort("error_code"))
                    .as("login")
                    .isZero();
        }
        return socket;
    }

    private Reply send(ApiKeys api, short version, String token) throws IOException {
        try (Socket socket = connect(token)) {
            ByteBuffer bytes = exchange(socket, api, version, values(api, version));
            Struct response = read(api, version, bytes.duplicate());
            return new Reply(
                    isDenial(response) ? Verdict.DENIED : Verdict.NOT_DENIED,
                    response + ISO_8859_1.decode(bytes).toString().replaceAll("[^ -~]+", "."));
        } catch (EOFException | SocketException closed) {
            return new Reply(Verdict.UNAUTHENTICATED, closed.toString());
        }
    }

    private static boolean isDenial(Object value) {
        if (value instanceof Object[] array) {
            return Stream.of(array).anyMatch(KafkaDoor::isDenial);
        }
        return value instanceof Struct struct
                && Stream.of(struct.schema().fields())
                        .anyMatch(field -> field.def.name.endsWith("error_code")
                                ? DENIALS.contains(Errors.forCode(struct.getShort(field.def.name)))
                                : isDenial(struct.get(field)));
    }

    private static Struct read(ApiKeys api, short version, ByteBuffer response) {
        return api.messageType.responseSchemas()[version].read(response);
    }

    private ByteBuffer exchange(Socket socket, ApiKeys api, short version, Map<String, Object> values)
            throws IOException {
        ByteBufferAccessor header = MessageUtil.toByteBufferAccessor(
                new RequestHeaderData()
                        .setRequestApiKey(api.id)
                        .setRequestApiVersion(version)
                        .setClientId("test"),
                api.requestHeaderVersion(version));
        Struct body = (Struct) sample("", api.messageType.requestSchemas()[version], values);
        int size = header.remaining() + body.sizeOf();
        ByteBuffer frame =
                ByteBuffer.allocate(Integer.BYTES + size).putInt(size).put(header.buffer());
        body.writeTo(frame);
        socket.getOutputStream().write(frame.array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        ByteBuffer response = ByteBuffer.wrap(in.readNBytes(in.readInt()));
        ResponseHeader.parse(response, api.responseHeaderVersion(version));
        return response;
    }

    /** Gives each list one element, so that no request is allowed merely because it asks for nothing. */
    private Object sample(String name, Type type, Map<String, Object> values) {
        Object special = values.get(name);
        if (special == null && values.containsKey(name)) {
            return null;
        }
        if (type instanceof Schema schema) {
            Struct struct = new Struct(schema);
            for (BoundField field : schema.fields()) {
                struct.set(field, sample(field.def.name, field.def.type, values));
            }
            return struct;
        }
        if (type instanceof TaggedFields) {
            return new TreeMap<>();
        }
        if (type.isArray()) {
            return special instanceof List<?> list
                    ? list.toArray()
                    : new Object[] {sample(name, type.arrayElementType().orElseThrow(), values)};
        }
        Number number = special instanceof Number given ? given : 1;
        return switch (type.toString().replaceAll("COMPACT_|NULLABLE_", "")) {
            case "BOOLEAN" -> false;
            case "INT8" -> number.byteValue();
            case "INT16" -> number.shortValue();
            case "INT32", "UINT16" -> number.intValue();
            case "INT64" -> number.longValue();
            case "FLOAT64" -> number.doubleValue();
            case "UUID" ->
                special instanceof Uuid
                        ? special
                        : new Uuid(
                                vault.topicIdBytes().getLong(0),
                                vault.topicIdBytes().getLong(Long.BYTES));
            case "STRING" -> special instanceof String ? special : VAULT;
            case "BYTES" -> special instanceof ByteBuffer bytes ? bytes.duplicate() : UTF_8.encode(VAULT);
            case "RECORDS" -> MemoryRecords.readableRecords(Vault.batch());
            default -> throw new IllegalArgumentException("No sample for " + type);
        };
    }
}
