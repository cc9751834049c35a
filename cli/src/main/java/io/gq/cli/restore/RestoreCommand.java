package io.gq.cli.restore;

import io.gq.cli.store.StoreOptions;
import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Commands;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Interrupts;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.load.BackupMetadata;
import io.gq.client.load.BackupSecurity;
import io.gq.client.load.Loads;
import io.gq.core.objects.ObjectStore;
import io.gq.core.security.Acl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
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
            "gq-admin restore --from /backups/gq --exclude 'scratch.*' --config retention_ms=30d",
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
            description =
                    "Check for conflicts, missing objects, settings, permissions and limits, and report what would be restored.")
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
        RestorePlan draft =
                RestorePlanner.plan(scope, manifest, metadata, cluster).splitAtEndOffsets(reader);
        reader.checkPresent(List.of(), draft.extents());

        List<RestorePlan.Topic> withOffsets =
                scope.noOffsets ? List.of() : scope.skipExisting ? draft.pending() : draft.topics();
        OffsetRestore offsets =
                new OffsetRestore(reader, manifest, withOffsets, client.groups().within(limit));
        Map<String, Set<String>> groups = offsets.check();
        Map<String, Map<String, String>> groupSettings =
                !scope.noOffsets && scope.everything() && !(draft.pending().isEmpty() && groups.isEmpty())
                        ? metadata.groupSettings()
                        : Map.of();

        BackupSecurity saved = scope.withSecurity() ? metadata.security() : BackupSecurity.NONE;
        Admin admin = client.admin().within(limit);
        SecurityRestore security = new SecurityRestore(client.security().within(limit), admin, saved);
        List<Acl> savedAcls = metadata.security().decodeAcls();
        List<Acl> presentAcls = security.presentAcls().orElse(savedAcls);
        List<String> securityNotices = security.check(presentAcls, cluster.id().equals(manifest.clusterId()));

        Loads loads = client.loads().within(limit);
        RestorePlan plan = new PlanValidation(loads, admin, reader, scope, cluster)
                .run(draft, metadata, new PlanValidation.Groups(groups, groupSettings));
        ExchangeRestore exchanges = ExchangeRestore.plan(metadata, plan, scope.everything(), admin.exchanges()::list);
        if (!exchanges.exchanges().isEmpty()) {
            validate(dry -> dry.admin()
                    .within(limit)
                    .exchanges()
                    .create(exchanges.exchanges().get(0)));
        }
        List<String> notices = new ArrayList<>(plan.notices());
        notices.addAll(exchanges.notices());
        notices.addAll(securityNotices);
        notices.addAll(new AccessChanges(savedAcls, presentAcls, scope.withSecurity()).notices(plan, metadata));
        notices.forEach(notice -> common.remark(terminal, "note: " + notice));

        if (!dryRun) {
            RepairWait wait = new RepairWait(limit, Thread::sleep, remark -> common.remark(terminal, remark));
            TopicRestore topics = new TopicRestore(loads, plan, cluster, parallel, wait);
            namingUnfinished(topics, () -> {
                load(reader, plan, topics);
                wait.run("Users and ACLs", security::restore);
                offsets.restore(wait);
                wait.run("Group settings", () -> groupSettings.forEach(loads::putGroupSettings));
                for (BackupMetadata.Route route : plan.routes()) {
                    byte[] definition = new byte[route.definition().remaining()];
                    route.definition().duplicate().get(definition);
                    wait.run("Route " + route.name(), () -> admin.routes().restore(definition));
                }
                topics.open();
            });
            exchanges.run(admin.exchanges(), wait);
        }
        int groupCount =
                (int) groups.values().stream().flatMap(Set::stream).distinct().count();
        return new RestoreReport(
                manifest, plan, exchanges, dryRun, groupCount, saved.users().size(), saved.acls(), notices);
    }

    /** Names the topics in the error itself, because the JSON output has no remarks. */
    private void namingUnfinished(TopicRestore topics, RepairWait.Step restore) throws IOException {
        Runnable lastWords = () -> unfinished(topics).ifPresent(terminal::say);
        try (Interrupts interrupts = Interrupts.listen(lastWords, () -> {})) {
            restore.run();
        } catch (GqException e) {
            throw unfinished(topics)
                    .map(text -> RepairWait.reworded(e, e.getMessage() + "\n" + text))
                    .orElse(e);
        } catch (IOException e) {
            throw unfinished(topics)
                    .map(text -> new IOException(Commands.describe(e) + "\n" + text, e))
                    .orElse(e);
        } catch (RuntimeException e) {
            lastWords.run();
            throw e;
        }
    }

    private static Optional<String> unfinished(TopicRestore topics) {
        List<String> loading = topics.loading();
        return loading.isEmpty()
                ? Optional.empty()
                : Optional.of("The restore is incomplete, and these topics are still loading: "
                        + RestorePlanner.names(loading) + ". Run it again to resume, or delete them.");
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
            if (e.isArchived()) {
                throw e; // the restore can be resumed
            }
            List<String> deleted = topics.discard((topic, failure) -> common.remark(
                    terminal, "The partly loaded topic " + topic + " could not be deleted: " + failure.getMessage()));
            if (!deleted.isEmpty()) {
                common.remark(terminal, "deleted the partly loaded topics " + RestorePlanner.names(deleted));
            }
            throw e;
        }
    }
}
