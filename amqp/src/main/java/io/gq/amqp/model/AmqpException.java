package io.gq.amqp.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A failure that closes the client's channel or connection. */
public final class AmqpException extends RuntimeException {

    private static final long serialVersionUID = 1;
    private static final int TEXT_BYTES_MAX = 255;

    private final ReplyCode code;

    AmqpException(ReplyCode code, String text, @Nullable Throwable cause) {
        super(code + " - " + text, cause);
        this.code = code;
    }

    /** Translates any failure of the broker's services. */
    public static AmqpException of(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof AmqpException known) {
            return known;
        }
        return cause instanceof BrokerException broker
                ? new AmqpException(codeOf(broker.code()), String.valueOf(broker.getMessage()), broker)
                : new AmqpException(ReplyCode.INTERNAL_ERROR, "The broker failed unexpectedly. See its log.", cause);
    }

    /** An outage closes the connection, because that is what makes clients recover and try again. */
    private static ReplyCode codeOf(ErrorCode code) {
        if (code == ErrorCode.UNAUTHORIZED || code == ErrorCode.UNAUTHENTICATED || code == ErrorCode.LOGIN_EXPIRED) {
            return ReplyCode.ACCESS_REFUSED;
        }
        return switch (code.kind()) {
            case NOT_FOUND -> ReplyCode.NOT_FOUND;
            case FATAL -> ReplyCode.PRECONDITION_FAILED;
            case RETRIABLE, UNKNOWN_OUTCOME -> ReplyCode.INTERNAL_ERROR;
        };
    }

    public ReplyCode code() {
        return code;
    }

    /** Returns the message, shortened to fit the protocol's field. */
    public String replyText() {
        String text = String.valueOf(getMessage());
        byte[] bytes = text.getBytes(UTF_8);
        if (bytes.length <= TEXT_BYTES_MAX) {
            return text;
        }
        int end = TEXT_BYTES_MAX - "...".length();
        while ((bytes[end] & 0xc0) == 0x80) { // within a character
            end--;
        }
        return new String(bytes, 0, end, UTF_8) + "...";
    }
}
