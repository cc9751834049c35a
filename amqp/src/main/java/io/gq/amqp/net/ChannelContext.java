package io.gq.amqp.net;

import io.gq.amqp.service.Strand;
import io.gq.amqp.service.VirtualHost;
import io.gq.core.quota.Delay;
import io.gq.core.quota.QuotaKey;
import io.gq.core.quota.RateLimiter;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What the channels of one connection share.
 *
 * @param limiters returns the user's limiter for a quota
 * @param isUser whether a message may name this user id
 * @param notifiesCancel whether the client understands that the broker cancels a consumer
 */
record ChannelContext(
        AmqpEnvironment env,
        Strand strand,
        FrameWriter writer,
        Intake intake,
        VirtualHost host,
        Function<QuotaKey, RateLimiter> limiters,
        Predicate<String> isUser,
        boolean notifiesCancel) {

    RateLimiter limiter(QuotaKey key) {
        return limiters.apply(key);
    }

    /** Completes in the strand once the delay has ended. */
    CompletableFuture<Void> after(Delay delay) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        delay.then(env.scheduler(), () -> strand.execute(() -> ended.complete(null)));
        return ended;
    }
}
