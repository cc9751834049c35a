package io.gq.client.internal;

import io.gq.proto.v1.CancelByKeyRequest;
import io.gq.proto.v1.CancelByKeyResponse;
import io.gq.proto.v1.CancelScheduledRequest;
import io.gq.proto.v1.ControlScheduleRequest;
import io.gq.proto.v1.ControlScheduleResponse;
import io.gq.proto.v1.DeleteScheduleRequest;
import io.gq.proto.v1.DeliverNowRequest;
import io.gq.proto.v1.ListNamedSchedulesRequest;
import io.gq.proto.v1.ListNamedSchedulesResponse;
import io.gq.proto.v1.ListScheduledRequest;
import io.gq.proto.v1.ListScheduledResponse;
import io.gq.proto.v1.PutScheduleRequest;
import io.gq.proto.v1.PutScheduleResponse;
import io.gq.proto.v1.ReadNamedSchedulesRequest;
import io.gq.proto.v1.ReadNamedSchedulesResponse;
import io.gq.proto.v1.SchedulesGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;

/** Sends the requests of the gRPC service {@code Schedules} to the right leaders. Thread-safe. */
public record ScheduleCalls(ClientRuntime runtime, Duration timeout) {

    /** The partition that stores named schedules. */
    public static final int NAMES_PARTITION = 0;

    /** Returns one response per leader, which together cover all partitions. */
    public List<ListScheduledResponse> list(ListScheduledRequest request) {
        return leaders(request.getTopic())
                .all(SchedulesGrpc.getListMethod(), request, ListScheduledResponse::getPartitionsList);
    }

    public PutScheduleResponse put(PutScheduleRequest request) {
        return leaders(request.getTopic()).repeatable(NAMES_PARTITION, SchedulesGrpc.getPutMethod(), request);
    }

    public ListNamedSchedulesResponse named(ListNamedSchedulesRequest request) {
        return leaders(request.getTopic()).repeatable(NAMES_PARTITION, SchedulesGrpc.getListNamedMethod(), request);
    }

    public ReadNamedSchedulesResponse stored(ReadNamedSchedulesRequest request) {
        return leaders(request.getTopic()).slow(NAMES_PARTITION, SchedulesGrpc.getReadNamedMethod(), request);
    }

    public ControlScheduleResponse control(ControlScheduleRequest request) {
        return leaders(request.getTopic())
                .slow(
                        NAMES_PARTITION,
                        bound(SchedulesGrpc.getControlMethod(), request.getTopic(), request.getName()),
                        request);
    }

    public void delete(DeleteScheduleRequest request) {
        var unused = leaders(request.getTopic())
                .slow(
                        NAMES_PARTITION,
                        bound(SchedulesGrpc.getDeleteMethod(), request.getTopic(), request.getName()),
                        request);
    }

    public void cancel(CancelScheduledRequest request) {
        var unused = leaders(request.getTopic())
                .slow(request.getPartition(), pinned(SchedulesGrpc.getCancelMethod(), request.getTopic()), request);
    }

    public CancelByKeyResponse cancelByKey(CancelByKeyRequest request) {
        return leaders(request.getTopic())
                .slow(
                        request.getPartition(),
                        pinned(SchedulesGrpc.getCancelByKeyMethod(), request.getTopic()),
                        request);
    }

    public void deliverNow(DeliverNowRequest request) {
        var unused = leaders(request.getTopic())
                .slow(request.getPartition(), pinned(SchedulesGrpc.getDeliverNowMethod(), request.getTopic()), request);
    }

    public int partitions(String topic) {
        return Futures.join(runtime.metadata().topicNow(topic, timeout), "metadata of " + topic)
                .partitions()
                .size();
    }

    private <Q, R> MethodDescriptor<Q, R> pinned(MethodDescriptor<Q, R> method, String topic) {
        return runtime.identities().pinned(method, NamedObject.topic(topic));
    }

    private <Q, R> MethodDescriptor<Q, R> bound(MethodDescriptor<Q, R> method, String topic, String schedule) {
        return runtime.identities().current(pinned(method, topic), NamedObject.schedule(topic, schedule), timeout);
    }

    private LeaderCalls leaders(String topic) {
        return new LeaderCalls(runtime, topic, timeout);
    }
}
