package io.gq.simulation;

import static io.gq.simulation.Scene.simulate;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.service.TopicService;
import io.gq.proto.v1.PartitionInfo;
import io.gq.simulation.network.Link;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slow brokers keep their leaders, and still replace a dead one with one election for each of its partitions. */
final class OverloadTest {
    private static final String TOPIC = "many";
    private static final int PARTITIONS = 90;
    private static final long TASK_NANOS = Duration.ofMillis(2).toNanos();

    private record Leader(int node, long term) {}

    @ParameterizedTest
    @ValueSource(ints = {6, 60})
    void shouldHoldNoElectionAfterAPauseOfAllStarvedBrokers(int seconds) {
        simulate(scene -> {
            List<Leader> before = createTopic(scene);
            starve(scene, TASK_NANOS);

            scene.processes().forEach(process -> process.paused(true));
            scene.stage.pause(Duration.ofSeconds(seconds));
            scene.processes().forEach(process -> process.paused(false));
            scene.stage.pause(Duration.ofSeconds(20));
            starve(scene, 0);

            assertThat(leaders(scene)).isEqualTo(before);
        });
    }

    @Test
    void shouldHoldOneElectionForEachPartitionOfAFrozenBrokerWhileTheOthersAreStarved() {
        simulate(scene -> {
            List<Leader> before = createTopic(scene);
            starve(scene, TASK_NANOS);

            scene.processes().get(2).paused(true);
            scene.stage.pause(Duration.ofSeconds(30));
            starve(scene, 0);

            assertOnlyTheThirdWasReplaced(before, leaders(scene));
        });
    }

    @Test
    void shouldReplaceABrokerThatIsCutOffWithinASecond() {
        simulate(scene -> {
            List<Leader> before = createTopic(scene);

            scene.links(3).forEach(Link::cut);
            scene.stage.pause(Duration.ofSeconds(1));

            assertOnlyTheThirdWasReplaced(before, leaders(scene));
        });
    }

    private static void assertOnlyTheThirdWasReplaced(List<Leader> before, List<Leader> after) {
        assertThat(before).anyMatch(leader -> leader.node() == 3);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            Leader former = before.get(partition);
            long nextTerm = former.term() + 1;
            assertThat(after.get(partition))
                    .as("partition %d", partition)
                    .isIn(
                            former.node() == 3
                                    ? List.of(new Leader(1, nextTerm), new Leader(2, nextTerm))
                                    : List.of(former));
        }
    }

    private static List<Leader> createTopic(Scene scene) {
        var topic = new TopicService.NewTopic(TOPIC, PARTITIONS, 3, Map.of());
        var unused = scene.service(1, all -> all.topics().create(Scene.ADMIN, topic, Scene.TIMEOUT));
        scene.stage.pause(Duration.ofSeconds(10));
        return leaders(scene);
    }

    private static void starve(Scene scene, long taskNanos) {
        scene.processes().forEach(process -> process.starve(taskNanos));
        scene.stage.pause(Duration.ofSeconds(3));
    }

    private static List<Leader> leaders(Scene scene) {
        List<PartitionInfo> partitions = scene.router.lookUp(1, TOPIC).getPartitionsList();
        assertThat(partitions).hasSize(PARTITIONS).allMatch(partition -> partition.getLeader() > 0);
        return partitions.stream()
                .map(partition -> new Leader(partition.getLeader(), partition.getLeaderTerm()))
                .toList();
    }
}
