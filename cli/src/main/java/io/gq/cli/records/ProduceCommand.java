package io.gq.cli.records;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.BrokerCheck;
import io.gq.cli.support.Change;
import io.gq.cli.support.ClusterCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.CommonOptions;
import io.gq.cli.support.DryRunOption;
import io.gq.cli.support.Escapes;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.InputText;
import io.gq.cli.support.Interrupts;
import io.gq.cli.support.LateNotice;
import io.gq.cli.support.Pace;
import io.gq.cli.support.ProgressMeter;
import io.gq.cli.support.Reply;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.Topics;
import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.TopicDescription;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.ByteSize;
import io.gq.core.record.Compression;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq produce}: a record a line. */
@Command(
        name = "produce",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Send each line of a file or standard input as a record.",
            "Lines end at LF and are sent unchanged, including any CR before the LF."
                    + " A byte-order mark is removed, and UTF-16 is converted to UTF-8.",
            "Waits until every record is acknowledged. If any fail,"
                    + " reports their line numbers and exits with an error."
        })
@CommandHelp(
        subject = Subject.RECORDS,
        examples = {
            "echo hello | gq produce logs",
            "gq produce logs --file app.log --compression zstd",
            "echo 'user-7:signed in' | gq produce logs --key-separator :"
        })
public final class ProduceCommand implements ClusterCommand, Callable<Integer> {

    /** How a line is read. */
    enum Input {
        TEXT,
        JSON
    }

    private static final String STDIN = "-";

    private static final Duration NOTICE_WAIT = Duration.ofMillis(500);

    private final Terminal terminal;
    private final AtomicBoolean reported = new AtomicBoolean();
    private final List<String> notes = new ArrayList<>();
    private CommonOptions common = new CommonOptions();

    @Parameters(paramLabel = "TOPIC", description = "Topic to produce to.")
    String topic = "";

    @Option(
            names = "--file",
            paramLabel = "FILE",
            defaultValue = STDIN,
            description = "Input file, or - for standard input (default).")
    String file = STDIN;

    @Option(
            names = "--input",
            paramLabel = "text|json",
            defaultValue = "text",
            description = "Input format. With json, each line is a record as printed by gq consume"
                    + " -o json: its key, value, headers and timestamp are kept, and its"
                    + " topic, partition and offset are ignored. Default: ${DEFAULT-VALUE}.")
    Input input = Input.TEXT;

    @Option(names = "--raw", description = "Do not remove a byte-order mark or convert UTF-16.")
    boolean raw;

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description = "Split each line into key and value at the first occurrence of this text. A"
                    + " line without it is an error. Escapes such as \\t are supported.")
    @Nullable
    String keySeparator;

    @Option(
            names = "--header",
            paramLabel = "NAME=VALUE",
            description = "Add this header to every record. May be repeated.")
    Map<String, String> headers = new LinkedHashMap<>();

    @Mixin
    AskOptions asked = new AskOptions();

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Send all records to this partition. Default: chosen by key"
                    + " hash; records without a key are spread across partitions.")
    @Nullable
    Integer partition;

    @Option(
            names = "--compression",
            paramLabel = "CODEC",
            description = "Compression codec: none, gzip, snappy, lz4 or zstd."
                    + " Default: the topic's compression_type, otherwise none.")
    @Nullable
    Compression compression;

    @Option(
            names = "--batch-bytes",
            paramLabel = "SIZE",
            defaultValue = "64KB",
            description = "Maximum batch size before compression. Default: ${DEFAULT-VALUE}.")
    ByteSize batchBytes = new ByteSize(64 << 10);

    @Option(
            names = "--linger",
            paramLabel = "TIME",
            defaultValue = "5ms",
            description = "How long to wait for a batch to fill. Default: ${DEFAULT-VALUE}.")
    Duration linger = Duration.ofMillis(5);

    @Option(names = "--rate", paramLabel = "N", description = "Maximum records per second. Default: no limit.")
    @Nullable
    Integer rate;

    @Option(
            names = "--failed-to",
            paramLabel = "FILE",
            description = "Save failed lines, in order, to this new file so that they can be"
                    + " sent again. After a fatal error, the unsent input is saved too.")
    @Nullable
    Path failedTo;

    @Option(
            names = "--unknown-to",
            paramLabel = "FILE",
            description = "Save lines with an unknown outcome to this new file."
                    + " Sending them again may create duplicates.")
    @Nullable
    Path unknownTo;

    @Option(names = "--stop-on-error", description = "Stop reading input after the first failure.")
    boolean stopOnError;

    @Mixin
    DryRunOption dryRun = new DryRunOption();

    public ProduceCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Duration timeoutDefault() {
        return Duration.ofSeconds(30);
    }

    @Override
    public void use(CommonOptions options) {
        common = options;
    }

    @Override
    public Integer call() throws IOException {
        check();
        boolean stdin = file.equals(STDIN);
        Path path = Path.of(file);
        Duration timeout = common.timeout(timeoutDefault());
        if (dryRun.requested()) {
            return plan(timeout);
        }
        try (InputStream in = stdin ? terminal.in() : Files.newInputStream(path);
                KeptLines kept = kept();
                GqClient client = common.connect();
                LateNotice silence = common.explainSilence(client::unreachable, timeout, terminal);
                Producer producer = producer(client, timeout)) {
            ProduceTally tally = new ProduceTally(kept, stopOnError);
            try (ProgressMeter progress = progress(stdin ? -1 : Files.size(path));
                    Interrupts interrupts = Interrupts.listen(
                            () -> finish(producer, tally, kept, timeout), () -> abandon(tally, kept))) {
                RecordLines lines = new RecordLines(raw ? in : InputText.of(in, this::note));
                new LineSender(parser(), producer, tally, kept, new Pace(rate == null ? 0 : rate), progress)
                        .send(lines);
            } finally {
                report(tally);
            }
            GqException failure = tally.firstFailure();
            if (failure != null) {
                throw failure;
            }
            return ExitCodes.OK;
        }
    }

    private int plan(Duration timeout) throws IOException {
        try (InputStream in = file.equals(STDIN) ? terminal.in() : Files.newInputStream(Path.of(file));
                GqClient client = common.connect();
                LateNotice silence = common.explainSilence(client::unreachable, timeout, terminal)) {
            TopicDescription target = Topics.requireOpen(client.admin().within(timeout), topic);
            RecordLines lines = new RecordLines(raw ? in : InputText.of(in, this::remark));
            InputCheck check = new InputCheck(target, compression);
            Change change = check.run(lines, parser());
            new BrokerCheck(client, timeout, terminal).of(dry -> {
                try (Producer producer = producer(dry, timeout)) {
                    BrokerCheck.await(
                            check.sample().stream().map(producer::send).toList());
                }
            });
            return common.planned(terminal, change);
        }
    }

    private void check() throws IOException {
        asked.check();
        if (Files.isDirectory(Path.of(file))) {
            throw new FileSystemException(file, null, "is a directory");
        }
        if (partition != null && partition < 0) {
            throw new UsageException("--partition: " + partition + " (expected: >= 0)");
        }
        if (rate != null && rate < 1) {
            throw new UsageException("--rate: " + rate + " (expected: >= 1)");
        }
        if (keySeparator != null && keySeparator.isEmpty()) {
            throw new UsageException("--key-separator: '' (expected: at least one character)");
        }
        if (keySeparator != null && input == Input.JSON) {
            throw new UsageException("--key-separator: " + keySeparator + " (expected: none with --input json)");
        }
    }

    private KeptLines kept() throws IOException {
        KeptLines kept = new KeptLines();
        if (failedTo != null) {
            kept.keep(Fate.FAILED, "--failed-to", failedTo);
        }
        if (unknownTo != null) {
            kept.keep(Fate.UNKNOWN, "--unknown-to", unknownTo);
        }
        return kept;
    }

    private Producer producer(GqClient client, Duration timeout) {
        Producer.Builder producer = client.producer()
                .batchBytes(Values.toInt("--batch-bytes", batchBytes))
                .linger(linger)
                .deliveryTimeout(timeout)
                .blockMax(timeout);
        return (compression == null ? producer : producer.compression(compression)).build();
    }

    private RecordParser parser() {
        RecordParser form = input == Input.JSON
                ? JsonRecords.parser(topic)
                : keySeparator == null
                        ? RecordParser.ofValues(topic)
                        : RecordParser.ofKeysAndValues(topic, Escapes.read(keySeparator, key -> "\\" + key));
        return line -> {
            ProducerRecord record = form.record(line);
            if (record == null) {
                return null;
            }
            for (Map.Entry<String, String> header : headers.entrySet()) {
                record = record.header(header.getKey(), header.getValue().getBytes(StandardCharsets.UTF_8));
            }
            record = asked.ask(record);
            return partition == null ? record : record.toPartition(partition);
        };
    }

    /** Where records are typed, a bar would be in their way. */
    private ProgressMeter progress(long size) {
        boolean typed = size < 0 && terminal.answering();
        if (typed && terminal.interactive()) {
            remark("enter one record per line; press Ctrl-D to finish");
        }
        return typed ? ProgressMeter.none() : ProgressMeter.start(terminal, "produce " + topic, size);
    }

    /** What was done to the input belongs to the answer. */
    private void note(String message) {
        notes.add(message);
        remark(message);
    }

    private void remark(String message) {
        common.remark(terminal, message);
    }

    /** This command may be waiting for input: what it has read is finished here. */
    private void finish(Producer producer, ProduceTally tally, KeptLines kept, Duration timeout) {
        tally.interrupt();
        try (LateNotice notice = LateNotice.after(
                NOTICE_WAIT,
                () -> Optional.of("waiting up to " + Values.text(timeout) + " for "
                        + Amounts.count(tally.open(), "unacknowledged record") + "; press Ctrl-C to exit now"),
                this::remark)) {
            producer.flush();
        }
        abandon(tally, kept);
    }

    /** The last words: the process ends, whatever is still open. */
    private void abandon(ProduceTally tally, KeptLines kept) {
        tally.abandon();
        report(tally);
        try {
            kept.close();
        } catch (IOException e) {
            remark(String.valueOf(e.getMessage()));
        }
    }

    /** Once, by whoever comes first. */
    private void report(ProduceTally tally) {
        if (!reported.compareAndSet(false, true)) {
            return;
        }
        if (common.json()) {
            Reply.json(terminal, tally.json().with("notes", notes));
        } else {
            terminal.say(tally.text());
        }
    }
}
