package io.gq.raft.wal;

import io.gq.core.GroupId;
import io.gq.raft.wal.WriteAheadLog.Member;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Makes the groups independent of one file of the write-ahead log. An empty group copies its few records to the next file, which saves
 * the syncs of all its own files. Every other group syncs those. Used once, by one thread.
 */
final class WalRetirement implements WriteAheadLog.Carrier {
    /** Appends wait behind the copies, so only so many are queued at a time. */
    private static final int GROUPS_PER_BLOCK = 256;

    /** The copies take this share of a file at most, or that one if the log is busy enough to fill its files. */
    private static final int QUIET_DIVISOR = 4;

    private static final int BUSY_DIVISOR = 32;

    private final WriteAheadLog wal;
    private final WriteAheadLog.Setup setup;
    private final WalPart part;
    private final List<WalPart> sealed;
    private final Map<GroupId, CompletableFuture<Boolean>> queued = new LinkedHashMap<>();
    private long budgetBytes;

    /** @param sealed all files that are no longer written */
    WalRetirement(WriteAheadLog wal, WriteAheadLog.Setup setup, WalPart part, List<WalPart> sealed) {
        this.wal = wal;
        this.setup = setup;
        this.part = part;
        this.sealed = sealed;
        boolean full = part.file.endPosition() >= setup.fileBytes();
        this.budgetBytes = setup.ends().isEnabled() ? setup.fileBytes() / (full ? BUSY_DIVISOR : QUIET_DIVISOR) : 0;
    }

    /**
     * Returns false if it has paused. Another instance continues with the remaining groups.
     *
     * @param pause asked before each group's sync, by any thread
     * @param urgent until then, the groups sync one at a time, because many syncs at once delay the appends
     */
    boolean run(BooleanSupplier pause, BooleanSupplier urgent) throws IOException {
        Map<GroupId, Member> members = new LinkedHashMap<>(part.members);
        Queue<GroupId> syncing = new ArrayDeque<>();
        members.values().removeIf(Member.SYNCED::equals);
        members.forEach((group, member) -> {
            if (budgetBytes <= 0 || !member.carry(this)) {
                syncing.add(group);
            }
            if (queued.size() == GROUPS_PER_BLOCK) {
                awaitCopies(members, syncing);
            }
        });
        awaitCopies(members, syncing);
        AtomicBoolean paused = new AtomicBoolean();
        Parallel.Action<GroupId> sync = group -> {
            if (pause.getAsBoolean()) {
                paused.set(true);
            } else {
                members.get(group).sync();
                covered(group, members.get(group));
            }
        };
        while (!syncing.isEmpty() && !urgent.getAsBoolean()) {
            sync.run(syncing.remove());
        }
        Parallel.forEach(syncing, setup.background(), sync);
        return !paused.get();
    }

    @Override
    public boolean offer(List<WalRecord> records, Member member) {
        budgetBytes -= records.stream().mapToInt(WalRecord::sizeBytes).sum();
        if (budgetBytes >= 0) {
            queued.put(records.get(0).group(), wal.enqueueCopy(records, member));
        }
        return budgetBytes >= 0;
    }

    private void awaitCopies(Map<GroupId, Member> members, Queue<GroupId> syncing) {
        queued.forEach((group, logged) -> {
            if (wal.await(logged)) {
                covered(group, members.get(group));
            } else {
                syncing.add(group);
            }
        });
        queued.clear();
    }

    /** That includes the group's records in the later files that are complete, which lets a slow broker catch up. */
    private void covered(GroupId group, Member member) {
        sealed.forEach(other -> other.members.replace(group, member, Member.SYNCED));
    }
}
