package io.gq.objects;

import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * The program that uses S3.
 *
 * @param program the default name of its sessions with an assumed role
 * @param spelling turns the name of an option, such as {@code ca-file}, into the flag or key that its users know
 * @param attempts how often a request is sent before the call fails
 * @param readTimeout how long a response may stall
 * @param attemptTimeout how long one attempt may take. Only this ends an upload that the server has stopped reading.
 */
public record S3Caller(
        String program, UnaryOperator<String> spelling, int attempts, Duration readTimeout, Duration attemptTimeout) {

    String spell(String option) {
        return spelling.apply(option);
    }
}
