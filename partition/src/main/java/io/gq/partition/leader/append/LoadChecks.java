package io.gq.partition.leader.append;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.partition.machine.PartitionStateMachine;

/** Decides whether a partition accepts loaded records or produced ones. */
public final class LoadChecks {

    private LoadChecks() {}

    /** @throws BrokerException unless records may still be loaded or trimmed */
    public static void checkTakesRecords(PartitionStateMachine machine) {
        if (!machine.loading() || machine.loadState().complete()) {
            throw notLoading();
        }
        if (machine.loadState().partial()) {
            throw new BrokerException(
                    ErrorCode.LOAD_MISMATCH, "The partition has all of its records and is receiving its tables.");
        }
    }

    /** @throws BrokerException while the partition accepts only loaded records */
    static void checkOpen(PartitionStateMachine machine) {
        if (machine.loading()) {
            // The topic may be open already, in metadata that this broker has yet to apply.
            throw machine.loadState().complete()
                    ? new BrokerException(ErrorCode.NOT_READY, "The topic has been loaded and is about to open.")
                    : new BrokerException(
                            ErrorCode.TOPIC_LOADING,
                            "The topic is read-only while it is restored, imported or mirrored.");
        }
    }

    public static BrokerException notLoading() {
        return new BrokerException(
                ErrorCode.TOPIC_NOT_LOADING,
                "The topic is open or is being opened, so nothing more can be loaded into it.");
    }
}
