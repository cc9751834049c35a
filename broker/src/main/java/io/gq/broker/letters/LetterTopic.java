package io.gq.broker.letters;

import io.gq.core.TopicId;
import io.gq.proto.v1.AppendBatchResponse;
import io.gq.proto.v1.LetterBatch;
import java.util.List;

/** A queue's dead-letter topic, wherever its leaders are. Methods block, and throw if a broker that they need is unavailable. */
public interface LetterTopic extends LetterTopicReader {

    /**
     * One incarnation of the topic.
     *
     * @param restored whether it was loaded from elsewhere, and is open
     */
    record Info(TopicId id, int partitions, boolean restored) {

        /** The partition that receives the source's new letters. */
        int partitionFor(LetterSource source) {
            return source.partition() % partitions;
        }
    }

    Info findOrCreate();

    /** Appends each letter at most once; returns a result for each of the first letters, and at least one. */
    List<AppendBatchResponse> append(TopicId topic, int partition, List<LetterBatch> letters);
}
