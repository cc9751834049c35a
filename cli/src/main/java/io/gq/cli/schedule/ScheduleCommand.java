package io.gq.cli.schedule;

import io.gq.cli.support.Change;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.Topics;
import io.gq.cli.support.UsageException;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.RecordMetadata;
import io.gq.client.schedule.Scheduled;
import io.gq.client.schedule.Schedules;
import io.gq.core.ErrorCode;
import io.gq.core.record.BrokerHeaders;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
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
            "'show', 'pause', 'resume' and 'fire' apply to the schedule with the given --name. A paused schedule stays paused when it is replaced, and does not make up for the firings that it missed. 'fire' fires it once now, even while it is paused; its regular firings are unchanged.",
            "To delay a single record, use gq produce --delay or --deliver-at."
        })
@CommandHelp(
        subject = Subject.JOBS,
        examples = {
            "gq schedule create reports build --name nightly --cron '0 3 * * 1-5'",
            "gq schedule create jobs '{}' --name cleanup --job-type cleanup --every 1h",
            "gq schedule create jobs --name sync --job-type sync --every 5m --skip-if-open",
            "gq schedule list reports",
            "gq schedule list jobs --named",
            "gq schedule pause reports --name nightly",
            "gq schedule fire reports --name nightly",
            "gq schedule delete reports --name nightly",
            "gq schedule deliver reminders 0-17"
        })
public final class ScheduleCommand extends ClientCommand {

    enum Action {
        LIST,
        CREATE,
        DELETE,
        DELIVER,
        SHOW,
        PAUSE,
        RESUME,
        FIRE;

        List<String> options() {
            return switch (this) {
                case LIST -> List.of("--max", "--after", "--named");
                case CREATE ->
                    List.of(
                            "--name",
                            "--key",
                            "--cron",
                            "--zone",
                            "--every",
                            "--start",
                            "--job-id",
                            "--job-type",
                            "--skip-if-open");
                case DELETE -> List.of("--name", "--key");
                case DELIVER -> List.of();
                case SHOW, PAUSE, RESUME, FIRE -> List.of("--name");
            };
        }

        String command() {
            return "gq schedule " + name().toLowerCase(Locale.ROOT);
        }
    }

    @Spec
    @Nullable
    CommandSpec command;

    @Parameters(
            index = "0",
            paramLabel = "ACTION",
            description = "One of list, create, show, pause, resume, fire, delete and deliver.")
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

    @Option(names = "--name", paramLabel = "NAME", description = "Name of the schedule. Names are unique in a topic.")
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
            names = "--skip-if-open",
            description =
                    "Skip a firing while the job of the last one has not ended. Needs --name, and --job-type or --job-id.")
    boolean skipIfOpen;

    @Option(names = "--named", description = "List only the named schedules, sorted by name.")
    boolean named;

    @Option(
            names = "--max",
            paramLabel = "N",
            defaultValue = "20",
            description = "Maximum number of records to list. Default: 20.")
    int max = 20;

    @Option(names = "--after", paramLabel = "CURSOR", description = "Continue a list at the cursor that it printed.")
    String after = "";

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    @Mixin
    Confirmation confirmation = new Confirmation();

    public ScheduleCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        rejectOptionsOfOtherActions();
        Schedules schedules = client.schedules().within(limit);
        try {
            if (dryRun.requested()) {
                return planned(plan(client, schedules, limit));
            }
            perform(client, schedules, limit);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        return ExitCodes.OK;
    }

    private void perform(GqClient client, Schedules schedules, Duration limit) {
        switch (action) {
            case LIST -> list(schedules);
            case CREATE -> create(client, schedules, checkedRecord(client, limit));
            case DELETE -> delete(schedules);
            case DELIVER -> deliver(schedules);
            case SHOW -> show(schedules);
            case PAUSE -> pause(schedules);
            case RESUME -> resume(schedules);
            case FIRE -> fire(schedules);
        }
    }

    private void rejectOptionsOfOtherActions() {
        ParseResult given = Objects.requireNonNull(command).commandLine().getParseResult();
        for (Action other : Action.values()) {
            for (String option : other.options()) {
                if (given.hasMatchedOption(option) && !action.options().contains(option)) {
                    throw new UsageException(option + " does not apply to " + action.command() + ".");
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
        ScheduleList list = named
                ? ScheduleList.readNamed(schedules, topic, after, max)
                : ScheduleList.read(schedules, topic, after, max);
        reply(list.json(), list.text());
    }

    private Change plan(GqClient client, Schedules schedules, Duration limit) {
        if (action != Action.LIST && action != Action.SHOW && action != Action.CREATE) {
            validate(dry -> perform(dry, dry.schedules().within(limit), limit));
        }
        SchedulePlans plans = new SchedulePlans(schedules, topic);
        return switch (action) {
            case LIST, SHOW -> throw new UsageException("--dry-run does not apply to " + action.command() + ".");
            case CREATE -> {
                ProducerRecord record = checkedRecord(client, limit);
                validate(dry -> create(dry, dry.schedules().within(limit), record));
                var unused = Topics.requireOpen(client.admin().within(limit), topic);
                yield plans.creation(name, record);
            }
            case DELETE -> deletion(schedules);
            case DELIVER -> plans.ofRecord("deliver", id());
            case PAUSE, RESUME, FIRE -> plans.ofNamed(action.name().toLowerCase(Locale.ROOT), requiredName());
        };
    }

    private Change deletion(Schedules schedules) {
        requireOneSelector();
        SchedulePlans plans = new SchedulePlans(schedules, topic);
        if (name != null) {
            return plans.ofNamed("delete", name);
        }
        return key == null ? plans.ofRecord("delete", id()) : plans.deletionByKey(key);
    }

    private void requireOneSelector() {
        if (Stream.of(argument, name, key).filter(Objects::nonNull).count() != 1) {
            throw new UsageException("Specify exactly one of ID, --name and --key.");
        }
    }

    private ProducerRecord checkedRecord(GqClient client, Duration limit) {
        ProducerRecord record = definition.record(topic, name, key, Objects.requireNonNullElse(argument, ""));
        if (skipIfOpen && (name == null || !definition.enqueuesJobs())) {
            throw new UsageException("--skip-if-open requires --name, and --job-type or --job-id.");
        }
        if (definition.zone != null && definition.every != null) {
            terminal.say("warning: --zone has no effect with --every.");
        }
        if (definition.enqueuesJobs()
                && !client.queues().within(limit).describe(topic).jobs()) {
            throw new UsageException(
                    topic + " is not a job queue. Convert it with: gq-admin alter-queue " + topic + " --jobs");
        }
        return record;
    }

    private void create(GqClient client, Schedules schedules, ProducerRecord record) {
        if (name == null) {
            try (Producer producer = client.producer().build()) {
                RecordMetadata written = producer.sendAndWait(record);
                ScheduleId id = new ScheduleId(written.topicPartition().partition(), written.offset());
                done(result("id", id.toString()), "created: " + topic + " " + id);
            }
            return;
        }
        Schedules.Saved saved =
                schedules.put(name, record, skipIfOpen ? Schedules.Overlap.SKIP : Schedules.Overlap.ALLOW);
        boolean paused = saved.due().toEpochMilli() == BrokerHeaders.NEVER_MS;
        ScheduleId id = new ScheduleId(saved.partition(), saved.offset());
        JsonObject json = result("id", id.toString())
                .with("name", name)
                .with("due_ms", saved.due().toEpochMilli())
                .with("replaced", saved.replaced())
                .with("paused", paused);
        done(
                json,
                (saved.replaced() ? "replaced: " : "created: ") + topic + " " + id + " (" + name + "), "
                        + (paused ? "paused" : "next at " + saved.due()));
    }

    private void show(Schedules schedules) {
        Scheduled schedule = schedules
                .find(topic, requiredName())
                .orElseThrow(() -> new GqException(
                        ErrorCode.UNKNOWN_SCHEDULE, "Topic " + topic + " has no schedule named '" + name + "'."));
        reply(json(schedule), ScheduleText.text(schedule));
    }

    private void pause(Schedules schedules) {
        done(json(schedules.pause(topic, requiredName())), "paused: " + topic + " " + name);
    }

    private void resume(Schedules schedules) {
        Scheduled schedule = schedules.resume(topic, requiredName());
        done(json(schedule), "resumed: " + topic + " " + name + ", next at " + schedule.due());
    }

    private void fire(Schedules schedules) {
        Scheduled schedule = schedules.fire(topic, requiredName());
        boolean skipped = schedule.lastSkipped()
                .orElse(Instant.MIN)
                .isAfter(schedule.lastFired().orElse(Instant.MIN));
        String job = schedule.lastJobId().map(id -> ", job " + id).orElse("");
        done(
                json(schedule).with("skipped", skipped),
                skipped
                        ? "skipped: " + topic + " " + name + job + " is still open"
                        : "fired: " + topic + " " + name + job);
    }

    private String requiredName() {
        if (name == null || argument != null) {
            throw new UsageException(action.command() + " takes a topic and --name.");
        }
        return name;
    }

    private JsonObject json(Scheduled schedule) {
        return ScheduleText.json(schedule).with("topic", topic);
    }

    private void delete(Schedules schedules) {
        requireOneSelector();
        if (!dryRun.requested()) {
            confirmation.require(terminal, () -> {
                if (name == null) {
                    pins().topic(topic);
                } else {
                    pins().schedule(topic, name);
                }
                return deletion(schedules);
            });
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
