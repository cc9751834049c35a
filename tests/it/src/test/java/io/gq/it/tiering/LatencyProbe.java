package io.gq.it.tiering;

import io.gq.client.GqClient;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** A process that sends one record at a time, up to 200 per second. It shares no connection, thread or collector with the load. */
final class LatencyProbe implements AutoCloseable {
    private final Process process;
    private final BufferedReader samples;

    LatencyProbe(String bootstrap, String topic) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        process = new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        LatencyProbe.class.getName(),
                        bootstrap,
                        topic)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        samples = process.inputReader();
    }

    /** Prints the start and the end of each send by the machine's monotonic clock, until its output is closed. */
    public static void main(String[] arguments) {
        try (GqClient client = GqClient.connect(arguments[0]);
                Producer producer = client.producer().build()) {
            while (!System.out.checkError()) {
                long startNs = System.nanoTime();
                producer.sendAndWait(ProducerRecord.ofText(arguments[1], "x"));
                System.out.println("sent " + startNs + " " + System.nanoTime());
                LockSupport.parkNanos(5_000_000);
            }
        }
    }

    /** The load must end within ten seconds, or the pipe fills and the probe pauses. */
    double p99MsDuring(Runnable load) {
        var unused = latenciesNs(0, System.nanoTime());
        long fromNs = System.nanoTime();
        load.run();
        List<Long> latenciesNs = latenciesNs(fromNs, System.nanoTime());
        return latenciesNs.get(latenciesNs.size() * 99 / 100) / 1e6;
    }

    private List<Long> latenciesNs(long fromNs, long toNs) {
        return samples.lines()
                .filter(line -> line.startsWith("sent "))
                .map(line -> line.split(" "))
                .takeWhile(sample -> Long.parseLong(sample[1]) < toNs)
                .filter(sample -> Long.parseLong(sample[1]) >= fromNs)
                .map(sample -> Long.parseLong(sample[2]) - Long.parseLong(sample[1]))
                .sorted()
                .toList();
    }

    @Override
    public void close() {
        process.destroy();
    }
}
