package io.gq.console;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.ByteBudget;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Reads one request body within limits on its size, its time and the memory of all bodies. */
final class BodyReader {

    static final int BYTES_MAX = 4 << 20;

    /** For a caller who has not logged in. */
    static final int LOGIN_BYTES_MAX = 8 << 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ByteBudget budget;
    private final int bytesMax;
    private final CompletableFuture<byte[]> result = new CompletableFuture<>();
    private Buffer body = Buffer.buffer();
    private long charged;

    BodyReader(ByteBudget budget, int bytesMax) {
        this.bytesMax = bytesMax;
        this.budget = budget;
    }

    /** Returns the limit for a body, which has room for the largest record in Base64. */
    static int bytesMax(int messageBytesMax) {
        return Math.max(BYTES_MAX, messageBytesMax / 2 * 3);
    }

    /** Must be called on the event loop. The rest of a rejected body is discarded, so that the client can read the response. */
    CompletableFuture<byte[]> read(Vertx vertx, HttpServerRequest request) {
        if (request.isEnded()) {
            return completedFuture(new byte[0]);
        }
        long timer = vertx.setTimer(
                TIMEOUT.toMillis(),
                id -> fail(ErrorCode.INVALID_REQUEST, "The body did not arrive within " + TIMEOUT.toSeconds() + " s."));
        request.handler(this::append)
                .exceptionHandler(failure -> fail(ErrorCode.INVALID_REQUEST, "The body is incomplete."))
                .endHandler(end -> result.complete(body.getBytes()))
                .resume();
        return result.whenComplete((bytes, failure) -> {
            vertx.cancelTimer(timer);
            body = Buffer.buffer(0);
        });
    }

    private void append(Buffer chunk) {
        if (result.isDone()) {
            return;
        }
        if (charged + chunk.length() > bytesMax) {
            fail(ErrorCode.MESSAGE_TOO_LARGE, "The body is larger than " + bytesMax + " bytes.");
        } else if (budget.tryCharge(chunk.length())) {
            charged += chunk.length();
            body.appendBuffer(chunk);
        } else {
            fail(ErrorCode.THROTTLED, "The broker is receiving too many large requests.");
        }
    }

    private void fail(ErrorCode code, String message) {
        result.completeExceptionally(new BrokerException(code, message));
    }

    /** How much of the body has been accepted. Call it after {@link #read} has completed. */
    long bytes() {
        return charged;
    }

    /** Call once, after {@link #read} has completed. */
    void release() {
        budget.release(charged);
    }
}
