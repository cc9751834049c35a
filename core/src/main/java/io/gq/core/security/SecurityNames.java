package io.gq.core.security;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.regex.Pattern;

/** Validates the names of users, roles and tenants. */
public final class SecurityNames {

    private static final Pattern USER = Pattern.compile("[A-Za-z0-9._@-]{1,128}");
    private static final Pattern TENANT = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final int SHOWN_MAX = 64;

    private SecurityNames() {}

    public static boolean isUser(String name) {
        return USER.matcher(name).matches();
    }

    static void checkUser(String what, String name) {
        if (!isUser(name)) {
            throw invalid(what, name, "1 to 128 characters of [A-Za-z0-9._@-]");
        }
    }

    static void checkTenant(String name) {
        if (!TENANT.matcher(name).matches()) {
            throw invalid("tenant", name, "1 to 64 characters of [A-Za-z0-9_-]");
        }
    }

    static void checkText(String what, String text, int lengthMin, int lengthMax) {
        if (text.length() < lengthMin
                || text.length() > lengthMax
                || text.chars().anyMatch(Character::isISOControl)) {
            throw invalid(what, text, lengthMin + " to " + lengthMax + " characters, without control characters");
        }
    }

    static BrokerException invalid(String what, String value, String expected) {
        String shown = value.length() <= SHOWN_MAX ? value : value.substring(0, SHOWN_MAX) + "...";
        return new BrokerException(
                ErrorCode.INVALID_REQUEST,
                what + ": '" + shown.replaceAll("\\p{Cc}", "?") + "' (expected: " + expected + ")");
    }
}
