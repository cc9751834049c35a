package io.gq.amqp.net;

import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Method;
import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.ReplyCode;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;

/** One frame from a client. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Frame(int type, int channel, byte[] payload) {

    /** The type, channel and length before the payload, and the octet after it. */
    static final int OVERHEAD_BYTES = 8;

    /** Stands for the header with which a client starts. */
    static final int PROTOCOL_HEADER = -1;

    private static final int HEAP_OVERHEAD_BYTES = 128;

    /** @throws AmqpException FRAME_ERROR */
    Method method() {
        try {
            return AMQImpl.readMethodFrom(new DataInputStream(new ByteArrayInputStream(payload)));
        } catch (IOException | RuntimeException e) {
            throw ReplyCode.FRAME_ERROR.because("cannot decode a method on channel " + channel + ": " + e.getMessage());
        }
    }

    /** What it is charged while it waits, so that many small frames are bounded too. */
    int heapBytes() {
        return payload.length + HEAP_OVERHEAD_BYTES;
    }
}
