package io.gq.it.load;

import io.gq.client.GqClient;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobRecords;
import io.gq.client.jobs.JobWorker;
import io.gq.client.queue.LeaseTokens;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.testing.history.QueueLease.Kind;
import io.gq.testing.history.QueueLease.Result;
import io.gq.testing.history.QueueRecorder;
import io.gq.testing.history.Read;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A worker as applications write it. It goes after a while, for another to come; a failed settlement is never certain, since the SDK repeats it. */
final class SdkWorker {

    private static final Duration POLL = Duration.ofMillis(200);
    private static final long STAY_NS = TimeUnit.SECONDS.toNanos(8);
    private static final Duration DRAIN = Duration.ofSeconds(5);
    private static final int AT_ONCE = 100;

    private final QueueWork work;
    private final String name;

    SdkWorker(QueueWork work, String name) {
        this.work = work;
        this.name = name;
    }

    /** Takes many records and settles each at once. */
    void steady() {
        visit((worker, builtNs) -> {
            for (QueueRecord record : worker.poll(POLL, AT_ONCE)) {
                settle(worker, record, given(record, builtNs));
            }
        });
    }

    /** Sleeps longer than it has its records, asks for more time for some of them, and settles them then; it goes without a word about the last ones. */
    void sleepy(Duration sleep) {
        visit((worker, builtNs) -> {
            List<QueueRecord> records = worker.poll(POLL, 4);
            List<QueueRecorder.Held> held =
                    records.stream().map(record -> given(record, builtNs)).toList();
            for (int i = 0; i < records.size() / 2; i++) {
                answer(held.get(i).says(Kind.EXTEND), worker.extend(records.get(i), Duration.ZERO));
            }
            if (!records.isEmpty()) {
                LockSupport.parkNanos(sleep.toNanos());
            }
            for (int i = 0; i < records.size() - 1; i++) {
                settle(worker, records.get(i), held.get(i));
            }
        });
    }

    private interface Turn {
        void take(QueueConsumer worker, long builtNs);
    }

    private void visit(Turn turn) {
        long builtNs = work.recorder().now();
        try (GqClient client = work.cluster().connect();
                QueueConsumer worker =
                        client.queueConsumer(work.queue()).worker(name).build()) {
            while (goesOn(builtNs)) {
                turn.take(worker, builtNs);
            }
        }
    }

    private boolean goesOn(long builtNs) {
        return !work.stopping().getAsBoolean() && work.recorder().now() - builtNs < STAY_NS;
    }

    /** Leaves everything to the SDK, which does not tell what came of it. */
    void handler() throws InterruptedException {
        long builtNs = work.recorder().now();
        try (GqClient client = work.cluster().connect();
                QueueConsumer worker =
                        client.queueConsumer(work.queue()).worker(name).build()) {
            run(builtNs, () -> worker.run(record -> handle(record, builtNs)), worker::drain);
        }
    }

    /** The same for jobs. */
    void jobHandler() throws InterruptedException {
        long builtNs = work.recorder().now();
        try (GqClient client = work.cluster().connect();
                JobQueue jobs = client.jobs(work.queue());
                JobWorker worker = jobs.worker()
                        .worker(name)
                        .handle(job -> {
                            handle(JobRecords.of(job), builtNs);
                            return "done by " + name;
                        })
                        .build()) {
            run(builtNs, worker::run, worker::drain);
        }
    }

    private interface Drain {
        boolean within(Duration timeout) throws InterruptedException;
    }

    private void run(long builtNs, Runnable worker, Drain drain) throws InterruptedException {
        CompletableFuture<Void> running =
                CompletableFuture.runAsync(worker, task -> new Thread(task, name + "-run").start());
        while (goesOn(builtNs) && !running.isDone()) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        var unused = drain.within(DRAIN);
        running.join();
    }

    private void handle(QueueRecord record, long builtNs) {
        QueueRecorder.Held held = given(record, builtNs);
        boolean fails = QueueWork.fate(value(record)) == Kind.RETRY;
        var unused = held.says(fails ? Kind.RETRY : Kind.ACKNOWLEDGE);
        if (fails) {
            throw new IllegalStateException("hopeless");
        }
    }

    private QueueRecorder.Held given(QueueRecord record, long builtNs) {
        ConsumedRecord consumed = record.record();
        work.records().read(new Read(name, consumed.topicPartition(), consumed.offset(), value(record), true));
        return work.recorder()
                .given(
                        name,
                        consumed.topicPartition(),
                        consumed.offset(),
                        LeaseTokens.of(record),
                        record.attempts(),
                        builtNs);
    }

    private static String value(QueueRecord record) {
        return Payload.name(Objects.requireNonNull(record.record().value()));
    }

    private static void settle(QueueConsumer worker, QueueRecord record, QueueRecorder.Held held) {
        Kind kind = QueueWork.fate(value(record));
        QueueRecorder.Saying saying = held.says(kind);
        answer(
                saying,
                switch (kind) {
                    case ACKNOWLEDGE -> worker.acknowledge(record);
                    case RELEASE -> worker.release(record, Duration.ZERO);
                    case RETRY -> worker.retry(record, "fails");
                    case REJECT -> worker.reject(record, "no use");
                    case EXTEND -> worker.extend(record, Duration.ZERO);
                });
    }

    private static void answer(QueueRecorder.Saying saying, CompletableFuture<Void> settled) {
        var unused = settled.whenComplete(
                (done, failure) -> saying.answered(failure == null ? Result.DONE : Result.UNKNOWN));
    }
}
