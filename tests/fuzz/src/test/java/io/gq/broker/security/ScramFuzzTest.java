package io.gq.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.ScramCredential;
import io.gq.core.security.ScramMechanism;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** SCRAM messages, which anonymous clients send: they are rejected, and never log anybody in. */
public final class ScramFuzzTest {

    private static final ScramCredential CREDENTIAL =
            new ScramCredential(ScramMechanism.SCRAM_SHA_256, new byte[1], 4096, new byte[32], new byte[32]);

    public static Map<String, byte[]> seeds() {
        return Map.of(
                "exchange/plain", ("n,,n=ann,r=abc\nc=biws,r=abcxyz,p=" + "A".repeat(43) + "=").getBytes(UTF_8),
                "exchange/extended", "y,a=ann,n=ann,r=abc,k=v\nc=eSxhPWFubiw=,r=abcabcxyz,k=v,p=AAAA".getBytes(UTF_8));
    }

    /** The first line is the client's first message, and the rest is its final one. */
    @FuzzTest
    void exchange(byte[] data) {
        String[] messages = (new String(data, StandardCharsets.ISO_8859_1) + "\n").split("\n", 2);
        try {
            ScramServer server =
                    new ScramServer(messages[0].getBytes(StandardCharsets.ISO_8859_1), "xyz", user -> CREDENTIAL);
            assertThat(server.verify(messages[1].stripTrailing().getBytes(StandardCharsets.ISO_8859_1)))
                    .isEmpty();
        } catch (BrokerException expected) {
            assertThat(expected.code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
        }
    }
}
