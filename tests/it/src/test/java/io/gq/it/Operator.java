package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.proto.v1.TransferLeaderRequest;
import java.time.Duration;

/** Runs {@code gq-admin} and reads metrics on a cluster that has the topic "logs". */
record Operator(ClusterFixture cluster) {

    static final Duration PATIENCE = Duration.ofSeconds(60);

    static void eventually(Runnable assertion) {
        await().atMost(PATIENCE).untilAsserted(assertion::run);
    }

    String run(int exit, String command) {
        Tool.Run run = new AdminTool(cluster).run(command.split(" ", -1));
        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
        return run.out() + run.err();
    }

    double total(String name) {
        return cluster.brokers().stream()
                .filter(FixtureBroker::alive)
                .mapToDouble(broker -> metric(broker.node(), name))
                .sum();
    }

    double metric(int node, String name) {
        return cluster.node(node)
                .metrics()
                .lines()
                .filter(line -> line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .reduce(Double::sum)
                .orElseThrow();
    }

    static TransferLeaderRequest transferTo(int node) {
        return TransferLeaderRequest.newBuilder()
                .setTopic("logs")
                .setToNode(node)
                .build();
    }
}
