package io.gq.console.api;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.core.queue.JobFormat;
import java.util.List;
import java.util.regex.Pattern;

/** Decides what the strings are that a request has as payloads and results of jobs. */
final class StringFormat {

    static final String HEADER = "Gq-Job-Format";

    private static final Pattern AIOHTTP = Pattern.compile("Python/\\S+ aiohttp/\\S+");

    private StringFormat() {}

    static JobFormat of(Request request) {
        String named = request.header(HEADER);
        if (named != null) {
            return Inputs.oneOf(HEADER, named, List.of("text", "json")).equals("json")
                    ? JobFormat.JSON
                    : JobFormat.TEXT;
        }
        // The Node and Python libraries of 0.4.0 send JSON inside strings. Only their User-Agent, none or aiohttp's,
        // identifies them.
        String agent = request.header("User-Agent");
        return agent == null || AIOHTTP.matcher(agent).matches() ? JobFormat.UNMARKED : JobFormat.TEXT;
    }
}
