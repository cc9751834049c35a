package io.gq.broker.letters;

import io.gq.core.TopicId;
import io.gq.proto.v1.GroupOffset;
import io.gq.proto.v1.ReadLettersResponse;
import java.util.List;
import java.util.Optional;

/** The part of a {@link LetterTopic} that changes nothing. */
public interface LetterTopicReader {

    String name();

    /** The topic in this broker's metadata, which may lag. */
    Optional<LetterTopic.Info> find();

    /** Whether the topic with this id has certainly been deleted. */
    boolean deleted(TopicId topic);

    /** Returns the bounds of the log and the batches at the first offsets, which must be ascending. */
    ReadLettersResponse read(TopicId topic, int partition, List<Long> offsets);

    /** The committed offsets in which client-side redrives have noted their progress. */
    List<GroupOffset> redriveNotes();
}
