package io.gq.testing;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

/**
 * Free loopback ports, below those of outgoing connections and below those of a cluster with any port offset. A port is returned only once, and to
 * only one of the processes that run at the same time, so it stays free while a broker restarts. Thread-safe.
 */
public final class Ports {

    private static final int FIRST = 1_100;
    private static final int LAST = 8_000;

    private static final int BLOCK = 100;

    /** A process owns a block of TCP ports while it holds the UDP port at the block's start. The system releases that even after a crash. */
    private static final List<DatagramSocket> CLAIMS = new ArrayList<>();

    private static int next = FIRST;

    private Ports() {}

    /** @throws IllegalStateException if all are taken */
    public static synchronized int free() {
        while (next < LAST) {
            if (next % BLOCK == 0 && !claim(next)) {
                next += BLOCK;
            } else if (bindable(next++)) {
                return next - 1;
            }
        }
        throw new IllegalStateException("no free port in [" + FIRST + ", " + LAST + ")");
    }

    private static boolean claim(int block) {
        try {
            return CLAIMS.add(new DatagramSocket(block, InetAddress.getLoopbackAddress()));
        } catch (SocketException e) {
            return false;
        }
    }

    private static boolean bindable(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
