package io.gq.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class DefaultPortsTest {

    /** The third broker's Kafka listener. */
    private static final int PORT_MAX = 19_094;

    /** From here on, Linux assigns ports to outgoing connections, and one of those would keep a broker from starting. */
    private static final int EPHEMERAL_PORT_MIN = 32_768;

    @ParameterizedTest
    @ValueSource(
            classes = {
                Compare.class,
                CompareDrill.class,
                CompareFollowerReads.class,
                CompareKafkaTools.class,
                CompareOverload.class,
                CompareQueues.class,
                CompareScale.class
            })
    void shouldListenBelowTheEphemeralPorts(Class<?> command) {
        int offset = new CommandLine(command)
                .getCommandSpec()
                .findOption("--port-offset")
                .getValue();

        assertThat(PORT_MAX + offset).isLessThan(EPHEMERAL_PORT_MIN);
    }
}
