package io.gq.it;

import static io.gq.it.cluster.SecureCluster.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewRoute;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.RouteRules;
import io.gq.client.consumer.Consumer;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.queue.DeadLetterFilter;
import io.gq.client.queue.DeadLetters;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueConsumer;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.security.Acl;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.security.Tenant;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.SecureCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Quotas on gRPC and tenant limits, set with gq-admin. Durations have only lower bounds, which a slow machine cannot break. */
@Tag("cluster")
class QuotasTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String KILOBYTE = "x".repeat(1024);

    private static SecureCluster secure;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        secure = SecureCluster.start(ClusterFixture.named("quotas"));
        admin = secure.admin().admin();
    }

    @AfterAll
    static void stop() {
        secure.close();
    }

    @Test
    void shouldSlowDownProducersAndConsumersBeyondTheirTimeoutsWithoutFailing() {
        user("slow", "--producer-byte-rate", "100KB", "--consumer-byte-rate", "200KB");
        try (GqClient client = secure.connect("slow");
                Producer first = impatientProducer(client);
                Producer second = impatientProducer(client);
                Consumer consumer = client.consumer().build()) {
            first.sendAndWait(ProducerRecord.ofText("slow", "first").within(PATIENCE));
            long start = System.nanoTime();
            // This one batch takes longer to pay off than any timeout, and the second stream opens during the pause.
            first.sendAndWait(ProducerRecord.ofText("slow", KILOBYTE.repeat(450)));
            List<CompletableFuture<?>> sends = new ArrayList<>();
            sends.add(second.send(ProducerRecord.ofText("slow", "second")));
            IntStream.range(0, 100).forEach(i -> sends.add(first.send(ProducerRecord.ofText("slow", KILOBYTE))));
            sends.forEach(CompletableFuture::join);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(4500));

            start = System.nanoTime();
            consumer.assignTopics(List.of("slow"));
            consumer.seek(new TopicPartition("slow", 0), 0);
            List<Object> records = new ArrayList<>();
            await().atMost(PATIENCE).pollInSameThread().until(() -> {
                records.addAll(consumer.poll(Duration.ofMillis(100)));
                return records.size() == 103;
            });
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(1500));
        }
        assertThat(total("gq_quota_used_total", "producer_byte_rate", "slow"))
                .as("bytes, without a resent batch")
                .isBetween(550 * 1024.0, 560 * 1024.0);
        assertThat(total("gq_quota_throttled_total", "consumer_byte_rate", "slow"))
                .isPositive();
    }

    @Test
    void shouldApplyANewQuotaToAConsumerThatIsAlreadyReading() {
        user("reader", "--producer-byte-rate", "100MB");
        try (GqClient client = secure.connect("reader");
                Producer producer = client.producer().build();
                Consumer consumer = client.consumer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("reader", "first").within(PATIENCE));
            consumer.assignTopics(List.of("reader"));
            assertThat(consumer.poll(PATIENCE)).hasSize(1);

            run("set-quota", "--user", "reader", "--consumer-byte-rate", "200KB");

            for (int i = 0; i < 4; i++) {
                producer.sendAndWait(ProducerRecord.ofText("reader", KILOBYTE.repeat(150)));
                assertThat(consumer.poll(PATIENCE)).hasSize(1);
            }
        }
        assertThat(total("gq_quota_throttled_total", "consumer_byte_rate", "reader"))
                .isPositive();
    }

    @Test
    void shouldRetryCallsAboveTheRequestAndConnectionRates() {
        user("chatty", "--request-rate", "5", "--connection-creation-rate", "1");
        long start = System.nanoTime();
        List<CompletableFuture<Void>> clients = IntStream.range(0, 5)
                .mapToObj(i -> CompletableFuture.runAsync(
                        () -> {
                            try (GqClient client = secure.connect("chatty")) {
                                for (int call = 0; call < 6; call++) {
                                    assertThat(client.admin().within(PATIENCE).listTopics())
                                            .hasSize(1);
                                }
                            }
                        },
                        task -> new Thread(task).start()))
                .toList();
        clients.forEach(CompletableFuture::join);
        assertThat(Duration.ofNanos(System.nanoTime() - start))
                .as("30 calls on three brokers")
                .isGreaterThan(Duration.ofMillis(700));
        assertThat(total("gq_quota_used_total", "connection_creation_rate", "chatty"))
                .isBetween(5.0, 29.0);
        assertThat(total("gq_quota_used_total", "request_rate", "chatty")).isGreaterThanOrEqualTo(30);
    }

    /** At the quota's rate, the steps would take several minutes. */
    @Test
    void shouldCountStepsWithoutDelayingThem() {
        int steps = 500;
        JobQueue jobs = secure.admin().jobs("stepper").create(1);
        jobs.enqueue(NewJob.ofText("a", "")).join();
        secure.createUser(
                "stepper",
                Acl.allow("stepper", Operation.ALL, Resource.topic("stepper")),
                Acl.allow("stepper", Operation.ALL, Resource.group("stepper")));
        run("set-quota", "--user", "stepper", "--request-rate", "2");
        try (jobs;
                GqClient client = secure.connect("stepper");
                JobWorker worker = client.jobs("stepper")
                        .worker()
                        .handle(job -> {
                            for (int i = 0; i < steps; i++) {
                                job.step("step " + i, () -> {});
                            }
                            return "";
                        })
                        .build()) {
            new Thread(worker::run).start();

            assertThat(jobs.await("a", PATIENCE).orElseThrow().state()).isEqualTo(JobState.COMPLETED);
        }
        assertThat(total("gq_quota_used_total", "request_rate", "stepper")).isGreaterThanOrEqualTo(steps);
    }

    @Test
    void shouldChangeOnlyTheNamedRates() {
        run("set-quota", "--user", "eve", "--client-id", "app", "--producer-byte-rate", "1MB", "--request-rate", "7");
        run("set-quota", "--user", "eve", "--client-id", "app", "--consumer-byte-rate", "2KB", "--request-rate", "0");
        assertThat(run("list-quotas")).containsPattern("user=eve client-id=app +1MB +2KB +- +-");
        run("delete-quota", "--user", "eve", "--client-id", "app");
        assertThat(run("list-quotas", "-o", "json")).doesNotContain("eve");
        assertThat(secure.run(Tool.GQ_ADMIN, ADMIN, "set-quota", "--default-ip", "--request-rate", "1")
                        .err())
                .contains("can only have");
    }

    @Test
    void shouldLimitTheTopicsAndPartitionsOfATenant() {
        run("set-tenant", "acme", "--max-topics", "2", "--max-partitions", "3");
        admin.createTopic(NewTopic.of("acme.a", 2, 1));
        assertOverLimit(() -> admin.createTopic(NewTopic.of("acme.b", 2, 1)));
        admin.createTopic(NewTopic.of("acme.b", 1, 1));
        assertOverLimit(() -> admin.addPartitions("acme.b", 2));

        run("set-tenant", "acme", "--max-partitions", "0");
        admin.addPartitions("acme.b", 2);
        assertOverLimit(() -> admin.createTopic(NewTopic.of("acme.c", 1, 1)));
        admin.createTopic(NewTopic.of("acme2.c", 1, 1));
        await().untilAsserted(() -> assertThat(run("list-tenants")).containsPattern("acme +2 of 2 +4 +"));
        run("delete-tenant", "acme");
        admin.createTopic(NewTopic.of("acme.c", 1, 1));
    }

    @Test
    void shouldRejectWritesOnEveryBrokerWhileATenantStoresTooMuch() {
        run("set-tenant", "full", "--max-bytes", "100KB");
        admin.createTopic(NewTopic.of("full.large", 1, 1));
        admin.createTopic(NewTopic.of("full.small", 3, 3));
        try (Producer producer = secure.admin().producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("full.large", KILOBYTE.repeat(200)));
            List<ProducerRecord> records = IntStream.range(0, 3)
                    .mapToObj(i -> ProducerRecord.ofText("full.small", "x").toPartition(i))
                    .toList();
            records.forEach(record ->
                    await().atMost(PATIENCE).untilAsserted(() -> assertOverLimit(() -> producer.sendAndWait(record))));
            assertThat(total("gq_tenant_limit", "bytes", "full")).isEqualTo(3 * 100 * 1024.0);

            admin.deleteTopic("full.large");
            records.forEach(record -> await().atMost(PATIENCE)
                    .ignoreException(GqException.class)
                    .untilAsserted(() -> producer.sendAndWait(record)));
        }
    }

    @Test
    void shouldLetAFullTenantWriteOnlyTombstonesAndDeadLettersUntilItsReserveIsUsed() {
        GqClient client = secure.admin();
        String topic = "busy.work";
        String state = "busy.state";
        admin.createTopic(NewTopic.of(topic, 1, 1));
        admin.createTopic(new NewTopic(state, 1, 1, Map.of("cleanup_policy", "compact")));
        client.queues().create(NewQueue.over(topic, topic));
        DeadLetters letters = client.queues().deadLetters(topic);
        try (Producer producer = client.producer().build();
                QueueConsumer worker = client.queueConsumer(topic).build()) {
            producer.sendAndWait(ProducerRecord.ofText(topic, "first"));
            producer.sendAndWait(ProducerRecord.ofText(topic, "second"));
            producer.sendAndWait(ProducerRecord.ofText(state, "key", KILOBYTE.repeat(50)));
            client.security().putTenant(new Tenant("busy", 0, 0, 1_000));
            awaitUsageAbove("busy", 50_000);
            for (String name : List.of(topic, state)) {
                await().atMost(PATIENCE)
                        .untilAsserted(() ->
                                assertOverLimit(() -> producer.sendAndWait(ProducerRecord.ofText(name, "key", "x"))));
            }

            producer.sendAndWait(ProducerRecord.of(state, new byte[1], null));
            worker.reject(worker.poll(PATIENCE, 1).get(0), "bad").join();
            await().atMost(PATIENCE).until(() -> letters.count(DeadLetterFilter.ALL) == 1);
            assertOverLimit(() -> producer.sendAndWait(ProducerRecord.of(topic, new byte[1], null)));
            assertOverLimit(() -> letters.redrive(DeadLetterFilter.ALL));
            assertOverLimit(() -> client.schedules()
                    .put("n", ProducerRecord.ofText(topic, "x").every(Duration.ofHours(1))));

            producer.sendAndWait(ProducerRecord.of(state, new byte[100_000], null));
            awaitUsageAbove("busy", 150_000);
            assertOverLimit(() -> producer.sendAndWait(ProducerRecord.of(state, new byte[1], null)));
            worker.reject(worker.poll(PATIENCE, 1).get(0), "bad").join();
            assertThat(letters.count(DeadLetterFilter.ALL))
                    .as("a scan first tries to copy")
                    .isOne();

            client.security().putTenant(new Tenant("busy", 0, 0, 0));
            await().atMost(PATIENCE).until(() -> letters.count(DeadLetterFilter.ALL) == 2);
        }
    }

    @Test
    void shouldLetOnlyRoutesWithinAFullTenantContinueUntilItsReserveIsUsed() {
        Stream.of("flow.in", "flow.out", "flow.dead", "inflow")
                .forEach(name -> admin.createTopic(NewTopic.of(name, 1, 1)));
        admin.createTopic(new NewTopic("flow.state", 1, 1, Map.of("cleanup_policy", "compact")));
        RouteRules rules = RouteRules.firstMatch().otherwise("flow.out").deadLettersTo("flow.dead");
        GqClient client = secure.admin();
        try (Producer producer = client.producer().build();
                Consumer consumer = client.consumer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("flow.in", KILOBYTE.repeat(50)));
            producer.sendAndWait(ProducerRecord.ofText("flow.state", "key", KILOBYTE.repeat(50)));
            producer.sendAndWait(ProducerRecord.ofText("inflow", "from outside"));
            client.security().putTenant(new Tenant("flow", 0, 0, 1_000));
            awaitUsageAbove("flow", 100_000);

            admin.routes().create(new NewRoute("inbound", "inflow", rules, true));
            admin.routes().create(new NewRoute("within", "flow.in", rules, true));
            await().atMost(PATIENCE)
                    .until(() -> admin.routes().describe("within").lag().equals(OptionalLong.of(0)));

            producer.sendAndWait(ProducerRecord.of("flow.state", new byte[150_000], null));
            awaitUsageAbove("flow", 250_000);
            admin.routes().create(new NewRoute("late", "flow.in", rules, true));
            awaitStall("late", "used up its reserve");
            awaitStall("inbound", "its limit is 1000");
            TopicPartition out = new TopicPartition("flow.out", 0);
            assertThat(consumer.endOffsets(List.of(out))).containsEntry(out, 1L);
        }
    }

    /** Each broker enforces the limit by its own estimate, so a sum would hide one that is behind. */
    @Test
    void shouldCountStepsTowardsATenantAndStillAcceptSignals() {
        GqClient client = secure.admin();
        try (JobQueue jobs = client.jobs("flows.work").create(1);
                JobWorker worker = jobs.worker()
                        .handle(job -> {
                            var unused = job.step("large", () -> KILOBYTE.repeat(50));
                            return job.waitFor("go", Duration.ofHours(1)).orElseThrow();
                        })
                        .build()) {
            new Thread(worker::run).start();
            jobs.enqueue(NewJob.ofText("a", "")).join();
            client.security().putTenant(new Tenant("flows", 0, 0, 40_000));
            awaitUsageAbove("flows", 50_000);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertOverLimit(() -> jobs.enqueueAll(List.of(NewJob.ofText("b", "")))));

            jobs.signal("a", null, "go", "yes");

            assertThat(jobs.await("a", PATIENCE).orElseThrow().state()).isEqualTo(JobState.COMPLETED);
        }
    }

    private static void awaitUsageAbove(String tenant, int bytes) {
        for (FixtureBroker broker : secure.cluster().brokers()) {
            await().atMost(PATIENCE).until(() -> sum(broker, "gq_tenant_usage", "bytes", tenant) > bytes);
        }
    }

    private static void awaitStall(String route, String cause) {
        await().atMost(PATIENCE)
                .until(() -> admin.routes().describe(route).partitions().stream()
                        .anyMatch(partition -> partition.error().contains(cause)));
    }

    private static Producer impatientProducer(GqClient client) {
        Duration timeout = Duration.ofSeconds(3);
        return client.producer()
                .batchBytes(8 << 10)
                .bufferBytes(32 << 10)
                .deliveryTimeout(timeout)
                .blockMax(timeout)
                .build();
    }

    private static void user(String name, String... rates) {
        admin.createTopic(NewTopic.of(name, 1, 1));
        secure.createUser(name, Acl.allow(name, Operation.ALL, Resource.topic(name)));
        List<String> command = new ArrayList<>(List.of("set-quota", "--user", name));
        command.addAll(List.of(rates));
        run(command.toArray(String[]::new));
    }

    /** Returns the output once every broker has applied the command. */
    private static String run(String... command) {
        Tool.Run run = secure.run(Tool.GQ_ADMIN, ADMIN, command);
        assertThat(run.exit()).as(run.err()).isZero();
        if (!command[0].startsWith("list-")) {
            secure.awaitPropagation();
        }
        return run.out();
    }

    private static double total(String metric, String... labelValues) {
        return secure.cluster().brokers().stream()
                .mapToDouble(broker -> sum(broker, metric, labelValues))
                .sum();
    }

    private static double sum(FixtureBroker broker, String metric, String... labelValues) {
        return broker.metrics()
                .lines()
                .filter(line -> line.startsWith(metric + "{")
                        && Stream.of(labelValues).allMatch(value -> line.contains('"' + value + '"')))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static void assertOverLimit(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        GqException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TENANT_LIMIT_EXCEEDED));
    }
}
