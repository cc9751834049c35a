package io.gq.raft.transport;

import java.io.IOException;

/** The peer has not opened the group. It will {@linkplain PeerLink#watchOpening say} when it has. */
public final class NotOpenException extends IOException {

    private static final long serialVersionUID = 1L;

    NotOpenException(String message) {
        super(message);
    }
}
