package io.gq.broker.grpc;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.Principal;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.TopicSpec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** No record waits. */
final class FakeSchedules implements ScheduleService {

    @Override
    public CompletableFuture<Page> list(Principal principal, TopicSpec topic, Position after, int recordsMax) {
        return CompletableFuture.completedFuture(new Page(List.of(0), 0, List.of(), false));
    }

    @Override
    public CompletableFuture<Void> cancel(Principal principal, TopicSpec topic, int partition, long offset) {
        return CompletableFuture.failedFuture(new BrokerException(ErrorCode.UNKNOWN_SCHEDULE, "offset " + offset));
    }

    @Override
    public CompletableFuture<Cancelled> cancelByKey(
            Principal principal, TopicSpec topic, int partition, ByteBuffer key, long fromOffset) {
        throw new UnsupportedOperationException("cancelByKey");
    }

    @Override
    public CompletableFuture<Void> deliverNow(Principal principal, TopicSpec topic, int partition, long offset) {
        throw new UnsupportedOperationException("deliverNow");
    }

    @Override
    public CompletableFuture<Saved> put(
            Principal principal, TopicSpec topic, String name, int partition, ByteBuffer batch) {
        throw new UnsupportedOperationException("put");
    }

    @Override
    public CompletableFuture<Void> delete(Principal principal, TopicSpec topic, String name) {
        throw new UnsupportedOperationException("delete");
    }
}
