package io.gq.amqp.net;

import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.ReplyCode;
import io.netty.channel.Channel;

/** Bounds what a connection has received and not yet processed, by pausing its reads. Thread-safe. */
final class Intake {

    private static final int PENDING_BYTES_MAX = 2 << 20;
    private static final int HELD_BYTES_MAX = 32 << 20;

    private final AmqpEnvironment env;
    private final Channel socket;

    // Guarded by this.
    private long pendingBytes;
    private long heldBytes;
    private boolean awaitsRoom;
    private boolean paused;

    Intake(AmqpEnvironment env, Channel socket) {
        this.env = env;
        this.socket = socket;
    }

    /** Counts bytes that the broker frees without the client's help. */
    void charge(long bytes) {
        env.published().charge(bytes);
        change(bytes);
    }

    void release(long bytes) {
        env.published().release(bytes);
        change(-bytes);
    }

    /**
     * Counts bytes that only the client can free. A pause would keep it from doing so, so they have a limit instead.
     *
     * @throws AmqpException RESOURCE_ERROR
     */
    synchronized void hold(long bytes) {
        if (heldBytes + bytes > HELD_BYTES_MAX || !env.held().tryCharge(bytes)) {
            throw ReplyCode.RESOURCE_ERROR.because(
                    "open transactions and incomplete messages may take " + HELD_BYTES_MAX
                            + " bytes per connection, and " + env.held().limit() + " per broker");
        }
        heldBytes += bytes;
    }

    synchronized void unhold(long bytes) {
        heldBytes -= bytes;
        env.held().release(bytes);
    }

    /** Whether the client's heartbeats cannot arrive. */
    synchronized boolean isPaused() {
        return paused;
    }

    private void change(long bytes) {
        boolean mustWait;
        synchronized (this) {
            pendingBytes += bytes;
            // A connection that holds nothing may always read, so that consumers go on while publishers wait.
            boolean lacksRoom = pendingBytes > 0 && !env.published().hasRoom();
            mustWait = lacksRoom && !awaitsRoom;
            awaitsRoom |= lacksRoom;
            if (paused != (lacksRoom || pendingBytes > PENDING_BYTES_MAX)) {
                paused = !paused;
                socket.eventLoop().execute(() -> socket.config().setAutoRead(!isPaused()));
            }
        }
        if (mustWait) {
            env.published().whenRoom(() -> socket.eventLoop().execute(this::roomFreed));
        }
    }

    private void roomFreed() {
        synchronized (this) {
            awaitsRoom = false;
        }
        change(0);
    }
}
