package io.gq.kafka.net;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Limits the number of fields in a request. Kafka's decoder limits each array, but arrays nest, and an element of two bytes can cost a
 * kilobyte of heap by the time it has its error response.
 */
final class BoundedReader extends ByteBufferAccessor {
    /** Enough to fetch from about 14,000 partitions of one broker. */
    static final int FIELDS_MAX = 100_000;

    private int fields;

    BoundedReader(ByteBuffer frame) {
        super(frame);
    }

    @Override
    public byte readByte() {
        count();
        return super.readByte();
    }

    @Override
    public short readShort() {
        count();
        return super.readShort();
    }

    @Override
    public int readInt() {
        count();
        return super.readInt();
    }

    @Override
    public long readLong() {
        count();
        return super.readLong();
    }

    @Override
    public int readUnsignedVarint() {
        count();
        return super.readUnsignedVarint();
    }

    private void count() {
        if (++fields > FIELDS_MAX) {
            throw new MalformedRequestException("the request has more than " + FIELDS_MAX + " fields");
        }
    }
}
