package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Ratis 3.3.0 does without us: why there are measures. See docs/internals/design/ratis.md. */
@Tag("slow")
final class RatisAloneTest {

    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));
    private static final RaftPeer SELF =
            RaftPeer.newBuilder().setId("n1").setAddress("127.0.0.1:1").build();
    private static final RaftPeer OTHER =
            RaftPeer.newBuilder().setId("n2").setAddress("127.0.0.1:2").build();

    @TempDir
    Path directory;

    private long callIds;

    /** A missing directory is formatted. */
    @Test
    void shouldMakeAnEmptyVoterWhenAGroupsDirectoryIsMissing() throws Exception {
        try (RaftServer server = server(new BaseStateMachine())) {
            server.start();

            server.groupManagement(GroupManagementRequest.newAdd(
                    ClientId.randomId(), server.getId(), callIds++, RaftGroup.valueOf(GROUP, SELF, OTHER), false));

            // The other voter never answers, so this one starts an election as soon as its timeout expires.
            assertThat(server.getDivision(GROUP).getInfo().getCurrentRole())
                    .as("although it was not told to format")
                    .isIn(RaftPeerRole.FOLLOWER, RaftPeerRole.CANDIDATE);
            assertThat(server.getDivision(GROUP).getRaftConf().getCurrentPeers())
                    .hasSize(2);
        }
    }

    /** Founders are kept only from the first applied entry on, and one damaged group keeps the others from starting. */
    @Test
    void shouldForgetFoundersAndStartNoneWhenOneGroupIsDamaged() throws Exception {
        RaftGroupId damaged = RaftGroupId.valueOf(new UUID(1, 2));
        try (RaftServer server = server(new BaseStateMachine())) {
            server.start();
            for (RaftGroupId group : List.of(GROUP, damaged)) {
                server.groupManagement(GroupManagementRequest.newAdd(
                        ClientId.randomId(), server.getId(), callIds++, RaftGroup.valueOf(group, SELF, OTHER), true));
            }
        }

        try (RaftServer server = server(new BaseStateMachine())) {
            server.start();
            assertThat(server.getDivision(GROUP).getRaftConf().getCurrentPeers())
                    .as("the founders")
                    .isEmpty();
        }

        Files.writeString(directory.resolve(damaged.getUuid().toString()).resolve("current/raft-meta"), "term=many\n");
        try (RaftServer server = server(new BaseStateMachine())) {
            assertThatThrownBy(server::start).isInstanceOf(Exception.class);
        }
    }

    /** A signal that comes while nobody waits is lost. */
    @Test
    void shouldSleepThroughASignalWhenItCameBefore() throws Exception {
        AwaitForSignal signal = new AwaitForSignal("test");
        signal.signal();

        assertThat(signal.await(10, TimeUnit.MILLISECONDS)).isFalse();
    }

    private RaftServer server(BaseStateMachine machine) throws IOException {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        GrpcConfigKeys.Server.setPort(properties, 0);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
                properties, TimeDuration.valueOf(Duration.ofMillis(50).toMillis(), TimeUnit.MILLISECONDS));
        return RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf("n1"))
                .setStateMachineRegistry(group -> machine)
                .setProperties(properties)
                .build();
    }
}
