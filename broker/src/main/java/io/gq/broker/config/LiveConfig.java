package io.gq.broker.config;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NearestName;
import io.gq.core.service.ConfigService;
import io.gq.core.service.ConfigService.Change;
import io.gq.core.service.ConfigService.Setting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker's startup configuration plus the changes made at run time, which are validated by the same rules. Changes are not stored,
 * so that they work with a full disk or without a quorum, and so that a restart undoes a bad one. The exception is
 * {@code peer_identities}, which grants a broker's rights and must survive restarts, so it changes only in the file. Thread-safe.
 */
public final class LiveConfig {

    /** Every user of these settings must read them through {@link #current} or subscribe with {@link #onChange}. */
    public static final Set<String> DYNAMIC = Set.of(
            "append.linger_max",
            "balance.delay",
            "balance.enabled",
            "balance.interval",
            "balance.moves_max",
            "fetch.connection_bytes_max",
            "compaction.bytes_per_second",
            "compaction.key_map_bytes",
            "fetch.partition_bytes_max",
            "fetch.process_bytes_max",
            "fetch.response_bytes_max",
            "fetch.sendfile",
            "kafka.auto_create_topics",
            "logging.level",
            "logging.loggers",
            "moves.bytes_per_second",
            "moves.concurrent_max",
            "produce.connection_bytes_max",
            "produce.partition_bytes_max",
            "produce.process_bytes_max",
            "scaling.rebalance_on_join",
            "scaling.rereplicate_after",
            "scrub.bytes_per_second",
            "scrub.interval",
            "storage.disk_reserve_bytes",
            "storage.stored_bytes_max",
            "tiering.upload_bytes_per_second");

    private static final Logger LOG = LoggerFactory.getLogger(LiveConfig.class);
    private static final Pattern SECRET =
            Pattern.compile("(password|secret|token|credentials|key|key_file|credentials_file)$");
    private static final int ASSIGNMENT_CHARS_MAX = 4096;
    private static final String PEER_IDENTITIES = "peer_identities";

    private final Optional<Path> peersFile;
    private final List<BiConsumer<BrokerConfig, BrokerConfig>> listeners = new ArrayList<>();
    private GivenValues given;
    private Map<String, EffectiveSetting> configured;
    private volatile Map<String, RawValue> overrides = Map.of();
    private volatile BrokerConfig current;

    public LiveConfig(BrokerConfig config) {
        given = config.given();
        configured = effective(given);
        current = config;
        // Without names, brokers call each other anonymously until they restart. A pipe cannot be read twice.
        peersFile = given.fileOf(PEER_IDENTITIES)
                .filter(file -> !config.peerIdentities().isEmpty() && Files.isRegularFile(file));
    }

    /** Costs one volatile read. */
    public BrokerConfig current() {
        return current;
    }

    /** Returns the number of settings that a restart would revert. */
    public int overrideCount() {
        return overrides.size();
    }

    /** Calls the listener with a section's current value now, and with its new value after each change. */
    public synchronized <T> void onChange(Function<BrokerConfig, T> section, Consumer<T> listener) {
        listeners.add((before, after) -> {
            if (!section.apply(before).equals(section.apply(after))) {
                listener.accept(section.apply(after));
            }
        });
        listener.accept(section.apply(current));
    }

    /**
     * Applies all of a change or none of it, and returns every setting. May block.
     *
     * @throws BrokerException INVALID_CONFIG or RESTART_REQUIRED
     */
    public synchronized List<Setting> apply(String principal, Change change) {
        Map<String, RawValue> next = overridesAfter(change);
        if (!next.equals(overrides)) {
            BrokerConfig after = validate(given.overriddenBy(next));
            if (!change.validateOnly()) {
                LOG.warn(
                        "settings changed until restart principal={} set={} reset={}",
                        principal,
                        change.set(),
                        change.reset());
                overrides = next;
                publish(after);
            }
        }
        return configured.values().stream()
                .map(setting -> describe(setting, next.get(setting.key())))
                .toList();
    }

    /**
     * Reads {@code peer_identities} from the configuration file again, if it came from there. Blocks on the disk.
     *
     * @param check throws if a new list must not replace the one in use
     * @throws BrokerException INVALID_CONFIG if the file or the list is unusable, in which case nothing changes
     */
    public synchronized void reloadPeerIdentities(Consumer<List<String>> check) {
        if (peersFile.isEmpty()) {
            return;
        }
        RawValue found = YamlSettings.read(peersFile.get())
                .getOrDefault(PEER_IDENTITIES, new RawValue("", peersFile.get().toString()));
        GivenValues next = given.with(PEER_IDENTITIES, found);
        if (next.equals(given)) {
            return;
        }
        BrokerConfig after = validate(next.overriddenBy(overrides));
        if (after.peerIdentities().isEmpty()) {
            throw invalid("Emptying " + PEER_IDENTITIES + " needs a restart.");
        }
        check.accept(after.peerIdentities());
        given = next;
        configured = effective(next);
        publish(after);
    }

    private static BrokerConfig validate(Settings settings) {
        BrokerConfig config = Options.bind(settings);
        if (!settings.problems().isEmpty()) {
            throw new InvalidConfigException(
                    settings.problems().stream().distinct().toList());
        }
        return config;
    }

    private void publish(BrokerConfig after) {
        BrokerConfig before = current;
        current = after;
        listeners.forEach(listener -> listener.accept(before, after));
    }

    private static Map<String, EffectiveSetting> effective(GivenValues values) {
        Settings settings = values.overriddenBy(Map.of());
        Options.bind(settings);
        return settings.asked();
    }

    private Map<String, RawValue> overridesAfter(Change change) {
        Map<String, RawValue> next = new HashMap<>(overrides);
        for (String key : change.reset()) {
            check(key, "");
            if (change.set().containsKey(key)) {
                throw invalid(key + " cannot be both set and reset.");
            }
            next.remove(key);
        }
        change.set().forEach((key, value) -> {
            check(key, value);
            next.put(key, new RawValue(value.trim(), ConfigService.RUNTIME_ORIGIN));
        });
        return next;
    }

    /** The messages omit the value, which may be a secret. */
    private void check(String key, String value) {
        if (key.length() + value.length() > ASSIGNMENT_CHARS_MAX
                || value.chars().anyMatch(Character::isISOControl)) {
            throw invalid("A setting must be one line of at most " + ASSIGNMENT_CHARS_MAX + " characters.");
        }
        if (DYNAMIC.contains(key)) {
            return;
        }
        if (isReloaded(key)) {
            throw invalid(
                    "Change " + key + " in each broker's configuration file. The broker reloads it without a restart.");
        }
        if (configured.containsKey(key) || ListenerKey.parse(key).isPresent()) {
            throw new BrokerException(ErrorCode.RESTART_REQUIRED, "Changing " + key + " needs a restart.");
        }
        throw invalid("There is no broker setting '" + key + "'; the closest is "
                + NearestName.of(key, configured.keySet()).orElseThrow() + ".");
    }

    private boolean isReloaded(String key) {
        return key.equals(PEER_IDENTITIES) && peersFile.isPresent();
    }

    private Setting describe(EffectiveSetting setting, @Nullable RawValue override) {
        String key = setting.key();
        return new Setting(
                key,
                shown(key, override == null ? setting.value() : override.text()),
                override == null ? setting.origin() : override.origin(),
                shown(key, setting.value()),
                !DYNAMIC.contains(key) && !isReloaded(key));
    }

    static String shown(String key, String value) {
        return !value.isEmpty() && SECRET.matcher(key).find() ? "(hidden)" : value;
    }

    private static BrokerException invalid(String message) {
        return new BrokerException(ErrorCode.INVALID_CONFIG, message);
    }
}
