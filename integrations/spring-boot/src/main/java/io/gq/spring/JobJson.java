package io.gq.spring;

import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.StepCodec;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.Settlement;
import io.gq.core.queue.StepValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts payloads and results by the rules that gq's libraries share in all languages. Thread-safe. */
final class JobJson {

    private final JsonLibrary library;

    JobJson(JsonLibrary library) {
        this.library = library;
    }

    JsonLibrary library() {
        return library;
    }

    /** @throws IllegalArgumentException if the payload cannot be serialized */
    NewJob newJob(String id, @Nullable Object payload) {
        if (payload == null) {
            return NewJob.of(id, new byte[0]);
        }
        if (payload instanceof byte[] bytes) {
            return NewJob.ofBytes(id, bytes.clone());
        }
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        try {
            library.write(payload, json);
        } catch (IOException e) {
            throw new IllegalArgumentException("The payload cannot be written as JSON: " + e.getMessage(), e);
        }
        return NewJob.of(id, json.toByteArray()).format(JobFormat.JSON);
    }

    /** Returns nothing if the result is larger than a broker stores, without serializing the rest of it. */
    Optional<String> writeResult(Object value) throws IOException {
        ResultBuffer buffer = new ResultBuffer();
        try {
            library.write(value, buffer);
        } catch (IOException e) {
            if (buffer.overflowed) {
                return Optional.empty();
            }
            throw e;
        }
        return Optional.of(buffer.bytes.toString(StandardCharsets.UTF_8));
    }

    /** Writes the value of a step or signal like a result, but whatever its size, which the SDK reports. */
    StepValue writeValue(@Nullable Object value) throws IOException {
        if (value == null) {
            return StepValue.NONE;
        }
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        library.write(value, json);
        return new StepValue(json.toString(StandardCharsets.UTF_8), false);
    }

    /** @param type must be the one that T stands for */
    <T> StepCodec<T> codec(Type type) {
        return new StepCodec<>() {
            @Override
            public StepValue encode(T value) throws IOException {
                return writeValue(value);
            }

            @Override
            @SuppressWarnings({"unchecked", "NullAway"}) // it is null only if null was stored
            public T decode(StepValue stored) throws IOException {
                return (T) read(stored.content(), stored.text() ? JobFormat.TEXT : JobFormat.UNMARKED, type);
            }
        };
    }

    @Nullable
    Object readPayload(ByteBuffer payload, JobFormat format, Type type) throws IOException {
        Class<?> raw = library.rawClass(type);
        if (raw == byte[].class || (raw == Object.class && format == JobFormat.BYTES)) {
            return bytes(payload);
        }
        try {
            return read(
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(payload.duplicate())
                            .toString(),
                    format,
                    type);
        } catch (CharacterCodingException e) {
            if (raw == Object.class && format == JobFormat.UNMARKED) {
                return bytes(payload);
            }
            throw new IOException("It is not UTF-8; declare the parameter as byte[].", e);
        }
    }

    /** A type that cannot hold any string, such as a number or a record, also accepts its JSON when that is marked as text. */
    @Nullable
    Object read(String text, JobFormat format, Type type) throws IOException {
        return switch (format) {
            case JSON -> library.read(text, type);
            case TEXT, BYTES -> readText(text, type);
            case UNMARKED -> guess(text, type);
        };
    }

    private @Nullable Object readText(String text, Type type) throws IOException {
        if (library.rawClass(type).isAssignableFrom(String.class)) {
            return text;
        }
        return library.holdsText(type) ? library.read(library.quote(text), type) : guess(text, type);
    }

    /** An empty text is null, and other text that is not JSON is a string. */
    private @Nullable Object guess(String text, Type type) throws IOException {
        try {
            return library.read(text.isEmpty() ? "null" : text, type);
        } catch (IOException asJson) {
            if (text.isEmpty() || library.isJson(text)) {
                throw asJson;
            }
            try {
                return library.read(library.quote(text), type);
            } catch (IOException asString) {
                asJson.addSuppressed(asString);
                throw asJson;
            }
        }
    }

    private static byte[] bytes(ByteBuffer payload) {
        byte[] bytes = new byte[payload.remaining()];
        payload.duplicate().get(bytes);
        return bytes;
    }

    private static final class ResultBuffer extends OutputStream {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private boolean overflowed;

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int length) throws IOException {
            if (length > Settlement.RESULT_BYTES_MAX - bytes.size()) {
                overflowed = true;
                throw new IOException("The result is too large.");
            }
            bytes.write(source, offset, length);
        }
    }
}
