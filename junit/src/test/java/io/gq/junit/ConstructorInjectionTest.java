package io.gq.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(GqExtension.class)
@Tag("node")
class ConstructorInjectionTest {

    private static final Set<Path> USED = new HashSet<>();

    private final GqBroker broker;

    ConstructorInjectionTest(GqBroker broker) {
        this.broker = broker;
    }

    @RepeatedTest(2)
    void shouldGiveEachTestItsOwnBroker(GqBroker parameter) {
        assertThat(parameter).isSameAs(broker);
        assertThat(USED.add(broker.home()))
                .as("no earlier test used this broker")
                .isTrue();
    }
}
