package io.gq.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.docs.Words;
import io.gq.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ports that claim_offset gives to a check are not those of another check, a server or a Java test. */
@EnabledOnOs(OS.LINUX)
class PortOffsetTest {

    private static final int LOWEST_PORT_OF_A_CLUSTER = 8_001;

    /** A script that holds its offset until it is closed. */
    private record Claim(Process script, int offset) implements AutoCloseable {

        static Claim take() throws IOException {
            Process script = new ProcessBuilder("bash", "-c", ". tools/lib.sh; claim_offset; echo $OFFSET; read -r")
                    .directory(Words.ROOT.toFile())
                    .redirectErrorStream(true)
                    .start();
            return new Claim(script, Integer.parseInt(script.inputReader().readLine()));
        }

        @Override
        public void close() {
            script.destroyForcibly().onExit().join();
        }
    }

    @Test
    void shouldGiveEachRunningScriptAnotherOffset() throws Exception {
        try (Claim first = Claim.take();
                Claim second = Claim.take()) {
            assertThat(second.offset()).isNotEqualTo(first.offset());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {9_092, 19_092})
    void shouldSkipAnOffsetAtWhichAServerListens(int port) throws Exception {
        ServerSocket server;
        try (Claim ended = Claim.take()) {
            server = new ServerSocket(port + ended.offset(), 1, InetAddress.getLoopbackAddress());
        }

        try (server;
                Claim next = Claim.take()) {
            assertThat(port + next.offset()).isNotEqualTo(server.getLocalPort());
        }
    }

    @Test
    void shouldKeepThePortsOfJavaTestsBelowEveryOffset() {
        assertThat(Ports.free()).isLessThan(LOWEST_PORT_OF_A_CLUSTER);
    }
}
