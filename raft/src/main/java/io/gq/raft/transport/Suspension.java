package io.gq.raft.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * A leader's notice that it stops sending heartbeats to a follower of an idle group. The pings of the connection replace them until
 * either side resumes the group, the leader sends an append, or the connection fails. Suspension only affects when elections start, so a
 * lost or late notice cannot affect safety.
 *
 * @param pingMs how often the leader's broker pings
 */
public record Suspension(UUID group, long term, int pingMs) {
    /** One end of a suspended group. Called on the connection's event loop; must not block. */
    public interface End {
        /** The other end was alive just now. */
        void alive();

        /** The group must rely on its own heartbeats again. */
        void resume();
    }

    /** The followers of a server. */
    public interface Followers {
        /**
         * Stops the group's election timer. Returns empty unless the replica follows this leader in this term.
         *
         * @param resumed runs, on any thread, when the replica ends the suspension
         */
        Optional<End> suspend(RaftPeerId leader, Suspension suspension, Runnable resumed);
    }

    private static final int GROUP_BYTES = 2 * Long.BYTES;
    private static final int BYTES = GROUP_BYTES + Long.BYTES + Integer.BYTES;

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .put(encodeGroup(group))
                .putLong(term)
                .putInt(pingMs)
                .array();
    }

    static Suspension decode(byte[] body) throws IOException {
        ByteBuffer in = sized(body, BYTES);
        Suspension suspension = new Suspension(new UUID(in.getLong(), in.getLong()), in.getLong(), in.getInt());
        if (suspension.pingMs < 1) {
            throw new IOException("pingMs: " + suspension.pingMs + " (expected: >= 1)");
        }
        return suspension;
    }

    static byte[] encodeGroup(UUID group) {
        return ByteBuffer.allocate(GROUP_BYTES)
                .putLong(group.getMostSignificantBits())
                .putLong(group.getLeastSignificantBits())
                .array();
    }

    static UUID decodeGroup(byte[] body) throws IOException {
        ByteBuffer in = sized(body, GROUP_BYTES);
        return new UUID(in.getLong(), in.getLong());
    }

    private static ByteBuffer sized(byte[] body, int bytes) throws IOException {
        if (body.length != bytes) {
            throw new IOException("frame body: " + body.length + " bytes (expected: " + bytes + ")");
        }
        return ByteBuffer.wrap(body);
    }
}
