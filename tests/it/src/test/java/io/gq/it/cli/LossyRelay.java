package io.gq.it.cli;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Relays connections to a port on the loopback interface, and can lose the response to a request that took effect. */
final class LossyRelay implements AutoCloseable {

    private record Loss(BooleanSupplier tookEffect, Runnable beforeRetry) {}

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicReference<@Nullable Loss> planned = new AtomicReference<>();

    LossyRelay(int target) throws IOException {
        threads.execute(() -> {
            try {
                while (!server.isClosed()) {
                    relay(server.accept(), target);
                }
            } catch (IOException e) {
                // The relay was closed.
            }
        });
    }

    int port() {
        return server.getLocalPort();
    }

    /** Applies once, and only to connections that are opened from now on. */
    void loseResponse(BooleanSupplier tookEffect, Runnable beforeRetry) {
        planned.set(new Loss(tookEffect, beforeRetry));
    }

    boolean hasLost() {
        return planned.get() == null;
    }

    private void relay(Socket client, int target) throws IOException {
        Loss loss = planned.get();
        try {
            Socket broker = new Socket(InetAddress.getLoopbackAddress(), target);
            threads.execute(() -> copy(client, broker, null));
            threads.execute(() -> copy(broker, client, loss));
        } catch (IOException e) {
            client.close(); // the broker has not started yet
        }
    }

    private void copy(Socket from, Socket to, @Nullable Loss loss) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            byte[] bytes = new byte[1 << 16];
            for (int count = in.read(bytes); count > 0; count = in.read(bytes)) {
                if (loss != null
                        && !hasLost()
                        && loss.tookEffect().getAsBoolean()
                        && planned.compareAndSet(loss, null)) {
                    loss.beforeRetry().run();
                    return;
                }
                to.getOutputStream().write(bytes, 0, count);
            }
        } catch (IOException e) {
            // Either end has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        threads.shutdownNow();
    }
}
