package io.gq.kafka.fetch;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.service.ByteBudget;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.ConnectionState;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/** One Fetch request. In a session, it reads only the active partitions, and starts again when another one becomes active while it waits. */
public final class FetchApi {

    private final KafkaEnvironment env;
    private final RequestContext context;
    private final FetchRequestData request;
    private final long startNanos;

    private FetchApi(KafkaEnvironment env, RequestContext context, FetchRequestData request) {
        this.env = env;
        this.context = context;
        this.request = request;
        this.startNanos = env.nanoTime().getAsLong();
    }

    public static void register(ApiRegistry apis, KafkaEnvironment env) {
        ByteBudget sessionMemory = new ByteBudget(() -> env.config().fetchSessionBytesMax());
        apis.add(
                FetchRequestData.class,
                4,
                18,
                KafkaErrors::ofRead,
                (context, request) -> new FetchApi(env, context, request).run(sessionMemory));
    }

    private CompletableFuture<FetchResponseData> run(ByteBudget sessionMemory) {
        SessionSlot.Opened opened;
        try {
            opened = slot(sessionMemory).advance(request, context.version() >= FetchRead.TOPIC_ID_VERSION_MIN);
        } catch (ApiException e) {
            return completedFuture(
                    new FetchResponseData().setErrorCode(Errors.forException(e).code()));
        }
        if (!request.rackId().isEmpty()) {
            context.connection().namedRack();
        }
        if (opened != null) {
            return readSession(opened);
        }
        FetchRead read = new FetchRead(env, context, request, startNanos, WantedPartition.in(request));
        return read.poll(null).thenCompose(fetched -> read.respond(fetched, all -> all));
    }

    private SessionSlot slot(ByteBudget sessionMemory) {
        ConnectionState connection = context.connection();
        return connection.attachment(SessionSlot.class, () -> {
            SessionSlot slot = new SessionSlot(sessionMemory, env.random(), env.metrics());
            connection.whenClosed(slot::close);
            return slot;
        });
    }

    private CompletableFuture<FetchResponseData> readSession(SessionSlot.Opened opened) {
        FetchSession.Active active = opened.session().active(env.nanoTime().getAsLong());
        FetchRead read = new FetchRead(env, context, request, startNanos, active.partitions());
        return read.poll(active.change()).thenCompose(fetched -> {
            if (read.wasInterrupted(fetched)) {
                read.discard();
                return readSession(opened);
            }
            return read.respond(fetched, all -> news(opened, all))
                    .thenApply(response -> response.setSessionId(opened.id()));
        });
    }

    private List<PartitionResult> news(SessionSlot.Opened opened, List<PartitionResult> all) {
        return opened.session()
                .news(
                        all,
                        (partition, changed) -> env.services().fetch().watch(context.principal(), partition, changed),
                        env.nanoTime().getAsLong());
    }
}
