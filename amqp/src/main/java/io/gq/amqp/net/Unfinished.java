package io.gq.amqp.net;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.amqp.service.VirtualHost;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Counts a channel's publishes and settlements that are not committed yet. Used in the connection's strand. */
final class Unfinished {

    private final VirtualHost host;
    private final List<CompletableFuture<Void>> waiters = new ArrayList<>();
    private @Nullable CompletableFuture<?> last;
    private int count;

    Unfinished(VirtualHost host) {
        this.host = host;
    }

    void begin() {
        count++;
    }

    void end() {
        if (--count == 0 && !waiters.isEmpty()) {
            List<CompletableFuture<Void>> woken = List.copyOf(waiters);
            waiters.clear();
            woken.forEach(waiter -> waiter.complete(null));
        }
    }

    /** @param work completes in the strand. Consecutive settlements share theirs */
    @SuppressWarnings("ReferenceEquality")
    void add(CompletableFuture<?> work) {
        if (work != last) {
            last = work;
            begin();
            var unused = work.whenComplete((result, failure) -> end());
            if (!waiters.isEmpty()) {
                host.expedite();
            }
        }
    }

    /** Completes when none is left. */
    CompletableFuture<Void> none() {
        if (count == 0) {
            return completedFuture(null);
        }
        host.expedite();
        CompletableFuture<Void> waiter = new CompletableFuture<>();
        waiters.add(waiter);
        return waiter;
    }
}
