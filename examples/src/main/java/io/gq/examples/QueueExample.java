package io.gq.examples;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueConsumer;
import io.gq.core.ErrorCode;

/** Handles what {@link ProducerExample} writes from now on, until Ctrl-C. Run it in several terminals: each record goes to one of them. */
public final class QueueExample {

    private static final String QUEUE = "example-queue";

    private QueueExample() {}

    public static void main(String[] args) {
        try (GqClient client = GqClient.connect(args.length > 0 ? args[0] : AdminExample.BOOTSTRAP)) {
            try {
                client.queues()
                        .create(NewQueue.builder(QUEUE)
                                .topic(AdminExample.TOPIC)
                                .attemptsMax(3)
                                .build());
            } catch (GqException e) {
                if (e.code() != ErrorCode.QUEUE_EXISTS) {
                    throw e;
                }
            }
            try (QueueConsumer consumer =
                    client.queueConsumer(QUEUE).concurrency(4).build()) {
                CtrlC.drains(consumer::drain);
                // Returning acknowledges the record; throwing causes a redelivery after a backoff.
                consumer.run(record -> System.out.println(record + ": " + record.valueText()));
            }
        }
    }
}
