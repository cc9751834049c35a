package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.NewRoute;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.RouteRules;
import io.gq.client.admin.Routes;
import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessage;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.load.PlannedLoad;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.client.queue.DeadLetterFilter;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueDescription;
import io.gq.client.queue.Queues;
import io.gq.client.transaction.PartitionTransaction;
import io.gq.client.transaction.TransactionDescription;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.security.Acl;
import io.gq.core.security.Operation;
import io.gq.core.security.PatternType;
import io.gq.core.security.Permission;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import io.gq.core.security.Tenant;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SecureCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A tenant's user whose only permission is Delete on the topics {@code shop.*} sees and removes what the superuser attached to them. */
@Tag("node")
class TopicOwnerTest {

    private static final String OWNER = "shop.owner";
    private static final String SECRET = "secret";
    private static final String OTHER = "other";
    private static final Duration HOUR = Duration.ofHours(1);

    private static SecureCluster secure;
    private static GqClient admin;
    private static GqClient owner;
    private static Admin kafkaOwner;
    private static String token;

    @BeforeAll
    static void start() throws Exception {
        secure = SecureCluster.start(
                ClusterFixture.named("topic-owner").nodes(1).kafka().set("groups.shards", "1"));
        admin = secure.admin();
        admin.security().putTenant(new Tenant("shop", 0, 0, 0));
        secure.createUser(
                OWNER,
                new Acl(
                        ResourceType.TOPIC,
                        "shop.",
                        PatternType.PREFIXED,
                        "User:" + OWNER,
                        "*",
                        Operation.DELETE,
                        Permission.ALLOW));
        owner = secure.connect(OWNER);
        kafkaOwner = kafka(OWNER);
        token = admin.security().createToken(OWNER, "", HOUR).text();
        topic(OTHER);
        topic("other-dead");
    }

    @AfterAll
    static void stop() {
        kafkaOwner.close();
        owner.close();
        secure.close();
    }

    @Test
    void shouldSeeAndDeleteQueuesThatReadATopicOrWriteDeadLettersToIt() throws Exception {
        String topic = topic("shop.queued");
        admin.queues()
                .create(NewQueue.builder("reads")
                        .topic(topic)
                        .deadLetterTopic("other-dead")
                        .build());
        admin.queues()
                .create(NewQueue.builder("writes")
                        .topic(OTHER)
                        .deadLetterTopic(topic)
                        .build());
        admin.queues()
                .create(NewQueue.builder("unrelated")
                        .topic(OTHER)
                        .deadLetterTopic("other-dead")
                        .build());
        Queues queues = owner.queues();

        assertThat(queues.list())
                .map(QueueDescription::name)
                .contains("reads", "writes")
                .doesNotContain("unrelated");
        assertThat(rest("GET", "/queues/writes", "")).startsWith("200");
        assertDenied(() -> queues.delete("unrelated"));
        assertDenied(() -> queues.pause("reads"));
        assertDenied(() -> queues.purge("reads"));
        assertDenied(() -> queues.workers("reads"));
        assertDenied(() -> queues.deadLetters("reads").list(DeadLetterFilter.ALL));
        assertThat(rest("POST", "/queues/reads/leases", "{\"worker\":\"w\"}")).startsWith("403");

        queues.delete("reads");
        assertThat(rest("DELETE", "/queues/writes", "")).startsWith("204");
        assertThat(admin.queues().list()).map(QueueDescription::name).doesNotContain("reads", "writes");
    }

    @Test
    void shouldSeeAndDeleteRoutesThatUseATopicInAnyRole() {
        String topic = topic("shop.routed");
        String sink = topic("sink");
        RouteRules rules = RouteRules.firstMatch().deadLettersTo("other-dead");
        List<NewRoute> holding = List.of(
                new NewRoute("source", topic, rules.otherwise(sink)),
                new NewRoute("target", OTHER, rules.when("key exists", topic)),
                new NewRoute("default", OTHER, rules.otherwise(topic)),
                new NewRoute("letters", OTHER, rules.otherwise(sink).deadLettersTo(topic)));
        holding.forEach(admin.admin().routes()::create);
        admin.admin().routes().create(new NewRoute("unrelated", OTHER, rules.otherwise(sink)));
        Routes routes = owner.admin().routes();

        assertThat(routes.list())
                .map(status -> status.route().name())
                .containsExactlyInAnyOrder("source", "target", "default", "letters");
        assertDenied(() -> routes.delete("unrelated"));
        assertDenied(() -> routes.pause("target"));
        assertDenied(() -> routes.alter("target", rules.otherwise(topic)));
        assertDenied(() -> routes.preview(OTHER, rules.otherwise(topic), 1));

        holding.forEach(route -> routes.delete(route.name()));
        owner.admin().deleteTopic(topic);
    }

    @Test
    void shouldReserveRouteNamesInATenantsPrefixForItsTopics() {
        String source = topic("eve-in");
        String inbox = topic("shop.inbox");
        String target = topic("eve-out");
        secure.createUser(
                "eve",
                Acl.allow("eve", Operation.READ, Resource.topic(source)),
                Acl.allow("eve", Operation.WRITE, Resource.topic("*")));
        RouteRules rules = RouteRules.firstMatch().deadLettersTo("other-dead");
        try (GqClient eve = secure.connect("eve")) {
            Routes routes = eve.admin().routes();

            assertDenied(() -> routes.validate(new NewRoute("shop.split", source, rules.otherwise(target))));
            assertDenied(() -> routes.create(new NewRoute("shop.split", source, rules.otherwise(target))));
            routes.validate(new NewRoute("shopping.split", source, rules.otherwise(target)));
            routes.create(new NewRoute("shop.split", source, rules.otherwise(inbox)));
            assertDenied(() -> routes.alter("shop.split", rules.otherwise(target)));
        }
        owner.admin().routes().delete("shop.split");
    }

    @Test
    void shouldListSchedulesWithoutTheirContentsAndRemoveThem() {
        String topic = topic("shop.scheduled");
        ProducerRecord record = ProducerRecord.ofText(topic, SECRET, SECRET);
        long offset;
        try (Producer producer = admin.producer().build()) {
            offset = producer.sendAndWait(record.deliverAfter(HOUR)).offset();
        }
        admin.schedules().put("hourly", record.every(HOUR));

        assertThat(owner.schedules().next(topic, 10).next()).hasSize(2).allSatisfy(waiting -> {
            assertThat(waiting.keyText()).isNull();
            assertThat(waiting.valueText()).isNull();
        });
        assertDenied(() -> owner.schedules().deliverNow(topic, 0, offset));
        assertDenied(() -> owner.schedules().put("hourly", record.every(HOUR)));
        assertDenied(() -> owner.schedules().cancelByKey(topic, new byte[1]));

        owner.schedules().cancel(topic, 0, offset);
        owner.schedules().delete(topic, "hourly");
        assertThat(admin.schedules().next(topic, 10).waiting()).isZero();
    }

    @Test
    void shouldListHalfMessagesWithoutTheirContentsAndRollThemBack() {
        String topic = topic("shop.half");
        try (HalfMessageProducer producer = admin.halfMessages()
                .producer(topic, "app", message -> Decision.UNKNOWN)
                .build()) {
            String id = producer.prepare(ProducerRecord.ofText(topic, SECRET, SECRET))
                    .id();

            HalfMessage listed = owner.halfMessages().find(topic, "app", id).orElseThrow();
            assertThat(listed.records())
                    .singleElement()
                    .matches(record -> record.key() == null && record.value() == null);
            assertDenied(() -> owner.halfMessages().commit(listed));
            assertDenied(() -> owner.halfMessages().recheck(listed));

            owner.halfMessages().rollback(listed);
            assertThat(admin.halfMessages().find(topic, "app", id)).isEmpty();
        }
    }

    @Test
    void shouldNotAbortByProducerIdATransactionThatAnAclDenies() {
        String topic = topic("shop.payments");
        TopicPartition partition = new TopicPartition(topic, 0);
        admin.security()
                .createAcls(List.of(new Acl(
                        ResourceType.TRANSACTIONAL_ID,
                        "protected",
                        PatternType.LITERAL,
                        "User:" + OWNER,
                        "*",
                        Operation.WRITE,
                        Permission.DENY)));
        try (TransactionalProducer producer = open("protected", topic)) {
            long producerId = owner.transactions().list(partition).get(0).producerId();

            assertDenied(() -> owner.transactions().abort(partition, producerId));

            producer.commit();
        }
    }

    @Test
    void shouldSeeAndAbortOnlyTransactionsThatAreOpenInTheTopic() throws Exception {
        String topic = topic("shop.ledger");
        TopicPartition partition = new TopicPartition(topic, 0);
        try (TransactionalProducer first = open("first", topic);
                TransactionalProducer second = open("second", topic);
                TransactionalProducer unrelated = open("unrelated", OTHER)) {
            assertThat(owner.transactions().list())
                    .map(TransactionDescription::transactionalId)
                    .containsExactlyInAnyOrder("first", "second");
            assertThat(kafkaOwner.describeTransactions(List.of("first")).all().get())
                    .containsKey("first");
            for (String id : List.of("unrelated", "missing")) {
                assertDenied(() -> owner.transactions().abort(id));
                assertThatThrownBy(() -> kafkaOwner
                                .describeTransactions(List.of(id))
                                .all()
                                .get())
                        .hasCauseInstanceOf(TransactionalIdAuthorizationException.class);
            }

            assertThat(owner.transactions().abort("first")).isTrue();
            List<PartitionTransaction> left = owner.transactions().list(partition);
            assertThat(left).map(PartitionTransaction::transactionalId).containsExactly("second");
            owner.transactions().abort(partition, left.get(0).producerId());

            assertFails(ErrorCode.TRANSACTION_ABORTED, first::commit);
            assertFails(ErrorCode.TRANSACTION_ABORTED, second::commit);
            unrelated.commit();
        }
    }

    @Test
    void shouldLetAnOperatorAbortATransactionThatIsNotListedForThem() {
        secure.createUser(
                "operator",
                new Acl(
                        ResourceType.CLUSTER,
                        Resource.CLUSTER.name(),
                        PatternType.LITERAL,
                        "User:operator",
                        "*",
                        Operation.ALTER,
                        Permission.ALLOW),
                Acl.allow("operator", Operation.DESCRIBE, Resource.topic(OTHER)));
        try (GqClient operator = secure.connect("operator");
                TransactionalProducer unlisted = open("unlisted", OTHER)) {
            assertThat(operator.transactions().list()).isEmpty();

            assertThat(operator.transactions().describe("unlisted").state())
                    .isEqualTo(TransactionDescription.State.OPEN);
            assertDenied(() -> owner.transactions().describe("unlisted"));
            TopicPartition partition = new TopicPartition(OTHER, 0);
            long producerId = operator.transactions().describe("unlisted").producerId();
            operator.pins().transaction("unlisted");
            operator.pins().transaction(partition, producerId);
            unlisted.commit();
            unlisted.begin();
            unlisted.send(ProducerRecord.ofText(OTHER, "next")).join();

            assertFails(ErrorCode.CONFLICT, () -> operator.transactions().abort("unlisted"));
            assertFails(ErrorCode.CONFLICT, () -> operator.transactions().abort(partition, producerId));
            operator.pins().clear();
            assertThat(operator.transactions().abort("unlisted")).isTrue();

            assertFails(ErrorCode.TRANSACTION_ABORTED, unlisted::commit);
        }
    }

    @Test
    void shouldRemoveShareGroupsFromTheTopicButNotFromOthers() throws Exception {
        String topic = topic("shop.shared");
        var owned = new org.apache.kafka.common.TopicPartition(topic, 0);
        var other = new org.apache.kafka.common.TopicPartition(OTHER, 0);
        try (Admin kafkaAdmin = kafka(SecureCluster.ADMIN)) {
            kafkaAdmin.alterShareGroupOffsets("only", Map.of(owned, 0L)).all().get();
            kafkaAdmin
                    .alterShareGroupOffsets("both", Map.of(owned, 0L, other, 0L))
                    .all()
                    .get();
        }

        assertThat(owner.queues().describe("share.only.shop.shared").deadLetterTopic())
                .as("counts towards the tenant")
                .isEqualTo("shop.share.only.shop.shared-dead");
        assertThat(kafkaOwner.listGroups().all().get())
                .map(GroupListing::groupId)
                .containsExactlyInAnyOrder("only", "both");
        assertThat(kafkaOwner
                        .listShareGroupOffsets(Map.of("both", new ListShareGroupOffsetsSpec()))
                        .all()
                        .get()
                        .get("both"))
                .containsOnlyKeys(owned);
        assertThatThrownBy(() ->
                        kafkaOwner.deleteShareGroups(List.of("both")).all().get())
                .hasCauseInstanceOf(GroupAuthorizationException.class);

        kafkaOwner.deleteShareGroups(List.of("only")).all().get();
        kafkaOwner.deleteShareGroupOffsets("both", Set.of(topic)).all().get();
        assertThat(admin.queues().list())
                .map(QueueDescription::name)
                .filteredOn(name -> name.startsWith("share."))
                .containsExactly("share.both.other");
    }

    @Test
    void shouldApplyTheDenialsOfAShareGroupAndOfItsQueueToBoth() throws Exception {
        String topic = topic("shop.guarded");
        String queue = "share.guarded." + topic;
        var partition = new org.apache.kafka.common.TopicPartition(topic, 0);
        secure.createUser(
                "wide",
                Acl.allow("wide", Operation.ALL, Resource.group("*")),
                Acl.allow("wide", Operation.ALL, Resource.topic("*")),
                deny("wide", Operation.ALL, "guarded"),
                deny(OWNER, Operation.DELETE, "guarded"),
                deny(OWNER, Operation.DELETE, "share.kept." + topic));
        try (Admin kafkaAdmin = kafka(SecureCluster.ADMIN);
                GqClient wide = secure.connect("wide")) {
            for (String group : List.of("guarded", "kept")) {
                kafkaAdmin
                        .alterShareGroupOffsets(group, Map.of(partition, 0L))
                        .all()
                        .get();
            }

            assertDenied(() -> owner.queues().delete(queue));
            assertThatThrownBy(() ->
                            kafkaOwner.deleteShareGroups(List.of("kept")).all().get())
                    .hasCauseInstanceOf(GroupAuthorizationException.class);
            assertThatThrownBy(() -> kafkaOwner
                            .deleteShareGroupOffsets("kept", Set.of(topic))
                            .all()
                            .get())
                    .hasCauseInstanceOf(GroupAuthorizationException.class);

            assertThat(wide.queues().list())
                    .map(QueueDescription::name)
                    .contains("share.kept." + topic)
                    .doesNotContain(queue);
            assertDenied(() -> wide.queues().delete(queue));

            kafkaAdmin.deleteShareGroups(List.of("guarded", "kept")).all().get();
        }
    }

    @Test
    void shouldNotValidateALoadWhoseGroupsNameADeadLetterTopicOfOthers() {
        secure.createUser("loader", Acl.allow("loader", Operation.ALL, Resource.topic("loaded")));
        Function<String, List<PlannedLoad>> naming = letters -> List.of(new PlannedLoad(
                NewTopic.of("loaded", 1, 1),
                false,
                List.of(),
                false,
                new PlannedLoad.Restored(
                        List.of(), false, List.of(), List.of(), Set.of(), Set.of(), Set.of(letters), false)));
        try (GqClient loader = secure.connect("loader")) {
            assertThat(loader.loads().validate(naming.apply("loaded"))).allMatch(result -> result.error() == null);
            assertDenied(() -> loader.loads().validate(naming.apply(OTHER)));
        }
    }

    private static Acl deny(String user, Operation operation, String group) {
        return new Acl(ResourceType.GROUP, group, PatternType.LITERAL, "User:" + user, "*", operation, Permission.DENY);
    }

    private static String topic(String name) {
        return admin.admin().createTopic(NewTopic.of(name, 1, 1)).name();
    }

    private static TransactionalProducer open(String id, String topic) {
        TransactionalProducer producer =
                admin.producer().transactionTimeout(HOUR).buildTransactional(id);
        producer.begin();
        producer.send(ProducerRecord.ofText(topic, SECRET)).join();
        return producer;
    }

    private static Admin kafka(String user) {
        return Admin.create(Map.<String, Object>of(
                "bootstrap.servers",
                secure.cluster().kafkaBootstrap(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, SecureCluster.password(user))));
    }

    /** Calls as the owner, and returns the status, a space and the body. */
    private static String rest(String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(
                        "http://127.0.0.1:" + secure.cluster().node(1).ports().http() + "/api/v1" + path))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static void assertDenied(ThrowingCallable call) {
        assertFails(ErrorCode.UNAUTHORIZED, call);
    }

    private static void assertFails(ErrorCode code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        GqException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
