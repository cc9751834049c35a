package io.gq.broker.backup;

import io.gq.core.security.AuditEvent;
import io.gq.core.security.AuditSink;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.Principal;
import java.time.Instant;
import java.util.List;

/** A backup needs ALTER on the cluster, because it pauses queues and copies credentials, and READ on every topic. */
record BackupAccess(Authorizer authorizer, AuditSink audit) {

    /** Audits only a denial, because a backup makes a call for every few megabytes. */
    public void check(Principal principal) {
        if (!authorizer.allows(principal, Operation.ALTER, Resource.CLUSTER)) {
            authorizer.check(principal, Operation.ALTER, Resource.CLUSTER);
        }
    }

    public void begin(Principal principal, List<String> topics) {
        topics.forEach(topic -> authorizer.check(principal, Operation.READ, Resource.topic(topic)));
        record(principal, "begin-backup", "topics=" + topics.size());
    }

    public void complete(Principal principal, long timeMs) {
        check(principal);
        record(principal, "complete-backup", "time=" + Instant.ofEpochMilli(timeMs));
    }

    private void record(Principal principal, String operation, String detail) {
        audit.record(new AuditEvent(
                AuditEvent.Kind.ADMIN,
                AuditEvent.Outcome.SUCCESS,
                principal,
                operation,
                Resource.CLUSTER.toString(),
                detail));
    }
}
