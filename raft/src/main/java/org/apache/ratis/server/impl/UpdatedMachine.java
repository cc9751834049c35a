package org.apache.ratis.server.impl;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;

/** What the classes of this package need from a state machine beyond the interface of Ratis. */
public interface UpdatedMachine {

    /** Whether the entry can be applied now without waiting for a disk. */
    boolean appliesFromMemory(StateMachineLogEntryProto entry);

    /** Applies an entry with a command, and completes its proposal. Does not throw. */
    void apply(LogEntryProto entry);

    /** How many entries are applied between two checkpoints. */
    long checkpointEntries();

    /** As {@link io.gq.core.replication.StateMachine#requestCheckpoint}. */
    boolean requestCheckpoint();

    /** Whether the machine has taken a checkpoint on its own that {@link #adoptCheckpoint} would accept. */
    boolean hasNewCheckpoint();

    /** Accepts such a checkpoint and returns its index, or -1 if there is none. May wait for the disk. */
    long adoptCheckpoint();

    /** See {@link VotingRights#endIfAbandoned}. */
    boolean endIfAbandoned(long term);

    /** Whether every broker detects that a replica has lost its log, and keeps that replica from voting. */
    boolean lostLogsAreDetected();
}
