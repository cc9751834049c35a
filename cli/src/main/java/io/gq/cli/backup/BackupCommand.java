package io.gq.cli.backup;

import io.gq.cli.restore.BackupPruner;
import io.gq.cli.restore.BackupVerifier;
import io.gq.cli.restore.PruneOptions;
import io.gq.cli.store.StoreOptions;
import io.gq.cli.store.extent.BackupExtentWriter;
import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Interrupts;
import io.gq.cli.support.ProgressMeter;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.backup.RestorePoint;
import io.gq.core.ErrorCode;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code gq-admin backup}. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Back up a running cluster to a directory or S3.",
            "Each run adds a consistent restore point with topics, settings, records, group offsets, queues, jobs,"
                    + " schedules, routes, users and ACLs, and copies only the records that are new. Queues, routes and"
                    + " commits of transactions pause briefly; producers and consumers do not.",
            "After a broker fails, the backup continues from the records that it has stored. It gives up after"
                    + " --timeout without progress; --follow then tries again at the next interval."
        })
@CommandHelp(
        subject = Subject.BACKUP,
        examples = {
            "gq-admin backup --to /backups/gq --verify",
            "gq-admin backup --to /backups/gq --exclude 'scratch.*' --skip-unavailable",
            "gq-admin backup --to s3://backups/gq --follow --interval 5m --keep-for 7d"
        })
public final class BackupCommand extends ClientCommand {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration INTERVAL = Duration.ofMinutes(5);
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final long BACKOFF_FIRST_MS = 200;

    /** Longer than a broker's pause, so that queues run most of the time even if every capture fails. */
    private static final long BACKOFF_MAX_MS = 8_000;

    private static final int PARALLEL_MAX = 64;
    private static final int OBJECT_BYTES = 8_000_000;

    @Option(
            names = "--to",
            required = true,
            paramLabel = "LOCATION",
            description = "A directory, or s3://bucket/prefix.")
    String location = "";

    @Option(names = "--follow", description = "Keep running, and add a restore point at every interval.")
    boolean follow;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            description = "Time between restore points with --follow. Default: 5m.")
    @Nullable
    Duration interval;

    @Option(names = "--verify", description = "Read the restore point back, and check every object.")
    boolean verify;

    @Option(
            names = "--full",
            description = "Copy everything again for the first restore point, as after finding a corrupt object.")
    boolean full;

    @Option(
            names = "--parallel",
            paramLabel = "N",
            description =
                    "Partitions to copy at a time; each needs up to 30 MB, or more for batches above 2 MB. Default: 4.")
    int parallel = 4;

    @Mixin
    OmitOptions omit = new OmitOptions();

    @Mixin
    PruneOptions keep = new PruneOptions();

    @Mixin
    StoreOptions storeOptions = new StoreOptions();

    private final CountDownLatch stopped = new CountDownLatch(1);

    public BackupCommand(Terminal terminal) {
        super(terminal, TIMEOUT);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        checkOptions();
        Thread main = Thread.currentThread();
        Runnable stop = () -> {
            stopped.countDown();
            main.interrupt();
        };
        try (Interrupts interrupts = Interrupts.listen(stop, () -> {});
                ObjectStore store = storeOptions.open(location);
                WriterLock lock = WriterLock.acquire(store, message -> common.remark(terminal, message))) {
            try {
                backUp(client, store, limit);
            } finally {
                var unused = Thread.interrupted(); // so that the lock can be deleted
            }
            return ExitCodes.OK;
        } catch (CorruptBackupException e) {
            throw new UncheckedIOException(new IOException(
                    e.getMessage() + " Use --full to write a restore point that does not depend on it.", e));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void checkOptions() {
        if (interval != null && !follow) {
            throw new UsageException("--interval needs --follow.");
        }
        if (interval != null && interval.compareTo(INTERVAL_MIN) < 0) {
            throw new UsageException("--interval: " + Values.text(interval) + " (expected: >= 1s)");
        }
        if (parallel < 1 || parallel > PARALLEL_MAX) {
            throw new UsageException("--parallel: " + parallel + " (expected: 1 to " + PARALLEL_MAX + ")");
        }
        omit.check();
        var unused = keep.given();
    }

    private void backUp(GqClient client, ObjectStore store, Duration limit) throws IOException {
        BackupVerifier verifier = new BackupVerifier(store);
        long startNs = System.nanoTime();
        // A failure of the first point ends even --follow, because it usually means a wrong option.
        addPoint(client, store, verifier, full, limit);
        Duration period = Objects.requireNonNullElse(interval, INTERVAL);
        while (follow && sleep(period.minusNanos(System.nanoTime() - startNs))) {
            startNs = System.nanoTime();
            try {
                addPoint(client, store, verifier, false, limit);
            } catch (CorruptBackupException e) {
                throw e;
            } catch (IOException | GqException e) {
                if (stopped.getCount() == 0 || (e instanceof GqException known && needsRestart(known))) {
                    throw e;
                }
                done(
                        BackupReport.failure(e),
                        "The backup failed, and is tried again at the next interval: " + e.getMessage());
            }
        }
    }

    private void addPoint(GqClient client, ObjectStore store, BackupVerifier verifier, boolean copyAll, Duration limit)
            throws IOException {
        long startNs = System.nanoTime();
        PointWriter writer = new PointWriter(
                store, new PointWriter.Settings(copyAll, parallel, OBJECT_BYTES, BackupExtentWriter.Limits.DEFAULT));
        writer.lostObject()
                .ifPresent(
                        name -> common.remark(
                                terminal,
                                "The backup object " + name
                                        + " is missing, archived or corrupt, so its data is copied again. Check the earlier restore points with verify-backup --all."));
        Written written = write(client, writer, limit);
        Manifest manifest = written.manifest();
        if (verify) {
            try (ProgressMeter meter = meter("verify", manifest.bytes())) {
                verifier.verify(manifest, meter::advanceTo);
            }
        }
        omit.unmatched(manifest)
                .forEach(pattern -> common.remark(terminal, "note: --exclude '" + pattern + "' matches no topic."));
        boolean ageReset = omit.resetsAge(manifest) && resetAge(written.point());
        int pruned = keep.given() ? prune(store) : 0;
        BackupReport report = new BackupReport(
                manifest,
                writer.bytesWritten(),
                written.point().pause(),
                Duration.ofNanos(System.nanoTime() - startNs),
                verify,
                pruned,
                ageReset,
                written.point().loadingTopics());
        reply(report.json(), report.text());
    }

    private boolean resetAge(RestorePoint point) {
        try {
            point.markStored();
            return true;
        } catch (GqException e) {
            common.remark(
                    terminal,
                    "The restore point is stored, but gq_backup_age_seconds was not reset: " + e.getMessage());
            return false;
        }
    }

    private int prune(ObjectStore store) throws IOException {
        BackupPruner.Result result = new BackupPruner(store, false).prune(keep, Instant.now());
        result.notice().ifPresent(notice -> common.remark(terminal, notice));
        return result.points().size();
    }

    private record Written(RestorePoint point, Manifest manifest) {}

    private Written write(GqClient client, PointWriter writer, Duration limit) throws IOException {
        long progressNs = System.nanoTime();
        long startNs = progressNs;
        Duration failingFor = Duration.ZERO;
        for (long backoffMs = BACKOFF_FIRST_MS; ; backoffMs = Math.min(BACKOFF_MAX_MS, 2 * backoffMs)) {
            long before = writer.progress();
            try (RestorePoint point = omit.capture(client.backups().within(limit), failingFor, limit);
                    ProgressMeter meter = meter("backup", writer.bytesToCopy(point))) {
                return new Written(point, writer.write(point, meter::advanceTo));
            } catch (GqException e) {
                if (!isTransient(e)) {
                    throw e;
                }
                progressNs = writer.progress() > before ? System.nanoTime() : progressNs;
                Duration left = limit.minusNanos(System.nanoTime() - progressNs);
                // The jitter separates two backups that pause each other's brokers.
                Duration wait = Duration.ofMillis(ThreadLocalRandom.current().nextLong(backoffMs / 2, backoffMs));
                if (left.isNegative() || stopped.getCount() == 0) {
                    throw e.atDeadline();
                }
                common.remark(
                        terminal, "Capturing a new restore point, because this attempt failed: " + e.getMessage());
                if (!sleep(wait.compareTo(left) < 0 ? wait : left)) {
                    throw e;
                }
                failingFor = Duration.ofNanos(System.nanoTime() - startNs);
            }
        }
    }

    /** An operator can repair any other failure, such as a missing ACL, while the command keeps running. */
    private static boolean needsRestart(GqException failure) {
        return failure.code() == ErrorCode.UNAUTHENTICATED || failure.code() == ErrorCode.CLUSTER_MISMATCH;
    }

    private static boolean isTransient(GqException failure) {
        return failure.retriable() || failure.outcomeUnknown();
    }

    private ProgressMeter meter(String task, long bytes) {
        return common.json() ? ProgressMeter.none() : ProgressMeter.start(terminal, task, bytes);
    }

    /** Returns false if the command was stopped. */
    private boolean sleep(Duration time) {
        try {
            return !stopped.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            return false;
        }
    }
}
