package io.gq.cli.records;

import io.gq.cli.support.ClientCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.DataOutput;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.ProgressLine;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import io.gq.client.GqClient;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.core.io.IoConsumer;
import io.gq.core.record.RecordFilter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq search}. */
@Command(
        name = "search",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Find records by text or key.",
            "Reads the topic up to where it ends now, without joining a group. Records of aborted transactions are omitted, and a partition is searched only up to its oldest open transaction.",
            "The records are transferred to this command, so narrow the search of a large topic with --from-time or --partition."
        })
@CommandHelp(
        subject = Subject.RECORDS,
        examples = {
            "gq search orders --key customer-42",
            "gq search logs --text timeout --from-time -1h",
            "gq search logs --text 'disk full' --newest --max 5 -o json"
        })
public final class SearchCommand extends ClientCommand {

    private static final String FORMAT_DEFAULT = "%p\\t%o\\t%k\\t%v\\n";
    private static final int MAX_DEFAULT = 50;

    /** The matches of --newest are held in memory. */
    private static final int NEWEST_MAX = 10_000;

    @Parameters(paramLabel = "TOPIC", description = "The topic to search.")
    String topic = "";

    @Option(
            names = "--text",
            paramLabel = "TEXT",
            description =
                    "Match records that contain this text, in upper or lower case, in their key, value or headers.")
    String text = "";

    @Option(names = "--key", paramLabel = "KEY", description = "Match records with exactly this key.")
    @Nullable
    String key;

    @Option(names = "--partition", paramLabel = "N", description = "Search only this partition.")
    @Nullable
    Integer partition;

    @Option(names = "--offset", paramLabel = "N", description = "Start at this offset in each partition.")
    long offset;

    @Option(
            names = "--from-time",
            paramLabel = "TIME",
            description = "Match records whose timestamp is at or after this time:"
                    + " 2026-01-31T12:00, Unix time in seconds or milliseconds, or -10m.")
    @Nullable
    String fromTime;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description = "Match records whose timestamp is before this time.")
    @Nullable
    String toTime;

    @Option(
            names = "--newest",
            description =
                    "Print the matches with the latest timestamps, newest first, once the search has ended. Otherwise each"
                            + " partition's matches are printed oldest first, as they are found.")
    boolean newest;

    @Option(names = "--max", paramLabel = "N", description = "Maximum number of matches. Default: 50.")
    @Nullable
    Long max;

    @Option(names = "--all", description = "Print all matches.")
    boolean all;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description =
                    "Output template, as in gq consume. Default: partition, offset, key and value, separated by tabs.")
    String format = FORMAT_DEFAULT;

    private long printed;

    public SearchCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    protected int run(GqClient client, Duration limit) {
        long wanted = wanted();
        RecordScan.Range range = range();
        RecordFilter filter = new RecordFilter(key, text);
        DataOutput out = new DataOutput(terminal.out());
        IoConsumer<ConsumedRecord> print = printer(out);
        try (RecordScan scan = new RecordScan(client, range, limit);
                ProgressLine progress = new ProgressLine(terminal, !common.json())) {
            NewestRecords latest = new NewestRecords(wanted);
            long matches = 0;
            // One match beyond the limit shows that the list is incomplete.
            while (!scan.ended() && (newest || matches <= wanted)) {
                List<ConsumedRecord> found = scan.next().stream()
                        .filter(record -> filter.matches(record.record()))
                        .toList();
                matches += found.size();
                if (newest) {
                    found.forEach(latest::add);
                } else {
                    print(found.subList(0, (int) Math.min(found.size(), wanted - printed)), print, out, progress);
                }
                long count = matches;
                progress.show(() -> String.format(Locale.ROOT, "searched %d%%; matches: %,d", scan.percent(), count));
            }
            print(latest.newestFirst(), print, out, progress);
            progress.erase();
            summarize(scan, matches > wanted);
            return ExitCodes.OK;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long wanted() {
        if (max != null && (all || max < 1)) {
            throw new UsageException(all ? "Specify either --max or --all." : "--max: " + max + " (expected: >= 1)");
        }
        long wanted = all ? Long.MAX_VALUE : max == null ? MAX_DEFAULT : max;
        if (newest && wanted > NEWEST_MAX) {
            throw new UsageException(
                    "--newest prints at most " + NEWEST_MAX + " matches; lower --max, or omit --newest.");
        }
        return wanted;
    }

    private RecordScan.Range range() {
        long fromMs = fromTime == null ? Long.MIN_VALUE : Values.time("--from-time", fromTime);
        long toMs = toTime == null ? Long.MAX_VALUE : Values.time("--to-time", toTime);
        if (toMs <= fromMs) {
            throw new UsageException("--to-time: " + toTime + " (expected: a time after --from-time)");
        }
        if (offset < 0) {
            throw new UsageException("--offset: " + offset + " (expected: >= 0)");
        }
        return new RecordScan.Range(topic, partition, offset, fromMs, toMs);
    }

    private IoConsumer<ConsumedRecord> printer(DataOutput out) {
        RecordFormat template = RecordFormat.parse(format);
        JsonRecords json = new JsonRecords(false);
        return common.json() ? record -> json.write(record, out) : record -> template.write(record, out);
    }

    private void print(
            List<ConsumedRecord> records, IoConsumer<ConsumedRecord> print, DataOutput out, ProgressLine progress)
            throws IOException {
        if (!records.isEmpty()) {
            progress.erase();
            for (ConsumedRecord record : records) {
                print.accept(record);
            }
            out.flush();
            printed += records.size();
        }
    }

    private void summarize(RecordScan scan, boolean more) {
        if (more) {
            common.remark(terminal, "There are more matches. Raise --max" + (newest ? "." : " or use --all."));
        } else if (printed == 0) {
            common.remark(terminal, "No record matches.");
        }
        if (!scan.blocked().isEmpty()) {
            common.remark(
                    terminal,
                    "Records behind an open transaction were not searched in " + String.join(", ", scan.blocked())
                            + ". See gq-admin list-transactions.");
        }
    }
}
