package io.gq.client.internal;

import io.gq.core.time.Scheduler;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;

/**
 * Finds the addresses of hosts. gRPC is not asked for them: of each name that does not resolve, also after a connection broke, it writes a
 * stack trace through java.util.logging, whatever the application has configured.
 */
@FunctionalInterface
interface HostNames {

    /** All addresses of a host, at least one; fails with {@link UnknownHostException} where the name does not resolve. */
    CompletableFuture<List<InetAddress>> lookUp(String host);

    /** Asks the system, for a name on a thread of its own, since that may take long. */
    static HostNames ofSystem(ThreadFactory threads, Scheduler scheduler, Duration timeout) {
        return host -> {
            CompletableFuture<List<InetAddress>> found = new CompletableFuture<>();
            if (host.indexOf(':') >= 0 || host.matches("[0-9.]+")) {
                ask(host, found);
                return found;
            }
            Scheduler.Cancellable timer = scheduler.after(
                    timeout,
                    () -> found.completeExceptionally(new UnknownHostException(
                            "could not resolve " + host + " within " + timeout.toMillis() + " ms")));
            threads.newThread(() -> {
                        ask(host, found);
                        timer.cancel();
                    })
                    .start();
            return found;
        };
    }

    private static void ask(String host, CompletableFuture<List<InetAddress>> found) {
        try {
            found.complete(List.of(InetAddress.getAllByName(host)));
        } catch (UnknownHostException | RuntimeException e) {
            found.completeExceptionally(e);
        }
    }
}
