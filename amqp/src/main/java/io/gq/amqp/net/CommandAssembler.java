package io.gq.amqp.net;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Method;
import io.gq.amqp.model.AmqpException;
import io.gq.amqp.model.MessageProperties;
import io.gq.amqp.model.ReplyCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Joins the frames of one channel into commands. Used in the connection's strand. */
final class CommandAssembler {

    /** The class, a weight and the size of the body precede the properties. */
    private static final int PROPERTIES_AT = 12;

    private static final int SIZE_AT = 4;

    private final Intake intake;
    private final int bodyBytesMax;
    private final List<byte[]> parts = new ArrayList<>();

    private @Nullable Method publish;
    private @Nullable MessageProperties properties;
    private long missingBytes;
    private long heapBytes;
    private long heldBytes;
    private boolean discarding;

    CommandAssembler(Intake intake, int bodyBytesMax) {
        this.intake = intake;
        this.bodyBytesMax = bodyBytesMax;
    }

    /**
     * Returns the command that the frame completes, if any.
     *
     * @throws AmqpException with a code that closes the connection
     */
    @Nullable
    Command add(Frame frame) {
        if (publish == null) {
            return method(frame);
        }
        heapBytes += frame.heapBytes();
        return properties == null ? header(publish, frame) : body(publish, properties, frame);
    }

    private @Nullable Command method(Frame frame) {
        if (discarding && frame.type() == AMQP.FRAME_BODY) {
            return null;
        }
        expect(frame, AMQP.FRAME_METHOD, "a method");
        discarding = false;
        Method method = frame.method();
        if (!(method instanceof AMQImpl.Basic.Publish)) {
            return new Command(method, null, null, frame.heapBytes());
        }
        publish = method;
        heapBytes = frame.heapBytes();
        return null;
    }

    private @Nullable Command header(Method method, Frame frame) {
        expect(frame, AMQP.FRAME_HEADER, "a content header");
        ByteBuffer payload = ByteBuffer.wrap(frame.payload());
        if (payload.remaining() < PROPERTIES_AT) {
            throw ReplyCode.FRAME_ERROR.because("a content header is too short");
        }
        if (payload.getShort(0) != AMQImpl.Basic.INDEX) {
            throw ReplyCode.UNEXPECTED_FRAME.because(
                    "expected content header for class 60, got one for class " + payload.getShort(0) + " instead");
        }
        missingBytes = payload.getLong(SIZE_AT);
        if (missingBytes < 0 || missingBytes > bodyBytesMax) {
            discarding = true;
            return complete(
                    method,
                    null,
                    ReplyCode.PRECONDITION_FAILED.because("message size " + Long.toUnsignedString(missingBytes)
                            + " is larger than configured max size " + bodyBytesMax));
        }
        properties =
                MessageProperties.parse(Arrays.copyOfRange(frame.payload(), PROPERTIES_AT, frame.payload().length));
        return missingBytes == 0
                ? complete(method, new Command.Content(properties, ByteBuffer.allocate(0)), null)
                : hold(frame);
    }

    private @Nullable Command body(Method method, MessageProperties header, Frame frame) {
        expect(frame, AMQP.FRAME_BODY, "a content body");
        missingBytes -= frame.payload().length;
        if (missingBytes < 0) {
            throw ReplyCode.FRAME_ERROR.because("a content body is longer than its header states");
        }
        parts.add(frame.payload());
        if (missingBytes > 0) {
            return hold(frame);
        }
        ByteBuffer body = ByteBuffer.wrap(frame.payload());
        if (parts.size() > 1) {
            body = ByteBuffer.allocate(
                    parts.stream().mapToInt(part -> part.length).sum());
            parts.forEach(body::put);
            body.flip();
        }
        return complete(method, new Command.Content(header, body), null);
    }

    /** The header of an ordinary message is left out, so that others cannot make it fail by using up the budget. */
    private @Nullable Command hold(Frame frame) {
        if (frame.type() == AMQP.FRAME_BODY || frame.payload().length > AMQP.FRAME_MIN_SIZE) {
            intake.hold(frame.heapBytes());
            heldBytes += frame.heapBytes();
        }
        return null;
    }

    private Command complete(Method method, Command.@Nullable Content content, @Nullable AmqpException rejection) {
        discard();
        return new Command(method, content, rejection, heapBytes);
    }

    /** Drops an incomplete message. */
    void discard() {
        if (heldBytes > 0) {
            intake.unhold(heldBytes);
        }
        heldBytes = 0;
        publish = null;
        properties = null;
        parts.clear();
    }

    private static void expect(Frame frame, int type, String description) {
        if (frame.type() != type) {
            throw ReplyCode.UNEXPECTED_FRAME.because(
                    "expected " + description + ", got a frame of type " + frame.type() + " instead");
        }
    }
}
