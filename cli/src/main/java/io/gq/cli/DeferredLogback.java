package io.gq.cli;

import ch.qos.logback.classic.spi.LogbackServiceProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/** Starts Logback with the first warning. Most commands log nothing, and starting it would take a tenth of their time. */
public final class DeferredLogback implements SLF4JServiceProvider {

    private @Nullable ILoggerFactory logback;

    /** Call it before the first logger is created. It does nothing if the user configures the log, which may enable lower levels. */
    static void install() {
        if (System.getProperty("gq.log") == null && System.getProperty("logback.configurationFile") == null) {
            System.setProperty("slf4j.provider", DeferredLogback.class.getName());
            System.setProperty("slf4j.internal.verbosity", "WARN"); // or SLF4J announces the provider on stderr
        }
    }

    @Override
    public void initialize() {}

    @Override
    public ILoggerFactory getLoggerFactory() {
        return WarningLogger::new;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return new BasicMarkerFactory();
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return new NOPMDCAdapter();
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99";
    }

    private synchronized ILoggerFactory logback() {
        if (logback == null) {
            LogbackServiceProvider provider = new LogbackServiceProvider();
            provider.initialize();
            logback = provider.getLoggerFactory();
        }
        return logback;
    }

    private final class WarningLogger extends LegacyAbstractLogger {

        WarningLogger(String name) {
            this.name = name;
        }

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return false;
        }

        @Override
        public boolean isInfoEnabled() {
            return false;
        }

        @Override
        public boolean isWarnEnabled() {
            return true;
        }

        @Override
        public boolean isErrorEnabled() {
            return true;
        }

        @Override
        protected @Nullable String getFullyQualifiedCallerName() {
            return null;
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level,
                @Nullable Marker marker,
                String pattern,
                Object @Nullable [] arguments,
                @Nullable Throwable cause) {
            logback()
                    .getLogger(name)
                    .atLevel(level)
                    .setCause(cause)
                    .log(pattern, arguments == null ? new Object[0] : arguments);
        }
    }
}
