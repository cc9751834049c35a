package io.gq.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.client.jobs.testing.InMemoryJobQueue;
import io.gq.junit.GqBroker;
import io.gq.junit.GqExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(GqExtension.class)
@Tag("node")
class WorkflowExampleTest {

    private final List<String> printed = new CopyOnWriteArrayList<>();
    private final WorkflowExample example = new WorkflowExample(printed::add);

    @Test
    void shouldChargeOnceAndShip(GqBroker broker) throws InterruptedException {
        example.run(broker.bootstrap());

        assertThat(printed)
                .containsExactlyInAnyOrder("charging", "packing book", "packing lamp", "shipped as parcel 7");
    }

    @Test
    void shouldRefundIfTheCarrierDoesNotCome() {
        InMemoryJobQueue jobs = new InMemoryJobQueue(WorkflowExample.QUEUE).handlers(example.handlers());
        jobs.submit(WorkflowExample.order("order-1", "book")).join();
        jobs.runAll();

        jobs.timeOut("order-1", null);

        assertThat(jobs.await("order-1", null, Duration.ZERO).orElseThrow().result())
                .isEqualTo("refunded");
        assertThat(printed).containsExactly("charging", "packing book", "refunding payment 42");
    }
}
