package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.Feature;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.FetchedPartition;
import io.gq.proto.v1.FinalizeUpgradeRequest;
import io.gq.proto.v1.FinalizeUpgradeResponse;
import io.gq.proto.v1.ProduceResponse;
import io.gq.proto.v1.ReadLevel;
import io.gq.proto.v1.TopicInfo;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a release stored opens whole and goes on; {@code resources/stored/make.sh} makes such a data directory. */
@Tag("node")
class StoredByReleaseTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    @ParameterizedTest
    @CsvSource({"93deac0, 1", "66f4fc9, 2", "2bf32ae, 3", "3e45dd6, 4"})
    void shouldReadEveryRecordGoOnWithItsProducersAndFinalizeTheUpgrade(String release, int level) throws IOException {
        try (ClusterFixture cluster = ClusterFixture.named("stored-" + release)
                // its producers have been silent for long
                .set("storage.cleanup_interval", "1h")
                .nodes(1)
                .build()) {
            Path home = cluster.dir().resolve("node-1");
            unpack("/stored/" + release + ".zip", home);
            cluster.startAll();
            try (RawClient client = new RawClient(cluster.node(1).address())) {
                List<Path> read;
                try (Stream<Path> files = Files.list(home.resolve("read"))) {
                    read = files.sorted().toList();
                }
                assertThat(client.metadata().getTopicsList())
                        .extracting(TopicInfo::getName)
                        .containsExactlyInAnyOrderElementsOf(read.stream()
                                .map(file -> file.getFileName().toString())
                                .toList());
                for (Path topic : read) {
                    assertThat(rows(client, topic.getFileName().toString()))
                            .as("topic %s", topic.getFileName())
                            .containsExactlyInAnyOrderElementsOf(Files.readAllLines(topic));
                }
                goOn(client, "none");
                goOn(client, "replicated");
                finalizeUpgrade(client, level, cluster.node(1).dataDir().resolve("gq.meta"));
            }
        }
    }

    /** As the release's {@code gq consume --format '%p %o %k %v\n'} printed them. */
    private static List<String> rows(RawClient client, String topic) {
        List<String> rows = new ArrayList<>();
        for (int partition = 0; partition < client.topic(topic).getPartitionsCount(); partition++) {
            for (RawClient.Row row :
                    client.dump(topic, partition, ReadLevel.READ_LEVEL_LEADER).rows()) {
                rows.add(partition + " " + row.offset() + " " + text(row.key()) + " " + text(row.value()));
            }
        }
        return rows;
    }

    /** The producer that wrote last repeats its last batch, and then sends the next one. */
    private static void goOn(RawClient client, String topic) {
        long end = client.latest(topic, 0, ReadLevel.READ_LEVEL_LEADER).getOffset();
        FetchedPartition fetched = client.fetch(topic, 0, end - 1, ReadLevel.READ_LEVEL_LEADER);
        RecordBatch last = RecordBatches.in(fetched.getBatches().asReadOnlyByteBuffer())
                .iterator()
                .next();
        assertThat(last.hasProducerId()).isTrue();

        ProduceResponse again = client.produce(topic, 0, fetched.getBatches().asReadOnlyByteBuffer(), TIMEOUT);
        assertThat(again.getDuplicate()).as("%s: %s", topic, again).isTrue();
        assertThat(again.getBaseOffset()).isEqualTo(last.baseOffset());

        RecordBatchBuilder next = new RecordBatchBuilder(Compression.NONE, 256)
                .producer(last.producerId(), last.producerEpoch(), last.baseSequence() + last.recordsCount());
        next.append(last.maxTimestamp(), null, ByteBuffer.wrap(Topics.bytes("next")), List.of());
        ProduceResponse appended = client.produce(topic, 0, next.build(), TIMEOUT);
        assertThat(appended.hasError()).as("%s: %s", topic, appended).isFalse();
        assertThat(appended.getBaseOffset()).isEqualTo(end);
    }

    private static void finalizeUpgrade(RawClient client, int level, Path meta) throws IOException {
        String stored = Files.readString(meta);
        assertThat(client.hello().getFeatureLevel()).isEqualTo(level);
        assertThat(stored).startsWith("gq-data-directory " + Math.min(level, 2) + "\n");
        FinalizeUpgradeRequest request = FinalizeUpgradeRequest.getDefaultInstance();

        FinalizeUpgradeResponse plan = client.admin()
                .finalizeUpgrade(request.toBuilder().setValidateOnly(true).build());
        assertThat(plan.hasError()).as("%s", plan).isFalse();
        assertThat(plan.getFeatureLevel()).isEqualTo(level);
        assertThat(plan.getBrokersList())
                .singleElement()
                .satisfies(broker -> assertThat(broker.getFeatureLevel()).isEqualTo(Feature.LEVEL_KNOWN));
        assertThat(meta).hasContent(stored);

        assertThat(client.admin().finalizeUpgrade(request).getFeatureLevel()).isEqualTo(Feature.LEVEL_KNOWN);
        assertThat(client.admin().finalizeUpgrade(request).getFeatureLevel()).isEqualTo(Feature.LEVEL_KNOWN);
        assertThat(client.hello().getFeatureLevel()).isEqualTo(Feature.LEVEL_KNOWN);
        assertThat(meta).content().startsWith("gq-data-directory 2\n").isNotEqualTo(stored);
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null
                ? ""
                : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }

    private static void unpack(String resource, Path target) throws IOException {
        try (InputStream in =
                        Objects.requireNonNull(StoredByReleaseTest.class.getResourceAsStream(resource), resource);
                ZipInputStream zip = new ZipInputStream(in)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = target.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.createDirectories(Objects.requireNonNull(file.getParent()));
                    Files.copy(zip, file);
                }
            }
        }
    }
}
