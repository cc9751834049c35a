package io.gq.cli.restore;

import io.gq.cli.backup.format.CorruptBackupException;
import io.gq.cli.backup.format.Manifest;
import io.gq.cli.backup.format.ObjectRef;
import io.gq.cli.store.ObjectStore;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** Reads everything that a restore would read, and checks sizes, checksums and offsets. Not thread-safe. */
public final class BackupVerifier {

    private static final int THREADS = 4;

    private interface Check {
        void run() throws IOException;
    }

    private final BackupReader reader;

    /** The results for the previous manifest, most of whose objects the next one shares. */
    private Map<ObjectRef, Optional<CorruptBackupException>> known = Map.of();

    public BackupVerifier(ObjectStore store) {
        this.reader = new BackupReader(store);
    }

    /**
     * @param bytesChecked receives the running total
     * @throws CorruptBackupException for the first missing or corrupt object
     */
    public void verify(Manifest manifest, LongConsumer bytesChecked) throws IOException {
        List<CorruptBackupException> problems = problems(manifest, bytesChecked);
        if (!problems.isEmpty()) {
            throw problems.get(0);
        }
    }

    /** Returns one problem for each missing or corrupt object. A store that cannot be read is an exception instead. */
    List<CorruptBackupException> problems(Manifest manifest, LongConsumer bytesChecked) throws IOException {
        Map<ObjectRef, Optional<CorruptBackupException>> results = new ConcurrentHashMap<>();
        AtomicLong total = new AtomicLong();
        Parallel.forEach(checks(manifest).entrySet(), THREADS, check -> {
            Optional<CorruptBackupException> earlier = known.get(check.getKey());
            results.put(check.getKey(), earlier != null ? earlier : outcome(check.getValue()));
            synchronized (results) {
                bytesChecked.accept(total.addAndGet(check.getKey().bytes()));
            }
        });
        known = results;
        List<CorruptBackupException> problems = new ArrayList<>();
        results.values().forEach(result -> result.ifPresent(problems::add));
        if (manifest.metadata().stream()
                .allMatch(object -> Objects.requireNonNull(results.get(object)).isEmpty())) {
            outcome(() -> reader.metadata(manifest)).ifPresent(problems::add);
        }
        problems.sort(Comparator.comparing(CorruptBackupException::object));
        return problems;
    }

    private Map<ObjectRef, Check> checks(Manifest manifest) {
        Map<ObjectRef, Check> checks = new HashMap<>();
        manifest.metadata().forEach(object -> checks.put(object, () -> reader.read(object)));
        manifest.offsets().forEach(object -> checks.put(object, () -> reader.offsets(object)));
        for (Manifest.Topic topic : manifest.topics()) {
            for (Manifest.Partition partition : topic.partitions()) {
                partition.records().forEach(records -> checks.put(records.object(), () -> checkRecords(records)));
                partition.rows().forEach(object -> checks.put(object, () -> checkRows(object)));
            }
        }
        return checks;
    }

    private static Optional<CorruptBackupException> outcome(Check check) throws IOException {
        try {
            check.run();
            return Optional.empty();
        } catch (CorruptBackupException e) {
            return Optional.of(e);
        }
    }

    private void checkRecords(Manifest.Records records) throws IOException {
        String name = records.object().name();
        ByteBuffer content = reader.read(records.object());
        long next = records.firstOffset();
        int bytes = 0;
        try {
            for (RecordBatch batch : RecordBatches.in(content)) {
                batch.validate(ObjectRef.BYTES_MAX);
                if (batch.baseOffset() != next) {
                    throw new CorruptBackupException(
                            name, "has a batch at offset " + batch.baseOffset() + " instead of " + next);
                }
                next = batch.nextOffset();
                bytes += batch.sizeInBytes();
            }
        } catch (CorruptBatchException e) {
            throw new CorruptBackupException(name, "has an invalid batch at offset " + next);
        }
        if (next != records.endOffset() || bytes != records.object().bytes()) {
            throw new CorruptBackupException(name, "does not end at offset " + records.endOffset());
        }
    }

    /** Keys and values alternate, each after its length. */
    private void checkRows(ObjectRef object) throws IOException {
        ByteBuffer content = reader.read(object);
        for (int field = 0; content.hasRemaining() || field % 2 == 1; field++) {
            int length = content.remaining() < Integer.BYTES ? -1 : content.getInt();
            if (length < 0 || length > content.remaining()) {
                throw new CorruptBackupException(object.name(), "has an incomplete row");
            }
            content.position(content.position() + length);
        }
    }
}
