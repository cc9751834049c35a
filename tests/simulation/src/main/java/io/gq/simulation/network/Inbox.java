package io.gq.simulation.network;

import io.gq.proto.v1.ConfigGrpc;
import io.gq.simulation.world.Trace;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The messages that one side of a call has received, and not yet asked for. */
final class Inbox<T> {

    private final MethodDescriptor.Marshaller<T> marshaller;
    private final Consumer<T> receiver;
    private final Deque<byte[]> messages = new ArrayDeque<>();
    private @Nullable Runnable end;
    private long requested;

    Inbox(MethodDescriptor.Marshaller<T> marshaller, Consumer<T> receiver) {
        this.marshaller = marshaller;
        this.receiver = receiver;
    }

    /** Messages travel as bytes, so that the two sides share no buffer. They are part of the history's digest. */
    static byte[] encode(MethodDescriptor<?, ?> method, InputStream message, Trace trace) {
        try (message) {
            byte[] bytes = message.readNBytes(message.available());
            // The settings name the temporary directory of the certificates, which differs in each JVM.
            trace.mix(ConfigGrpc.SERVICE_NAME.equals(method.getServiceName()) ? 0 : Arrays.hashCode(bytes));
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void add(byte[] message) {
        messages.add(message);
        deliver();
    }

    /** Runs the action after the last message. */
    void end(Runnable action) {
        end = action;
        deliver();
    }

    void request(int count) {
        requested += count;
        deliver();
    }

    private void deliver() {
        for (; requested > 0 && !messages.isEmpty(); requested--) {
            receiver.accept(marshaller.parse(new Frame(messages.remove())));
        }
        Runnable last = end;
        if (last != null && messages.isEmpty()) {
            end = null;
            last.run();
        }
    }

    private static final class Frame extends ByteArrayInputStream implements KnownLength {
        Frame(byte[] bytes) {
            super(bytes);
        }
    }
}
