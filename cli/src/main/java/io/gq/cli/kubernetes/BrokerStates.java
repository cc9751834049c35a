package io.gq.cli.kubernetes;

import io.gq.client.ClientTls;
import io.gq.client.GqClient;
import io.gq.client.admin.ScalingStatus;
import io.gq.core.BrokerException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Copies each broker's state in the cluster to a label on its pod. Not thread-safe. */
final class BrokerStates {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final KubernetesApi api;
    private final String bootstrap;
    private final Optional<ClientTls> tls;
    private @Nullable GqClient client;

    BrokerStates(KubernetesApi api, String bootstrap, Optional<ClientTls> tls) {
        this.api = api;
        this.bootstrap = bootstrap;
        this.tls = tls;
    }

    /** @throws IOException also if the cluster does not respond, in which case no pod stays labelled as drained */
    ScalingStatus publish(BrokerSet set) throws IOException, InterruptedException {
        ScalingStatus status;
        try {
            status = connected().scaling().within(TIMEOUT).status();
        } catch (BrokerException | IllegalArgumentException e) {
            disconnect();
            for (BrokerPod pod : set.pods()) {
                label(pod, ScaleDown.UNKNOWN);
            }
            throw new IOException("The brokers did not report which of them are drained: " + e.getMessage(), e);
        }
        for (BrokerPod pod : set.pods()) {
            label(pod, ScaleDown.state(status, pod.node()));
        }
        return status;
    }

    private void label(BrokerPod pod, String state) throws IOException, InterruptedException {
        if (!pod.state().equals(state)) {
            api.label(pod, BrokerPod.STATE_LABEL, state);
        }
    }

    private GqClient connected() {
        if (client == null) {
            GqClient.Builder builder = GqClient.builder().bootstrap(bootstrap);
            client = tls.map(builder::tls).orElse(builder).build();
        }
        return client;
    }

    /** A client reads its certificate once, so only a new one picks up a renewal. */
    private void disconnect() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
