package io.gq.cli.support;

import me.tongfei.progressbar.ConsoleProgressBarConsumer;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;
import org.jspecify.annotations.Nullable;

/** A progress bar where somebody watches, else nothing. */
public final class ProgressMeter implements AutoCloseable {

    private static final int WIDTH = 100;
    private static final int REFRESH_MS = 200;
    private static final long SMALL_BYTES = 10_000_000;

    /** Input of an unknown size is often only a few lines, which need no bar. */
    private static final long UNKNOWN_BYTES_MIN = 1_000_000;

    private final @Nullable ProgressBarBuilder builder;
    private @Nullable ProgressBar bar;

    private ProgressMeter(@Nullable ProgressBarBuilder builder, boolean shown) {
        this.builder = builder;
        this.bar = builder != null && shown ? builder.build() : null;
    }

    public static ProgressMeter none() {
        return new ProgressMeter(null, false);
    }

    /** @param bytesMax -1: not known */
    public static ProgressMeter start(Terminal terminal, String task, long bytesMax) {
        if (!terminal.interactive()) {
            return none();
        }
        boolean small = bytesMax >= 0 && bytesMax < SMALL_BYTES;
        return new ProgressMeter(
                new ProgressBarBuilder()
                        .setTaskName(task)
                        .setInitialMax(bytesMax)
                        .setUnit(small ? " KB" : " MB", small ? 1000 : 1_000_000)
                        .setStyle(ProgressBarStyle.ASCII)
                        .setUpdateIntervalMillis(REFRESH_MS)
                        .setConsumer(new ConsoleProgressBarConsumer(terminal.err(), WIDTH)),
                bytesMax >= 0);
    }

    public synchronized void advanceTo(long bytes) {
        if (bar == null && builder != null && bytes >= UNKNOWN_BYTES_MIN) {
            bar = builder.build();
        }
        if (bar != null) {
            bar.stepTo(bytes);
        }
    }

    @Override
    public synchronized void close() {
        if (bar != null) {
            bar.close();
        }
    }
}
