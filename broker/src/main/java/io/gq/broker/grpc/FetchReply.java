package io.gq.broker.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.gq.proto.v1.FetchResponse;
import io.gq.proto.v1.FetchedPartition;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * An encoded {@link FetchResponse} that refers to its batches. The generated class cannot: protobuf copies a direct buffer to the heap. It is
 * filled, and then read once. Not thread-safe.
 */
final class FetchReply extends InputStream implements KnownLength, Drainable {

    static final MethodDescriptor.Marshaller<FetchReply> MARSHALLER = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(FetchReply reply) {
            return reply;
        }

        @Override
        public FetchReply parse(InputStream stream) {
            throw new IllegalStateException("a server does not parse its responses");
        }
    };

    /** gRPC takes only arrays, so direct memory passes through one of this size. */
    private static final int COPY_BYTES = 4 << 10;

    private final Deque<ByteBuffer> parts = new ArrayDeque<>();
    private int remaining;

    /** @param partition all fields but the batches */
    void add(FetchedPartition partition, ByteBuffer batches) {
        int batchesPrefix =
                batches.hasRemaining() ? prefixBytes(FetchedPartition.BATCHES_FIELD_NUMBER, batches.remaining()) : 0;
        int fieldBytes = partition.getSerializedSize() + batchesPrefix;
        int partitionBytes = fieldBytes + batches.remaining();
        byte[] head = new byte[prefixBytes(FetchResponse.PARTITIONS_FIELD_NUMBER, partitionBytes) + fieldBytes];
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        try {
            writePrefix(out, FetchResponse.PARTITIONS_FIELD_NUMBER, partitionBytes);
            partition.writeTo(out);
            if (batches.hasRemaining()) {
                writePrefix(out, FetchedPartition.BATCHES_FIELD_NUMBER, batches.remaining());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        parts.add(ByteBuffer.wrap(head));
        if (batches.hasRemaining()) {
            parts.add(batches.duplicate());
        }
        remaining += head.length + batches.remaining();
    }

    private static int prefixBytes(int field, int length) {
        return CodedOutputStream.computeTagSize(field) + CodedOutputStream.computeUInt32SizeNoTag(length);
    }

    private static void writePrefix(CodedOutputStream out, int field, int length) throws IOException {
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(length);
    }

    @Override
    public int available() {
        return remaining;
    }

    @Override
    public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        ByteBuffer part = parts.peek();
        if (part == null) {
            return length == 0 ? 0 : -1;
        }
        int count = Math.min(length, part.remaining());
        part.get(target, offset, count);
        if (!part.hasRemaining()) {
            parts.remove();
        }
        remaining -= count;
        return count;
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
        int total = remaining;
        byte[] copy = new byte[0];
        for (ByteBuffer part = parts.peek(); part != null; part = parts.peek()) {
            if (part.hasArray()) {
                target.write(part.array(), part.arrayOffset() + part.position(), part.remaining());
                remaining -= parts.remove().remaining();
            } else {
                copy = copy.length == 0 ? new byte[Math.min(COPY_BYTES, remaining)] : copy;
                target.write(copy, 0, read(copy, 0, copy.length));
            }
        }
        return total;
    }
}
