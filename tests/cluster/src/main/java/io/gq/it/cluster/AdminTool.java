package io.gq.it.cluster;

import io.gq.cli.Tool;
import java.util.List;
import java.util.stream.Stream;

/** {@code gq} and {@code gq-admin}, asking the brokers of a cluster. */
public final class AdminTool {

    private final ClusterFixture cluster;

    public AdminTool(ClusterFixture cluster) {
        this.cluster = cluster;
    }

    /** Runs a command of {@code gq-admin} to its end. */
    public Tool.Run run(String... arguments) {
        return Tool.GQ_ADMIN.run(connected(arguments));
    }

    /** As {@link #run}, of {@code gq}. */
    public Tool.Run gq(String... arguments) {
        return Tool.GQ.run(connected(arguments));
    }

    private String[] connected(String... arguments) {
        return Stream.of(
                        List.of(arguments),
                        List.of("--bootstrap", cluster.bootstrap()),
                        cluster.login().tools())
                .flatMap(List::stream)
                .toArray(String[]::new);
    }
}
