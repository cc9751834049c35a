package io.gq.raft.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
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
    void shouldKeepChangedMembersAndTheirChecksumThroughAPowerFailure() {
        Seeds.check(50, seeds -> {
            FaultyFiles disk = new FaultyFiles(seeds.seed());
            MemberConfiguration members =
                    new MemberConfiguration(disk, new GroupId(new UUID(1, 1)), () -> Path.of("/"), Assertions::fail);
            LogEntryProto changed = FakeLeader.configuration(7, List.of(LoneReplica.THIRD));
            members.keep(FakeLeader.configuration(0, List.of(LoneReplica.SECOND)));
            members.keep(changed);

            disk.crash();

            assertThat(members.read()).contains(changed);
            Path file = Path.of("/", ConfigurationFile.NAME);
            disk.flipBit(file, new String(disk.bytes(file), ISO_8859_1).indexOf("0000"), 0);
            assertThat(members.read()).as("a corrupt peer id").isEmpty();
        });
    }
}
