import io.gq.client.ClientCredentialsGrant;
import io.gq.client.ClientTls;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Uses gq's Java SDK, for jobs if the name ends in -jobs and otherwise for records. README.md describes the output. */
public final class Sdk {

    private Sdk() {}

    public static void main(String[] args) {
        String name = args[0];
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            System.out.println("failed " + failure);
            failure.printStackTrace();
        });
        var grant = ClientCredentialsGrant.of(System.getenv("TOKEN_URL"), name, System.getenv("CLIENT_SECRET"));
        try (GqClient client = GqClient.builder()
                .bootstrap(System.getenv("GQ_BOOTSTRAP"))
                .tls(ClientTls.trusting(Path.of(System.getenv("GQ_TLS_CA"))))
                .credentials(Credentials.bearer(grant.with("scope", "gq")))
                .build()) {
            if (name.endsWith("-jobs")) {
                runJobs(client, name);
            } else {
                streamRecords(client, name);
            }
        }
    }

    private static void streamRecords(GqClient client, String name) {
        try (Producer producer = client.producer().build();
                Consumer consumer = client.consumer().start(OffsetReset.EARLIEST).build()) {
            startSending(100, number -> producer.sendAndWait(ProducerRecord.ofText(name, number, number)));
            consumer.subscribe(name, List.of(name));
            while (true) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> System.out.println("received " + record.valueText()));
            }
        }
    }

    private static void runJobs(GqClient client, String name) {
        try (JobQueue jobs = client.jobs(name);
                JobWorker worker = jobs.worker()
                        .concurrency(16)
                        .handle(job -> handle(Integer.parseInt(job.payloadText()), job.attempt()))
                        .build()) {
            startSending(200, number -> jobs.submit(NewJob.ofText(number, number)).join());
            worker.run();
        }
    }

    private static String handle(int number, int attempt) {
        System.out.println("received " + number);
        if (attempt > 1) {
            System.out.println("retried " + number);
        }
        long holdMs = number % 25 == 0 ? Long.parseLong(System.getenv("HOLD_MS")) : 0;
        for (long heldMs = 0; heldMs < holdMs && running(); heldMs += 100) {
            pause(100);
        }
        return "";
    }

    private static void startSending(long intervalMs, java.util.function.Consumer<String> send) {
        new Thread(() -> {
                    for (int number = 1; running(); number++) {
                        send.accept("" + number);
                        System.out.println("sent " + number);
                        pause(intervalMs);
                    }
                    System.out.println("stopped");
                })
                .start();
    }

    private static boolean running() {
        return !Files.exists(Path.of("stop"));
    }

    private static void pause(long ms) {
        LockSupport.parkNanos(Duration.ofMillis(ms).toNanos());
    }
}
