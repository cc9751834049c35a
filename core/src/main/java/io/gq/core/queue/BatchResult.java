package io.gq.core.queue;

import io.gq.core.record.BatchHeaders;
import io.gq.core.record.RecordHeader;
import io.gq.core.record.RecordHeaders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How the jobs of a batch ended, as its completion job receives it. */
public record BatchResult(String batch, long completed, long dead, long cancelled) {

    private static final Pattern FORMAT =
            Pattern.compile("completed=(\\d{1,18}) dead=(\\d{1,18}) cancelled=(\\d{1,18}) batch=(.+)", Pattern.DOTALL);

    /** Returns nothing unless the headers are those of a completion job. */
    public static Optional<BatchResult> in(List<RecordHeader> headers) {
        String text = RecordHeaders.lastText(headers, BatchHeaders.RESULT);
        Matcher parts = text.isEmpty() ? null : FORMAT.matcher(text);
        return parts == null || !parts.matches()
                ? Optional.empty()
                : Optional.of(new BatchResult(
                        parts.group(4),
                        Long.parseLong(parts.group(1)),
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3))));
    }

    public RecordHeader header() {
        return new RecordHeader(
                BatchHeaders.RESULT,
                StandardCharsets.UTF_8.encode(
                        "completed=" + completed + " dead=" + dead + " cancelled=" + cancelled + " batch=" + batch));
    }
}
