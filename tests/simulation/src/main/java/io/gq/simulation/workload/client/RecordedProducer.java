package io.gq.simulation.workload.client;

import io.gq.core.TopicPartition;
import io.gq.testing.history.HistoryRecorder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** A producer that enters its records, whose values must be unique, in a history. */
public final class RecordedProducer implements AutoCloseable {

    private final Producer producer;
    private final HistoryRecorder history;
    private final int process;
    private final String name;
    private int values;

    /** @param process unique within the history */
    public RecordedProducer(Router router, HistoryRecorder history, String workload, int process) {
        this.name = workload + "-p" + process;
        this.producer = new Producer(router, name);
        this.history = history;
        this.process = process;
    }

    public String nextValue() {
        return name + "." + values++;
    }

    public Produced send(TopicPartition partition, List<NewRecord> records) {
        return pipeline(partition, List.of(Batch.of(records))).get(0);
    }

    /** Sends a batch of plain records with new values. */
    public Produced sendNew(TopicPartition partition, int count) {
        return send(
                partition,
                Stream.generate(this::nextValue).limit(count).map(NewRecord::of).toList());
    }

    /** See {@link Producer#pipeline}. */
    public List<Produced> pipeline(TopicPartition partition, List<Batch> batches) {
        Deque<HistoryRecorder.Invocation> appends = new ArrayDeque<>();
        for (Batch batch : batches) {
            batch.records()
                    .forEach(record ->
                            appends.add(history.append(process, partition, Objects.requireNonNull(record.value()))));
        }
        List<Produced> results = producer.pipeline(partition, batches);
        for (int batch = 0; batch < batches.size(); batch++) {
            for (int index = 0; index < batches.get(batch).records().size(); index++) {
                results.get(batch).complete(appends.remove(), index);
            }
        }
        return results;
    }

    /** See {@link Producer#resendLast}. */
    public void resendLast(TopicPartition partition) {
        producer.resendLast(partition);
    }

    @Override
    public void close() {
        producer.close();
    }
}
