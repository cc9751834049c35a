package io.gq.client.fake;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.JobStep;
import io.gq.proto.v1.SaveStepsRequest;
import io.gq.proto.v1.SaveStepsResponse;
import io.gq.proto.v1.StepState;
import io.gq.proto.v1.StepToSave;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Holds each request to save steps until a test responds to it. */
public final class FakeSteps {

    private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();

    public record Call(SaveStepsRequest request, StreamObserver<SaveStepsResponse> out, FakeLeases leases) {

        /** Reports each step as completed, with a value that is derived from the one that was sent. */
        public void complete(UnaryOperator<String> stored) {
            SaveStepsResponse.Builder response = SaveStepsResponse.newBuilder();
            for (StepToSave step : request.getStepsList()) {
                response.addStepsBuilder()
                        .setStep(JobStep.newBuilder()
                                .setKind(step.getKind())
                                .setName(step.getName())
                                .setState(StepState.STEP_STATE_COMPLETED)
                                .setValue(stored.apply(step.getValue())));
            }
            respond(response);
        }

        public void reject(ErrorCode code) {
            SaveStepsResponse.Builder response = SaveStepsResponse.newBuilder();
            request.getStepsList()
                    .forEach(step -> response.addStepsBuilder()
                            .setError(FakeCluster.wire(new BrokerException(code, "rejected by the test"))));
            respond(response);
        }

        public void fail(Status status) {
            out.onError(status.asRuntimeException());
        }

        private void respond(SaveStepsResponse.Builder response) {
            response.setSettled(leases.apply(request.getSettlementsList()));
            out.onNext(response.build());
            out.onCompleted();
        }
    }

    void save(SaveStepsRequest request, StreamObserver<SaveStepsResponse> out, FakeLeases leases) {
        calls.add(new Call(request, out, leases));
    }

    public Call next() throws InterruptedException {
        return Objects.requireNonNull(calls.poll(30, TimeUnit.SECONDS), "no step was saved");
    }

    public boolean idle() {
        return calls.isEmpty();
    }
}
