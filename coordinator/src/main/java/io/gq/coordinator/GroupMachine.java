package io.gq.coordinator;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.UnsupportedVersionException;
import io.gq.core.service.Identity;
import io.gq.proto.v1.AssignGeneration;
import io.gq.proto.v1.AssignPartitions;
import io.gq.proto.v1.BeginGeneration;
import io.gq.proto.v1.CommitOffsets;
import io.gq.proto.v1.CoordinatorCommand;
import io.gq.proto.v1.DeleteGroup;
import io.gq.proto.v1.DeleteOffsets;
import io.gq.proto.v1.GroupMember;
import io.gq.proto.v1.GroupOffsets;
import io.gq.proto.v1.MarkOffsets;
import io.gq.proto.v1.PutMember;
import io.gq.proto.v1.ReleasePartitions;
import io.gq.proto.v1.RemoveMember;
import io.gq.proto.v1.SnapshotEnd;
import io.gq.proto.v1.SnapshotPart;
import io.gq.proto.v1.StageOffsets;
import io.gq.proto.v1.StagedOffsets;
import io.gq.proto.v1.TopicOffsets;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups and transactions of one shard: what the records of its log come to. Deterministic; one thread applies, any thread reads.
 *
 * <pre>
 *   log:  [ SnapshotBegin, SnapshotPart..., SnapshotEnd ]  command  command ...
 * </pre>
 *
 * What lies before a whole snapshot is deleted. One that was broken off, since its leader failed, is passed over. A command replaces its
 * group in a single step, so that no reader sees a part of its effect.
 */
public final class GroupMachine implements GroupLookup {

    private static final Logger LOG = LoggerFactory.getLogger(GroupMachine.class);

    private static final Applied SNAPSHOT_BROKEN =
            Applied.refused(ErrorCode.INVALID_REQUEST, "The snapshot is incomplete.");

    private final Fragments fragments = new Fragments();
    private volatile Map<String, Group> groups = new ConcurrentHashMap<>();
    private volatile long timeMs;
    private volatile long lastOffset = -1;
    private volatile long bytesSinceSnapshot;
    private volatile TransactionMachine transactions = new TransactionMachine();
    private volatile StagedCommits staged = new StagedCommits();
    private @Nullable Loading loading;

    private record Loading(Map<String, Group> groups, TransactionMachine transactions, StagedCommits staged) {}

    /**
     * @param group that the record is about; empty if it is about none
     * @param event what happened to its members, for people; empty if nothing did
     */
    record Step(long call, Optional<String> group, String event, Applied applied) {}

    /** A group and its staged offsets after the same record. */
    record WithStaged(Group group, List<StagedOffsets> staged) {}

    @Override
    public Optional<Group> group(String name) {
        return Optional.ofNullable(groups.get(name));
    }

    synchronized WithStaged withStaged(String name) {
        return new WithStaged(orEmpty(name), staged.of(name));
    }

    /** As they are now; changes meanwhile may show. */
    public Iterable<Group> groups() {
        return groups.values();
    }

    TransactionMachine transactions() {
        return transactions;
    }

    StagedCommits staged() {
        return staged;
    }

    /** Log time of the last record. */
    long timeMs() {
        return timeMs;
    }

    /** Offset of the last record applied; -1: none. */
    public long lastOffset() {
        return lastOffset;
    }

    /** Bytes of the records behind the last whole snapshot. */
    long bytesSinceSnapshot() {
        return bytesSinceSnapshot;
    }

    /** @throws UnsupportedVersionException if a newer version wrote the record; the replica must go no further then */
    synchronized Step apply(long offset, ByteBuffer value) {
        Step step = dispatch(offset, value);
        long before = bytesSinceSnapshot; // only this thread writes it
        bytesSinceSnapshot = before + value.remaining();
        lastOffset = offset;
        return step;
    }

    private Step dispatch(long offset, ByteBuffer value) {
        CoordinatorCommand command;
        try {
            command = CoordinatorCommand.parseFrom(value.duplicate());
        } catch (InvalidProtocolBufferException e) {
            LOG.warn("coordinator record refused reason=malformed");
            return new Step(
                    0, Optional.empty(), "", Applied.refused(ErrorCode.INVALID_REQUEST, "The record is malformed."));
        }
        if (command.getNeedsFeatureLevel() > Feature.LEVEL_KNOWN) {
            throw unknown(command);
        }
        if (!command.hasFragment()) {
            fragments.discard();
        }
        timeMs = Math.max(timeMs, command.getTimeMs());
        return switch (command.getCommandCase()) {
            case FRAGMENT -> reassemble(command, offset);
            case SNAPSHOT_BEGIN -> {
                // the first record of a log, or one that follows what the snapshot was taken from
                boolean whole = lastOffset == -1
                        || lastOffset == command.getSnapshotBegin().getAfterOffset();
                loading = whole
                        ? new Loading(new ConcurrentHashMap<>(), new TransactionMachine(), new StagedCommits())
                        : null;
                yield step(command, null, whole ? Applied.DONE : SNAPSHOT_BROKEN);
            }
            case SNAPSHOT_PART -> {
                load(command.getSnapshotPart());
                yield step(command, null, loading == null ? SNAPSHOT_BROKEN : Applied.DONE);
            }
            case SNAPSHOT_END -> {
                yield step(command, null, end(command.getSnapshotEnd(), offset) ? Applied.DONE : SNAPSHOT_BROKEN);
            }
            case PUT_MEMBER -> {
                PutMember put = command.getPutMember();
                boolean known = has(put.getGroup(), put.getMember().getMemberId());
                yield step(command, put.getGroup(), put(put), name(put.getMember()) + (known ? " changed" : " joined"));
            }
            case REMOVE_MEMBER -> {
                RemoveMember remove = command.getRemoveMember();
                String name = group(remove.getGroup())
                        .map(group -> group.members().get(remove.getMemberId()))
                        .map(GroupMachine::name)
                        .orElse(remove.getMemberId());
                yield step(command, remove.getGroup(), remove(remove), name + " " + remove.getReason());
            }
            case ASSIGN_PARTITIONS ->
                step(command, command.getAssignPartitions().getGroup(), assign(command.getAssignPartitions()));
            case RELEASE_PARTITIONS ->
                step(command, command.getReleasePartitions().getGroup(), release(command.getReleasePartitions()));
            case BEGIN_GENERATION -> {
                BeginGeneration begin = command.getBeginGeneration();
                yield step(command, begin.getGroup(), begin(begin), begin.getMembersCount() + " members joined");
            }
            case ASSIGN_GENERATION ->
                step(command, command.getAssignGeneration().getGroup(), assign(command.getAssignGeneration()));
            case COMMIT_OFFSETS ->
                step(command, command.getCommitOffsets().getGroup(), commit(command.getCommitOffsets()));
            case DELETE_OFFSETS ->
                step(command, command.getDeleteOffsets().getGroup(), delete(command.getDeleteOffsets()));
            case DELETE_GROUP -> step(command, command.getDeleteGroup().getGroup(), delete(command.getDeleteGroup()));
            case TRANSACTION -> {
                loading = null; // interrupts a snapshot, like a group's command
                yield step(command, null, transactions.apply(command.getTransaction(), timeMs));
            }
            case STAGE_OFFSETS ->
                step(
                        command,
                        command.getStageOffsets().getStaged().getOffsets().getGroup(),
                        stage(command.getStageOffsets()));
            case MARK_OFFSETS ->
                step(command, command.getMarkOffsets().getGroup(), mark(command.getMarkOffsets(), offset));
            case COMMAND_NOT_SET -> throw unknown(command);
        };
    }

    /** Only the last fragment reports an outcome for the call. */
    private Step reassemble(CoordinatorCommand command, long offset) {
        return fragments
                .add(command.getCall(), command.getFragment())
                .map(whole -> dispatch(offset, whole.asReadOnlyByteBuffer()))
                .orElseGet(() -> Fragments.isLast(command.getFragment())
                        ? step(command, null, Fragments.INCOMPLETE)
                        : new Step(0, Optional.empty(), "", Applied.DONE));
    }

    private static UnsupportedVersionException unknown(CoordinatorCommand command) {
        return new UnsupportedVersionException("coordinator command of kinds "
                + command.getUnknownFields().asMap().keySet() + " that needs feature level "
                + command.getNeedsFeatureLevel());
    }

    private Step step(CoordinatorCommand command, @Nullable String group, Applied applied) {
        return step(command, group, applied, "");
    }

    private Step step(CoordinatorCommand command, @Nullable String group, Applied applied, String event) {
        if (group != null) {
            loading = null; // a snapshot that another record interrupts is never finished
        }
        return new Step(command.getCall(), Optional.ofNullable(group), event, applied);
    }

    private boolean has(String group, String member) {
        return group(group).map(found -> found.members().containsKey(member)).orElse(false);
    }

    /** What people know the member by. */
    static String name(GroupMember member) {
        if (!member.getInstanceId().isEmpty()) {
            return member.getInstanceId();
        }
        return member.getClientId().isEmpty() ? member.getMemberId() : member.getClientId();
    }

    private Applied put(PutMember command) {
        GroupMember member = command.getMember();
        Group before = groups.getOrDefault(command.getGroup(), Group.named(command.getGroup(), timeMs));
        if (!before.members().isEmpty() && before.classic() != member.hasClassic()) {
            return Refusals.otherKind(before);
        }
        GroupMember holder = before.holder(member.getInstanceId());
        return holder != null && !holder.getMemberId().equals(member.getMemberId())
                ? edit(command.getGroup(), before, editor -> editor.replace(holder, member))
                : edit(command.getGroup(), before, editor -> editor.put(member));
    }

    private Applied remove(RemoveMember command) {
        Group before = groups.get(command.getGroup());
        if (before == null || !before.members().containsKey(command.getMemberId())) {
            return Refusals.unknownMember(command.getGroup(), command.getMemberId());
        }
        return edit(command.getGroup(), before, editor -> editor.remove(command.getMemberId()));
    }

    private Applied assign(AssignPartitions command) {
        Group before = groups.get(command.getGroup());
        if (before == null
                || before.classic()
                || before.membersEpoch() != command.getMembersEpoch()
                || before.imageVersion() > command.getImageVersion()) {
            return Applied.refused(
                    ErrorCode.INVALID_REQUEST,
                    "Group '" + command.getGroup() + "' changed after the assignment was computed.");
        }
        return edit(command.getGroup(), before, editor -> editor.assign(command));
    }

    private Applied release(ReleasePartitions command) {
        Group before = groups.get(command.getGroup());
        if (before == null || !before.members().containsKey(command.getMemberId())) {
            return Refusals.unknownMember(command.getGroup(), command.getMemberId());
        }
        return edit(
                command.getGroup(),
                before,
                editor -> editor.release(command.getMemberId(), command.getEpoch(), command.getTopicsList()));
    }

    private Applied begin(BeginGeneration command) {
        Group before = groups.getOrDefault(command.getGroup(), Group.named(command.getGroup(), timeMs));
        if (!before.members().isEmpty() && !before.classic()) {
            return Refusals.otherKind(before);
        }
        if (before.membersEpoch() != command.getMembersEpoch()) {
            return Refusals.rebalancing(command.getGroup());
        }
        return edit(command.getGroup(), before, editor -> editor.begin(command));
    }

    private Applied assign(AssignGeneration command) {
        Group before = groups.get(command.getGroup());
        if (before == null || !before.classic() || before.generation().getNumber() != command.getGeneration()) {
            return Refusals.staleGeneration(command.getGroup(), command.getGeneration());
        }
        return before.generation().getAssigned()
                ? Applied.DONE
                : edit(command.getGroup(), before, editor -> editor.assign(command));
    }

    private Applied edit(String name, Group before, Consumer<GroupEditor> change) {
        GroupEditor editor = new GroupEditor(before, timeMs);
        change.accept(editor);
        groups.put(name, editor.build());
        return Applied.DONE;
    }

    private Applied commit(CommitOffsets command) {
        Group before = groups.get(command.getGroup());
        if (command.getMemberId().isEmpty()) {
            if (before != null && !before.members().isEmpty()) {
                return Refusals.notEmpty(before, "resetting its offsets");
            }
            before = before == null ? Group.named(command.getGroup(), timeMs) : before;
        } else if (before == null || !before.members().containsKey(command.getMemberId())) {
            return Refusals.unknownMember(command.getGroup(), command.getMemberId());
        } else if (before.classic() && before.generation().getNumber() != command.getEpoch()) {
            return Refusals.staleGeneration(command.getGroup(), command.getEpoch());
        } else if (before.classic() && !before.generation().getAssigned()) {
            return Refusals.rebalancing(command.getGroup());
        }
        OffsetCommit.Result result = OffsetCommit.apply(before, command, timeMs);
        groups.put(command.getGroup(), result.group());
        staged.supersede(OffsetCommit.accepted(command, result.refused()));
        return new Applied(null, "", result.refused());
    }

    private Applied stage(StageOffsets command) {
        StagedOffsets offsets = command.getStaged();
        CommitOffsets commit = offsets.getOffsets();
        if (staged.markedAfter(offsets.getProducerId(), command.getConfirmedAfterOffset())) {
            return TransactionErrors.completing(offsets.getTransactionalId());
        }
        Group group = groups.getOrDefault(commit.getGroup(), Group.named(commit.getGroup(), timeMs));
        if (command.getNeedsEmptyGroup() && !group.members().isEmpty()) {
            return Refusals.notEmpty(group, "committing from outside the group");
        }
        if (!commit.getMemberId().isEmpty()) {
            if (!group.members().containsKey(commit.getMemberId())) {
                return Refusals.unknownMember(commit.getGroup(), commit.getMemberId());
            }
            if (group.classic() && group.generation().getNumber() != commit.getEpoch()) {
                return Refusals.staleGeneration(commit.getGroup(), commit.getEpoch());
            }
        }
        List<Applied.Refused> refused =
                OffsetCommit.apply(group, commit, timeMs).refused();
        // Without its member, the commit is not checked again at the marker.
        CommitOffsets accepted = OffsetCommit.accepted(commit, refused).toBuilder()
                .clearMemberId()
                .clearEpoch()
                .build();
        if (accepted.getTopicsCount() > 0) {
            groups.put(group.name(), group);
            staged.stage(offsets.toBuilder().setOffsets(accepted).build());
        }
        return new Applied(null, "", refused);
    }

    private Applied mark(MarkOffsets command, long offset) {
        List<CommitOffsets> committed = staged.end(command.getGroup(), command.getMarker(), offset);
        groups.computeIfPresent(command.getGroup(), (name, before) -> {
            Group after = before;
            for (CommitOffsets commit : committed) {
                after = OffsetCommit.apply(after, commit, timeMs).group();
            }
            return after;
        });
        return Applied.DONE;
    }

    private Applied delete(DeleteOffsets command) {
        Group before = groups.get(command.getGroup());
        if (before == null) {
            return Refusals.unknownGroup(command.getGroup());
        }
        if (before.membersEpoch() != command.getMembersEpoch()) {
            return Applied.refused(
                    ErrorCode.NOT_READY,
                    "The members of group '" + command.getGroup() + "' changed; retry the request.");
        }
        CommitOffsets deletion = OffsetCommit.deleting(command.getGroup(), command.getTopicsList());
        groups.put(
                command.getGroup(), OffsetCommit.apply(before, deletion, timeMs).group());
        staged.supersede(deletion);
        return Applied.DONE;
    }

    private Applied delete(DeleteGroup command) {
        Group before = groups.get(command.getGroup());
        if (before == null) {
            return Refusals.unknownGroup(command.getGroup());
        }
        if (!before.members().isEmpty()) {
            return Refusals.notEmpty(before, "deleting it");
        }
        if (!staged.of(command.getGroup()).isEmpty()) {
            return Applied.refused(
                    ErrorCode.GROUP_NOT_EMPTY,
                    "An incomplete transaction has staged offsets for group '" + command.getGroup()
                            + "'. Wait for it or abort it.");
        }
        if (command.getIdleSinceMs() != 0 && !before.idleSince(command.getIdleSinceMs())) {
            return Applied.refused(ErrorCode.INVALID_REQUEST, "Group '" + command.getGroup() + "' is no longer idle.");
        }
        if (!command.getExpectedId().isEmpty()) {
            Identity found = Identity.ofGroup(command.getGroup(), Descriptions.positions(before));
            if (!found.id().equals(command.getExpectedId())) {
                return Applied.refused(
                        ErrorCode.CONFLICT, String.valueOf(found.replaced().getMessage()));
            }
        }
        groups.remove(command.getGroup());
        return Applied.DONE;
    }

    private void load(SnapshotPart part) {
        if (loading == null) {
            return;
        }
        Map<String, Group> into = loading.groups();
        part.getTransactionsList().forEach(loading.transactions()::put);
        part.getStagedList().forEach(loading.staged()::load);
        part.getGroupsList().forEach(record -> into.put(record.getName(), Group.of(record)));
        for (GroupOffsets offsets : part.getOffsetsList()) {
            Group group = into.get(offsets.getGroup());
            if (group != null) {
                Map<ByteString, TopicOffsets> all = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
                all.putAll(group.offsets());
                offsets.getTopicsList()
                        .forEach(topic -> all.merge(
                                topic.getTopicId(),
                                topic,
                                (one, more) -> one.toBuilder()
                                        .addAllPartitions(more.getPartitionsList())
                                        .build()));
                into.put(group.name(), group.withOffsets(all));
            }
        }
    }

    private boolean end(SnapshotEnd end, long offset) {
        Loading loaded = loading;
        loading = null;
        if (loaded == null
                || loaded.groups().size() != end.getGroups()
                || loaded.transactions().all().size() != end.getTransactions()
                || loaded.staged().all().size() != end.getStaged()) {
            return false;
        }
        loaded.staged().loaded(offset);
        groups = loaded.groups();
        transactions = loaded.transactions();
        staged = loaded.staged();
        bytesSinceSnapshot = 0;
        return true;
    }
}
