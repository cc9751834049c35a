package io.gq.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FailuresTest {

    private static String describe(Throwable failure) {
        return Failures.describe(Failures.chain(failure));
    }

    @Test
    void shouldKeepBothEndsOfALongTrace() {
        Throwable failure = new IllegalStateException("first\n  second");
        failure.setStackTrace(IntStream.range(0, 1_000)
                .mapToObj(line -> new StackTraceElement("shop.Deep", "call", "Deep.java", line + 1))
                .toArray(StackTraceElement[]::new));

        assertThat(describe(failure))
                .hasSizeLessThanOrEqualTo(4_000)
                .startsWith("IllegalStateException: first second\n\tat shop.Deep.call(Deep.java:1)\n")
                .contains(" more\n")
                .endsWith("(Deep.java:1000)");
    }

    @Test
    void shouldKeepTheRootOfManyLongCauses() {
        Throwable failure = new ArithmeticException("the root " + "😀".repeat(100_000));
        for (int i = 0; i < 50; i++) {
            failure = new RuntimeException("x".repeat(10_000), failure);
        }

        assertThat(describe(failure))
                .hasSizeLessThanOrEqualTo(4_000)
                .startsWith("RuntimeException: xxx")
                .contains("Caused by: ArithmeticException: the root", "😀...");
    }

    @Test
    void shouldDescribeCausesThatFormACycle() {
        Throwable first = new RuntimeException("first");
        first.initCause(new RuntimeException("second", first));

        assertThat(describe(first)).containsOnlyOnce("first").containsOnlyOnce("second");
    }
}
