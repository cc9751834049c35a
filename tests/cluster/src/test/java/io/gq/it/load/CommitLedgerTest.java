package io.gq.it.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitLedgerTest {

    private final List<Long> history = new ArrayList<>();
    private final CommitLedger ledger = new CommitLedger(history::add);

    @Test
    void shouldExposeAcknowledgedCommitThatWasLostBeforeAnyoneFetchedIt() {
        commit(5);
        commit(9);
        ledger.beforeFetch();
        ledger.fetched(5);

        assertThat(history).containsExactly(9L, 5L);
    }

    @Test
    void shouldAllowUnacknowledgedAttemptToArriveLateEvenIfItsRetrySucceeded() {
        ledger.begin(5);
        commit(5);
        commit(9);
        ledger.beforeFetch();
        ledger.fetched(5);

        assertThat(history).containsExactly(9L);
        assertThat(ledger.begin(7)).isFalse();
    }

    @Test
    void shouldAllowFetchToMissConcurrentCommit() {
        commit(5);
        ledger.beforeFetch();
        commit(9);
        ledger.fetched(5);

        assertThat(history).containsExactly(5L);
    }

    private void commit(long offset) {
        assertThat(ledger.begin(offset)).isTrue();
        ledger.acknowledge(offset);
    }
}
