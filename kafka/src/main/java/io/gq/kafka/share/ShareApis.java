package io.gq.kafka.share;

import io.gq.core.service.GroupProtocols;
import io.gq.core.service.ShareGroupService;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.group.GroupErrors;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;

/** Registers the APIs of share groups. */
public final class ShareApis {

    private ShareApis() {}

    public static void register(ApiRegistry apis, KafkaEnvironment env) {
        GroupProtocols protocols = env.services().groupProtocols();
        ShareGroupService shares = protocols.shares();
        ShareSessions sessions = new ShareSessions(env.nanoTime());
        ShareOffsetsHandlers offsets = new ShareOffsetsHandlers(shares, env.topics());
        apis.add(ShareGroupHeartbeatRequestData.class, 1, 1, new ShareHeartbeatHandler(shares));
        apis.add(
                ShareGroupDescribeRequestData.class,
                1,
                1,
                new ShareDescribeHandler(protocols.groups(), env.authorizedOperations()));
        apis.add(
                ShareFetchRequestData.class,
                1,
                2,
                KafkaErrors::ofCoordinator,
                new ShareFetchHandler(env, shares, sessions));
        apis.add(
                ShareAcknowledgeRequestData.class,
                1,
                2,
                KafkaErrors::ofCoordinator,
                new ShareAcknowledgeHandler(shares, sessions));
        apis.add(DescribeShareGroupOffsetsRequestData.class, 0, 1, offsets::describe);
        apis.add(AlterShareGroupOffsetsRequestData.class, 0, 0, GroupErrors::ofServerAssigned, offsets::alter);
        apis.add(DeleteShareGroupOffsetsRequestData.class, 0, 0, GroupErrors::ofServerAssigned, offsets::delete);
    }
}
