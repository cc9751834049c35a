package io.gq.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.core.PeerId;
import io.gq.core.replication.Leadership;
import io.gq.raft.GroupFailure;
import io.gq.raft.LoneReplica;
import io.gq.raft.RatisGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VoteFileTest {

    private static final Path FULL_DISK = Path.of("/dev/full");

    @TempDir
    Path directory;

    @Test
    void shouldComeBackFromAFullDiskWithItsVote() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            replica.host.featureLevel = 2; // without the write-ahead log
            cast(replica, 7, LoneReplica.SECOND);
            Path current = replica.host.groupDirectory(replica.group).resolve("current");
            Path temporary = current.resolve("raft-meta.tmp");
            Files.createSymbolicLink(temporary, FULL_DISK);
            assertThatThrownBy(() -> cast(replica, 8, LoneReplica.THIRD)).isInstanceOf(IOException.class);
            await().until(() -> replica.host.failures.containsKey(replica.group));
            assertThat(replica.host.failures.get(replica.group).kind()).isEqualTo(GroupFailure.Kind.STORAGE);
            assertThat(Files.readString(current.resolve("raft-meta")))
                    .contains("term=7")
                    .contains("votedFor=" + LoneReplica.SECOND);
            Files.delete(temporary);

            RatisGroup again = replica.host.open(replica.group, List.of());
            assertThat(again.leadership().term()).isEqualTo(7);
            assertThat(again.leadership().role()).isEqualTo(Leadership.Role.FOLLOWER);
            cast(replica, 8, LoneReplica.THIRD);
        }
    }

    private static void cast(LoneReplica replica, long term, PeerId candidate) throws IOException {
        assertThat(replica.gated()
                        .requestVote(replica.leader(candidate, term).requestVote(TermIndex.valueOf(0, 0), false))
                        .getServerReply()
                        .getSuccess())
                .isTrue();
    }
}
