package io.gq.core;

/** The version that commands and brokers report. The build copies it from the parent POM. */
public final class Version {

    public static final String NUMBER = "${revision}";

    private Version() {}
}
