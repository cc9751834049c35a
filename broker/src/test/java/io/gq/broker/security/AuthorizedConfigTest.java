package io.gq.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.broker.admin.ClusterConfigService;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.LiveConfig;
import io.gq.broker.metadata.PeerTable;
import io.gq.broker.peer.ConfigClient;
import io.gq.broker.peer.NettyConnector;
import io.gq.broker.peer.PeerClients;
import io.gq.core.NodeId;
import io.gq.core.security.Operation;
import io.gq.core.service.ConfigService;
import io.gq.core.service.Principal;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AuthorizedConfigTest {

    private final LiveConfig live = new LiveConfig(BrokerConfig.defaults());
    private final ConfigService.Change change =
            new ConfigService.Change(Map.of("balance.enabled", "false"), Set.of(), false);

    @Test
    void shouldNeedDescribeToReadAndOperateToChange() {
        assertThatThrownBy(() -> allowing(Operation.DESCRIBE)
                        .describe(Principal.ANONYMOUS, Set.of())
                        .join())
                .hasMessageContaining("not allowed");
        assertThatThrownBy(() -> allowing(Operation.DESCRIBE_CONFIGS)
                        .alter(Principal.ANONYMOUS, Set.of(), change)
                        .join())
                .hasMessageContaining("not allowed");
        assertThat(allowing(Operation.DESCRIBE_CONFIGS)
                        .describe(Principal.ANONYMOUS, Set.of())
                        .join())
                .hasSize(1);
        assertThat(live.overrideCount()).isZero();

        allowing(Operation.ALTER_CONFIGS)
                .alter(Principal.ANONYMOUS, Set.of(), change)
                .join();
        assertThat(live.current().balance().enabled()).isFalse();
        assertThat(MethodTable.access("gq.v1.Config/Apply")).contains(MethodTable.Access.BROKER);
    }

    private ConfigService allowing(Operation allowed) {
        ConfigClient noPeers = new ConfigClient(
                () -> "cluster",
                new PeerClients(new PeerTable(), () -> 0, NettyConnector.forCalls(Runnable::run, Optional.empty())));
        return new AuthorizedConfig(
                (principal, operation, resource) -> operation == allowed,
                new ClusterConfigService(live, noPeers, () -> Set.of(new NodeId(1)), Runnable::run));
    }
}
