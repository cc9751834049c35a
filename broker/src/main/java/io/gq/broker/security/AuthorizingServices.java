package io.gq.broker.security;

import io.gq.core.TopicId;
import io.gq.core.service.GroupProtocols;
import io.gq.core.service.Services;
import io.gq.core.service.TopicService;
import java.util.Optional;
import java.util.function.Function;

/** Wraps the services so that no front door can forget to ask whether the caller may touch a topic. */
public final class AuthorizingServices {

    private AuthorizingServices() {}

    /** The same service, for callers who may do what they ask to the topics they name. */
    public static TopicService topics(
            Authorizer authorizer, Function<TopicId, Optional<String>> names, TopicService service) {
        return new AuthorizedTopics(new Permissions(authorizer, names), service);
    }

    /**
     * The same services, for callers who may do what they ask to the topics they name.
     *
     * @param names the name of a topic, if there is one with that id
     */
    public static Services of(Authorizer authorizer, Function<TopicId, Optional<String>> names, Services services) {
        Permissions permissions = new Permissions(authorizer, names);
        return new Services(
                new AuthorizedProduce(permissions, services.produce()),
                new AuthorizedFetch(permissions, services.fetch()),
                new AuthorizedStorage(permissions, services.storage()),
                new AuthorizedTopics(permissions, services.topics()),
                new AuthorizedCluster(permissions, services.cluster()),
                new AuthorizedScaling(authorizer, services.scaling()),
                principal -> {
                    authorizer.check(principal, Operation.PRODUCE, Resource.ANY_TOPIC);
                    return services.producerIds().allocate(principal);
                },
                new AuthorizedGroups(authorizer, services.groups()),
                new GroupProtocols(
                        new AuthorizedKafkaGroups(
                                permissions, services.groupProtocols().groups()),
                        new AuthorizedClassicGroups(
                                permissions, services.groupProtocols().classic()),
                        new AuthorizedShareGroups(
                                permissions, services.groupProtocols().shares())),
                new AuthorizedQueues(authorizer, services.queues()),
                new AuthorizedSchedules(permissions, services.schedules()),
                new AuthorizedMoves(authorizer, services.moves()),
                services.budgets());
    }
}
