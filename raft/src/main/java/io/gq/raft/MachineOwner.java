package io.gq.raft;

import io.gq.raft.transport.IoThreads;
import io.gq.raft.wal.GroupLogFiles;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.impl.ElectionWindow;
import org.apache.ratis.server.impl.VotingRights;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/** To whom {@link RatisStateMachine} tells what happens to its group. All calls return at once. */
interface MachineOwner {

    /** The threads on which the group runs. */
    IoThreads io();

    ElectionWindow elections();

    VotingRights.Origin origin();

    /** Returns the files to which the group writes its log and votes. The caller closes them. */
    GroupLogFiles openLogFiles(RaftStorageMetadata vote, GroupLogFiles.Change syncPayloads);

    /** Logs the group's creation if it has no files yet. Completes once that is durable. */
    CompletableFuture<Void> create(GroupLogFiles files);

    /** Returns how many of the configured log entries this group may keep, given the other groups that share the heap. */
    long shareOfEntries(int configured);

    void leadershipChanged();

    /** Whoever waits to hear that this replica still leads waits in vain. */
    void notLeader();

    void failed(GroupFailure failure);

    /** A leader cannot send what a follower needs, since its own copy is lost or not what was written; all else it may go on with. */
    void damaged(String what);

    /** Ratis closed the group; where nobody asked for it and no reason was given, something broke in Ratis. */
    void closed();

    /** An installed snapshot was not asked for again: the group has to be opened anew to load it. */
    void reopen(String reason, BooleanSupplier due);
}
