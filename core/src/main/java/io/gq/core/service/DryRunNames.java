package io.gq.core.service;

/**
 * The gRPC names of dry runs: that of {@code gq.v1.Admin/DeleteTopic} is {@code gq.dryrun.v1.Admin/DeleteTopic}. A broker that lacks one
 * rejects the call, whereas it would ignore an unknown field or header and make the change.
 */
public final class DryRunNames {

    private static final String REAL = "gq.";
    private static final String DRY = "gq.dryrun.";

    private DryRunNames() {}

    /** @param name of one of gq's services, or the full name of a method */
    public static String dry(String name) {
        return DRY + name.substring(REAL.length());
    }

    /** The inverse of {@link #dry}; returns any other name unchanged. */
    public static String real(String name) {
        return name.startsWith(DRY) ? REAL + name.substring(DRY.length()) : name;
    }
}
