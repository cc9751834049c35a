package io.gq.cli.restore;

import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.support.Amounts;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.ListOutput;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code gq-admin list-backups}. */
@Command(
        name = "list-backups",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "List the restore points of a backup.",
            "With --point or --at, list the partitions in that restore point. No cluster is needed."
        })
@CommandHelp(
        subject = Subject.BACKUP,
        examples = {"gq-admin list-backups --from /backups/gq", "gq-admin list-backups --from /backups/gq --point 12"})
public final class ListBackupsCommand extends StoreCommand {

    @Mixin
    PointOptions point = new PointOptions();

    public ListBackupsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(ObjectStore store) throws IOException {
        BackupReader reader = new BackupReader(store);
        return point.given() ? listPartitions(point.select(reader)) : listPoints(reader);
    }

    private int listPoints(BackupReader reader) throws IOException {
        ListOutput out = new ListOutput(terminal, common.json(), "POINT", "TIME", "TOPICS", "SIZE", "NOTE");
        int exitCode = ExitCodes.OK;
        for (long sequence : reader.points()) {
            JsonObject json = JsonObject.of("point", sequence);
            try {
                Manifest manifest = reader.manifest(sequence);
                int topics = manifest.topics().size();
                json.put("time_ms", manifest.timeMs());
                json.put("cluster_id", manifest.clusterId());
                json.put("topics", topics);
                json.put("bytes", manifest.bytes());
                json.put("omitted_topics", OmittedTopics.json(manifest.omitted()));
                out.add(
                        json,
                        sequence,
                        BackupText.time(manifest),
                        topics,
                        Amounts.size(manifest.bytes()),
                        lacks(manifest));
            } catch (CorruptBackupException e) {
                if (!reader.wasPruned(sequence)) {
                    json.put("error", String.valueOf(e.getMessage()));
                    out.add(json, sequence, "-", "-", "-", e.getMessage());
                    exitCode = ExitCodes.ERROR;
                }
            }
        }
        out.finish();
        return exitCode;
    }

    private static String lacks(Manifest manifest) {
        return manifest.omitted().isEmpty() ? "" : "lacks " + OmittedTopics.text(manifest.omitted());
    }

    private int listPartitions(Manifest manifest) {
        common.remark(terminal, (BackupText.point(manifest) + " " + lacks(manifest)).strip());
        ListOutput out = new ListOutput(terminal, common.json(), "TOPIC", "PARTITION", "START", "END", "SIZE");
        for (Manifest.Topic topic : manifest.topics()) {
            for (Manifest.Partition saved : topic.partitions()) {
                long bytes = saved.bytes();
                JsonObject json = JsonObject.of("point", manifest.sequence())
                        .with("topic", topic.name())
                        .with("partition", saved.partition())
                        .with("start_offset", saved.startOffset())
                        .with("end_offset", saved.endOffset())
                        .with("bytes", bytes);
                out.add(
                        json,
                        topic.name(),
                        saved.partition(),
                        saved.startOffset(),
                        saved.endOffset(),
                        Amounts.size(bytes));
            }
        }
        out.finish();
        return ExitCodes.OK;
    }
}
