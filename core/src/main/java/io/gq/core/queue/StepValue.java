package io.gq.core.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * What a step has returned, or a signal carries.
 *
 * @param text whether it is text even if it parses as JSON
 */
public record StepValue(String content, boolean text) {

    public static final StepValue NONE = new StepValue("", false);

    /** The value of a signal that is sent without one. */
    public static final StepValue TRUE = new StepValue("true", false);

    /** The size in UTF-8. */
    public int bytes() {
        return content.getBytes(UTF_8).length;
    }
}
