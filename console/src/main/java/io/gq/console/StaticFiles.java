package io.gq.console;

import static java.util.Objects.requireNonNullElse;

import io.gq.gateway.cluster.Failures;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Serves bundled files from memory. Vert.x's own handler would unpack them into a temporary directory. */
final class StaticFiles {

    private static final int NAME_MAX = 200;
    private static final Pattern NAME = Pattern.compile("([\\w-]+/)*[\\w-]+(\\.[\\w-]+)+");
    private static final Map<String, String> TYPES = Map.of(
            "html",
            "text/html; charset=utf-8",
            "js",
            "text/javascript; charset=utf-8",
            "css",
            "text/css; charset=utf-8",
            "svg",
            "image/svg+xml",
            "png",
            "image/png",
            "yaml",
            "application/yaml");

    private record Content(Buffer plain, Buffer compressed, String tag) {}

    private final Map<String, Content> cache = new ConcurrentHashMap<>();

    /** @param name a resource, relative to this package */
    void send(HttpServerRequest request, String name) {
        Content content = AccessPolicy.reads(request)
                        && name.length() <= NAME_MAX
                        && NAME.matcher(name).matches()
                ? cache.computeIfAbsent(name, StaticFiles::load)
                : null;
        if (content == null) {
            throw Failures.notFound("File", request.path());
        }
        HttpServerResponse response = request.response()
                .putHeader(
                        "Content-Type",
                        TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "text/plain; charset=utf-8"))
                .putHeader("Cache-Control", "no-cache")
                .putHeader("Vary", "Accept-Encoding")
                .putHeader("ETag", content.tag());
        if (content.tag().equals(request.getHeader("If-None-Match"))) {
            response.setStatusCode(304).end();
        } else if (requireNonNullElse(request.getHeader("Accept-Encoding"), "").contains("gzip")) {
            response.putHeader("Content-Encoding", "gzip").end(content.compressed());
        } else {
            response.end(content.plain());
        }
    }

    private static @Nullable Content load(String name) {
        try (InputStream in = StaticFiles.class.getResourceAsStream(name)) {
            if (in == null) {
                return null;
            }
            byte[] plain = in.readAllBytes();
            ByteArrayOutputStream compressed = new ByteArrayOutputStream();
            try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
                out.write(plain);
            }
            CRC32 checksum = new CRC32();
            checksum.update(plain);
            return new Content(
                    Buffer.buffer(plain), Buffer.buffer(compressed.toByteArray()), "W/\"" + checksum.getValue() + "\"");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
