package io.gq.bench.compare;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/**
 * One of three processes that show the least a majority-synced write can cost on a machine. It has one thread, and no partitions,
 * elections or recovery. Each round reads all sockets, copies new records to both peers, and makes one write and one sync of a
 * preallocated file that it overwrites in a circle. A record is acknowledged once this node and one peer have synced it.
 */
public final class FloorNode {

    static final int FILE_BYTES = 32 << 20;

    /** Printed once the node has reached both peers. It listens earlier, but serves nothing until then. */
    static final String READY = "connected to both peers";

    private final Selector selector;
    private final FileChannel file;
    private final List<FloorLink> peers = new ArrayList<>();
    private final Set<FloorLink> unflushed = new LinkedHashSet<>();
    private final ByteBuffer round = ByteBuffer.allocateDirect(8 << 20);
    private final List<FloorLink> copiedFrom = new ArrayList<>();

    /** The producer of each record that is not acknowledged yet, in order. */
    private final Queue<FloorLink> producers = new ArrayDeque<>();

    private long acknowledged;

    private FloorNode(Selector selector, FileChannel file) {
        this.selector = selector;
        this.file = file;
    }

    /** @param args the file, this node's port, and the ports of its peers */
    public static void main(String[] args) throws IOException {
        try (Selector selector = Selector.open();
                ServerSocketChannel listener = ServerSocketChannel.open();
                FileChannel file =
                        FileChannel.open(Path.of(args[0]), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            for (int position = 0; position < FILE_BYTES; ) {
                position += file.write(ByteBuffer.allocate(64 << 10));
            }
            file.force(true);
            listener.bind(address(args[1]), 256).configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            FloorNode node = new FloorNode(selector, file.position(0));
            for (String port : Arrays.copyOfRange(args, 2, args.length)) {
                node.peers.add(new FloorLink(connect(address(port)), selector));
            }
            System.out.println(READY);
            while (true) {
                node.runRound(listener);
            }
        }
    }

    private static InetSocketAddress address(String port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port));
    }

    private static SocketChannel connect(InetSocketAddress peer) throws IOException {
        while (true) {
            try {
                return SocketChannel.open(peer);
            } catch (ConnectException notListeningYet) {
                Commands.pause();
            }
        }
    }

    private void runRound(ServerSocketChannel listener) throws IOException {
        selector.select(unflushed.isEmpty() ? 0 : 1);
        for (SelectionKey key : selector.selectedKeys()) {
            if (key.attachment() instanceof FloorLink link) {
                if (round.remaining() >= FloorLink.BUFFER_BYTES) {
                    link.read((kind, body) -> received(link, kind, body));
                }
            } else {
                var unused = new FloorLink(listener.accept(), selector);
            }
        }
        selector.selectedKeys().clear();
        unflushed.removeIf(FloorLink::flush);
        sync();
        copiedFrom.forEach(peer -> send(peer, FloorLink.SYNCED, FloorLink.EMPTY));
        copiedFrom.clear();
        long onAPeer = peers.stream().mapToLong(FloorLink::synced).max().orElseThrow();
        for (; acknowledged < onAPeer; acknowledged++) {
            send(producers.remove(), FloorLink.SYNCED, FloorLink.EMPTY);
        }
        unflushed.removeIf(FloorLink::flush);
    }

    private void received(FloorLink from, byte kind, ByteBuffer body) {
        if (kind == FloorLink.RECORD) {
            producers.add(from);
            peers.forEach(peer -> send(peer, FloorLink.COPY, body));
        } else if (kind == FloorLink.COPY) {
            copiedFrom.add(from);
        }
        round.put(body);
    }

    private void send(FloorLink to, byte kind, ByteBuffer body) {
        to.write(kind, body);
        unflushed.add(to);
    }

    private void sync() throws IOException {
        if (round.position() > 0) {
            if (file.position() + round.position() > FILE_BYTES) {
                file.position(0);
            }
            for (round.flip(); round.hasRemaining(); ) {
                file.write(round);
            }
            file.force(false);
            round.clear();
        }
    }
}
