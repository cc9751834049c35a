package io.gq.kafka.net;

import io.gq.core.io.FileRange;
import io.gq.kafka.api.BatchRanges;
import io.gq.kafka.api.FileBatches;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.record.internal.BaseRecords;

/** An encoded response with its size prefix. Ranges of files, and large ones of direct memory, are sent without a copy, and all others with one. */
final class ResponseFrame extends ByteBufferAccessor {
    /** Small enough for Netty to pool. */
    private static final int CHUNK_BYTES = 128 << 10;

    /** Copying a shorter range costs less than a buffer and a write of its own. */
    private static final int UNCOPIED_BYTES_MIN = 16 << 10;

    private final List<ByteBuffer> parts = new ArrayList<>();

    /** Each follows the part with its key as the index. */
    private final Map<Integer, FileRange> files = new HashMap<>(0);

    private int memoryBytes;
    private int partStart;

    private ResponseFrame(MessageSizeAccumulator size) {
        super(ByteBuffer.allocate(Integer.BYTES + size.sizeExcludingZeroCopy()));
        memoryBytes = Integer.BYTES + size.totalSize();
    }

    static ResponseFrame encode(Request request, ApiMessage response) {
        if (request.bare()) {
            return bareToken(((SaslAuthenticateResponseData) response).authBytes());
        }
        ResponseHeaderData header = new ResponseHeaderData().setCorrelationId(request.correlationId());
        short headerVersion = request.api().key().responseHeaderVersion(request.version());
        ObjectSerializationCache cache = new ObjectSerializationCache();
        MessageSizeAccumulator size = new MessageSizeAccumulator();
        header.addSize(size, cache, headerVersion);
        response.addSize(size, cache, request.version());
        ResponseFrame frame = new ResponseFrame(size);
        frame.writeInt(size.totalSize());
        header.write(frame, cache, headerVersion);
        response.write(frame, cache, request.version());
        frame.endPart();
        return frame;
    }

    private static ResponseFrame bareToken(byte[] token) {
        MessageSizeAccumulator size = new MessageSizeAccumulator();
        size.addBytes(token.length);
        ResponseFrame frame = new ResponseFrame(size);
        frame.writeInt(token.length);
        frame.writeByteArray(token);
        frame.endPart();
        return frame;
    }

    @Override
    public void writeByteBuffer(ByteBuffer records) {
        endPart();
        parts.add(records.duplicate());
    }

    @Override
    public void writeRecords(BaseRecords records) {
        if (records instanceof BatchRanges batches) {
            batches.ranges().forEach(this::writeByteBuffer);
        } else if (records instanceof FileBatches batches) {
            endPart();
            files.put(parts.size() - 1, batches.range());
            memoryBytes -= batches.range().bytes();
        } else {
            super.writeRecords(records);
        }
    }

    private void endPart() {
        parts.add(buffer().slice(partStart, buffer().position() - partStart));
        partStart = buffer().position();
    }

    /** What the frame holds until it is sent. Ranges of files are limited by their number instead. */
    int memoryBytes() {
        return memoryBytes;
    }

    /** Writes the frame, once and without flushing. Its batches must stay valid until the returned future is done. */
    ChannelFuture writeTo(Channel channel, FileSender sender) {
        int first = 0;
        for (int i = 0; i < parts.size(); i++) {
            ByteBuffer part = parts.get(i);
            FileRange file = files.get(i);
            if (file != null) {
                var unusedCopy = writeCopy(channel, parts.subList(first, i + 1));
                sender.write(channel, file);
                first = i + 1;
            } else if (part.isDirect() && part.remaining() >= UNCOPIED_BYTES_MIN) {
                var unusedCopy = writeCopy(channel, parts.subList(first, i));
                var unused = channel.write(Unpooled.wrappedBuffer(part));
                first = i + 1;
            }
        }
        return writeCopy(channel, parts.subList(first, parts.size()));
    }

    private static ChannelFuture writeCopy(Channel channel, List<ByteBuffer> copied) {
        int left = 0;
        for (ByteBuffer part : copied) {
            left += part.remaining();
        }
        ByteBuf chunk = channel.alloc().ioBuffer(Math.min(left, CHUNK_BYTES));
        for (ByteBuffer part : copied) {
            while (part.hasRemaining()) {
                if (!chunk.isWritable()) {
                    var unused = channel.write(chunk);
                    chunk = channel.alloc().ioBuffer(Math.min(left, CHUNK_BYTES));
                }
                int length = Math.min(part.remaining(), chunk.writableBytes());
                chunk.writeBytes(part.slice(part.position(), length));
                part.position(part.position() + length);
                left -= length;
            }
        }
        return channel.write(chunk);
    }
}
