package io.gq.raft;

import io.gq.core.replication.DamagedReplicaException;
import io.gq.raft.transport.IoThreads;
import io.gq.raft.wal.GroupLogFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.impl.ElectionWindow;
import org.apache.ratis.server.impl.VotingRights;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What becomes of one open group that changes by itself: its host's listener hears of it, and where it failed it is fenced, closed and
 * reported; where Ratis has to begin at another checkpoint it is opened anew. Each time a group is opened it gets an owner of its own, so
 * what is said late of a former one touches no other.
 */
final class GroupOwner implements MachineOwner {

    private static final Logger LOG = LoggerFactory.getLogger(GroupOwner.class);
    private static final Duration CLOSE_REASON_WAIT = Duration.ofSeconds(5);
    /** Until a fenced leader knows how far its followers are: the answers that are on their way come in. */
    private static final Duration LAST_ANSWERS = Duration.ofMillis(30);

    /** By its own configuration it would be a member again after each start. */
    private static final Distrust DISMISSED =
            new Distrust(true, "a member reports that this replica was removed from the group");

    private static final long GROUPS_WITH_FULL_LOGS = 200;
    private static final long GROUPS_WITH_SHORTEST_LOGS = 1600;

    private final OpenGroups groups;
    private final DistrustedGroups distrusted;
    private final RaftEnvironment environment;
    private volatile @Nullable HostedGroup owned;

    GroupOwner(OpenGroups groups, DistrustedGroups distrusted, RaftEnvironment environment) {
        this.groups = groups;
        this.distrusted = distrusted;
        this.environment = environment;
    }

    /** To be called once, before the group is in the server. */
    void owns(HostedGroup group) {
        owned = group;
    }

    private HostedGroup hosted() {
        return Objects.requireNonNull(owned);
    }

    @Override
    public IoThreads io() {
        return groups.io();
    }

    @Override
    public ElectionWindow elections() {
        return groups.elections();
    }

    @Override
    public VotingRights.Origin origin() {
        return groups.origin(hosted().id());
    }

    @Override
    public GroupLogFiles openLogFiles(RaftStorageMetadata vote, GroupLogFiles.Change syncPayloads) {
        return new GroupLogFiles(
                hosted().id(),
                environment.files(),
                hosted().currentDirectory(),
                groups.wal(),
                vote,
                syncPayloads,
                cause -> failed(
                        new GroupFailure(GroupFailure.Kind.STORAGE, "write of the Raft log or the vote", cause)));
    }

    @Override
    public CompletableFuture<Void> create(GroupLogFiles files) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        return groups.unstoredRegistration(hosted().id())
                .map(registration -> files.create(registration)
                        .thenCompose(logged ->
                                logged ? done : CompletableFuture.runAsync(() -> sync(files), io().logWrites())))
                .orElse(done);
    }

    private static void sync(GroupLogFiles files) {
        try {
            files.sync();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // the files have reported it, or are closed
        }
    }

    @Override
    public long shareOfEntries(int configured) {
        long groupsCounted = Math.max(GROUPS_WITH_FULL_LOGS, Math.min(groups.count(), GROUPS_WITH_SHORTEST_LOGS));
        return (configured * GROUPS_WITH_FULL_LOGS + groupsCounted - 1) / groupsCounted;
    }

    @Override
    public void leadershipChanged() {
        groups.leadershipChanges().add(this);
    }

    @Override
    public void notLeader() {
        hosted().failReadRounds();
    }

    /** Takes no lock, because a group that is being reopened would delay the whole batch. */
    void tellLeadership() {
        HostedGroup hosted = hosted();
        groups.get(hosted.id())
                .filter(group -> group.hosted().equals(hosted))
                .ifPresent(group -> environment.listener().leadershipChanged(hosted.id(), group.leadership()));
    }

    @Override
    public void damaged(String what) {
        RaftEnvironment.run(environment.events(), () -> environment.listener().damaged(hosted().id(), what));
    }

    @Override
    public void failed(GroupFailure failed) {
        HostedGroup hosted = hosted();
        GroupFailure failure = asCondemned(hosted, failed);
        if (hosted.end(failure.message())) {
            LOG.error(
                    "group failed group={} kind={} reason={}",
                    hosted.id(),
                    failure.kind(),
                    failure.message(),
                    failure.cause());
            background(() -> end(hosted, failure));
        }
    }

    private void background(Runnable task) {
        RaftEnvironment.run(environment.background(), task);
    }

    private static GroupFailure asCondemned(HostedGroup hosted, GroupFailure failure) {
        return failure.kind() == GroupFailure.Kind.DISMISSED
                ? hosted.condemned()
                        .map(what -> new GroupFailure(GroupFailure.Kind.DAMAGED, what, null))
                        .orElse(failure)
                : failure;
    }

    private void end(HostedGroup hosted, GroupFailure failure) {
        // A defect of the machine would strike the next leader as well.
        boolean ofThisReplica = failure.kind() == GroupFailure.Kind.STORAGE
                || failure.kind() == GroupFailure.Kind.DAMAGED
                || failure.kind() == GroupFailure.Kind.UNSUPPORTED;
        if (!ofThisReplica || !TimeoutNow.isDue(hosted)) {
            bury(hosted, failure);
            return;
        }
        environment
                .scheduler()
                .after(
                        LAST_ANSWERS,
                        () -> background(() -> {
                            TimeoutNow.of(hosted, groups.server()).ifPresent(this::background);
                            bury(hosted, failure);
                        }));
    }

    /** Marked first, while nobody can open it yet. */
    private synchronized void bury(HostedGroup hosted, GroupFailure failure) {
        if (failure.kind() == GroupFailure.Kind.DAMAGED) {
            distrusted.tryAdd(hosted.id(), Distrust.damaged(failure.message()));
        } else if (failure.kind() == GroupFailure.Kind.DISMISSED && !hosted.isNoMember()) {
            distrusted.tryAdd(hosted.id(), DISMISSED);
        } else if (failure.kind() == GroupFailure.Kind.ABANDONED) {
            distrusted.tryAdd(hosted.id(), Distrust.ABANDONED);
        }
        groups.remove(hosted);
        environment.listener().failed(hosted.id(), failure);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the very adapter
    public void reopen(String reason, BooleanSupplier due) {
        HostedGroup hosted = hosted();
        if (hosted.ended()) {
            return;
        }
        RatisStateMachine adapter = hosted.machine();
        background(() -> {
            hosted.notices().lock();
            try {
                if (hosted.machine() == adapter && due.getAsBoolean()) {
                    renew(hosted, reason);
                }
            } finally {
                hosted.notices().unlock();
            }
        });
    }

    @SuppressWarnings("ReferenceEquality") // the very adapter
    private synchronized void renew(HostedGroup hosted, String reason) {
        if (hosted.ended()) {
            return;
        }
        LOG.warn("group reopened group={} reason={}", hosted.id(), reason);
        hosted.gate().close(reason);
        RatisStateMachine former = hosted.machine();
        former.detach();
        try {
            groups.renew(hosted, this);
            if (hosted.ended()) { // meanwhile, by who found only the former one to close
                groups.remove(hosted);
            }
        } catch (IOException | DamagedReplicaException | RuntimeException e) {
            if (hosted.machine() == former) {
                former.attach(); // to be closed with its machine
            }
            if (hosted.ended()) {
                groups.remove(hosted);
                return;
            }
            failed(new GroupFailure(
                    e instanceof DamagedReplicaException ? GroupFailure.Kind.DAMAGED : GroupFailure.Kind.STORAGE,
                    "reopen",
                    e));
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the very adapter
    public void closed() {
        HostedGroup hosted = hosted();
        if (hosted.ended()) {
            return;
        }
        if (hosted.isNoMember()) {
            failed(new GroupFailure(
                    GroupFailure.Kind.DISMISSED, "the configuration does not include this replica", null));
            return;
        }
        // The leader may have told Ratis to close, which says so only when it has done it.
        RatisStateMachine adapter = hosted.machine();
        environment.scheduler().after(CLOSE_REASON_WAIT, () -> {
            if (hosted.machine() == adapter) {
                failed(new GroupFailure(GroupFailure.Kind.STORAGE, "Ratis closed the group", null));
            }
        });
    }
}
