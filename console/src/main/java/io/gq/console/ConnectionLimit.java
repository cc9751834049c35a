package io.gq.console;

import io.gq.core.ErrorCode;
import io.gq.gateway.cluster.Problem;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces server.connections_max without failing health checks. Only its request shows whether a connection is a health check, so one above
 * the limit is kept as a spare for a single request. A new spare displaces the oldest, because a fixed reserve would be taken by the clients
 * that filled the listener. Used only on the listener's event loop.
 */
final class ConnectionLimit {

    static final int WAITING_MAX = 256;

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);
    private static final int MONITORING_MAX = 64;
    private static final long REQUEST_WAIT_MS = 2_000;
    private static final long LOG_INTERVAL_MS = 10_000;

    private final Vertx vertx;
    private final int connectionsMax;
    private final Runnable refusals;
    private final Set<HttpConnection> regular = new HashSet<>();

    /** Spares without a request, oldest first, with the ids of their timers. */
    private final Map<HttpConnection, Long> waiting = new LinkedHashMap<>();

    /** Spares whose health check or scrape is running, oldest first. Waiting ones do not displace them. */
    private final Set<HttpConnection> monitoring = new LinkedHashSet<>();

    private boolean loggedRecently;

    ConnectionLimit(Vertx vertx, int connectionsMax, Runnable refusals) {
        this.vertx = vertx;
        this.connectionsMax = connectionsMax;
        this.refusals = refusals;
    }

    void opened(HttpConnection connection) {
        if (regular.size() < connectionsMax) {
            regular.add(connection);
            return;
        }
        if (waiting.size() == WAITING_MAX) {
            refuse(waiting.keySet().iterator().next());
        }
        waiting.put(connection, vertx.setTimer(REQUEST_WAIT_MS, timer -> refuse(connection)));
    }

    void closed(HttpConnection connection) {
        regular.remove(connection);
        monitoring.remove(connection);
        stopWaiting(connection);
    }

    /** Returns whether the request may be served. If not, it has been rejected. */
    boolean admits(HttpServerRequest request, boolean isMonitoring) {
        HttpConnection connection = request.connection();
        if (regular.contains(connection)) {
            return true;
        }
        if (!stopWaiting(connection)) {
            return false; // the connection is closing
        }
        request.response().putHeader("Connection", "close");
        if (!isMonitoring) {
            // Unlike THROTTLED, this error makes the client libraries try another broker.
            Exchange.reject(
                    request.response(),
                    Problem.of(
                            503,
                            ErrorCode.NOT_READY,
                            "The broker has reached server.connections_max (" + connectionsMax
                                    + "). Use fewer connections, or another broker."));
            refuse(connection);
            return false;
        }
        if (monitoring.size() == MONITORING_MAX) {
            refuse(monitoring.iterator().next());
        }
        monitoring.add(connection);
        request.response().bodyEndHandler(sent -> connection.close());
        return true;
    }

    private boolean stopWaiting(HttpConnection connection) {
        Long timer = waiting.remove(connection);
        if (timer != null) {
            vertx.cancelTimer(timer);
        }
        return timer != null;
    }

    private void refuse(HttpConnection connection) {
        refusals.run();
        if (!loggedRecently) {
            loggedRecently = true;
            vertx.setTimer(LOG_INTERVAL_MS, timer -> loggedRecently = false);
            LOG.warn(
                    "connection refused listener=http remote={} connectionsMax={}",
                    connection.remoteAddress(),
                    connectionsMax);
        }
        closed(connection);
        connection.close();
    }
}
