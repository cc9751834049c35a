package io.gq.cli.schedule;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.RecordMetadata;
import io.gq.client.schedule.Schedules;
import io.gq.core.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code gq schedule}: manages schedules and delayed records. */
@Command(
        name = "schedule",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Manage schedules and delayed records.",
            "'list' shows them by due time. 'create' adds a schedule, or replaces the one with the same --name. "
                    + "'delete' cancels by ID, --name or --key. 'deliver' delivers a delayed record immediately.",
            "To delay a single record, use gq produce --delay or --deliver-at."
        })
@CommandHelp(
        subject = Subject.JOBS,
        examples = {
            "gq schedule create reports build --name nightly --cron '0 3 * * 1-5'",
            "gq schedule create jobs '{}' --name cleanup --job-type cleanup --every 1h",
            "gq schedule list reports",
            "gq schedule delete reports --name nightly",
            "gq schedule deliver reminders 0-17"
        })
public final class ScheduleCommand extends ClientCommand {

    enum Action {
        LIST,
        CREATE,
        DELETE,
        DELIVER;

        List<String> options() {
            return switch (this) {
                case LIST -> List.of("--max", "--after");
                case CREATE ->
                    List.of("--name", "--key", "--cron", "--zone", "--every", "--start", "--job-id", "--job-type");
                case DELETE -> List.of("--name", "--key");
                case DELIVER -> List.of();
            };
        }
    }

    @Spec
    @Nullable
    CommandSpec command;

    @Parameters(index = "0", paramLabel = "ACTION", description = "One of list, create, delete and deliver.")
    Action action = Action.LIST;

    @Parameters(index = "1", paramLabel = "TOPIC", description = "The topic that receives the records.")
    String topic = "";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "VALUE|ID",
            description = "For create, the record's value. For delete and deliver, an ID from the list.")
    @Nullable
    String argument;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Name of the schedule to create, replace or delete. Names are unique in a topic.")
    @Nullable
    String name;

    @Option(
            names = "--key",
            paramLabel = "TEXT",
            description = "For create, the record's key. For delete, cancel everything that has this key.")
    @Nullable
    String key;

    @Mixin
    ScheduleOptions definition = new ScheduleOptions();

    @Option(
            names = "--max",
            paramLabel = "N",
            defaultValue = "20",
            description = "Maximum number of records to list. Default: 20.")
    int max = 20;

    @Option(names = "--after", paramLabel = "CURSOR", description = "Continue a list at the cursor that it printed.")
    String after = "";

    public ScheduleCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        rejectOptionsOfOtherActions();
        Schedules schedules = client.schedules().within(limit);
        try {
            switch (action) {
                case LIST -> list(schedules);
                case CREATE -> create(client, schedules, limit);
                case DELETE -> delete(schedules);
                case DELIVER -> deliver(schedules);
            }
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        return ExitCodes.OK;
    }

    private void rejectOptionsOfOtherActions() {
        ParseResult given = Objects.requireNonNull(command).commandLine().getParseResult();
        for (Action other : Action.values()) {
            for (String option : other.options()) {
                if (given.hasMatchedOption(option) && !action.options().contains(option)) {
                    throw new UsageException(option + " does not apply to gq schedule "
                            + action.name().toLowerCase(Locale.ROOT) + ".");
                }
            }
        }
    }

    private void list(Schedules schedules) {
        if (max < 1) {
            throw new UsageException("--max: " + max + " (expected: 1 or more)");
        }
        if (argument != null) {
            throw new UsageException("gq schedule list takes only a topic.");
        }
        ScheduleList list = ScheduleList.read(schedules, topic, after, max);
        reply(list.json(), list.text());
    }

    private void create(GqClient client, Schedules schedules, Duration limit) {
        ProducerRecord record = definition.record(topic, name, key, Objects.requireNonNullElse(argument, ""));
        if (definition.zone != null && definition.every != null) {
            terminal.say("warning: --zone has no effect with --every.");
        }
        if (definition.enqueuesJobs()
                && !client.queues().within(limit).describe(topic).jobs()) {
            throw new UsageException(
                    topic + " is not a job queue. Convert it with: gq-admin alter-queue " + topic + " --jobs");
        }
        if (name == null) {
            try (Producer producer = client.producer().build()) {
                RecordMetadata written = producer.sendAndWait(record);
                ScheduleId id = new ScheduleId(written.topicPartition().partition(), written.offset());
                done(result("id", id.toString()), "created: " + topic + " " + id);
            }
            return;
        }
        Schedules.Saved saved = schedules.put(name, record);
        ScheduleId id = new ScheduleId(saved.partition(), saved.offset());
        JsonObject json = result("id", id.toString())
                .with("name", name)
                .with("due_ms", saved.due().toEpochMilli())
                .with("replaced", saved.replaced());
        done(
                json,
                (saved.replaced() ? "replaced: " : "created: ") + topic + " " + id + " (" + name + "), next at "
                        + saved.due());
    }

    private void delete(Schedules schedules) {
        if (Stream.of(argument, name, key).filter(Objects::nonNull).count() != 1) {
            throw new UsageException("Specify exactly one of ID, --name and --key.");
        }
        long deleted = 1;
        if (name != null) {
            schedules.delete(topic, name);
        } else if (key != null) {
            deleted = schedules.cancelByKey(topic, key.getBytes(StandardCharsets.UTF_8));
            if (deleted == 0) {
                throw new GqException(
                        ErrorCode.UNKNOWN_SCHEDULE, "No record with key '" + key + "' is waiting in " + topic + ".");
            }
        } else {
            ScheduleId id = id();
            schedules.cancel(topic, id.partition(), id.offset());
        }
        done(result("deleted", deleted), "deleted: " + deleted);
    }

    private void deliver(Schedules schedules) {
        ScheduleId id = id();
        schedules.deliverNow(topic, id.partition(), id.offset());
        done(result("id", id.toString()), "delivered: " + topic + " " + id);
    }

    private ScheduleId id() {
        return ScheduleId.parse(Objects.requireNonNullElse(argument, ""));
    }

    private JsonObject result(String field, Object value) {
        return JsonObject.of("topic", topic).with(field, value);
    }
}
