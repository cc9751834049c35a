package io.gq.client.load;

import java.nio.ByteBuffer;

/**
 * A queue to create when its topic is opened.
 *
 * @param definition the serialized {@code QueueRecord} from a backup
 * @param name empty to keep that of the definition, like {@code deadLetterTopic}
 */
public record LoadedQueue(ByteBuffer definition, String name, String deadLetterTopic) {

    public LoadedQueue(ByteBuffer definition) {
        this(definition, "", "");
    }
}
