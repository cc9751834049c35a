package io.gq.kafka.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.ClusterService;
import io.gq.kafka.api.ConfigStore;
import io.gq.kafka.api.KafkaConfig;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.RequestContext;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** The few broker settings that Kafka's tools and frameworks look up. They are read-only. The empty name means cluster-wide overrides. */
record BrokerConfigStore(KafkaEnvironment env) implements ConfigStore {
    @Override
    public CompletableFuture<List<Setting>> describe(RequestContext context, String broker) {
        env.security().authorizer().check(context.principal(), Operation.DESCRIBE_CONFIGS, Resource.CLUSTER);
        if (broker.isEmpty()) {
            return completedFuture(List.of());
        }
        ClusterService.Node self = env.services().cluster().node(context.principal());
        if (!broker.equals(self.node().toString())) {
            throw Errors.INVALID_REQUEST.exception(
                    "broker: '" + broker + "' (expected: " + self.node() + ", the broker that received the request)");
        }
        KafkaConfig config = env.config();
        return completedFuture(List.of(
                setting("broker.id", self.node()),
                setting("node.id", self.node()),
                setting("auto.create.topics.enable", config.autoCreateTopics()),
                setting("delete.topic.enable", true),
                setting("num.partitions", config.partitionsDefault()),
                setting("default.replication.factor", config.replicasDefault()),
                setting("log.cleanup.policy", "delete"),
                setting(
                        "log.retention.ms",
                        config.retentionDefault().isZero()
                                ? -1
                                : config.retentionDefault().toMillis()),
                setting("message.max.bytes", self.messageBytesMax()),
                setting("fetch.max.bytes", config.fetchBytesMax())));
    }

    /** Removing an override succeeds, since there are none: kafka-reassign-partitions removes throttles that it never set. */
    @Override
    public CompletableFuture<?> alter(
            RequestContext context, String broker, Map<String, String> set, List<String> unset, boolean validateOnly) {
        env.security().authorizer().check(context.principal(), Operation.ALTER_CONFIGS, Resource.CLUSTER);
        if (!set.isEmpty()) {
            throw Errors.INVALID_CONFIG.exception(
                    "Broker settings cannot be changed through Kafka's protocol; use gq-admin set-config.");
        }
        return completedFuture(null);
    }

    private static Setting setting(String name, Object value) {
        return new Setting(name, value.toString(), false);
    }
}
