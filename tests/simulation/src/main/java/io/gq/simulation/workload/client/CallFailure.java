package io.gq.simulation.workload.client;

import com.google.protobuf.InvalidProtocolBufferException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.Error;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Arrays;
import java.util.Objects;

/** A failed call, or a sequence of attempts of which the last one failed in this way. */
public final class CallFailure extends RuntimeException {

    private static final long serialVersionUID = 1L;
    private static final Metadata.Key<byte[]> TRAILER =
            Metadata.Key.of("gq-error-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private final ErrorCode code;
    private final String detail;
    private final boolean outcomeUnknown;
    private final int leaderHint;

    private CallFailure(ErrorCode code, String detail, boolean outcomeUnknown, int leaderHint) {
        super(code + ": " + detail);
        this.code = code;
        this.detail = detail;
        this.outcomeUnknown = outcomeUnknown;
        this.leaderHint = leaderHint;
    }

    /** A failure that the client detects itself. */
    public static CallFailure of(ErrorCode code, String detail) {
        return new CallFailure(code, detail, code.kind() == ErrorCode.Kind.UNKNOWN_OUTCOME, 0);
    }

    public static CallFailure of(Error error) {
        ErrorCode code = ErrorCode.named(error.getName())
                .orElseThrow(() -> new AssertionError("A broker returned an undefined error: " + error));
        return new CallFailure(
                code,
                error.getMessage(),
                error.getOutcomeUnknown(),
                error.getLeader().getNodeId());
    }

    /** A status without a broker's error comes from the transport, which cannot know whether the request arrived. */
    public static CallFailure of(StatusRuntimeException failure) {
        Metadata trailers = failure.getTrailers();
        byte[] error = trailers == null ? null : trailers.get(TRAILER);
        if (error != null) {
            try {
                return of(Error.parseFrom(error));
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError("A broker returned a malformed error.", e);
            }
        }
        Status status = failure.getStatus();
        String detail = status.getCode() + " " + Objects.requireNonNullElse(status.getDescription(), "");
        return switch (status.getCode()) {
            case UNAVAILABLE -> new CallFailure(ErrorCode.BROKER_UNAVAILABLE, detail, true, 0);
            case DEADLINE_EXCEEDED -> of(ErrorCode.TIMEOUT, detail);
            case OK, CANCELLED, ABORTED -> of(ErrorCode.OUTCOME_UNKNOWN, detail);
            case RESOURCE_EXHAUSTED -> new CallFailure(ErrorCode.THROTTLED, detail, true, 0);
            case UNAUTHENTICATED -> of(ErrorCode.UNAUTHENTICATED, detail);
            case PERMISSION_DENIED -> of(ErrorCode.UNAUTHORIZED, detail);
            default -> of(ErrorCode.INTERNAL, detail);
        };
    }

    /** Throws the error in a response, unless it is empty. */
    public static void throwIfSet(Error error) {
        if (!error.getName().isEmpty()) {
            throw of(error);
        }
    }

    public ErrorCode code() {
        return code;
    }

    /** True if this attempt or an earlier one may have taken effect, whatever the code is. */
    public boolean outcomeUnknown() {
        return outcomeUnknown;
    }

    /** True if a fault explains it, so that a retry may succeed. INTERNAL reports a defect and is therefore not temporary. */
    public boolean temporary() {
        return code.retriable() || code == ErrorCode.TIMEOUT || code == ErrorCode.OUTCOME_UNKNOWN;
    }

    public boolean is(ErrorCode... codes) {
        return Arrays.asList(codes).contains(code);
    }

    /** Fails the run unless the failure is temporary or has one of these codes. */
    public void expect(ErrorCode... codes) {
        if (!temporary() && !is(codes)) {
            throw new AssertionError("A call failed unexpectedly with " + getMessage(), this);
        }
    }

    int leaderHint() {
        return leaderHint;
    }

    CallFailure afterUnknownOutcome() {
        return outcomeUnknown ? this : new CallFailure(code, detail, true, leaderHint);
    }
}
