package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.Tool;
import io.gq.core.security.Acl;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SecureCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for jobs need no more than the permissions of a producer or a worker. */
@Tag("node")
class JobAccessTest {

    private static Tool.Run gq(SecureCluster secure, String user, String command) {
        return secure.run(Tool.GQ, user, command.split(" "));
    }

    private static String ok(Tool.Run run) {
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out() + run.err();
    }

    @Test
    void shouldLetAProducerSealABatchAndAWorkerRunIt(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("jobs.json"), "{\"id\": \"row\"}");
        try (SecureCluster secure =
                SecureCluster.start(ClusterFixture.named("job-access").nodes(1))) {
            ok(secure.run(Tool.GQ_ADMIN, SecureCluster.ADMIN, "create-queue", "jobs", "--jobs"));
            secure.createUser(
                    "producer",
                    Acl.allow("producer", Operation.WRITE, Resource.topic("jobs")),
                    Acl.allow("producer", Operation.DESCRIBE, Resource.group("jobs")));
            secure.createUser(
                    "worker",
                    Acl.allow("worker", Operation.READ, Resource.topic("jobs")),
                    Acl.allow("worker", Operation.READ, Resource.group("jobs")));

            ok(secure.run(Tool.GQ, "producer", "jobs", "enqueue", "--batch", "rows", "--file", file.toString()));
            assertThat(gq(secure, "worker", "jobs batch seal rows").err()).contains("UNAUTHORIZED");
            assertThat(ok(gq(secure, "producer", "jobs batch seal rows"))).contains("sealed: rows;");
            assertThat(gq(secure, "producer", "jobs batch cancel rows").err()).contains("UNAUTHORIZED");
            ok(secure.run(Tool.GQ, "worker", "jobs", "run", "--max", "2", "--exec", "seq 50000"));

            assertThat(ok(gq(secure, "worker", "jobs batch wait rows"))).contains("rows@completion: completed");
            assertThat(ok(gq(secure, "worker", "jobs wait row")))
                    .endsWith("50000\n")
                    .hasSizeGreaterThan(65_000);
            ok(gq(secure, "producer", "schedule create jobs --name sync --job-type sync --every 30d"));
            assertThat(gq(secure, "worker", "schedule pause jobs --name sync").err())
                    .contains("UNAUTHORIZED");
            ok(gq(secure, "producer", "schedule pause jobs --name sync"));
        }
    }
}
