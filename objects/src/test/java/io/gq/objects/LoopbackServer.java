package io.gq.objects;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import javax.net.ServerSocketFactory;

/** An HTTP server on a plain socket, so that it can also send broken responses. A connection carries one request. */
final class LoopbackServer implements AutoCloseable {

    /** @param body empty if the client waits for "100 Continue", which this server never sends */
    record Request(String method, URI uri, Map<String, String> headers, String body) {

        String header(String name) {
            return headers.getOrDefault(name, "");
        }
    }

    /** @param stalls whether the server leaves the connection open after the text */
    record Response(String text, boolean stalls) {

        static Response of(int status, String body, String... headers) {
            return new Response(head(status, headers) + "Content-Length: " + body.length() + "\r\n\r\n" + body, false);
        }

        /** The body ends with the connection. */
        static Response withoutLength(String body) {
            return new Response(head(200) + "\r\n" + body, false);
        }

        /** Announces a body, and sends only its start. */
        static Response cut(long length, String start) {
            return new Response(head(200) + "Content-Length: " + length + "\r\n\r\n" + start, false);
        }

        Response stalling() {
            return new Response(text, true);
        }

        private static String head(int status, String... headers) {
            return "HTTP/1.1 " + status + " Status\r\n" + String.join("\r\n", headers)
                    + (headers.length == 0 ? "" : "\r\n") + "Connection: close\r\n";
        }
    }

    private final ServerSocket listener;
    private final Function<Request, Response> handler;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    LoopbackServer(ServerSocketFactory sockets, Function<Request, Response> handler) throws IOException {
        this.listener = sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        this.handler = handler;
        threads.execute(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket connection = listener.accept();
                threads.execute(() -> serve(connection));
            }
        } catch (IOException e) {
            threads.shutdown(); // the listener is closed
        }
    }

    private void serve(Socket connection) {
        try (connection) {
            InputStream in = new BufferedInputStream(connection.getInputStream());
            Response response = handler.apply(read(in));
            connection.getOutputStream().write(response.text().getBytes(ISO_8859_1));
            if (response.stalls()) {
                in.readAllBytes();
            }
        } catch (IOException e) {
            // The client has given up.
        }
    }

    private static Request read(InputStream in) throws IOException {
        String[] start = line(in).split(" ", -1);
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            String[] header = line.split(":", 2);
            headers.put(header[0], header[1].strip());
        }
        int length = headers.containsKey("Expect") ? 0 : Integer.parseInt(headers.getOrDefault("Content-Length", "0"));
        return new Request(start[0], URI.create(start[1]), headers, new String(in.readNBytes(length), ISO_8859_1));
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
