package io.gq.partition.tier;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;

/** Evicted records cannot be read now. Unlike other failed reads, it says nothing about the replica or its local records. */
public class RemoteReadException extends BrokerException {

    private static final long serialVersionUID = 1L;

    RemoteReadException(ErrorCode code, String message) {
        super(code, message);
    }
}
