package io.gq.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PendingCommitNoticeTest {

    @Test
    void shouldBeDueUntilTheFollowerKnowsOrWasTold() {
        PendingCommitNotice notice = new PendingCommitNotice(0);

        assertThat(notice.isDue(5, 5)).as("it knows").isFalse();
        assertThat(notice.waits()).isFalse();
        assertThat(notice.isDue(6, 5)).isTrue();
        notice.told(6);
        assertThat(notice.isDue(6, 5)).as("it was told").isFalse();
        assertThat(notice.isDue(7, 5)).isTrue();
    }

    @Test
    void shouldWaitForSomethingThatCarriesTheCommit() {
        PendingCommitNotice notice = new PendingCommitNotice(60_000);

        assertThat(notice.isDue(6, 5)).isFalse();
        assertThat(notice.waits()).isTrue();
        notice.carried();
        assertThat(notice.waits()).isFalse();
        assertThat(notice.isDue(6, 5)).as("it has not said so").isFalse();
        assertThat(notice.waits()).isTrue();
    }

    @Test
    void shouldBeDueAgainWhenWhatItWasToldMayBeLost() {
        PendingCommitNotice notice = new PendingCommitNotice(0);
        notice.told(6);

        notice.lost();

        assertThat(notice.isDue(6, 5)).isTrue();
    }
}
