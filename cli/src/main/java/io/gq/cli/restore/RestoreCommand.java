package io.gq.cli.restore;

import io.gq.cli.backup.format.CorruptBackupException;
import io.gq.cli.backup.format.Manifest;
import io.gq.cli.store.ObjectStore;
import io.gq.cli.store.StoreOptions;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.load.BackupMetadata;
import io.gq.client.load.BackupSecurity;
import io.gq.client.load.Loads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code gq-admin restore}. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Restore topics and their state from a backup.",
            "Records keep their offsets. Existing topics and users are never overwritten. By default, the newest restore"
                    + " point is used. If a restore is interrupted, run the same command again to resume it."
        })
@CommandHelp(
        subject = Subject.BACKUP,
        examples = {
            "gq-admin restore --from s3://backups/gq --dry-run",
            "gq-admin restore --from /backups/gq --topics orders --at -2h",
            "gq-admin restore --from /backups/gq --topics orders --rename orders=orders-old --no-offsets"
        })
public final class RestoreCommand extends ClientCommand {

    private static final int PARALLEL_MAX = 64;

    @Option(names = "--from", required = true, paramLabel = "DIR|s3://BUCKET/PREFIX", description = "The backup.")
    String location = "";

    @Mixin
    PointOptions point = new PointOptions();

    @Mixin
    RestoreScope scope = new RestoreScope();

    @Option(
            names = "--parallel",
            paramLabel = "N",
            defaultValue = "4",
            description = "Partitions to load at the same time. Default: ${DEFAULT-VALUE}.")
    int parallel;

    @Option(
            names = "--dry-run",
            description = "Check for conflicts and missing objects, and report what would be restored.")
    boolean dryRun;

    @Mixin
    StoreOptions storeOptions = new StoreOptions();

    public RestoreCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        if (parallel < 1 || parallel > PARALLEL_MAX) {
            throw new UsageException("--parallel: " + parallel + " (expected: 1 to " + PARALLEL_MAX + ")");
        }
        try (ObjectStore store = storeOptions.open(location)) {
            RestoreReport report = restore(new BackupReader(store), client, limit);
            reply(report.json(), report.table());
            common.remark(terminal, report.summary());
            return ExitCodes.OK;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RestoreReport restore(BackupReader reader, GqClient client, Duration limit) throws IOException {
        Manifest chosen = point.select(reader);
        TargetCluster cluster = TargetCluster.describe(client, limit);
        Manifest manifest = point.given() ? chosen : resumed(reader, chosen, cluster);
        BackupMetadata metadata = reader.metadata(manifest);
        RestorePlan plan =
                RestorePlanner.plan(scope, manifest, metadata, cluster).splitAtEndOffsets(reader);
        reader.checkPresent(List.of(), plan.extents());

        OffsetRestore offsets =
                new OffsetRestore(reader, manifest, plan, client.groups().within(limit));
        int groups = scope.noOffsets ? 0 : offsets.check();
        BackupSecurity saved = scope.withSecurity() ? metadata.security() : BackupSecurity.NONE;
        SecurityRestore security = new SecurityRestore(client.security().within(limit), saved);
        List<String> notices = new ArrayList<>(plan.notices());
        notices.addAll(security.check());
        notices.forEach(notice -> common.remark(terminal, "note: " + notice));

        if (!dryRun) {
            Loads loads = client.loads().within(limit);
            Admin admin = client.admin().within(limit);
            TopicRestore topics = new TopicRestore(loads, plan, parallel);
            try {
                load(reader, plan, topics);
                security.restore();
                if (!scope.noOffsets) {
                    offsets.restore();
                }
                if (!scope.noOffsets && scope.everything() && !plan.pending().isEmpty()) {
                    metadata.groupSettings().forEach(loads::putGroupSettings);
                }
                for (BackupMetadata.Route route : plan.routes()) {
                    byte[] definition = new byte[route.definition().remaining()];
                    route.definition().duplicate().get(definition);
                    admin.routes().restore(definition);
                }
                topics.open();
            } catch (GqException e) {
                if (topics.started()) {
                    common.remark(
                            terminal,
                            "The restore from " + BackupText.point(manifest)
                                    + " is incomplete. Run it again to resume.");
                }
                throw e;
            }
        }
        return new RestoreReport(manifest, plan, dryRun, groups, saved.users().size(), saved.acls(), notices);
    }

    /** A running backup may have added points since the interrupted run. */
    private Manifest resumed(BackupReader reader, Manifest chosen, TargetCluster cluster) throws IOException {
        OptionalLong interrupted = RestorePlanner.interruptedPoint(scope, chosen.clusterId(), cluster);
        if (interrupted.isEmpty() || !reader.points().contains(interrupted.getAsLong())) {
            return chosen;
        }
        Manifest manifest = reader.manifest(interrupted.getAsLong());
        common.remark(terminal, "resuming the interrupted restore from " + BackupText.point(manifest));
        return manifest;
    }

    /** Loading topics are readable, so those of a corrupt backup, which can never be completed, are deleted. */
    private void load(BackupReader reader, RestorePlan plan, TopicRestore topics) throws IOException {
        try (RestoreProgress progress = new RestoreProgress(terminal, common.json(), plan.bytes())) {
            topics.load(reader, progress);
        } catch (CorruptBackupException e) {
            List<String> deleted = topics.discard((topic, failure) -> common.remark(
                    terminal, "The partly loaded topic " + topic + " could not be deleted: " + failure.getMessage()));
            if (!deleted.isEmpty()) {
                common.remark(terminal, "deleted the partly loaded topics " + RestorePlanner.names(deleted));
            }
            throw e;
        }
    }
}
