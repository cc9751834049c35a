package io.gq.cli.schedule;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.RecordMetadata;
import io.gq.client.schedule.Scheduled;
import io.gq.client.schedule.Schedules;
import io.gq.core.ErrorCode;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq schedule}: records that wait for their time. */
@Command(
        name = "schedule",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Shows records that wait for their time, makes some that come again and again, and takes them back.",
            "list TOPIC: the next ones; create TOPIC VALUE, with --cron or --every; delete TOPIC ID, as list tells it, or --key. "
                    + "A record that is to come once is written with gq produce --delay or --deliver-at."
        })
public final class ScheduleCommand extends ClientCommand {

    private static final int LISTED_MAX = 1_000;
    private static final int VALUE_SHOWN = 60;

    enum Action {
        LIST,
        CREATE,
        DELETE
    }

    @Parameters(index = "0", paramLabel = "list|create|delete", description = "What to do.")
    Action action = Action.LIST;

    @Parameters(index = "1", paramLabel = "TOPIC", description = "Where the records are.")
    String topic = "";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "VALUE|ID",
            description = "For create: the record. For delete: which one.")
    @Nullable
    String what;

    @Option(
            names = "--cron",
            paramLabel = "TEXT",
            description = "Minute, hour, day, month, weekday, such as '0 3 * * 1-5'.")
    @Nullable
    String cron;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "For --cron, such as Europe/Berlin. Default: the local one.")
    @Nullable
    String zone;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            description = "Again and again after such a while, a second at least.")
    @Nullable
    Duration every;

    @Option(names = "--key", paramLabel = "TEXT", description = "The record's key. For delete: all records with it.")
    @Nullable
    String key;

    @Option(
            names = "--max",
            paramLabel = "N",
            defaultValue = "20",
            description = "For list: no more than so many. Default: 20.")
    int max = 20;

    public ScheduleCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        Schedules schedules = client.schedules().within(limit);
        switch (action) {
            case LIST -> list(schedules);
            case CREATE -> create(client);
            case DELETE -> delete(schedules);
        }
        return ExitCodes.OK;
    }

    private static String id(Scheduled record) {
        return record.partition() + "-" + record.offset();
    }

    private static String orNothing(@Nullable String text) {
        return text == null ? "" : text;
    }

    private static String repeat(Scheduled record) {
        if (!record.every().isZero()) {
            return "every " + Values.text(record.every());
        }
        return record.cron().isEmpty() ? "" : record.cron() + " " + record.zone();
    }

    private void list(Schedules schedules) {
        if (max < 1 || max > LISTED_MAX) {
            throw new UsageException("--max: " + max + " (expected: 1 to " + LISTED_MAX + ")");
        }
        Schedules.Waiting waiting = schedules.next(topic, max);
        Table table = new Table("ID", "DUE", "AGAIN", "KEY", "VALUE");
        List<Map<String, Object>> json = new ArrayList<>();
        for (Scheduled record : waiting.next()) {
            String value = orNothing(record.valueText());
            table.row(
                    id(record),
                    record.due(),
                    repeat(record),
                    orNothing(record.keyText()),
                    value.length() <= VALUE_SHOWN ? value : value.substring(0, VALUE_SHOWN) + "...");
            json.add(json(record));
        }
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("topic", topic);
        all.put("waiting", waiting.waiting());
        all.put("next", json);
        reply(all, table.text() + waiting.waiting() + " records wait\n");
    }

    private static Map<String, Object> json(Scheduled record) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", id(record));
        json.put("due_ms", record.due().toEpochMilli());
        json.put("key", record.keyText());
        json.put("value", record.valueText());
        json.put("cron", record.cron().isEmpty() ? null : record.cron());
        json.put("zone", record.cron().isEmpty() ? null : record.zone());
        json.put("every_ms", record.every().isZero() ? null : record.every().toMillis());
        return json;
    }

    private void create(GqClient client) {
        if ((cron == null) == (every == null)) {
            throw new UsageException("--cron, --every: " + (cron == null ? "none" : "both") + " given (expected: one)");
        }
        ProducerRecord record = key == null
                ? ProducerRecord.ofText(topic, what == null ? "" : what)
                : ProducerRecord.ofText(topic, key, what == null ? "" : what);
        try (Producer producer = client.producer().build()) {
            RecordMetadata written = producer.sendAndWait(repeated(record));
            String id = written.topicPartition().partition() + "-" + written.offset();
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("topic", topic);
            json.put("id", id);
            done(json, "created: " + topic + " " + id);
        }
    }

    private ProducerRecord repeated(ProducerRecord record) {
        try {
            return every != null
                    ? record.every(every)
                    : record.cron(String.valueOf(cron), zone == null ? ZoneId.systemDefault() : ZoneId.of(zone));
        } catch (DateTimeException e) {
            throw new UsageException("--zone: " + zone + " (expected: one such as Europe/Berlin)");
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private void delete(Schedules schedules) {
        if ((what == null) == (key == null)) {
            throw new UsageException("ID, --key: " + (what == null ? "none" : "both") + " given (expected: one)");
        }
        int deleted = 0;
        if (what != null) {
            cancel(schedules, what);
            deleted = 1;
        } else {
            for (Scheduled record : schedules.next(topic, LISTED_MAX).next()) {
                if (orNothing(record.keyText()).equals(key)) {
                    schedules.cancel(topic, record.partition(), record.offset());
                    deleted++;
                }
            }
            if (deleted == 0) {
                throw new GqException(
                        ErrorCode.UNKNOWN_SCHEDULE,
                        "--key: " + key + " (expected: one of the next " + LISTED_MAX + " records that wait in " + topic
                                + ")");
            }
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("topic", topic);
        json.put("deleted", deleted);
        done(json, "deleted: " + deleted);
    }

    private void cancel(Schedules schedules, String id) {
        String[] parts = id.split("-", -1);
        try {
            schedules.cancel(topic, Integer.parseInt(parts[0]), Long.parseLong(parts[parts.length - 1]));
        } catch (NumberFormatException e) {
            throw new UsageException(
                    "ID: " + id + " (expected: one such as 0-17, as gq schedule list " + topic + " tells it)");
        }
    }
}
