package io.gq.client.producer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.fake.FakeCluster;
import io.gq.client.internal.Errors;
import io.gq.core.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Shared by the tests that run a producer against a {@link FakeCluster}. */
final class ProducerFixtures {

    static final TopicPartition TP = new TopicPartition("t", 0);

    private ProducerFixtures() {}

    /** A client that does not mistake a slow response for a lost one. */
    static GqClient patientClient(FakeCluster cluster) {
        return GqClient.builder()
                .bootstrap(cluster.bootstrap())
                .requestTimeout(Duration.ofSeconds(20))
                .build();
    }

    static List<String> log(FakeCluster cluster) {
        return cluster.log(TP).stream().map(r -> text(r.value())).toList();
    }

    static String text(@Nullable ByteBuffer bytes) {
        return UTF_8.decode(Objects.requireNonNull(bytes).duplicate()).toString();
    }

    static List<String> values(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "v" + i).toList();
    }

    static GqException failure(CompletableFuture<RecordMetadata> future) {
        Throwable thrown = catchThrowable(future::join);
        assertThat(thrown).as("a failure").isNotNull();
        return (GqException) Errors.unwrap(thrown);
    }
}
