package io.gq.broker.half;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gq.broker.host.HostedPartitions;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.service.Router;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.half.HalfMessageId;
import io.gq.core.service.HalfMessageService;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicSpec;
import org.junit.jupiter.api.Test;

class PartitionHalfMessageServiceTest {

    private final ImageHolder images =
            new ImageHolder(ClusterImage.EMPTY.change(0).clusterId("cluster").build(), Runnable::run);
    private final HostedPartitions hosted = new HostedPartitions();
    private final Router router = new Router(new NodeId(1), images, hosted, new LeaderTable(), node -> true);
    private final HalfMessageService service =
            new PartitionHalfMessageService(new PartitionHalfMessageService.Environment(
                    router, hosted, images, null, null, null, null, () -> false, null, Runnable::run));

    @Test
    void shouldNotReportATopicAsMissingWhileOldMetadataIsReplayed() {
        assertThat(commitFailure()).isEqualTo(ErrorCode.NOT_READY);

        images.becomeCurrent();

        assertThat(commitFailure()).isEqualTo(ErrorCode.UNKNOWN_TOPIC);
    }

    private ErrorCode commitFailure() {
        var target = new HalfMessageService.Target(TopicSpec.named("orders"), 0, new HalfMessageId("shop", "1"));
        return catchThrowableOfType(
                        BrokerException.class,
                        () -> service.commit(Principal.ANONYMOUS, target).join())
                .code();
    }
}
