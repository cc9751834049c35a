package io.gq.broker.config;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Applies changes of the log levels to the running process. Thread-safe. */
public final class LogLevels {

    /** The levels from logback.xml that {@code logging.loggers} has replaced; null if the level was inherited. */
    private final Map<Logger, @Nullable Level> replaced = new HashMap<>();

    private final LoggingConfig.Level startupRoot;
    private LoggingConfig.Level root;

    /** @param root the level that {@link LoggingSetup} has applied */
    public LogLevels(LoggingConfig.Level root) {
        this.startupRoot = root;
        this.root = root;
    }

    public void apply(LoggingConfig config) {
        set(config.level(), config.loggers().byName());
    }

    /** Undoes all changes, because another broker may follow this one in the same process. */
    public void restore() {
        set(startupRoot, Map.of());
    }

    private synchronized void set(LoggingConfig.Level newRoot, Map<String, LoggingConfig.Level> loggers) {
        if (newRoot != root) {
            root = newRoot;
            logger(Logger.ROOT_LOGGER_NAME).setLevel(Level.toLevel(root.name()));
        }
        replaced.forEach(Logger::setLevel);
        replaced.clear();
        loggers.forEach((name, level) -> {
            Logger logger = logger(name);
            replaced.put(logger, logger.getLevel());
            logger.setLevel(Level.toLevel(level.name()));
        });
    }

    private static Logger logger(String name) {
        return (Logger) LoggerFactory.getLogger(name);
    }
}
