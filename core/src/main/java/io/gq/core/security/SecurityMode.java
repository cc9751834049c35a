package io.gq.core.security;

import java.util.Arrays;
import java.util.Locale;

/** How a cluster treats its callers. The controller stores it. */
public enum SecurityMode {
    /** Any caller may use topics, groups and the cluster. Credentials are verified if they are presented. */
    OPEN,
    /** As {@link #OPEN}, but the calls that {@link #ENFORCED} would reject are reported. */
    OBSERVE,
    /** Every caller must log in, and may do only what an ACL allows. */
    ENFORCED;

    /** @throws io.gq.core.BrokerException INVALID_REQUEST if the text is not a {@link #label} */
    public static SecurityMode parse(String label) {
        return Arrays.stream(values())
                .filter(mode -> mode.label().equals(label))
                .findFirst()
                .orElseThrow(() -> SecurityNames.invalid("mode", label, "open, observe or enforced"));
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
