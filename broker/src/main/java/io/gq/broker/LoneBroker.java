package io.gq.broker;

import io.gq.broker.config.BrokerFlags;
import io.gq.broker.config.ConfigLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Settings of a broker that is a cluster of its own, on the machine of a developer: it waits for nobody, neither with its elections nor for
 * replicas.
 */
final class LoneBroker {

    private static final String HOST = "127.0.0.1:";

    private LoneBroker() {}

    /**
     * @param home where its data and log lie
     * @param grpcPort where clients reach it
     * @param more "key=value" each; they win over those here
     * @param environment for the settings that neither name
     */
    static ConfigLoader.Loaded load(Path home, int grpcPort, List<String> more, Map<String, String> environment) {
        List<String> settings = new ArrayList<>(List.of(
                "log_dir=" + home.resolve("logs"),
                "controllers=1@" + HOST + grpcPort,
                "listeners.grpc.bind=" + HOST + grpcPort,
                "raft.election_timeout_min=100ms",
                "raft.election_timeout_max=150ms",
                "raft.controller_election_timeout_min=100ms",
                "raft.controller_election_timeout_max=150ms",
                "listeners.kafka.api=kafka",
                "listeners.kafka.bind=" + HOST + "0",
                "kafka.auto_create_topics=true"));
        settings.addAll(more);
        return ConfigLoader.load(
                new BrokerFlags(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(home.resolve("broker1").toString()),
                        settings),
                environment);
    }

    static Path log(Path home) {
        return home.resolve("logs").resolve("broker.log");
    }
}
