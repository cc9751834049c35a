package io.gq.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.partition.machine.LeadershipListener;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.command.CommandCodec;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A feature reaches a partition's log and its leadership only through the shared classes. */
@Tag("slow")
class LeaderRulesTest {

    @Test
    void shouldProposeOnlyThroughTheLeaderContextOrTheAppender() {
        assertThat(callers(ReplicatedGroup.class, "propose"))
                .as("the controller's client proposes to the controller's group")
                .containsOnly("LeaderContext", "AppendPipeline", "ControllerClient");
    }

    @Test
    void shouldEncodeCommandsOnlyWhereTheyAreProposed() {
        assertThat(Stream.concat(callers(CommandCodec.class, "encode"), callers(CommandCodec.class, "encodePadded")))
                .containsOnly("CommandCodec", "LeaderContext", "ProposedEntry");
    }

    @Test
    void shouldFollowLeadershipOnlyInLedPartitionsAndTheAppender() {
        assertThat(callers(PartitionStateMachine.class, "onLeadership"))
                .containsOnly("HostedPartition", "AppendPipeline");
        assertThat(product()
                        .filter(type -> !type.isInterface() && type.isAssignableTo(LeadershipListener.class))
                        .map(LeaderRulesTest::sourceName))
                .containsOnly("LedPartitions", "AppendPipeline");
    }

    /** Includes method references, and calls through a subtype. */
    private static Stream<String> callers(Class<?> owner, String method) {
        return product()
                .filter(type -> type.getCodeUnitAccessesFromSelf().stream()
                        .anyMatch(access -> access.getName().equals(method)
                                && access.getTargetOwner().isAssignableTo(owner)))
                .map(LeaderRulesTest::sourceName);
    }

    private static Stream<JavaClass> product() {
        return Code.MAIN.stream()
                .filter(type ->
                        Stream.of("io.gq.partition", "io.gq.broker").anyMatch(type.getPackageName()::startsWith));
    }

    private static String sourceName(JavaClass type) {
        return type.getEnclosingClass().map(LeaderRulesTest::sourceName).orElse(type.getSimpleName());
    }
}
