package io.gq.core;

/**
 * What lies here or was replicated here comes from a newer gq. Nothing is wrong with it: whoever meets it stops and leaves all files as they
 * are, until a version is started that knows it. Never a reason to set anything aside, to skip it, or to build it anew.
 */
public final class UnsupportedVersionException extends BrokerException {

    private static final long serialVersionUID = 1L;

    /** @param found what was met, with its version or kind, and what is known: "row version: 2 (expected: 1)" */
    public UnsupportedVersionException(String found) {
        super(
                ErrorCode.UNSUPPORTED_VERSION,
                found + "; a newer gq wrote it, and this version supports feature levels up to " + Feature.LEVEL_KNOWN
                        + ". Run a version at least as new as the one that last used this data");
    }
}
