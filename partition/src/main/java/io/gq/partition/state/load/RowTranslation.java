package io.gq.partition.state.load;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.QueueId;
import io.gq.core.TopicId;
import io.gq.core.UnsupportedVersionException;
import io.gq.partition.state.content.IdTable;
import io.gq.partition.state.queue.QueueRestore;
import io.gq.partition.state.transaction.TransactionTable;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** Adapts the rows of another partition to the topic into which they are loaded. */
public final class RowTranslation {

    /** Raft allows 256 KB for a command. */
    public static final int BYTES_MAX = 240 << 10;

    /**
     * @param endOffset the end of the log that the rows describe
     * @param firstRow how many rows precede these
     * @param rows for each row: key length i32, key, value length i32, value
     * @param last whether these complete the partition
     * @param topicIds the new ids of the topics to which rows may refer, by their old ids
     */
    public record SourceRows(
            long endOffset, long firstRow, ByteBuffer rows, boolean last, Map<TopicId, TopicId> topicIds) {}

    private RowTranslation() {}

    /**
     * Returns the id of a restored queue. It differs from the original, which may still exist, and whose id identifies its dead letters.
     * The result is stored, so the function must never change.
     */
    public static QueueId queueId(QueueId original, TopicId topic) {
        return new QueueId(
                UUID.nameUUIDFromBytes((topic.value() + "/" + original.value()).getBytes(StandardCharsets.UTF_8)));
    }

    /** @throws BrokerException INVALID_REQUEST, or UNSUPPORTED_VERSION for rows that the cluster's feature level does not have */
    public static LoadRows translate(SourceRows request, TopicId topic, Features features) {
        if (request.rows().remaining() > BYTES_MAX) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "rows: " + request.rows().remaining() + " bytes (expected: <= " + BYTES_MAX + ")");
        }
        UnaryOperator<QueueId> queueIds = id -> queueId(id, topic);
        UnaryOperator<TopicId> topicIds = id -> request.topicIds().getOrDefault(id, id);
        List<Row> rows = new ArrayList<>();
        int received = 0;
        try {
            for (Decoder in = new Decoder(request.rows().duplicate()); in.hasRemaining(); received++) {
                Row row = LoadRows.row(in);
                checkLevel(row);
                // The batches of open transactions were left out, and nobody would end them.
                if (!LoadRows.isLocal(row) && !TransactionTable.describesOpen(row)) {
                    TableValidator.checkAlone(row, request.endOffset());
                    checkFormat(row, features);
                    rows.add(IdTable.restored(QueueRestore.row(row, queueIds, topicIds), queueIds));
                }
            }
            return new LoadRows(request.endOffset(), request.firstRow(), received, request.last(), rows);
        } catch (UnsupportedVersionException e) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_VERSION, "A newer version wrote these table rows: " + e.getMessage(), e);
        } catch (IllegalArgumentException | BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "Table row " + (request.firstRow() + received) + " is invalid: " + e, e);
        }
    }

    /** Until an upgrade is finalized, the previous version must be able to read everything that is stored. */
    private static void checkFormat(Row row, Features features) {
        if (QueueRestore.needsLevel5(row) && !features.checkHas(Feature.WORKFLOWS)) {
            throw new BrokerException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "These queues require feature level " + Feature.WORKFLOWS.level()
                            + ". Run gq-admin finalize-upgrade.");
        }
    }

    private static void checkLevel(Row row) {
        int level = RowPrefix.of(row) == RowPrefix.LEVEL ? new Decoder(row.value()).u8() : 0;
        if (level > Feature.LEVEL_KNOWN) {
            throw new UnsupportedVersionException(
                    "feature level " + level + " (expected: <= " + Feature.LEVEL_KNOWN + ")");
        }
    }
}
