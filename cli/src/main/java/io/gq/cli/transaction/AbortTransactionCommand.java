package io.gq.cli.transaction;

import io.gq.cli.support.Change;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.transaction.TransactionDescription;
import io.gq.client.transaction.Transactions;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin abort-transaction}. */
@Command(
        name = "abort-transaction",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Abort an open transaction.",
            "Its records are never delivered to read-committed consumers or queues, and its producer's commit fails."
                    + " A transaction that is already being committed cannot be aborted.",
            "If a partition has an open transaction that no coordinator lists, as can happen after a recovery with data"
                    + " loss, name it by --topic, --partition and --producer-id instead of its transactional id."
        })
@CommandHelp(
        subject = Subject.TRANSACTIONS,
        examples = {
            "gq-admin abort-transaction billing-1",
            "gq-admin abort-transaction --topic payments --partition 0 --producer-id 1042"
        })
public final class AbortTransactionCommand extends ClientCommand {

    @Parameters(paramLabel = "ID", arity = "0..1", description = "Transactional id.")
    @Nullable
    String id;

    @Mixin
    PartitionOptions source = new PartitionOptions();

    @Option(names = "--producer-id", paramLabel = "N", description = "Producer id, as shown by list-transactions.")
    @Nullable
    Long producerId;

    @Mixin
    Confirmation confirmation = new Confirmation();

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public AbortTransactionCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        Transactions transactions = client.transactions().within(limit);
        Optional<TopicPartition> partition = source.selected();
        if (id != null && partition.isEmpty() && producerId == null) {
            String name = id;
            if (dryRun.requested()) {
                validate(dry -> dry.transactions().within(limit).abort(name));
                return planned(change(transactions, name));
            }
            confirmation.require(terminal, () -> {
                pins().transaction(name);
                return change(transactions, name);
            });

            boolean aborted = transactions.abort(id);
            done(
                    Map.of("transactional_id", id, "aborted", aborted),
                    aborted ? "aborted the transaction of " + id : id + " has no open transaction");
        } else if (id == null && partition.isPresent() && producerId != null) {
            String transaction = "the transaction of producer " + producerId + " in " + partition.get();
            if (dryRun.requested()) {
                long producer = producerId;
                validate(dry -> dry.transactions().within(limit).abort(partition.get(), producer));
                requireOpen(transactions, partition.get(), producerId);
                return planned(new Change("abort " + transaction));
            }
            if (confirmation.asks(terminal)) {
                pins().transaction(partition.get(), producerId);
            }
            confirmation.require(terminal, "Abort " + transaction + "?");
            transactions.abort(partition.get(), producerId);
            done(Map.of("producer_id", producerId, "aborted", true), "aborted " + transaction);
        } else {
            throw new UsageException("specify either a transactional id, or --topic, --partition and --producer-id");
        }
        return ExitCodes.OK;
    }

    private static Change change(Transactions transactions, String id) {
        TransactionDescription found = transactions.describe(id);
        return switch (found.state()) {
            case OPEN ->
                new Change("abort the open transaction of " + id)
                        .withNames(
                                "partition",
                                found.partitions().stream()
                                        .map(TopicPartition::toString)
                                        .toList())
                        .withNames("group", found.groups());
            case COMMITTING ->
                throw new GqException(
                        ErrorCode.INVALID_TRANSACTION_STATE,
                        "The transaction of " + id + " is already being committed.");
            case EMPTY, ABORTING, COMMITTED, ABORTED ->
                new Change("abort nothing, because " + id + " has no open transaction");
        };
    }

    private static void requireOpen(Transactions transactions, TopicPartition partition, long producerId) {
        if (transactions.list(partition).stream().noneMatch(open -> open.producerId() == producerId)) {
            throw new GqException(
                    ErrorCode.INVALID_TRANSACTION_STATE,
                    "Producer " + producerId + " has no open transaction in " + partition + ".");
        }
    }
}
