package io.gq.partition.leader.half;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.half.HalfMessageId;
import io.gq.core.record.HalfMessageBatches;
import io.gq.core.service.HalfMessageService.Filter;
import io.gq.core.service.HalfMessageService.Page;
import io.gq.core.service.HalfMessageService.Undecided;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.half.HalfMessageTable;
import io.gq.partition.state.half.PreparedRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Reads undecided half messages with their payloads. Thread-safe; may block on the disk. */
public final class UndecidedMessages {

    /** The payloads of one response. A single message may be larger. */
    static final int PAGE_BYTES_MAX = 1 << 20;

    private static final int PAGE_ROWS_MAX = 500;

    private final PartitionStateMachine machine;
    private final HalfMessageTable table;

    UndecidedMessages(PartitionStateMachine machine) {
        this.machine = machine;
        this.table = machine.halfMessages();
    }

    public HalfMessageTable.Counts counts() {
        return table.counts();
    }

    /** Returns when the oldest one was prepared. */
    public OptionalLong oldestMs() {
        return table.from(0, 1).stream().mapToLong(PreparedRow::preparedMs).findFirst();
    }

    public Page list(int partition, Filter filter, long fromOffset) {
        List<PreparedRow> scanned = filter.id().isEmpty()
                ? table.from(Math.max(0, fromOffset), PAGE_ROWS_MAX)
                : Stream.ofNullable(table.find(new HalfMessageId(filter.group(), filter.id())))
                        .toList();
        List<Undecided> page = new ArrayList<>();
        long bytes = 0;
        for (PreparedRow row : scanned) {
            if ((filter.group().isEmpty() || filter.group().equals(row.id().group()))
                    && (row.dead() || !filter.deadOnly())) {
                bytes += row.bytes();
                if (bytes > PAGE_BYTES_MAX && !page.isEmpty()) {
                    return new Page(page, OptionalLong.of(row.offset()));
                }
                page.add(read(partition, row));
            }
        }
        return new Page(
                page,
                scanned.size() < PAGE_ROWS_MAX
                        ? OptionalLong.empty()
                        : OptionalLong.of(scanned.get(PAGE_ROWS_MAX - 1).offset() + 1));
    }

    public Undecided read(int partition, PreparedRow row) {
        return new Undecided(
                row.id(),
                partition,
                row.offset(),
                row.preparedMs(),
                row.checks(),
                row.dead() ? OptionalLong.empty() : OptionalLong.of(row.nextCheckMs()),
                payload(row));
    }

    /** Returns a writable copy of the producer's batch, whose CRC is checked. */
    ByteBuffer payload(PreparedRow row) {
        try {
            return machine.readNested(row.offset(), HalfMessageBatches.PAYLOAD_POSITION, row.bytes())
                    .bytes();
        } catch (BrokerException e) {
            if (table.find(row.id()) == null) { // retention may have deleted the payload since
                throw new BrokerException(
                        ErrorCode.NOT_READY, "Half message " + row.id() + " was just decided; try again.", e);
            }
            throw e;
        }
    }
}
