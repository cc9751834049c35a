package io.gq.cli.cluster;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.Amounts;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.Topics;
import io.gq.cli.support.UsageException;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.ObjectVerification;
import io.gq.client.admin.PartitionDescription;
import io.gq.client.admin.PartitionVerification;
import io.gq.client.admin.ReplicaVerification;
import io.gq.client.admin.TopicDescription;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin verify}. A data directory is looked through by the broker's own code; {@code bin/gq-admin} starts that one. */
@Command(
        name = "verify",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Check stored records and tables for corruption.",
            "Every replica reads its committed records from disk, verifies their checksums and"
                    + " computes a digest, which is compared with those of the other replicas. A damaged"
                    + " replica is then rebuilt from its peers. Exits with 1 if any check fails.",
            "The tables of the replicas (queues, job ids, delays, producers) are compared at the same log index.",
            "The objects of a tiered topic must exist in the store with their sizes.",
            "With --data-dir, checks the directory of a stopped broker instead, without modifying it."
        })
@CommandHelp(
        subject = Subject.RECOVERY,
        examples = {
            "gq-admin verify logs",
            "gq-admin verify logs --read-objects --timeout 2h",
            "gq-admin verify --data-dir data/broker1"
        })
public final class VerifyCommand extends AdminCommand {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int DIGEST_SHOWN = 16;

    @Parameters(index = "0", arity = "0..1", paramLabel = "TOPIC", description = "Topic name. Default: all topics.")
    String topic = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PARTITION",
            description = "Partition number. Default: all partitions.")
    @Nullable
    Integer partition;

    @Option(
            names = "--read-objects",
            description =
                    "Also download every object of a tiered topic, on a broker, and verify its checksums. A long history needs a higher --timeout.")
    boolean readObjects;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Check this data directory of a stopped broker, without connecting to a cluster.")
    String dataDir = "";

    public VerifyCommand(Terminal terminal) {
        super(terminal, TIMEOUT);
    }

    @Override
    protected int run(Admin admin) {
        if (!dataDir.isEmpty()) {
            throw new UsageException("checking --data-dir " + dataDir
                    + " needs the broker's libraries; run the command through bin/gq-admin");
        }
        List<PartitionVerification> verified = new ArrayList<>();
        wanted(admin).forEach(p -> verified.add(readObjects ? admin.verifyReadingObjects(p) : admin.verify(p)));
        boolean clean = verified.stream().allMatch(PartitionVerification::clean);
        reply(json(verified, clean), text(verified, clean));
        return clean ? ExitCodes.OK : ExitCodes.ERROR;
    }

    private List<TopicPartition> wanted(Admin admin) {
        List<TopicDescription> topics = topic.isEmpty() ? Topics.includingInternal(admin) : List.of(admin.topic(topic));
        List<TopicPartition> wanted = new ArrayList<>();
        for (TopicDescription found : topics) {
            for (PartitionDescription p : found.partitions()) {
                if (partition == null || partition == p.partition()) {
                    wanted.add(new TopicPartition(found.name(), p.partition()));
                }
            }
        }
        if (wanted.isEmpty() && partition != null) {
            throw new GqException(ErrorCode.UNKNOWN_PARTITION, "topic " + topic + " has no partition " + partition);
        }
        return wanted;
    }

    private static JsonObject json(List<PartitionVerification> verified, boolean clean) {
        return JsonObject.of("clean", clean)
                .with("partitions", verified.stream().map(VerifyCommand::json).toList());
    }

    private static JsonObject json(PartitionVerification verified) {
        JsonObject json = JsonObject.of("topic", verified.partition().topic())
                .with("partition", verified.partition().partition())
                .with("clean", verified.clean())
                .with("equal", verified.equal())
                .with("records_compared", verified.recordsCompared())
                .with("tables_compared", verified.tablesCompared())
                .with("tables_equal", verified.tablesEqual())
                .with("digest_from_offset", verified.fromOffset())
                .with("digest_to_offset", verified.toOffset())
                .with(
                        "replicas",
                        verified.replicas().stream().map(VerifyCommand::json).toList());
        ObjectVerification objects = verified.objects();
        return objects == null ? json : json.with("objects", ObjectsText.json(objects));
    }

    private static JsonObject json(ReplicaVerification replica) {
        return JsonObject.of("node", replica.node())
                .with("role", replica.role())
                .with("clean", replica.clean())
                .with("start_offset", replica.startOffset())
                .with("verified_to_offset", replica.endOffset())
                .with("bytes", replica.bytes())
                .with("digest", replica.digest())
                .with("table_digest", replica.tableDigest())
                .with("table_index", replica.tableIndex())
                .with("damage", replica.damage())
                .with("error", replica.error());
    }

    private static String text(List<PartitionVerification> verified, boolean clean) {
        Table table = new Table(
                "TOPIC", "PARTITION", "NODE", "ROLE", "START", "VERIFIED TO", "BYTES", "DIGEST TO", "DIGEST", "RESULT");
        int replicas = 0;
        for (PartitionVerification p : verified) {
            for (ReplicaVerification r : p.replicas()) {
                replicas++;
                boolean read = r.error().isEmpty();
                table.row(
                        p.partition().topic(),
                        p.partition().partition(),
                        r.node(),
                        r.role(),
                        read ? r.startOffset() : "-",
                        read ? r.endOffset() : "-",
                        read ? r.bytes() : "-",
                        p.toOffset(),
                        read ? abbreviated(r.digest()) : "-",
                        result(p, r));
            }
        }
        return table.text() + "\n" + ObjectsText.text(verified) + notCompared(verified) + stillCompacting(verified)
                + Amounts.count(verified.size(), "partition") + ", " + Amounts.count(replicas, "replica") + ": "
                + (clean ? "all data is intact" : "verification FAILED") + "\n";
    }

    private static String result(PartitionVerification p, ReplicaVerification r) {
        if (!r.error().isEmpty()) {
            return "NOT VERIFIED: " + r.error();
        }
        if (!r.damage().isEmpty()) {
            String more = r.damage().size() == 1 ? "" : " (and " + (r.damage().size() - 1) + " more)";
            return "DAMAGED: " + r.damage().get(0) + more;
        }
        if (!p.tablesEqual()) {
            return "DIFFERS from another replica: table digest " + abbreviated(r.tableDigest());
        }
        return p.equal() ? "ok" : "DIFFERS from another replica";
    }

    private static String notCompared(List<PartitionVerification> verified) {
        long count = verified.stream().filter(p -> !p.tablesCompared()).count();
        return count == 0
                ? ""
                : "Partitions whose tables were not compared on all replicas: " + count
                        + " (a replica is unavailable, lagging or older than 0.3.0).\n";
    }

    private static String stillCompacting(List<PartitionVerification> verified) {
        long count = verified.stream().filter(p -> !p.recordsCompared()).count();
        return count == 0
                ? ""
                : "Partitions whose compacted records were checked but not compared: " + count
                        + " (a replica is still compacting).\n";
    }

    private static String abbreviated(String digest) {
        return digest.isEmpty() ? "-" : digest.substring(0, Math.min(DIGEST_SHOWN, digest.length()));
    }
}
