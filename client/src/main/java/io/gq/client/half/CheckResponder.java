package io.gq.client.half;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Futures;
import io.gq.client.internal.HalfMessageCalls;
import io.gq.client.internal.PartitionView;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.PollChecksRequest;
import io.gq.proto.v1.PollChecksResponse;
import io.gq.proto.v1.PostponeHalfMessageRequest;
import io.gq.proto.v1.UndecidedHalfMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread that keeps one long poll open at each leader of a topic, and answers the checks that they return. */
final class CheckResponder {

    private static final Logger LOG = LoggerFactory.getLogger(CheckResponder.class);
    private static final Duration POLL_WAIT = Duration.ofSeconds(10);

    /** How soon it notices a new leader, and the pause after a failure. */
    private static final Duration TICK = Duration.ofMillis(500);

    private static final Duration STOP_WAIT = Duration.ofSeconds(30);

    private final ClientRuntime runtime;
    private final HalfMessageCalls calls;
    private final PollChecksRequest request;
    private final TransactionChecker checker;
    private final Thread thread;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Map<BrokerAddress, CompletableFuture<PollChecksResponse>> polls = new HashMap<>();
    private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
    private @Nullable ErrorCode reported;

    CheckResponder(HalfMessageCalls calls, String topic, String group, TransactionChecker checker) {
        this.runtime = calls.runtime();
        // An answer that is lost is asked for again, so one unavailable partition need not hold up the others.
        this.calls = new HalfMessageCalls(runtime, runtime.config().requestTimeout());
        this.request = PollChecksRequest.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .setWaitMs(POLL_WAIT.toMillis())
                .build();
        this.checker = checker;
        this.thread = runtime.outside().threads().named("gq-half-checks").newThread(this::run);
    }

    void start() {
        thread.start();
    }

    /** Does not interrupt the checker, because an interrupt closes the files of some embedded databases. */
    void stop() {
        stopped.countDown();
        events.add(() -> {});
        if (Thread.currentThread() != thread) {
            try {
                thread.join(STOP_WAIT.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private boolean running() {
        return stopped.getCount() > 0;
    }

    private void run() {
        while (running()) {
            try {
                step();
            } catch (InterruptedException e) {
                LOG.debug("a checker left its thread interrupted", e);
            }
        }
        polls.values().forEach(poll -> poll.cancel(false));
    }

    private void step() throws InterruptedException {
        try {
            for (PartitionView partition : calls.topic(request.getTopic()).partitions()) {
                runtime.metadata()
                        .view()
                        .address(partition.leader())
                        .ifPresent(leader -> polls.computeIfAbsent(leader, this::poll));
            }
            Runnable event = events.poll(TICK.toMillis(), TimeUnit.MILLISECONDS);
            if (event != null) {
                event.run();
            }
        } catch (RuntimeException e) {
            report(e);
            var unused = stopped.await(TICK.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private CompletableFuture<PollChecksResponse> poll(BrokerAddress leader) {
        CompletableFuture<PollChecksResponse> poll = calls.pollChecks(leader, request);
        Futures.whenDone(poll, (response, failure) -> events.add(() -> polled(leader, poll)));
        return poll;
    }

    private void polled(BrokerAddress leader, CompletableFuture<PollChecksResponse> poll) {
        try {
            for (UndecidedHalfMessage check : Futures.join(poll, "PollChecks").getMessagesList()) {
                if (running()) {
                    answer(HalfMessage.of(check));
                }
            }
            reported = null;
            polls.remove(leader);
        } catch (RuntimeException e) {
            report(e);
            // Only this broker pauses. The rest of its checks are sent again after their interval.
            runtime.loop().after(TICK, () -> events.add(() -> polls.remove(leader)));
        }
    }

    private void answer(HalfMessage message) {
        Decision decision = ask(message);
        try {
            switch (decision) {
                case COMMIT -> calls.commit(message.ref());
                case ROLLBACK -> calls.rollback(message.ref());
                case UNKNOWN ->
                    calls.postpone(PostponeHalfMessageRequest.newBuilder()
                            .setMessage(message.ref())
                            .setChecks(message.checks())
                            .build());
            }
        } catch (GqException e) {
            if (e.code() != ErrorCode.HALF_MESSAGE_DECIDED) {
                throw e;
            }
            LOG.error(
                    "the checker contradicts an earlier decision topic={} id={} answer={}",
                    request.getTopic(),
                    message.id(),
                    decision);
        }
    }

    /** Also catches errors, because the thread's end would silently stop all checks. */
    private Decision ask(HalfMessage message) {
        try {
            return Objects.requireNonNull(checker.check(message), "The checker returned null.");
        } catch (Exception | Error e) {
            LOG.warn("the checker failed topic={} id={}", request.getTopic(), message.id(), e);
            return Decision.UNKNOWN;
        } finally {
            var unused = Thread.interrupted(); // would fail the answer
        }
    }

    /** Warns once about a cause that will not pass by itself. */
    private void report(RuntimeException failure) {
        runtime.metadata().requestRefresh();
        ErrorCode code = failure instanceof GqException known ? known.code() : ErrorCode.INTERNAL;
        boolean passing = code.retriable() || code == ErrorCode.TIMEOUT || code == ErrorCode.OUTCOME_UNKNOWN;
        if (passing || code == reported || !running()) {
            LOG.debug("checks are interrupted topic={} cause={}", request.getTopic(), failure.toString());
        } else {
            reported = code;
            LOG.warn(
                    "cannot answer checks; retrying topic={} group={} cause={}",
                    request.getTopic(),
                    request.getGroup(),
                    failure.toString());
        }
    }
}
