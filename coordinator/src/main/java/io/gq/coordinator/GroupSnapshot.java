package io.gq.coordinator;

import io.gq.proto.v1.CoordinatorCommand;
import io.gq.proto.v1.GroupOffsets;
import io.gq.proto.v1.GroupRecord;
import io.gq.proto.v1.PartitionOffset;
import io.gq.proto.v1.SnapshotBegin;
import io.gq.proto.v1.SnapshotEnd;
import io.gq.proto.v1.SnapshotPart;
import io.gq.proto.v1.StagedOffsets;
import io.gq.proto.v1.TopicOffsets;
import io.gq.proto.v1.TransactionRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** All groups and transactions as records, from which {@link GroupMachine} makes them again. */
final class GroupSnapshot {

    private static final int PART_BYTES = 256 << 10;
    private static final int PIECE_BYTES = 32 << 10;

    private GroupSnapshot() {}

    /**
     *
     * @param out given the commands in their order, none larger than {@link #PART_BYTES} but for a group that is so itself
     */
    static void write(GroupMachine machine, Consumer<CoordinatorCommand.Builder> out) {
        out.accept(CoordinatorCommand.newBuilder()
                .setSnapshotBegin(SnapshotBegin.newBuilder().setAfterOffset(machine.lastOffset())));
        Parts parts = new Parts(out);
        int count = 0;
        for (Group group : machine.groups()) {
            count++;
            parts.add(group.toRecord());
            for (TopicOffsets topic : group.offsets().values()) {
                for (List<PartitionOffset> some : pieces(topic.getPartitionsList())) {
                    parts.add(GroupOffsets.newBuilder()
                            .setGroup(group.name())
                            .addTopics(TopicOffsets.newBuilder()
                                    .setTopicId(topic.getTopicId())
                                    .setName(topic.getName())
                                    .addAllPartitions(some))
                            .build());
                }
            }
        }
        List<TransactionRecord> transactions =
                List.copyOf(machine.transactions().all());
        transactions.forEach(parts::add);
        List<StagedOffsets> staged = machine.staged().all();
        staged.forEach(parts::add);
        parts.flush();
        out.accept(CoordinatorCommand.newBuilder()
                .setSnapshotEnd(SnapshotEnd.newBuilder()
                        .setGroups(count)
                        .setTransactions(transactions.size())
                        .setStaged(staged.size())));
    }

    private static List<List<PartitionOffset>> pieces(List<PartitionOffset> all) {
        List<List<PartitionOffset>> pieces = new ArrayList<>();
        int from = 0;
        int bytes = 0;
        for (int to = 1; to <= all.size(); to++) {
            bytes += all.get(to - 1).getSerializedSize();
            if (bytes >= PIECE_BYTES || to == all.size()) {
                pieces.add(all.subList(from, to));
                from = to;
                bytes = 0;
            }
        }
        return pieces;
    }

    private static final class Parts {

        private final Consumer<CoordinatorCommand.Builder> out;
        private SnapshotPart.Builder part = SnapshotPart.newBuilder();
        private int bytes;

        Parts(Consumer<CoordinatorCommand.Builder> out) {
            this.out = out;
        }

        void add(GroupRecord group) {
            grow(group.getSerializedSize());
            part.addGroups(group);
        }

        void add(GroupOffsets offsets) {
            grow(offsets.getSerializedSize());
            part.addOffsets(offsets);
        }

        void add(TransactionRecord transaction) {
            grow(transaction.getSerializedSize());
            part.addTransactions(transaction);
        }

        void add(StagedOffsets staged) {
            grow(staged.getSerializedSize());
            part.addStaged(staged);
        }

        /** What is large comes alone, since a record has its limit. */
        private void grow(int by) {
            if (bytes + by > PART_BYTES) {
                flush();
            }
            bytes += by;
        }

        void flush() {
            if (bytes > 0) {
                out.accept(CoordinatorCommand.newBuilder().setSnapshotPart(part));
                part = SnapshotPart.newBuilder();
                bytes = 0;
            }
        }
    }
}
