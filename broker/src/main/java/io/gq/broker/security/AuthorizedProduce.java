package io.gq.broker.security;

import io.gq.core.BrokerException;
import io.gq.core.security.Operation;
import io.gq.core.service.Principal;
import io.gq.core.service.ProduceService;
import io.gq.core.service.TopicSpec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Appends, for callers who may write to the topic they name. */
record AuthorizedProduce(Permissions permissions, ProduceService service) implements ProduceService {
    @Override
    public CompletableFuture<Produced> produce(
            Principal principal, TopicSpec topic, int partition, ByteBuffer batch, Duration timeout) {
        BrokerException refusal = permissions.refusal(principal, Operation.WRITE, topic);
        return refusal != null
                ? CompletableFuture.failedFuture(refusal)
                : service.produce(principal, topic, partition, batch, timeout);
    }
}
