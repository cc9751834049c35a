package io.gq.kafka.metadata;

import io.gq.core.service.BrokerDescription;
import io.gq.core.service.ClusterService;
import io.gq.kafka.api.RequestContext;
import java.util.List;

/**
 * What a broker that has lost contact with others tells a client. librdkafka keeps asking the broker that it used last, and forgets every
 * broker that a response omits, so a cut-off broker that reported only what it hears would hold the client until the network recovers.
 *
 * @param cutOff whether this broker hears at most half of the brokers that the controller last recorded as alive
 */
public record CutOffMetadata(ClusterService.Metadata metadata, boolean cutOff) {

    /** @param topics as for {@link ClusterService#metadata} */
    public static CutOffMetadata of(ClusterService cluster, RequestContext context, List<String> topics) {
        ClusterService.Metadata heard = cluster.metadata(context.principal(), context.listener(), topics);
        // A follower that has lost only its leader rejects a consumer of its rack, which then asks it where to go.
        boolean follower = context.connection().hasNamedRack();
        if (!follower && alive(heard) == heard.brokers().size()) {
            return new CutOffMetadata(heard, false);
        }
        ClusterService.Metadata lastKnown = cluster.lastKnownMetadata(context.principal(), context.listener(), topics);
        boolean cutOff = 2 * alive(heard) <= alive(lastKnown);
        return new CutOffMetadata(cutOff || follower ? lastKnown : heard, cutOff);
    }

    private static long alive(ClusterService.Metadata metadata) {
        return metadata.brokers().stream().filter(BrokerDescription::alive).count();
    }

    /** Call it if a response lacks a leader or coordinator, which the other brokers may have elected. */
    public void sendClientElsewhere(RequestContext context) {
        if (cutOff) {
            context.connection().closeAfterResponse("this broker is cut off from the others, and knows no leader");
        }
    }
}
