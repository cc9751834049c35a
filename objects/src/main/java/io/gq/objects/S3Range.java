package io.gq.objects;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** Requests a part of an object, and finds it in the response, because a server or proxy may send more than was requested. */
record S3Range(int position, int length) {

    private static final int PARTIAL_CONTENT = 206;
    private static final Pattern CONTENT_RANGE = Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/(\\d{1,18}|\\*)");

    String header() {
        return "bytes=" + position + "-" + (end() - 1);
    }

    byte[] read(GetObjectResponse response, AbortableInputStream body) throws IOException {
        if (response.contentRange() == null && response.sdkHttpResponse().statusCode() != PARTIAL_CONTENT) {
            // Without a length, a short result is an error, because a broken connection looks like the object's end.
            return slice(body, 0, response.contentLength() == null ? Long.MAX_VALUE : response.contentLength());
        }
        Matcher sent = CONTENT_RANGE.matcher(String.valueOf(response.contentRange()));
        if (sent.matches()) {
            long sentStart = Long.parseLong(sent.group(1));
            long sentEnd = Long.parseLong(sent.group(2)) + 1;
            if (sentStart <= position && (sentEnd >= end() || sent.group(3).equals(Long.toString(sentEnd)))) {
                return slice(body, sentStart, sentEnd);
            }
        }
        throw new IOException("the server responded to " + header() + " with "
                + (response.contentRange() == null ? "no Content-Range" : response.contentRange()));
    }

    /** The body holds the object's bytes from {@code sentStart} up to {@code sentEnd}. */
    private byte[] slice(AbortableInputStream body, long sentStart, long sentEnd) throws IOException {
        byte[] content = new byte[0];
        if (position < sentEnd) {
            body.skipNBytes(position - sentStart);
            content = readFully(body, (int) Math.min(length, sentEnd - position));
        }
        if (position >= sentEnd || sentEnd > end()) {
            // Closing the body would download the rest.
            body.abort();
        }
        return content;
    }

    private long end() {
        return (long) position + length;
    }

    static byte[] readFully(InputStream body, int length) throws IOException {
        byte[] content = new byte[length];
        if (body.readNBytes(content, 0, length) < length) {
            throw new EOFException("it ended early");
        }
        return content;
    }
}
