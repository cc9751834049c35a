package io.gq.bench.compare;

import io.gq.bench.load.Driver;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Producers for the {@link FloorNode}s, each connected to one of them. There are no topics and no consumers. */
final class FloorDriver implements Driver {

    private final List<Integer> ports;
    private final AtomicInteger senders = new AtomicInteger();

    FloorDriver(List<Integer> ports) {
        this.ports = List.copyOf(ports);
    }

    @Override
    public void createTopic(String topic, int partitions, int replicas, Map<String, String> config) {}

    @Override
    public void deleteTopic(String topic) {}

    @Override
    public RecordSender sender(String topic, SenderOptions options) {
        try {
            Socket socket =
                    new Socket(InetAddress.getLoopbackAddress(), ports.get(senders.getAndIncrement() % ports.size()));
            socket.setTcpNoDelay(true);
            Sender sender = new Sender(socket);
            Thread reader = new Thread(sender::readAcknowledgements, "floor-reader");
            reader.setDaemon(true);
            reader.start();
            return sender;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public RecordReceiver receiver(String topic) {
        throw new UnsupportedOperationException("the floor has no consumers");
    }

    @Override
    public void close() {}

    private static final class Sender implements RecordSender {
        private final Socket socket;
        private final Queue<Answer> waiting = new ArrayDeque<>();
        private @Nullable IOException failure;

        Sender(Socket socket) {
            this.socket = socket;
        }

        @Override
        public void send(byte[] value, Answer answer) {
            synchronized (this) {
                if (failure != null) {
                    answer.answered(failure);
                    return;
                }
                waiting.add(answer);
            }
            ByteBuffer frame = ByteBuffer.allocate(FloorLink.HEADER_BYTES + value.length);
            try {
                socket.getOutputStream()
                        .write(frame.put(FloorLink.RECORD)
                                .putInt(value.length)
                                .put(value)
                                .array());
            } catch (IOException e) {
                fail(e);
            }
        }

        private void readAcknowledgements() {
            try (InputStream in = new BufferedInputStream(socket.getInputStream())) {
                while (true) {
                    in.skipNBytes(FloorLink.HEADER_BYTES);
                    acknowledge();
                }
            } catch (IOException e) {
                fail(e);
            }
        }

        private synchronized void acknowledge() {
            if (failure == null) {
                waiting.remove().answered(null);
                notifyAll();
            }
        }

        private synchronized void fail(IOException cause) {
            failure = cause;
            waiting.forEach(answer -> answer.answered(cause));
            waiting.clear();
            notifyAll();
        }

        @Override
        public synchronized void flush() {
            try {
                while (!waiting.isEmpty()) {
                    wait();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void close() {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
