package io.gq.cli.support;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Says something unless it is closed before: a command that waits in silence looks broken. */
public final class LateNotice implements AutoCloseable {

    private final CountDownLatch closed = new CountDownLatch(1);

    private LateNotice() {}

    /** @param message asked for after the wait, and again after each further one while it is empty */
    public static LateNotice after(Duration wait, Supplier<Optional<String>> message, Consumer<String> say) {
        LateNotice notice = new LateNotice();
        Thread thread = new Thread(
                () -> {
                    try {
                        boolean said = false;
                        while (!said && !notice.closed.await(wait.toMillis(), TimeUnit.MILLISECONDS)) {
                            Optional<String> now = message.get();
                            now.ifPresent(say);
                            said = now.isPresent();
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                "gq-notice");
        thread.setDaemon(true);
        thread.start();
        return notice;
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
