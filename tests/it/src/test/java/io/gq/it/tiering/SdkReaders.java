package io.gq.it.tiering;

import static io.gq.it.tiering.TieredCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.gq.client.GqException;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.slf4j.LoggerFactory;

/** Reads partition 0 of a topic from its start in each of the SDK's ways: a consumer and a queue's worker, with polls and with a handler. */
final class SdkReaders implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(100);
    private static final List<String> READERS = List.of("consumer", "group", "polled", "handled");

    /** The latest exception of each reader that polls. */
    final Map<String, GqException> failures = new ConcurrentHashMap<>();

    private final String topic;
    private final Map<String, Set<Long>> offsets = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Void>> loops = new ArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.gq.client");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Consumer member;
    private final QueueConsumer worker;
    private volatile boolean closed;

    SdkReaders(TieredCluster cluster, String topic) {
        this.topic = topic;
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);

        Consumer consumer =
                cluster.client.consumer().start(OffsetReset.EARLIEST).build();
        consumer.assign(List.of(new TopicPartition(topic, 0)));
        poll(
                "consumer",
                consumer::close,
                () -> consumer.poll(POLL).forEach(record -> of("consumer").add(record.offset())));

        member = cluster.client.consumer().start(OffsetReset.EARLIEST).build();
        member.subscribe(topic + "-handled", List.of(topic));
        start(() -> member.run(record -> of("group").add(record.offset())));

        QueueConsumer polled = join(cluster, topic + "-polled");
        poll("polled", polled::close, () -> {
            for (QueueRecord record : polled.poll(POLL, 500)) {
                of("polled").add(record.record().offset());
                var unused = polled.acknowledge(record);
            }
        });

        worker = join(cluster, topic + "-handled");
        start(() -> worker.run(record -> of("handled").add(record.record().offset())));
    }

    private QueueConsumer join(TieredCluster cluster, String queue) {
        cluster.client
                .queues()
                .create(NewQueue.builder(queue).topic(topic).fromStart(true).build());
        return cluster.client.queueConsumer(queue).build();
    }

    private Set<Long> of(String reader) {
        return offsets.computeIfAbsent(reader, name -> ConcurrentHashMap.newKeySet());
    }

    private void poll(String reader, Runnable close, Runnable poll) {
        start(() -> {
            while (!closed) {
                try {
                    poll.run();
                } catch (GqException e) {
                    failures.put(reader, e);
                }
            }
            close.run();
        });
    }

    private void start(Runnable loop) {
        loops.add(CompletableFuture.runAsync(loop, task -> new Thread(task, "reader").start()));
    }

    /** Waits until both consumers and both workers have logged the cause. */
    void awaitWarnings(String cause) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(log.list.stream().map(ILoggingEvent::getFormattedMessage))
                        .filteredOn(line -> line.contains("waiting for the object store")
                                && line.contains(topic)
                                && line.contains(cause))
                        .hasSizeGreaterThanOrEqualTo(READERS.size()));
        assertThat(loops).noneMatch(CompletableFuture::isDone);
    }

    void awaitStalled(int offset, String cause) {
        awaitWarnings(cause);
        awaitAll(offset);
        assertThat(failures).containsOnlyKeys("consumer", "polled");
        assertThat(failures.values()).allSatisfy(failure -> assertThat(failure).hasMessageContaining(cause));
    }

    /** Waits until each reader has received exactly the offsets below that one. */
    void awaitAll(int end) {
        List<Long> expected = LongStream.range(0, end).boxed().toList();
        for (String reader : READERS) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(of(reader).stream().sorted().toList())
                            .as(reader)
                            .isEqualTo(expected));
        }
    }

    @Override
    public void close() {
        closed = true;
        logger.detachAppender(log);
        worker.stop();
        member.close();
        loops.forEach(CompletableFuture::join);
        worker.close();
    }
}
