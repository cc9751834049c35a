package io.gq.cli.records;

import io.gq.cli.support.Terminal;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Notices that nobody reads stdout any more, as after {@code gq consume logs | head -1}, while there is nothing to write: only a write
 * would tell, and Java cannot poll a pipe. {@code tail -f} can, and ends by SIGPIPE.
 */
final class PipeWatch implements AutoCloseable {

    private static final Path STDOUT = Path.of("/proc/self/fd/1");
    private static final int ENDED_BY_SIGPIPE = 128 + 13;

    private final @Nullable Process tail;

    private PipeWatch(@Nullable Process tail) {
        this.tail = tail;
    }

    static PipeWatch none() {
        return new PipeWatch(null);
    }

    /** Watches where it can: stdout of this process, a pipe, on Linux. Elsewhere the next write finds out. */
    static PipeWatch of(Terminal terminal, Runnable closed) {
        try {
            if (terminal.out() instanceof FileOutputStream
                    && Files.readSymbolicLink(STDOUT).toString().startsWith("pipe:")) {
                return new PipeWatch(watch(closed));
            }
        } catch (IOException e) {
            // no such place, or no such command
        }
        return none();
    }

    private static Process watch(Runnable closed) throws IOException {
        String self = Long.toString(ProcessHandle.current().pid());
        Process tail = new ProcessBuilder("tail", "--pid=" + self, "-f", "/dev/null")
                .redirectInput(new File("/dev/null"))
                .redirectOutput(Redirect.INHERIT)
                .redirectError(Redirect.DISCARD)
                .start();
        var unused = tail.onExit().thenAccept(ended -> {
            if (ended.exitValue() == ENDED_BY_SIGPIPE) {
                closed.run();
            }
        });
        return tail;
    }

    @Override
    public void close() {
        if (tail != null) {
            tail.destroy();
        }
    }
}
