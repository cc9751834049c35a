package io.gq.broker.amqp;

import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.ReplyCode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Compares a declaration with what exists. */
final class Equivalence {

    private Equivalence() {}

    /** @throws AmqpException PRECONDITION_FAILED, in RabbitMQ's words */
    static void check(String argument, String description, @Nullable Object received, @Nullable Object current) {
        if (!Objects.equals(received, current)) {
            throw ReplyCode.PRECONDITION_FAILED.because("inequivalent arg '" + argument + "' for " + description
                    + ": received " + shown(received) + " but current is " + shown(current));
        }
    }

    private static String shown(@Nullable Object value) {
        return value == null ? "none" : "'" + value + "'";
    }
}
