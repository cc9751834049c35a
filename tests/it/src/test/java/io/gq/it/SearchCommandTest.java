package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.OnTerminal;
import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.admin.NewTopic;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code gq search}. */
@Tag("cluster")
@SharedCluster
class SearchCommandTest {

    private static final long START_MS = 1_700_000_000_000L;

    private static String[] words(ClusterFixture cluster, String options) {
        return ("search " + options + " --bootstrap " + cluster.bootstrap()).split(" ", -1);
    }

    private static Tool.Run search(ClusterFixture cluster, String options) {
        Tool.Run run = Tool.GQ.run(words(cluster, options));
        assertThat(run.exit()).as(run.err()).isZero();
        return run;
    }

    private static List<String> values(ClusterFixture cluster, String options) {
        return search(cluster, options + " --format %v\\n").out().lines().toList();
    }

    @Test
    void shouldFindRecordsByTextKeyTimeAndPosition(ClusterFixture cluster) {
        try (GqClient client = cluster.connect();
                Producer producer = client.producer().build()) {
            client.admin().createTopic(NewTopic.of("searched", 3, 0));
            for (int i = 0; i < 30_000; i++) {
                var unused = producer.send(ProducerRecord.ofText("searched", "k" + i % 1000, "Value-" + i + ".")
                        .toPartition(i % 2)
                        .at(START_MS + i));
            }
            producer.send(ProducerRecord.ofText("searched", "late")
                            .header("trace", "abc")
                            .toPartition(1)
                            .at(START_MS + 5))
                    .join();
        }

        assertThat(search(cluster, "searched --text value-29999.").out()).isEqualTo("1\t14999\tk999\tValue-29999.\n");
        assertThat(search(cluster, "searched --text ABC -o json").out())
                .contains("\"offset\":15000", "\"value\":\"late\"");
        assertThat(values(cluster, "searched --key k7")).hasSize(30).startsWith("Value-7.", "Value-1007.");
        assertThat(values(cluster, "searched --key k7 --partition 0")).isEmpty();
        assertThat(values(cluster, "searched --partition 0 --offset 14999")).containsExactly("Value-29998.");
        assertThat(values(cluster, "searched --newest --max 3"))
                .containsExactly("Value-29999.", "Value-29998.", "Value-29997.");
        assertThat(values(cluster, "searched --from-time " + (START_MS + 4) + " --to-time " + (START_MS + 6)))
                .containsExactlyInAnyOrder("Value-4.", "Value-5.", "late");
        assertThat(values(cluster, "searched --all")).hasSize(30_001);
        assertThat(search(cluster, "searched --from-time -1m").err()).contains("No record matches.");
        assertThat(search(cluster, "searched --key k7 --max 30").err()).isEmpty();
        assertThat(search(cluster, "searched --key k7 --max 29").err()).contains("There are more matches");
        assertThat(OnTerminal.run(Tool.GQ, "", () -> {}, words(cluster, "searched --text none"))
                        .err())
                .contains("searched ");
        assertThat(Tool.GQ.run(words(cluster, "searched --partition 3")).err()).contains("(expected: 0 to 2)");
        assertThat(Tool.GQ.run(words(cluster, "unsearched")).exit()).isEqualTo(3);
    }

    @Test
    void shouldOmitAbortedRecordsAndEndAtAnOpenTransaction(ClusterFixture cluster) {
        try (GqClient client = cluster.connect();
                TransactionalProducer producer = client.producer()
                        .transactionTimeout(Duration.ofMinutes(10))
                        .buildTransactional("searching")) {
            client.admin().createTopic(NewTopic.of("search-ledger", 1, 0));
            producer.begin();
            producer.send(ProducerRecord.ofText("search-ledger", "committed")).join();
            producer.commit();
            producer.begin();
            producer.send(ProducerRecord.ofText("search-ledger", "aborted")).join();
            producer.abort();
            producer.begin();
            producer.send(ProducerRecord.ofText("search-ledger", "open")).join();

            Tool.Run run = search(cluster, "search-ledger --format %v\\n");

            assertThat(run.out()).isEqualTo("committed\n");
            assertThat(run.err()).contains("behind an open transaction were not searched in search-ledger-0");
            producer.abort();
        }
    }
}
