package io.gq.partition.state.content;

import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Reads the identities of records that have an id ({@link BrokerHeaders#ID}). */
public final class RecordIds {

    /** The limit for one batch: every id is part of the command, which Raft limits to 256 KB. */
    public static final int MAX = 8_000;

    private RecordIds() {}

    /** What happens if the identity is already known. */
    public enum Mode {
        /** The record is a duplicate. */
        NEW,
        /** The record replaces the job if that was cancelled. */
        REPLACE,
        /** The record replaces the job if that is dead. Clients of version 0.2.0 redrive this way. */
        REDRIVE,
        /** The record is the same job at a new offset, because its delay has ended. */
        MOVE,
        /** The record is a duplicate even if the identity has expired. */
        DUPLICATE
    }

    /**
     * @param offset counted from the first record of its batch
     * @param content the hash of key and id
     * @param level2Content the hash of the id alone, which identifies the record at feature level 2
     */
    public record Id(long offset, Content content, Content level2Content, Mode mode) {

        public Id withMode(Mode newMode) {
            return new Id(offset, content, level2Content, newMode);
        }
    }

    /** Returns the identities in a validated batch, and stops at one more than {@link #MAX}. */
    public static List<Id> in(RecordBatch batch) {
        return batch.asks() ? DecodeGate.call(() -> decode(batch)) : List.of();
    }

    private static List<Id> decode(RecordBatch batch) {
        List<Id> ids = new ArrayList<>();
        long offset = 0;
        for (Iterator<Record> records = batch.records().iterator(); records.hasNext() && ids.size() <= MAX; ) {
            add(offset++, records.next(), ids);
        }
        return ids;
    }

    /** Adds the record's identity, if it has an id. */
    public static void add(long offset, Record record, List<Id> ids) {
        ByteBuffer id = null;
        Mode mode = Mode.NEW;
        for (RecordHeader header : record.headers()) {
            switch (header.key()) {
                case BrokerHeaders.ID -> id = header.value();
                case BrokerHeaders.REDRIVEN -> mode = Mode.REDRIVE;
                case BrokerHeaders.REPLACE -> mode = mode == Mode.NEW ? Mode.REPLACE : mode;
                default -> {}
            }
        }
        if (id != null) {
            Content ofId = Content.ofId(id);
            ids.add(new Id(offset, ofId.withKey(record.key()), ofId, mode));
        }
    }
}
