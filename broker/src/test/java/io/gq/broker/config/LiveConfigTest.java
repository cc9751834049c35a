package io.gq.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.service.ConfigService.Change;
import io.gq.core.service.ConfigService.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class LiveConfigTest {

    private static final String RATE = "scrub.bytes_per_second";
    private final LiveConfig live = load(RATE + "=4MB");

    @Test
    void shouldNotifyOnlyOfRealChangesAndResetToTheStartupValue() {
        List<String> rates = new ArrayList<>();
        live.onChange(
                BrokerConfig::scrub, scrub -> rates.add(scrub.bytesPerSecond().toString()));

        assertThat(set(Map.of(RATE, "8MB"))).contains(new Setting(RATE, "8MB", "set-config", "4MB", false));
        set(Map.of(RATE, "8MB", "balance.enabled", "false"));
        live.apply("test", new Change(Map.of(RATE, "1GB"), Set.of(), true));

        assertThat(live.apply("test", new Change(Map.of(), Set.of(RATE), false)))
                .contains(new Setting(RATE, "4MB", "flag --set", "4MB", false));
        assertThat(rates).containsExactly("4MB", "8MB", "4MB");
        assertThat(live.current().balance().enabled()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "node_id, 2, needs a restart",
        "listeners.extra.bind, 127.0.0.1:1, needs a restart",
        "loging.level, debug, closest is logging.level",
        "logging.level, loud, one of trace",
        "logging.loggers, io.gq, LOGGER=LEVEL",
        "produce.process_bytes_max, 64KB, at least max_message_size",
        "storage.stored_bytes_max, 1MB, at least twice"
    })
    void shouldApplyNoPartOfARejectedChange(String key, String value, String message) {
        BrokerConfig before = live.current();
        assertThatThrownBy(() -> set(Map.of(RATE, "8MB", key, value))).hasMessageContaining(message);
        assertThat(live.current()).isSameAs(before);
        assertThat(live.overrideCount()).isZero();
    }

    @Test
    void shouldRejectLongAndMultilineValues() {
        assertThatThrownBy(() -> set(Map.of("logging.loggers", "a=info,".repeat(6000))))
                .hasMessageContaining("at most 4096");
        assertThatThrownBy(() -> set(Map.of("logging.loggers", "a=info,\nb=info")))
                .hasMessageContaining("one line");
    }

    @Test
    void shouldKnowEveryDynamicKey() {
        assertThat(set(Map.of()))
                .filteredOn(s -> !s.needsRestart())
                .extracting(Setting::key)
                .hasSameElementsAs(LiveConfig.DYNAMIC);
    }

    @Test
    void shouldHideSecrets(@TempDir Path dir) throws IOException {
        String key = "listeners.grpc.tls.key_file";
        LiveConfig withKey = load(key + "=" + Files.createFile(dir.resolve("classified.pem")));
        assertThat(withKey.apply("test", new Change(Map.of(), Set.of(), true)).toString())
                .contains("(hidden)")
                .doesNotContain("classified");
        assertThatThrownBy(() -> set(Map.of(key, "classified"))).hasMessageNotContaining("classified");
    }

    @Test
    void shouldChangeAndRestoreTheLevelOfALogger() {
        Logger logger = LoggerFactory.getLogger("io.gq.sample.Component");
        live.onChange(BrokerConfig::logging, new LogLevels(LoggingConfig.Level.INFO)::apply);
        set(Map.of("logging.loggers", "io.gq.sample=trace"));
        assertThat(logger.isTraceEnabled()).isTrue();
        set(Map.of("logging.loggers", ""));
        assertThat(logger.isTraceEnabled()).isFalse();
    }

    private List<Setting> set(Map<String, String> values) {
        return live.apply("test", new Change(values, Set.of(), false));
    }

    private static LiveConfig load(String assignment) {
        return new LiveConfig(
                ConfigLoader.load(TestFlags.of("--set", assignment), Map.of()).config());
    }
}
