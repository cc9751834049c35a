package io.gq.cli.restore;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Reply;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code gq-admin prune-backups}. */
@Command(
        name = "prune-backups",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Delete old restore points and their data.",
            "The newest restore point is always kept. Pruning is safe while a backup is running, and needs no cluster."
        })
@CommandHelp(subject = Subject.BACKUP, examples = "gq-admin prune-backups --from /backups/gq --keep-for 7d --dry-run")
public final class PruneBackupsCommand extends StoreCommand {

    @Mixin
    PruneOptions keep = new PruneOptions();

    @Option(names = "--dry-run", description = "Report what would be deleted.")
    boolean dryRun;

    @Mixin
    Confirmation confirmation = new Confirmation();

    public PruneBackupsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(ObjectStore store) throws IOException {
        if (!keep.given()) {
            throw new UsageException("Specify what to keep with --keep or --keep-for.");
        }
        Instant now = Instant.now();
        if (!dryRun && confirmation.asks(terminal)) {
            BackupPruner.Result preview = new BackupPruner(store, true).prune(keep, now);
            if (!preview.points().isEmpty()) {
                confirmation.require(terminal, "This will delete " + text(preview) + " in " + location + ".");
            }
        }
        BackupPruner.Result result = new BackupPruner(store, dryRun).prune(keep, now);
        result.notice().ifPresent(notice -> common.remark(terminal, notice));
        if (common.json()) {
            Reply.json(
                    terminal,
                    JsonObject.of("dry_run", dryRun)
                            .with("deleted_points", result.points())
                            .with("kept_points", result.kept())
                            .with("deleted_objects", result.objects())
                            .with("deleted_bytes", result.bytes())
                            .with("notices", result.notice().stream().toList()));
        } else {
            terminal.say((dryRun ? "would delete " : "deleted ") + text(result));
        }
        return ExitCodes.OK;
    }

    private static String text(BackupPruner.Result result) {
        return Amounts.count(result.points().size(), "restore point") + " and "
                + Amounts.count(result.objects(), "object") + " (" + Amounts.size(result.bytes()) + "), keeping "
                + Amounts.count(result.kept(), "restore point");
    }
}
