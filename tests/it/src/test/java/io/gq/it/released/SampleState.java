package io.gq.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.client.consumer.CommittedOffset;
import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.load.PartitionLoader;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.TopicPartition;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.testing.TestProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Stores every kind of state that a feature level has in a broker. It leaves workers, producers and a transaction open, because
 * closing them would release what they hold.
 */
final class SampleState {

    static final String PASSWORD = "the password of a sample user";
    static final String FILLER = "filler";
    static final String LONG_RESULT = "r".repeat(10_000);
    static final String LARGE_VALUE = "v".repeat(3_000_000);
    static final List<String> HISTORY =
            IntStream.range(0, 24).mapToObj(i -> i + "h".repeat(8_000)).toList();

    /** The value that only the write-ahead log of the killed broker holds. */
    static final String JOURNALED = "only in the write-ahead log";

    static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Nothing expires, and the files stay small. */
    static final List<String> SETTINGS = List.of(
            "topics.retention=0s",
            "topics.replicas=1",
            "groups.shards=1",
            "storage.preallocate_bytes=64KB",
            "storage.cleanup_interval=500ms",
            "storage.disk_reserve_bytes=16MB");

    private final int level;
    private final Shell shell;
    private final GqClient client;

    SampleState(int level, Shell shell, GqClient client) {
        this.level = level;
        this.shell = shell;
        this.client = client;
    }

    static List<String> topics(int level) {
        List<String> topics = new ArrayList<>(
                List.of("logs", "unique", "later", "mail", "mail-dead", "ordered", "work", "work-dead"));
        if (level >= 3) {
            topics.addAll(List.of("users", "ledger", "halves", "orders", "eu", "us", "kafka"));
        }
        if (level >= 4) {
            topics.addAll(List.of("batched", "timed", "history"));
        }
        return topics;
    }

    /** Returns the {@link #SETTINGS} and those that level 4 needs: large batches, and an object store in this directory, which it creates. */
    static List<String> settings(Path store) throws IOException {
        return Stream.concat(
                        SETTINGS.stream(),
                        Stream.of(
                                "tiering.location=" + Files.createDirectories(store),
                                "tiering.extent_bytes=32KB",
                                "max_message_size=4MB"))
                .toList();
    }

    /** Commands that show the state without changing it, apart from the list of topics. */
    static List<String> views(int level) {
        List<String> views = new ArrayList<>(List.of(
                "gq-admin list-groups",
                "gq-admin describe-group billing",
                "gq-admin list-queues",
                "gq-admin describe-queue mail",
                "gq-admin describe-queue ordered",
                "gq dead list mail",
                "gq jobs status --queue work",
                "gq jobs status finished failed pending delayed cancelled --queue work",
                "gq schedule list later"));
        if (level >= 3) {
            views.addAll(List.of(
                    "gq-admin describe-group classic",
                    "gq-admin describe-group modern",
                    "gq-admin list-transactions --all",
                    "gq-admin list-half-messages halves",
                    "gq-admin list-routes",
                    "gq-admin list-users",
                    "gq-admin list-tokens ann",
                    "gq-admin list-acls",
                    "gq-admin list-quotas",
                    "gq-admin list-tenants"));
        }
        if (level >= 4) {
            views.addAll(List.of(
                    "gq jobs batch status rows --queue batched",
                    "gq jobs list --queue batched --batch rows",
                    "gq schedule list timed --named",
                    "gq-admin describe-queue backfill",
                    "gq-admin list-issuers"));
        }
        topics(level).forEach(topic -> views.add("gq consume " + topic + " --from-beginning --exit-at-end"));
        return views;
    }

    void storeLevel2() {
        shell.ok(
                "gq-admin create-topic logs --partitions 1 --config compression_type=zstd",
                "gq produce logs --header origin=Zürich --key-separator : <<< a:one\\nb:two\\nc:three",
                "gq consume logs --group readers --from-beginning --max 1",
                "gq-admin create-topic unique --partitions 1 --config deduplication_enabled=true"
                        + " --config deduplication_window_ms=1d",
                "gq produce unique <<< once",
                "gq-admin create-topic later --partitions 1",
                "gq produce later --delay 1d <<< tomorrow",
                "gq schedule create later interval --every 20h",
                "gq schedule create later cron --cron '0 3 1 7 *' --zone Europe/Berlin");
        client.groups().setCommitted("billing", Map.of(new TopicPartition("logs", 0), new CommittedOffset(2, "note")));
        storeQueues();
        storeJobs();
    }

    private void storeQueues() {
        List.of("mail", "mail-dead", "ordered").forEach(topic -> client.admin().createTopic(NewTopic.of(topic, 1, 1)));
        shell.ok(
                "gq-admin create-queue mail --topic mail --lease 2h",
                "gq produce mail <<< done\\ndead\\nleased\\nretried\\ndone too");
        QueueConsumer worker = client.queueConsumer("mail").build();
        List<QueueRecord> mail = take(worker, 5);
        worker.acknowledge(mail.get(0)).join();
        worker.reject(mail.get(1), "bounced").join();
        worker.retry(mail.get(3), Duration.ofHours(3), "mailbox full").join();
        worker.acknowledge(mail.get(4)).join();
        shell.ok(
                "gq-admin create-queue ordered --topic ordered --order key --priorities --rate 1000/s --running-max 500",
                "gq produce ordered --key-separator : <<< a:first\\na:second",
                "gq produce ordered --key-separator : --priority 9 <<< b:urgent");
    }

    private void storeJobs() {
        shell.ok(
                "gq jobs enqueue --queue work --partitions 1 <<< {\"id\": \"finished\", \"payload\": \"result\"}",
                "gq jobs run --queue work --max 1 --exec cat",
                "gq jobs enqueue --queue work <<< {\"id\": \"failed\", \"payload\": \"again\", \"max_retry\": 0}");
        shell.run("gq jobs run --queue work --max 1 --exec false");
        shell.ok(
                "gq jobs enqueue --queue work <<< {\"id\": \"pending\", \"payload\": \"input\"}"
                        + "\\n{\"id\": \"delayed\", \"payload\": \"late\", \"delay_ms\": 86400000}"
                        + "\\n{\"id\": \"cancelled\", \"payload\": \"never\"}",
                "gq jobs cancel cancelled --queue work");
    }

    /** Returns the token of the user {@code ann}. */
    String storeLevel3() {
        shell.ok(
                "gq-admin pause-queue ordered",
                "gq-admin create-topic users --partitions 1 --config cleanup_policy=compact"
                        + " --config max_compaction_lag_ms=1 --config delete_retention_ms=-1",
                "gq produce users --key-separator : <<< ada:old\\nbob:kept\\neve:removed",
                "gq produce users --input json <<< {\"key\": \"ada\", \"value\": \"new\"}\\n{\"key\": \"eve\", \"value\": null}");
        await().atMost(PATIENCE)
                .until(() -> !shell.ok("gq consume users --from-beginning --exit-at-end")
                        .contains("old"));
        storeTransactions();
        storeHalfMessages();
        storeRoutes();
        storeLoadingTopic();
        shell.ok(
                "gq-admin create-user ann --role analysts --password-file " + shell.file(PASSWORD),
                "gq-admin grant ann --operation read --topic logs",
                "gq-admin grant Role:analysts --deny --operation all --topic ledger --prefix",
                "gq-admin set-quota --user ann --producer-byte-rate 1MB",
                "gq-admin set-tenant acme --max-topics 2 --max-bytes 1GB",
                "gq-admin set-security-mode observe");
        return client.security().createToken("ann", "sample", Duration.ZERO).text();
    }

    private void storeTransactions() {
        client.admin().createTopic(NewTopic.of("ledger", 1, 1));
        try (TransactionalProducer producer = client.producer().buildTransactional("finished")) {
            write(producer, "aborted");
            producer.abort();
            write(producer, "committed");
            producer.sendOffsets("billing", Map.of(new TopicPartition("ledger", 0), 2L));
            producer.commit();
        }
        write(client.producer().transactionTimeout(Duration.ofHours(12)).buildTransactional("open"), "uncommitted");
        shell.ok("gq produce ledger <<< behind");
    }

    private static void write(TransactionalProducer producer, String value) {
        producer.begin();
        producer.send(ProducerRecord.ofText("ledger", value)).join();
    }

    private void storeHalfMessages() {
        client.admin().createTopic(NewTopic.of("halves", 1, 1));
        try (HalfMessageProducer producer = client.halfMessages()
                .producer("halves", "shop", message -> Decision.UNKNOWN)
                .build()) {
            producer.commit(producer.prepare(ProducerRecord.ofText("halves", "committed")));
            producer.rollback(producer.prepare(ProducerRecord.ofText("halves", "rolled back")));
            producer.prepare(ProducerRecord.ofText("halves", "undecided"));
        }
    }

    private void storeRoutes() {
        List.of("orders", "eu", "us").forEach(topic -> client.admin().createTopic(NewTopic.of(topic, 1, 1)));
        shell.ok(
                "gq-admin create-route to-eu --from orders --rule 'key = eu -> eu'",
                "gq-admin create-route to-us --from orders --rule 'key = us -> us'",
                "gq-admin pause-route to-us",
                "gq produce orders --key-separator : <<< eu:copied\\nus:waiting");
        await().atMost(PATIENCE)
                .until(() ->
                        shell.ok("gq consume eu --from-beginning --exit-at-end").contains("copied"));
    }

    private void storeLoadingTopic() {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 256);
        batch.append(1, null, ByteBuffer.wrap("loaded".getBytes(StandardCharsets.UTF_8)), List.of());
        try (PartitionLoader loader =
                client.loads().partition(client.loads().create(NewTopic.of("loading", 1, 1), "sample"), 0)) {
            loader.append(batch.build());
            loader.flush();
        }
    }

    /** Returns a JWT of the issuer {@code corp}, which is valid for an hour. */
    String storeLevel4() {
        storeBatch();
        storeHistory();
        shell.ok(
                "gq-admin create-topic timed --partitions 1",
                "gq schedule create timed fired --name paused --every 20h",
                "gq schedule fire timed --name paused",
                "gq schedule pause timed --name paused",
                "gq-admin create-topic large --partitions 1 --config max_message_size=4MB --config cleanup_policy=none",
                "gq produce large --batch-bytes 4MB <<< " + LARGE_VALUE);
        TopicDescription loading = client.loads().create(NewTopic.of("loading", 1, 1), "sample");
        var unused = client.loads().update(loading, Map.of(), List.of(), Map.of("note", "annotated"));
        try (TestProvider provider = new TestProvider(InstantSource.system())) {
            shell.ok("gq-admin set-issuer corp --audience gq --roles-claim groups --url " + provider.url()
                    + " --keys-file " + shell.file(provider.publicKeys()));
            return provider.token("joe", claims -> claims.put("groups", List.of("staff")));
        }
    }

    /** Leaves a sealed batch with a completed, a pending and a delayed job, and a schedule whose last firing was skipped. */
    private void storeBatch() {
        shell.ok(
                "gq jobs enqueue --queue batched --partitions 1 --batch rows <<< {\"id\": \"long\", \"payload\": \"done\"}");
        try (QueueConsumer worker = client.queueConsumer("batched").build()) {
            worker.acknowledge(take(worker, 1).get(0), LONG_RESULT).join();
        }
        shell.ok(
                "gq jobs enqueue --queue batched --batch rows <<< {\"id\": \"open\", \"payload\": \"open\"}"
                        + "\\n{\"id\": \"delayed\", \"payload\": \"late\", \"delay_ms\": 86400000}",
                "gq jobs batch seal rows --queue batched --type report",
                "gq schedule create batched sync --name sync --job-type sync --every 30d --skip-if-open",
                "gq schedule fire batched --name sync",
                "gq schedule fire batched --name sync");
    }

    /** Leaves a tiered topic with evicted records, and a backfill queue that has settled the first of them and ends before the last. */
    private void storeHistory() {
        shell.ok("gq-admin create-topic history --partitions 1 --config tiered=true --config segment_bytes=64KB"
                + " --config local_retention_bytes=1 --config compression_type=none");
        try (Producer producer = client.producer().build()) {
            for (int i = 0; i < HISTORY.size(); i++) {
                producer.sendAndWait(
                        ProducerRecord.ofText("history", HISTORY.get(i)).at(1_000L * (i + 1)));
            }
        }
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(shell.ok("gq-admin describe-topic history -o json"))
                        .containsPattern("\"local_start_offset\":[1-9]"));
        shell.ok("gq-admin create-queue backfill --topic history --to-time " + Instant.ofEpochSecond(4));
        try (QueueConsumer worker = client.queueConsumer("backfill").prefetch(0).build()) {
            worker.acknowledge(take(worker, 1).get(0)).join();
        }
    }

    /** Creates a topic with a record. If the broker is killed soon afterwards, only its write-ahead log has them. */
    void storeJournaled() {
        client.admin().createTopic(new NewTopic("journaled", 1, 1, Map.of("compression_type", "none")));
        try (Producer producer = client.producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("journaled", JOURNALED));
        }
    }

    /** Adds so many entries to each Raft group that it takes a checkpoint. */
    void addEntries(int count) {
        try (Producer producer = client.producer().build()) {
            for (int i = 0; i < count; i++) {
                for (String topic : topics(level)) {
                    if (!topic.endsWith("-dead")) {
                        producer.sendAndWait(ProducerRecord.ofText(topic, FILLER + i, FILLER));
                    }
                }
                client.groups().setCommitted(FILLER, Map.of(new TopicPartition("logs", 0), new CommittedOffset(i, "")));
                client.admin().alterTopic("logs", Map.of("segment_ms", Integer.toString(86_400_000 + i)), List.of());
            }
        }
    }

    static GqClient connect(String bootstrap, int level) {
        GqClient.Builder builder = GqClient.builder().bootstrap(bootstrap);
        return (level < 3 ? builder : builder.credentials(Credentials.password("admin", PASSWORD))).build();
    }

    private static List<QueueRecord> take(QueueConsumer worker, int count) {
        List<QueueRecord> taken = new ArrayList<>();
        await().atMost(PATIENCE).until(() -> {
            taken.addAll(worker.poll(Duration.ofSeconds(1), count - taken.size()));
            return taken.size() == count;
        });
        return taken;
    }
}
