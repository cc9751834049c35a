package io.gq.cli.records;

import io.gq.cli.support.ClusterCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.CommonOptions;
import io.gq.cli.support.Confirmation;
import io.gq.cli.support.DataOutput;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.Interrupts;
import io.gq.cli.support.JsonText;
import io.gq.cli.support.LateNotice;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueDescription;
import io.gq.client.queue.QueueRecord;
import io.gq.client.queue.Queues;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.Isolation;
import io.gq.core.service.ReadLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq consume}: records to stdout. */
@Command(
        name = "consume",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Print records from topics or from a queue.",
            "Writes each value to standard output, followed by a newline."
                    + " By default, only new records of a topic are printed.",
            "Runs until you press Ctrl-C, unless --exit-at-end or --max is given.",
            "With --queue, it fails if it cannot acknowledge a record before the lease expires."
        })
@CommandHelp(
        subject = Subject.RECORDS,
        examples = {
            "gq consume logs --from-beginning --exit-at-end",
            "gq consume logs --group indexer",
            "gq consume --queue emails --max 10"
        })
public final class ConsumeCommand implements ClusterCommand, Callable<Integer> {

    private static final Duration POLL = Duration.ofMillis(500);
    private static final int POLL_RECORDS_MAX = 10_000;
    private static final int QUEUE_RECORDS_MAX = 100;

    private final Terminal terminal;
    private CommonOptions common = new CommonOptions();

    @Parameters(
            paramLabel = "TOPIC",
            arity = "0..*",
            description = "Topics to consume. Required unless --queue is given.")
    List<String> topics = List.of();

    @Option(names = "--from-beginning", description = "Start at the oldest retained record. Same as --offset start.")
    boolean fromBeginning;

    @Option(
            names = "--offset",
            paramLabel = "N|-N|start|end",
            description = "Start position in each partition. N starts at that offset, or at the end of a"
                    + " shorter partition; -N starts with the last N records. Default: end.")
    @Nullable
    String offset;

    @Option(
            names = "--from-time",
            paramLabel = "TIME",
            description = "Start at the first record at or after this time:"
                    + " 2026-01-31T12:00, Unix time in seconds or milliseconds, or -10m.")
    @Nullable
    String fromTime;

    @Option(names = "--partition", paramLabel = "N", description = "Read this partition only. Default: all.")
    @Nullable
    Integer partition;

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "Join this consumer group, share the partitions with its other"
                    + " members and resume from its committed offsets. Partitions without"
                    + " one start at the end, unless --from-beginning is given.")
    @Nullable
    String group;

    @Option(
            names = "--queue",
            paramLabel = "QUEUE",
            description =
                    "Consume from this queue instead of a topic. Each record is acknowledged after it is printed, which completes a job.")
    @Nullable
    String queue;

    @Option(names = "--max", paramLabel = "N", description = "Exit after this many records.")
    long max = Long.MAX_VALUE;

    @Option(
            names = "--exit-at-end",
            description = "Exit after printing the records that existed when the command started.")
    boolean exitAtEnd;

    @Option(
            names = "--read",
            paramLabel = "LEVEL",
            description = "Read consistency: committed (default), linearizable or leader.")
    @Nullable
    ReadLevel read;

    @Option(
            names = "--isolation",
            paramLabel = "LEVEL",
            description =
                    "read_committed (default) omits aborted transactions and waits for open ones; read_uncommitted prints all records.")
    Isolation isolation = Isolation.READ_COMMITTED;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "Output template. Fields: %%p partition, %%o offset,%n%%k key, %%v"
                    + " value, %%t timestamp, %%h headers,%n%%{topic},"
                    + " %%{header.NAME}. Escapes: \\n \\t \\r \\0 \\\\. Default: '%%v\\n'.")
    String format = RecordFormat.DEFAULT;

    @Mixin
    Confirmation confirmation = new Confirmation();

    public ConsumeCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Duration timeoutDefault() {
        return Duration.ofSeconds(10);
    }

    @Override
    public void use(CommonOptions options) {
        common = options;
    }

    @Override
    public Integer call() throws IOException {
        if (max < 0) {
            throw new UsageException("--max: " + max + " (expected: >= 0)");
        }
        if (group != null
                && (partition != null
                        || exitAtEnd
                        || fromTime != null
                        || (offset != null && !offset.matches("start|end")))) {
            throw new UsageException("--group cannot be combined with --partition, --exit-at-end, --from-time or"
                    + " --offset; use gq-admin reset-offsets to change a group's position");
        }
        checkSource();
        Start start = start();
        RecordWriter writer =
                common.json() ? new JsonRecords(topics.size() > 1)::write : RecordFormat.parse(format)::write;
        AtomicBoolean stop = new AtomicBoolean();
        Duration timeout = common.timeout(timeoutDefault());
        if (queue != null) {
            return consumeQueue(queue, writer, stop, timeout);
        }
        try (GqClient client = common.connect();
                LateNotice silence = common.explainSilence(client::unreachable, timeout, terminal);
                Consumer consumer = client.consumer()
                        .level(read == null ? ReadLevel.COMMITTED : read)
                        .isolation(isolation)
                        .start(fromStart() ? OffsetReset.EARLIEST : OffsetReset.LATEST)
                        .pollRecordsMax(POLL_RECORDS_MAX)
                        .blockMax(timeout)
                        .build()) {
            Runnable end = () -> {
                stop.set(true);
                consumer.wakeup();
            };
            try (Interrupts interrupts = Interrupts.listen(end, () -> {});
                    PipeWatch pipe = exitAtEnd ? PipeWatch.none() : PipeWatch.of(terminal, end)) {
                consume(consumer, start, writer, stop);
            }
        }
        return ExitCodes.OK;
    }

    private void checkSource() {
        if (queue != null && isolation != Isolation.READ_COMMITTED) {
            throw new UsageException(
                    "--isolation cannot be changed for --queue; queues deliver only committed records");
        }
        if (queue == null && topics.isEmpty()) {
            throw new UsageException("specify at least one topic, or --queue");
        }
        if (queue != null
                && (!topics.isEmpty()
                        || group != null
                        || partition != null
                        || exitAtEnd
                        || fromBeginning
                        || fromTime != null
                        || offset != null)) {
            throw new UsageException(
                    "--queue cannot be combined with a topic, a group, a start position, --partition or --exit-at-end");
        }
    }

    private int consumeQueue(String name, RecordWriter writer, AtomicBoolean stop, Duration timeout)
            throws IOException {
        try (GqClient client = common.connect();
                LateNotice silence = common.explainSilence(client::unreachable, timeout, terminal);
                QueueConsumer worker = join(client, name, timeout);
                Interrupts interrupts = Interrupts.listen(() -> stop.set(true), () -> {});
                PipeWatch pipe = PipeWatch.of(terminal, () -> stop.set(true))) {
            DataOutput out = new DataOutput(terminal.out());
            long written = 0;
            while (!stop.get() && written < max) {
                List<QueueRecord> records = worker.poll(POLL, (int) Math.min(max - written, QUEUE_RECORDS_MAX));
                for (QueueRecord record : records) {
                    writer.write(record.record(), out);
                }
                out.flush();
                written += records.size();
                CompletableFuture.allOf(
                                records.stream().map(worker::acknowledge).toArray(CompletableFuture[]::new))
                        .join();
            }
        }
        return ExitCodes.OK;
    }

    /** Acknowledging a job completes it, which is rarely what someone who looks into a queue wants. */
    private QueueConsumer join(GqClient client, String name, Duration timeout) {
        if (isJobQueue(client.queues().within(timeout), name)) {
            String risk = "Queue " + name
                    + " holds jobs. Each job that is printed becomes completed without running. To inspect them instead, use: gq jobs list --queue "
                    + name;
            if (confirmation.asks(terminal)) {
                confirmation.require(terminal, risk);
            } else if (common.json()) {
                terminal.say(JsonText.of(Map.of("warning", risk)));
            } else {
                terminal.say("warning: " + risk);
            }
        }
        return client.queueConsumer(name).blockMax(timeout).build();
    }

    private static boolean isJobQueue(Queues queues, String name) {
        try {
            return queues.find(name).filter(QueueDescription::jobs).isPresent();
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNAUTHORIZED) {
                throw e;
            }
            return false;
        }
    }

    /** Writes one record. */
    private interface RecordWriter {
        void write(ConsumedRecord record, DataOutput out) throws IOException;
    }

    private void consume(Consumer consumer, Start start, RecordWriter writer, AtomicBoolean stop) throws IOException {
        if (group != null) {
            topics.forEach(topic -> warnIfMissing(consumer, topic));
            consumer.subscribe(group, topics);
            write(consumer, new HashMap<>(), writer, stop);
            consumer.commit(); // all is written
            consumer.close(); // others take over at once; later the process may be gone
            return;
        }
        List<TopicPartition> partitions = partitions(consumer);
        // what was acknowledged before this command is to be seen, whoever leads now
        ReadLevel level = read == null ? ReadLevel.LINEARIZABLE : read;
        Map<TopicPartition, Long> ends =
                exitAtEnd ? new HashMap<>(consumer.endOffsets(partitions, level)) : new HashMap<>();
        if (partition == null && !exitAtEnd) {
            consumer.assignTopics(topics);
        } else {
            consumer.assign(partitions);
        }
        start.seek(consumer, partitions, level);
        write(consumer, ends, writer, stop);
    }

    /** A group waits without a limit, both for a mistyped topic and for a cluster that it has never reached. */
    private void warnIfMissing(Consumer consumer, String topic) {
        try {
            var unused = consumer.partitionsOf(topic);
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNKNOWN_TOPIC) {
                throw e;
            }
            common.remark(terminal, "warning: topic '" + topic + "' does not exist; waiting for it to be created");
        }
    }

    private void write(Consumer consumer, Map<TopicPartition, Long> ends, RecordWriter writer, AtomicBoolean stop)
            throws IOException {
        DataOutput out = new DataOutput(terminal.out());
        long written = 0;
        boolean idle = false;
        while (!stop.get() && written < max && !(exitAtEnd && atEnd(consumer, ends))) {
            int wanted = (int) Math.min(max - written, POLL_RECORDS_MAX);
            List<ConsumedRecord> records = consumer.poll(POLL, wanted);
            for (ConsumedRecord record : records) {
                if (!exitAtEnd || record.offset() < ends.getOrDefault(record.topicPartition(), 0L)) {
                    writer.write(record, out);
                    written++;
                }
            }
            out.flush();
            if (records.isEmpty() && written == 0 && !idle && !exitAtEnd && terminal.interactive()) {
                terminal.say(
                        startsAtEnd()
                                ? "waiting for new records; use --from-beginning to include existing ones"
                                : "waiting for records");
                idle = true;
            }
        }
        out.flush();
    }

    private List<TopicPartition> partitions(Consumer consumer) {
        List<TopicPartition> wanted = new ArrayList<>();
        for (String topic : topics) {
            List<TopicPartition> all = consumer.partitionsOf(topic);
            if (partition != null && !all.contains(new TopicPartition(topic, partition))) {
                throw new GqException(
                        ErrorCode.UNKNOWN_PARTITION,
                        "partition of " + topic + ": " + partition + " (expected: 0 to " + (all.size() - 1) + ")");
            }
            all.stream()
                    .filter(tp -> partition == null || tp.partition() == partition)
                    .forEach(wanted::add);
        }
        return wanted;
    }

    private Start start() {
        int given = (fromBeginning ? 1 : 0) + (offset == null ? 0 : 1) + (fromTime == null ? 0 : 1);
        if (given > 1) {
            throw new UsageException(
                    "specify only one of --from-beginning, --offset and --from-time (" + given + " given)");
        }
        if (fromTime != null) {
            return Start.atTime(Values.time("--from-time", fromTime));
        }
        return offset == null || offset.equals("start") || offset.equals("end") ? Start.asConsumer() : Start.at(offset);
    }

    private boolean startsAtEnd() {
        return !fromBeginning && fromTime == null && (offset == null || offset.equals("end"));
    }

    private boolean fromStart() {
        return fromBeginning || "start".equals(offset);
    }

    /** True where every partition is read to where it ended at the start. Those that are done are not read on. */
    private static boolean atEnd(Consumer consumer, Map<TopicPartition, Long> ends) {
        boolean some = ends.entrySet().removeIf(end -> consumer.position(end.getKey()) >= end.getValue());
        if (some && !ends.isEmpty()) {
            consumer.assign(ends.keySet());
        }
        return ends.isEmpty();
    }
}
