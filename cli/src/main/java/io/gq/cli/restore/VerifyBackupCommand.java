package io.gq.cli.restore;

import io.gq.cli.store.format.CorruptBackupException;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.ListOutput;
import io.gq.cli.support.ProgressMeter;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.core.io.IoConsumer;
import io.gq.core.objects.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code gq-admin verify-backup}. */
@Command(
        name = "verify-backup",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Check that a backup is complete and not corrupt.",
            "Reads every object of a restore point, by default the newest, and names those that are missing or corrupt."
                    + " No cluster is needed."
        })
@CommandHelp(
        subject = Subject.BACKUP,
        examples = {"gq-admin verify-backup --from /backups/gq", "gq-admin verify-backup --from s3://backups/gq --all"})
public final class VerifyBackupCommand extends StoreCommand {

    @Mixin
    PointOptions point = new PointOptions();

    @Option(names = "--all", description = "Verify every restore point. Shared objects are read once.")
    boolean all;

    public VerifyBackupCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(ObjectStore store) throws IOException {
        if (all && point.given()) {
            throw new UsageException("Use either --all, --point or --at.");
        }
        BackupReader reader = new BackupReader(store);
        BackupVerifier verifier = new BackupVerifier(store);
        ListOutput out = new ListOutput(terminal, common.json(), "POINT", "RESULT");
        AtomicBoolean failed = new AtomicBoolean();
        for (long sequence :
                all ? reader.points() : List.of(point.select(reader).sequence())) {
            boolean ok = verify(reader, verifier, sequence, problem -> {
                if (!all || !reader.wasPruned(sequence)) {
                    out.add(json(sequence, problem), sequence, problem.getMessage());
                    failed.set(true);
                }
            });
            if (ok) {
                out.add(Map.of("point", sequence, "ok", true), sequence, "ok");
            }
        }
        out.finish();
        return failed.get() ? ExitCodes.ERROR : ExitCodes.OK;
    }

    private boolean verify(
            BackupReader reader, BackupVerifier verifier, long sequence, IoConsumer<CorruptBackupException> problems)
            throws IOException {
        Manifest manifest;
        try {
            manifest = reader.manifest(sequence);
        } catch (CorruptBackupException e) {
            problems.accept(e);
            return false;
        }
        try (ProgressMeter meter = common.json()
                ? ProgressMeter.none()
                : ProgressMeter.start(terminal, "point " + sequence, manifest.bytes())) {
            return verifier.verify(manifest, meter::advanceTo, problems);
        }
    }

    private static JsonObject json(long sequence, CorruptBackupException problem) {
        return JsonObject.of("point", sequence)
                .with("ok", false)
                .with("object", problem.object())
                .with("error", String.valueOf(problem.getMessage()));
    }
}
