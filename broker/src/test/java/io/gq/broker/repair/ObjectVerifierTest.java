package io.gq.broker.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.TopicId;
import io.gq.core.objects.ObjectStore;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.ExtentName;
import io.gq.partition.tier.PartitionObjects;
import io.gq.partition.tier.TierMetrics;
import io.gq.proto.v1.ObjectCheck;
import io.gq.testing.MemoryObjectStore;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectVerifierTest {

    private static final int OBJECT_BYTES = 30;

    private final PartitionObjects objects =
            new PartitionObjects(new MemoryObjectStore(), new TopicId(new UUID(0, 1)), 0, new SilentMetrics());
    private final List<Extent> catalogue = new ArrayList<>();

    private final List<Extent> reported = new ArrayList<>();

    private static final class SilentMetrics implements TierMetrics {
        @Override
        public void uploaded(int bytes) {}

        @Override
        public void downloaded(int bytes) {}

        @Override
        public void deleted() {}

        @Override
        public void failed(Operation operation) {}
    }

    ObjectVerifierTest() {
        for (long first = 0; first < 60; first += 10) {
            Extent extent = new Extent(new ExtentName(first, 1, 7), first + 10, 0, 1, OBJECT_BYTES - 10, 10, 0);
            catalogue.add(extent);
            objects.put(extent.name(), ByteBuffer.allocate(OBJECT_BYTES));
        }
    }

    private ObjectVerifier verifier(LongSupplier logStart, BooleanSupplier timedOut) {
        return new ObjectVerifier(
                (offset, max) -> catalogue.stream()
                        .filter(extent -> extent.endOffset() > offset)
                        .limit(max)
                        .toList(),
                objects,
                logStart,
                timedOut,
                extent -> extent.firstOffset() >= 50 && reported.add(extent));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 6, 7})
    void shouldFindTheSameWithEveryWindow(int windowExtents) {
        ExtentName missing = catalogue.get(1).name();
        ExtentName resized = catalogue.get(5).name();
        objects.delete(missing);
        objects.put(resized, ByteBuffer.allocate(3));
        objects.put(new ExtentName(20, 1, 8), ByteBuffer.allocate(1));
        objects.put(new ExtentName(60, 1, 8), ByteBuffer.allocate(1));

        ObjectCheck check = verifier(() -> 0, () -> false).run(false, windowExtents);

        assertThat(check.getDamageList())
                .containsExactly(
                        "The object " + objects.locationOf(missing) + " is missing. It holds offsets 10 to 19.",
                        "The object " + objects.locationOf(resized)
                                + " has 3 bytes instead of 30. It holds offsets 50 to 59."
                                + " The leader keeps those that are still on the disks, to upload them again.");
        assertThat(reported).containsExactly(catalogue.get(5));
        assertThat(check.getObjects()).isEqualTo(6);
        assertThat(check.getUncatalogued()).isEqualTo(2);
        assertThat(check.getError()).isEmpty();
    }

    @Test
    void shouldReportAnObjectThatIsListedAsArchived() {
        Extent extent = catalogue.get(0);

        assertThat(objects.damageIn(listed(ObjectStore.Availability.ARCHIVED), extent)
                        .orElseThrow())
                .contains(objects.locationOf(extent.name()) + " is archived");
        assertThat(objects.damageIn(listed(ObjectStore.Availability.RETRIEVED), extent))
                .isEmpty();
    }

    private static ObjectStore.Entry listed(ObjectStore.Availability availability) {
        return new ObjectStore.Entry("name", OBJECT_BYTES, Instant.EPOCH, availability);
    }

    @Test
    void shouldNotReportAnObjectThatExpiresDuringItsCheck() {
        objects.delete(catalogue.get(0).name());
        AtomicLong logStart = new AtomicLong();

        ObjectCheck check = verifier(() -> logStart.getAndSet(10), () -> false).run(false, 4);

        assertThat(check.getDamaged()).isZero();
        assertThat(check.getObjects()).isEqualTo(5);
    }

    @Test
    void shouldReportHowFarItGotWithinTheTimeLimit() {
        AtomicLong checks = new AtomicLong();

        ObjectCheck check =
                verifier(() -> 0, () -> checks.incrementAndGet() > 2).run(false, 4);

        assertThat(check.getError()).isEqualTo("The time limit was reached at offset 20.");
        assertThat(check.getObjects()).isEqualTo(2);
    }
}
