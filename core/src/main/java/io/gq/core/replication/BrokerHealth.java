package io.gq.core.replication;

/** What one broker's liveness mesh concludes about another. */
public enum BrokerHealth {
    UNKNOWN,
    ALIVE,
    /** Alive, but one of the two lacks CPU, so seconds may pass without a message. */
    SLOW,
    DEAD;

    public boolean isAlive() {
        return this == ALIVE || this == SLOW;
    }
}
