package io.gq.broker.audit;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gq.core.NodeId;
import io.gq.core.security.AuditEvent;
import io.gq.core.service.Principal;
import java.time.Instant;
import java.util.Locale;

/** A line of the audit log, which stands for {@code count} equal events. */
record AuditLine(Instant time, AuditEvent event, long count) {

    String toJson(NodeId node) {
        Principal principal = event.principal();
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("time", time.toString())
                .put("node", node.value())
                .put("event", label(event.kind()))
                .put("outcome", label(event.outcome()))
                .put("principal", principal.toString())
                .put("method", label(principal.method()));
        putUnlessEmpty(json, "token_id", principal.tokenId());
        putUnlessEmpty(json, "address", principal.origin().address());
        putUnlessEmpty(json, "listener", principal.origin().listener());
        putUnlessEmpty(json, "operation", event.operation());
        putUnlessEmpty(json, "resource", event.resource());
        putUnlessEmpty(json, "detail", detail());
        return json.put("count", count).toString();
    }

    private String detail() {
        if (!event.principal().origin().dryRun()) {
            return event.detail();
        }
        return event.detail().isEmpty() ? "dry run" : "dry run; " + event.detail();
    }

    private static void putUnlessEmpty(ObjectNode json, String name, String value) {
        if (!value.isEmpty()) {
            json.put(name, value);
        }
    }

    private static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
