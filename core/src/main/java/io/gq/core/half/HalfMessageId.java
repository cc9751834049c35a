package io.gq.core.half;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;

/**
 * Identifies a half message within its partition.
 *
 * @param group the producer group that answers its checks
 */
public record HalfMessageId(String group, String id) {

    public static final int LENGTH_MAX = 255;

    /** @throws BrokerException INVALID_REQUEST if a part is empty or too long */
    public HalfMessageId {
        checkGroup(group);
        check("id", id);
    }

    /** @throws BrokerException INVALID_REQUEST if no producer group can have this name */
    public static void checkGroup(String group) {
        check("group", group);
    }

    private static void check(String name, String value) {
        if (value.isEmpty() || value.length() > LENGTH_MAX) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    name + ": " + value.length() + " characters (expected: 1 to " + LENGTH_MAX + ")");
        }
    }

    @Override
    public String toString() {
        return "'" + id + "' of group '" + group + "'";
    }
}
