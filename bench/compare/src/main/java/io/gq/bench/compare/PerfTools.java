package io.gq.bench.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs kafka-producer-perf-test and kafka-consumer-perf-test, each in a new JVM. Results are in MB/s. The tools exit with 0 even if
 * records fail, so a result counts only if it reports all records.
 */
record PerfTools(Path jars, String bootstrap, int records, Path logs) {

    private static final String PRODUCE =
            "--record-size 1024 --throughput -1 --command-property acks=all batch.size=65536 linger.ms=5";

    double produce(String topic) {
        return produceRate(run("ProducerPerformance", topic, PRODUCE), records);
    }

    /** Commits every 100 ms. */
    double produceInTransactions(String topic) {
        String options = "--transactional-id " + topic + " --transaction-duration-ms 100 " + PRODUCE;
        return produceRate(run("ProducerPerformance", topic, options), records);
    }

    double consume(String topic) {
        return consumeRate(run("ConsumerPerformance", topic, "--timeout 60000 --group " + topic), records);
    }

    static double produceRate(String output, int records) {
        return rate(output, "^" + records + " records sent, .*\\(([0-9.]+) MB/sec\\).*99\\.9th", records);
    }

    /** The column fetch.MB.sec, which leaves out the time to join the group. */
    static double consumeRate(String output, int records) {
        return rate(output, ", " + records + ", [0-9.]+, [0-9]+, [0-9]+, ([0-9.]+), [0-9.]+$", records);
    }

    private static double rate(String output, String summary, int records) {
        Matcher matcher = Pattern.compile(summary, Pattern.MULTILINE).matcher(output);
        if (!matcher.find()) {
            throw new CompareFailure("The tool did not report a rate for all " + records + " records:\n" + output);
        }
        return Double.parseDouble(matcher.group(1));
    }

    private String run(String tool, String topic, String options) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx512m", "-XX:+UseG1GC", "-Duser.language=en", "-Duser.country=US"));
        command.addAll(List.of("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", jars + "/*"));
        command.addAll(List.of("org.apache.kafka.tools." + tool, "--bootstrap-server", bootstrap));
        command.addAll(List.of("--topic", topic, "--num-records", Integer.toString(records)));
        command.addAll(List.of(options.split(" ", -1)));
        Path log = logs.resolve(tool + "-" + topic + ".log");
        Commands.run(new ProcessBuilder(command), log);
        return Commands.lastLines(log);
    }
}
