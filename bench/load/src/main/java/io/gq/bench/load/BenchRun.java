package io.gq.bench.load;

import io.gq.cli.support.Interrupts;
import io.gq.cli.support.LateNotice;
import io.gq.cli.support.Reply;
import io.gq.cli.support.Terminal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** One run of {@code gq bench}: the topic it needs, what it shows meanwhile, and its report. */
final class BenchRun implements LoadWatcher, AutoCloseable {

    private static final String CLEAR_LINE = "\r\033[K";
    private static final Duration NOTICE_WAIT = Duration.ofSeconds(1);

    private final String work;
    private final BenchOptions options;
    private final Driver driver;
    private final Terminal terminal;
    private final boolean json;
    private final String topic;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Interrupts interrupts = Interrupts.listen(this::leave, this::abandon);

    private BenchRun(String work, String topic, BenchOptions options, Driver driver, Terminal terminal, boolean json) {
        this.work = work;
        this.options = options;
        this.driver = driver;
        this.terminal = terminal;
        this.json = json;
        this.topic = topic;
    }

    /** @param json how it reports */
    static BenchRun open(String work, BenchOptions options, Driver driver, Terminal terminal, boolean json) {
        String topic = options.topic == null ? "gq-bench-" + work + "-" + System.currentTimeMillis() : options.topic;
        try {
            if (options.topic == null) {
                driver.createTopic(topic, options.partitions, options.replicas, options.config);
            }
        } catch (RuntimeException e) {
            driver.close();
            throw e;
        }
        return new BenchRun(work, topic, options, driver, terminal, json);
    }

    Driver driver() {
        return driver;
    }

    String topic() {
        return topic;
    }

    /** Where somebody watches. */
    @Override
    public void tick(Progress p) {
        if (terminal.interactive()) {
            terminal.err()
                    .printf(
                            Locale.ROOT,
                            CLEAR_LINE + "%s %s  %.0f/%.0f s  %,.0f records/s  %.1f MB/s",
                            work,
                            p.warmingUp() ? "warming up" : "measuring",
                            p.seconds(),
                            p.totalSeconds(),
                            p.recordsPerSecond(),
                            p.megabytesPerSecond());
            terminal.err().flush();
        }
    }

    /** Answers the exit code. */
    int report(LoadSpec spec, LoadResult result) {
        Map<String, Object> about = new LinkedHashMap<>();
        about.put("rate", spec.perSecond());
        about.put("producers", spec.producers());
        about.put("warm_up_s", spec.warmUp().toMillis() / 1000.0);
        about.putAll(result.json());
        return report(about, BenchReport.text(work, result));
    }

    /** Answers the exit code. */
    int report(IdleClients.Result result) {
        return report(result.json(), result.text());
    }

    /** Answers the exit code. */
    int report(GroupMembers.Result result) {
        return report(result.json(), result.text());
    }

    int report(RouteLoad.Result result) {
        return report(result.json(), result.text());
    }

    int report(DelayLoad.Result result) {
        return report(result.json(), result.text());
    }

    private int report(Map<String, Object> figures, String text) {
        if (terminal.interactive()) {
            terminal.err().print(CLEAR_LINE);
        }
        if (json) {
            Map<String, Object> all = new LinkedHashMap<>();
            all.put("work", work);
            all.putAll(figures);
            Reply.json(terminal, all);
        } else {
            Reply.text(terminal, text);
        }
        return 0;
    }

    @Override
    public void close() {
        leave();
        interrupts.close();
    }

    private void leave() {
        if (closed.compareAndSet(false, true)) {
            try (driver;
                    LateNotice notice = LateNotice.after(
                            NOTICE_WAIT,
                            () -> Optional.of("deleting topic " + topic + "; press Ctrl-C to keep it"),
                            this::remark)) {
                if (options.topic == null && !options.keep) {
                    driver.deleteTopic(topic);
                }
            }
        }
    }

    private void abandon() {
        remark("left topic " + topic);
    }

    private void remark(String message) {
        if (!json) {
            terminal.say(message);
        }
    }
}
