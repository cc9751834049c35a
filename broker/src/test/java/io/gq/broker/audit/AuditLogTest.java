package io.gq.broker.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.core.NodeId;
import io.gq.core.security.AuditEvent;
import io.gq.core.security.AuditEvent.Kind;
import io.gq.core.security.AuditEvent.Outcome;
import io.gq.core.service.LoginMethod;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {

    private static final Principal ALICE =
            new Principal(Principal.USER, "alice", LoginMethod.TOKEN, "t1", new Origin("http", "10.0.0.7", true));

    @TempDir
    private Path folder;

    private final Queue<Runnable> writer = new ArrayDeque<>();

    private AuditLog log(String name, long bytesMax) {
        return new AuditLog(
                new NodeId(2),
                new AuditFile(folder.resolve(name), bytesMax, 2),
                InstantSource.fixed(Instant.EPOCH),
                writer::add);
    }

    private static AuditEvent denial(Principal principal, String topic) {
        return new AuditEvent(Kind.DENIAL, Outcome.FAILURE, principal, "write", "topic:" + topic, "");
    }

    private static AuditEvent change(String detail) {
        return new AuditEvent(Kind.SECURITY_CHANGE, Outcome.SUCCESS, ALICE, "create-user", "user:bob", detail);
    }

    private void flush() {
        while (!writer.isEmpty()) {
            writer.remove().run();
        }
    }

    private List<JsonNode> lines(String name) throws IOException {
        flush();
        ObjectMapper json = new ObjectMapper();
        List<JsonNode> lines = new ArrayList<>();
        for (String line : Files.readAllLines(folder.resolve(name))) {
            lines.add(json.readTree(line));
        }
        return lines;
    }

    @Test
    void shouldWriteOneLinePerEventForTheOwnerOnly() throws IOException {
        AuditLog log = log("audit.log", Long.MAX_VALUE);

        log.record(denial(ALICE, "a\n\"b"));
        log.record(change("x".repeat(100_000)));

        List<JsonNode> lines = lines("audit.log");
        assertThat(lines.get(0)).hasToString("""
                {"time":"1970-01-01T00:00:00Z","node":2,"event":"denial","outcome":"failure","principal":"user:alice",\
                "method":"token","token_id":"t1","address":"10.0.0.7","listener":"http","operation":"write",\
                "resource":"topic:a\\n\\"b","count":1}""");
        assertThat(lines.get(1).get("detail").asText()).hasSize(AuditLog.TEXT_MAX + 3);
        assertThat(Files.getPosixFilePermissions(folder.resolve("audit.log")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void shouldCountRepeatedDenialsButWriteEveryChange() throws IOException {
        AuditLog log = log("audit.log", Long.MAX_VALUE);

        for (int i = 0; i < 3; i++) {
            log.record(denial(ALICE, "a"));
            log.record(change(""));
        }
        log.summarize();
        log.record(denial(ALICE, "a"));

        assertThat(lines("audit.log"))
                .map(line -> line.get("event").asText() + " " + line.get("count"))
                .containsExactly(
                        "denial 1",
                        "security_change 1",
                        "security_change 1",
                        "security_change 1",
                        "denial 2",
                        "denial 1");
    }

    @Test
    void shouldAccountForAFloodOfDenialsInBoundedSpace() throws IOException {
        AuditLog log = log("audit.log", Long.MAX_VALUE);
        int events = 10 * AuditLog.PENDING_MAX;

        for (int i = 0; i < events; i++) {
            log.record(denial(new Principal(Principal.USER, "user" + i), "topic" + i));
        }
        log.record(change(""));
        log.summarize();

        List<JsonNode> lines = lines("audit.log");
        assertThat(lines).hasSizeLessThan(3 * Repeats.DISTINCT_MAX);
        assertThat(lines.stream().mapToLong(line -> line.get("count").asLong()).sum())
                .isEqualTo(events + 1);
    }

    @Test
    void shouldDropAndCountEventsWhileTheDiskIsSlowOrFailing() throws IOException {
        AuditLog log = log("later/audit.log", Long.MAX_VALUE);

        for (int i = 0; i < AuditLog.PENDING_MAX + 5; i++) {
            log.record(change(""));
        }
        assertThat(log.dropped()).isEqualTo(5);
        flush();
        assertThat(log.dropped()).isEqualTo(AuditLog.PENDING_MAX + 5);

        Files.createDirectory(folder.resolve("later"));
        log.record(change(""));
        assertThat(lines("later/audit.log")).hasSize(1);
    }

    @Test
    void shouldKeepALimitedNumberOfRotatedFiles() throws IOException {
        AuditLog log = log("audit.log", 1);

        for (int i = 1; i <= 5; i++) {
            log.record(change("change " + i));
            flush();
        }

        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("audit.log", "audit.log.1", "audit.log.2");
        assertThat(folder.resolve("audit.log")).content().contains("change 5");
        assertThat(folder.resolve("audit.log.2")).content().contains("change 3");
    }
}
