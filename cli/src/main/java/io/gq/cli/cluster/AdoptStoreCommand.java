package io.gq.cli.cluster;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.client.admin.Admin;
import io.gq.client.admin.TieringStore;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code gq-admin adopt-store}. */
@Command(
        name = "adopt-store",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Resume tiering after a return to copied disks.",
            "Brokers upload, evict and delete nothing if the marker in the object store shows that their disks or the"
                    + " store are an earlier copy, or if it is missing. This command makes the store the cluster's"
                    + " current one as it is.",
            "The cluster then uploads missing objects again if their records are still on the disks. Each partition deletes"
                    + " the objects that it does not know if they are from a Raft term before its current one. The others"
                    + " stay until its term has passed theirs.",
            "The command fails while another copy of the cluster uses the store."
        })
@CommandHelp(subject = Subject.CLUSTER, examples = "gq-admin adopt-store --dry-run")
public final class AdoptStoreCommand extends AdminCommand {

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public AdoptStoreCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(Admin admin) {
        TieringStore store = admin.planStoreAdoption();
        String effect = "The store " + store.location() + " " + describe(store.state())
                + " After the adoption, each partition deletes the unknown objects of its earlier Raft terms.";
        if (!dryRun.requested()) {
            confirmation.require(terminal, effect);
            admin.adoptStore(store);
        }
        reply(
                JsonObject.of("location", store.location())
                        .with("state", store.state())
                        .with("dry_run", dryRun.requested()),
                dryRun.requested()
                        ? effect + "\ndry run: nothing was changed"
                        : "adopted the store " + store.location());
        return ExitCodes.OK;
    }

    private static String describe(String state) {
        return switch (state) {
            case "current" -> "has the current marker.";
            case "unmarked" ->
                "lacks the marker. If it is only not mounted, mount it instead. Evicted records that it lacks are lost.";
            case "older" -> "is an earlier copy. Evicted records that it lacks are lost.";
            case "newer" -> "belongs to a later state of this cluster, which can never use it again.";
            default -> "is in the state " + state + ".";
        };
    }
}
