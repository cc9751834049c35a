package io.gq.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.GroupId;
import io.gq.raft.FakeLeader;
import io.gq.raft.LoneReplica;
import io.gq.testing.FaultyFiles;
import io.gq.testing.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

final class MemberConfigurationTest {

    @Test
    void shouldKeepChangedMembersThroughAPowerFailure() {
        Seeds.check(50, seeds -> {
            FaultyFiles disk = new FaultyFiles(seeds.seed());
            MemberConfiguration members =
                    new MemberConfiguration(disk, new GroupId(new UUID(1, 1)), () -> Path.of("/"), Assertions::fail);
            LogEntryProto changed = FakeLeader.configuration(7, List.of(LoneReplica.THIRD));
            members.keep(FakeLeader.configuration(0, List.of(LoneReplica.SECOND)));
            members.keep(changed);

            disk.crash();

            assertThat(members.read()).contains(changed);
        });
    }
}
