package io.gq.bench.load;

import io.gq.bench.load.Driver.RecordReceiver;
import io.gq.bench.load.Driver.Sink;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Workers of a queue over a topic, each with a thread, that acknowledge each record at once. What they get is handed over by one of them all. */
final class QueueWorkers implements RecordReceiver {

    private static final Duration POLL = Duration.ofMillis(100);
    private static final int RECORDS_MAX = 500;

    private final GqClient client;
    private final String queue;
    private final List<QueueConsumer> workers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final BlockingQueue<ByteBuffer> values = new LinkedBlockingQueue<>();
    private volatile @Nullable RuntimeException failure;
    private volatile boolean closed;

    /** Makes the queue, which begins at the end of the topic. */
    QueueWorkers(GqClient client, String topic, int count, boolean jobs) {
        this.client = client;
        this.queue = topic;
        if (jobs) {
            client.jobs(queue).create(1).close(); // over the topic that there is
        } else {
            var unused = client.queues().create(NewQueue.over(topic, queue));
        }
        for (int i = 0; i < count; i++) {
            QueueConsumer worker = client.queueConsumer(queue).build();
            Thread thread = new Thread(() -> work(worker), "queue-worker");
            thread.setDaemon(true);
            thread.start();
            workers.add(worker);
            threads.add(thread);
        }
    }

    private void work(QueueConsumer worker) {
        try {
            while (!closed) {
                for (QueueRecord record : worker.poll(POLL, RECORDS_MAX)) {
                    ByteBuffer value = record.record().value();
                    if (value != null) {
                        values.add(value);
                    }
                    var unused = worker.acknowledge(record);
                }
            }
        } catch (GqException e) {
            failure = e;
        }
    }

    @Override
    public long available() {
        return values.size();
    }

    @Override
    public void seekToStart() {
        throw new UnsupportedOperationException("a queue does not support seeking");
    }

    @Override
    public void seekToEnd() {}

    @Override
    public void poll(Duration wait, Sink sink) {
        RuntimeException reason = failure;
        if (reason != null) {
            throw reason;
        }
        try {
            ByteBuffer value = values.poll(wait.toNanos(), TimeUnit.NANOSECONDS);
            while (value != null) {
                sink.record(value);
                value = values.poll();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed = true;
        threads.forEach(thread -> {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        workers.forEach(QueueConsumer::close);
        String deadLetters = client.queues().describe(queue).deadLetterTopic();
        client.queues().delete(queue);
        client.admin().deleteTopic(deadLetters);
        client.close();
    }
}
