package io.gq.coordinator;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.CoordinatorCommand;
import io.gq.proto.v1.RemoveMember;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's way into the shard's log. One batch is under way at a time; all commands that come meanwhile go into the next one, since a batch
 * costs the same whatever its size. Safe for use by many threads.
 */
final class ShardWriter {

    private static final Logger LOG = LoggerFactory.getLogger(ShardWriter.class);
    private static final int BATCH_BYTES = 512 << 10;

    private final GroupMachine machine;
    private final ShardLog log;
    private final LongSupplier logTimeMs;
    private final long snapshotBytesMin;

    @GuardedBy("this")
    private final List<Waiting> waiting = new ArrayList<>();

    @GuardedBy("this")
    private final Map<Long, CompletableFuture<Applied>> underWay = new HashMap<>();

    @GuardedBy("this")
    private long nextCall;

    @GuardedBy("this")
    private boolean busy;

    @GuardedBy("this")
    private long snapshotBytes;

    private record Waiting(CoordinatorCommand.Builder command, CompletableFuture<Applied> outcome) {

        int bytes() {
            return command.buildPartial().getSerializedSize();
        }
    }

    /**
     * @param random draws the first number of a call, so that a leader does not take another one's calls for its own
     * @param snapshotBytesMin all groups are written anew when the log has grown by that much, and by three times their size
     */
    ShardWriter(
            GroupMachine machine, ShardLog log, LongSupplier logTimeMs, RandomGenerator random, long snapshotBytesMin) {
        this.machine = machine;
        this.log = log;
        this.logTimeMs = logTimeMs;
        this.snapshotBytesMin = snapshotBytesMin;
        this.nextCall = random.nextLong() | 1;
    }

    /** @return what the command came to here; exceptionally if it may not be in the log, or is not */
    CompletableFuture<Applied> write(CoordinatorCommand.Builder command) {
        CompletableFuture<Applied> outcome = new CompletableFuture<>();
        synchronized (this) {
            waiting.add(new Waiting(command, outcome));
        }
        next();
        return outcome;
    }

    /** @param reason for people */
    CompletableFuture<Applied> remove(String group, String member, String reason) {
        return write(CoordinatorCommand.newBuilder()
                .setRemoveMember(RemoveMember.newBuilder()
                        .setGroup(group)
                        .setMemberId(member)
                        .setReason(reason)));
    }

    /** For what will be due again if it is not written. */
    static void ignore(CompletableFuture<Applied> outcome) {
        CompletableFuture<?> unused = outcome.exceptionally(failure -> {
            LOG.debug("not written cause={}", String.valueOf(failure));
            return Applied.DONE;
        });
    }

    /** A record was applied, on whatever thread does that. */
    void applied(GroupMachine.Step step) {
        CompletableFuture<Applied> outcome;
        synchronized (this) {
            outcome = underWay.remove(step.call());
        }
        if (outcome != null) {
            outcome.complete(step.applied());
        }
    }

    private void next() {
        List<ByteBuffer> records = new ArrayList<>();
        List<CompletableFuture<Applied>> outcomes = new ArrayList<>();
        boolean snapshot;
        synchronized (this) {
            if (busy) {
                return;
            }
            snapshot = snapshotIsDue();
            if (!snapshot && waiting.isEmpty()) {
                return;
            }
            busy = true;
            if (!snapshot) {
                int bytes = 0;
                int taken = 0;
                while (taken < waiting.size()
                        && (taken == 0 || bytes + waiting.get(taken).bytes() < BATCH_BYTES)) {
                    Waiting one = waiting.get(taken++);
                    bytes += add(one.command(), one.outcome(), records);
                    outcomes.add(one.outcome());
                }
                waiting.subList(0, taken).clear();
            }
        }
        CompletableFuture<?> done = snapshot ? writeSnapshot() : append(records, outcomes);
        CompletableFuture<?> unused = done.whenComplete((result, failure) -> {
            synchronized (this) {
                busy = false;
            }
            next();
        });
    }

    @GuardedBy("this")
    private int add(CoordinatorCommand.Builder command, CompletableFuture<Applied> outcome, List<ByteBuffer> records) {
        long call = nextCall;
        nextCall += 2;
        underWay.put(call, outcome);
        byte[] bytes =
                command.setCall(call).setTimeMs(logTimeMs.getAsLong()).build().toByteArray();
        records.add(ByteBuffer.wrap(bytes));
        return bytes.length;
    }

    /** Completes when all records were applied, or will not be waited for. */
    private CompletableFuture<Long> append(List<ByteBuffer> records, List<CompletableFuture<Applied>> outcomes) {
        CompletableFuture<Long> appended = log.append(records);
        CompletableFuture<?> unused = appended.exceptionally(failure -> {
            fail(outcomes, failure);
            return -1L;
        });
        return CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new))
                .thenCompose(done -> appended);
    }

    private void fail(List<CompletableFuture<Applied>> outcomes, Throwable failure) {
        outcomes.forEach(outcome -> outcome.completeExceptionally(failure));
        synchronized (this) {
            underWay.values().removeIf(CompletableFuture::isDone);
        }
    }

    @GuardedBy("this")
    private boolean snapshotIsDue() {
        return machine.bytesSinceSnapshot() > Math.max(snapshotBytesMin, 3 * snapshotBytes);
    }

    /** All groups once more, behind which the log may begin. Nothing else is under way meanwhile. */
    private CompletableFuture<?> writeSnapshot() {
        List<List<ByteBuffer>> batches = new ArrayList<>();
        List<CompletableFuture<Applied>> outcomes = new ArrayList<>();
        long[] bytes = new long[1];
        synchronized (this) {
            GroupSnapshot.write(machine, command -> {
                CompletableFuture<Applied> outcome = new CompletableFuture<>();
                List<ByteBuffer> batch = new ArrayList<>();
                synchronized (this) {
                    bytes[0] += add(command, outcome, batch);
                }
                outcomes.add(outcome);
                batches.add(batch);
            });
            snapshotBytes =
                    Math.max(bytes[0], machine.bytesSinceSnapshot() / 2); // if it fails the next one is not due at once
        }
        List<CompletableFuture<Long>> appended = new ArrayList<>();
        for (int i = 0; i < batches.size(); i++) {
            appended.add(append(batches.get(i), List.of(outcomes.get(i))));
        }
        return CompletableFuture.allOf(appended.toArray(CompletableFuture[]::new))
                .thenAccept(done -> trim(appended.get(0).join(), outcomes, bytes[0]))
                .exceptionally(failure -> {
                    LOG.info("consumer group snapshot aborted cause={}", String.valueOf(failure));
                    return null;
                });
    }

    private void trim(long begin, List<CompletableFuture<Applied>> outcomes, long bytes) {
        if (outcomes.stream().allMatch(outcome -> outcome.join().error() == null)) {
            synchronized (this) {
                snapshotBytes = bytes;
            }
            LOG.info("consumer group snapshot written offset={} bytes={}", begin, bytes);
            log.trim(begin);
        }
    }

    /** This replica does not lead any more. */
    void stop() {
        List<CompletableFuture<Applied>> notWritten = new ArrayList<>();
        List<CompletableFuture<Applied>> unknown;
        synchronized (this) {
            waiting.forEach(one -> notWritten.add(one.outcome()));
            waiting.clear();
            unknown = List.copyOf(underWay.values());
        }
        fail(
                notWritten,
                new BrokerException(ErrorCode.NOT_LEADER, "The group coordinator changed; retry the request."));
        fail(
                unknown,
                new BrokerException(
                        ErrorCode.OUTCOME_UNKNOWN,
                        "The group coordinator changed during the request, which may or may not have taken effect."));
    }
}
