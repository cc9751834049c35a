package io.gq.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.client.consumer.CommittedOffset;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

class SentBackTest {

    @Test
    void shouldKeepNothingButAnOffsetOfWhatWentInOrder() {
        SentBack sent = new SentBack();
        sent.visited(3, true);
        sent.visited(7, true);
        assertThat(sent.committed()).isEqualTo(new CommittedOffset(8, ""));
    }

    @Test
    void shouldHaveRoomOnlyForWhatGoesIntoANote() {
        SentBack sent = new SentBack();
        sent.visited(0, false);
        long offset = 1;
        while (sent.hasRoom()) {
            sent.visited(offset, true);
            offset += 2;
        }
        assertThat(offset).isGreaterThan(600);
        assertThat(sent.committed().metadata()).hasSizeLessThan(4_096);
    }

    /** Whatever is chosen in each round, the same is known afterwards. */
    @RepeatedTest(50)
    void shouldRememberEachThatWasSentBack(RepetitionInfo repetition) {
        RandomGenerator random = new SplittableRandom(repetition.getCurrentRepetition());
        Set<Integer> sentBack = new HashSet<>();
        SentBack sent = new SentBack();
        for (int round = 0; round < 6; round++) {
            for (int offset = 0; offset < 40; offset++) {
                if (!sent.contains(offset)) {
                    boolean meant = random.nextInt(4) == 0;
                    sent.visited(offset, meant);
                    if (meant) {
                        sentBack.add(offset);
                    }
                }
            }
            sent = SentBack.of(sent.committed());
            for (int offset = 0; offset < 40; offset++) {
                assertThat(sent.contains(offset)).as("offset %s", offset).isEqualTo(sentBack.contains(offset));
            }
        }
    }
}
