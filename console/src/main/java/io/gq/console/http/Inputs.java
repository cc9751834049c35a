package io.gq.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.gateway.cluster.Failures;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Validates request fields. Every method throws INVALID_REQUEST. */
public final class Inputs {

    private Inputs() {}

    public static <T> T required(String name, @Nullable T value) {
        if (value == null) {
            throw Failures.invalid("The field " + name + " is required.");
        }
        return value;
    }

    public static void check(boolean condition, String message) {
        if (!condition) {
            throw Failures.invalid(message);
        }
    }

    public static long range(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw Failures.invalid(name, value, min + " to " + max);
        }
        return value;
    }

    public static long number(String name, String text, long min, long max) {
        try {
            return range(name, Long.parseLong(text), min, max);
        } catch (NumberFormatException e) {
            throw Failures.invalid(name, text, "an integer from " + min + " to " + max);
        }
    }

    public static String oneOf(String name, String value, List<String> allowed) {
        if (!allowed.contains(value)) {
            throw Failures.invalid(name, value, "one of " + String.join(", ", allowed));
        }
        return value;
    }

    /** A bulk change is either planned or applied. */
    public static void dryRunOrApproved(boolean dryRun, @Nullable Object approved) {
        check(dryRun == (approved == null), "Send either dry_run: true to get a plan, or that plan as approved.");
    }

    /** Decodes a field that is given either as text or, with the suffix {@code _base64}, as bytes. */
    public static @Nullable ByteBuffer bytes(String name, @Nullable String text, @Nullable String base64) {
        check(text == null || base64 == null, "Send either " + name + " or " + name + "_base64, not both.");
        if (base64 == null) {
            return text == null ? null : ByteBuffer.wrap(text.getBytes(UTF_8));
        }
        try {
            return ByteBuffer.wrap(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException e) {
            throw Failures.invalid(name + "_base64", base64, "Base64");
        }
    }
}
