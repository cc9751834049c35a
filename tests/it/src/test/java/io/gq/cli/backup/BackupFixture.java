package io.gq.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.Tool;
import io.gq.cli.store.extent.BackupExtentCursor;
import io.gq.cli.store.extent.BackupExtentWriter;
import io.gq.cli.store.extent.ObjectReader;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ManifestCodec;
import io.gq.client.GqClient;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.objects.ObjectStore;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Backs a cluster up to a directory, restores from it and reads its manifests. */
record BackupFixture(ClusterFixture cluster, GqClient client, Path directory, ObjectStore store) {

    static final Duration LONG = Duration.ofSeconds(90);

    static final BackupExtentWriter.Limits SMALL_PAGES = new BackupExtentWriter.Limits(2, 2);

    void send(String topic, String... values) {
        try (Producer producer = client.producer().build()) {
            Stream.of(values).forEach(value -> producer.sendAndWait(ProducerRecord.ofText(topic, value)));
        }
    }

    String consume(String topic) {
        return output(
                new AdminTool(cluster).gq("consume", topic, "--from-beginning", "--exit-at-end", "--timeout", "60s"));
    }

    String backUp(String... options) {
        return admin(Stream.concat(Stream.of("backup", "--to", directory.toString(), "-o", "json"), Stream.of(options))
                .toArray(String[]::new));
    }

    String restore(String... options) {
        return admin(Stream.concat(
                        Stream.of("restore", "--from", directory.toString(), "--timeout", "60s"), Stream.of(options))
                .toArray(String[]::new));
    }

    String admin(String... arguments) {
        return output(new AdminTool(cluster).run(arguments));
    }

    static String output(Tool.Run run) {
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out();
    }

    Manifest manifest(long point) throws IOException {
        String name = BackupLayout.manifest(point);
        return ManifestCodec.decode(name, store.get(name).orElseThrow());
    }

    Manifest.Partition partition(long point, String topic) throws IOException {
        return manifest(point).topics().stream()
                .filter(each -> each.name().equals(topic))
                .findFirst()
                .orElseThrow()
                .partitions()
                .get(0);
    }

    List<BackupExtent> data(long point, String topic) throws IOException {
        List<BackupExtent> data = new ArrayList<>();
        BackupExtentCursor cursor = new BackupExtentCursor(
                ObjectReader.of(store), partition(point, topic).records());
        for (BackupExtent extent = cursor.nextData(); extent != null; extent = cursor.nextData()) {
            data.add(extent);
        }
        return data;
    }

    String firstObject(long point) throws IOException {
        return data(point, manifest(point).topics().get(0).name())
                .get(0)
                .object()
                .name();
    }
}
