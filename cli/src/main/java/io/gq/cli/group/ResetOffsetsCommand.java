package io.gq.cli.group;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.cli.support.Amounts;
import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.InputText;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.JsonText;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.FoundOffset;
import io.gq.client.group.GroupDescription;
import io.gq.client.group.Groups;
import io.gq.core.ErrorCode;
import io.gq.core.LogBounds;
import io.gq.core.TopicPartition;
import io.gq.core.service.Isolation;
import io.gq.core.service.ReadLevel;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq-admin reset-offsets}. */
@Command(
        name = "reset-offsets",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Reset a consumer group's committed offsets.",
            "The group must have no members. The previous offsets are"
                    + " saved to a file; pass it to --to-file to undo the reset."
        })
@CommandHelp(
        subject = Subject.GROUPS,
        examples = {
            "gq-admin reset-offsets indexer --to-earliest --dry-run",
            "gq-admin reset-offsets indexer --topic logs --by-duration 2h"
        })
public final class ResetOffsetsCommand extends ClientCommand {

    private static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition);

    /** Nothing was committed, or shall be forgotten. */
    private static final long NONE = -1;

    @Parameters(paramLabel = "GROUP", description = "Consumer group name.")
    String group = "";

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "Reset only this topic. May be repeated. Default: all topics the group has consumed.")
    List<String> topics = new ArrayList<>();

    @Option(names = "--to-earliest", description = "Reset to the oldest retained record.")
    boolean toEarliest;

    @Option(names = "--to-latest", description = "Reset to the end, skipping all existing records.")
    boolean toLatest;

    @Option(
            names = "--to-offset",
            paramLabel = "N",
            description = "Reset each partition to this offset, or to the nearest one that is in its log.")
    @Nullable
    Long toOffset;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description = "Reset to the first record at or after this time:"
                    + " 2026-01-31T12:00, Unix time in seconds or milliseconds, or -10m.")
    @Nullable
    String toTime;

    @Option(
            names = "--by-duration",
            paramLabel = "TIME",
            description = "Reset to the first record that is at most this old, such as 10m, 2h or 7d.")
    @Nullable
    Duration byDuration;

    @Option(
            names = "--to-file",
            paramLabel = "FILE",
            description = "Restore the offsets that an earlier reset saved to this file.")
    @Nullable
    Path toFile;

    @Option(names = "--dry-run", description = "Show the new offsets without changing anything.")
    boolean dryRun;

    @Option(
            names = "--undo-file",
            paramLabel = "FILE",
            description = "Save the previous offsets to this file. Default: offsets-GROUP-TIME.json.")
    @Nullable
    Path undoFile;

    public ResetOffsetsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        int ways = (toEarliest ? 1 : 0)
                + (toLatest ? 1 : 0)
                + (toOffset == null ? 0 : 1)
                + (toTime == null ? 0 : 1)
                + (byDuration == null ? 0 : 1)
                + (toFile == null ? 0 : 1);
        if (ways != 1) {
            throw new UsageException("specify exactly one of --to-earliest, --to-latest,"
                    + " --to-offset, --to-time, --by-duration and --to-file (" + ways + " given)");
        }
        Groups groups = client.groups().within(limit);
        Map<TopicPartition, Long> before = committed(groups);
        Map<TopicPartition, Long> after = toFile == null ? wanted(client, limit, before) : read(toFile);
        if (after.isEmpty()) {
            throw new UsageException("group " + group + " has not consumed any topic; specify one with --topic");
        }
        Map<TopicPartition, Long> kept = new HashMap<>();
        after.keySet().forEach(tp -> kept.put(tp, before.getOrDefault(tp, NONE)));
        Path undo = null;
        if (dryRun) {
            validate(dry -> dry.groups().within(limit).setOffsets(group, after));
        } else {
            undo = write(kept);
            groups.setOffsets(group, after);
        }
        show(kept, after, undo);
        return ExitCodes.OK;
    }

    private Map<TopicPartition, Long> committed(Groups groups) {
        try {
            GroupDescription found = groups.describe(group);
            if (!found.members().isEmpty()) {
                throw new GqException(
                        ErrorCode.GROUP_NOT_EMPTY,
                        "group " + group + " still has "
                                + Amounts.count(found.members().size(), "member"));
            }
            return found.offsets();
        } catch (GqException e) {
            if (e.code() == ErrorCode.UNKNOWN_GROUP && !topics.isEmpty()) {
                return Map.of(); // it begins where this command says
            }
            throw e;
        }
    }

    private Map<TopicPartition, Long> wanted(GqClient client, Duration limit, Map<TopicPartition, Long> before) {
        List<String> names = topics.isEmpty()
                ? before.keySet().stream().map(TopicPartition::topic).distinct().toList()
                : topics;
        try (Consumer consumer = client.consumer()
                .isolation(Isolation.READ_UNCOMMITTED)
                .blockMax(limit)
                .build()) {
            List<TopicPartition> partitions = names.stream()
                    .flatMap(name -> consumer.partitionsOf(name).stream())
                    .toList();
            if (partitions.isEmpty()) {
                return Map.of();
            }
            if (toEarliest) {
                return consumer.beginningOffsets(partitions);
            }
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, ReadLevel.LINEARIZABLE);
            if (toLatest) {
                return ends;
            }
            Map<TopicPartition, Long> offsets = new HashMap<>();
            if (toOffset != null) {
                long offset = toOffset;
                if (offset < 0) {
                    throw new UsageException("--to-offset: " + offset + " (expected: >= 0)");
                }
                consumer.beginningOffsets(partitions)
                        .forEach((tp, start) -> offsets.put(tp, new LogBounds(start, ends.get(tp)).nearest(offset)));
                return offsets;
            }
            Map<TopicPartition, Long> times = new HashMap<>();
            partitions.forEach(tp -> times.put(tp, timeMs()));
            for (Map.Entry<TopicPartition, FoundOffset> found :
                    consumer.offsetsForTimes(times).entrySet()) {
                offsets.put(found.getKey(), found.getValue().offset());
            }
            return offsets;
        }
    }

    private long timeMs() {
        long now = System.currentTimeMillis();
        if (byDuration != null) {
            return now - byDuration.toMillis();
        }
        return Values.time(String.valueOf(toTime), now);
    }

    private Path write(Map<TopicPartition, Long> offsets) {
        Path file = undoFile != null
                ? undoFile
                : Path.of("offsets-" + group.replaceAll("[^A-Za-z0-9._-]", "_") + "-" + System.currentTimeMillis()
                        + ".json");
        try {
            Files.writeString(file, JsonText.of(rows(offsets)) + "\n", StandardOpenOption.CREATE_NEW);
        } catch (FileAlreadyExistsException e) {
            throw new UsageException("--undo-file " + file + " already exists; choose another name");
        } catch (IOException e) {
            throw new UsageException("cannot write --undo-file: " + e + "; nothing was changed");
        }
        return file;
    }

    private Map<TopicPartition, Long> read(Path file) {
        try (InputStream in = InputText.of(Files.newInputStream(file), terminal::say)) {
            List<Map<String, Object>> rows = new ObjectMapper()
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
                    .readValue(in, new TypeReference<List<Map<String, Object>>>() {});
            Map<TopicPartition, Long> offsets = new HashMap<>();
            for (Map<String, Object> row : rows) {
                offsets.put(
                        new TopicPartition(
                                String.valueOf(row.get("topic")), ((Number) row.get("partition")).intValue()),
                        ((Number) row.get("offset")).longValue());
            }
            return offsets;
        } catch (IOException | RuntimeException e) {
            throw new UsageException("cannot read --to-file " + file + ": " + e.getMessage()
                    + "; use a file saved by gq-admin reset-offsets");
        }
    }

    private static List<JsonObject> rows(Map<TopicPartition, Long> offsets) {
        return sorted(offsets).keySet().stream()
                .map(tp -> JsonObject.of("topic", tp.topic())
                        .with("partition", tp.partition())
                        .with("offset", offsets.get(tp)))
                .toList();
    }

    private static Map<TopicPartition, Long> sorted(Map<TopicPartition, Long> offsets) {
        Map<TopicPartition, Long> sorted = new TreeMap<>(ORDER);
        sorted.putAll(offsets);
        return sorted;
    }

    private void show(Map<TopicPartition, Long> before, Map<TopicPartition, Long> after, @Nullable Path undo) {
        Table table = new Table("TOPIC", "PARTITION", "BEFORE", "AFTER");
        sorted(after)
                .forEach((tp, offset) ->
                        table.row(tp.topic(), tp.partition(), text(before.getOrDefault(tp, NONE)), text(offset)));
        JsonObject json = JsonObject.of("group", group)
                .with("dry_run", dryRun)
                .with("before", rows(before))
                .with("after", rows(after))
                .with("undo_file", undo == null ? null : undo.toString());
        reply(json, table.text());
        if (undo != null) {
            terminal.say("to undo: gq-admin reset-offsets " + group + " --to-file " + undo);
        } else {
            terminal.say("nothing was changed");
        }
    }

    private static String text(long offset) {
        return offset == NONE ? "-" : Long.toString(offset);
    }
}
