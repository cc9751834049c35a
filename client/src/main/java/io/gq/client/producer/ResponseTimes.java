package io.gq.client.producer;

/**
 * Lengthens the request timeout for a broker that acknowledges slowly. It is working through a backlog, which retries would only add to.
 * Used on the sender's loop only.
 */
final class ResponseTimes {

    private static final int HEADROOM = 4;
    private static final int FACTOR_MAX = 8;

    private final long requestTimeoutNanos;
    private long slowestNanos;
    private long slowestAtNanos;

    ResponseTimes(long requestTimeoutNanos) {
        this.requestTimeoutNanos = requestTimeoutNanos;
    }

    /** Errors must not count, or one partition without a quorum would lengthen the timeout of all. */
    void acknowledged(long sentNanos, long nowNanos) {
        if (nowNanos - sentNanos >= recentNanos(nowNanos)) {
            slowestNanos = nowNanos - sentNanos;
            slowestAtNanos = nowNanos;
        }
    }

    long timeoutNanos(long nowNanos) {
        return Math.max(requestTimeoutNanos, Math.min(HEADROOM * recentNanos(nowNanos), timeoutNanosMax()));
    }

    private long recentNanos(long nowNanos) {
        return nowNanos - slowestAtNanos <= timeoutNanosMax() ? slowestNanos : 0;
    }

    private long timeoutNanosMax() {
        return FACTOR_MAX * requestTimeoutNanos;
    }
}
