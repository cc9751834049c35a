package io.gq.broker.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.gq.core.NodeId;
import io.gq.core.security.AuditEvent;
import io.gq.core.security.AuditSink;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes audit events as JSON Lines. A slow or full disk never delays a caller: its events are dropped and counted. Thread-safe. */
public final class AuditLog implements AuditSink {

    /** How often {@link #summarize} must be called. */
    public static final Duration PERIOD = Duration.ofMinutes(1);

    /** Leaves room for changes, even if callers cause the largest possible number of other lines. */
    static final int PENDING_MAX = 10 * Repeats.DISTINCT_MAX;

    static final int TEXT_MAX = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    /** Where the lines go. */
    public interface Output {
        void append(byte[] lines) throws IOException;
    }

    private final NodeId node;
    private final Output file;
    private final InstantSource clock;
    private final Executor writer;
    private final Repeats repeats = new Repeats();
    private final AtomicLong dropped = new AtomicLong();
    private List<AuditLine> pending = new ArrayList<>();
    private boolean failing; // confined to the writer

    /** @param writer runs one task at a time */
    public AuditLog(NodeId node, Output file, InstantSource clock, Executor writer) {
        this.node = node;
        this.file = file;
        this.clock = clock;
        this.writer = writer;
    }

    @Override
    public synchronized void record(AuditEvent event) {
        AuditEvent bounded = new AuditEvent(
                event.kind(),
                event.outcome(),
                event.principal(),
                shorten(event.operation()),
                shorten(event.resource()),
                shorten(event.detail()));
        AuditEvent first = isChange(event) ? bounded : repeats.add(bounded);
        if (first != null) {
            enqueue(new AuditLine(clock.instant(), first, 1));
        }
    }

    private static boolean isChange(AuditEvent event) {
        return event.outcome() == AuditEvent.Outcome.SUCCESS
                && event.kind() != AuditEvent.Kind.LOGIN
                && event.kind() != AuditEvent.Kind.SESSION_END;
    }

    private static String shorten(String text) {
        return text.length() > TEXT_MAX ? text.substring(0, TEXT_MAX) + "..." : text;
    }

    /** Writes how often events were repeated since the previous call. */
    public synchronized void summarize() {
        repeats.drain(clock.instant()).forEach(this::enqueue);
    }

    /** The number of events that were not written. */
    public long dropped() {
        return dropped.get();
    }

    private void enqueue(AuditLine line) {
        if (pending.size() >= PENDING_MAX) {
            dropped.addAndGet(line.count());
            return;
        }
        pending.add(line);
        if (pending.size() == 1) {
            try {
                writer.execute(this::write);
            } catch (RejectedExecutionException stopped) {
                dropped.addAndGet(line.count());
                pending.clear();
            }
        }
    }

    private synchronized List<AuditLine> take() {
        List<AuditLine> taken = pending;
        pending = new ArrayList<>();
        return taken;
    }

    private void write() {
        List<AuditLine> lines = take();
        try {
            file.append(lines.stream()
                    .map(line -> line.toJson(node) + "\n")
                    .collect(joining())
                    .getBytes(UTF_8));
            failing = false;
        } catch (IOException e) {
            dropped.addAndGet(lines.stream().mapToLong(AuditLine::count).sum());
            if (!failing) {
                LOG.error("cannot write the audit log, dropping events file={} cause={}", file, e.toString());
            }
            failing = true;
        }
    }
}
