package io.gq.it.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Gives a broker in the test's JVM a log file of its own. A line belongs to the broker in whose thread group it was written.
 * Of all other lines, only warnings and errors are printed.
 */
record EmbeddedLog(Path file) {

    private static final String APPENDER = "by-broker";

    /** The pools of the whole JVM stay in the group of whichever broker used them first. */
    private static final Pattern SHARED = Pattern.compile("grpc-default-|ForkJoinPool\\.commonPool|CompletableFuture");

    EmbeddedLog {
        install();
    }

    void startThread(Runnable task) {
        Group group = new Group(file);
        Thread thread = new Thread(group, task, group.getName());
        thread.setDaemon(true);
        thread.start();
    }

    /** An {@code EmbeddedBroker} of another test may have configured the log since the last call. */
    private static synchronized void install() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        if (root.getAppender(APPENDER) == null) {
            context.reset();
            root.setLevel(Level.WARN);
            context.getLogger("io.gq").setLevel(Level.INFO);
            root.addAppender(new ByBroker(context));
        }
    }

    private static final class Group extends ThreadGroup {

        private final Path file;

        Group(Path file) {
            super("broker-" + file.getParent().getFileName());
            this.file = file;
        }
    }

    private static final class ByBroker extends UnsynchronizedAppenderBase<ILoggingEvent> {

        private final PatternLayout layout = new PatternLayout();

        ByBroker(LoggerContext context) {
            layout.setContext(context);
            layout.setPattern("%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{24} - %msg%n");
            layout.start();
            setContext(context);
            setName(APPENDER);
            start();
        }

        @Override
        protected void append(ILoggingEvent event) {
            if (!(Thread.currentThread().getThreadGroup() instanceof Group group)
                    || SHARED.matcher(event.getThreadName()).lookingAt()) {
                if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
                    System.out.print(layout.doLayout(event));
                }
                return;
            }
            // An interrupt would abort a write through a channel, but not one through this stream.
            try (FileOutputStream out = new FileOutputStream(group.file.toFile(), true)) {
                out.write(layout.doLayout(event).getBytes(UTF_8));
            } catch (IOException e) {
                addWarn("cannot write to " + group.file, e);
            }
        }
    }
}
