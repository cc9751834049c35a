package io.gq.broker.config;

import io.gq.core.NearestName;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Puts the settings together: defaults, then the file, then the environment, then flags; the later wins. Everything wrong is
 * reported at once. An option has one name in three spellings: {@code storage.flusher_threads} in the file and in {@code --set},
 * {@code GQ_STORAGE_FLUSHER_THREADS} in the environment. An unknown name is refused in the file and in flags, which were written for
 * the broker; the environment is everybody's, so there it is only warned of.
 */
public final class ConfigLoader {

    private static final String PREFIX = "GQ_";

    /** Variables of that prefix which are no settings: those of the launcher, the tools and the scripts. */
    private static final Set<String> NOT_SETTINGS = Set.of(
            ContainerDefaults.HOST_VARIABLE,
            "GQ_CONFIG",
            "GQ_HEAP",
            "GQ_HOME",
            "GQ_HTTP_URL",
            "GQ_JAVA_OPTS",
            "GQ_JIT",
            "GQ_BOOTSTRAP",
            "GQ_PROFILE",
            "GQ_PROFILES_FILE",
            "GQ_USER",
            "GQ_PASSWORD_FILE",
            "GQ_TOKEN",
            "GQ_TLS_CA",
            "GQ_TLS_CERT",
            "GQ_TLS_KEY");

    /** What Kubernetes tells every pod of a service whose name begins with gq: {@code GQ_SERVICE_HOST}, {@code GQ_PORT_9092_TCP_ADDR}. */
    private static final Pattern SERVICE_LINK = Pattern.compile(
            "GQ_(.*_)?(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT(_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)");

    private final List<Problem> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, String> keysByVariable = new HashMap<>();
    private final Set<String> known;

    private ConfigLoader() {
        Settings defaults = new Settings(Map.of());
        Options.bind(defaults);
        known = defaults.asked().keySet();
        known.forEach(key -> keysByVariable.put(variable(key), key));
    }

    /**
     * @param settings every option in the order of the table, with its value and origin
     * @param warnings what a person should look at, though the settings can be used
     */
    public record Loaded(BrokerConfig config, List<EffectiveSetting> settings, List<String> warnings) {

        public Loaded {
            settings = List.copyOf(settings);
            warnings = List.copyOf(warnings);
        }

        /** One line an option: key, value, origin. */
        public String print() {
            StringBuilder text = new StringBuilder();
            for (EffectiveSetting s : settings) {
                text.append(String.format(Locale.ROOT, "%-40s %-28s # %s%n", s.key(), quoted(s.value()), s.origin()));
            }
            return text.toString();
        }

        private static String quoted(String value) {
            return value.isEmpty() ? "''" : value;
        }
    }

    /**
     * @param environment of the process
     * @throws InvalidConfigException with everything that is wrong
     * @throws io.gq.core.BrokerException with INVALID_CONFIG where the file is no readable YAML
     */
    public static Loaded load(BrokerFlags flags, Map<String, String> environment) {
        return new ConfigLoader().merge(flags, environment);
    }

    /** The environment variable of an option. */
    public static String variable(String key) {
        return PREFIX + key.toUpperCase(Locale.ROOT).replace('.', '_');
    }

    private Loaded merge(BrokerFlags flags, Map<String, String> environment) {
        Map<String, RawValue> given = new LinkedHashMap<>();
        Optional<Path> file = flags.config()
                .or(() -> Optional.ofNullable(environment.get("GQ_CONFIG"))
                        .filter(f -> !f.isEmpty())
                        .map(Path::of));
        file.ifPresent(f -> given.putAll(YamlSettings.read(f)));
        given.putAll(fromEnvironment(environment));
        given.putAll(fromFlags(flags));
        ContainerDefaults.fill(given, environment);

        Settings settings = new Settings(given);
        BrokerConfig config = Options.bind(settings);
        given.forEach((key, value) -> {
            if (!settings.asked().containsKey(key)) {
                problems.add(unknown(key, value));
            }
        });
        problems.addAll(settings.problems());
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(List.copyOf(new LinkedHashSet<>(problems)));
        }
        if (given.containsKey("listeners.kafka.bind") && !given.containsKey("listeners.kafka.api")) {
            warnings.add(
                    "the listener named kafka serves gRPC; set listeners.kafka.api to kafka if it is meant for Kafka clients");
        }
        return new Loaded(config, List.copyOf(settings.asked().values()), warnings);
    }

    private Map<String, RawValue> fromEnvironment(Map<String, String> environment) {
        Map<String, RawValue> values = new LinkedHashMap<>();
        new TreeMap<>(environment).forEach((name, value) -> {
            if (!name.startsWith(PREFIX)
                    || NOT_SETTINGS.contains(name)
                    || SERVICE_LINK.matcher(name).matches()) {
                return;
            }
            RawValue raw = new RawValue(value, "environment " + name);
            String key = keysByVariable.get(name);
            if (key != null) {
                values.put(key, raw);
                return;
            }
            ListenerKey.parseEnvironment(name.substring(PREFIX.length()))
                    .ifPresentOrElse(
                            k -> values.put(k.key(), raw),
                            () -> warnings.add("ignoring unknown environment variable " + name
                                    + "; the closest setting is " + nearest(name, ConfigLoader::variable)));
        });
        return values;
    }

    private Map<String, RawValue> fromFlags(BrokerFlags flags) {
        Map<String, RawValue> values = new LinkedHashMap<>();
        for (String assignment : flags.set()) {
            int equals = assignment.indexOf('=');
            if (equals < 1) {
                problems.add(new Problem("--set", assignment, "key=value", "flag"));
            } else {
                values.put(
                        assignment.substring(0, equals).trim(),
                        new RawValue(assignment.substring(equals + 1), "flag --set"));
            }
        }
        flags.nodeId().ifPresent(id -> values.put("node_id", new RawValue(id, "flag --node-id")));
        flags.dataDir().ifPresent(dir -> values.put("data_dir", new RawValue(dir, "flag --data-dir")));
        return values;
    }

    private Problem unknown(String key, RawValue value) {
        String expected =
                "a known option; the nearest is " + nearest(key, k -> k) + "; configs/broker.yaml lists them all";
        return new Problem(key, LiveConfig.shown(key, value.text()), expected, value.origin());
    }

    /**
     * The option somebody probably meant, or those. Its section may have been left out, so the last part of a key counts as a name too.
     *
     * @param spelling of a key, in the place where the name was given
     */
    private String nearest(String name, UnaryOperator<String> spelling) {
        Map<String, Set<String>> names = new HashMap<>();
        for (String key : known) {
            String last = key.substring(key.lastIndexOf('.') + 1);
            names.computeIfAbsent(spelling.apply(last), n -> new TreeSet<>()).add(spelling.apply(key));
        }
        known.forEach(key -> names.put(spelling.apply(key), Set.of(spelling.apply(key))));
        return NearestName.of(name, names.keySet())
                .map(found -> String.join(" or ", names.getOrDefault(found, Set.of())))
                .orElse("none");
    }
}
