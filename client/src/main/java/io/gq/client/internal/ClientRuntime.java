package io.gq.client.internal;

import io.gq.client.ClientConfig;
import io.gq.client.GqException;
import io.gq.client.RecordInterceptor;
import io.gq.core.ErrorCode;
import io.grpc.ClientInterceptor;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the producers, consumers and admins of one client share: connections, metadata, a loop thread, and the things from outside
 * (time, chance, threads). Safe for use by many threads.
 */
public final class ClientRuntime implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClientRuntime.class);

    private final ClientConfig config;
    private final Outside outside;
    private final @Nullable RecordInterceptor interceptor;
    private final @Nullable ClientLogin login;

    /** A dry run borrows the login of its client. */
    private final boolean ownsLogin;

    private final LoopThread loop;
    private final Connections connections;
    private final MetadataCache metadata;
    private final Identities identities = new Identities(this);
    private final List<AutoCloseable> children = new ArrayList<>();

    /**
     * Time, chance and threads.
     *
     * @param clock labels records
     * @param nanoTime measures waits; has nothing to do with the time of day
     * @param random safe for use by many threads
     */
    public record Outside(
            InstantSource clock, LongSupplier nanoTime, RandomGenerator random, NamedThreads threads, Pause pause) {}

    /** Blocks the calling thread between two attempts. */
    @FunctionalInterface
    public interface Pause {
        void forNanos(long nanos) throws InterruptedException;
    }

    /** Makes threads that carry a name. */
    @FunctionalInterface
    public interface NamedThreads {
        ThreadFactory named(String name);
    }

    public ClientRuntime(ClientConfig config, Outside outside) {
        this(config, outside, null);
    }

    public ClientRuntime(ClientConfig config, Outside outside, @Nullable RecordInterceptor interceptor) {
        this(config, outside, interceptor, null);
    }

    public ClientRuntime(
            ClientConfig config,
            Outside outside,
            @Nullable RecordInterceptor interceptor,
            @Nullable ClientLogin login) {
        this(config, outside, interceptor, login, List.of());
    }

    private ClientRuntime(
            ClientConfig config,
            Outside outside,
            @Nullable RecordInterceptor interceptor,
            @Nullable ClientLogin login,
            List<ClientInterceptor> calls) {
        this.login = login;
        this.ownsLogin = calls.isEmpty();
        this.interceptor = interceptor;
        this.config = config;
        this.outside = outside;
        this.loop = new LoopThread(outside.threads().named("gq-client"));
        this.connections = new Connections(
                config,
                outside.nanoTime(),
                outside.random(),
                HostNames.ofSystem(outside.threads().named("gq-client-names"), loop, config.connectTimeout()),
                login,
                ColdStart.ofProcess(loop),
                calls);
        this.metadata = new MetadataCache(config, connections, loop, outside.nanoTime(), outside.random());
        metadata.start();
    }

    /** Returns a runtime with connections of its own, on which every change is a dry run. The caller closes it. */
    public ClientRuntime dryRun() {
        return new ClientRuntime(config, outside, null, login, List.of(new DryRunInterceptor()));
    }

    public ClientConfig config() {
        return config;
    }

    public Outside outside() {
        return outside;
    }

    /** Null unless the application has set an interceptor. */
    public @Nullable RecordInterceptor interceptor() {
        return interceptor;
    }

    public LoopThread loop() {
        return loop;
    }

    public Connections connections() {
        return connections;
    }

    public MetadataCache metadata() {
        return metadata;
    }

    public Identities identities() {
        return identities;
    }

    public Backoff newBackoff() {
        return new Backoff(outside.random(), config.retryBackoff(), config.retryBackoffMax());
    }

    /** Repeats an attempt while its failure is {@linkplain GqException#retriable() retriable}. */
    public <T> T retry(Duration timeout, Supplier<T> attempt) {
        return retry(timeout, GqException::retriable, attempt);
    }

    /**
     * Repeats an attempt on the calling thread until it succeeds, with backoff and a metadata refresh after each failure. There is
     * always one attempt, and the last backoff ends at the deadline. Must not be called on the loop thread.
     *
     * @throws GqException the first failure that {@code retryIf} rejects, the last failure once the timeout has expired, or TIMEOUT
     *     if the thread is interrupted during a backoff
     */
    public <T> T retry(Duration timeout, Predicate<GqException> retryIf, Supplier<T> attempt) {
        long deadline = outside.nanoTime().getAsLong() + timeout.toNanos();
        Backoff backoff = newBackoff();
        while (true) {
            try {
                return attempt.get();
            } catch (GqException failure) {
                long remaining = deadline - outside.nanoTime().getAsLong();
                if (remaining <= 0 || !retryIf.test(failure)) {
                    throw failure;
                }
                metadata.requestRefresh();
                pause(
                        Math.min(
                                Math.max(
                                        backoff.nextNanos(),
                                        failure.retryAfter().toNanos()),
                                remaining),
                        failure);
            }
        }
    }

    private void pause(long nanos, GqException failure) {
        try {
            outside.pause().forNanos(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new GqException(ErrorCode.TIMEOUT, "Interrupted while waiting to retry: " + failure.getMessage(), e);
        }
    }

    /** Closes the child when the client is closed before it. */
    public synchronized void adopt(AutoCloseable child) {
        children.add(child);
    }

    public synchronized void release(AutoCloseable child) {
        children.remove(child);
    }

    @Override
    public void close() {
        List<AutoCloseable> left;
        synchronized (this) {
            left = List.copyOf(children);
            children.clear();
        }
        for (AutoCloseable child : left) {
            try {
                child.close();
            } catch (Exception e) {
                LOG.warn("close failed", e);
            }
        }
        connections.close();
        if (login != null && ownsLogin) {
            login.close();
        }
        loop.close();
    }
}
