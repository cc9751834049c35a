package io.gq.cli.transaction;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.ListOutput;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import io.gq.client.GqClient;
import io.gq.client.transaction.PartitionTransaction;
import io.gq.client.transaction.TransactionDescription;
import io.gq.client.transaction.Transactions;
import io.gq.core.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code gq-admin list-transactions}. */
@Command(
        name = "list-transactions",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "List the transactions that are in progress.",
            "With --topic and --partition, lists those that are open in that partition, oldest first."
                    + " Read-committed consumers and queues stop at the start offset of the first."
        })
@CommandHelp(
        subject = Subject.TRANSACTIONS,
        examples = {"gq-admin list-transactions", "gq-admin list-transactions --topic payments --partition 0"})
public final class ListTransactionsCommand extends ClientCommand {

    private static final int NAMES_SHOWN_MAX = 3;

    @Option(names = "--all", description = "Include transactional ids that have no transaction in progress.")
    boolean all;

    @Mixin
    PartitionOptions source = new PartitionOptions();

    public ListTransactionsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        Transactions transactions = client.transactions().within(limit);
        Optional<TopicPartition> partition = source.selected();
        if (partition.isEmpty()) {
            print(all ? transactions.listAll() : transactions.list());
        } else if (all) {
            throw new UsageException("--all cannot be combined with --topic");
        } else {
            printInPartition(transactions.list(partition.get()));
        }
        return ExitCodes.OK;
    }

    private void print(List<TransactionDescription> transactions) {
        ListOutput out = new ListOutput(
                terminal, common.json(), "TRANSACTIONAL ID", "STATE", "AGE", "TIMEOUT", "PARTITIONS", "GROUPS");
        Instant now = Instant.now();
        for (TransactionDescription each : transactions) {
            String state = each.state().name().toLowerCase(Locale.ROOT);
            JsonObject json = JsonObject.of("transactional_id", each.transactionalId())
                    .with("state", state)
                    .with("producer_id", each.producerId())
                    .with("producer_epoch", each.producerEpoch())
                    .with("timeout_ms", each.timeout().toMillis());
            each.startTime().ifPresent(start -> json.put("start_time_ms", start.toEpochMilli()));
            json.put(
                    "partitions",
                    each.partitions().stream()
                            .map(partition -> Map.of("topic", partition.topic(), "partition", partition.partition()))
                            .toList());
            json.put("groups", each.groups());
            out.add(
                    json,
                    each.transactionalId(),
                    state,
                    each.startTime()
                            .map(start ->
                                    Math.max(0, Duration.between(start, now).toSeconds()) + "s")
                            .orElse("-"),
                    Values.text(each.timeout()),
                    abbreviated(each.partitions()),
                    abbreviated(each.groups()));
        }
        out.finish();
    }

    private static String abbreviated(List<?> items) {
        String shown = String.join(
                ", ",
                items.stream().limit(NAMES_SHOWN_MAX).map(Object::toString).toList());
        if (items.size() > NAMES_SHOWN_MAX) {
            return shown + " and " + (items.size() - NAMES_SHOWN_MAX) + " more";
        }
        return items.isEmpty() ? "-" : shown;
    }

    private void printInPartition(List<PartitionTransaction> transactions) {
        ListOutput out = new ListOutput(terminal, common.json(), "TRANSACTIONAL ID", "PRODUCER ID", "START OFFSET");
        for (PartitionTransaction each : transactions) {
            JsonObject json = JsonObject.of("transactional_id", each.transactionalId())
                    .with("producer_id", each.producerId())
                    .with("start_offset", each.startOffset());
            out.add(json, each.transactionalId(), each.producerId(), each.startOffset());
        }
        out.finish();
    }
}
