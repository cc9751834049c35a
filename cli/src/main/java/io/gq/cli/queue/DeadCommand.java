package io.gq.cli.queue;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.FailureText;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.ListOutput;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.queue.DeadLetter;
import io.gq.client.queue.DeadLetterFilter;
import io.gq.client.queue.Queues;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq dead}. */
@Command(
        name = "dead",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "List, show, redrive or discard dead letters.",
            "redrive returns dead letters to their queue with their attempts reset. discard removes them and cancels their jobs. Both are safe to repeat or to run concurrently. A letter that fails is reported and skipped, and the exit code is then 1."
        })
@CommandHelp(
        subject = Subject.QUEUES,
        examples = {
            "gq dead list emails",
            "gq dead show emails 0-17",
            "gq dead redrive emails --cause timeout --rate 100",
            "gq dead discard emails --key customer-7",
            "gq jobs dead list emails"
        })
public final class DeadCommand extends ClientCommand {

    enum Action {
        LIST,
        SHOW,
        REDRIVE,
        DISCARD
    }

    @Parameters(index = "0", paramLabel = "list|show|redrive|discard", description = "Action to perform.")
    Action action = Action.LIST;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "QUEUE",
            description = "Name of the queue. Default under gq jobs: jobs.")
    @Nullable
    String queue;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "ID",
            description = "Select one dead letter by the ID that list shows.")
    @Nullable
    String id;

    @Option(names = "--queue", paramLabel = "QUEUE", description = "Name of the queue, instead of the QUEUE argument.")
    @Nullable
    String queueOption;

    @Option(
            names = "--cause",
            paramLabel = "TEXT",
            description = "Select letters whose last failure contains this text, ignoring case.")
    @Nullable
    String cause;

    @Option(names = "--key", paramLabel = "KEY", description = "Select letters with this key.")
    @Nullable
    String key;

    @Option(names = "--job", paramLabel = "ID", description = "Select letters with this job id.")
    @Nullable
    String job;

    @Option(names = "--max", paramLabel = "N", description = "Maximum number of letters. Default: all.")
    long max = Long.MAX_VALUE;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Maximum number of letters to redrive per second. Default: no limit.")
    long rate;

    @Option(
            names = "--dry-run",
            description = "Count the letters that redrive or discard would affect, and change nothing.")
    boolean dryRun;

    @Mixin
    Confirmation confirmation = new Confirmation();

    private @Nullable String defaultQueue;
    private long failures;

    public DeadCommand(Terminal terminal) {
        super(terminal, Duration.ofMinutes(1));
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        String name = resolveArguments(client.queues().within(limit));
        DeadLetterFilter filter = new DeadLetterFilter(
                id == null ? null : DeadLetter.Id.parse(id), job, key, cause, id == null ? max : 1);
        Letters letters = Letters.of(client, limit, name, (letter, reason) -> {
            failures++;
            terminal.say("Dead letter " + letter + " was skipped: " + reason.getMessage());
        });
        switch (action) {
            case LIST -> list(letters, filter);
            case SHOW -> show(letters, filter, name);
            case REDRIVE, DISCARD -> resolve(letters, filter, name, limit);
        }
        return failures == 0 ? ExitCodes.OK : ExitCodes.ERROR;
    }

    /** Makes the QUEUE argument optional. */
    public DeadCommand defaultQueue(String name) {
        defaultQueue = name;
        return this;
    }

    /** Returns the queue's name. If that is implied, a single argument may be the letter's ID. */
    private String resolveArguments(Queues queues) {
        String implied = queueOption == null ? defaultQueue : queueOption;
        if (implied != null
                && id == null
                && queue != null
                && queue.matches("[0-9]+-[0-9]+")
                && (queueOption != null || queues.find(queue).isEmpty())) {
            id = queue;
            queue = null;
        }
        String name = queue == null ? implied : queue;
        if (name == null || (queue != null && queueOption != null)) {
            throw new UsageException("Specify the queue once, as in: gq dead list QUEUE");
        }
        if (action == Action.SHOW && id == null && job == null) {
            throw new UsageException("Specify the dead letter's ID, as shown by: gq dead list " + name);
        }
        if (max < 1 || rate < 0) {
            throw new UsageException((max < 1 ? "--max: " + max : "--rate: " + rate) + " (expected: >= 1)");
        }
        if (rate > 0 && action != Action.REDRIVE) {
            throw new UsageException("--rate applies only to redrive.");
        }
        return name;
    }

    private void list(Letters letters, DeadLetterFilter filter) {
        ListOutput out = new ListOutput(terminal, common.json(), "ID", "WRITTEN", "JOB", "ATTEMPTS", "CAUSE");
        letters.forEach(
                filter,
                common.json(),
                letter -> out.add(
                        json(letter),
                        letter.id(),
                        Instant.ofEpochMilli(letter.timestampMs()),
                        letter.jobId().isEmpty() ? "-" : letter.jobId(),
                        letter.attempts(),
                        FailureText.summary(letter.cause())));
        out.finish();
    }

    private void show(Letters letters, DeadLetterFilter filter, String name) {
        AtomicLong shown = new AtomicLong();
        letters.forEach(filter, true, letter -> {
            shown.incrementAndGet();
            reply(
                    json(letter),
                    "from " + letter.source() + ", offset " + letter.offset() + ", after "
                            + Amounts.count(letter.attempts(), "attempt") + ":\n"
                            + FailureText.readable(letter.history()) + "\n\nkey: " + letter.keyText()
                            + "\n"
                            + letter.valueText() + "\n");
            if (letter.truncated()) {
                common.remark(terminal, "The record is truncated; consume the dead-letter topic to read all of it.");
            }
        });
        requireMatch(shown.get(), name);
    }

    private void resolve(Letters letters, DeadLetterFilter filter, String name, Duration limit) {
        String verb = action == Action.REDRIVE ? "redriven" : "discarded";
        if (action == Action.DISCARD && !dryRun && confirmation.asks(terminal)) {
            pins().queue(name);
            long matching = letters.count(filter);
            if (matching > 0) {
                confirmation.require(
                        terminal,
                        "This will discard " + Amounts.count(matching, "dead letter") + " of queue " + name
                                + ". Their jobs become cancelled.");
            }
        }
        long count;
        if (dryRun) {
            validate(dry ->
                    change(new Letters.InBroker(dry.queues().within(limit).deadLetters(name)), filter));
            count = letters.count(filter);
        } else {
            count = change(letters, filter);
        }
        if (id != null) {
            requireMatch(count, name);
        }
        JsonObject json = JsonObject.of("queue", name)
                .with(verb, dryRun ? 0 : count)
                .with("dead", dryRun ? count : null)
                .with("failed", failures);
        done(json, (dryRun ? "would be " : "") + verb + ": " + count + (failures == 0 ? "" : "; failed: " + failures));
    }

    private long change(Letters letters, DeadLetterFilter filter) {
        return action == Action.REDRIVE ? letters.redrive(filter, rate) : letters.discard(filter);
    }

    private void requireMatch(long count, String name) {
        if (count == 0 && failures == 0) {
            throw new UsageException(
                    "ID: " + (id == null ? job : id) + " (expected: one that gq dead list " + name + " shows)");
        }
    }

    /** Partition, offset and attempts are strings in the released format. */
    private static JsonObject json(DeadLetter letter) {
        return JsonObject.of("id", letter.id().toString())
                .with("written_ms", letter.timestampMs())
                .with("topic", letter.source().topic())
                .with("partition", Integer.toString(letter.source().partition()))
                .with("offset", Long.toString(letter.offset()))
                .with("attempts", Integer.toString(letter.attempts()))
                .with("cause", letter.cause())
                .with("history", letter.history())
                .with("key", letter.keyText())
                .with("value", letter.valueText())
                .with("job_id", letter.jobId().isEmpty() ? null : letter.jobId())
                .with("truncated", letter.truncated());
    }
}
