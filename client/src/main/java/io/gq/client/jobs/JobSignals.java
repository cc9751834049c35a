package io.gq.client.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Futures;
import io.gq.client.internal.LeaderCalls;
import io.gq.client.internal.NamedObject;
import io.gq.client.internal.QueueCalls;
import io.gq.client.internal.StepValues;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.queue.StepValue;
import io.gq.core.record.Murmur2;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SignalRequest;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Sends signals to the leaders of their jobs' partitions. Thread-safe. */
record JobSignals(ClientRuntime runtime, String queue, Duration timeout) {

    /** Tries the partition of the key first, because a lookup by id asks every leader. */
    void send(String id, @Nullable String key, String name, StepValue value) {
        StepValues.checkSignal(name, value);
        SignalRequest.Builder request = SignalRequest.newBuilder()
                .setQueue(queue)
                .setId(id)
                .setName(name)
                .setValue(value.content())
                .setTextValue(value.text());
        String likelyKey = key == null ? id : key;
        try {
            send(request.setKey(likelyKey).setPartition(partitionOf(likelyKey)));
        } catch (GqException e) {
            if (e.code() == ErrorCode.UNSUPPORTED_VERSION) {
                new QueueCalls(runtime).require(Feature.WORKFLOWS, "A signal", timeout); // has the clearer message
            }
            if (e.code() != ErrorCode.UNKNOWN_RESOURCE) {
                throw e;
            }
            JobStatus job = new JobLookup(runtime, queue, timeout).one(id, key).orElseThrow(() -> e);
            send(request.setKey(job.key()).setPartition(job.partition()));
        }
    }

    private int partitionOf(String key) {
        int partitions = Futures.join(runtime.metadata().topic(queue, timeout), "metadata of " + queue)
                .partitions()
                .size();
        return Murmur2.partition(UTF_8.encode(key), partitions);
    }

    private void send(SignalRequest.Builder request) {
        var unused = new LeaderCalls(runtime, queue, timeout)
                .repeatable(
                        request.getPartition(),
                        runtime.identities().pinned(QueuesGrpc.getSignalMethod(), NamedObject.queue(queue)),
                        request.build());
    }
}
