package io.gq.examples;

import io.gq.client.GqClient;
import io.gq.client.jobs.Children;
import io.gq.client.jobs.JobHandlers;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.RunningJob;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs an order as a workflow: it charges once, packs each item in a child job, waits for the carrier, and otherwise refunds. */
public final class WorkflowExample {

    static final String QUEUE = "fulfilment";
    static final String PICKED_UP = "picked-up";

    private final Consumer<String> out;

    WorkflowExample(Consumer<String> out) {
        this.out = out;
    }

    public static void main(String[] args) throws InterruptedException {
        new WorkflowExample(System.out::println).run(args.length > 0 ? args[0] : AdminExample.BOOTSTRAP);
    }

    void run(String bootstrap) throws InterruptedException {
        try (GqClient client = GqClient.connect(bootstrap);
                JobQueue jobs = client.jobs(QUEUE).create(3);
                JobWorker worker = jobs.worker().handlers(handlers()).build()) {
            new Thread(worker::run, "worker").start();
            String id = "order-" + UUID.randomUUID();
            jobs.enqueue(order(id, "book,lamp")).join();

            // A carrier's webhook would send this, or: gq jobs signal. The job keeps it until it gets that far.
            jobs.signal(id, null, PICKED_UP, "parcel 7");

            out.accept(jobs.await(id, Duration.ofMinutes(1)).orElseThrow().result());
            boolean unused = worker.drain(Duration.ofSeconds(10));
        }
    }

    static NewJob order(String id, String items) {
        return NewJob.ofText(id, items).type("order");
    }

    JobHandlers handlers() {
        return JobHandlers.NONE.handle("order", this::fulfil).handle("pack", this::pack);
    }

    /** Starts again after every wait, so everything that must happen once is in a step. */
    private String fulfil(RunningJob job) throws Exception {
        String payment = job.step("charge", this::charge);
        job.sleep("cancellation period", Duration.ofSeconds(1));

        List<NewJob> items = Stream.of(job.payloadText().split(","))
                .map(item -> NewJob.ofText(item, item).type("pack"))
                .toList();
        Children packed = job.children("pack", items);

        Optional<String> parcel = packed.counts().completed() == items.size()
                ? job.waitFor(PICKED_UP, Duration.ofDays(3))
                : Optional.empty();
        if (parcel.isEmpty()) {
            job.step("refund", () -> out.accept("refunding " + payment));
            return "refunded";
        }
        return "shipped as " + parcel.get();
    }

    /** A crash can repeat a step before it is stored, so a real payment would use the job's id as its idempotency key. */
    private String charge() {
        out.accept("charging");
        return "payment 42";
    }

    private String pack(RunningJob job) {
        out.accept("packing " + job.payloadText());
        return "packed";
    }
}
