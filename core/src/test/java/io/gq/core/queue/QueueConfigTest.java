package io.gq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QueueConfigTest {

    private static final Map<String, String> IMMEDIATE = Map.of("redelivery", "immediate");

    @Test
    void shouldStoreOnlyWhatDiffersFromTheDefault() {
        QueuePolicy policy = QueuePolicy.DEFAULT
                .withConfig(IMMEDIATE)
                .withConfig(Map.of())
                .withHold(Duration.ZERO)
                .validated();

        assertThat(policy.config()).isEqualTo(IMMEDIATE);
        assertThat(QueueConfig.redeliversImmediately(policy.config())).isTrue();
        assertThat(policy.withConfig(QueueConfig.withDefaults(Map.of()))).isEqualTo(QueuePolicy.DEFAULT);
    }

    @Test
    void shouldCarryAnUnknownSettingButRejectItFromAUser() {
        QueuePolicy policy = QueuePolicy.DEFAULT.withConfig(Map.of("colour", "red"));

        assertThat(policy.config()).containsOnlyKeys("colour");
        assertThatThrownBy(policy::validated)
                .hasMessageContaining("config: 'colour' (expected: attempts or dead_letters or redelivery)");
    }

    @Test
    void shouldNameTheValuesOfASetting() {
        assertThatThrownBy(() -> QueueConfig.check("redelivery", "x".repeat(1_000)))
                .hasMessageContaining("redelivery: '" + "x".repeat(64) + "...' (expected: backoff or immediate)");
    }

    @Test
    void shouldListEverySettingWithItsDefaultInTheHelp() {
        QueueConfig.withDefaults(Map.of())
                .forEach((name, value) -> assertThat(QueueConfig.HELP).contains(name + "=" + value));
    }
}
