package io.gq.console;

import io.gq.gateway.cluster.Problem;
import io.gq.gateway.cluster.WriteAdmission;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;

/** The response to a write that the broker has no time for. It is encoded once, because it may be the most frequent one. */
final class Overloaded {
    private static final Problem PROBLEM = Problem.of(WriteAdmission.overloaded());
    private static final Buffer BODY = Exchange.encode(PROBLEM);

    private Overloaded() {}

    static void reject(HttpServerResponse response) {
        if (!response.closed()) {
            Exchange.reject(response, PROBLEM, BODY);
        }
    }
}
