package io.gq.simulation.workload.kafka;

import io.gq.controller.image.Wire;
import io.gq.core.TopicId;
import io.gq.core.TopicPartition;
import io.gq.core.service.GroupService;
import io.gq.core.service.GroupView;
import io.gq.core.service.Principal;
import io.gq.core.service.Services;
import io.gq.simulation.workload.admin.Superuser;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Routes calls to the services behind the Kafka listener. Each is one attempt, and fails with a {@link CallFailure}. */
record KafkaCalls(Router router) {

    static final Principal ADMIN = new Principal(Principal.USER, Superuser.NAME);

    static TopicId id(Topic topic) {
        return Wire.topicId(topic.id());
    }

    static GroupService.Consumer consumer(String name) {
        return new GroupService.Consumer(name, "", "");
    }

    <T> T at(int node, Duration timeout, Function<Services, CompletableFuture<T>> call) {
        try {
            return router.client().callService(node, call, timeout);
        } catch (StatusRuntimeException e) {
            throw CallFailure.of(e);
        }
    }

    <T> T atLeader(TopicPartition partition, Function<Services, CompletableFuture<T>> call) {
        return router.onceAtLeader(partition, node -> at(node, Router.ATTEMPT, call));
    }

    /** @param key a group or a transactional id */
    <T> T atCoordinator(String key, Function<Services, CompletableFuture<T>> call) {
        return atCoordinator(key, Router.ATTEMPT, call);
    }

    <T> T atCoordinator(String key, Duration timeout, Function<Services, CompletableFuture<T>> call) {
        return router.onceAtCoordinator(key, node -> at(node, timeout, call));
    }

    /** Retries. */
    GroupView describe(String group) {
        return router.retry(() -> atCoordinator(
                group, services -> services.groupProtocols().groups().describe(ADMIN, group)));
    }

    /** Retries. */
    void configure(String group, Map<String, String> settings) {
        router.retry(() -> at(
                router.anyBroker(),
                Router.ATTEMPT,
                services ->
                        services.groupProtocols().groups().alterSettings(ADMIN, group, settings, List.of(), false)));
    }
}
