package io.gq.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.data.StorageAges;
import io.gq.broker.metadata.PeerTable;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.io.NioStorageFiles;
import io.gq.core.time.Waits;
import io.gq.proto.v1.Ages;
import io.gq.testing.ManualScheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a broker makes of what others say when they ask; that brokers ask each other is shown by {@code RebuildTest}. */
class AgeExchangeTest {

    private static final PeerId SELF = PeerId.parse("2-0000000000000002");

    @TempDir
    Path dir;

    private final ManualScheduler scheduler = new ManualScheduler();
    private final AtomicInteger left = new AtomicInteger();

    @Test
    void shouldLeaveItsGroupsBeforeItAnswersWhoHasSeenItOlder() {
        AgeExchange exchange = exchange();
        exchange.start(left::incrementAndGet);

        exchange.answer(seen(0));
        assertThat(left).hasValue(0);
        Ages answer = exchange.answer(seen(5));

        assertThat(left).hasValue(1);
        assertThat(answer.getAgesMap()).containsEntry(SELF.toString(), 0L);
        exchange.answer(seen(6));
        assertThat(left).as("once").hasValue(1);
    }

    @Test
    void shouldLeaveAtOnceWhenItWasToldWhileItStarted() {
        AgeExchange exchange = exchange();
        exchange.answer(seen(5));

        exchange.start(left::incrementAndGet);

        assertThat(left).hasValue(1);
    }

    @Test
    void shouldGetOlderOnlyWhenSomebodyHearsOfIt() {
        AgeExchange exchange = exchange();
        exchange.start(left::incrementAndGet);
        scheduler.advance(Duration.ofMinutes(1));
        assertThat(exchange.answer(seen(0)).getAgesMap()).containsEntry(SELF.toString(), 0L);

        scheduler.advance(Duration.ofMinutes(1));

        assertThat(exchange.answer(seen(0)).getAgesMap().get(SELF.toString())).isPositive();
        assertThat(left).hasValue(0);
    }

    private AgeExchange exchange() {
        return new AgeExchange(
                SELF,
                new StorageAges(new NioStorageFiles(), dir, SELF),
                Map::of,
                new PeerClients(
                        new PeerTable(), System::nanoTime, NettyConnector.forCalls(Runnable::run, Optional.empty())),
                () -> Optional.of(new NodeId(1)),
                scheduler,
                Runnable::run,
                Waits.REAL);
    }

    private static Ages seen(long age) {
        return Ages.newBuilder().putAges(SELF.toString(), age).build();
    }
}
