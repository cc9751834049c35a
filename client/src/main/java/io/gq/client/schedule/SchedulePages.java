package io.gq.client.schedule;

import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.ListScheduledRequest;
import io.gq.proto.v1.ListScheduledResponse;
import io.gq.proto.v1.ScheduledPosition;
import io.gq.proto.v1.ScheduledRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Merges the pages of several brokers into one. */
final class SchedulePages {

    private static final Pattern CURSOR = Pattern.compile("(\\d{1,18})-(\\d{1,9})-(\\d{1,18})");
    private static final Comparator<ScheduledRecord> ORDER = Comparator.comparingLong(ScheduledRecord::getDueMs)
            .thenComparingInt(ScheduledRecord::getPartition)
            .thenComparingLong(ScheduledRecord::getOffset);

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
        NavigableSet<ScheduledRecord> all = new TreeSet<>(ORDER);
        responses.forEach(response -> all.addAll(response.getRecordsList()));
        if (request.hasAfter() && !all.isEmpty() && ORDER.compare(all.first(), at(request.getAfter())) <= 0) {
            throw new GqException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "A broker does not support paging through delayed records; upgrade it.");
        }
        // Past the end of one broker's page, its unseen records may precede those of the others.
        Optional<ScheduledRecord> end = responses.stream()
                .filter(ListScheduledResponse::getMore)
                .map(response -> response.getRecords(response.getRecordsCount() - 1))
                .min(ORDER);
        List<Scheduled> records = end.map(last -> all.headSet(last, true)).orElse(all).stream()
                .limit(request.getRecordsMax())
                .map(SchedulePages::scheduled)
                .toList();
        boolean more = end.isPresent() || records.size() < all.size();
        return new Schedules.Page(
                responses.stream().mapToLong(ListScheduledResponse::getWaiting).sum(),
                records,
                more ? cursor(records.get(records.size() - 1)) : "");
    }

    private static ScheduledRecord at(ScheduledPosition position) {
        return ScheduledRecord.newBuilder()
                .setDueMs(position.getDueMs())
                .setPartition(position.getPartition())
                .setOffset(position.getOffset())
                .build();
    }

    private static String cursor(Scheduled last) {
        return last.due().toEpochMilli() + "-" + last.partition() + "-" + last.offset();
    }

    private static Scheduled scheduled(ScheduledRecord record) {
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
                record.getJobType());
    }
}
