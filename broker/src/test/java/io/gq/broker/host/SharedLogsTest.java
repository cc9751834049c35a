package io.gq.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SharedLogsTest {

    @ParameterizedTest
    @CsvSource({
        "raft/wal, true",
        "raft/wal/1.wal, true",
        "raft/synced-ends, true",
        "controller/raft/synced-ends, true",
        "raft/groups/1/current/log_inprogress_0, false",
        "raft/registry, false",
        "raft_replicated/groups/1/current/log_inprogress_0, false",
        "partitions/1/0.log, false"
    })
    void shouldExemptOnlyTheFilesThatAllPartitionsWaitFor(String file, boolean exempt) {
        Path data = Path.of("data", "broker1");

        assertThat(NodeHost.sharedLogs(data).test(data.resolve(file))).isEqualTo(exempt);
    }
}
