package io.gq.core;

/** Of this build, as commands and brokers tell it. The same stands in every {@code pom.xml}. */
public final class Version {

    public static final String NUMBER = "0.5.0";

    private Version() {}
}
