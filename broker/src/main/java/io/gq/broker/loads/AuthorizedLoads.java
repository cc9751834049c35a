package io.gq.broker.loads;

import io.gq.broker.security.Permissions;
import io.gq.controller.image.RouteWire;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicSpec;
import io.gq.partition.leader.load.LoadProposer.Progress;
import io.gq.partition.leader.load.LoadProposer.Records;
import io.gq.partition.state.load.RowTranslation.SourceRows;
import io.gq.proto.v1.OpenTopicRequest.Queue;
import io.gq.proto.v1.RouteRecord;
import io.gq.proto.v1.ValidateLoadRequest;
import io.gq.proto.v1.ValidateLoadResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Loading needs Alter on the topic, because it chooses offsets and bypasses the checks of a produce request. Table rows and queue
 * definitions need Alter on the cluster: the broker trusts them, and they can refer to any dead-letter topic.
 */
record AuthorizedLoads(Permissions permissions, LoadService service) implements LoadService {

    @Override
    public CompletableFuture<TopicDescription> create(Principal principal, TopicService.NewTopic topic, String source) {
        permissions.checkCreate(principal, topic.name());
        checkLoad(principal, TopicSpec.named(topic.name()));
        return service.create(principal, topic, source);
    }

    @Override
    public ValidateLoadResponse validate(Principal caller, ValidateLoadRequest request) {
        Principal principal = caller.inDryRun();
        request.getEarlierList().forEach(topic -> checkLoad(principal, TopicSpec.named(topic.getName())));
        for (ValidateLoadRequest.Topic planned : request.getTopicsList()) {
            TopicSpec topic = TopicSpec.named(planned.getName());
            if (planned.getExists()) {
                checkSettings(principal, topic, planned.getConfigMap(), planned.getUnsetList());
            } else {
                permissions.checkCreate(principal, topic.name());
            }
            checkLoad(principal, topic);
            checkRestored(principal, Resource.topic(topic.name()), planned.getRestored());
        }
        return service.validate(principal, request);
    }

    @Override
    public CompletableFuture<TopicDescription> update(
            Principal principal,
            TopicSpec topic,
            Map<String, String> set,
            List<String> unset,
            Map<String, String> annotations) {
        checkLoad(principal, topic);
        checkSettings(principal, topic, set, unset);
        return service.update(principal, topic, set, unset, annotations);
    }

    @Override
    public CompletableFuture<Progress> progress(Principal principal, TopicSpec topic, int partition) {
        checkLoad(principal, topic);
        return service.progress(principal, topic, partition);
    }

    @Override
    public CompletableFuture<Void> append(Principal principal, TopicSpec topic, int partition, Records records) {
        checkLoad(principal, topic);
        return service.append(principal, topic, partition, records);
    }

    @Override
    public CompletableFuture<Progress> advanceStart(
            Principal principal, TopicSpec topic, int partition, long startOffset) {
        checkLoad(principal, topic);
        return service.advanceStart(principal, topic, partition, startOffset);
    }

    @Override
    public CompletableFuture<Progress> putRows(Principal principal, TopicSpec topic, int partition, SourceRows rows) {
        checkLoad(principal, topic);
        if (rows.rows().hasRemaining()
                && (rows.firstRow() == 0
                        || !permissions.authorizer().allows(principal, Operation.ALTER, Resource.CLUSTER))) {
            permissions.authorizer().check(principal, Operation.ALTER, Resource.CLUSTER);
        }
        return service.putRows(principal, topic, partition, rows);
    }

    @Override
    public CompletableFuture<Void> putGroupSettings(Principal principal, String group, Map<String, String> settings) {
        permissions.checkGroupSettings(principal, group, settings);
        return service.putGroupSettings(principal, group, settings);
    }

    @Override
    public CompletableFuture<TopicDescription> open(Principal principal, TopicSpec topic, List<Queue> queues) {
        permissions.check(principal, Operation.ALTER, topic);
        if (!queues.isEmpty()) {
            permissions.authorizer().check(principal, Operation.ALTER, Resource.CLUSTER);
        }
        return service.open(principal, topic, queues);
    }

    @Override
    public CompletableFuture<Void> discard(Principal principal, TopicSpec topic) {
        permissions.check(principal, Operation.DELETE, topic);
        return service.discard(principal, topic);
    }

    /** Checks the permissions of the calls that the load will make. */
    private void checkRestored(Principal principal, Resource topic, ValidateLoadRequest.Restored restored) {
        if (restored.getHasRows() || restored.getQueuesCount() > 0 || restored.getRoutesCount() > 0) {
            require(principal, Operation.ALTER, Resource.CLUSTER);
        }
        for (RouteRecord route : restored.getRoutesList()) {
            require(principal, Operation.READ, Resource.topic(route.getSpec().getSource()));
            RouteWire.definition(route.getSpec())
                    .destinations()
                    .forEach(target -> require(principal, Operation.WRITE, Resource.topic(target)));
        }
        if (restored.getReadsBack() || restored.getOffsetGroupsCount() > 0) {
            require(principal, Operation.READ, topic);
        }
        restored.getOffsetGroupsList().forEach(group -> require(principal, Operation.READ, Resource.group(group)));
        restored.getSettingsGroupsList()
                .forEach(group -> require(principal, Operation.ALTER_CONFIGS, Resource.group(group)));
        for (String name : restored.getDeadLetterTopicsList()) {
            require(principal, Operation.WRITE, Resource.topic(name));
            permissions.checkCreate(principal, name);
        }
    }

    /** Audits only a denial, because a validation changes nothing. */
    private void require(Principal principal, Operation operation, Resource resource) {
        if (!permissions.authorizer().allows(principal, operation, resource)) {
            permissions.authorizer().check(principal, operation, resource);
        }
    }

    private void checkSettings(Principal principal, TopicSpec topic, Map<String, String> set, List<String> unset) {
        if (!set.isEmpty() || !unset.isEmpty()) {
            permissions.check(principal, Operation.ALTER_CONFIGS, topic);
        }
    }

    /** Audits only denials, because a mirror makes these calls for as long as it runs. */
    private void checkLoad(Principal principal, TopicSpec topic) {
        if (!permissions.allows(principal, Operation.ALTER, topic)) {
            permissions.check(principal, Operation.ALTER, topic);
        }
    }
}
