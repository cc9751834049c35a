package io.gq.client.fake;

import io.gq.proto.v1.PutScheduleRequest;
import io.gq.proto.v1.PutScheduleResponse;
import io.gq.proto.v1.SchedulesGrpc;
import io.grpc.stub.StreamObserver;

/** Lets the test respond to the saving of schedules. */
public final class FakeScheduleService extends SchedulesGrpc.SchedulesImplBase {

    public final HeldCalls<PutScheduleRequest, PutScheduleResponse> puts = new HeldCalls<>();

    @Override
    public void put(PutScheduleRequest request, StreamObserver<PutScheduleResponse> out) {
        puts.add(request, out);
    }
}
