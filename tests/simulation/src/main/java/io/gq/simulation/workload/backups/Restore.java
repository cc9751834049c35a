package io.gq.simulation.workload.backups;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.AdvanceStartRequest;
import io.gq.proto.v1.CreateLoadingTopicRequest;
import io.gq.proto.v1.LoadRecordsRequest;
import io.gq.proto.v1.LoadRowsRequest;
import io.gq.proto.v1.LoadingPartition;
import io.gq.proto.v1.LoadsGrpc;
import io.gq.proto.v1.OpenTopicRequest;
import io.gq.proto.v1.TopicInfo;
import io.gq.proto.v1.TopicRef;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.QueueSetup;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.grpc.StatusRuntimeException;
import java.util.List;

/** Restores a captured topic and its queue under another name, and repeats each step until it succeeds. */
public final class Restore {

    private final Router router;
    private final CapturedTopic source;
    private TopicPartition partition;
    private LoadingPartition loading = LoadingPartition.getDefaultInstance();

    public Restore(Router router, CapturedTopic source, String name) {
        this.router = router;
        this.source = source;
        this.partition = new TopicPartition(name, 0);
    }

    /** Returns the restored topic. */
    public Topic run() {
        step("create", this::create);
        for (int number = 0; number < source.partitions().size(); number++) {
            partition = new TopicPartition(partition.topic(), number);
            loading = loading.toBuilder().setPartition(number).build();
            step("append", () -> router.atLeader(partition, this::append));
            if (current().startOffset() > 0) {
                router.stage().reached("restore: the log was trimmed");
                step("advance the start", this::advanceStart);
            }
            step("put the rows", this::putRows);
        }
        step("open", this::open);
        QueueSetup.awaitKnown(router, partition.topic());
        return new Topic(
                partition.topic(),
                loading.getTopic().getId(),
                source.partitions().size());
    }

    private void step(String name, Runnable step) {
        Checks.eventually(router.stage(), () -> "the restore can " + name, () -> {
            router.stage().note("restore: " + name);
            try {
                step.run();
                return true;
            } catch (CallFailure e) {
                // The topic is new, so a broker may not know it yet. It cannot be created while brokers are down.
                e.expect(ErrorCode.UNKNOWN_TOPIC, ErrorCode.UNKNOWN_TOPIC_ID, ErrorCode.INVALID_REPLICAS);
                router.invalidate(partition);
                return false;
            }
        });
    }

    private CapturedTopic.Partition current() {
        return source.partitions().get(partition.partition());
    }

    private void create() {
        CreateLoadingTopicRequest request = CreateLoadingTopicRequest.newBuilder()
                .setName(partition.topic())
                .setPartitions(source.partitions().size())
                .setReplicas(Topic.REPLICAS)
                .putAllConfig(source.definition().getConfigMap())
                .setSource("restore")
                .build();
        TopicInfo created = router.atAny(LoadsGrpc.getCreateMethod(), request).getTopic();
        loading = LoadingPartition.newBuilder()
                .setTopic(TopicRef.newBuilder().setId(created.getId()).setName(created.getName()))
                .build();
    }

    private long append(int node) {
        long endOffset =
                router.call(node, LoadsGrpc.getProgressMethod(), loading).getEndOffset();
        try (var stream = router.client().open(node, LoadsGrpc.getAppendMethod())) {
            // A log that retention has emptied still needs its end offset.
            for (ByteString page : current().batches().isEmpty()
                    ? List.of(ByteString.EMPTY)
                    : current().batches()) {
                long pageEnd = page.isEmpty() ? current().endOffset() : CapturedTopic.endOffsetOf(page);
                if (pageEnd > endOffset) {
                    stream.send(LoadRecordsRequest.newBuilder()
                            .setPartition(loading)
                            .setExpectedEnd(endOffset)
                            .setBatches(page)
                            .setEndOffset(pageEnd)
                            .build());
                    endOffset = stream.next(Router.ATTEMPT)
                            .orElseThrow(
                                    () -> CallFailure.of(ErrorCode.TIMEOUT, "Broker " + node + " did not respond."))
                            .getEndOffset();
                }
            }
        } catch (StatusRuntimeException e) {
            throw CallFailure.of(e);
        }
        return endOffset;
    }

    private void advanceStart() {
        AdvanceStartRequest request = AdvanceStartRequest.newBuilder()
                .setPartition(loading)
                .setStartOffset(current().startOffset())
                .build();
        router.atLeader(partition, LoadsGrpc.getAdvanceStartMethod(), request);
    }

    /** The tables of a short run fit one request. */
    private void putRows() {
        if (!router.atLeader(partition, LoadsGrpc.getProgressMethod(), loading).getComplete()) {
            LoadRowsRequest request = LoadRowsRequest.newBuilder()
                    .setPartition(loading)
                    .setEndOffset(current().endOffset())
                    .setRows(ByteString.copyFrom(current().rows()))
                    .setLast(true)
                    .build();
            router.atLeader(partition, LoadsGrpc.getPutRowsMethod(), request);
        }
    }

    private void open() {
        OpenTopicRequest.Builder request = OpenTopicRequest.newBuilder().setTopic(loading.getTopic());
        request.addQueuesBuilder()
                .setDefinition(source.definition().getQueues(0).toByteString())
                .setName(partition.topic());
        router.atAny(LoadsGrpc.getOpenMethod(), request.build());
    }
}
