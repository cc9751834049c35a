package io.gq.cli.schedule;

import io.gq.cli.support.UsageException;
import io.gq.cli.support.Values;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.queue.JobFormat;
import io.gq.core.record.BrokerHeaders;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code gq schedule create} that define when it fires and what it delivers. */
final class ScheduleOptions {

    @Option(
            names = "--cron",
            paramLabel = "TEXT",
            description = "Fire on a cron expression, such as '0 3 * * 1-5' or @daily.")
    @Nullable
    String cron;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "Time zone for --cron, such as Europe/Berlin. Default: the local zone.")
    @Nullable
    String zone;

    @Option(names = "--every", paramLabel = "TIME", description = "Fire at this interval, at least 1s.")
    @Nullable
    Duration every;

    @Option(
            names = "--start",
            paramLabel = "TIME",
            description = "Time of the first firing, such as 2027-01-31T12:00. A past time fires immediately.")
    @Nullable
    String start;

    @Option(
            names = "--job-id",
            paramLabel = "ID",
            description = "Enqueue each firing as a job with the id ID@DUE-TIME. TOPIC is the job queue.")
    @Nullable
    String jobId;

    @Option(
            names = "--job-type",
            paramLabel = "TYPE",
            description = "Enqueue each firing as a job of this type. --job-id then defaults to --name.")
    @Nullable
    String jobType;

    boolean enqueuesJobs() {
        return jobId != null || jobType != null;
    }

    ProducerRecord record(String topic, @Nullable String name, @Nullable String key, String value) {
        String id = jobId == null && jobType != null ? name : jobId;
        if (id == null && jobType != null) {
            throw new UsageException("--job-type requires --job-id or --name.");
        }
        String recordKey = key == null ? id : key;
        ProducerRecord record = recordKey == null
                ? ProducerRecord.ofText(topic, value)
                : ProducerRecord.ofText(topic, recordKey, value);
        record = id == null ? record : record.header(BrokerHeaders.ID, id);
        record = jobType == null ? record : record.header(BrokerHeaders.JOB_TYPE, jobType);
        if (id != null && !value.isEmpty() && JobFormat.ofText(value) == JobFormat.TEXT) {
            record = record.header(JobFormat.HEADER, JobFormat.TEXT.label());
        }
        return repeating(
                start == null ? record : record.deliverAt(Instant.ofEpochMilli(Values.time("--start", start))));
    }

    private ProducerRecord repeating(ProducerRecord record) {
        if ((cron == null) == (every == null)) {
            throw new UsageException("Specify either --cron or --every.");
        }
        try {
            return every != null
                    ? record.every(every)
                    : record.cron(String.valueOf(cron), zone == null ? ZoneId.systemDefault() : ZoneId.of(zone));
        } catch (DateTimeException e) {
            throw new UsageException("--zone: " + zone + " (expected: a time zone, such as Europe/Berlin)");
        }
    }
}
