package io.gq.core.queue;

import io.gq.core.record.RecordHeader;
import java.util.List;
import java.util.Locale;

/** What a job's payload is, so that a worker in another language does not have to guess. */
public enum JobFormat {
    /** The libraries decode it as JSON if it parses, and otherwise as text or bytes. */
    UNMARKED,
    TEXT,
    JSON,
    BYTES;

    public static final String HEADER = "gq-job-format";

    /** Returns the format of a stored job. An unknown one counts as unmarked. */
    public static JobFormat of(List<RecordHeader> headers) {
        return switch (JobEncoding.header(headers, HEADER).orElse("")) {
            case "text" -> TEXT;
            case "json" -> JSON;
            case "bytes" -> BYTES;
            default -> UNMARKED;
        };
    }

    /**
     * Returns the format for a text whose sender named none. Programs also pass serialized objects and arrays as text, so what starts like
     * one stays unmarked.
     */
    public static JobFormat ofText(String text) {
        String start = text.stripLeading();
        return start.startsWith("{") || start.startsWith("[") ? UNMARKED : TEXT;
    }

    /** The value of the header, or the empty string for {@link #UNMARKED}. */
    public String label() {
        return this == UNMARKED ? "" : name().toLowerCase(Locale.ROOT);
    }
}
