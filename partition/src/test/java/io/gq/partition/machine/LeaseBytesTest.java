package io.gq.partition.machine;

import static io.gq.partition.machine.DirectQueue.POLICY;
import static io.gq.partition.machine.DirectQueue.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only the first batch of a lease may exceed the request's byte limit. */
class LeaseBytesTest {

    private static final int BATCH_BYTES =
            PartitionWorkload.batch(2, 1000, -1, -1).remaining();

    private final DirectQueue direct = new DirectQueue(3);

    private List<Long> lease(int bytesMax) {
        return offsets(direct.queue
                .lease(new LeaseRequest("worker", 0, 100, bytesMax, Set.of(), Set.of(), false))
                .join());
    }

    @ParameterizedTest(name = "priorities: {0}")
    @ValueSource(booleans = {false, true})
    void shouldStopBeforeTheBatchThatExceedsTheLimit(boolean priorities) {
        direct.serve(POLICY.withOrder(false, priorities));
        direct.append(5, 2);

        assertThat(lease(2 * BATCH_BYTES - 1)).containsExactly(0L, 1L);
        assertThat(lease(2 * BATCH_BYTES + 1)).containsExactly(2L, 3L, 4L, 5L);
        assertThat(lease(1))
                .as("the first batch exceeds the limit")
                .startsWith(6L)
                .doesNotContain(8L);
    }

    @Test
    void shouldCountRedeliveriesTowardsTheLimit() {
        direct.serve(POLICY);
        direct.append(3, 2);
        Leased first = direct.lease("other", 2).get(0);
        direct.settle(Settlement.Kind.RELEASE, first, 0, 2);

        assertThat(lease(2 * BATCH_BYTES - 1)).containsExactly(0L, 1L);
        assertThat(lease(2 * BATCH_BYTES + 1)).containsExactly(2L, 3L, 4L, 5L);
    }
}
