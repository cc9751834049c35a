package io.gq.broker.half;

import com.google.protobuf.UnsafeByteOperations;
import io.gq.broker.grpc.Answers;
import io.gq.core.half.CheckPolicy;
import io.gq.core.half.HalfMessageId;
import io.gq.core.service.HalfMessageService;
import io.gq.core.service.HalfMessageService.Filter;
import io.gq.core.service.HalfMessageService.Target;
import io.gq.core.service.HalfMessageService.Undecided;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.HalfMessageDone;
import io.gq.proto.v1.HalfMessageOffset;
import io.gq.proto.v1.HalfMessageRef;
import io.gq.proto.v1.HalfMessagesGrpc;
import io.gq.proto.v1.ListHalfMessagesRequest;
import io.gq.proto.v1.ListHalfMessagesResponse;
import io.gq.proto.v1.PollChecksRequest;
import io.gq.proto.v1.PollChecksResponse;
import io.gq.proto.v1.PostponeHalfMessageRequest;
import io.gq.proto.v1.PrepareHalfMessageRequest;
import io.gq.proto.v1.UndecidedHalfMessage;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;

/** Translates the gRPC service {@code HalfMessages} into calls of {@link HalfMessageService}. */
final class HalfMessagesEndpoint extends HalfMessagesGrpc.HalfMessagesImplBase {

    private static final HalfMessageDone DONE = HalfMessageDone.getDefaultInstance();

    private final HalfMessageService service;

    HalfMessagesEndpoint(HalfMessageService service) {
        this.service = service;
    }

    @Override
    public void prepare(PrepareHalfMessageRequest request, StreamObserver<HalfMessageOffset> out) {
        Answers.respond(
                out,
                caller -> service.prepare(
                        caller,
                        target(request.getMessage()),
                        new CheckPolicy(
                                request.getCheckAfterMs(), request.getCheckIntervalMs(), request.getChecksMax()),
                        request.getBatch().asReadOnlyByteBuffer()),
                HalfMessagesEndpoint::offset);
    }

    @Override
    public void commit(HalfMessageRef message, StreamObserver<HalfMessageOffset> out) {
        Answers.respond(out, caller -> service.commit(caller, target(message)), HalfMessagesEndpoint::offset);
    }

    @Override
    public void rollback(HalfMessageRef message, StreamObserver<HalfMessageDone> out) {
        Answers.respond(out, caller -> service.rollback(caller, target(message)), done -> DONE);
    }

    @Override
    public void postpone(PostponeHalfMessageRequest request, StreamObserver<HalfMessageDone> out) {
        Answers.respond(
                out,
                caller -> service.postpone(caller, target(request.getMessage()), request.getChecks()),
                done -> DONE);
    }

    @Override
    public void recheck(HalfMessageRef message, StreamObserver<HalfMessageDone> out) {
        Answers.respond(out, caller -> service.recheck(caller, target(message)), done -> DONE);
    }

    @Override
    public void pollChecks(PollChecksRequest request, StreamObserver<PollChecksResponse> out) {
        Answers.respond(
                out,
                caller -> service.pollChecks(
                        caller,
                        TopicSpec.named(request.getTopic()),
                        request.getGroup(),
                        Duration.ofMillis(request.getWaitMs())),
                checks -> PollChecksResponse.newBuilder()
                        .addAllMessages(messages(request.getTopic(), checks))
                        .build());
    }

    @Override
    public void list(ListHalfMessagesRequest request, StreamObserver<ListHalfMessagesResponse> out) {
        Answers.respond(
                out,
                caller -> service.list(
                        caller,
                        TopicSpec.named(request.getTopic()),
                        request.getPartition(),
                        new Filter(request.getGroup(), request.getId(), request.getDeadOnly()),
                        request.getFromOffset()),
                page -> {
                    ListHalfMessagesResponse.Builder response = ListHalfMessagesResponse.newBuilder()
                            .addAllMessages(messages(request.getTopic(), page.messages()));
                    page.nextOffset().ifPresent(response::setNextOffset);
                    return response.build();
                });
    }

    private static Target target(HalfMessageRef message) {
        return new Target(
                TopicSpec.named(message.getTopic()),
                message.getPartition(),
                new HalfMessageId(message.getGroup(), message.getId()));
    }

    private static HalfMessageOffset offset(long offset) {
        return HalfMessageOffset.newBuilder().setOffset(offset).build();
    }

    private static List<UndecidedHalfMessage> messages(String topic, List<Undecided> undecided) {
        return undecided.stream().map(one -> message(topic, one)).toList();
    }

    private static UndecidedHalfMessage message(String topic, Undecided undecided) {
        UndecidedHalfMessage.Builder message = UndecidedHalfMessage.newBuilder()
                .setMessage(HalfMessageRef.newBuilder()
                        .setTopic(topic)
                        .setPartition(undecided.partition())
                        .setGroup(undecided.id().group())
                        .setId(undecided.id().id()))
                .setPreparedMs(undecided.preparedMs())
                .setChecks(undecided.checks())
                .setBatch(UnsafeByteOperations.unsafeWrap(undecided.batch()));
        undecided.nextCheckMs().ifPresent(message::setNextCheckMs);
        return message.build();
    }
}
