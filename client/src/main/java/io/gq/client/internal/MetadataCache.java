package io.gq.client.internal;

import io.gq.client.BrokerAddress;
import io.gq.client.ClientConfig;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.time.Scheduler.Cancellable;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.LeaderHint;
import io.gq.proto.v1.LeaderNews;
import io.gq.proto.v1.MetadataRequest;
import io.gq.proto.v1.MetadataResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What the client knows of the cluster, kept fresh: asked for again when somebody found it wrong, and by age. However many ask,
 * one request is under way, and two follow each other no faster than a backoff allows, and more slowly while brokers tell of new leaders
 * by themselves. Only the first request for a {@link #topicNow} is never delayed, because it is no retry.
 * {@link #view} may be called from any thread; everything else runs on the client's loop.
 */
public final class MetadataCache {

    /** A broker silent for so long is not waited for alone. */
    private static final Duration HEDGE = Duration.ofMillis(150);

    /** Between answers without news too, which somebody may be waiting for. */
    private static final Duration PAUSE_MAX = Duration.ofMillis(100);
    /** Where brokers tell of new leaders anyway: many clients that lost one at once would keep the others busy. */
    private static final Duration TOLD_PAUSE = Duration.ofMillis(500);
    /** A response costs in proportion to its partitions, so the two delays above are repeated for each this many, up to a limit. */
    private static final int PARTITIONS_PER_DELAY = 2_000;

    private static final int DELAYS_MAX = 6;

    /** How long a topic may take to appear: at a broker before 0.5.0, or for a client that starts while it is being created. */
    private static final Duration UNKNOWN_TOPIC_GRACE = Duration.ofMillis(400);

    private final ClientConfig config;
    private final Connections connections;
    private final LoopThread loop;
    private final LongSupplier nanoTime;
    private final Backoff backoff;
    private final Set<String> tracked = new TreeSet<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile ClusterView view = ClusterView.EMPTY;
    /** When that was asked for which the newest answer told. */
    private volatile long askedNanos;

    private final AtomicInteger refreshes = new AtomicInteger();
    private final AnyBroker brokers;
    private final LeaderWatch watch;
    private @Nullable Refresh underWay;
    private @Nullable Cancellable scheduled;
    /** That was scheduled for somebody who waits. */
    private boolean hurried;

    private long lastStart;
    private long lastSuccess;

    public MetadataCache(
            ClientConfig config,
            Connections connections,
            LoopThread loop,
            LongSupplier nanoTime,
            RandomGenerator random) {
        this.config = config;
        this.connections = connections;
        this.loop = loop;
        this.nanoTime = nanoTime;
        this.backoff = new Backoff(
                random,
                config.retryBackoff(),
                config.retryBackoffMax().compareTo(PAUSE_MAX) < 0 ? config.retryBackoffMax() : PAUSE_MAX);
        this.brokers = new AnyBroker(
                connections,
                this::view,
                config.bootstrap(),
                random.nextInt(config.bootstrap().size()),
                new AnyBroker.Retries(
                        loop, nanoTime, () -> new Backoff(random, config.retryBackoff(), config.retryBackoffMax())));
        this.watch = new LeaderWatch(
                connections,
                loop,
                nanoTime,
                brokers::candidates,
                () -> new Backoff(random, config.retryBackoff(), config.retryBackoffMax()),
                this::heard);
        this.lastStart = nanoTime.getAsLong() - config.retryBackoffMax().toNanos();
        this.lastSuccess = nanoTime.getAsLong();
        this.askedNanos = lastStart;
    }

    public ClusterView view() {
        return view;
    }

    /** Calls that any broker answers. */
    public AnyBroker anyBroker() {
        return brokers;
    }

    /** How often metadata was asked for; for tests that watch how hard the cluster is asked. */
    public int refreshes() {
        return refreshes.get();
    }

    /** The listener runs on the client's loop after each refresh, successful or not, and after each hint or
     * message of a watched broker that was news. */
    public void listen(Runnable listener) {
        listeners.add(listener);
    }

    public void unlisten(Runnable listener) {
        listeners.remove(listener);
    }

    /** Starts the refresh by age, and to listen to brokers that tell of new leaders. */
    void start() {
        watch.start();
        // Duration.dividedBy would load BigDecimal, which is slow to initialize.
        Duration interval = Duration.ofNanos(config.metadataMaxAge().toNanos() / 4);
        loop.every(interval, () -> {
            if (!tracked.isEmpty()
                    && nanoTime.getAsLong() - lastSuccess
                            > config.metadataMaxAge().toNanos()) {
                requestRefresh();
            } else if (tracked.isEmpty() && connections.hasReached()) {
                AnyBroker.Limits limits = new AnyBroker.Limits(interval, config.requestTimeout());
                CompletableFuture<?> unused = brokers.call(
                                BrokerGrpc.getMetadataMethod(), AnyBroker.BROKERS_ONLY, response -> null, limits)
                        .thenAccept(reply -> brokers.remember(reply.value()));
            }
        });
    }

    /**
     * The topic, asked for where it is not known. From any thread.
     *
     * @return fails with {@link GqException}: UNKNOWN_TOPIC where the cluster says so, else why nobody answered in time. Completes
     *     on the client's loop.
     */
    public CompletableFuture<TopicView> topic(String name, Duration timeout) {
        TopicView known = view.topics().get(name);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        return wait(new Waiter(name, nanoTime.getAsLong(), timeout, false));
    }

    /**
     * The topic as the cluster has it now, where what is known here may be outdated: for whoever is about to refuse something because of
     * it. As it was known where nobody answers in time. Otherwise like {@link #topic}.
     */
    public CompletableFuture<TopicView> topicNow(String name, Duration timeout) {
        return wait(new Waiter(name, nanoTime.getAsLong(), timeout, true));
    }

    /** Whether what is known was asked for after that time. From any thread. */
    public boolean askedAfter(long nanos) {
        return askedNanos - nanos > 0;
    }

    private CompletableFuture<TopicView> wait(Waiter waiter) {
        String name = waiter.name;
        Duration timeout = waiter.timeout;
        loop.execute(() -> {
            tracked.add(name);
            watch.add(name);
            waiters.add(waiter);
            loop.after(timeout, this::expireWaiters);
            requestRefresh();
        });
        return waiter.topic;
    }

    /** Keeps the topic's metadata fresh from now on. From any thread. */
    public void track(String topic) {
        loop.execute(() -> {
            tracked.add(topic);
            watch.add(topic);
        });
    }

    /** Asks soon, unless that is under way already. From any thread. */
    public void requestRefresh() {
        loop.execute(() -> schedule(!watch.isTold() || !waiters.isEmpty()));
    }

    private void schedule(boolean hurry) {
        Cancellable later = scheduled;
        boolean lookup = waiters.stream().anyMatch(Waiter::needsFirstRequest);
        if (underWay != null || (later != null && !lookup && (hurried || !hurry))) {
            return;
        }
        if (later != null) {
            later.cancel();
        }
        if (lookup) {
            refresh();
            return;
        }
        hurried = hurry;
        long pause = hurry ? backoff.nextNanos() : scaled(TOLD_PAUSE).toNanos();
        long wait = lastStart + pause - nanoTime.getAsLong();
        if (wait <= 0) {
            refresh();
        } else {
            scheduled = loop.after(Duration.ofNanos(wait), this::refresh);
        }
    }

    private Duration scaled(Duration delay) {
        int partitions = 0;
        for (TopicView topic : view.topics().values()) {
            partitions += topic.partitions().size();
        }
        return Duration.ofNanos(delay.toNanos() * Math.min(DELAYS_MAX, 1 + partitions / PARTITIONS_PER_DELAY));
    }

    /** Takes over what a refusal told of the leader, at once. From any thread. */
    public void hint(TopicPartition tp, LeaderHint hint) {
        loop.execute(() -> learn(view.withHint(tp, hint)));
    }

    private void heard(LeaderNews news) {
        learn(view.withLeaders(news.getLeadersList()));
        if (news.getTopicsVersion() > view.imageVersion()) {
            schedule(true);
        }
    }

    private void learn(ClusterView next) {
        if (!next.equals(view)) {
            view = next;
            tellListeners();
        }
    }

    private void refresh() {
        scheduled = null;
        lastStart = nanoTime.getAsLong();
        refreshes.incrementAndGet();
        waiters.forEach(waiter -> tracked.add(waiter.name)); // another lookup of the same topic may have given up
        Refresh refresh = new Refresh();
        underWay = refresh;
        refresh.askNext();
    }

    private void finished(@Nullable MetadataResponse answer, @Nullable GqException failure) {
        underWay = null;
        if (answer != null) {
            ClusterView next = view.mergedWith(answer);
            boolean changed = !next.equals(view);
            view = next;
            lastSuccess = nanoTime.getAsLong();
            askedNanos = lastStart;
            if (changed) {
                backoff.reset();
            }
        }
        for (Iterator<Waiter> all = waiters.iterator(); all.hasNext(); ) {
            Waiter waiter = all.next();
            if (failure != null) {
                waiter.last = failure;
                if (failure.code() == ErrorCode.UNAUTHENTICATED) {
                    waiter.topic.completeExceptionally(failure);
                }
            }
            if (waiter.topic.isDone() || waiter.settled(view, answer)) {
                all.remove();
            }
        }
        expireWaiters();
        tellListeners();
        if (!waiters.isEmpty()) {
            requestRefresh();
        }
    }

    private void expireWaiters() {
        for (Iterator<Waiter> all = waiters.iterator(); all.hasNext(); ) {
            if (all.next().expired()) {
                all.remove();
            }
        }
    }

    private void tellListeners() {
        listeners.forEach(Runnable::run);
    }

    /** One round over the brokers: the next is asked when one fails, or is slow; the first answer wins. */
    private final class Refresh {
        private final Iterator<BrokerAddress> candidates = brokers.candidates().iterator();
        /** An empty list would bring all topics into the view, where nothing keeps their leaders current. */
        private final MetadataRequest request = tracked.isEmpty()
                ? AnyBroker.BROKERS_ONLY
                : MetadataRequest.newBuilder().addAllTopics(tracked).build();

        private int pending;
        private boolean done;
        private GqException last = Errors.noResponse();

        void askNext() {
            if (done || !candidates.hasNext()) {
                return;
            }
            BrokerAddress address = candidates.next();
            pending++;
            Futures.whenDone(
                    connections
                            .to(address)
                            .thenCompose(connection -> Calls.unary(
                                    connection.channel(),
                                    BrokerGrpc.getMetadataMethod(),
                                    request,
                                    config.requestTimeout())),
                    (answer, failure) -> loop.execute(() -> answered(address, answer, failure)));
            loop.after(scaled(HEDGE), this::askNext);
        }

        private void answered(BrokerAddress address, @Nullable MetadataResponse answer, @Nullable Throwable failure) {
            pending--;
            if (done) {
                return;
            }
            if (answer != null) {
                done = true;
                finished(answer, null);
                return;
            }
            if (failure != null) {
                last = Errors.fromCall("metadata from " + address, failure);
            }
            if (candidates.hasNext()) {
                askNext();
            } else if (pending == 0) {
                done = true;
                finished(null, last);
            }
        }
    }

    /** Somebody who waits for a topic. */
    private final class Waiter {
        private final String name;
        private final long since;
        private final Duration timeout;
        /** Only what was asked for since then will do. */
        private final boolean now;

        private final CompletableFuture<TopicView> topic = new CompletableFuture<>();
        private int denials;
        private GqException last = Errors.noResponse();

        Waiter(String name, long since, Duration timeout, boolean now) {
            this.name = name;
            this.since = since;
            this.timeout = timeout;
            this.now = now;
        }

        boolean needsFirstRequest() {
            return now && since - lastStart > 0;
        }

        boolean settled(ClusterView known, @Nullable MetadataResponse answer) {
            if (now && !askedAfter(since)) {
                return false;
            }
            TopicView found = known.topics().get(name);
            if (found != null) {
                topic.complete(found);
            } else if (answer != null) {
                answer.getTopicsList().stream()
                        .filter(t -> t.getName().equals(name) && t.hasError())
                        .findFirst()
                        .ifPresent(t -> denied(t.getError(), answer.getAbsenceConfirmed()));
            }
            return topic.isDone();
        }

        private void denied(Error error, boolean confirmed) {
            last = Errors.fromWire(error);
            denials++;
            boolean lasting = nanoTime.getAsLong() - since > UNKNOWN_TOPIC_GRACE.toNanos() && denials >= 2;
            boolean hopeless = !last.retriable() && last.code().kind() != ErrorCode.Kind.NOT_FOUND;
            if (hopeless || ((lasting || (now && confirmed)) && !last.retriable())) {
                tracked.remove(name);
                topic.completeExceptionally(last);
            }
        }

        boolean expired() {
            if (nanoTime.getAsLong() - since < timeout.toNanos()) {
                return false;
            }
            TopicView known = view.topics().get(name);
            if (known != null) {
                return topic.complete(known);
            }
            return topic.completeExceptionally(new GqException(
                            last.code(),
                            "topic " + name + ": no metadata within " + timeout.toMillis() + " ms; "
                                    + last.getMessage(),
                            last.retriable(),
                            last.outcomeUnknown(),
                            last.hint(),
                            Duration.ZERO,
                            last)
                    .atDeadline());
        }
    }
}
