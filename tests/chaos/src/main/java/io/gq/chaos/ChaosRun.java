package io.gq.chaos;

import io.gq.chaos.workload.BackedUp;
import io.gq.chaos.workload.TransactionalTopics;
import io.gq.chaos.workload.Workload;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.load.FinalRead;
import io.gq.it.load.JobLoad;
import io.gq.it.load.Load;
import io.gq.it.load.Pace;
import io.gq.it.load.TransactionalLoad;
import io.gq.testing.history.CompactionHistory;
import io.gq.testing.history.DelayHistory;
import io.gq.testing.history.History;
import io.gq.testing.history.HistoryChecker;
import io.gq.testing.history.HistoryConfig;
import io.gq.testing.history.HistoryReport;
import io.gq.testing.history.HistoryReport.Verdict;
import io.gq.testing.history.JobHistory;
import io.gq.testing.history.QueueHistory;
import io.gq.testing.history.TransactionHistory;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster of its own, a load on it, a schedule of faults; then everything is healed, drained, read and judged. */
final class ChaosRun {

    static final String TOPIC = "chaos";

    private static final Duration WHOLE = Duration.ofSeconds(90);
    private static final Duration EQUAL = Duration.ofSeconds(90);
    private static final Duration TRANSACTIONS_DONE = Duration.ofSeconds(60);
    private static final Duration AFTERWARDS = Duration.ofSeconds(2);
    private static final double ACKNOWLEDGED_SHARE = 0.05;
    private static final int OUTAGES_TOLD = 3;

    private final ChaosPlan plan;
    private final PrintStream out;
    private final List<String> troubles = new ArrayList<>();
    private @Nullable Nemesis nemesis; // from when the workloads run

    ChaosRun(ChaosPlan plan, PrintStream out) {
        this.plan = plan;
        this.out = out;
    }

    /**
     * What goes wrong once the testbed stands is a trouble of the report, which then proves nothing.
     *
     * @throws RuntimeException where the testbed cannot be made
     */
    ChaosReport run() throws InterruptedException {
        Testbed testbed = Testbed.make(plan);
        Evidence evidence;
        try {
            evidence = gather(testbed);
            tell(report(evidence));
        } finally {
            testbed.pace().idle(false); // releases the clients of a run that failed to start
            takeAway(testbed);
        }
        return report(evidence);
    }

    private record Evidence(String network, @Nullable HistoryReport history) {}

    private Evidence gather(Testbed testbed) throws InterruptedException {
        testbed.missing().forEach((need, why) -> out.println("note: " + why));
        String network = testbed.missing().containsKey(Need.NETWORK) ? "loopback" : "namespaces";
        out.println("network: " + network + ", data: " + plan.dir());
        HistoryReport history = null;
        try {
            testbed.start();
            history = judge(testbed);
        } catch (RuntimeException | AssertionError e) {
            trouble(String.valueOf(e.getMessage()));
        }
        return new Evidence(network, history);
    }

    private void tell(ChaosReport report) {
        report.outages().stream()
                .limit(OUTAGES_TOLD)
                .forEach(outage -> out.printf(
                        "longest without an acknowledgement: %s, %.1f s from %.1f s on%n",
                        outage.partition(),
                        outage.length().toMillis() / 1000.0,
                        outage.at().toMillis() / 1000.0));
        if (report.verdict() != Verdict.PASSED) {
            Testbed.keepData();
            out.println("data kept in " + plan.dir());
        }
    }

    private void takeAway(Testbed testbed) {
        try {
            testbed.close();
        } catch (RuntimeException | AssertionError e) {
            trouble("not all of the testbed could be taken away: " + e.getMessage());
        }
    }

    private ChaosReport report(Evidence evidence) {
        HistoryReport history = evidence.history();
        List<Injection> injections = nemesis == null ? List.of() : nemesis.injections();
        List<String> all = new ArrayList<>(troubles);
        if (nemesis != null) {
            all.addAll(nemesis.troubles());
        }
        return new ChaosReport(
                plan.schedule().seed(),
                evidence.network(),
                plan.kinds(),
                injections,
                UnderFault.of(injections),
                history,
                history == null || nemesis == null ? List.of() : Outage.of(history, nemesis.beganNs()),
                all);
    }

    private HistoryReport judge(Testbed testbed) throws InterruptedException {
        Pace pace = testbed.pace();
        try (Load load = startLoad(testbed);
                TransactionalLoad transactional = TransactionalLoad.start(testbed.cluster(), plan.topicConfig(), pace);
                SideWorkloads side = plan.has(RunOption.LEAN)
                        ? SideWorkloads.NONE
                        : new AllSideWorkloads(plan, testbed, load, out, this::trouble);
                OptionalWorkloads optional = new OptionalWorkloads(plan, testbed)) {
            side.start();
            optional.start(List.of(BackedUp.of(load), TransactionalTopics.of(transactional)));
            Faults faults = new Faults(testbed, load, plan.options());
            nemesis = new Nemesis(testbed::unavailable, faults::of, out);
            if (plan.skipSyncs()) {
                testbed.stopSyncing();
            }
            pace.idle(false);
            nemesis.run(plan.schedule(), plan.injectUntil());
            comeBack(testbed);
            side.stopEarly();
            transactional.stop();
            optional.stop();
            Pause.of(AFTERWARDS); // a healthy cluster acknowledges: what still hangs shows
            side.stop();
            load.stop();
            out.println("drained: " + load.acknowledged() + " acknowledged");
            load.readErrors().forEach(error -> trouble("consumer ended: " + error));
            side.finish();
            readAll(testbed, load, TOPIC, plan.partitions());
            if (!plan.has(RunOption.LEAN)) {
                readAll(testbed, load, JobLoad.QUEUE, JobLoad.PARTITIONS);
            }
            TransactionHistory transactions = finish(transactional, load);
            if (plan.kinds().contains(FaultKind.REPLACE)) {
                Stream.of(load.errors(), side.transientErrors(), transactional.transientErrors())
                        .flatMap(List::stream)
                        .distinct()
                        .forEach(error -> trouble("a client call failed although no broker was killed: " + error));
            }
            double seconds = plan.schedule().end().toMillis() / 1000.0;
            History history = side.addTo(load.recorder().history());
            if (transactions != null) {
                history = history.with(transactions);
            }
            HistoryReport report = new HistoryChecker(HistoryConfig.strict()
                            .withAcknowledgedMin((int) (seconds * plan.recordsPerS() * ACKNOWLEDGED_SHARE)))
                    .check(history);
            report = faults.finish().addTo(report);
            List<Workload.Report> optionalReports = optional.finish();
            for (Workload.Report one : optionalReports) {
                out.println(one.summary());
                report = one.result().addTo(report);
            }
            if (report.verdict() != Verdict.PASSED) {
                keep(history, optionalReports);
            }
            return report;
        }
    }

    /** With options, the load then idles until all workloads have started: creating their many topics is slow under load. */
    private Load startLoad(Testbed testbed) {
        Load load = Load.start(
                testbed.cluster(), TOPIC, plan.partitions(), plan.topicConfig(), plan.recordsPerS(), testbed.pace());
        testbed.pace().idle(!plan.options().isEmpty());
        return load;
    }

    private void readAll(Testbed testbed, Load load, String topic, int partitions) {
        try {
            load.topics().awaitReplicasEqual(topic, EQUAL);
        } catch (RuntimeException e) { // Awaitility's
            trouble("replicas not equal: " + e.getMessage());
        }
        try {
            new FinalRead(testbed.cluster(), topic, partitions, load.recorder()).run();
        } catch (RuntimeException e) {
            trouble("final read: " + e.getMessage());
        }
    }

    /** Brokers that ended are started, as their operator would; those that do not get whole by themselves are too, and it is said. */
    private void comeBack(Testbed testbed) {
        if (!testbed.missing().containsKey(Need.NETWORK)) {
            testbed.network().heal();
        }
        Recovery recovery = new Recovery(testbed);
        List<Integer> ended = recovery.startDead();
        if (!ended.isEmpty()) {
            out.println("brokers that had ended and were started: " + ended);
        }
        if (recovery.awaitWhole(WHOLE)) {
            return;
        }
        trouble("not whole " + WHOLE.toSeconds() + " s after the last fault, restarted: " + recovery.reasons());
        for (FixtureBroker broker : testbed.cluster().brokers()) {
            if (!broker.alive() || !broker.ready()) {
                if (broker.alive()) {
                    broker.kill();
                }
                broker.start();
            }
        }
        if (!recovery.awaitWhole(WHOLE)) {
            trouble(ChaosReport.NOT_RECOVERED + recovery.reasons());
        }
    }

    /** Returns null, and reports a trouble, if the topics could not be read. */
    private @Nullable TransactionHistory finish(TransactionalLoad transactional, Load load) {
        TransactionHistory history = null;
        try {
            history = transactional.finish(TRANSACTIONS_DONE);
            out.println("transactions: " + history.summary());
            load.topics().awaitReplicasEqual(TransactionalLoad.TOPIC, EQUAL);
            load.topics().awaitReplicasEqual(TransactionalLoad.COPY_TOPIC, EQUAL);
        } catch (RuntimeException e) {
            trouble("last look at the transactions: " + e.getMessage());
        }
        transactional.errors().forEach(error -> trouble("transactions: " + error));
        return history;
    }

    private void keep(History history, List<Workload.Report> optionalReports) {
        List<String> lines = new ArrayList<>();
        history.appends().forEach(append -> lines.add(append.toString()));
        history.reads().forEach(read -> lines.add(read.toString()));
        history.ends().forEach(end -> lines.add(end.toString()));
        history.dumps().forEach(dump -> lines.add(dump.toString()));
        history.groupSteps().forEach(step -> lines.add(step.toString()));
        QueueHistory queue = history.queue();
        if (queue != null) {
            queue.leases().forEach(lease -> lines.add(lease.toString()));
            queue.deadLetters().forEach(letter -> lines.add(letter.toString()));
        }
        JobHistory jobs = history.jobs();
        if (jobs != null) {
            jobs.jobs().forEach(job -> lines.add(job.toString()));
        }
        TransactionHistory transactions = history.transactions();
        if (transactions != null) {
            Stream.of(
                            transactions.transactions(),
                            transactions.reads(),
                            transactions.finalRead(),
                            transactions.copies())
                    .flatMap(List::stream)
                    .forEach(event -> lines.add(event.toString()));
        }
        CompactionHistory compaction = history.compaction();
        if (compaction != null) {
            compaction.writes().forEach(write -> lines.add(write.toString()));
            compaction.scans().forEach(scan -> lines.add(scan.toString()));
        }
        DelayHistory delays = history.delays();
        if (delays != null) {
            delays.sent().forEach(sent -> lines.add(sent.toString()));
            delays.seen().forEach(seen -> lines.add(seen.toString()));
        }
        optionalReports.forEach(report -> report.events().forEach(event -> lines.add(event.toString())));
        try {
            Files.write(plan.dir().resolve("history.txt"), lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void trouble(@Nullable String what) {
        troubles.add(String.valueOf(what));
        out.println("TROUBLE " + what);
    }
}
