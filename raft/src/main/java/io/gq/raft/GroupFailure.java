package io.gq.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/** Why a group stopped on this node, without anybody having asked for it. */
public record GroupFailure(
        Kind kind, String message, @Nullable Throwable cause) {

    public enum Kind {
        /** The disk does not hold what it should: the replica is distrusted, and to be rebuilt from its peers. */
        DAMAGED,
        /** A read, write or sync failed: the replica stopped and comes back only by opening it again. */
        STORAGE,
        /** A newer version wrote what is to be applied or read here: the files stay as they are until such a version is started. */
        UNSUPPORTED,
        /** An invariant broke or the machine threw: a defect of ours. */
        DEFECT,
        /** The group's configuration no longer holds this replica. */
        DISMISSED,
        /** The group was recovered from another replica: this one is distrusted, and to be rebuilt. */
        ABANDONED
    }

    /** A storage error, or data of a newer version, is reported as such wherever it occurred. */
    static GroupFailure of(Kind otherwise, String message, Throwable cause) {
        Throwable found = Replies.unwrap(cause);
        if (found instanceof BrokerException failed && failed.code() == ErrorCode.STORAGE_ERROR) {
            return new GroupFailure(Kind.STORAGE, message, cause);
        }
        return found instanceof UnsupportedVersionException
                ? new GroupFailure(Kind.UNSUPPORTED, message + ": " + found.getMessage(), found)
                : new GroupFailure(otherwise, message, cause);
    }
}
