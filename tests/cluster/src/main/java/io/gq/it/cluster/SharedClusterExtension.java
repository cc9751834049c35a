package io.gq.it.cluster;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Starts and stops the clusters of {@link SharedCluster}. */
final class SharedClusterExtension implements BeforeEachCallback, ParameterResolver {

    @Override
    public void beforeEach(ExtensionContext context) {
        ClusterFixture cluster = cluster(context);
        cluster.startAll();
        new Topics(cluster).deleteAll();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == ClusterFixture.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster(context);
    }

    private static ClusterFixture cluster(ExtensionContext context) {
        Profile profile = context.getRequiredTestClass()
                .getAnnotation(SharedCluster.class)
                .value();
        return context.getRoot()
                .getStore(ExtensionContext.Namespace.create(SharedClusterExtension.class))
                .computeIfAbsent(Running.class, key -> new Running(), Running.class)
                .of(profile);
    }

    /** The one cluster that runs: two at a time would only slow each other down. */
    private static final class Running implements AutoCloseable {

        private @Nullable ClusterFixture cluster;

        ClusterFixture of(Profile profile) {
            String name = "shared-" + profile.name().toLowerCase(Locale.ROOT);
            ClusterFixture present = cluster;
            if (present == null || !present.name().equals(name)) {
                close();
                // Leaders must return to a restarted broker while a short test still runs. Only SHIPPED balances at
                // all.
                present = ClusterFixture.named(name)
                        .set("balance.delay", "2s")
                        // As on a server with eight cores. The other profiles cover a single loop on small machines.
                        .set("server.event_loops", profile == Profile.PROCESSES ? "4" : "0")
                        .profile(profile)
                        .kafka()
                        .start();
                cluster = present;
            }
            return present;
        }

        @Override
        public void close() {
            if (cluster != null) {
                cluster.close();
                cluster = null;
            }
        }
    }
}
