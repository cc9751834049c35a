package io.gq.client.schedule;

import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.core.service.ScheduleService.Position;
import io.gq.core.service.SortedPage;
import io.gq.proto.v1.ListScheduledRequest;
import io.gq.proto.v1.ListScheduledResponse;
import io.gq.proto.v1.ScheduledPosition;
import io.gq.proto.v1.ScheduledRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Merges the pages of several brokers into one. */
final class SchedulePages {

    private static final Pattern CURSOR = Pattern.compile("(\\d{1,18})-(\\d{1,9})-(\\d{1,18})");

    private SchedulePages() {}

    static ScheduledPosition position(String cursor) {
        Matcher parts = CURSOR.matcher(cursor);
        if (!parts.matches()) {
            throw new IllegalArgumentException("cursor: '" + cursor + "' (expected: the cursor of the previous page)");
        }
        return ScheduledPosition.newBuilder()
                .setDueMs(Long.parseLong(parts.group(1)))
                .setPartition(Integer.parseInt(parts.group(2)))
                .setOffset(Long.parseLong(parts.group(3)))
                .build();
    }

    static Schedules.Page merge(ListScheduledRequest request, List<ListScheduledResponse> responses) {
        SortedPage<Scheduled> page = SortedPage.merge(
                responses.stream().map(SchedulePages::page).toList(),
                Comparator.comparing(SchedulePages::at),
                request.getRecordsMax());
        ScheduledPosition after = request.getAfter();
        Position start = new Position(after.getDueMs(), after.getPartition(), after.getOffset());
        if (request.hasAfter() && page.items().stream().anyMatch(item -> at(item).compareTo(start) <= 0)) {
            throw new GqException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "A broker does not support paging through delayed records; upgrade it.");
        }
        return new Schedules.Page(
                responses.stream().mapToLong(ListScheduledResponse::getWaiting).sum(),
                page.items(),
                page.more() ? cursor(page.last()) : "");
    }

    private static SortedPage<Scheduled> page(ListScheduledResponse response) {
        return new SortedPage<>(
                response.getRecordsList().stream().map(SchedulePages::scheduled).toList(), response.getMore());
    }

    private static Position at(Scheduled record) {
        return new Position(record.due().toEpochMilli(), record.partition(), record.offset());
    }

    private static String cursor(Scheduled last) {
        return last.due().toEpochMilli() + "-" + last.partition() + "-" + last.offset();
    }

    static Scheduled scheduled(ScheduledRecord record) {
        return new Scheduled(
                record.getPartition(),
                record.getOffset(),
                Instant.ofEpochMilli(record.getDueMs()),
                record.hasKey() ? record.getKey().asReadOnlyByteBuffer() : null,
                record.hasValue() ? record.getValue().asReadOnlyByteBuffer() : null,
                record.getCron(),
                record.getZone(),
                Duration.ofMillis(record.getEveryMs()),
                record.getName(),
                record.getJobId(),
                record.getJobType(),
                record.getPaused(),
                record.getSkipIfOpen(),
                time(record.getLastFiredMs()),
                time(record.getLastSkippedMs()),
                record.getAfterBatch());
    }

    private static Optional<Instant> time(long epochMs) {
        return epochMs == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(epochMs));
    }
}
