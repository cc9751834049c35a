package io.gq.core.security;

/** Receives audit events from any thread. It must neither block nor throw. */
@FunctionalInterface
public interface AuditSink {

    AuditSink NONE = event -> {};

    void record(AuditEvent event);
}
