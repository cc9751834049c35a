package io.gq.cli.queue;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.consumer.ConsumedRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq dead}: the records of a queue that failed too often. */
@Command(
        name = "dead",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Shows the dead letters of a queue, and sends them back.",
            "list: each with why it failed; show: one of them whole; redrive: they go to the end of their topic again, oldest first."
        })
public final class DeadCommand extends ClientCommand {

    enum Action {
        LIST,
        SHOW,
        REDRIVE
    }

    @Parameters(index = "0", paramLabel = "list|show|redrive", description = "What to do.")
    Action action = Action.LIST;

    @Parameters(index = "1", paramLabel = "QUEUE", description = "The queue.")
    String queue = "";

    @Parameters(index = "2", arity = "0..1", paramLabel = "ID", description = "For show and redrive: as list tells it.")
    @Nullable
    String id;

    @Option(names = "--cause", paramLabel = "TEXT", description = "Only those that failed with this in the cause.")
    @Nullable
    String cause;

    @Option(names = "--key", paramLabel = "KEY", description = "Only those with this key.")
    @Nullable
    String key;

    @Option(names = "--max", paramLabel = "N", description = "No more than so many. Default: all.")
    long max = Long.MAX_VALUE;

    @Option(names = "--rate", paramLabel = "N", description = "For redrive: so many a second. Default: no limit.")
    long rate;

    @Option(names = "--dry-run", description = "For redrive: say how many there are, and send none.")
    boolean dryRun;

    public DeadCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        if (action == Action.SHOW && id == null) {
            throw new UsageException("ID: none (expected: one that gq dead list " + queue + " shows)");
        }
        if (max < 1 || rate < 0) {
            throw new UsageException("--max: " + max + ", --rate: " + rate + " (expected: > 0)");
        }
        DeadLetters letters = new DeadLetters(client, limit, queue);
        switch (action) {
            case LIST -> list(letters);
            case SHOW -> show(letters);
            case REDRIVE -> redrive(client, letters);
        }
        return ExitCodes.OK;
    }

    private void list(DeadLetters letters) {
        Table table = new Table("ID", "WRITTEN", "ATTEMPTS", "CAUSE");
        List<Map<String, Object>> json = new ArrayList<>();
        letters.forEach(record -> {
            if (!wanted(record)) {
                return true;
            }
            table.row(
                    DeadLetters.id(record),
                    Instant.ofEpochMilli(record.timestampMs()),
                    DeadLetters.text(record, "attempts"),
                    DeadLetters.text(record, "cause"));
            json.add(json(record));
            return json.size() < max;
        });
        reply(json, table.text());
    }

    private static Map<String, Object> json(ConsumedRecord record) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", DeadLetters.id(record));
        json.put("written_ms", record.timestampMs());
        for (String what : List.of("topic", "partition", "offset", "attempts", "cause", "history")) {
            json.put(what, DeadLetters.text(record, what));
        }
        json.put("key", record.keyText());
        json.put("value", record.valueText());
        return json;
    }

    private void show(DeadLetters letters) {
        List<ConsumedRecord> found = new ArrayList<>();
        letters.forEach(record -> {
            if (wanted(record)) {
                found.add(record);
            }
            return found.isEmpty();
        });
        if (found.isEmpty()) {
            throw unknownId();
        }
        ConsumedRecord record = found.get(0);
        reply(
                json(record),
                "from " + DeadLetters.text(record, "topic") + "-" + DeadLetters.text(record, "partition") + ", offset "
                        + DeadLetters.text(record, "offset") + ", after " + DeadLetters.text(record, "attempts")
                        + " attempts:\n" + DeadLetters.text(record, "history") + "\n\nkey: " + record.keyText()
                        + "\n" + record.valueText() + "\n");
    }

    private void redrive(GqClient client, DeadLetters letters) {
        long[] found = new long[1];
        if (dryRun) {
            letters.forEach(record -> {
                found[0] += wanted(record) ? 1 : 0;
                return found[0] < most();
            });
        } else {
            found[0] = new Redrive(client, letters, rate, most()).send(this::wanted);
        }
        if (id != null && found[0] == 0) {
            throw unknownId();
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("queue", queue);
        json.put("redriven", dryRun ? 0 : found[0]);
        json.put("dead", dryRun ? found[0] : null);
        done(json, dryRun ? found[0] + " dead letters; none was sent" : "sent back: " + found[0]);
    }

    private long most() {
        return id == null ? max : 1;
    }

    private boolean wanted(ConsumedRecord record) {
        return (id == null || DeadLetters.id(record).equals(id))
                && (key == null || key.equals(record.keyText()))
                && (cause == null
                        || DeadLetters.text(record, "cause")
                                .toLowerCase(Locale.ROOT)
                                .contains(cause.toLowerCase(Locale.ROOT)));
    }

    private UsageException unknownId() {
        return new UsageException("ID: " + id + " (expected: one that gq dead list " + queue + " shows)");
    }
}
