package io.gq.chaos;

import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** How a run can differ from three open brokers under the standard workloads. */
enum RunOption {
    SECURE("TLS and enforced security, on loopback; users, tokens and ACLs change all the time"),
    SETTINGS("settings of a topic and the brokers change all the time"),
    CHECKPOINTS("the controller takes a checkpoint every 100 entries; includes settings"),
    FIVE_BROKERS("five brokers, of which three are the controller's voters"),
    FOUR_LOOPS("each broker has four event loops, as on a machine with eight cores"),
    IDLE("the load stops before each fault, until the partitions' logs no longer grow"),
    ROUTES("a route copies records to two topics, and is paused, resumed and altered"),
    HALF_MESSAGES("half messages are committed, rolled back or left to the checks"),
    KAFKA_TRANSACTIONS("Kafka's transactional producer, with a read_committed consumer and a copying loop"),
    AMQP("RabbitMQ's Java client publishes with confirms and consumes, through any broker"),
    BACKUP("backups are taken during the faults, and two are restored and compared at the end"),
    TIERED("the topics are evicted to an object store within seconds: a directory, or a bucket on loopback with --s3"),
    SHORT_LIVED("clients connect and leave: REST, the console, job batches, a schedule and a share group"),
    RESOURCES("heap, native memory, threads and files must stay level, under a lighter load and one fault per minute"),
    LEAN("omits groups, queues, jobs, delays and compaction, to leave the processors to the other options");

    /** These faults assume that every group has a replica on every broker. */
    private static final Set<FaultKind> THREE_BROKERS =
            EnumSet.of(FaultKind.TORN_LOGS, FaultKind.LOST_ENDS, FaultKind.RESTORE, FaultKind.PAUSE_KILL);

    private final String description;

    RunOption(String description) {
        this.description = description;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String description() {
        return description;
    }

    /**
     * Returns the named options and those that they include.
     *
     * @throws IllegalArgumentException if a label is unknown
     */
    static Set<RunOption> of(Collection<String> labels) {
        Set<RunOption> options = EnumSet.noneOf(RunOption.class);
        labels.forEach(label -> options.add(of(label)));
        if (options.contains(CHECKPOINTS)) {
            options.add(SETTINGS); // otherwise the controller's log hardly grows
        }
        if (options.containsAll(Set.of(AMQP, SECURE))) {
            throw new IllegalArgumentException("--with: amqp cannot be combined with secure.");
        }
        return options;
    }

    private static RunOption of(String label) {
        List<String> labels = Arrays.stream(values()).map(RunOption::label).toList();
        if (!labels.contains(label)) {
            throw new IllegalArgumentException("--with: " + label + " (expected: one of " + labels + ")");
        }
        return values()[labels.indexOf(label)];
    }

    /** Returns why a fault cannot be used with these options, or empty if it can. */
    static Optional<String> conflict(Set<RunOption> options, FaultKind kind) {
        boolean five = options.contains(FIVE_BROKERS);
        if (kind.runsAlone() && !options.isEmpty()) {
            return Optional.of("The fault " + kind.label() + " cannot be combined with --with.");
        }
        if (five ? THREE_BROKERS.contains(kind) : kind.needsFiveBrokers()) {
            return Optional.of(
                    "The fault " + kind.label() + " needs " + (five ? "three brokers." : "--with five-brokers."));
        }
        if (kind == FaultKind.LOST_ENDS && (options.contains(SECURE) || options.contains(SETTINGS))) {
            return Optional.of(
                    "The fault lost-ends can recover the controller, which may lose changes of settings and users.");
        }
        return Optional.empty();
    }

    /** Lists the faults that can be mixed in one run with these options. */
    static List<FaultKind> faults(Set<RunOption> options) {
        return Arrays.stream(FaultKind.values())
                .filter(kind -> !kind.runsAlone() && conflict(options, kind).isEmpty())
                .toList();
    }
}
