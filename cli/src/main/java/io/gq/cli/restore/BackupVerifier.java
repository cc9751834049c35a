package io.gq.cli.restore;

import io.gq.cli.store.extent.BackupExtentCursor;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ObjectRef;
import io.gq.cli.support.Batcher;
import io.gq.cli.support.Parallel;
import io.gq.core.io.IoConsumer;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;

/**
 * Reads everything that a restore would read, and checks sizes, checksums and offsets. Objects that a point shares with the one verified
 * before it are not read again. Not thread-safe.
 */
public final class BackupVerifier {

    private static final int THREADS = 4;
    private static final int BATCH_OBJECTS = 1_000;

    /** After a point with more problems, the next point is read in full. */
    static final int PROBLEMS_REMEMBERED_MAX = 10_000;

    private interface Action {
        void run() throws IOException;
    }

    private interface DataCheck {
        void run(BackupExtent extent, ByteBuffer content) throws CorruptBackupException;
    }

    private record Check(long bytes, Action action) {}

    /** @param problems by object name, each as it continues "The backup object NAME …" */
    private record Result(Map<String, Manifest.Partition> byGroup, Map<String, String> problems) {

        static final Result NONE = new Result(Map.of(), Map.of());

        void checkNoProblem(ObjectRef object) throws CorruptBackupException {
            String problem = problems.get(object.name());
            if (problem != null) {
                throw new CorruptBackupException(object.name(), problem);
            }
        }
    }

    private final BackupReader reader;
    private Result previous = Result.NONE;

    public BackupVerifier(ObjectStore store) {
        this.reader = new BackupReader(store);
    }

    /**
     * @param bytesChecked receives the running total
     * @throws CorruptBackupException for the first missing or corrupt object
     */
    public void verify(Manifest manifest, LongConsumer bytesChecked) throws IOException {
        var unused = verify(manifest, bytesChecked, problem -> {
            throw problem;
        });
    }

    /** Reports each missing or corrupt object, and returns whether there was none. A store that cannot be read is an exception instead. */
    boolean verify(Manifest manifest, LongConsumer bytesChecked, IoConsumer<CorruptBackupException> problems)
            throws IOException {
        Result result = new Pass(bytesChecked, problems).run(manifest);
        previous = result.problems().size() > PROBLEMS_REMEMBERED_MAX ? Result.NONE : result;
        return result.problems().isEmpty();
    }

    /** The verification of one restore point. */
    private final class Pass {
        private final LongConsumer bytesChecked;
        private final IoConsumer<CorruptBackupException> problems;
        private final Result result = new Result(new HashMap<>(), new HashMap<>());
        private final Batcher<Check> checks = new Batcher<>(BATCH_OBJECTS, this::runInParallel);
        private long bytes;

        Pass(LongConsumer bytesChecked, IoConsumer<CorruptBackupException> problems) {
            this.bytesChecked = bytesChecked;
            this.problems = problems;
        }

        Result run(Manifest manifest) throws IOException {
            for (ObjectRef object : manifest.metadata()) {
                checks.accept(new Check(object.bytes(), () -> reader.read(object)));
            }
            checks.flush();
            if (result.problems().isEmpty()) {
                checks.accept(new Check(0, () -> reader.metadata(manifest)));
            }
            for (ObjectRef object : manifest.offsets()) {
                checks.accept(new Check(object.bytes(), () -> reader.offsets(object)));
            }
            for (Manifest.Partition partition : manifest.partitions().toList()) {
                Manifest.Partition before =
                        previous.byGroup().get(partition.source().group());
                check(partition.records(), before == null ? List.of() : before.records(), ObjectChecks::checkRecords);
                check(partition.rows(), before == null ? List.of() : before.rows(), ObjectChecks::checkRows);
                result.byGroup().put(partition.source().group(), partition);
            }
            checks.flush();
            return result;
        }

        private void check(List<BackupExtent> extents, List<BackupExtent> before, DataCheck check) throws IOException {
            BackupExtentCursor cursor = new BackupExtentCursor(reader, extents);
            BackupExtentCursor verified = new BackupExtentCursor(this::readVerifiedPage, before);
            for (BackupExtent next = cursor.next(); next != null; next = cursor.next()) {
                BackupExtent extent = next;
                boolean shared = contains(verified, extent);
                if (shared && previous.problems().isEmpty()) {
                    advance(extent.dataBytes());
                } else if (extent.holdsPage()) {
                    enter(cursor, extent);
                } else if (shared) {
                    checks.accept(new Check(extent.dataBytes(), () -> previous.checkNoProblem(extent.object())));
                } else {
                    checks.accept(new Check(
                            extent.dataBytes(),
                            () -> check.run(extent, ByteBuffer.wrap(reader.read(extent.object())))));
                }
            }
        }

        /** The content of a page that had a problem has not been verified, even if the page is readable now. */
        private byte[] readVerifiedPage(ObjectRef page) throws IOException {
            previous.checkNoProblem(page);
            return reader.read(page);
        }

        private static boolean contains(BackupExtentCursor verified, BackupExtent extent) throws IOException {
            try {
                return verified.seek(extent);
            } catch (CorruptBackupException e) {
                return false;
            }
        }

        private void enter(BackupExtentCursor cursor, BackupExtent page) throws IOException {
            try {
                cursor.enter(page);
            } catch (CorruptBackupException e) {
                report(e);
                advance(page.dataBytes());
            }
        }

        private void runInParallel(List<Check> batch) throws IOException {
            Queue<CorruptBackupException> found = new ConcurrentLinkedQueue<>();
            Parallel.forEach(batch, THREADS, check -> {
                try {
                    check.action().run();
                } catch (CorruptBackupException e) {
                    found.add(e);
                }
                advance(check.bytes());
            });
            for (CorruptBackupException problem : found.stream()
                    .sorted(Comparator.comparing(CorruptBackupException::object))
                    .toList()) {
                report(problem);
            }
        }

        private void report(CorruptBackupException problem) throws IOException {
            if (result.problems().size() <= PROBLEMS_REMEMBERED_MAX) {
                result.problems().put(problem.object(), problem.problem());
            }
            problems.accept(problem);
        }

        private synchronized void advance(long checked) {
            bytes += checked;
            bytesChecked.accept(bytes);
        }
    }
}
