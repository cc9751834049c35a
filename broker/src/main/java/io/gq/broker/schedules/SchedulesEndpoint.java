package io.gq.broker.schedules;

import com.google.protobuf.ByteString;
import io.gq.broker.grpc.Answers;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.CancelByKeyRequest;
import io.gq.proto.v1.CancelByKeyResponse;
import io.gq.proto.v1.CancelScheduledRequest;
import io.gq.proto.v1.CancelScheduledResponse;
import io.gq.proto.v1.ControlScheduleRequest;
import io.gq.proto.v1.ControlScheduleResponse;
import io.gq.proto.v1.DeleteScheduleRequest;
import io.gq.proto.v1.DeleteScheduleResponse;
import io.gq.proto.v1.DeliverNowRequest;
import io.gq.proto.v1.DeliverNowResponse;
import io.gq.proto.v1.ListNamedSchedulesRequest;
import io.gq.proto.v1.ListNamedSchedulesResponse;
import io.gq.proto.v1.ListScheduledRequest;
import io.gq.proto.v1.ListScheduledResponse;
import io.gq.proto.v1.PutScheduleRequest;
import io.gq.proto.v1.PutScheduleResponse;
import io.gq.proto.v1.ReadNamedSchedulesRequest;
import io.gq.proto.v1.ReadNamedSchedulesResponse;
import io.gq.proto.v1.ScheduleControl;
import io.gq.proto.v1.ScheduledPosition;
import io.gq.proto.v1.ScheduledRecord;
import io.gq.proto.v1.SchedulesGrpc;
import io.gq.proto.v1.StoredSchedule;
import io.grpc.stub.StreamObserver;
import java.nio.ByteBuffer;

/** Translates the gRPC service {@code Schedules} into calls of {@link ScheduleService}. */
final class SchedulesEndpoint extends SchedulesGrpc.SchedulesImplBase {

    private final ScheduleService schedules;

    SchedulesEndpoint(ScheduleService schedules) {
        this.schedules = schedules;
    }

    @Override
    public void list(ListScheduledRequest request, StreamObserver<ListScheduledResponse> out) {
        ScheduledPosition last = request.getAfter();
        ScheduleService.Position after = request.hasAfter()
                ? new ScheduleService.Position(last.getDueMs(), last.getPartition(), last.getOffset())
                : ScheduleService.Position.START;
        Answers.respond(
                out,
                caller -> schedules.list(caller, TopicSpec.named(request.getTopic()), after, request.getRecordsMax()),
                page -> ListScheduledResponse.newBuilder()
                        .addAllPartitions(page.partitions())
                        .setWaiting(page.waiting())
                        .setMore(page.more())
                        .addAllRecords(page.records().stream()
                                .map(SchedulesEndpoint::record)
                                .toList())
                        .build());
    }

    private static ScheduledRecord record(ScheduleService.Listed listed) {
        ScheduledRecord.Builder record = ScheduledRecord.newBuilder()
                .setPartition(listed.position().partition())
                .setOffset(listed.position().offset())
                .setDueMs(listed.position().dueMs())
                .setName(listed.name())
                .setJobId(listed.jobId())
                .setJobType(listed.jobType())
                .setPaused(listed.status().paused())
                .setSkipIfOpen(listed.status().skipIfOpen())
                .setLastFiredMs(listed.status().lastFiredMs())
                .setLastSkippedMs(listed.status().lastSkippedMs())
                .setAfterBatch(listed.afterBatch());
        if (listed.key() != null) {
            record.setKey(ByteString.copyFrom(listed.key().duplicate()));
        }
        if (listed.value() != null) {
            record.setValue(ByteString.copyFrom(listed.value().duplicate()));
        }
        listed.repeat()
                .ifPresent(repeat ->
                        record.setCron(repeat.cron()).setZone(repeat.zone()).setEveryMs(repeat.everyMs()));
        return record.build();
    }

    @Override
    public void cancel(CancelScheduledRequest request, StreamObserver<CancelScheduledResponse> out) {
        Answers.respond(
                out,
                caller -> schedules.cancel(
                        caller, TopicSpec.named(request.getTopic()), request.getPartition(), request.getOffset()),
                done -> CancelScheduledResponse.getDefaultInstance());
    }

    @Override
    public void cancelByKey(CancelByKeyRequest request, StreamObserver<CancelByKeyResponse> out) {
        Answers.respond(
                out,
                caller -> schedules.cancelByKey(
                        caller,
                        TopicSpec.named(request.getTopic()),
                        request.getPartition(),
                        request.getKey().asReadOnlyByteBuffer(),
                        request.getFromOffset()),
                cancelled -> {
                    CancelByKeyResponse.Builder response =
                            CancelByKeyResponse.newBuilder().setCancelled(cancelled.count());
                    cancelled.nextOffset().ifPresent(response::setNextOffset);
                    return response.build();
                });
    }

    @Override
    public void deliverNow(DeliverNowRequest request, StreamObserver<DeliverNowResponse> out) {
        Answers.respond(
                out,
                caller -> schedules.deliverNow(
                        caller, TopicSpec.named(request.getTopic()), request.getPartition(), request.getOffset()),
                done -> DeliverNowResponse.getDefaultInstance());
    }

    @Override
    public void put(PutScheduleRequest request, StreamObserver<PutScheduleResponse> out) {
        Answers.respond(
                out,
                caller -> schedules.put(
                        caller,
                        TopicSpec.named(request.getTopic()),
                        request.getName(),
                        request.getPartition(),
                        ByteBuffer.wrap(request.getBatch().toByteArray()),
                        request.getSkipIfOpen()),
                saved -> PutScheduleResponse.newBuilder()
                        .setOffset(saved.offset())
                        .setDueMs(saved.dueMs())
                        .setReplaced(saved.replaced())
                        .build());
    }

    @Override
    public void listNamed(ListNamedSchedulesRequest request, StreamObserver<ListNamedSchedulesResponse> out) {
        Answers.respond(
                out,
                caller -> schedules.named(
                        caller, TopicSpec.named(request.getTopic()), request.getFromName(), request.getRecordsMax()),
                found -> ListNamedSchedulesResponse.newBuilder()
                        .addAllRecords(
                                found.stream().map(SchedulesEndpoint::record).toList())
                        .build());
    }

    @Override
    public void readNamed(ReadNamedSchedulesRequest request, StreamObserver<ReadNamedSchedulesResponse> out) {
        Answers.respond(
                out,
                caller -> schedules.stored(caller, TopicSpec.named(request.getTopic()), request.getFromName()),
                found -> ReadNamedSchedulesResponse.newBuilder()
                        .addAllSchedules(
                                found.stream().map(SchedulesEndpoint::stored).toList())
                        .build());
    }

    private static StoredSchedule stored(ScheduleService.Stored schedule) {
        return StoredSchedule.newBuilder()
                .setName(schedule.name())
                .setPartition(schedule.partition())
                .setBatch(ByteString.copyFrom(schedule.batch().duplicate()))
                .setSkipIfOpen(schedule.skipIfOpen())
                .setPaused(schedule.paused())
                .setStartMs(schedule.startMs())
                .build();
    }

    @Override
    public void control(ControlScheduleRequest request, StreamObserver<ControlScheduleResponse> out) {
        Answers.respond(
                out,
                caller -> schedules.control(
                        caller, TopicSpec.named(request.getTopic()), request.getName(), control(request.getControl())),
                schedule -> ControlScheduleResponse.newBuilder()
                        .setSchedule(record(schedule))
                        .build());
    }

    private static ScheduleService.Control control(ScheduleControl control) {
        return switch (control) {
            case SCHEDULE_CONTROL_PAUSE -> ScheduleService.Control.PAUSE;
            case SCHEDULE_CONTROL_RESUME -> ScheduleService.Control.RESUME;
            case SCHEDULE_CONTROL_FIRE -> ScheduleService.Control.FIRE;
            case SCHEDULE_CONTROL_UNSPECIFIED, UNRECOGNIZED ->
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST, "control: " + control + " (expected: PAUSE, RESUME or FIRE)");
        };
    }

    @Override
    public void delete(DeleteScheduleRequest request, StreamObserver<DeleteScheduleResponse> out) {
        Answers.respond(
                out,
                caller -> schedules.delete(caller, TopicSpec.named(request.getTopic()), request.getName()),
                done -> DeleteScheduleResponse.getDefaultInstance());
    }
}
