package io.gq.broker.grpc;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.MetadataStatus;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.ListTopicsRequest;
import io.gq.proto.v1.ListTopicsResponse;
import io.gq.proto.v1.TopicInfo;
import io.gq.proto.v1.VerifyPartitionRequest;
import io.gq.proto.v1.VerifyPartitionResponse;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class MetadataInterceptorTest {

    private static final class OneTopic extends AdminGrpc.AdminImplBase {
        volatile Runnable afterLookup = () -> {};

        @Override
        public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> out) {
            out.onNext(ListTopicsResponse.newBuilder()
                    .addTopics(TopicInfo.getDefaultInstance())
                    .build());
            out.onCompleted();
        }

        @Override
        public void verifyPartition(VerifyPartitionRequest request, StreamObserver<VerifyPartitionResponse> out) {
            afterLookup.run();
            out.onError(ErrorMapping.toStatus(new BrokerException(ErrorCode.UNKNOWN_TOPIC, "missing")));
        }
    }

    @Test
    void shouldNotReportAnAbsenceIfTheMetadataChangedBeforeItsConfirmation() throws Exception {
        OneTopic service = new OneTopic();
        try (FrontDoorFixture fixture = new FrontDoorFixture(service)) {
            Supplier<ErrorCode> verify = () -> ErrorMapping.toBrokerException(
                            catchThrowable(() -> AdminGrpc.newBlockingStub(fixture.channel())
                                    .verifyPartition(VerifyPartitionRequest.getDefaultInstance())))
                    .code();
            assertThat(verify.get()).isEqualTo(ErrorCode.UNKNOWN_TOPIC);

            service.afterLookup = () -> fixture.services.metadataVersion.incrementAndGet();

            assertThat(verify.get()).isEqualTo(ErrorCode.NOT_READY);
        }
    }

    @Test
    void shouldListTheTopicsOfAReplayingBrokerOnlyOnRequest() throws Exception {
        try (FrontDoorFixture fixture = new FrontDoorFixture(new OneTopic())) {
            fixture.services.confirmations = () -> completedFuture(MetadataStatus.REPLAYING);
            AdminGrpc.AdminBlockingStub admin = AdminGrpc.newBlockingStub(fixture.channel());

            Throwable failure = catchThrowable(() -> admin.listTopics(ListTopicsRequest.getDefaultInstance()));
            ListTopicsResponse lastKnown = admin.listTopics(
                    ListTopicsRequest.newBuilder().setLastKnown(true).build());

            assertThat(ErrorMapping.toBrokerException(failure).code()).isEqualTo(ErrorCode.NOT_READY);
            assertThat(lastKnown.getTopicsCount()).isOne();
        }
    }
}
