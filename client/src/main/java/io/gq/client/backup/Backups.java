package io.gq.client.backup;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.BrokerDescription;
import io.gq.client.internal.BackupSession;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Futures;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.BackupTopic;
import io.gq.proto.v1.BeginBackupResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Captures restore points. This needs feature level 3, Alter on the cluster and Read on every topic. This class is thread-safe. */
public final class Backups {

    private static final Duration DESCRIBE_TIMEOUT = Duration.ofSeconds(10);

    private final ClientRuntime runtime;

    /** Use {@link io.gq.client.GqClient#backups}. */
    public Backups(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /**
     * Makes one attempt to capture the whole cluster. Queues, routes and commits of transactions pause meanwhile, for at most 2 s. The
     * caller closes the result.
     *
     * @throws GqException after a failure that is retriable or has an unknown outcome, such as a change of leader, try again after a pause
     */
    public RestorePoint capture() {
        List<BackupSession> sessions = new ArrayList<>();
        try {
            begin(sessions);
            onAll(sessions, BackupSession::pause);
            onAll(sessions, BackupSession::captureOffsets);
            onAll(sessions, BackupSession::capturePartitions);
            return new RestorePoint(
                    sessions,
                    sessions.stream().map(BackupSession::resume).toList().stream()
                            .map(resumed -> Futures.join(resumed, "Backup"))
                            .toList());
        } catch (RuntimeException e) {
            onAll(sessions, BackupSession::close);
            throw e;
        }
    }

    /** Adds the sessions, of which the first has the metadata. A broker may be unreachable as long as it leads nothing. */
    private void begin(List<BackupSession> sessions) {
        List<CompletableFuture<BackupSession>> begun = new ArrayList<>();
        for (BrokerAddress broker : liveBrokers()) {
            begun.add(BackupSession.begin(runtime, broker, begun.isEmpty()));
        }
        GqException failure = null;
        for (CompletableFuture<BackupSession> session : begun) {
            try {
                sessions.add(Futures.join(session, "Backup"));
            } catch (GqException e) {
                failure = failure == null ? e : failure;
            }
        }
        if (failure != null && begun.get(0).isCompletedExceptionally()) {
            throw failure;
        }
        checkLeaders(sessions, failure);
    }

    /** Starts with a random one, so that a retry is likely to read the metadata from another broker. */
    private List<BrokerAddress> liveBrokers() {
        List<BrokerAddress> brokers = new ArrayList<>();
        try (Admin admin = new Admin(runtime).within(DESCRIBE_TIMEOUT)) {
            admin.describeCluster().brokers().stream()
                    .filter(BrokerDescription::alive)
                    .forEach(broker -> brokers.add(BrokerAddress.parse(broker.address())));
        }
        if (brokers.isEmpty()) {
            throw new GqException(ErrorCode.BROKER_UNAVAILABLE, "The cluster reports no live broker.");
        }
        Collections.rotate(brokers, runtime.outside().random().nextInt(brokers.size()));
        return brokers;
    }

    /** Checked before the pause, so that a cluster with an offline partition is not paused for nothing. */
    private static void checkLeaders(List<BackupSession> sessions, @Nullable GqException cause) {
        Set<String> led = new HashSet<>();
        sessions.forEach(session -> led.addAll(session.begun().getLedGroupsList()));
        BeginBackupResponse cluster = sessions.get(0).begun();
        for (BackupTopic topic : cluster.getTopicsList()) {
            for (int partition = 0; partition < topic.getGroupsCount(); partition++) {
                if (!led.contains(topic.getGroups(partition))) {
                    throw leaderless("Partition " + partition + " of topic '" + topic.getName() + "'", cause);
                }
            }
        }
        if (!led.containsAll(cluster.getShardGroupsList())) {
            throw leaderless("A shard of the group coordinator", cause);
        }
    }

    private static GqException leaderless(String what, @Nullable GqException cause) {
        return cause != null
                ? cause
                : new GqException(ErrorCode.LEADER_NOT_AVAILABLE, what + " has no leader, so it cannot be backed up.");
    }

    /** Fails with the first failure, so that the other brokers are not kept paused until the slowest has responded. */
    static void onAll(List<BackupSession> sessions, Function<BackupSession, CompletableFuture<?>> step) {
        CompletableFuture<?>[] calls = sessions.stream().map(step).toArray(CompletableFuture[]::new);
        CompletableFuture<Void> all = CompletableFuture.allOf(calls);
        for (CompletableFuture<?> call : calls) {
            Futures.whenDone(call, (value, failure) -> {
                if (failure != null) {
                    all.completeExceptionally(failure);
                }
            });
        }
        Futures.join(all, "Backup");
    }
}
