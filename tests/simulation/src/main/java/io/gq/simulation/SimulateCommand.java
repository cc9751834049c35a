package io.gq.simulation;

import io.gq.simulation.cluster.ClusterCertificates;
import io.gq.simulation.ledger.RaftPlan;
import io.gq.simulation.ledger.RaftRun;
import io.gq.simulation.machine.Fault;
import io.gq.simulation.workload.Workloads;
import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.Stuck;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.PrimitiveIterator;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command line of the simulation. */
@Command(
        name = "simulate.sh",
        sortOptions = false,
        usageHelpWidth = 120,
        description =
                "Runs three to five brokers in one process, on simulated clocks, disks and networks, under faults. The same seed and options give the same history.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:Every seed passed.",
            "1:A seed failed.",
            "2:Usage error.",
            "4:The build or the tool failed.",
            "130:Interrupted."
        },
        exitCodeOnExecutionException = 4)
public final class SimulateCommand implements Callable<Integer> {

    private static final Pattern RANGE = Pattern.compile("(\\d{1,18})(?:-(\\d{1,18}))?");

    private record Scenario(long seed, String plan, Consumer<SimulatedProcess> script) {}

    @Option(
            names = {"--seed", "--seeds"},
            paramLabel = "N|A-B",
            split = ",",
            required = true,
            description = "The seeds to run; a range includes both ends.")
    private List<String> seeds = List.of();

    @Option(
            names = "--raft",
            description =
                    "Run only Raft servers, with more faults, elections and membership changes than brokers have.")
    private boolean raft;

    @Option(
            names = "--trace",
            description = "Print faults, the brokers' logs and the clients' operations, with their simulated time.")
    private boolean trace;

    @Option(
            names = "--only",
            paramLabel = "WORKLOAD",
            split = ",",
            completionCandidates = WorkloadNames.class,
            description = "Run these workloads in place of the seed's: ${COMPLETION-CANDIDATES}.")
    private @Nullable List<String> only;

    @Option(
            names = "--faults",
            paramLabel = "FAULT",
            split = ",",
            completionCandidates = FaultNames.class,
            description = "Inject these faults in place of the seed's: ${COMPLETION-CANDIDATES}.")
    private @Nullable List<String> faults;

    @Option(
            names = "--clients",
            paramLabel = "fast|slow",
            description = "Use this pace in place of the seed's. With slow clients, a run is ten times as long.")
    private @Nullable String pace;

    @Option(
            names = "--tiered",
            arity = "1",
            paramLabel = "true|false",
            description = "Tier the workloads' topics, or do not, in place of the seed's choice.")
    private @Nullable Boolean tiered;

    @Option(names = "--minutes", paramLabel = "M", description = "Start no further seed after this much real time.")
    private double minutes = Double.POSITIVE_INFINITY;

    @Option(names = "--fail-fast", description = "Stop at the first seed that fails.")
    private boolean failFast;

    @Option(names = "--states", description = "List the states that the seeds reached, the rarest first.")
    private boolean states;

    @Option(
            names = {"-h", "--help", "--help-all"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    public static void main(String[] arguments) {
        RepeatableJvm.require();
        System.exit(new CommandLine(new SimulateCommand())
                .setParameterExceptionHandler((problem, unused) -> reject(problem))
                .execute(arguments));
    }

    private static int reject(ParameterException problem) {
        System.err.println(problem.getMessage());
        System.err.println("Run simulate.sh --help-all for all options.");
        return CommandLine.ExitCode.USAGE;
    }

    @Override
    public Integer call() throws IOException {
        checkOptions();
        List<LongStream> ranges = seeds.stream().map(this::range).toList();
        ClusterCertificates certificates = new ClusterCertificates(Files.createTempDirectory("gq-simulation"));
        Summary summary = new Summary();
        // A search is often ended with Ctrl-C.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            summary.print(System.out, states);
            certificates.delete();
        }));
        for (LongStream range : ranges) {
            for (PrimitiveIterator.OfLong next = range.iterator(); next.hasNext() && continues(summary); ) {
                Scenario scenario = scenario(next.nextLong(), certificates);
                try {
                    summary.add(run(scenario));
                } catch (Stuck e) {
                    System.out.println("seed " + scenario.seed() + " FAILED, and ends the search: " + scenario.plan());
                    report(scenario.seed(), e, List.of());
                    summary.addStuck(scenario.seed());
                    return 1;
                }
            }
        }
        return summary.passed() ? 0 : 1;
    }

    private boolean continues(Summary summary) {
        return summary.isEmpty() || (summary.real().toMillis() < minutes * 60_000 && (summary.passed() || !failFast));
    }

    private void checkOptions() {
        checkNames("--only", only, new WorkloadNames());
        checkNames("--faults", faults, new FaultNames());
        checkNames("--clients", pace == null ? null : List.of(pace.toLowerCase(Locale.ROOT)), List.of("fast", "slow"));
        if (raft && (only != null || pace != null || tiered != null)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--raft cannot be combined with --only, --clients or --tiered, which need brokers.");
        }
        for (Fault fault : chosenFaults(List.of())) {
            if (raft && !RaftPlan.FAULTS.contains(fault)) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--raft cannot be combined with the fault " + fault + ", which needs brokers.");
            }
        }
        if (seeds.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--seed needs at least one seed.");
        }
        if (faults != null && faults.contains("none") && faults.size() > 1) {
            throw new ParameterException(spec.commandLine(), "--faults none cannot be combined with other faults.");
        }
        if (Double.isNaN(minutes) || minutes <= 0) {
            throw new ParameterException(spec.commandLine(), "--minutes: " + minutes + " (expected: > 0)");
        }
    }

    private Result run(Scenario scenario) {
        Result result = Result.of(scenario.seed(), scenario.script(), trace ? System.out : null);
        System.out.printf(
                Locale.ROOT,
                "seed %d %s at %.1f s, %d events, history %016x: %s%n",
                result.seed(),
                result.failure().isEmpty() ? "passed" : "FAILED",
                result.simulated().toMillis() / 1e3,
                result.events(),
                result.digest(),
                scenario.plan());
        result.failure().ifPresent(failure -> report(result.seed(), failure, result.lastEvents()));
        return result;
    }

    private void report(long seed, Throwable failure, List<String> lastEvents) {
        if (!trace) {
            lastEvents.forEach(System.out::println);
        }
        // The Raft test's checks name themselves in the trace, so their stacks add nothing.
        boolean explained = raft
                && failure instanceof AssertionError
                && failure.getCause() == null
                && lastEvents.stream().anyMatch(line -> line.endsWith(failure.toString()));
        if (!explained) {
            failure.printStackTrace(System.out);
        }
        System.out.println(
                "Replay it with: tools/simulate.sh --seed " + seed + (raft ? " --raft" : "") + option("--only", only)
                        + option("--faults", faults)
                        + (pace == null ? "" : " --clients " + pace)
                        + (tiered == null ? "" : " --tiered " + tiered) + " --trace");
    }

    private Scenario scenario(long seed, ClusterCertificates certificates) {
        if (raft) {
            RaftPlan drawn = RaftPlan.of(seed);
            RaftPlan plan = drawn.withFaults(chosenFaults(drawn.faults()));
            return new Scenario(seed, plan.toString(), process -> new RaftRun(plan, process).perform());
        }
        Plan plan = plan(seed);
        return new Scenario(seed, plan.toString(), process -> new Run(plan, process, certificates).perform());
    }

    private Plan plan(long seed) {
        Plan drawn = tiered == null ? Plan.of(seed) : Plan.of(seed).withTiering(tiered);
        Plan paced = pace == null ? drawn : drawn.withPace(Plan.Pace.valueOf(pace.toUpperCase(Locale.ROOT)));
        Plan plan = only == null
                ? paced
                : paced.withWorkloads(only.stream().distinct().toList());
        return plan.withFaults(chosenFaults(plan.faults()));
    }

    private List<Fault> chosenFaults(List<Fault> drawn) {
        List<String> names = faults;
        return names == null
                ? drawn
                : Stream.of(Fault.values())
                        .filter(fault -> names.contains(fault.toString()))
                        .toList();
    }

    private LongStream range(String text) {
        Matcher range = RANGE.matcher(text);
        if (range.matches()) {
            long first = Long.parseLong(range.group(1));
            long last = range.group(2) == null ? first : Long.parseLong(range.group(2));
            if (first <= last) {
                return LongStream.rangeClosed(first, last);
            }
        }
        throw new ParameterException(
                spec.commandLine(), "--seeds: " + text + " (expected: a number, or an ascending range such as 1-100)");
    }

    private void checkNames(String option, @Nullable List<String> given, List<String> known) {
        if (given != null && given.isEmpty()) {
            throw new ParameterException(spec.commandLine(), option + " needs at least one name.");
        }
        for (String name : given == null ? List.<String>of() : given) {
            if (!known.contains(name)) {
                throw new ParameterException(
                        spec.commandLine(), option + ": " + name + " (expected: one of " + known + ")");
            }
        }
    }

    private static String option(String name, @Nullable List<String> values) {
        return values == null ? "" : " " + name + " " + String.join(",", values);
    }

    @SuppressWarnings("serial")
    static final class WorkloadNames extends ArrayList<String> {
        WorkloadNames() {
            super(Workloads.all().keySet());
        }
    }

    @SuppressWarnings("serial")
    static final class FaultNames extends ArrayList<String> {
        FaultNames() {
            super(Stream.concat(Stream.of(Fault.values()).map(Fault::toString), Stream.of("none"))
                    .toList());
        }
    }
}
