package io.gq.client.load;

import com.google.protobuf.ByteString;
import io.gq.client.GqException;
import io.gq.client.internal.LoadCalls;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.LoadProgress;
import io.gq.proto.v1.LoadRowsRequest;
import io.gq.proto.v1.LoadingPartition;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Map;
import java.util.UUID;

/** Sends the table rows of a partition in requests that each fit one Raft entry. Used once. */
final class RowSender {

    private static final int REQUEST_BYTES = 200 << 10;

    private final LoadCalls calls;
    private final LoadRowsRequest.Builder request;
    private final ByteString.Output filling = ByteString.newOutput();

    private LoadProgress progress;
    private long rows;

    RowSender(LoadCalls calls, LoadingPartition target, long endOffset, Map<UUID, UUID> topicIds) {
        this.calls = calls;
        request = LoadRowsRequest.newBuilder().setPartition(target).setEndOffset(endOffset);
        topicIds.forEach((from, to) ->
                request.addTopicIdsBuilder().setFrom(LoadCalls.bytes(from)).setTo(LoadCalls.bytes(to)));
        progress = calls.retry(() -> calls.progress(target));
    }

    void send(Iterator<ByteBuffer> frames) {
        while (!progress.getComplete() && frames.hasNext()) {
            ByteBuffer frame = frames.next().duplicate();
            while (frame.hasRemaining()) {
                add(nextRow(frame));
            }
        }
        put(true);
    }

    private void add(byte[] row) {
        if (filling.size() > 0 && filling.size() + row.length > REQUEST_BYTES) {
            put(false);
        }
        rows++;
        if (rows > progress.getRows()) {
            filling.write(row, 0, row.length);
        } else {
            request.setFirstRow(rows);
        }
    }

    private void put(boolean last) {
        LoadRowsRequest next =
                request.setRows(filling.toByteString()).setLast(last).build();
        filling.reset();
        request.setFirstRow(rows);
        if (!progress.getComplete()) {
            progress = calls.retry(() -> calls.putRows(next));
        }
    }

    private byte[] nextRow(ByteBuffer frame) {
        int start = frame.position();
        skipField(frame);
        skipField(frame);
        byte[] row = new byte[frame.position() - start];
        frame.get(start, row);
        return row;
    }

    private void skipField(ByteBuffer frame) {
        int length = frame.remaining() < Integer.BYTES ? -1 : frame.getInt();
        if (length < 0 || length > frame.remaining()) {
            throw new GqException(
                    ErrorCode.INVALID_REQUEST,
                    "Table row " + rows + " of " + LoadCalls.name(request.getPartition()) + " is truncated.");
        }
        frame.position(frame.position() + length);
    }
}
