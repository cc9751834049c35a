package io.gq.simulation.workload.groups;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.proto.v1.GroupOffset;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.GroupConsumer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks assignments and committed offsets as they are observed. Each commit carries its own number as metadata, so a read of the offsets
 * names the commit that it reflects.
 */
final class GroupLedger implements GroupConsumer.Listener {

    private record Owner(String member, int epoch) {}

    /** One attempt to commit one partition's offset. */
    static final class Commit {
        private final String member;
        private final int epoch;
        private final GroupOffset offset;
        private final long invokeNs;
        /** The latest owner that was known when the commit was sent. */
        private final @Nullable Owner owner;
        /** Unbounded unless it was acknowledged, because the request may still be in flight. */
        private long completeNs = Long.MAX_VALUE;

        private boolean rejected;

        private Commit(String member, int epoch, GroupOffset offset, long invokeNs, @Nullable Owner owner) {
            this.member = member;
            this.epoch = epoch;
            this.offset = offset;
            this.invokeNs = invokeNs;
            this.owner = owner;
        }

        GroupOffset offset() {
            return offset;
        }

        void rejected() {
            rejected = true;
        }

        @Override
        public String toString() {
            return "commit " + offset.getMetadata() + " of " + GroupConsumer.partitionOf(offset) + " at "
                    + offset.getOffset() + " by " + member + " in epoch " + epoch;
        }
    }

    private final Stage stage;
    private final List<TopicPartition> partitions;
    private final List<Commit> commits = new ArrayList<>();
    private final Map<TopicPartition, NavigableMap<Integer, Owner>> owners = new HashMap<>();
    private final Set<Commit> observed = new LinkedHashSet<>();

    GroupLedger(Stage stage, List<TopicPartition> partitions) {
        this.stage = stage;
        this.partitions = partitions;
        partitions.forEach(partition -> owners.put(partition, new TreeMap<>()));
    }

    @Override
    public void assigned(String member, int epoch, Set<TopicPartition> assigned) {
        for (TopicPartition partition : assigned) {
            require(
                    owners.containsKey(partition),
                    "%s was assigned %s, to which it has not subscribed.",
                    member,
                    partition);
            Owner other = owners.get(partition).putIfAbsent(epoch, new Owner(member, epoch));
            require(
                    other == null || other.member().equals(member),
                    "%s was assigned to both %s and %s.",
                    partition,
                    other,
                    member);
        }
    }

    /** Called before the commit is sent. */
    Commit begin(String member, int epoch, GroupOffset offset) {
        Map.Entry<Integer, Owner> latest =
                owners.get(GroupConsumer.partitionOf(offset)).lastEntry();
        GroupOffset numbered =
                offset.toBuilder().setMetadata(Integer.toString(commits.size())).build();
        Commit commit =
                new Commit(member, epoch, numbered, stage.nanoTime(), latest == null ? null : latest.getValue());
        commits.add(commit);
        return commit;
    }

    void acknowledged(Commit commit) {
        commit.completeNs = stage.nanoTime();
        requireNotFenced(commit);
    }

    private static void requireNotFenced(Commit commit) {
        Owner owner = commit.owner;
        require(
                owner == null || owner.epoch() <= commit.epoch || owner.member().equals(commit.member),
                "The coordinator accepted %s, which was sent after the partition had moved to %s.",
                commit,
                owner);
    }

    @Override
    public void committedRead(long invokeNs, List<GroupOffset> offsets) {
        Map<TopicPartition, Commit> found = new HashMap<>();
        for (GroupOffset offset : offsets) {
            Commit commit = commits.get(Integer.parseInt(offset.getMetadata()));
            require(
                    GroupConsumer.partitionOf(offset).equals(GroupConsumer.partitionOf(commit.offset))
                            && offset.getOffset() == commit.offset.getOffset(),
                    "The group returned %s for %s.",
                    offset,
                    commit);
            requireNotFenced(commit);
            observed.add(commit);
            found.put(GroupConsumer.partitionOf(offset), commit);
        }
        for (TopicPartition partition : partitions) {
            requireCurrent(partition, found.get(partition), invokeNs);
        }
    }

    /** A read must not miss a commit that was acknowledged before the read, and sent after the one that it returned. */
    private void requireCurrent(TopicPartition partition, @Nullable Commit returned, long readNs) {
        for (Commit other : commits) {
            boolean missed = other.completeNs < readNs
                    && (returned == null || returned.completeNs < other.invokeNs)
                    && GroupConsumer.partitionOf(other.offset).equals(partition);
            require(!missed, "The group returned %s after it had acknowledged %s.", returned, other);
        }
    }

    /** Called last, because a read can see a commit before its rejection arrives. */
    void requireRejectedCommitsInvisible() {
        observed.forEach(commit -> require(!commit.rejected, "The group returned %s, which it had rejected.", commit));
    }

    boolean anyAcknowledged() {
        return commits.stream().anyMatch(commit -> commit.completeNs != Long.MAX_VALUE);
    }
}
