package io.gq.simulation.workload.loads;

import static io.gq.simulation.workload.client.Checks.require;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.RecordBatch;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.AdvanceStartRequest;
import io.gq.proto.v1.CreateLoadingTopicRequest;
import io.gq.proto.v1.DeleteTopicRequest;
import io.gq.proto.v1.DiscardTopicRequest;
import io.gq.proto.v1.LoadProgress;
import io.gq.proto.v1.LoadRecordsRequest;
import io.gq.proto.v1.LoadRowsRequest;
import io.gq.proto.v1.LoadingPartition;
import io.gq.proto.v1.LoadsGrpc;
import io.gq.proto.v1.OpenTopicRequest;
import io.gq.proto.v1.TopicInfo;
import io.gq.proto.v1.TopicRef;
import io.gq.proto.v1.UpdateLoadingTopicRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Batch;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.LogDump;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Loads one topic with records at given offsets, opens and checks it, and deletes it. Each step can be repeated after a failure. */
final class TopicLoad {

    private enum Step {
        CREATE,
        ANNOTATE,
        APPEND,
        TRIM,
        COMPLETE,
        OPEN,
        CHECK,
        DELETE,
        DISCARD,
        DONE
    }

    private static final int REQUESTS_IN_FLIGHT = 3;

    private final Stage stage;
    private final TopicPartition partition;
    private final boolean discarded;
    private final List<LoadRecordsRequest.Builder> requests = new ArrayList<>();
    private final List<LogDump.Row> rows = new ArrayList<>();
    private final long startOffset;
    private TopicRef topic = TopicRef.getDefaultInstance();
    private long endOffset;
    private long acknowledgedEnd;
    private Step step = Step.CREATE;

    /** @param discarded whether the topic is discarded instead of being opened */
    TopicLoad(Stage stage, String name, boolean discarded) {
        this.stage = stage;
        this.partition = new TopicPartition(name, 0);
        this.discarded = discarded;
        RandomGenerator random = stage.random();
        for (int left = Draw.between(random, 3, 20); left > 0; left--) {
            plan(endOffset + (Draw.oneIn(random, 3) ? random.nextInt(1_000) : 0), Draw.between(random, 1, 4));
        }
        this.startOffset = random.nextBoolean() ? 0 : Draw.oneOf(random, rows).offset();
    }

    private void plan(long baseOffset, int count) {
        List<NewRecord> records = new ArrayList<>();
        for (long offset = baseOffset; offset < baseOffset + count; offset++) {
            records.add(NewRecord.of("loaded." + offset));
            rows.add(new LogDump.Row(offset, "loaded." + offset));
        }
        ByteBuffer batch = Batch.of(records).encode(stage.wallMs());
        RecordBatch.at(batch, 0).assign(baseOffset, 0);
        requests.add(LoadRecordsRequest.newBuilder()
                .setExpectedEnd(endOffset)
                .setBatches(ByteString.copyFrom(batch))
                .setEndOffset(baseOffset + count));
        endOffset = baseOffset + count;
    }

    boolean done() {
        return step == Step.DONE;
    }

    /** Tries the next step. */
    void advance(Router router) {
        try {
            Step next = perform(router);
            stage.note("loads: " + step + " " + partition.topic() + " -> done");
            step = next;
        } catch (CallFailure e) {
            // The topic is new, so a broker may not know it yet. It cannot be created while brokers are down.
            e.expect(ErrorCode.UNKNOWN_TOPIC, ErrorCode.UNKNOWN_TOPIC_ID, ErrorCode.INVALID_REPLICAS);
            router.invalidate(partition);
            stage.note("loads: " + step + " " + partition.topic() + " -> " + e.code());
        }
    }

    private Step perform(Router router) {
        return switch (step) {
            case CREATE -> create(router);
            case ANNOTATE -> annotate(router);
            case APPEND -> router.atLeader(partition, node -> append(router, node));
            case TRIM -> trim(router);
            case COMPLETE -> complete(router);
            case OPEN -> open(router);
            case CHECK -> check(router);
            case DELETE ->
                remove(
                        router,
                        AdminGrpc.getDeleteTopicMethod(),
                        DeleteTopicRequest.newBuilder().setName(topic.getName()).build());
            case DISCARD ->
                remove(
                        router,
                        LoadsGrpc.getDiscardMethod(),
                        DiscardTopicRequest.newBuilder().setTopic(topic).build());
            case DONE -> Step.DONE;
        };
    }

    private LoadingPartition loading() {
        return LoadingPartition.newBuilder().setTopic(topic).build();
    }

    private Step create(Router router) {
        CreateLoadingTopicRequest request = CreateLoadingTopicRequest.newBuilder()
                .setName(partition.topic())
                .setPartitions(1)
                .setReplicas(Topic.REPLICAS)
                .setSource("simulation")
                .build();
        TopicInfo created = router.atAny(LoadsGrpc.getCreateMethod(), request).getTopic();
        require(created.getLoading(), "A topic was not created in state loading: %s", created);
        topic = TopicRef.newBuilder()
                .setId(created.getId())
                .setName(created.getName())
                .build();
        return Step.ANNOTATE;
    }

    private Step annotate(Router router) {
        UpdateLoadingTopicRequest request = UpdateLoadingTopicRequest.newBuilder()
                .setTopic(topic)
                .putAnnotations("owner", "loads")
                .build();
        TopicInfo updated = router.atAny(LoadsGrpc.getUpdateMethod(), request).getTopic();
        require(updated.getAnnotationsMap().containsKey("owner"), "An update did not annotate %s", updated);
        return Step.APPEND;
    }

    private Step append(Router router, int node) {
        long loadedEnd =
                router.call(node, LoadsGrpc.getProgressMethod(), loading()).getEndOffset();
        List<LoadRecordsRequest.Builder> next = requests.stream()
                .filter(request -> request.getExpectedEnd() >= loadedEnd)
                .limit(REQUESTS_IN_FLIGHT)
                .toList();
        require(
                loadedEnd >= acknowledgedEnd
                        && loadedEnd
                                == (next.isEmpty() ? endOffset : next.get(0).getExpectedEnd()),
                "loaded end of %s: %s (expected: the end of a request, >= %s)",
                partition,
                loadedEnd,
                acknowledgedEnd);
        if (next.isEmpty()) {
            return discarded ? Step.DISCARD : Step.TRIM;
        }
        try (var stream = router.client().open(node, LoadsGrpc.getAppendMethod())) {
            next.forEach(request -> stream.send(request.setPartition(loading()).build()));
            stream.halfClose();
            for (LoadRecordsRequest.Builder request : next) {
                acknowledgedEnd = stream.next(Router.ATTEMPT)
                        .orElseThrow(() -> CallFailure.of(ErrorCode.TIMEOUT, "Broker " + node + " did not respond."))
                        .getEndOffset();
                require(
                        acknowledgedEnd == request.getEndOffset(),
                        "acknowledged end: %s (expected: %s)",
                        acknowledgedEnd,
                        request.getEndOffset());
            }
        } catch (StatusRuntimeException e) {
            throw CallFailure.of(e);
        }
        return Step.APPEND;
    }

    private Step trim(Router router) {
        router.atLeader(
                partition,
                LoadsGrpc.getAdvanceStartMethod(),
                AdvanceStartRequest.newBuilder()
                        .setPartition(loading())
                        .setStartOffset(startOffset)
                        .build());
        return Step.COMPLETE;
    }

    private Step complete(Router router) {
        LoadRowsRequest request = LoadRowsRequest.newBuilder()
                .setPartition(loading())
                .setEndOffset(endOffset)
                .setLast(true)
                .build();
        LoadProgress progress = router.atLeader(partition, LoadsGrpc.getPutRowsMethod(), request);
        require(progress.getComplete(), "%s is not complete after its last rows: %s", partition, progress);
        return Step.OPEN;
    }

    private Step open(Router router) {
        TopicInfo opened = router.atAny(
                        LoadsGrpc.getOpenMethod(),
                        OpenTopicRequest.newBuilder().setTopic(topic).build())
                .getTopic();
        require(!opened.getLoading(), "An opened topic is still loading: %s", opened);
        return Step.CHECK;
    }

    private Step check(Router router) {
        LogDump expected = new LogDump(
                LogDump.FINAL,
                partition,
                startOffset,
                endOffset,
                rows.stream().filter(row -> row.offset() >= startOffset).toList());
        LogDump found = Log.read(router, partition).dump();
        require(found.equals(expected), "loaded log: %s (expected: %s)", found, expected);
        stage.reached("load: topic opened");
        return Step.DELETE;
    }

    private <Q> Step remove(Router router, MethodDescriptor<Q, ?> method, Q request) {
        try {
            router.atAny(method, request);
        } catch (CallFailure e) {
            if (!e.is(ErrorCode.UNKNOWN_TOPIC, ErrorCode.UNKNOWN_TOPIC_ID)) {
                throw e;
            }
        }
        return Step.DONE;
    }

    @Override
    public String toString() {
        return partition.topic() + " at step " + step;
    }
}
