package io.gq.it.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import io.gq.broker.wire.ErrorMapping;
import io.gq.client.admin.Admin;
import io.gq.client.admin.ReplicaDescription;
import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.internal.LoadCalls;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.client.transaction.TransactionDescription;
import io.gq.core.CoordinatorTopic;
import io.gq.core.TopicPartition;
import io.gq.core.service.DryRunNames;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.LoginGrpc;
import io.gq.proto.v1.ScramRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finds every gRPC method, REST operation and Kafka API that has a dry run, and shows that no Raft log grows when it is called. */
@Tag("node")
class DryRunMethodsTest {

    /** A line has the method, the outcome that shows that the request got as far as it can, and the request. */
    private static final String DRY_METHODS = """
            Broker/AllocateProducerId OK
            Broker/Produce PASSED topic {name: "logs"} batch: "$BATCH"
            Broker/Produce PASSED topic {name: "spare"} batch: "$TRANSACTIONAL" transactional_id: "billing"
            Admin/CreateTopic PASSED name: "fresh"
            Admin/AlterTopic PASSED name: "logs" set {key: "retention_ms" value: "1h"}
            Admin/AddPartitions PASSED name: "logs" partitions: 2
            Admin/DeleteTopic PASSED name: "logs"
            Admin/TransferLeader PASSED topic: "logs" to_node: 1
            Admin/BalanceLeaders PASSED
            Groups/Commit OK group: "readers" epoch: -1 offsets {topic_id: "$LOGS" name: "logs" offset: 1}
            Groups/Delete OK group: "readers"
            Transactions/Abort PASSED transactional_id: "billing"
            Transactions/AbortInPartition PASSED topic {name: "logs"} producer_id: $PRODUCER
            Queues/Create PASSED name: "fresh" topic: "spare"
            Queues/Create PASSED name: "fresh" topic: "spare" dead_letter_topic: "mail-dead"
            Queues/Alter PASSED name: "mail" paused: true
            Queues/Delete PASSED name: "mail"
            Queues/Purge PASSED queue: "mail"
            Queues/Purge PASSED queue: "mail" completions_only: true
            Queues/Settle PASSED queue: "mail" settlements {kind: SETTLEMENT_KIND_CANCEL to_offset: 1}
            Queues/Signal PASSED queue: "mail" id: "1" key: "1" name: "approval"
            Queues/Redrive PASSED scan {queue: "mail" max: 1}
            Queues/Discard PASSED scan {queue: "mail" max: 1}
            Routes/Create PASSED name: "fresh" spec {source: "logs" default_target: "spare"}
            Routes/Create PASSED name: "fresh" spec {source: "logs" default_target: "spare" dead_letter_topic: "mail-dead"}
            Routes/Alter PASSED name: "copy" spec {default_target: "logs"}
            Routes/SetPaused PASSED name: "copy" paused: true
            Routes/Delete PASSED name: "copy"
            Exchanges/Create PASSED name: "fresh" type: "topic"
            Exchanges/Delete PASSED name: "events"
            Exchanges/Bind PASSED source: "events" destination: "amq.direct"
            Exchanges/Unbind PASSED source: "events" destination: "amq.fanout"
            Exchanges/DeleteTemporaryQueue UNKNOWN_QUEUE name: "none"
            Schedules/Put PASSED topic: "logs" name: "fresh" batch: "$RECURRING"
            Schedules/Control PASSED topic: "logs" name: "nightly" control: SCHEDULE_CONTROL_PAUSE
            Schedules/Control PASSED topic: "logs" name: "nightly" control: SCHEDULE_CONTROL_FIRE
            Schedules/Delete PASSED topic: "logs" name: "nightly"
            Schedules/Cancel PASSED topic: "logs"
            Schedules/CancelByKey PASSED topic: "logs" key: "k"
            Schedules/DeliverNow PASSED topic: "logs"
            HalfMessages/Commit PASSED topic: "logs" group: "shop" id: "$HALF"
            HalfMessages/Rollback PASSED topic: "logs" group: "shop" id: "$HALF"
            HalfMessages/Rollback PASSED topic: "logs" group: "shop" id: "unknown"
            HalfMessages/Recheck PASSED topic: "logs" group: "shop" id: "$HALF"
            Moves/Reassign PASSED targets {topic: "logs" replicas: 1}
            Moves/MoveReplica INVALID_REQUEST topic: "logs" from_node: 2 to_node: 3
            Moves/SetReplicaCount PASSED topic: "logs" replicas: 1
            Moves/Cancel PASSED topic: "logs"
            Scaling/Undrain PASSED node_id: 1
            Scaling/CancelRebalance PASSED
            Security/SetMode PASSED mode: "observe"
            Security/CreateUser PASSED user {name: "bob"}
            Security/AlterUser PASSED name: "ann" disabled: true
            Security/SetPassword PASSED name: "ann" password: "a long password"
            Security/DeleteUser PASSED name: "ann"
            Security/CreateToken PASSED owner: "ann"
            Security/RevokeToken PASSED id: "$TOKEN"
            Security/CreateAcls PASSED acls {$ACL name: "spare"}
            Security/DeleteAcls PASSED filters {$ACL name: "logs"}
            Security/AlterQuota PASSED entity {user: "ann"} set {key: "request_rate" value: 5}
            Security/PutTenant PASSED name: "fresh"
            Security/DeleteTenant PASSED name: "acme"
            """;

    /** One broker can be neither drained nor removed, and has nothing to recover and no store to adopt. */
    private static final String DRY_FIELDS = """
            Admin/CreateTopic OK name: "fresh" validate_only: true
            Admin/DeleteRecords OK topic: "mail-dead" validate_only: true
            Admin/RecoverPartition NOTHING_TO_RECOVER topic: "logs" validate_only: true
            Admin/AdoptStore INVALID_REQUEST validate_only: true
            Admin/FinalizeUpgrade OK validate_only: true
            Config/Alter OK change {set {key: "logging.level" value: "debug"} validate_only: true}
            Issuers/Put OK issuer {alias: "fresh" $ISSUER} validate_only: true
            Issuers/Delete UNKNOWN_ISSUER alias: "none" validate_only: true
            Queues/Create OK name: "fresh" topic: "spare" validate_only: true
            Queues/Redrive OK scan {queue: "mail" max: 1} dry_run: true
            Queues/Discard OK scan {queue: "mail" max: 1} dry_run: true
            Routes/Create OK name: "fresh" spec {source: "logs" default_target: "spare"} validate_only: true
            Routes/Alter OK name: "copy" spec {default_target: "logs" dead_letter_topic: "fresh"} validate_only: true
            Scaling/Drain SCALING_REJECTED node_id: 1 validate_only: true
            Scaling/RemoveBroker SCALING_REJECTED node_id: 1 validate_only: true
            Scaling/Rebalance OK validate_only: true
            Security/AlterQuota OK entity {user: "ann"} set {key: "request_rate" value: 5} validate_only: true
            """;

    /** A line has the operation, its status, and the request. A token cannot set an issuer, so Issuers/Put stands for that call. */
    private static final String DRY_OPERATIONS = """
            createTopic 200 PUT /topics/fresh {'dry_run':true}
            truncateTopic 200 POST /topics/mail-dead/truncate {'dry_run':true}
            resetOffsets 200 POST /groups/readers/offsets {'topic':'logs','to':'latest','dry_run':true}
            createRoute 200 POST /routes {'name':'fresh','source':'logs','default_target':'spare','dry_run':true}
            alterRoute 200 PUT /routes/copy {'default_target':'logs','dead_letter_topic':'fresh','dry_run':true}
            redriveDeadLetters 200 POST /queues/mail/redrive {'dry_run':true}
            discardDeadLetters 200 POST /queues/mail/discard {'dry_run':true}
            purgeQueue 200 POST /queues/mail/purge {'dry_run':true}
            cancelJobs 200 POST /queues/mail/cancel {'dry_run':true}
            runJobsNow 200 POST /queues/mail/run-now {'dry_run':true}
            applyDefinitions 200 POST /definitions/apply {'topics':[{'name':'fresh'}],'queues':[{'name':'fresh'}],'dry_run':true}
            alterSettings 200 PATCH /settings {'set':{'logging.level':'debug'},'dry_run':true}
            alterQuota 204 PATCH /quotas {'user':'ann','set':{'request_rate':5},'dry_run':true}
            putIssuer 403 PUT /issuers/fresh {'url':'http://127.0.0.1:$HTTP','audiences':['gq'],'dry_run':true}
            deleteIssuer 404 DELETE /issuers/none?dry_run=true
            balanceLeaders 200 POST /leaders/balance {'dry_run':true}
            drainBroker 409 POST /brokers/1/drain {'dry_run':true}
            removeBroker 409 POST /brokers/1/remove {'dry_run':true}
            rebalance 200 POST /rebalance {'dry_run':true}
            recoverPartition 409 POST /topics/logs/partitions/0/recover {'dry_run':true}
            adoptStore 400 POST /adopt-store {'dry_run':true}
            finalizeUpgrade 200 POST /finalize-upgrade {'dry_run':true}
            """;

    /** Brokers call these on each other, for Config/Alter and for the REST API. */
    private static final Set<String> PEER_METHODS = Set.of("Config/Apply", "Forwarding/Forward");

    private static final int ATTEMPTS = 3;

    private final Map<String, Descriptors.MethodDescriptor> methods = new TreeMap<>();
    private final Map<String, String> values = new TreeMap<>();
    private LocalBroker broker;
    private ManagedChannel connection;
    private Channel channel;
    private int httpPort;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        broker = new LocalBroker(folder);
        httpPort = broker.node().ports().http();
        connection = Grpc.newChannelBuilder(broker.connection().get(1), InsecureChannelCredentials.create())
                .build();
        Metadata login = new Metadata();
        login.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + logIn());
        channel = ClientInterceptors.intercept(connection, MetadataUtils.newAttachHeadersInterceptor(login));
        ServerReflectionRequest list =
                ServerReflectionRequest.newBuilder().setListServices("").build();
        for (ServiceResponse service : ClientCalls.blockingUnaryCall(
                        channel, ServerReflectionGrpc.getServerReflectionInfoMethod(), options(), list)
                .getListServicesResponse()
                .getServiceList()) {
            if (service.getName().startsWith("gq.v1.")) {
                String name = service.getName().substring("gq.v1.".length());
                Object generated = Class.forName(BrokerGrpc.class.getPackageName() + "." + name + "Grpc")
                        .getMethod("getServiceDescriptor")
                        .invoke(null);
                ((ProtoServiceDescriptorSupplier) ((ServiceDescriptor) generated).getSchemaDescriptor())
                        .getServiceDescriptor()
                        .getMethods()
                        .forEach(method -> methods.put(name + "/" + method.getName(), method));
            }
        }
    }

    /** A token could not create credentials. */
    private String logIn() throws Exception {
        ScramSaslClient client = new ScramSaslClient(ScramMechanism.SCRAM_SHA_256, callbacks -> {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                    name.setName("admin");
                } else if (callback instanceof PasswordCallback password) {
                    password.setPassword(LocalBroker.PASSWORD.toCharArray());
                }
            }
        });
        var exchange = ClientCalls.blockingBidiStreamingCall(connection, LoginGrpc.getScramMethod(), options());
        exchange.write(ScramRequest.newBuilder()
                .setMechanism(client.getMechanismName())
                .setMessage(new String(client.evaluateChallenge(new byte[0]), UTF_8))
                .build());
        byte[] proof = client.evaluateChallenge(exchange.read().getMessage().getBytes(UTF_8));
        exchange.write(
                ScramRequest.newBuilder().setMessage(new String(proof, UTF_8)).build());
        exchange.halfClose();
        return exchange.read().getTicket();
    }

    @AfterEach
    void stop() {
        connection.shutdownNow();
        broker.close();
    }

    @Test
    void shouldLogNothingForAnEmptyRequestOrInANewCluster() throws Exception {
        long before = lastIndex(TopicPartition.CONTROLLER);
        Set<String> dry = new TreeSet<>();
        for (String method : methods.keySet()) {
            if (!call(method, true, "").contains("Method not found")) {
                dry.add(method);
            }
        }
        call("Transactions/Abort", true, "transactional_id: 'none'");
        call("Groups/Delete", true, "group: 'none'");

        assertThat(dry).as("methods that have a dry run").containsExactlyInAnyOrderElementsOf(named(DRY_METHODS));
        assertThat(methods.keySet().stream()
                        .filter(method -> !PEER_METHODS.contains(method)
                                && hasDryField(methods.get(method).getInputType())))
                .as("methods that have a field for a dry run")
                .containsExactlyInAnyOrderElementsOf(named(DRY_FIELDS));
        assertThat(dryOperations())
                .as("REST operations that have a dry run")
                .containsExactlyInAnyOrderElementsOf(named(DRY_OPERATIONS));
        assertThat(lastIndex(TopicPartition.CONTROLLER)).isEqualTo(before);
    }

    private static Stream<String> dryOperations() throws IOException {
        try (InputStream in = DryRunMethodsTest.class.getResourceAsStream("/io/gq/console/openapi.yaml")) {
            JsonNode api = new YAMLMapper().readTree(in);
            return api.get("paths").findParents("operationId").stream()
                    .filter(operation -> operation
                                    .path("parameters")
                                    .findValuesAsText("name")
                                    .contains("dry_run")
                            || operation.path("requestBody").findValuesAsText("$ref").stream()
                                    .anyMatch(schema ->
                                            api.at(schema.substring(1)).findValue("dry_run") != null))
                    .map(operation -> operation.get("operationId").asText());
        }
    }

    private static Set<String> named(String samples) {
        return new TreeSet<>(samples.lines().map(line -> line.split(" ", 2)[0]).toList());
    }

    private static boolean hasDryField(Descriptors.Descriptor request) {
        return request.getFields().stream()
                .anyMatch(field -> field.getName().matches("validate_only|dry_run")
                        || (field.getJavaType() == Descriptors.FieldDescriptor.JavaType.MESSAGE
                                && hasDryField(field.getMessageType())));
    }

    @Test
    void shouldLogNothingForAValidRequest(@TempDir Path folder) throws Exception {
        broker.ok(
                "gq-admin create-topic logs --partitions 1",
                "gq-admin create-topic spare --partitions 1",
                "gq-admin create-topic idle --partitions 1",
                "gq produce logs --delay 30d --key-separator : <<< k:v",
                "gq schedule create logs v --name nightly --every 30d",
                "gq jobs enqueue --queue mail --partitions 1 <<< {\"id\": \"1\"}",
                "gq produce mail-dead <<< v",
                "gq-admin create-route copy --from idle --default spare --dead-letter-topic mail-dead",
                "gq-admin reset-offsets readers --topic logs --to-earliest --undo-file " + folder.resolve("undo"),
                "gq-admin create-exchange events",
                "gq-admin create-binding events --exchange amq.fanout",
                "gq-admin set-tenant acme",
                "gq-admin create-user ann",
                "gq-admin grant ann --operation read --topic logs");
        try (TransactionalProducer billing = broker.client()
                        .producer()
                        .transactionTimeout(Duration.ofMinutes(10))
                        .buildTransactional("billing");
                HalfMessageProducer shop = broker.client()
                        .halfMessages()
                        .producer("logs", "shop", message -> Decision.UNKNOWN)
                        .checkAfter(Duration.ofMinutes(10))
                        .build()) {
            values.put("$HALF", shop.prepare(ProducerRecord.ofText("logs", "v")).id());
            billing.begin();
            billing.send(ProducerRecord.ofText("logs", "v")).join();
            defineValues(broker.client().transactions().list().get(0));

            SoftAssertions softly = new SoftAssertions();
            for (String line : DRY_METHODS.lines().toList()) {
                check(softly, line, true);
            }
            for (String line : DRY_FIELDS.lines().toList()) {
                check(softly, line, false);
            }
            checkRest(softly);
            checkKafka(softly);
            softly.assertAll();
        }
    }

    private void defineValues(TransactionDescription open) {
        SimpleRecord record = new SimpleRecord(1L, null, "v".getBytes(UTF_8));
        Header[] every = {new RecordHeader("gq-every", "86400000".getBytes(UTF_8))};
        values.put("$BATCH", text(MemoryRecords.withRecords(Compression.NONE, record)));
        values.put(
                "$RECURRING",
                text(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1L, null, new byte[1], every))));
        values.put(
                "$TRANSACTIONAL",
                text(MemoryRecords.withTransactionalRecords(
                        Compression.NONE, open.producerId(), (short) open.producerEpoch(), 0, record)));
        values.put("$PRODUCER", Long.toString(open.producerId()));
        values.put(
                "$LOGS",
                TextFormat.escapeBytes(
                        LoadCalls.bytes(broker.client().admin().topic("logs").id())));
        values.put("$TOKEN", broker.ok("gq-admin create-token ann").split("_", -1)[1]);
        values.put("$ACL", "resource_type: 2 pattern: 3 principal: 'User:ann' host: '*' operation: 3 permission: 3");
        values.put(
                "$ISSUER",
                "url: 'http://127.0.0.1:" + httpPort
                        + "' audiences: 'gq' user_claim: '/sub' lifetime_max_ms: 60000 keys: '" + keys() + "'");
    }

    /** With keys of its own, an issuer is not contacted. */
    private static String keys() {
        return "{\"keys\": [{\"kty\": \"RSA\", \"e\": \"AQAB\", \"n\": \"" + "x".repeat(341) + "w\"}]}";
    }

    private static String text(MemoryRecords batch) {
        return TextFormat.escapeBytes(ByteString.copyFrom(batch.buffer()));
    }

    private void checkRest(SoftAssertions softly) throws Exception {
        HttpClient http = HttpClient.newHttpClient();
        String token = broker.ok("gq-admin create-token admin").strip();
        for (String line : DRY_OPERATIONS.lines().toList()) {
            String[] parts = (line + " ").split(" ", 5);
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + httpPort + "/api/v1" + parts[3]))
                    .header("Authorization", "Bearer " + token)
                    .header("Content-Type", "application/json")
                    .method(
                            parts[2],
                            HttpRequest.BodyPublishers.ofString(parts[4].strip()
                                    .replace("$HTTP", Integer.toString(httpPort))
                                    .replace('\'', '"')))
                    .build();
            check(softly, line, parts[1] + " ", () -> {
                HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
                return response.statusCode() + " " + response.body();
            });
        }
    }

    /** AlterConfigs shares its handler with IncrementalAlterConfigs. */
    private void checkKafka(SoftAssertions softly) throws Exception {
        assertThat(Stream.of(ApiKeys.values())
                        .filter(api -> api.hasValidVersion()
                                && api.messageType.requestSchemas()[api.latestVersion()].get("validate_only") != null))
                .containsExactlyInAnyOrder(
                        ApiKeys.CREATE_TOPICS,
                        ApiKeys.CREATE_PARTITIONS,
                        ApiKeys.ALTER_CONFIGS,
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        ApiKeys.ALTER_CLIENT_QUOTAS,
                        ApiKeys.UPDATE_FEATURES);
        try (AdminClient kafka = AdminClient.create(Map.of(
                "bootstrap.servers",
                broker.node().kafkaAddress(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                ScramLoginModule.class.getName() + " required username=\"admin\" password=\"" + LocalBroker.PASSWORD
                        + "\";"))) {
            var quota = new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of("user", "ann")),
                    List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)));
            var settings = Map.of(
                    new ConfigResource(ConfigResource.Type.TOPIC, "logs"), set("retention.ms", "3600000"),
                    new ConfigResource(ConfigResource.Type.GROUP, "sharers"),
                            set("share.auto.offset.reset", "earliest"));
            Map<String, Supplier<KafkaFuture<Void>>> calls = Map.of(
                    "CreateTopics",
                            () -> kafka.createTopics(
                                            List.of(new NewTopic("fresh", 1, (short) 1)),
                                            new CreateTopicsOptions().validateOnly(true))
                                    .all(),
                    "CreatePartitions",
                            () -> kafka.createPartitions(
                                            Map.of("logs", NewPartitions.increaseTo(2)),
                                            new CreatePartitionsOptions().validateOnly(true))
                                    .all(),
                    "IncrementalAlterConfigs",
                            () -> kafka.incrementalAlterConfigs(settings, new AlterConfigsOptions().validateOnly(true))
                                    .all(),
                    "UpdateFeatures",
                            () -> kafka.updateFeatures(
                                            Map.of(
                                                    "transaction.version",
                                                    new FeatureUpdate((short) 2, FeatureUpdate.UpgradeType.UPGRADE)),
                                            new UpdateFeaturesOptions().validateOnly(true))
                                    .all(),
                    "AlterClientQuotas",
                            () -> kafka.alterClientQuotas(
                                            List.of(quota), new AlterClientQuotasOptions().validateOnly(true))
                                    .all());
            for (var call : calls.entrySet()) {
                check(
                        softly,
                        call.getKey(),
                        "OK",
                        () -> call.getValue().get().thenApply(done -> "OK").get());
            }
        }
    }

    private static Collection<AlterConfigOp> set(String name, String value) {
        return List.of(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET));
    }

    private void check(SoftAssertions softly, String line, boolean dryMethod) throws Exception {
        String[] parts = (line + " ").split(" ", 3);
        String request = parts[2];
        for (Map.Entry<String, String> value : values.entrySet()) {
            request = request.replace(value.getKey(), value.getValue());
        }
        String text = request;
        check(softly, line, parts[1], () -> call(parts[0], dryMethod, text));
    }

    /** A leader's own work can log an entry at any time, but not during every attempt. */
    private void check(SoftAssertions softly, String line, String outcome, Callable<String> call) throws Exception {
        String state = broker.state();
        boolean logged = true;
        for (int attempt = 0; attempt < ATTEMPTS && logged; attempt++) {
            List<Long> before = lastIndexes();
            softly.assertThat(call.call()).as(line).contains(outcome);
            logged = !lastIndexes().equals(before);
        }
        softly.assertThat(logged).as("whether %s logs an entry", line).isFalse();
        softly.assertThat(broker.state()).as("state after %s", line).isEqualTo(state);
    }

    private List<Long> lastIndexes() {
        Admin admin = broker.client().admin();
        List<Long> indexes = new ArrayList<>(List.of(lastIndex(TopicPartition.CONTROLLER)));
        Stream.concat(admin.listTopics().stream().map(topic -> topic.name()), Stream.of(CoordinatorTopic.NAME))
                .flatMap(topic -> admin.describeTopic(topic).replicas().stream())
                .map(ReplicaDescription::lastIndex)
                .forEach(indexes::add);
        assertThat(indexes).allMatch(index -> index >= 0);
        return indexes;
    }

    private long lastIndex(TopicPartition partition) {
        long index = broker.client()
                .admin()
                .planRecovery(partition, false)
                .replicas()
                .get(0)
                .lastIndex();
        assertThat(index).isPositive();
        return index;
    }

    /** Returns the error, or else the response after "OK". */
    private String call(String name, boolean dryMethod, String text) throws Exception {
        Descriptors.MethodDescriptor method = Objects.requireNonNull(methods.get(name), name);
        DynamicMessage.Builder request = DynamicMessage.newBuilder(method.getInputType());
        TextFormat.merge(text, request);
        MethodDescriptor<DynamicMessage, DynamicMessage> unary = MethodDescriptor.newBuilder(
                        ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getInputType())),
                        ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getOutputType())))
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(dryMethod ? DryRunNames.dry("gq.v1." + name) : "gq.v1." + name)
                .build();
        try {
            return "OK " + ClientCalls.blockingUnaryCall(channel, unary, options(), request.build());
        } catch (StatusRuntimeException e) {
            return ErrorMapping.fromStatus(e.getStatus(), Objects.requireNonNullElseGet(e.getTrailers(), Metadata::new))
                            .code()
                    + " " + e.getMessage();
        }
    }

    private static CallOptions options() {
        return CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES);
    }
}
