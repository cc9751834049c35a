package io.gq.kafka.group;

import io.gq.core.service.KafkaGroupService;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.KafkaErrors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;

/** Registers the APIs of consumer groups. */
public final class GroupApis {

    private GroupApis() {}

    public static void register(ApiRegistry apis, KafkaEnvironment env) {
        KafkaGroupService groups = env.services().groupProtocols().groups();
        ClassicGroupHandlers classic =
                new ClassicGroupHandlers(env.services().groupProtocols().classic());
        OffsetCommitHandlers offsets = new OffsetCommitHandlers(groups, env.topics());
        GroupAdminHandlers admin = new GroupAdminHandlers(groups, env.authorizedOperations());
        apis.add(
                FindCoordinatorRequestData.class,
                0,
                6,
                KafkaErrors::ofCoordinator,
                new FindCoordinatorHandler(
                        groups, env.services().transactions(), env.services().cluster()));
        apis.add(JoinGroupRequestData.class, 0, 9, KafkaErrors::ofCoordinator, classic::join);
        apis.add(SyncGroupRequestData.class, 0, 5, KafkaErrors::ofCoordinator, classic::sync);
        apis.add(HeartbeatRequestData.class, 0, 4, KafkaErrors::ofCoordinator, classic::heartbeat);
        apis.add(LeaveGroupRequestData.class, 0, 5, KafkaErrors::ofCoordinator, classic::leave);
        apis.add(
                ConsumerGroupHeartbeatRequestData.class,
                0,
                1,
                KafkaErrors::ofCoordinator,
                new ConsumerHeartbeatHandler(groups, env.random()));
        apis.add(OffsetCommitRequestData.class, 2, 10, KafkaErrors::ofCoordinator, offsets::commit);
        apis.add(OffsetDeleteRequestData.class, 0, 0, KafkaErrors::ofCoordinator, offsets::delete);
        apis.add(
                OffsetFetchRequestData.class,
                1,
                10,
                KafkaErrors::ofCoordinator,
                new OffsetFetchHandler(groups, env.services().transactions(), env.topics()));
        apis.add(DescribeGroupsRequestData.class, 0, 6, KafkaErrors::ofCoordinator, admin::describeClassic);
        apis.add(
                ConsumerGroupDescribeRequestData.class,
                0,
                1,
                KafkaErrors::ofCoordinator,
                new ConsumerDescribeHandler(groups, env.authorizedOperations()));
        apis.add(DeleteGroupsRequestData.class, 0, 3, KafkaErrors::ofCoordinator, admin::delete);

        apis.add(ListGroupsRequestData.class, 0, 5, GroupErrors::ofList, admin::list);
        apis.addConfigs(ConfigResource.Type.GROUP, new GroupConfigs(groups));
    }
}
