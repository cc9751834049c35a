package io.gq.console.api;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.core.queue.JobFormat;
import java.util.List;
import java.util.regex.Pattern;

/** Decides what the strings are that a request has as payloads and results of jobs. */
final class StringFormat {

    static final String HEADER = "Gq-Job-Format";

    /** The libraries send JSON inside strings. Those of 0.4.0 have aiohttp's User-Agent or none, and a proxy may drop the others' header. */
    private static final Pattern LIBRARY = Pattern.compile("Python/\\S+ aiohttp/\\S+|gq-(python|node)/.*");

    private StringFormat() {}

    static JobFormat of(Request request) {
        String named = request.header(HEADER);
        if (named != null) {
            return Inputs.oneOf(HEADER, named, List.of("text", "json")).equals("json")
                    ? JobFormat.JSON
                    : JobFormat.TEXT;
        }
        String agent = request.header("User-Agent");
        return agent == null || LIBRARY.matcher(agent).matches() ? JobFormat.UNMARKED : JobFormat.TEXT;
    }
}
