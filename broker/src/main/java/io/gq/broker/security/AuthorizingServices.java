package io.gq.broker.security;

import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import io.gq.core.service.GroupProtocols;
import io.gq.core.service.ProducerIdService;
import io.gq.core.service.Services;
import io.gq.core.service.TopicService;

/** Wraps the services so that no front door can forget to ask whether the caller may touch a topic. */
public final class AuthorizingServices {

    private AuthorizingServices() {}

    /** The same service, for callers who may do what they ask to the topics they name. */
    public static TopicService topics(Authorizer authorizer, ResourceNames names, TopicService service) {
        return new AuthorizedTopics(new Permissions(authorizer, names), service);
    }

    /**
     * Wraps the services for records, topics, the cluster and groups. The others must already authorize: their wrappers are in the
     * packages of their features.
     */
    public static Services of(Authorizer authorizer, ResourceNames names, Services services) {
        Permissions permissions = new Permissions(authorizer, names);
        return new Services(
                new AuthorizedProduce(permissions, services.produce()),
                new AuthorizedFetch(permissions, services.fetch()),
                new AuthorizedStorage(permissions, services.storage()),
                new AuthorizedTopics(permissions, services.topics()),
                new AuthorizedCluster(permissions, services.cluster()),
                services.scaling(),
                producerIds(authorizer, services.producerIds()),
                new AuthorizedGroups(permissions, services.groups()),
                new GroupProtocols(
                        new AuthorizedKafkaGroups(
                                permissions, services.groupProtocols().groups()),
                        new AuthorizedClassicGroups(
                                permissions, services.groupProtocols().classic()),
                        new AuthorizedShareGroups(
                                permissions, services.groupProtocols().shares())),
                services.queues(),
                services.schedules(),
                services.halfMessages(),
                services.moves(),
                services.transactions(),
                services.routes(),
                services.budgets());
    }

    private static ProducerIdService producerIds(Authorizer authorizer, ProducerIdService service) {
        return principal -> {
            if (!authorizer.allowsAny(principal, Operation.WRITE, ResourceType.TOPIC)) {
                authorizer.check(principal, Operation.IDEMPOTENT_WRITE, Resource.CLUSTER);
            }
            return service.allocate(principal);
        };
    }
}
